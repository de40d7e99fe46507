//! Passes events of media legs and rooms to the SIP thread of their call.
//!
//! A *cookie* is the `u64` that a media thread returns with each event of a leg. It holds the call's *slot*, its key in
//! the table of its SIP thread, and the index of that thread. The *mailbox* is the thread's queue of commands.

use std::sync::{Arc, OnceLock};

use tandem_model::{Attributes, Residency};
use tandem_rooms::{Checkpoint, ParticipantSink, RoomEvent, RoomUpdate, RpcRequest};
use tandem_rtp_io::{MediaEvent, MediaEvents};
use tandem_sip_io::CommandSender;

use crate::command::GatewayCommand;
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
        let command = GatewayCommand::Media(cookie & !THREAD_MASK, event);
        if matches!(event, MediaEvent::Report(_)) {
            // If the mailbox is full, the next report has the same statistics.
            let _ = sender.post(command);
        } else {
            sender.reply(command);
        }
    }
}

/// Forwards events of one participant to the gateway's mailbox.
pub(crate) struct RoomEventForwarder {
    pub(crate) slot: Slot,
    pub(crate) command_sender: CommandSender<GatewayCommand>,
}

impl ParticipantSink for RoomEventForwarder {
    fn room_event(&self, event: RoomEvent) {
        let command = GatewayCommand::Room(self.slot.number(), event);
        self.command_sender.reply(command);
    }

    fn participant_updated(&self) {
        let command = GatewayCommand::ParticipantUpdated(self.slot.number());
        self.command_sender.reply(command);
    }

    fn room_update(&self, update: &RoomUpdate) {
        let RoomUpdate::Data(data) = update else {
            return;
        };
        let cookie = self.slot.number();
        let key = data.key.map(|key| GatewayCommand::Key(cookie, key));
        let rpc = || Some(GatewayCommand::Rpc(cookie, Box::new(RpcRequest::of(data)?)));
        if let Some(command) = key.or_else(rpc) {
            // If the mailbox is full, the message is lost as on a bad connection.
            let _ = self.command_sender.post(command);
        }
    }

    fn agent_joined(&self, name: &str) {
        let command = GatewayCommand::AgentJoined(self.slot.number(), name.into());
        self.command_sender.reply(command);
    }

    fn room_bound(&self, residency: &Residency) {
        let command = GatewayCommand::RoomBound(self.slot.number(), residency.clone());
        self.command_sender.reply(command);
    }

    fn room_moved(&self, checkpoint: Checkpoint) {
        let command = GatewayCommand::RoomMoved(self.slot.number(), Box::new(checkpoint));
        self.command_sender.reply(command);
    }

    fn last_attributes(&self, attributes: &Attributes) {
        let command = GatewayCommand::LastAttributes(self.slot.number(), attributes.clone());
        self.command_sender.reply(command);
    }
}

/// The receiver of events of a call's participant.
pub(crate) fn sink(
    slot: Slot,
    command_sender: &CommandSender<GatewayCommand>,
) -> Arc<dyn ParticipantSink> {
    Arc::new(RoomEventForwarder {
        slot,
        command_sender: command_sender.clone(),
    })
}
