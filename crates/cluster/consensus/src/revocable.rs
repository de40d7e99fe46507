//! A stream that its lender can take back from the task that reads it.
//!
//! All streams of entries that openraft makes for one member share one position in the log, and one lock. The HTTP/2
//! client reads a stream in a task of its own, which lives on when the answers are dropped. Such an old stream would
//! take entries that its successor then never sends, or keep the lock while it waits for flow control.

use std::sync::{Arc, Mutex};
use std::task::{Poll, Waker};

use futures::stream::BoxStream;
use futures::{Stream, StreamExt, stream};
use tandem_tasks::lock;

/// Drops the stream at once when it is dropped itself. The reader then sees the stream's end.
pub(crate) struct RevokeGuard<T>(Arc<Mutex<Option<Lent<T>>>>);

struct Lent<T> {
    stream: BoxStream<'static, T>,
    reader: Waker,
}

pub(crate) fn revocable<T>(
    stream: BoxStream<'static, T>,
) -> (impl Stream<Item = T>, RevokeGuard<T>) {
    let shared = Arc::new(Mutex::new(Some(Lent {
        stream,
        reader: Waker::noop().clone(),
    })));
    let guard = RevokeGuard(Arc::clone(&shared));
    let stream = stream::poll_fn(move |context| match &mut *lock(&shared) {
        Some(lent) => {
            lent.reader.clone_from(context.waker());
            lent.stream.poll_next_unpin(context)
        }
        None => Poll::Ready(None),
    });
    (stream, guard)
}

impl<T> Drop for RevokeGuard<T> {
    fn drop(&mut self) {
        let lent = lock(&self.0).take();
        if let Some(lent) = lent {
            lent.reader.wake();
        }
    }
}
