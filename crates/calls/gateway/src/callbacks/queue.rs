//! Status callbacks that arrive in the order of their events.

use tandem_tasks::CancellationToken;
use tokio::sync::mpsc;

use super::{Callbacks, FormRequest};

/// The most callbacks that wait behind one that is under way. Only a busy conference has more than a few.
const MAX_WAITING: usize = 64;

/// Sends status callbacks one after the other, each with its retries. They may outlive their call.
#[derive(Default)]
pub(crate) struct CallbackQueue {
    /// `None` until the first callback, because most calls have none.
    task: Option<Task>,
}

struct Task {
    sender: mpsc::Sender<Box<FormRequest>>,
    ended: CancellationToken,
}

impl CallbackQueue {
    pub(crate) fn push(&mut self, request: FormRequest, callbacks: &Callbacks) {
        let task = self.task.get_or_insert_with(|| start(callbacks));
        if let Err(refused) = task.sender.try_send(Box::new(request)) {
            refused.into_inner().discard();
        }
    }

    /// Returns a token that is cancelled when all callbacks so far have had their last attempt; `None` if there were none.
    pub(crate) fn close(&mut self) -> Option<CancellationToken> {
        self.task.take().map(|task| task.ended)
    }
}

/// Starts a task that ends when its queue is dropped and empty.
fn start(callbacks: &Callbacks) -> Task {
    let (sender, mut requests) = mpsc::channel::<Box<FormRequest>>(MAX_WAITING);
    let own = callbacks.clone();
    let ended = CancellationToken::new();
    let guard = ended.clone().drop_guard();
    let task = async move {
        let _guard = guard;
        while let Some(request) = requests.recv().await {
            // Boxed, so that a task which waits for the end of its call stays small.
            Box::pin(request.notify(&own)).await;
        }
    };
    callbacks.spawn("status callbacks", task).detach();
    Task { sender, ended }
}
