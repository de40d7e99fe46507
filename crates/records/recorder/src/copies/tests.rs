use std::sync::{Mutex, mpsc};

use futures::future::BoxFuture;
use futures::{FutureExt as _, stream};
use tandem_http_client::Networks;
use tandem_tasks::lock;
use tandem_tls::TrustedCas;

use super::*;
use crate::{
    AwsEnvironment, RecorderConfig, RecordingEvent, RecordingEvents, RecordingKeys, SharedIndex,
};

const FINISHED: &str = r#"{"id": "EG_000000000000000000000001", "room": "a", "labels": {}, "status": "Complete",
    "started_at": 1, "ended_at": 2, "format": "wav", "stem": "a", "is_encrypted": false, "store": "Directory",
    "location": "", "size": 1, "error": null}"#;

#[derive(Default)]
struct Published(Mutex<Vec<RecordingId>>);

impl SharedIndex for Published {
    fn id(&self) -> u64 {
        1
    }

    fn update(
        &self,
        changed: Vec<Recording>,
        _: Vec<RecordingId>,
    ) -> BoxFuture<'_, io::Result<()>> {
        lock(&self.0).extend(changed.iter().map(|recording| recording.id));
        async { Ok(()) }.boxed()
    }
}

impl RecordingEvents for Published {
    fn recording_event<'a>(&'a self, _: RecordingEvent, _: &'a Recording) -> BoxFuture<'a, ()> {
        async {}.boxed()
    }
}

fn copies_in(dir: &Path, published: &Arc<Published>) -> Copies {
    let config = RecorderConfig {
        dir: dir.join("recordings"),
        index_dir: dir.join("index"),
        bucket: None,
        aws: AwsEnvironment::default(),
        bucket_location: None,
        networks: Networks::public_and(Vec::new()),
        cas: TrustedCas::built_in(),
        sample_rate: None,
        encrypts: false,
        retention: None,
        pause_keys: crate::PauseKeys::default(),
    };
    Copies(Arc::new(Archive::new(
        config,
        RecordingKeys::new(Vec::new),
        Arc::clone(published) as _,
        Arc::clone(published) as _,
        Box::new(|_| None),
    )))
}

#[test]
fn copy_is_published_although_its_sender_dies() {
    let dir = tempfile::tempdir().expect("a folder");
    let published = Arc::new(Published::default());
    let copies = copies_in(dir.path(), &published);
    let recording: Recording = serde_json::from_str(FINISHED).expect("an entry");
    let id = recording.id;
    let file = copies.dir().join(format!("{id}.wav"));
    let sender = Replica {
        node: 2,
        database: 2,
    };
    let runtime = tokio::runtime::Builder::new_current_thread()
        .max_blocking_threads(1)
        .build()
        .expect("a runtime");

    runtime.block_on(async {
        let mut keep =
            Box::pin(copies.keep(recording, sender, stream::iter([Ok(vec![0])]).boxed()));
        while !file.exists() {
            // The only thread is occupied during the poll, so each poll begins one operation on files, and sees none end.
            let (release, released) = mpsc::sync_channel::<()>(0);
            let occupied = tokio::task::spawn_blocking(move || released.recv());
            let outcome = (&mut keep).now_or_never();
            assert!(outcome.is_none(), "{outcome:?}");
            drop((release, occupied));
            blocking(|| ()).await;
        }
        drop(keep);
        // It fails only because the entries of earlier processes have not been sent.
        let _ = copies.0.publisher.settle().await;
    });

    assert_eq!(*lock(&published.0), [id]);
}
