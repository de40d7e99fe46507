//! Streams recorded changes to readers, with limits on their number and delay.
//!
//! Nothing is buffered for a reader: the next change is read when its connection has room. A reader that leaves changes
//! waiting for too long gets the revision to resume from, and its slot becomes free for another one. So does a reader
//! at a node that no longer gets the changes, because it could not tell that from a quiet cluster.

use std::future::Future;
use std::pin::Pin;
use std::task::{Context as Waker, Poll, ready};
use std::time::Duration;

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::projects::{admit, read_scope};
use tandem_api_base::{ApiError, Code, Handles};
use tandem_control_plane::{Changes, ControlPlane, JournalError};
use tandem_model::Revision;
use tandem_tasks::CancellationToken;
use tandem_wire::admin as wire;
use tokio::time::sleep;
use tokio_stream::Stream;

use crate::changes_to_wire::change;
use crate::readers::{Ending, Reader, Readers, WatchBounds};

const UNREADABLE: Ending = Ending {
    code: Code::Unavailable,
    text: "this node cannot read its journal",
};

const ISOLATED: Ending = Ending {
    code: Code::Unavailable,
    text: "this node hears no leader that has a majority of the voters, so try another node",
};
const STALE: Ending = Ending {
    code: Code::Unavailable,
    text: "this node stays behind the leader, so try another node",
};

/// How long this node may lack a committed change, for example while its disk stalls. Longer than an election takes.
const MAX_STALENESS: Duration = Duration::from_secs(8);
/// How often a waiting watch checks whether this node still gets the changes.
const CHECK_INTERVAL: Duration = Duration::from_millis(500);

/// All readers of changes on this node.
#[derive(Clone)]
pub struct Watchers {
    plane: ControlPlane,
    readers: Readers,
}

/// The next item for a reader.
pub enum Step {
    Change(Box<wire::Change>),
    /// Nothing has changed for the heartbeat interval. The reader has all of its changes up to this revision.
    Heartbeat(Revision),
    /// The stream ends. The error contains the revision to resume from, or the oldest one that a compaction has left.
    End(ApiError),
}

/// One reader. After [`Step::End`], drop it.
pub struct Watch {
    plane: ControlPlane,
    changes: Changes,
    reader: Reader,
}

impl Watchers {
    /// All watches end when `stopping` is cancelled.
    pub fn new(handles: &Handles, bounds: WatchBounds, stopping: CancellationToken) -> Self {
        Self {
            plane: handles.plane.clone(),
            readers: Readers::new(bounds, handles.key_leases.clone(), stopping),
        }
    }

    /// Follows recorded changes, beginning with the revision `request.from`.
    pub fn watch(&self, context: &Context, request: wire::WatchRequest) -> Result<Watch, ApiError> {
        context.caller.check(Grant::SipRead)?;
        admit(&self.plane, &context.caller)?;
        let projects = read_scope(&context.caller, request.all_projects)?;
        let oldest = self
            .plane
            .cluster_catalog()
            .compaction()
            .cut
            .first_envelope();
        // An error in the stream would make a browser reconnect for ever.
        if (1..oldest.0).contains(&request.from) {
            return Err(ApiError::from(JournalError::Compacted { oldest }).with("field", "from"));
        }
        Ok(Watch {
            reader: self.readers.admit(context)?,
            plane: self.plane.clone(),
            changes: self.plane.changes(projects, Revision(request.from)),
        })
    }
}

impl Watch {
    /// Waits for the next item.
    pub(crate) async fn next(&mut self) -> Step {
        let is_late = self.reader.begin_wait();
        // A late reader may go on if no change has been waiting for it.
        if is_late && self.changes.is_behind() {
            return Step::End(self.resumable(Ending::TOO_SLOW));
        }
        let has_backlog = self.changes.is_behind();
        let step = tokio::select! {
            // In this order, so that a backlog of changes cannot delay a shutdown or outlast the token.
            biased;
            ending = self.reader.ending() => Step::End(self.resumable(ending)),
            next = self.changes.next() => match next {
                Some(Ok((revision, envelope))) => {
                    Step::Change(Box::new(change(self.plane.vault(), revision, &envelope)))
                }
                Some(Err(error @ JournalError::Compacted { .. })) => Step::End(error.into()),
                Some(Err(error)) => {
                    tracing::error!(%error, "a watch ended because the journal cannot be read");
                    Step::End(self.resumable(UNREADABLE))
                }
                None => Step::End(self.resumable(Ending::SHUTDOWN)),
            },
            ending = outdated(&self.plane, has_backlog) => Step::End(self.resumable(ending)),
            () = self.reader.heartbeat() => self.heartbeat(),
        };
        self.reader.end_wait();
        step
    }

    fn heartbeat(&self) -> Step {
        let passed = Revision(self.changes.next_revision().0.saturating_sub(1));
        // The reader may wait for a future revision.
        Step::Heartbeat(passed.min(self.plane.revision()))
    }

    fn resumable(&self, ending: Ending) -> ApiError {
        let Ending { code, text } = ending;
        let from = self.changes.next_revision();
        ApiError::new(code, format!("{text}: resume from revision {from}"))
            .with("resume_from", from.to_string())
    }

    /// Converts the watch to a stream, which ends after an error.
    pub fn into_stream<F>(self, write: F) -> Steps<F> {
        Steps {
            next: Some(Box::pin(next_of(self))),
            write,
        }
    }
}

/// Waits until this node may lack changes that other nodes have.
async fn outdated(plane: &ControlPlane, has_backlog: bool) -> Ending {
    // The reader still gets the changes that this node has. But a gap in the journal must not keep it here for ever.
    if has_backlog {
        sleep(MAX_STALENESS).await;
    }
    loop {
        if plane.is_isolated() {
            return ISOLATED;
        }
        if plane.status().staleness >= Some(MAX_STALENESS) {
            return STALE;
        }
        sleep(CHECK_INTERVAL).await;
    }
}

/// A watch as a stream.
pub struct Steps<F> {
    /// `None` after the end.
    next: Option<NextStep>,
    write: F,
}

type NextStep = Pin<Box<dyn Future<Output = (Watch, Step)> + Send>>;

async fn next_of(mut watch: Watch) -> (Watch, Step) {
    let step = watch.next().await;
    (watch, step)
}

impl<T, F: Fn(Step) -> T + Unpin> Stream for Steps<F> {
    type Item = T;

    fn poll_next(mut self: Pin<&mut Self>, waker: &mut Waker<'_>) -> Poll<Option<T>> {
        let Some(next) = &mut self.next else {
            return Poll::Ready(None);
        };
        let (watch, step) = ready!(next.as_mut().poll(waker));
        self.next = match step {
            Step::End(_) => None,
            // The future starts when the reader polls it, which shows how long the reader took.
            Step::Change(_) | Step::Heartbeat(_) => Some(Box::pin(next_of(watch))),
        };
        Poll::Ready(Some((self.write)(step)))
    }
}
