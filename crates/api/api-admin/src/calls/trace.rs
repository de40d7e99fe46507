//! SIP traces of calls on any node.
//!
//! A *trace* has the SIP messages of a call, the steps of its media (`MediaFact`), and those of its application.
//! The request names the call by
//! its id, its Call-ID or its participant. This node answers alone if the call is live here, or if it has the complete
//! call with that id. Otherwise all nodes are asked, and the best answer is returned.

use std::time::{SystemTime, UNIX_EPOCH};

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::error::Code;
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_base::time::rfc3339;
use tandem_api_base::{ApiError, Outcome};
use tandem_api_calls::call_to_wire::{application_step, time, unknown};
use tandem_api_calls::hidden_numbers::HiddenNumbers;
use tandem_api_calls::records::{FoundCall, id_of};
use tandem_call_log::CallKey;
use tandem_call_store::CallName;
use tandem_model::{ReasonCode, Timestamp};
use tandem_sip_trace::{
    Captured, Direction, FieldParts, FieldView, MediaFact, Quality, TraceEvent,
};
use tandem_wire::admin as wire;

use super::CallLogService;

impl CallLogService {
    pub(crate) async fn trace_call(
        &self,
        context: &Context,
        request: wire::TraceCallRequest,
    ) -> Outcome<wire::CallTrace> {
        context.caller.check(Grant::SipRead)?;
        if request.call.is_empty() {
            let text = "call is empty: send the call's id, its Call-ID, or the identity of its participant";
            return Err(ApiError::invalid(text).with("field", "call"));
        }
        let found = self.find(context, &request).await;
        let here = match &found {
            Ok(Some(found)) => Some(self.trace_of(context, found).await),
            Err(error) if error.code == Code::NotFound => None,
            Ok(None) | Err(_) => self.trace_without_record(context, &request.call),
        };
        let is_complete = matches!(&found, Ok(Some(found)) if found.is_complete);
        let here = match here {
            Some(trace)
                if is_live(&trace) || (is_complete && is_named_by_id(&trace, &request.call)) =>
            {
                return Ok(trace.into());
            }
            here => here,
        };
        // A participant with this identity may have a later call on another node.
        let asked = Request::protobuf(context, &request);
        let replies = self
            .forwarder
            .ask_other_nodes((ADMIN_SERVICE, "TraceCall"), &asked)
            .await;
        let traces = replies.into_iter().filter_map(|reply| reply.read().ok());
        let latest = traces.chain(here).max_by_key(rank);
        latest
            .map(Into::into)
            .ok_or_else(|| found.err().unwrap_or_else(unknown))
    }

    async fn find(
        &self,
        context: &Context,
        request: &wire::TraceCallRequest,
    ) -> Result<Option<FoundCall>, ApiError> {
        let room = Some(request.room_name.as_str()).filter(|room| !room.is_empty());
        let identity = &request.call;
        let id = id_of(&request.call);
        let names = [
            CallName::Id(&id),
            CallName::Key(CallKey::SipCallId(&request.call)),
            CallName::Key(CallKey::Participant { identity, room }),
        ];
        self.records.find(context, &names).await
    }

    async fn trace_of(&self, context: &Context, found: &FoundCall) -> wire::CallTrace {
        let record = &found.call.record;
        let mut trace = wire::CallTrace {
            sip_call_id: record.sip_call_id.to_string(),
            call: self.explain.explained_call(context, found).await.ok(),
            node_id: found.call.node_id,
            ..found
                .trace
                .clone()
                .map(|trace| entries(trace, context))
                .unwrap_or_default()
        };
        if let Some(hidden) = HiddenNumbers::of(record, &context.caller) {
            trace.sip_call_id.clear();
            hidden.hide_in_trace(&mut trace);
        }
        trace
    }

    /// The trace of a call that has no record, for example because the peer gave up after a 407.
    fn trace_without_record(
        &self,
        context: &Context,
        sip_call_id: &str,
    ) -> Option<wire::CallTrace> {
        let captured = self
            .records
            .unrecorded(&context.caller)?
            .read(sip_call_id.as_bytes())?;
        let mut trace = wire::CallTrace {
            sip_call_id: sip_call_id.to_owned(),
            node_id: self.plane.node_id(),
            ..entries(captured, context)
        };
        if let Some(hidden) = HiddenNumbers::of_unrecorded("", &context.caller) {
            hidden.hide_in_trace(&mut trace);
        }
        Some(trace)
    }
}

fn entries(mut captured: Captured, context: &Context) -> wire::CallTrace {
    // A document can have anything that the application knows, such as a PIN that it reads out, or a hidden number.
    if context.caller.check(Grant::SipAdmin).is_err() {
        for entry in &mut captured.entries {
            if let TraceEvent::Application(step) = &mut entry.event {
                step.document = Box::default();
            }
        }
    }
    wire::CallTrace {
        entries: captured.entries.into_iter().map(entry).collect(),
        left_out: captured.left_out,
        ..Default::default()
    }
}

/// Orders the answers of several nodes: a live call, then the latest one, then the best of its records.
fn rank(trace: &wire::CallTrace) -> impl Ord + use<> {
    let call = trace.call.as_ref();
    let started = call.and_then(|call| call.start_time).map(time);
    let is_estimated = call.is_some_and(|call| call.end_is_estimated);
    (is_live(trace), started, !is_estimated, trace.entries.len())
}

fn is_live(trace: &wire::CallTrace) -> bool {
    trace
        .call
        .as_ref()
        .is_some_and(|call| call.state != "ended")
}

/// Whether the request names the call by an ID, which no other call has.
fn is_named_by_id(trace: &wire::CallTrace, name: &str) -> bool {
    let call = trace.call.as_ref();
    trace.sip_call_id == name || call.is_some_and(|call| call.call_id == name)
}

fn entry(entry: tandem_sip_trace::Entry) -> wire::TraceEntry {
    use wire::trace_entry::What as Wire;
    let what = match entry.event {
        TraceEvent::Message(message) => Wire::Message(sip_message(message)),
        TraceEvent::Media(fact) => Wire::Media(media_fact(&fact)),
        TraceEvent::Application(step) => Wire::Application(application_step(&step)),
    };
    let at = timestamp(entry.at);
    wire::TraceEntry {
        at: rfc3339(Some(at)),
        what: Some(what),
        unix_nanos: at.unix_nanos,
    }
}

fn sip_message(message: tandem_sip_trace::SipMessage) -> wire::SipMessage {
    let view = message.view();
    wire::SipMessage {
        sent: message.direction == Direction::Sent,
        transport: message.flow.transport.as_str().to_owned(),
        local: message.flow.local.to_string(),
        peer: message.flow.peer.to_string(),
        octets: message.octets,
        is_retransmission: message.is_retransmission,
        fields: view.fields.into_iter().map(header_field).collect(),
        fields_left_out: view.left_out,
        malformed: view.malformed.unwrap_or_default().to_owned(),
    }
}

fn header_field(field: FieldView) -> wire::HeaderField {
    use wire::header_field::Parts as Wire;
    let parts = match field.parts {
        FieldParts::Text => None,
        FieldParts::Address(address) => Some(Wire::Address(wire::SipAddress {
            display_name: address.display_name,
            uri: address.uri,
            user: address.user,
            host: address.host,
            port: address.port.unwrap_or_default().into(),
            tag: address.tag,
            parameters: address.parameters,
        })),
        FieldParts::Via(via) => Some(Wire::Via(wire::SipVia {
            transport: via.transport,
            host: via.host,
            port: via.port.unwrap_or_default().into(),
            branch: via.branch,
            parameters: via.parameters,
        })),
        FieldParts::CSeq { sequence, method } => {
            Some(Wire::Cseq(wire::SipCSeq { sequence, method }))
        }
        FieldParts::Tokens(values) => Some(Wire::Tokens(wire::SipTokens { values })),
        FieldParts::Malformed(reason) => Some(Wire::Malformed(reason.to_owned())),
        FieldParts::NotParsed => Some(Wire::NotParsed(true)),
    };
    wire::HeaderField {
        name: field.name,
        value: field.value,
        parts,
    }
}

fn timestamp(at: SystemTime) -> Timestamp {
    let since = at.duration_since(UNIX_EPOCH).unwrap_or_default();
    let unix_nanos = u64::try_from(since.as_nanos()).unwrap_or(u64::MAX);
    Timestamp { unix_nanos }
}

fn media_fact(fact: &MediaFact) -> wire::MediaFact {
    match fact {
        MediaFact::Agreed {
            codec,
            local,
            remote,
            direction,
            is_encrypted,
        } => wire::MediaFact {
            kind: "agreed".to_owned(),
            codec: (*codec).to_owned(),
            local: local.to_string(),
            remote: remote.to_string(),
            direction: (*direction).to_owned(),
            is_encrypted: *is_encrypted,
            ..wire::MediaFact::default()
        },
        MediaFact::Latched { peer } => wire::MediaFact {
            kind: "latched".to_owned(),
            remote: peer.to_string(),
            ..wire::MediaFact::default()
        },
        MediaFact::Withheld { remote } => wire::MediaFact {
            kind: "withheld".to_owned(),
            remote: remote.to_string(),
            reason: ReasonCode::AddressRefused.code().to_owned(),
            ..wire::MediaFact::default()
        },
        MediaFact::Foreign { source } => wire::MediaFact {
            kind: "foreign".to_owned(),
            remote: source.to_string(),
            reason: ReasonCode::ForeignMedia.code().to_owned(),
            ..wire::MediaFact::default()
        },
        MediaFact::AfterEnd { source, packets } => wire::MediaFact {
            kind: "after-end".to_owned(),
            remote: source.to_string(),
            reason: ReasonCode::MediaAfterEnd.code().to_owned(),
            numbers: Some(wire::Media {
                packets_after_end: *packets,
                ..wire::Media::default()
            }),
            ..wire::MediaFact::default()
        },
        MediaFact::Key => wire::MediaFact {
            kind: "key".to_owned(),
            ..wire::MediaFact::default()
        },
        MediaFact::Closed(quality) => wire::MediaFact {
            kind: "closed".to_owned(),
            numbers: Some(numbers(quality)),
            ..wire::MediaFact::default()
        },
    }
}

fn numbers(quality: &Quality) -> wire::Media {
    wire::Media {
        packets_received: quality.received,
        packets_lost: quality.lost,
        packets_sent: quality.sent,
        jitter_ms: quality.jitter.as_secs_f32() * 1000.0,
        mos: quality.mos.unwrap_or_default(),
        ..wire::Media::default()
    }
}
