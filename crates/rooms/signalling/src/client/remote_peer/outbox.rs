//! The bounded queue of the stream between a client's node and its room's node.
//!
//! The stream carries the commands and events of one WebRTC connection, including its data packets. The queue drops
//! data packets if too many bytes wait. No other message may be lost.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use futures::{Stream, StreamExt as _};
use tandem_rooms::{PeerCommand, PeerEvent, RelayedEvent, Uplink};
use tandem_tasks::lock;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;

/// The most bytes of data packets that wait for the other node, as for a slow client. Later ones are lost.
const MAX_DATA: usize = 8 << 20;
/// From this many waiting bytes on, their senders are slowed down.
const CONGESTED: usize = 512 << 10;
/// A shorter data packet counts as this many bytes.
const LEAST_COST: usize = 512;
/// Messages that may wait. Data packets fill half of them at most, so that other participants cannot end a connection.
const MESSAGE_BOUND: usize = 2 * MAX_DATA / LEAST_COST;

/// A message between the two nodes of a client.
pub(super) trait Message: Send + 'static {
    /// The bytes of its data packet; `None` for any other message.
    fn data_octets(&self) -> Option<usize>;

    fn cost(&self) -> usize {
        self.data_octets()
            .map_or(0, |octets| octets.max(LEAST_COST))
    }
}

/// The queue of a gRPC stream. If a message other than a data packet does not fit, the stream ends.
pub(super) struct StreamOutbox<T> {
    sender: Mutex<Option<mpsc::Sender<T>>>,
    waiting: Arc<AtomicUsize>,
}

/// An outbox and its messages, which end when it is dropped.
pub(super) fn outbox<T: Message>() -> (StreamOutbox<T>, impl Stream<Item = T>) {
    let (sender, receiver) = mpsc::channel(MESSAGE_BOUND);
    let waiting = Arc::new(AtomicUsize::new(0));
    let outbox = StreamOutbox {
        sender: Mutex::new(Some(sender)),
        waiting: Arc::clone(&waiting),
    };
    let messages = ReceiverStream::new(receiver).inspect(move |message: &T| {
        waiting.fetch_sub(message.cost(), Ordering::Relaxed);
    });
    (outbox, messages)
}

impl<T: Message> Uplink<T> for StreamOutbox<T> {
    fn post(&self, message: T) {
        let mut sender = lock(&self.sender);
        if self.waiting.load(Ordering::Relaxed) + message.cost() > MAX_DATA {
            return webrtc_limited(WebrtcLimit::DataBuffer);
        }
        self.waiting.fetch_add(message.cost(), Ordering::Relaxed);
        // After a lost message the two nodes would disagree about the connection. Dropping the sender ends the stream.
        sender.take_if(|sender| sender.try_send(message).is_err());
    }

    fn is_congested(&self) -> bool {
        self.waiting.load(Ordering::Relaxed) >= CONGESTED
    }
}

impl Message for PeerCommand {
    fn data_octets(&self) -> Option<usize> {
        let Self::Send { octets, .. } = self else {
            return None;
        };
        Some(octets.len())
    }
}

impl Message for RelayedEvent {
    fn data_octets(&self) -> Option<usize> {
        let Self::Peer(PeerEvent::Data(_, octets)) = self else {
            return None;
        };
        Some(octets.len())
    }
}

#[cfg(test)]
mod tests {
    use tandem_rooms::Channel;

    use super::*;

    #[tokio::test]
    async fn flood_of_data_leaves_room_for_commands() {
        let (outbox, messages) = outbox();
        for _ in 0..2 * MESSAGE_BOUND {
            outbox.post(PeerCommand::Send {
                channel: Channel::Reliable,
                octets: "short".into(),
                from: None,
            });
        }
        outbox.post(PeerCommand::RestartIce);
        assert!(outbox.is_congested());
        let taken: Vec<_> = messages.take(MAX_DATA / LEAST_COST + 1).collect().await;
        assert_eq!(taken.last(), Some(&PeerCommand::RestartIce));
        assert!(!outbox.is_congested());
    }

    #[tokio::test]
    async fn lost_command_ends_the_stream() {
        let (outbox, messages) = outbox();
        (0..=MESSAGE_BOUND).for_each(|_| outbox.post(PeerCommand::RestartIce));
        assert_eq!(messages.count().await, MESSAGE_BOUND);
    }
}
