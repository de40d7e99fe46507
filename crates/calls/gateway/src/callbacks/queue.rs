//! Status callbacks that arrive in the order of their events.

use tokio::sync::mpsc;

use super::{Callbacks, FormRequest};

/// The most callbacks that wait behind one that is under way. Only a busy conference has more than a few.
const MAX_WAITING: usize = 64;

/// Sends status callbacks one after the other, each with its retries. They may outlive their call.
#[derive(Default)]
pub(crate) struct CallbackQueue {
    /// `None` until the first callback, because most calls have none.
    sender: Option<mpsc::Sender<Box<FormRequest>>>,
}

impl CallbackQueue {
    pub(crate) fn push(&mut self, request: FormRequest, callbacks: &Callbacks) {
        let sender = self.sender.get_or_insert_with(|| start(callbacks));
        if let Err(refused) = sender.try_send(Box::new(request)) {
            refused.into_inner().discard();
        }
    }
}

/// Starts a task that ends when its queue is dropped and empty.
fn start(callbacks: &Callbacks) -> mpsc::Sender<Box<FormRequest>> {
    let (sender, mut requests) = mpsc::channel::<Box<FormRequest>>(MAX_WAITING);
    let own = callbacks.clone();
    let task = async move {
        while let Some(request) = requests.recv().await {
            // Boxed, so that a task which waits for the end of its call stays small.
            Box::pin(request.notify(&own)).await;
        }
    };
    callbacks.spawn("status callbacks", task).detach();
    sender
}
