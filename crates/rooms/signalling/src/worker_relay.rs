//! The stream on which a worker's node relays the worker's messages to one other node, and back.
//!
//! A worker reports its load every 2.5 s, also while it is idle. A report is passed on only if it tells that node
//! something, so that the reports of an idle worker do not multiply by the number of nodes.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use tandem_peers::PeerChannel;
use tandem_wire::internal::forward_client::ForwardClient;
use tandem_wire::internal::signal_frame::Frame;
use tandem_wire::internal::{SignalFrame, WorkerJoin};
use tandem_wire::livekit_rtc::UpdateWorkerStatus;
use tandem_wire::livekit_rtc::worker_message::Message as WorkerMessage;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;

/// Messages that may wait for the worker, or for another node. A new worker is offered all waiting jobs at once.
pub(crate) const MESSAGE_BOUND: usize = 1_024;
/// The least change of a worker's load, from 0 to 1, that is passed on by itself. The load is usually the processor use of
/// the worker's machine, which is never quite steady.
const LOAD_STEP: f32 = 0.1;

/// Passes a worker's messages to one other node.
pub(crate) struct WorkerRelay {
    frames: mpsc::Sender<SignalFrame>,
    /// The last report of load that the node was sent.
    passed: Option<UpdateWorkerStatus>,
    /// Whether the node has sent the worker a message since then. It counts each offer as a job until the next report.
    has_offered: Arc<AtomicBool>,
}

/// The gRPC stream of a [`WorkerRelay`].
pub(crate) struct RelayStream {
    frames: mpsc::Receiver<SignalFrame>,
    worker: mpsc::Sender<Bytes>,
    has_offered: Arc<AtomicBool>,
}

/// The stream has ended, or the node does not read it fast enough.
#[derive(Debug)]
pub(crate) struct NotPassed;

impl WorkerRelay {
    /// The node's messages go to `worker`, once the stream runs.
    pub(crate) fn new(join: WorkerJoin, worker: mpsc::Sender<Bytes>) -> (Self, RelayStream) {
        let (sender, frames) = mpsc::channel(MESSAGE_BOUND);
        // Cannot fail: the channel is new and empty.
        let _ = sender.try_send(SignalFrame {
            frame: Some(Frame::Worker(join)),
        });
        let has_offered = Arc::default();
        let relay = Self {
            frames: sender,
            passed: None,
            has_offered: Arc::clone(&has_offered),
        };
        let stream = RelayStream {
            frames,
            worker,
            has_offered,
        };
        (relay, stream)
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.frames.is_closed()
    }

    /// Passes on a message, whose encoding is `octets`, unless it is a report of load that the node does not need.
    pub(crate) fn pass(
        &mut self,
        message: &WorkerMessage,
        octets: &Bytes,
    ) -> Result<(), NotPassed> {
        if let WorkerMessage::UpdateWorker(status) = message {
            let has_offered = self.has_offered.swap(false, Ordering::Relaxed);
            if !has_offered && self.passed.is_some_and(|old| is_alike(old, *status)) {
                return Ok(());
            }
            self.passed = Some(*status);
        }
        let frame = SignalFrame {
            frame: Some(Frame::Message(octets.clone())),
        };
        self.frames.try_send(frame).map_err(|_| NotPassed)
    }
}

impl RelayStream {
    /// Failures are not logged: the stream is opened again with every ping for as long as the node is down.
    pub(crate) async fn run(self, channel: PeerChannel) {
        let mut client = ForwardClient::new(channel);
        let Ok(response) = client.signal(ReceiverStream::new(self.frames)).await else {
            return;
        };
        let mut from = response.into_inner();
        while let Ok(Some(message)) = from.message().await {
            self.has_offered.store(true, Ordering::Relaxed);
            if let Some(Frame::Message(octets)) = message.frame
                && self.worker.send(octets).await.is_err()
            {
                return;
            }
        }
    }
}

fn is_alike(old: UpdateWorkerStatus, new: UpdateWorkerStatus) -> bool {
    old.status == new.status
        && old.draining == new.draining
        && old.job_count == new.job_count
        && (old.load - new.load).abs() < LOAD_STEP
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_reports_with_news_are_passed_on() {
        let (mut relay, mut stream) = WorkerRelay::new(WorkerJoin::default(), mpsc::channel(1).0);
        stream.frames.try_recv().expect("the join");
        let has_offered = Arc::clone(&stream.has_offered);
        let mut is_passed = |load, job_count| {
            let message = WorkerMessage::UpdateWorker(UpdateWorkerStatus {
                load,
                job_count,
                ..UpdateWorkerStatus::default()
            });
            relay.pass(&message, &Bytes::new()).expect("open");
            stream.frames.try_recv().is_ok()
        };
        assert!(is_passed(0.2, 0));
        assert!(!is_passed(0.26, 0));
        // Small changes add up.
        assert!(is_passed(0.32, 0));
        assert!(is_passed(0.32, 1));
        // The worker has declined an offer, which the node still counts as a job.
        has_offered.store(true, Ordering::Relaxed);
        assert!(is_passed(0.32, 1));
        assert!(!is_passed(0.32, 1));
    }
}
