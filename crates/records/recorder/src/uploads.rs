use std::collections::HashMap;
use std::sync::Arc;

use tokio::task::{Id, JoinSet};

use crate::RecordingId;
use crate::archive::Archive;
use crate::upload_queue::{Upload, UploadQueue};

/// Runs the uploads that an [`UploadQueue`] allows. Dropping it aborts them.
pub(crate) struct Uploads {
    archive: Arc<Archive>,
    queue: UploadQueue,
    tasks: JoinSet<()>,
    upload_by_task: HashMap<Id, Upload>,
}

impl Uploads {
    pub(crate) fn new(archive: Arc<Archive>) -> Self {
        Self {
            archive,
            queue: UploadQueue::default(),
            tasks: JoinSet::new(),
            upload_by_task: HashMap::new(),
        }
    }

    pub(crate) fn add(&mut self, upload: Upload) {
        self.queue.add(upload);
        self.start_next();
    }

    /// Whether no first attempt is running. A shutdown does not wait for repetitions, which will probably fail again.
    pub(crate) fn has_only_repetitions(&self) -> bool {
        self.upload_by_task
            .values()
            .all(|upload| upload.is_repeated)
    }

    /// Waits for the end of one upload, and returns its recording; `None` if none is running. Cancel safe.
    pub(crate) async fn finish_one(&mut self) -> Option<RecordingId> {
        let task = match self.tasks.join_next_with_id().await? {
            Ok((task, ())) => task,
            Err(error) => error.id(),
        };
        let upload = self.upload_by_task.remove(&task)?;
        self.queue.finish(&upload);
        self.start_next();
        Some(upload.id)
    }

    fn start_next(&mut self) {
        while let Some(upload) = self.queue.poll() {
            let archive = Arc::clone(&self.archive);
            let id = upload.id;
            let task = self
                .tasks
                .spawn(async move { archive.move_to_bucket(id).await });
            self.upload_by_task.insert(task.id(), upload);
        }
    }
}
