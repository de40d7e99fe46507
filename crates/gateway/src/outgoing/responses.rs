//! Applies the responses of a callee to its call.

use std::time::Instant;

use tandem_call::Input;
use tandem_model::ReasonCode;
use tandem_rtp_proto::sdp::NotAgreed;
use tandem_sip_proto::{Answered, DialogClient, Message};

use super::{Stage, owner};
use crate::header_filter::HeaderFilter;
use crate::headers;
use crate::live::{LiveCall, Side, Slot};
use crate::offer::reason_of;
use crate::remote_headers::RemoteHeaders;
use crate::session::Session;

impl crate::Services {
    pub(super) fn progress(&self, call: &mut LiveCall, message: &Message) -> Vec<Input> {
        let mut inputs = vec![Input::Ringing];
        if let Some(description) = message.session_description()
            && let Ok(stream) = call.media.session.take_answer(&description)
        {
            self.apply_stream(call, stream);
            inputs.push(Input::EarlyMedia);
        }
        let known = HeaderFilter::of_call(self, call).attributes(message, None);
        self.add_attributes(call, &known);
        inputs
    }

    pub(super) fn answered(
        &self,
        slot: Slot,
        call: &mut LiveCall,
        answered: Answered,
        now: Instant,
    ) -> Input {
        let Answered {
            message,
            dialog,
            flow,
            digest,
            ..
        } = answered;
        call.facts.remote_headers = RemoteHeaders::of(&message);
        let filter = HeaderFilter::of_call(self, call);
        let mut made = filter.attributes(&message, call.header_rules());
        made.extend(filter.dialog_attributes(call.sip_call_id(), dialog.remote_tag()));
        made.extend([headers::time_attribute("lk.sip.answerTime")]);
        call.requests = DialogClient::new(owner(slot), digest, rand::random());
        call.session = Session::of_answer(&message, now);
        call.flow = flow;
        self.trust_peer(call);
        self.plane.calls().update(&call.id, |record| {
            record.parties.source = flow.peer;
            record.parties.transport = flow.transport.as_str();
        });
        call.final_status = message.status();
        if let Side::Outbound(outbound) = &mut call.side {
            if let Some((tag, before)) = outbound.updated.take()
                && *tag != *dialog.remote_tag()
            {
                call.media.session = *before;
            }
            outbound.stage = Stage::Talking(Box::new(dialog));
        }
        call.pin_dialog_of_phone();
        self.add_attributes(call, &made);
        let agreed = match message.session_description() {
            // A provisional response had the SDP answer.
            None => call.media.session.agreed().copied(),
            Some(description) => match call.media.session.take_answer(&description) {
                Ok(stream) => Some(stream),
                // The callee has changed the session since, and its repeated first answer is ignored (RFC 3261
                // §13.2.1).
                Err(NotAgreed::NoOffer) => call.media.session.agreed().copied(),
                Err(error) => return Input::UnusableAnswer(reason_of(&error)),
            },
        };
        let Some(stream) = agreed else {
            return Input::UnusableAnswer(ReasonCode::NoCommonCodec);
        };
        self.apply_stream(call, stream);
        Input::Answered
    }

    fn add_attributes(&self, call: &mut LiveCall, made: &tandem_model::Attributes) {
        if call.participant.is_none() {
            // A standby branch enters its room after the answer.
            call.facts.from_headers = made.clone().into_iter().collect();
        }
        let made: Vec<(&str, &str)> = made
            .iter()
            .map(|(name, value)| (&**name, &**value))
            .collect();
        if !made.is_empty() {
            self.set_attributes(call, &made);
        }
    }
}
