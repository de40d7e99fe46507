//! Connects the script of a call with the application of its `<ConversationRelay>`.

use std::sync::{Arc, Mutex};
use std::time::Instant;

use tandem_model::{PoolOwner, Transcript};
use tandem_streams::{ConversationHandle, ConversationRequest};
use tandem_twiml::{
    Conversation, ConversationBudget, ConversationCommand, ConversationEvent, ConversationReport,
    Script,
};

use super::application::Application;
use crate::call::node::LocalNode;
use crate::callbacks::Fields;
use crate::command::ScriptEvent;
use crate::slot::Slot;
use crate::timeline::Timeline;

/// The WebSocket of a conversation. Dropping it closes the socket.
pub(super) struct ConversationSocket {
    handle: ConversationHandle,
    timeline: Timeline,
}

/// The call that a conversation is opened for.
pub(super) struct ConversationCall {
    pub(super) slot: Slot,
    pub(super) application: Application,
    /// The API key of the script's owner; empty for a rule.
    pub(super) key: Box<str>,
    pub(super) owner: PoolOwner,
    pub(super) budget: Arc<Mutex<ConversationBudget>>,
    /// The fields of the voice webhook.
    pub(super) fields: Fields,
}

impl ConversationSocket {
    /// Connects, and sends `setup`. [`ScriptEvent::Conversation`] follows.
    pub(super) fn open(
        settings: Conversation,
        call: ConversationCall,
        node: LocalNode<'_>,
    ) -> Self {
        let application = call.application;
        let fields = application.with_ids(call.fields);
        let request = ConversationRequest {
            url: settings.url,
            call: application.call,
            traceparent: application.traceparent,
            signer: application.signer,
            key: Some(call.key).filter(|key| !key.is_empty()),
            owner: call.owner,
            budget: call.budget,
        };
        let slot = call.slot;
        let sender = node.command_sender.clone();
        let timeline = application.timeline.clone();
        let handle = node.services.streams.start_conversation(
            request,
            Box::new(move || ScriptEvent::Conversation.post(slot, &sender)),
            Arc::new(move |step| timeline.add(step)),
        );
        handle.send(ConversationReport::setup(
            handle.sid(),
            &fields,
            &settings.parameters,
        ));
        Self {
            handle,
            timeline: application.timeline,
        }
    }

    pub(super) fn sid(&self) -> &str {
        self.handle.sid()
    }

    pub(super) fn send(&self, report: ConversationReport) {
        self.handle.send(report);
    }

    /// Passes the waiting events to the script.
    pub(super) fn deliver(&self, script: &mut Script, now: Instant) {
        for event in self.handle.take_events() {
            // Later documents may repeat the digits, the replies or the hand-off data, also if the caller has said nothing.
            if let ConversationEvent::Opened = event {
                self.timeline.hide(&Transcript::new("", None));
            } else if let ConversationEvent::Command(ConversationCommand::End(Some(data))) = &event
            {
                self.timeline.hide(&Transcript::new(&**data, None));
            }
            script.handle_conversation(event, now);
        }
    }
}
