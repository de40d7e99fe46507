//! Round trips of the copies of calls.
//!
//! Several values occur twice in a call and once in its copy, such as the caller's number. The samples keep them equal.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use tandem_call_log::{
    CallDetails, CallRecord, CallState, Direction, Parties, Times, VerdictRecord,
};
use tandem_dispatch::Entry;
use tandem_model::{CallId, OutboundTrunkSpec, PhoneNumber, RoomName};
use tandem_outbound::{Dial, OutboundParticipant, OutboundRequest};
use tandem_round_trip::{
    RoundTrips, Sample as _, Sampler, assert_same_fields, fill, samples, variant,
};
use tandem_rtp_proto::sdp::{DtlsKeys, Encryption, Fingerprint, Policy, SavedSession};
use tandem_rtp_proto::srtp::{MasterKey, Mki, Seed, SrtpKeys, Suite};
use tandem_rtp_proto::{Codec, Trust};
use tandem_sip_io::{Advertised, Listener, Locals};
use tandem_sip_proto::{PendingInvite, SavedDialog, Transport};
use tandem_usage::CallOwner;
use tandem_wire::internal as wire;

use super::{RingingCall, SavedCall, SavedPeer, SavedScript, from_wire, outline, to_wire};
use crate::call_info::CallInfo;
use crate::sip::remote_headers::RemoteHeaders;

samples! { s,
    struct SavedPeer { servers, tls_names, addresses, phone, relay }
    struct SavedScript { verbs, owner: s.maybe(owner), cookies, has_listened }
}

fn owner(s: &mut Sampler) -> CallOwner {
    fill! { s, CallOwner { key, account, limits, narrowed, inherited, trunks } }
}

/// `outbound` tests all fields of a request.
pub(crate) fn request(s: &mut Sampler) -> OutboundRequest {
    let dial = fill! { s, Dial {
        trunk_id, trunk: OutboundTrunkSpec::default(), route: None, same_carrier, number, own: Default::default(), from_number,
        display_name, origin, dtmf, phones: None,
    } };
    let participant = fill! { s, OutboundParticipant {
        room, identity, name, metadata, attributes, hide_phone_number, dialtone, krisp_enabled, caller_codec,
        may_replace,
    } };
    fill! { s, OutboundRequest {
        call, rule, dial: dial, participant: participant, region: None, residency, limits: Default::default(),
        owner: owner(s), wait_until_answered, ends_with_asker, may_be_repeat: false, revision, role, is_emergency,
        inheritance: Default::default(), correlation_id, other_parties, earlier: None, room_gateway: None,
    } }
}

/// The record of a call that rings.
fn record(s: &mut Sampler, request: Option<&OutboundRequest>) -> CallRecord {
    let place: Option<(RoomName, Box<str>)> = s.any();
    let (room, identity) = place.unzip();
    fill! { s, CallRecord {
        id, sip_call_id, parties, notices, former_sip_call_ids, room: room, identity: identity,
        direction: request.map_or(Direction::Inbound, |_| Direction::Outbound),
        verdict: Some(VerdictRecord { code: s.pick(&["enter", "ask-pin", "place"]), ..s.any() }),
        // See `details::to_wire`.
        details: CallDetails { attributes: Vec::new(), clock_offset_ms: 0, ..s.any() },
        // The call has not ended.
        state: CallState::Ringing, times: Times { ended: None, ..s.any() }, final_status: None, reason: None,
        peer_reason: None,
        // The gateway that continues the call has media of its own, and sets these when that is agreed.
        codec: None, media_encryption: None, media: None, hold: None,
    } }
}

fn session(s: &mut Sampler) -> SavedSession {
    let default = Policy::default();
    let policy = fill! { s, Policy {
        codecs: Codec::ALL.into_iter().filter(|_| s.any()).collect(),
        encryption: variant!(s, Encryption { Disable, Allow, Require }), prefers_wideband,
        // The agreed codec, which the description has, replaces it.
        first_codec: None,
        // No setting changes these.
        suites: default.suites, ptime_ms: default.ptime_ms,
    } };
    fill! { s, SavedSession {
        policy: policy, seed: Seed(s.any()), origin, version, description, peer_description,
        dtls_keys: s.maybe(dtls_keys),
    } }
}

fn dtls_keys(s: &mut Sampler) -> DtlsKeys {
    let suite = s.pick(&Suite::ALL);
    let mut key = || {
        let octets: [u8; 64] = s.any();
        let key = (0..octets.len()).find_map(|len| MasterKey::new(suite, &octets[..len]));
        key.expect("one length fits")
    };
    let srtp = SrtpKeys {
        suite,
        local: key(),
        remote: key(),
        // DTLS agrees on none.
        remote_mki: Mki::NONE,
    };
    let fingerprints = s.list(|s| Fingerprint::of(&s.any::<[u8; 8]>()));
    DtlsKeys { fingerprints, srtp }
}

pub(crate) fn answered_call(s: &mut Sampler) -> SavedCall {
    let request = s.maybe(request);
    let record = CallRecord {
        state: CallState::Active,
        final_status: Some(200),
        ..record(s, request.as_ref())
    };
    let place = record.room.clone().zip(record.identity.clone());
    let entry = place.map(|(room, identity)| {
        fill! { s, Entry { room: room, identity: identity, name, metadata, attributes } }
    });
    let info = fill! { s, CallInfo {
        caller: record.parties.from.as_str().into(), called: record.parties.to.as_str().into(),
        is_private: record.verdict.as_ref().is_some_and(|verdict| verdict.is_private),
        residency: record.details.residency.clone(), from_headers: Vec::from_iter(s.any::<BTreeMap<_, _>>()),
        remote_headers: RemoteHeaders::from_octets(s.any()), sensitive_inputs: s.list(Box::<str>::sample), caller_host,
        hops_left, route_answer, dials,
        // See `to_wire::call`.
        account: None, instance: None, bridge: None, emergency: None,
    } };
    let dialog = SavedDialog {
        call_id: record.sip_call_id.as_bytes().into(),
        transport: Transport::of(record.parties.transport.as_bytes()).expect("a transport"),
        peer: record.parties.source,
        ..s.any()
    };
    fill! { s, SavedCall {
        // These belong to the participant.
        restrictions: entry.as_ref().map(|_| s.any()).unwrap_or_default(), has_moved: entry.is_some() && s.any(),
        record: record, info: info, dialog: dialog, entry: entry, request: request, session: session(s),
        // A call is saved whole only if its caller cannot be forged, with or without an ACK.
        trust: s.pick(&[Trust::Confirmed, Trust::Admitted]), max_duration: Duration::from_nanos(s.within(0..1 << 62)),
        parts: wire::SavedCall { ringing: None, ..s.filled() }, room, peer, script,
    } }
}

#[test]
pub(crate) fn answered_calls() {
    RoundTrips::new(
        "internal",
        "SavedCall SavedRecord SavedDialog SavedMedia SavedDtlsKeys SavedParticipant SavedServer SavedPhone SavedScript",
    )
    // See `ringing_calls`.
    .except("SavedCall.ringing")
    .seeds(300)
    .run(|s| {
        let (call, saved) = s.twice(answered_call);
        let bytes = to_wire::call(saved);
        s.receive::<wire::SavedCall>(&bytes);
        let read = || from_wire::call(&call.record.id, bytes.clone(), None).expect("valid");

        // The parts read and write their fields of the message themselves, so those must only be passed on.
        assert_eq!(to_wire::call(read()), bytes);
        let read = read();
        assert_eq!(read.record, call.record);
        assert_same_fields!(read, call, SavedCall {
            record, dialog, trust, entry, restrictions, room, has_moved, request, max_duration;
            info, session, peer, script, parts
        });
        assert_same_fields!(read.info, call.info, CallInfo {
            caller, called, caller_host, is_private, from_headers, account, instance, bridge, hops_left, route_answer,
            residency, emergency, dials, sensitive_inputs; remote_headers
        });
        assert_eq!(read.info.remote_headers.into_octets(), call.info.remote_headers.into_octets());
        assert_same_fields!(read.session, call.session, SavedSession {
            policy, origin, version, description, peer_description, dtls_keys; seed
        });
        assert_eq!(read.session.seed.0, call.session.seed.0);
        assert_same_fields!(read.peer, call.peer, SavedPeer { servers, tls_names, addresses, phone, relay });
        assert_eq!(read.script.is_some(), call.script.is_some());
        if let Some((read, script)) = read.script.zip(call.script) {
            assert_same_fields!(read, script, SavedScript { verbs, owner, cookies, has_listened });
        }
    });
}

#[test]
fn ringing_calls() {
    // TLS would need the table of names of a running SIP thread.
    let transports = [Transport::Udp, Transport::Tcp];
    let address = SocketAddr::from((Ipv4Addr::LOCALHOST, 5060));
    let listeners = transports.map(|transport| Listener { transport, address });
    let locals = Locals::new(&listeners, Advertised::default());
    let invite = |s: &mut Sampler| {
        let peer = (Ipv4Addr::LOCALHOST, s.any::<u16>()).into();
        let flow = locals.flow_from(None, s.pick(&transports), peer, "");
        fill! { s, PendingInvite { head, flow: flow.expect("a listener"), early } }
    };
    RoundTrips::new("internal", "SavedRinging SavedInvite")
        .seeds(300)
        .run(|s| {
            let (call, saved) = s.twice(|s| {
                let request = s.maybe(request);
                fill! { s, RingingCall {
                    record: record(s, request.as_ref()), request: request, invites: s.list(invite),
                } }
            });
            let name: Option<String> = s.any();

            let bytes = to_wire::ringing(saved, |_| name.clone());

            let ringing = s
                .receive::<wire::SavedCall>(&bytes)
                .ringing
                .expect("it rings");
            assert!(ringing.invites.iter().all(|invite| invite.tls_name == name));
            let read = from_wire::ringing(&call.record.id, bytes.clone(), None, None, &locals)
                .expect("valid");
            assert_same_fields! { read, call, RingingCall { record, request, invites } };

            // An answer without an ACK has both forms in one copy.
            let (answered, saved) = s.twice(answered_call);
            let bytes = to_wire::unconfirmed(saved, call.invites.clone(), |_| name.clone());
            s.receive::<wire::SavedCall>(&bytes);
            let id = &answered.record.id;
            let whole = from_wire::call(id, bytes.clone(), None).expect("valid");
            assert_eq!(whole.record, answered.record);
            let ringing = from_wire::ringing(id, bytes, None, None, &locals).expect("valid");
            assert_eq!(ringing.record.times.answered, None);
            assert_eq!(ringing.invites, call.invites);
        });
}

#[test]
fn outlines() {
    RoundTrips::new("internal", "CallOutline").run(|s| {
        let id: CallId = s.any();
        // An outline has no personal data.
        let parties = Parties {
            from: PhoneNumber::new(""),
            to: PhoneNumber::new(""),
            source: (Ipv4Addr::UNSPECIFIED, 0).into(),
            transport: "",
        };
        let times = fill! { s, Times { started, answered, ringing: None, ended: None } };
        let record = CallRecord {
            sip_call_id: s.any(),
            final_status: times.answered.map(|_| 200),
            times,
            ..crate::record::begun(&id, s.any(), parties)
        };
        let bytes = outline::encode(&record, false);
        s.receive::<wire::CallOutline>(&bytes);
        assert_eq!(outline::record(&id, bytes, None), Some(record));
    });
}
