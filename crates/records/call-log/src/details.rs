//! The parts of a record that billing and support need, and that applications are told.

use std::time::Duration;

use tandem_model::{
    AnsweredBy, Conversation, CountryCode, PartyNumbers, ReasonCode, Residency, RuleHop,
    SpeechUsage, Timestamp, TrunkId,
};

use crate::{ApplicationRecord, PeerKind};

/// The fields of a call's record beyond its routing and its state. Values that do not apply are `None` or empty.
#[derive(Clone, PartialEq, Default, Debug)]
pub struct CallDetails {
    /// The URI in the From header field of the INVITE, as it was received or sent.
    pub from_uri: Option<Box<str>>,
    /// The Request-URI of the INVITE, as it was received or sent.
    pub to_uri: Option<Box<str>>,
    /// Whether the peer's number is hidden, by `Privacy: id` (RFC 3325) or by `hide_phone_number`.
    pub is_number_hidden: bool,
    /// `None` if the INVITE has only the caller's number, and for an outbound call.
    pub caller_id: Option<Box<CallerId>>,
    /// The W3C trace context of the call's span; `None` unless its gateway exports spans.
    pub traceparent: Option<Box<str>>,
    /// The parties that no other field names: those in header fields, and those of the call that has led to this one.
    pub other_parties: PartyNumbers,
    /// The country of the peer's number.
    pub country: Option<CountryCode>,
    /// `None` until the answer, and for a call that release 0.2.0 has handled.
    pub peer_kind: Option<PeerKind>,
    /// The API key that asked for an outbound call.
    pub api_key: Option<Box<str>>,
    /// The name of the agent that the call's rule dispatches, or that has joined its room.
    pub agent: Option<Box<str>>,
    /// The time from the answer until the peer was sent an agent's first speech.
    pub first_word: Option<Duration>,
    /// The time from the answer until the beep of an answering machine had ended.
    pub beep: Option<Duration>,
    /// The result of machine detection.
    pub answered_by: Option<AnsweredBy>,
    /// The timing of the talk with an agent.
    pub conversation: Option<Box<Conversation>>,
    /// The regions that may keep the record.
    pub residency: Residency,
    /// The servers that an outbound call has tried, oldest first.
    pub attempts: Vec<DialAttempt>,
    /// The route set that has chosen the trunks of an outbound call.
    pub route_set: Option<TrunkId>,
    /// The transfers of the peer, oldest first.
    pub transfers: Vec<TransferRecord>,
    /// The steps from the rule that has matched the call to its present destination, oldest first.
    pub path: Vec<RuleHop>,
    /// The notices that have failed the call, by their place in `path`. Empty in the records of release 0.4.0.
    pub rule_failures: Vec<RuleFailure>,
    /// The outcome of the routing callback; `None` if the rule has none.
    pub route: Option<Box<RouteRecord>>,
    /// The failed requests and the skipped TwiML of the call's application.
    pub application: ApplicationRecord,
    /// The work of the operator's speech recogniser and speech servers for the call.
    pub speech: SpeechUsage,
    /// The attributes of the call's participant when the call ended.
    pub attributes: Vec<(Box<str>, Box<str>)>,
    /// The quality of the audio that the peer has received, from its RTCP reports; `None` if it sent none.
    pub sent_quality: Option<SentQuality>,
    /// The quality in consecutive parts of the call.
    pub quality: Vec<QualitySample>,
    /// How far the call's clock is ahead of its gateway's, in milliseconds: see [`crate::CallRecord::time_at`].
    pub clock_offset_ms: i64,
}

/// The first notice that has failed a call at one step of its path.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RuleFailure {
    /// The number of hops that the call had made by then.
    pub hops: u32,
    /// The notice.
    pub reason: ReasonCode,
}

/// The caller ID beyond the number. A call with a hidden number has only `verstat`.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct CallerId {
    /// The display name in P-Asserted-Identity (RFC 3325), or else in From.
    pub name: Option<Box<str>>,
    /// The number that has last forwarded the call (RFC 5806, RFC 7044).
    pub forwarded_from: Option<Box<str>>,
    /// The result of the carrier's STIR/SHAKEN verification, such as `TN-Validation-Passed`.
    pub verstat: Option<Box<str>>,
}

/// The request of a call to the routing callback of its rule.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RouteRecord {
    /// A stable word, such as `answered` or `late`.
    pub outcome: Box<str>,
    /// The fields of the answer, without secrets.
    pub answer: Vec<(Box<str>, Box<str>)>,
    /// Why the call has followed its rule; empty after an answer.
    pub fault: Box<str>,
    /// The time for which the call has waited.
    pub duration: Duration,
}

impl RouteRecord {
    /// A record with only the outcome.
    #[must_use]
    pub fn new(outcome: &str) -> Self {
        Self {
            outcome: outcome.into(),
            ..Self::default()
        }
    }
}

/// One INVITE transaction of an outbound call, with its repetition after a challenge.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DialAttempt {
    /// When the INVITE was sent.
    pub started: Timestamp,
    /// The server's trunk; `None` for a phone, and for a trunk inside the request.
    pub trunk: Option<TrunkId>,
    /// The server's address and port.
    pub target: Box<str>,
    /// The final status; `None` while there is none.
    pub status: Option<u16>,
}

/// One transfer (RFC 3515).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TransferRecord {
    /// When the REFER was sent or received.
    pub started: Timestamp,
    /// The URI in `Refer-To`.
    pub target: Box<str>,
    /// The final status of the transfer, 200 for success; `None` while there is none.
    pub status: Option<u16>,
}

/// The peer's view of the audio that Tandem sends (RFC 3550 §6.4.1).
#[derive(Clone, Copy, PartialEq, Default, Debug)]
pub struct SentQuality {
    /// Packets that did not reach the peer.
    pub packets_lost: u64,
    /// The peer's last interarrival jitter, in milliseconds.
    pub jitter_ms: f32,
    /// The last round-trip time in milliseconds; `None` if the peer's reports do not give one.
    pub round_trip_ms: Option<f32>,
    /// The estimated mean opinion score, 1 to 4.5 (ITU-T G.107).
    pub mos: f32,
}

/// The quality from the end of the previous sample, or from the beginning of the audio, until `offset`.
#[derive(Clone, Copy, PartialEq, Default, Debug)]
pub struct QualitySample {
    /// The time since the audio began.
    pub offset: Duration,
    /// Audio from the peer; `None` if there was none.
    pub received: Option<Impairment>,
    /// Audio to the peer; `None` without an RTCP report.
    pub sent: Option<Impairment>,
}

/// Loss and jitter of one direction.
#[derive(Clone, Copy, PartialEq, Default, Debug)]
pub struct Impairment {
    /// The share of lost packets, 0 to 1.
    pub loss: f32,
    /// The interarrival jitter in milliseconds.
    pub jitter_ms: f32,
}
