//! The queue through which the room and the media reach the task of a session.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use tandem_rooms::{
    Channel, Checkpoint, ParticipantSink, PeerCommand, PeerEvent, PeerEvents, PeerId,
    RemovalReason, RoomEvent, RoomUpdate, Rtc,
};
use tokio::sync::{Notify, mpsc};

use super::connection::Transport;
use super::data;

/// Events that may wait for a session. A client that cannot keep up with more is disconnected.
pub(super) const EVENT_BOUND: usize = 4_096;

/// An event for a session.
pub(super) enum Event {
    Peer(PeerEvent),
    Room(RoomUpdate),
    Removed(RemovalReason),
    /// The room continues on another node.
    RoomMoved,
    /// The client has connected again.
    Resumed(Box<Transport>),
}

/// Forwards the events of the room and of the media to a session.
pub(super) struct EventSink {
    events: mpsc::Sender<Event>,
    /// The WebRTC connection for data packets. They bypass the queue, which other participants must not fill.
    pub(super) receiving: OnceLock<(Rtc, PeerId)>,
    /// An event was lost, so that the client no longer knows the state of the room.
    has_lost_event: AtomicBool,
    removal: Notify,
}

impl EventSink {
    pub(super) fn new(events: mpsc::Sender<Event>) -> Self {
        Self {
            events,
            receiving: OnceLock::new(),
            has_lost_event: AtomicBool::new(false),
            removal: Notify::new(),
        }
    }

    pub(super) fn has_lost_event(&self) -> bool {
        self.has_lost_event.load(Ordering::Relaxed)
    }

    /// Returns once the participant has been removed, even if the session does not get to that event.
    pub(super) async fn removed(&self) {
        self.removal.notified().await;
    }

    fn post(&self, event: Event) {
        // A closed queue belongs to a session that has ended.
        if let Err(mpsc::error::TrySendError::Full(_)) = self.events.try_send(event) {
            self.has_lost_event.store(true, Ordering::Relaxed);
        }
    }
}

impl PeerEvents for EventSink {
    fn peer_event(&self, event: PeerEvent) {
        self.post(Event::Peer(event));
    }
}

impl ParticipantSink for EventSink {
    fn room_event(&self, event: RoomEvent) {
        if let RoomEvent::Removed(reason) = event {
            self.post(Event::Removed(reason));
            // The queue may be full, or the session may be stuck in sending to a client that does not read.
            self.removal.notify_one();
        }
    }

    fn room_moved(&self, _: Checkpoint) {
        self.post(Event::RoomMoved);
    }

    fn room_update(&self, update: &RoomUpdate) {
        let (RoomUpdate::Data(data), Some((rtc, peer))) = (update, self.receiving.get()) else {
            return self.post(Event::Room(update.clone()));
        };
        let channel = if data.is_reliable {
            Channel::Reliable
        } else {
            Channel::Lossy
        };
        let octets = data::packet(data);
        let from = data.from.peer;
        rtc.command(
            *peer,
            PeerCommand::Send {
                channel,
                octets,
                from,
            },
        );
    }
}
