//! Encodes saved calls in protobuf: the *copies* from which another process continues a call. `from_wire.rs` reads
//! them.

use std::collections::BTreeMap;

use bytes::Bytes;
use prost::Message as _;
use tandem_call_log::CallRecord;
use tandem_dispatch::{Entry, PinInput};
use tandem_rooms::{Restrictions, SavedRoom, encode_restrictions, encode_room};
use tandem_rtp_proto::Trust;
use tandem_rtp_proto::sdp::{DtlsKeys, Encryption, SavedSession};
use tandem_sip_proto::locate::Target;
use tandem_sip_proto::{Flow, PendingInvite, SavedDialog};
use tandem_wire::internal as wire;

use super::{RingingCall, SavedCall, details};
use crate::call_info::CallInfo;

/// The most octets of a room in the copy of each of its calls. Nearly all of them are the metadata of the room and of
/// its dispatches. A larger room starts again from its rule.
const MAX_ROOM_STATE_LEN: usize = 128 << 10;

/// The request of an outbound call, in a form from which a copy can be written.
pub(crate) trait SavedRequest {
    fn into_encoded(self) -> Bytes;
}

impl SavedRequest for Bytes {
    fn into_encoded(self) -> Bytes {
        self
    }
}

#[cfg(test)]
impl SavedRequest for tandem_outbound::OutboundRequest {
    fn into_encoded(self) -> Bytes {
        self.encode()
    }
}

/// Encodes an answered call. Equal calls give equal bytes.
pub(crate) fn call(call: SavedCall<impl SavedRequest>) -> Bytes {
    let SavedCall {
        record,
        info,
        dialog,
        session,
        trust,
        entry,
        restrictions,
        room,
        has_moved,
        request,
        max_duration,
        peer,
        script,
        parts,
    } = call;
    let CallInfo {
        dials,
        sensitive_inputs,
        caller,
        called,
        caller_host,
        from_headers,
        remote_headers,
        route_answer,
        // Only the INVITE to the carrier needs it.
        emergency: _,
        residency,
        // The verdict of the record has these.
        is_private: _,
        account: _,
        // An attribute of the participant.
        bridge: _,
        // Not saved: it is only needed to call the callees, which have already rung when a call is resumed.
        instance: _,
        hops_left,
    } = info;
    let max_nanos = u64::try_from(max_duration.as_nanos()).unwrap_or(u64::MAX);
    let verdict = record.verdict.as_ref();
    let account = verdict.and_then(|verdict| Some(verdict.account.as_ref()?.to_string()));
    let (from_account, to_account) = match request {
        None => (account, None),
        Some(_) => (None, account),
    };
    let message = wire::SavedCall {
        dials,
        hops_left: hops_left.map(u32::from),
        sensitive_inputs: sensitive_inputs.into_iter().map(String::from).collect(),
        record: self::record(&record),
        dialog: Some(self::dialog(dialog)),
        media: Some(media(session, trust)),
        participant: entry.map(|entry| participant(entry, &restrictions, has_moved)),
        room_state: room.as_deref().map(room_state).unwrap_or_default(),
        request: request.map(SavedRequest::into_encoded),
        ends_at_unix_nanos: record.times.started.unix_nanos.saturating_add(max_nanos),
        caller: caller.into(),
        called: called.into(),
        route_answer,
        caller_host: caller_host.into(),
        header_attributes: map(from_headers),
        remote_headers: remote_headers.into_octets(),
        tls_name: peer.tls_names.first().cloned(),
        tls_names: peer.tls_names,
        servers: peer.servers.iter().map(server).collect(),
        peer_addresses: texts(&peer.addresses),
        relay: peer.relay,
        phone: peer.phone.map(|phone| wire::SavedPhone {
            key: phone.key,
            instance: phone.instance,
            others: phone.others,
        }),
        residency: residency.names(),
        from_account,
        to_account,
        script: script.map(|script| wire::SavedScript {
            twiml: tandem_twiml::write_saved(&script.verbs),
            owner: script.owner.map(|owner| owner.encode()),
            cookies: script.cookies.save(),
            has_listened: script.has_listened,
        }),
        ..parts
    };
    message.encode_to_vec().into()
}

/// Encodes a call that still rings, with just enough for another process to end it. `tls_name` gives the host name in
/// the certificate of a flow's peer.
pub(crate) fn ringing(
    call: RingingCall<impl SavedRequest>,
    tls_name: impl Fn(Flow) -> Option<String>,
) -> Bytes {
    let parties = &call.record.parties;
    let place = call
        .record
        .room
        .as_ref()
        .zip(call.record.identity.as_deref());
    let verdict = call.record.verdict.as_ref();
    let account = verdict.and_then(|verdict| Some(verdict.account.as_ref()?.to_string()));
    let message = wire::SavedCall {
        record: record(&call.record),
        participant: place.map(|(room, identity)| wire::SavedParticipant {
            room: room.qualified().into_owned(),
            identity: identity.to_owned(),
            ..wire::SavedParticipant::default()
        }),
        caller: parties.from.as_str().to_owned(),
        called: parties.to.as_str().to_owned(),
        from_account: account.clone().filter(|_| call.request.is_none()),
        to_account: account.filter(|_| call.request.is_some()),
        request: call.request.map(SavedRequest::into_encoded),
        ringing: Some(pending(&call.record, call.invites, tls_name)),
        residency: call.record.details.residency.names(),
        ..wire::SavedCall::default()
    };
    message.encode_to_vec().into()
}

/// Encodes a call whose answer has no ACK, together with its INVITEs as in [`ringing`]. Another process tries to
/// continue it, and otherwise ends it as a call that was never answered.
pub(crate) fn unconfirmed(
    mut whole: SavedCall<impl SavedRequest>,
    invites: Vec<PendingInvite>,
    tls_name: impl Fn(Flow) -> Option<String>,
) -> Bytes {
    let answered = whole.record.times.answered.take();
    whole.parts.ringing = Some(wire::SavedRinging {
        answered_unix_nanos: answered.map(|at| at.unix_nanos),
        ..pending(&whole.record, invites, tls_name)
    });
    call(whole)
}

fn pending(
    record: &CallRecord,
    invites: Vec<PendingInvite>,
    tls_name: impl Fn(Flow) -> Option<String>,
) -> wire::SavedRinging {
    let invites = invites.into_iter().map(|invite| wire::SavedInvite {
        head: invite.head,
        transport: invite.flow.transport.as_str().to_owned(),
        peer: invite.flow.peer.to_string(),
        tls_name: tls_name(invite.flow),
        early: invite.early.into_iter().map(dialog).collect(),
    });
    wire::SavedRinging {
        call_id: Bytes::copy_from_slice(record.sip_call_id.as_bytes()),
        transport: record.parties.transport.to_owned(),
        peer: record.parties.source.to_string(),
        invites: invites.collect(),
        answered_unix_nanos: None,
    }
}

/// Adds the dialog of our answer to the encoded state of a ringing caller. `None` for any other state.
pub(crate) fn with_answer(state: Bytes, answer: SavedDialog) -> Option<Bytes> {
    let mut message = wire::SavedCall::decode(state).ok()?;
    if message.request.is_some() {
        return None;
    }
    message.ringing.as_mut()?.invites.first_mut()?.early = vec![dialog(answer)];
    Some(message.encode_to_vec().into())
}

fn record(record: &CallRecord) -> Option<wire::SavedRecord> {
    let verdict = record.verdict.as_ref()?;
    Some(wire::SavedRecord {
        started_unix_nanos: record.times.started.unix_nanos,
        answered_unix_nanos: record.times.answered.map(|at| at.unix_nanos),
        verdict: verdict.code.to_owned(),
        trunk_id: verdict.trunk.as_ref().map(ToString::to_string),
        rule_id: verdict.rule.as_ref().map(ToString::to_string),
        revision: verdict.revision.0,
        pin_tag: match verdict.pin {
            PinInput::NotAsked => None,
            PinInput::Skipped => Some(Bytes::new()),
            PinInput::Entered(tag) => Some(Bytes::copy_from_slice(&tag.0)),
        },
        is_private: verdict.is_private,
        notices: texts(&record.notices),
        former_sip_call_ids: texts(&record.former_sip_call_ids),
        ringing_unix_nanos: record.times.ringing.map(|at| at.unix_nanos),
        details: Some(details::to_wire(&record.details)),
    })
}

fn dialog(dialog: SavedDialog) -> wire::SavedDialog {
    wire::SavedDialog {
        call_id: dialog.call_id.into(),
        local: dialog.local.into(),
        remote: dialog.remote.into(),
        local_tag: dialog.local_tag.into(),
        remote_tag: dialog.remote_tag.into(),
        remote_target: dialog.remote_target.into(),
        route_set: dialog.route_set.into_iter().map(Bytes::from).collect(),
        local_sequence: dialog.local_sequence,
        remote_sequence: dialog.remote_sequence,
        via_addresses: texts(&dialog.via_addresses),
        is_secure: dialog.is_secure,
        is_caller: dialog.is_caller,
        transport: dialog.transport.as_str().to_owned(),
        peer: dialog.peer.to_string(),
    }
}

fn server(server: &Target) -> wire::SavedServer {
    wire::SavedServer {
        transport: server.transport.as_str().to_owned(),
        address: server.address.to_string(),
    }
}

fn media(session: SavedSession, trust: Trust) -> wire::SavedMedia {
    wire::SavedMedia {
        description: session.description,
        peer_description: session.peer_description,
        dtls_keys: session.dtls_keys.as_ref().map(dtls_keys),
        origin: session.origin.to_string(),
        version: session.version,
        seed: Bytes::copy_from_slice(&session.seed.0),
        codecs: session
            .policy
            .codecs
            .iter()
            .map(|codec| codec.name().to_owned())
            .collect(),
        keeps_codec_order: !session.policy.prefers_wideband,
        allows_encryption: session.policy.encryption != Encryption::Disable,
        requires_encryption: session.policy.encryption == Encryption::Require,
        is_admitted: trust == Trust::Admitted,
    }
}

fn dtls_keys(keys: &DtlsKeys) -> wire::SavedDtlsKeys {
    let DtlsKeys { fingerprints, srtp } = keys;
    wire::SavedDtlsKeys {
        fingerprints: fingerprints.iter().map(ToString::to_string).collect(),
        suite: srtp.suite.name().to_owned(),
        local_key: Bytes::copy_from_slice(srtp.local.octets(srtp.suite)),
        remote_key: Bytes::copy_from_slice(srtp.remote.octets(srtp.suite)),
    }
}

fn room_state(room: &SavedRoom) -> Bytes {
    // Encoding megabytes for each call would hold up the SIP thread.
    if room.text_len() <= MAX_ROOM_STATE_LEN {
        let octets = encode_room(room);
        if octets.len() <= MAX_ROOM_STATE_LEN {
            return octets;
        }
    }
    tracing::debug!(room = %room.sid, "a room is too large for the copies of its calls");
    if room.halted_recordings.is_empty() && room.recordings.is_empty() {
        return Bytes::new();
    }
    // The rule would start halted recordings again, and requested ones would end unnoticed. Both are worse than a room without its agents.
    let mut bare = room.clone();
    bare.config.metadata = Box::default();
    bare.dispatches.clear();
    bare.jobs.clear();
    if bare.text_len() > MAX_ROOM_STATE_LEN {
        // The next node cannot repeat these requests, and notes that in the records of their calls.
        for request in &mut bare.recordings {
            request.method = Box::default();
            request.message = [].into();
        }
    }
    encode_room(&bare)
}

fn participant(
    entry: Entry,
    restrictions: &Restrictions,
    has_moved: bool,
) -> wire::SavedParticipant {
    wire::SavedParticipant {
        room: entry.room.qualified().into_owned(),
        identity: entry.identity.into(),
        name: entry.name.into(),
        metadata: entry.metadata.into(),
        attributes: map(entry.attributes),
        restrictions: encode_restrictions(restrictions),
        has_moved,
    }
}

fn texts(values: &[impl ToString]) -> Vec<String> {
    values.iter().map(ToString::to_string).collect()
}

fn map(pairs: impl IntoIterator<Item = (Box<str>, Box<str>)>) -> BTreeMap<String, String> {
    pairs
        .into_iter()
        .map(|(name, value)| (name.into(), value.into()))
        .collect()
}
