//! The record of a call: its parties, times, routing and media statistics.

use std::net::SocketAddr;
use std::time::Duration;

use strum::IntoStaticStr;
use tandem_model::{
    AccountId, Blame, CallId, DispatchRuleId, Hold, PhoneNumber, PinInput, ReasonCode, Revision,
    RoomName, Timestamp, TrunkId,
};

use crate::{CallDetails, RuleFailure};

const NANOS_PER_MILLI: i64 = 1_000_000;

/// The maximum number of former `Call-ID`s in a record.
const MAX_FORMER: usize = 8;

/// The record of one call.
#[derive(Clone, PartialEq, Debug)]
pub struct CallRecord {
    /// The call's id, which is also the local tag of its dialog.
    pub id: CallId,
    /// The `Call-ID` header.
    pub sip_call_id: Box<str>,
    /// Which side began the call.
    pub direction: Direction,
    /// The caller and the callee.
    pub parties: Parties,
    /// The call's state.
    pub state: CallState,
    /// When the call began, was answered and ended.
    pub times: Times,
    /// The final status of the INVITE, once there is one.
    pub final_status: Option<u16>,
    /// Why the call was refused or ended; `None` while it is live.
    pub reason: Option<ReasonCode>,
    /// The `Reason` headers (RFC 3326) of the peer's CANCEL, BYE or final response.
    pub peer_reason: Option<Box<str>>,
    /// The matcher's verdict.
    pub verdict: Option<VerdictRecord>,
    /// The room of the call.
    pub room: Option<RoomName>,
    /// The participant's identity in the room.
    pub identity: Option<Box<str>>,
    /// The codec by its `rtpmap` name, such as `PCMU`.
    pub codec: Option<&'static str>,
    /// The key exchange of encrypted media; `None` while media is unencrypted.
    pub media_encryption: Option<KeyExchange>,
    /// The media statistics, once the media leg is closed.
    pub media: Option<MediaReport>,
    /// The side that holds the call; `None` once it has ended.
    pub hold: Option<Hold>,
    /// Irregularities that did not end the call, each listed once.
    pub notices: Vec<ReasonCode>,
    /// The last `Call-ID`s that the call had before another dialog replaced its own (RFC 3891), oldest first.
    pub former_sip_call_ids: Vec<Box<str>>,
    /// Further facts for billing and support.
    pub details: CallDetails,
}

impl CallRecord {
    /// The time of the call's clock when the wall clock of its gateway shows `wall_time`.
    ///
    /// All times of a record are by the clock of the call's first gateway, so that their distances are true after a
    /// move. Converting them to the new gateway's clock is not possible, because the start is part of the record's key.
    #[must_use]
    pub fn time_at(&self, wall_time: Timestamp) -> Timestamp {
        let offset_nanos = self.details.clock_offset_ms.saturating_mul(NANOS_PER_MILLI);
        Timestamp {
            unix_nanos: wall_time.unix_nanos.saturating_add_signed(offset_nanos),
        }
    }

    /// Notes that the call's clock shows `call_time` when the wall clock of its gateway shows `wall_time`.
    pub fn set_clock(&mut self, call_time: Timestamp, wall_time: Timestamp) {
        let offset_nanos = call_time.unix_nanos.wrapping_sub(wall_time.unix_nanos);
        self.details.clock_offset_ms = offset_nanos.cast_signed() / NANOS_PER_MILLI;
    }

    /// Adds an irregularity, unless it is listed already.
    pub fn notice(&mut self, reason: ReasonCode) {
        if !self.notices.contains(&reason) {
            self.notices.push(reason);
        }
        // The list of notices has each only once, and does not say at which rule it came.
        if self.fails_present_rule(reason) && self.failure_after(self.details.path.len()).is_none()
        {
            let hops = self.details.path.len() as u32;
            self.details
                .rule_failures
                .push(RuleFailure { hops, reason });
        }
    }

    /// The notice that has failed the call after this number of hops.
    pub(crate) fn failure_after(&self, hops: usize) -> Option<ReasonCode> {
        let mut failures = self.details.rule_failures.iter();
        Some(
            failures
                .find(|failure| failure.hops as usize == hops)?
                .reason,
        )
    }

    /// Why the call has failed: the reason of its end, or else the first notice that fails a call.
    #[must_use]
    pub fn failure(&self) -> Option<ReasonCode> {
        let notice = || {
            self.notices
                .iter()
                .copied()
                .find(|notice| self.has_failed_by_notice(*notice))
        };
        self.failed_end().or_else(notice)
    }

    /// The notice that says why the call has ended with `trunk-untrusted` or `trunk-tls-failed`.
    #[must_use]
    pub fn tls_cause(&self) -> Option<ReasonCode> {
        let has_failed = matches!(
            self.reason,
            Some(ReasonCode::TrunkUntrusted | ReasonCode::TrunkTlsFailed)
        );
        self.notices
            .iter()
            .copied()
            .rfind(|notice| has_failed && notice.is_tls_cause())
    }

    pub(crate) fn has_failed_by_notice(&self, notice: ReasonCode) -> bool {
        let failures = &self.details.rule_failures;
        (self.fails_present_rule(notice) && self.notices.contains(&notice))
            || failures.iter().any(|failure| failure.reason == notice)
    }

    fn fails_present_rule(&self, notice: ReasonCode) -> bool {
        // Callers who wait for a person are meant to overflow to the fallback.
        let is_intended = notice == ReasonCode::WaitTimeout && self.details.agent.is_none();
        !is_intended && notice.fails_call_as_notice()
    }

    /// The reason of the call's end, if that is a failure.
    pub(crate) fn failed_end(&self) -> Option<ReasonCode> {
        self.reason
            .filter(|reason| self.blame_for(*reason) != Blame::Nobody)
    }

    /// The party that has caused [`Self::failure`].
    #[must_use]
    pub fn blame(&self) -> Blame {
        self.failure()
            .map_or(Blame::Nobody, |reason| self.blame_for(reason))
    }

    pub(crate) fn blame_for(&self, reason: ReasonCode) -> Blame {
        reason.blame_with_status(self.final_status.unwrap_or_default())
    }

    /// Whether the call's agent has fallen silent, has failed for good, or has not come before the end.
    #[must_use]
    pub fn has_agent_failed(&self) -> bool {
        let has_waited = matches!(
            self.failure(),
            Some(
                ReasonCode::AgentUnavailable
                    | ReasonCode::AgentFailed
                    | ReasonCode::NoAgentWorker
                    | ReasonCode::RingingTimeout
                    | ReasonCode::WaitTimeout
            )
        );
        (has_waited && self.details.agent.is_some())
            || self.notices.contains(&ReasonCode::AgentSilent)
    }

    /// Changes the `Call-ID` after another dialog has replaced the call's own.
    pub fn continues_as(&mut self, sip_call_id: Box<str>) {
        let former = std::mem::replace(&mut self.sip_call_id, sip_call_id);
        if self.former_sip_call_ids.len() >= MAX_FORMER {
            self.former_sip_call_ids.remove(0);
        }
        self.former_sip_call_ids.push(former);
    }

    /// All known `Call-ID`s of the call, oldest first.
    pub fn sip_call_ids(&self) -> impl Iterator<Item = &str> {
        self.former_sip_call_ids
            .iter()
            .chain([&self.sip_call_id])
            .map(|id| &**id)
    }

    /// The trunk that admitted or carried the call.
    #[must_use]
    pub fn trunk(&self) -> Option<&TrunkId> {
        self.verdict.as_ref()?.trunk.as_ref()
    }

    /// The post-dial delay of the call's last trunk, without the time that earlier trunks have taken.
    #[must_use]
    pub fn post_dial_delay_at_trunk(&self) -> Option<Duration> {
        let attempts = &self.details.attempts;
        let first = attempts
            .iter()
            .position(|attempt| attempt.trunk.as_ref() == self.trunk());
        let started = first
            .filter(|at| *at > 0)
            .map_or(self.times.started, |at| attempts[at].started);
        Some(between(
            started,
            self.times.ringing.or(self.times.answered)?,
        ))
    }

    /// The other trunks that the call has tried, each with its last status. A route set only leaves a trunk that has failed
    /// the call.
    #[must_use]
    pub fn failed_trunks(&self) -> Vec<(&TrunkId, Option<u16>)> {
        // The attempts at the servers of one trunk follow each other.
        let by_trunk = self.details.attempts.chunk_by(|a, b| a.trunk == b.trunk);
        by_trunk
            .filter_map(<[_]>::last)
            .filter_map(|attempt| Some((attempt.trunk.as_ref()?, attempt.status)))
            .filter(|(trunk, _)| Some(*trunk) != self.trunk())
            .collect()
    }

    /// The account of the phone that calls or is called.
    #[must_use]
    pub fn account(&self) -> Option<&AccountId> {
        self.verdict.as_ref()?.account.as_ref()
    }

    /// Whether the call has neither a trunk nor an account, like the attempts of a network scan.
    #[must_use]
    pub fn is_of_stranger(&self) -> bool {
        self.trunk().is_none() && self.account().is_none()
    }

    /// The mean opinion score of the worse direction, 1 to 4.5; `None` without audio.
    #[must_use]
    pub fn mos(&self) -> Option<f32> {
        worse_mos(self.media.as_ref(), &self.details)
    }

    /// The number of the party outside: the caller of an inbound call, and the callee of an outbound one.
    #[must_use]
    pub fn peer_number(&self) -> &PhoneNumber {
        match self.direction {
            Direction::Inbound => &self.parties.from,
            Direction::Outbound => &self.parties.to,
        }
    }

    /// Whether the failure of a node has cut the call off after its answer.
    #[must_use]
    pub fn is_lost(&self) -> bool {
        self.times.answered.is_some() && self.reason.is_some_and(ReasonCode::is_loss)
    }

    /// Whether another process has continued the call, after a failure or a planned stop, and has not lost it.
    #[must_use]
    pub fn has_moved(&self) -> bool {
        self.notices.contains(&ReasonCode::TakenOver) && !self.is_lost()
    }

    /// Whether nobody saw the end of an answered call, because its node was lost.
    #[must_use]
    pub fn is_end_estimated(&self) -> bool {
        self.reason == Some(ReasonCode::NodeLost) && self.times.answered.is_some()
    }
}

/// The key exchange of encrypted media. Anybody who could read the keys on the way can decrypt the media.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum KeyExchange {
    /// In the session description (RFC 4568), over TLS.
    Sdes,
    /// In the session description, where others may have read them.
    SdesInClear,
    /// By a DTLS handshake (RFC 5764).
    Dtls,
}

impl KeyExchange {
    /// The name in call records.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// Which side began the call.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Direction {
    /// The peer.
    Inbound,
    /// This node.
    Outbound,
}

impl Direction {
    /// The name in call records: `inbound` or `outbound`.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// The caller and the callee, with the peer's address.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Parties {
    /// The calling number or user.
    pub from: PhoneNumber,
    /// The called number or user.
    pub to: PhoneNumber,
    /// The peer's signalling address.
    pub source: SocketAddr,
    /// The transport of the signalling, such as `UDP`, `TCP` or `TLS`.
    pub transport: &'static str,
}

/// The state of a call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallState {
    /// Not answered yet.
    Ringing,
    /// Answered.
    Active,
    /// Over.
    Ended,
}

/// When a call began, was answered and ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Times {
    /// When the INVITE was received or sent.
    pub started: Timestamp,
    /// When the first 180 or 183 was sent or received.
    pub ringing: Option<Timestamp>,
    /// When the 200 was sent or received.
    pub answered: Option<Timestamp>,
    /// When the call ended.
    pub ended: Option<Timestamp>,
}

impl Times {
    /// The time from the answer to the end; `None` unless the call has both.
    #[must_use]
    pub fn duration(&self) -> Option<Duration> {
        Some(between(self.answered?, self.ended?))
    }

    /// The post-dial delay: the time from the INVITE until ringing, or until the answer if the call did not ring
    /// (RFC 6076 §4.3.1).
    #[must_use]
    pub fn post_dial_delay(&self) -> Option<Duration> {
        Some(between(self.started, self.ringing.or(self.answered)?))
    }
}

pub(crate) fn worse_mos(media: Option<&MediaReport>, details: &CallDetails) -> Option<f32> {
    let received = media.map(|media| media.mos);
    let sent = details.sent_quality.map(|sent| sent.mos);
    let scores = received.into_iter().chain(sent);
    scores.filter(|mos| *mos > 0.0).reduce(f32::min)
}

/// Zero if the clock was set back in between.
fn between(earlier: Timestamp, later: Timestamp) -> Duration {
    Duration::from_nanos(later.unix_nanos.saturating_sub(earlier.unix_nanos))
}

/// The decision on a call by the `Matcher` of the crate `dispatch`, which finds its trunk and rule.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VerdictRecord {
    /// The verdict in one word, such as `enter`, or the code of the refusal.
    pub code: &'static str,
    /// The trunk that admitted the call.
    pub trunk: Option<TrunkId>,
    /// The account of the phone that calls or is called.
    pub account: Option<AccountId>,
    /// The rule that took the call.
    pub rule: Option<DispatchRuleId>,
    /// The catalog revision of the decision.
    pub revision: Revision,
    /// The keyed hash of the dialled PIN, with which the decision can be repeated. It tells nothing without the vault's key.
    pub pin: PinInput,
    /// Whether the caller requested privacy, which changes the names of individual rooms.
    pub is_private: bool,
}

/// Media statistics of a call.
#[derive(Clone, Copy, PartialEq, Default, Debug)]
pub struct MediaReport {
    /// RTP packets received.
    pub packets_received: u64,
    /// RTP packets lost (RFC 3550 A.3).
    pub packets_lost: u64,
    /// Interarrival jitter in milliseconds (RFC 3550 A.8).
    pub jitter_ms: f32,
    /// RTP packets sent.
    pub packets_sent: u64,
    /// Payload bytes received.
    pub octets_received: u64,
    /// Payload bytes sent.
    pub octets_sent: u64,
    /// Frames for which no packet had arrived in time.
    pub underruns: u64,
    /// Digits received by RFC 4733.
    pub digits: u64,
    /// The estimated mean opinion score of received audio, 1 to 4.5 (ITU-T G.107); 0 without received audio.
    pub mos: f32,
    /// The peer's speech level, -60 to 0 dBov; `None` if no speech was decoded here.
    pub level_dbov: Option<f32>,
    /// RTP packets dropped because they came from another source than the peer.
    pub packets_foreign: u64,
    /// Packets that failed decryption with the agreed keys, because they were forged or replayed.
    pub packets_refused: u64,
    /// RTP packets dropped because they arrived half a second or more after the end of the call.
    pub packets_after_end: u64,
}
