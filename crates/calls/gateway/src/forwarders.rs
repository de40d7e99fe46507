//! Passes events of media legs and rooms to the SIP thread of their call.
//!
//! A *cookie* is the `u64` that a media thread returns with each event of a leg. It holds the call's *slot*, its key in
//! the table of its SIP thread, and the index of that thread. The *mailbox* is the thread's queue of commands.

use std::sync::{Arc, OnceLock};

use tandem_model::{Attributes, Residency};
use tandem_rooms::{Checkpoint, ParticipantSink, RoomEvent, RoomUpdate, RpcRequest};
use tandem_rtp_io::{MediaEvent, MediaEvents};
use tandem_sip_io::CommandSender;

use crate::command::{CallCommand, GatewayCommand};
use crate::room_join::JoinNumber;
use crate::slot::Slot;

/// The lowest of the four bits in a cookie that name the thread. They are the top bits of the slot's index, which is
/// never that large.
const THREAD_SHIFT: u32 = 28;
const THREAD_MASK: u64 = 0xf << THREAD_SHIFT;

/// The cookie of a call's media leg.
pub(crate) fn media_cookie(slot: Slot, command_sender: &CommandSender<GatewayCommand>) -> u64 {
    slot.number() | (command_sender.thread() as u64) << THREAD_SHIFT
}

/// Forwards events of media legs to the gateway's mailbox.
#[derive(Default)]
pub struct MediaEventForwarder(OnceLock<Vec<CommandSender<GatewayCommand>>>);

impl MediaEventForwarder {
    /// Sets the mailbox. Events that come before it are lost.
    pub fn deliver_to(&self, command_sender: &CommandSender<GatewayCommand>) {
        // There is one gateway, so a second mailbox would be a bug in the startup code.
        let _ = self.0.set(command_sender.to_each().collect());
    }
}

impl MediaEvents for MediaEventForwarder {
    fn media_event(&self, cookie: u64, event: MediaEvent) {
        let thread = ((cookie & THREAD_MASK) >> THREAD_SHIFT) as usize;
        // Legs without a call may have any cookie.
        let Some(sender) = self.0.get().map(|senders| &senders[thread % senders.len()]) else {
            return tracing::error!("an event of a media leg was lost");
        };
        let slot = Slot::of(cookie & !THREAD_MASK);
        let command = GatewayCommand::Call(slot, CallCommand::Media(event));
        if matches!(event, MediaEvent::Report(_)) {
            // If the mailbox is full, the next report has the same statistics.
            let _ = sender.post(command);
        } else {
            sender.reply(command);
        }
    }
}

/// Forwards events of one participant to the gateway's mailbox.
struct RoomEventForwarder {
    slot: Slot,
    join: JoinNumber,
    command_sender: CommandSender<GatewayCommand>,
}

impl ParticipantSink for RoomEventForwarder {
    fn room_event(&self, event: RoomEvent) {
        CallCommand::Room(self.join, event).post(self.slot, &self.command_sender);
    }

    fn participant_updated(&self) {
        CallCommand::ParticipantUpdated.post(self.slot, &self.command_sender);
    }

    fn room_update(&self, update: &RoomUpdate) {
        let RoomUpdate::Data(data) = update else {
            return;
        };
        let key = data.key.map(CallCommand::Key);
        let rpc = || Some(CallCommand::Rpc(Box::new(RpcRequest::of(data)?)));
        if let Some(command) = key.or_else(rpc) {
            // If the mailbox is full, the message is lost as on a bad connection.
            let _ = self
                .command_sender
                .post(GatewayCommand::Call(self.slot, command));
        }
    }

    fn agent_joined(&self, name: &str) {
        CallCommand::AgentJoined(name.into()).post(self.slot, &self.command_sender);
    }

    fn room_bound(&self, residency: &Residency) {
        CallCommand::RoomBound(residency.clone()).post(self.slot, &self.command_sender);
    }

    fn room_moved(&self, checkpoint: Checkpoint) {
        CallCommand::RoomMoved(self.join, Box::new(checkpoint))
            .post(self.slot, &self.command_sender);
    }

    fn last_attributes(&self, attributes: &Attributes) {
        CallCommand::LastAttributes(self.join, attributes.clone())
            .post(self.slot, &self.command_sender);
    }
}

/// The receiver of events of a call's participant.
pub(crate) fn sink(
    slot: Slot,
    join: JoinNumber,
    command_sender: &CommandSender<GatewayCommand>,
) -> Arc<dyn ParticipantSink> {
    Arc::new(RoomEventForwarder {
        slot,
        join,
        command_sender: command_sender.clone(),
    })
}
