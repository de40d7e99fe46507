//! Round trips of the request for an outbound call, and of its results.

use tandem_round_trip::{RoundTrips, fill, samples};
use tandem_usage::CallOwner;
use tandem_wire::internal as wire;

use crate::{
    CallFailed, Dial, EarlierAttempts, EarlierInvite, Inheritance, NotTaken, OutboundLimits,
    OutboundParticipant, OutboundRequest, OwnAddresses, Phones, PlacedCall, TrunkRoute, from_wire,
    to_wire,
};

samples! { s,
    struct OutboundRequest {
        call, rule, dial, participant, residency, limits, wait_until_answered, ends_with_asker, revision, role,
        is_emergency, inheritance, correlation_id, other_parties, earlier,
        owner: fill!(s, CallOwner { key, account, limits, narrowed, inherited, trunks }),
        // Only the node that chooses the gateway reads these.
        region: None, room_gateway: None, may_be_repeat: false,
    }
    struct Dial { trunk_id, trunk, route, same_carrier, number, own, from_number, display_name, origin, dtmf, phones }
    struct TrunkRoute { set, untried, attempt_timeout, failover, overrides, trunk_number }
    struct EarlierAttempts { attempts, invite }
    struct EarlierInvite { started, elapsed, sip_call_id, sequence, is_repeated }
    struct OwnAddresses { request_uri, to, to_user, from }
    struct Phones { account, bindings }
    struct OutboundParticipant {
        room, identity, name, metadata, attributes, hide_phone_number, dialtone, krisp_enabled, caller_codec, may_replace,
    }
    struct OutboundLimits { ringing_timeout, max_call_duration, max_forwards, transfers }
    struct Inheritance { fields, passes_early_media, pbx }

    struct PlacedCall { participant, sip_call_id, custom_fields }
    struct NotTaken { reason, text }
    struct CallFailed {
        sip_status, sip_phrase, reason, forward_to, custom_fields, cause,
        // The ring adds it at the asking node, from the `PlacedCall`.
        sip_call_id: None,
    }
}

#[test]
fn request() {
    RoundTrips::new(
        "internal",
        "PlaceRequest InheritedField TrunkRoute ForwardedCall CallEvidence EvidenceField EarlierAttempts EarlierAttempt \
         EarlierInvite",
    )
    .seeds(300)
    .run(|s| {
        let request: OutboundRequest = s.any();
        s.receive::<wire::PlaceRequest>(&request.encode());
        assert_eq!(OutboundRequest::decode(request.encode()), Some(request));
    });
}

#[test]
fn results() {
    RoundTrips::new("internal", "Placed NotTaken Failed").run(|s| {
        let (placed, not_taken, failed): (PlacedCall, NotTaken, CallFailed) = s.any();
        assert_eq!(
            from_wire::placed(s.send(&to_wire::placed(&placed))),
            Some(placed)
        );
        assert_eq!(
            from_wire::not_taken(&s.send(&to_wire::not_taken(&not_taken))),
            not_taken
        );
        assert_eq!(from_wire::failed(s.send(&to_wire::failed(&failed))), failed);
    });
}
