//! Decodes saved calls, from which this process continues the calls of another one. `state` is the protobuf message
//! that `to_wire.rs` has written. Each function returns `None` for a value that is damaged, or that this release does
//! not know.

use std::collections::BTreeMap;
use std::mem::take;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use prost::Message as _;
use tandem_call_log::{
    CallDetails, CallRecord, CallState, Direction, Parties, Times, VerdictRecord,
};
use tandem_dispatch::{Entry, PinInput};
use tandem_model::{
    AccountId, AnchoredClock, CallId, DispatchRuleId, PhoneNumber, PinTag, ReasonCode, Residency,
    Revision, RoomName, Timestamp, TrunkId, attribute,
};
use tandem_outbound::OutboundRequest;
use tandem_registrar::SavedPhone;
use tandem_rooms::{SavedRoom, decode_restrictions, decode_room};
use tandem_rtp_proto::sdp::{DtlsKeys, Encryption, Fingerprint, Policy, SavedSession};
use tandem_rtp_proto::srtp::{MasterKey, Mki, Seed, SrtpKeys, Suite};
use tandem_rtp_proto::{Codec, Trust};
use tandem_sip_io::Locals;
use tandem_sip_proto::locate::Target;
use tandem_sip_proto::{PendingInvite, SavedDialog, Transport};
use tandem_usage::CallOwner;
use tandem_wire::internal as wire;

use super::{RingingCall, SavedCall, SavedPeer, SavedScript, clock, details};
use crate::call_info::CallInfo;
use crate::record;
use crate::sip::headers;
use crate::sip::remote_headers::RemoteHeaders;

/// The verdicts that a saved call can have. Any other is read as the first.
const VERDICTS: [&str; 3] = ["enter", "ask-pin", "place"];

pub(crate) fn call(id: &CallId, state: Bytes, clock: Option<AnchoredClock>) -> Option<SavedCall> {
    let mut call = wire::SavedCall::decode(state).ok()?;
    let dialog = dialog(call.dialog.take()?)?;
    let participant = call.participant.as_ref();
    let has_moved = participant.is_some_and(|participant| participant.has_moved);
    let restrictions = participant.map(|participant| participant.restrictions.clone());
    let restrictions = decode_restrictions(restrictions.unwrap_or_default())?;
    let entry = optional(call.participant.take(), entry)?;
    if let Some((ringing, record)) = call.ringing.take().zip(call.record.as_mut()) {
        record.answered_unix_nanos = ringing.answered_unix_nanos;
    }
    let record = CallRecord {
        room: entry.as_ref().map(|entry| entry.room.clone()),
        identity: entry.as_ref().map(|entry| entry.identity.clone()),
        sip_call_id: headers::text(&dialog.call_id),
        state: CallState::Active,
        final_status: Some(200),
        ..call_record(id, &call, clock, dialog.transport, dialog.peer)?
    };
    let media = call.media.take()?;
    Some(SavedCall {
        max_duration: Duration::from_nanos(
            call.ends_at_unix_nanos
                .saturating_sub(record.times.started.unix_nanos),
        ),
        record,
        info: info(&mut call, entry.as_ref())?,
        dialog,
        trust: if media.is_admitted {
            Trust::Admitted
        } else {
            Trust::Confirmed
        },
        session: session(media)?,
        entry,
        restrictions,
        room: room(take(&mut call.room_state)),
        has_moved,
        request: optional(call.request.take(), OutboundRequest::decode)?,
        peer: peer(&mut call)?,
        script: optional(call.script.take(), script)?,
        parts: call,
    })
}

fn info(call: &mut wire::SavedCall, entry: Option<&Entry>) -> Option<CallInfo> {
    Some(CallInfo {
        caller: take(&mut call.caller).into(),
        called: take(&mut call.called).into(),
        route_answer: take(&mut call.route_answer),
        emergency: None,
        dials: call.dials,
        sensitive_inputs: call.sensitive_inputs.drain(..).map(Box::from).collect(),
        caller_host: take(&mut call.caller_host).into(),
        is_private: call.record.take()?.is_private,
        from_headers: pairs(take(&mut call.header_attributes)),
        remote_headers: RemoteHeaders::from_octets(take(&mut call.remote_headers)),
        instance: None,
        residency: Residency::from_names(&call.residency).ok()?,
        // The gateway finds the account in its catalog.
        account: None,
        bridge: entry.and_then(|entry| entry.attributes.get(attribute::BRIDGE_ID).cloned()),
        hops_left: call.hops_left.and_then(|hops| hops.try_into().ok()),
    })
}

fn peer(call: &mut wire::SavedCall) -> Option<SavedPeer> {
    if call.tls_names.is_empty() {
        call.tls_names.extend(call.tls_name.take());
    }
    Some(SavedPeer {
        servers: call.servers.iter().filter_map(server).collect(),
        tls_names: take(&mut call.tls_names),
        addresses: addresses(&call.peer_addresses)?,
        phone: call.phone.take().map(|phone| SavedPhone {
            key: phone.key,
            instance: phone.instance,
            others: phone.others,
        }),
        relay: call.relay,
    })
}

fn script(saved: wire::SavedScript) -> Option<SavedScript> {
    Some(SavedScript {
        verbs: tandem_twiml::parse_saved(&saved.twiml)?,
        cookies: tandem_twiml::Cookies::resumed(&saved.cookies),
        has_listened: saved.has_listened,
        owner: optional(saved.owner, CallOwner::decode)?,
    })
}

/// `None` also for the copy of an established call. An INVITE is left out if `locals` has no flow to its peer.
pub(crate) fn ringing(
    id: &CallId,
    state: Bytes,
    clock: Option<AnchoredClock>,
    source: Option<IpAddr>,
    locals: &Locals,
) -> Option<RingingCall> {
    let mut call = wire::SavedCall::decode(state).ok()?;
    let ringing = call.ringing.take()?;
    let transport = Transport::of(ringing.transport.as_bytes())?;
    let entry = optional(call.participant.take(), entry)?;
    let record = CallRecord {
        sip_call_id: headers::text(&ringing.call_id),
        room: entry.as_ref().map(|entry| entry.room.clone()),
        identity: entry.map(|entry| entry.identity),
        ..call_record(id, &call, clock, transport, ringing.peer.parse().ok()?)?
    };
    let invites = ringing.invites.into_iter();
    Some(RingingCall {
        record,
        request: optional(call.request, OutboundRequest::decode)?,
        invites: invites
            .filter_map(|one| invite(one, source, locals))
            .collect(),
    })
}

fn invite(
    invite: wire::SavedInvite,
    source: Option<IpAddr>,
    locals: &Locals,
) -> Option<PendingInvite> {
    let transport = Transport::of(invite.transport.as_bytes())?;
    let name = invite.tls_name.unwrap_or_default();
    Some(PendingInvite {
        head: invite.head,
        flow: locals.flow_from(source, transport, invite.peer.parse().ok()?, &name)?,
        early: invite.early.into_iter().filter_map(dialog).collect(),
    })
}

/// The part of the record that ringing and answered calls share. Its state is that of a ringing call.
fn call_record(
    id: &CallId,
    call: &wire::SavedCall,
    clock: Option<AnchoredClock>,
    transport: Transport,
    peer: SocketAddr,
) -> Option<CallRecord> {
    let saved = call.record.as_ref()?;
    let (direction, account) = match call.request {
        None => (Direction::Inbound, &call.from_account),
        Some(_) => (Direction::Outbound, &call.to_account),
    };
    let parties = Parties {
        from: PhoneNumber::new(&call.caller),
        to: PhoneNumber::new(&call.called),
        source: peer,
        transport: transport.as_str(),
    };
    let at = |unix_nanos| Timestamp { unix_nanos };
    let record = CallRecord {
        times: Times {
            started: at(saved.started_unix_nanos),
            ringing: saved.ringing_unix_nanos.map(at),
            answered: saved.answered_unix_nanos.map(at),
            ended: None,
        },
        details: CallDetails {
            residency: Residency::from_names(&call.residency).ok()?,
            ..saved
                .details
                .as_ref()
                .map_or_else(details::unknown, details::from_wire)
        },
        verdict: Some(verdict(saved, account.as_deref())?),
        notices: saved
            .notices
            .iter()
            .filter_map(|code| ReasonCode::of_code(code))
            .collect(),
        // The attributes of the participant have it.
        hold: None,
        former_sip_call_ids: saved
            .former_sip_call_ids
            .iter()
            .map(|id| id.as_str().into())
            .collect(),
        ..record::begun(id, direction, parties)
    };
    Some(clock::resumed(record, clock))
}

fn verdict(saved: &wire::SavedRecord, account: Option<&str>) -> Option<VerdictRecord> {
    Some(VerdictRecord {
        // The word only labels the record, so an unknown one must not cost the call.
        code: VERDICTS
            .into_iter()
            .find(|code| *code == saved.verdict)
            .unwrap_or(VERDICTS[0]),
        trunk: optional(saved.trunk_id.as_deref(), |id| TrunkId::try_new(id).ok())?,
        account: account.map(AccountId::try_new).transpose().ok()?,
        rule: optional(saved.rule_id.as_deref(), |id| {
            DispatchRuleId::try_new(id).ok()
        })?,
        revision: Revision(saved.revision),
        pin: match saved.pin_tag.as_deref() {
            None => PinInput::NotAsked,
            Some([]) => PinInput::Skipped,
            Some(tag) => PinInput::Entered(PinTag(tag.try_into().ok()?)),
        },
        is_private: saved.is_private,
    })
}

fn dialog(dialog: wire::SavedDialog) -> Option<SavedDialog> {
    let octets = |octets: Bytes| Box::<[u8]>::from(&*octets);
    Some(SavedDialog {
        call_id: octets(dialog.call_id),
        local: octets(dialog.local),
        remote: octets(dialog.remote),
        local_tag: octets(dialog.local_tag),
        remote_tag: octets(dialog.remote_tag),
        remote_target: octets(dialog.remote_target),
        route_set: dialog.route_set.into_iter().map(octets).collect(),
        local_sequence: dialog.local_sequence,
        remote_sequence: dialog.remote_sequence,
        via_addresses: addresses(&dialog.via_addresses)?,
        is_secure: dialog.is_secure,
        is_caller: dialog.is_caller,
        transport: Transport::of(dialog.transport.as_bytes())?,
        peer: dialog.peer.parse().ok()?,
    })
}

fn server(server: &wire::SavedServer) -> Option<Target> {
    Some(Target {
        transport: Transport::of(server.transport.as_bytes())?,
        address: server.address.parse().ok()?,
    })
}

fn session(media: wire::SavedMedia) -> Option<SavedSession> {
    let policy = Policy {
        codecs: Codec::ALL
            .into_iter()
            .filter(|codec| media.codecs.iter().any(|name| name == codec.name()))
            .collect(),
        prefers_wideband: !media.keeps_codec_order,
        encryption: match (media.requires_encryption, media.allows_encryption) {
            (true, _) => Encryption::Require,
            (false, true) => Encryption::Allow,
            (false, false) => Encryption::Disable,
        },
        ..Policy::default()
    };
    Some(SavedSession {
        policy,
        seed: Seed(media.seed[..].try_into().ok()?),
        origin: media.origin.parse().ok()?,
        version: media.version,
        description: media.description,
        peer_description: media.peer_description,
        // Most peers make a new handshake, so the call also continues if these keys cannot be read.
        dtls_keys: media.dtls_keys.as_ref().and_then(dtls_keys),
    })
}

fn dtls_keys(keys: &wire::SavedDtlsKeys) -> Option<DtlsKeys> {
    let suite = Suite::by_name(&keys.suite)?;
    Some(DtlsKeys {
        fingerprints: keys
            .fingerprints
            .iter()
            .map(|value| Fingerprint::parse(value))
            .collect::<Option<_>>()?,
        srtp: SrtpKeys {
            suite,
            local: MasterKey::new(suite, &keys.local_key)?,
            remote: MasterKey::new(suite, &keys.remote_key)?,
            remote_mki: Mki::NONE,
        },
    })
}

/// A call is worth more than the state of its room, so it also continues if that cannot be read.
fn room(state: Bytes) -> Option<Arc<SavedRoom>> {
    if state.is_empty() {
        return None;
    }
    decode_room(state)
        .inspect_err(
            |error| tracing::warn!(%error, "the room of a saved call starts again from its rule"),
        )
        .ok()
}

fn entry(participant: wire::SavedParticipant) -> Option<Entry> {
    Some(Entry {
        room: RoomName::from_qualified(&participant.room).ok()?,
        identity: participant.identity.into(),
        name: participant.name.into(),
        metadata: participant.metadata.into(),
        attributes: pairs(participant.attributes),
    })
}

/// Reads a field that may be absent. Returns `Some(None)` if it is absent, and `None` if it is present but cannot be
/// read.
fn optional<T, U>(field: Option<T>, read: fn(T) -> Option<U>) -> Option<Option<U>> {
    field.map_or(Some(None), |value| read(value).map(Some))
}

fn addresses(texts: &[String]) -> Option<Vec<IpAddr>> {
    texts.iter().map(|text| text.parse().ok()).collect()
}

fn pairs<T: FromIterator<(Box<str>, Box<str>)>>(map: BTreeMap<String, String>) -> T {
    map.into_iter()
        .map(|(name, value)| (name.into(), value.into()))
        .collect()
}
