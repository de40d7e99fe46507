//! The RPC methods that other participants of a room can invoke on a call's participant, with LiveKit's names:
//! `lk.sip.GetRemoteHeaders`, `lk.sip.EndCall` and `lk.sip.SendInfo`. Their payloads are JSON.

use std::collections::BTreeMap;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tandem_call::Input;
use tandem_model::CallId;
use tandem_rooms::{RpcError, RpcRequest};
use tandem_sip_proto::{HeaderName, check_header};

use super::RoomParticipant;
use crate::call::options::CallProfile;
use crate::services::Services;

const GET_REMOTE_HEADERS: &str = "lk.sip.GetRemoteHeaders";
const END_CALL: &str = "lk.sip.EndCall";
const SEND_INFO: &str = "lk.sip.SendInfo";
/// The final response to a refused call, unless the request has another one. LiveKit's SIP service sends the same.
const DEFAULT_STATUS: u16 = 486;
/// These statuses are invalid without a challenge (RFC 3261 §21.4.2, §21.4.8).
const CHALLENGES: [u16; 2] = [401, 407];
/// The most bytes in the header fields of one request, so that the message still fits into a few datagrams.
const MAX_FIELD_OCTETS: usize = 4_096;

/// The reply of a method without a result.
pub(super) const EMPTY_REPLY: &str = "{}";

/// A method with its payload.
pub(super) enum PhoneMethod {
    GetRemoteHeaders(GetRemoteHeaders),
    EndCall(EndCall),
    SendInfo(SendInfo),
}

impl PhoneMethod {
    pub(super) fn of(request: &RpcRequest) -> Result<Self, RpcError> {
        match request.method.as_str() {
            GET_REMOTE_HEADERS => parse(&request.payload).map(Self::GetRemoteHeaders),
            END_CALL => parse(&request.payload).map(Self::EndCall),
            SEND_INFO => parse(&request.payload).map(Self::SendInfo),
            _ => Err(RpcError::new(
                RpcError::UNSUPPORTED_METHOD,
                "Method not supported at destination",
            )),
        }
    }
}

/// The request of a participant to end the call. It is not saved, because the end follows at once.
#[derive(Default)]
pub(crate) struct EndRequest {
    /// Header fields for the message that ends the call; `None` until a participant requests the end.
    fields: Option<Box<[(String, String)]>>,
}

impl EndRequest {
    /// Takes the first valid request, and returns the input for the call's state machine. The state machine delays the
    /// end, so that the reply arrives before the participant leaves.
    pub(super) fn accept(&mut self, request: EndCall) -> Result<Input, RpcError> {
        let status = request.status()?;
        check_headers(&request.headers)?;
        if self.fields.is_some() {
            return Err(invalid("call already ended"));
        }
        self.fields = Some(request.headers.into_iter().collect());
        Ok(Input::EndRequested(status))
    }

    /// Adds the requested header fields, in place of any with the same name.
    pub(crate) fn apply_to(&self, fields: &mut Vec<(String, String)>) {
        for (name, value) in self.fields.iter().flatten() {
            fields.retain(|(other, _)| !other.eq_ignore_ascii_case(name));
            fields.push((name.clone(), value.clone()));
        }
    }
}

/// The payload of `lk.sip.GetRemoteHeaders`. Names match in any case.
#[derive(Deserialize, Default)]
#[serde(default, deny_unknown_fields)]
pub(super) struct GetRemoteHeaders {
    /// Empty for all fields.
    include: Vec<String>,
    exclude: Vec<String>,
}

/// The reply of `lk.sip.GetRemoteHeaders`.
#[derive(Serialize)]
struct RemoteHeadersReply<'a> {
    headers: BTreeMap<&'a str, String>,
}

/// The payload of `lk.sip.EndCall`.
#[derive(Deserialize, Default)]
#[serde(default, deny_unknown_fields)]
pub(super) struct EndCall {
    /// For the BYE, the CANCEL or the refusal.
    headers: BTreeMap<String, String>,
    /// Tandem's own field: the final response if an inbound call still rings.
    status: Option<u16>,
}

/// The payload of `lk.sip.SendInfo`, as proposed in livekit/sip#740.
#[derive(Deserialize, Default)]
#[serde(default, deny_unknown_fields)]
pub(in crate::call) struct SendInfo {
    pub(in crate::call) content_type: String,
    pub(in crate::call) body: String,
    /// Further fields, such as Info-Package (RFC 6086 §7.2).
    pub(in crate::call) headers: BTreeMap<String, String>,
}

impl GetRemoteHeaders {
    pub(super) fn run(&self, call: CallProfile<'_>, services: &Services) -> String {
        let filter = call.header_filter(services);
        let has = |names: &[String], name: &str| {
            names.iter().any(|other| other.eq_ignore_ascii_case(name))
        };
        let fields = call.info.remote_headers.to_map(call.hides_number());
        let mut headers: BTreeMap<_, _> = fields
            .iter()
            .filter_map(|(name, value)| Some((name.as_str(), filter.shown(name, value)?)))
            .collect();
        headers.retain(|name, _| self.include.is_empty() || has(&self.include, name));
        headers.retain(|name, _| !has(&self.exclude, name));
        serde_json::to_string(&RemoteHeadersReply { headers })
            .expect("a map of strings is valid JSON")
    }
}

impl EndCall {
    fn status(&self) -> Result<u16, RpcError> {
        let status = self.status.unwrap_or(DEFAULT_STATUS);
        if !(400..=699).contains(&status) || CHALLENGES.contains(&status) {
            return Err(invalid(&format!(
                "status is {status}: choose one from 400 to 699, except 401 and 407"
            )));
        }
        Ok(status)
    }
}

/// Checks the header fields that a participant wants in a message.
pub(in crate::call) fn check_headers(headers: &BTreeMap<String, String>) -> Result<(), RpcError> {
    let octets: usize = headers
        .iter()
        .map(|(name, value)| name.len() + value.len())
        .sum();
    if octets > MAX_FIELD_OCTETS {
        return Err(invalid(&format!(
            "headers have {octets} octets: send {MAX_FIELD_OCTETS} at most"
        )));
    }
    for (name, value) in headers {
        check_header(name, value).map_err(|error| invalid(&format!("headers: {error}")))?;
        // Any participant may call the method, and must not route or authenticate a message.
        if !matches!(
            HeaderName::of(name.as_bytes()),
            HeaderName::Other | HeaderName::Reason
        ) {
            return Err(invalid(&format!(
                "headers has {name:?}, which the gateway sets itself: remove it"
            )));
        }
    }
    Ok(())
}

/// An empty payload is a request without fields.
fn parse<Request: DeserializeOwned + Default>(payload: &str) -> Result<Request, RpcError> {
    if payload.trim().is_empty() {
        return Ok(Request::default());
    }
    serde_json::from_str(payload).map_err(|error| {
        invalid(&format!(
            "the payload is not the JSON of this method: {error}"
        ))
    })
}

pub(in crate::call) fn invalid(message: &str) -> RpcError {
    /// LiveKit's limit for the message of an error, in bytes.
    const MAX_MESSAGE: usize = 256;
    let end = message.floor_char_boundary(MAX_MESSAGE);
    RpcError::new(RpcError::APPLICATION_ERROR, &message[..end])
}

/// Tells the requester that the request has arrived. Its SDK waits only briefly for that.
pub(super) fn acknowledge(
    request: &RpcRequest,
    call: &CallId,
    participant: &RoomParticipant,
    services: &Services,
) {
    participant.send_packet(request.ack(&identity(call, services)), services);
}

/// Sends the result of a method to the requester.
pub(in crate::call) fn respond(
    request: &RpcRequest,
    result: Result<String, RpcError>,
    call: &CallId,
    participant: &RoomParticipant,
    services: &Services,
) {
    let error = result.as_ref().err().map(|error| error.code);
    tracing::debug!(%call, error, "a participant has called a method of the phone");
    participant.send_packet(
        request.response(&identity(call, services), result),
        services,
    );
}

/// The identity of a call's participant, which its packets name as their sender.
pub(in crate::call) fn identity(call: &CallId, services: &Services) -> Box<str> {
    let record = services.plane.calls().get(call);
    record
        .and_then(|record| record.identity)
        .unwrap_or_default()
}
