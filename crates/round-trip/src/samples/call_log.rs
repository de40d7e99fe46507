//! Samples of the parts of a call record.

use tandem_call_log::*;
use tandem_model::ReasonCode;
use tandem_sip_proto::Transport;

use super::{sorted_pairs, status};
use crate::samples;

samples! { s,
    enum Direction { Inbound, Outbound }
    struct Parties { from, to, source, transport: s.any::<Transport>().as_str() }
    struct Times { started, ringing, answered, ended }
    struct VerdictRecord {
        code: s.maybe(|s| s.pick(&["enter", "ask-pin", "place", "challenge"]))
            .unwrap_or_else(|| s.any::<ReasonCode>().code()),
        trunk, account, rule, revision, pin, is_private,
    }
    enum KeyExchange { Sdes, SdesInClear, Dtls }
    struct MediaReport {
        packets_received, packets_lost, jitter_ms, packets_sent, octets_received, octets_sent, underruns, digits, mos,
        level_dbov, packets_foreign, packets_refused, packets_after_end,
    }
    struct CallDetails {
        from_uri, to_uri, is_number_hidden, caller_id, traceparent, other_parties, country, peer_kind, api_key, agent,
        first_word, beep, answered_by, conversation, residency, attempts, route_set, transfers, path, route,
        rule_failures, application, speech, attributes: sorted_pairs(s), sent_quality, quality, clock_offset_ms,
    }
    struct RuleFailure { hops, reason }
    struct CallerId { name, forwarded_from, verstat }
    enum PeerKind { LentCarrier, OwnCarrier, Extension }
    struct DialAttempt { started, trunk, target, status: status(s) }
    struct TransferRecord { started, target, status: status(s) }
    struct RouteRecord { outcome, answer: sorted_pairs(s), fault, duration }
    type ApplicationRecord = Self::new(s.any(), s.any());
    struct SentQuality { packets_lost, jitter_ms, round_trip_ms, mos }
    struct QualitySample { offset, received, sent }
    struct Impairment { loss, jitter_ms }
}
