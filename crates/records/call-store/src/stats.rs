//! The sums that a call adds to the statistics, and the ratios that follow from the sums.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::time::Duration;

use strum::{EnumString, IntoStaticStr};
use tandem_call_log::{CallRecord, PeerKind};
use tandem_model::{
    Blame, Conversation, CountryCode, DispatchRuleId, ProjectId, ReasonCode, SpeechUsage, TrunkId,
};
use tandem_wire::internal as wire;

/// A way to group calls.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum Dimension {
    /// One group.
    All,
    /// By the id of the trunk.
    Trunk,
    /// By the id of the dispatch rule. A call counts at each rule on its path.
    Rule,
    /// By the country of the peer's number.
    Country,
    /// By the region of the gateway.
    Region,
    /// By the reason code of the end.
    Reason,
    /// By the name of the agent.
    Agent,
    /// By the [`PeerKind`], for the usage of projects.
    PeerKind,
    /// By the [`ExitKey`](crate::ExitKey) of each way by which a call has left a rule.
    Exit,
    /// By [`RoutingKey`](tandem_model::RoutingKey). These rows have only attempts, and no hours (`routing.rs`).
    Routing,
}

impl Dimension {
    /// The dimensions in which every call counts.
    pub(crate) const ALL: &[Self] = &[
        Self::All,
        Self::Trunk,
        Self::Rule,
        Self::Country,
        Self::Region,
        Self::Reason,
        Self::Agent,
        Self::PeerKind,
    ];

    /// The name in requests and in the table `stats`.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// The name under which a project has its statistics, so that no row sums up the calls of two projects.
    #[must_use]
    pub fn name_in(self, project: ProjectId) -> Cow<'static, str> {
        project.qualify(self.name())
    }

    /// The dimension with this name.
    #[must_use]
    pub fn of_name(name: &str) -> Option<Self> {
        name.parse().ok()
    }

    /// The total is not split, so that its peak is that of all trunks together. Usage is never read for one trunk.
    pub(crate) fn is_split_by_trunk(self) -> bool {
        !matches!(self, Self::All | Self::PeerKind)
    }

    fn key<'a>(self, record: &'a CallRecord, region: &'a str) -> Option<&'a str> {
        match self {
            Self::All | Self::Exit | Self::Routing => None,
            Self::Trunk => record.trunk().map(TrunkId::as_str),
            Self::Rule => record.first_rule().map(DispatchRuleId::as_str),
            Self::Country => record.details.country.as_ref().map(CountryCode::as_str),
            Self::Region => Some(region),
            Self::Reason => record.reason.map(ReasonCode::code),
            Self::Agent => record.details.agent.as_deref(),
            Self::PeerKind => record.details.peer_kind.map(PeerKind::name),
        }
    }
}

/// The calls that are counted together. Groups are split by trunk and direction, so that a query can ask for one.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Group<'a> {
    /// From [`Dimension::name_in`].
    pub(crate) dimension: Cow<'a, str>,
    pub(crate) key: Option<Cow<'a, str>>,
    pub(crate) trunk: Option<Cow<'a, str>>,
    pub(crate) direction: Cow<'a, str>,
}

impl<'a> Group<'a> {
    /// The group of a call that a gateway in `region` has handled.
    pub(crate) fn of(dimension: Dimension, record: &'a CallRecord, region: &'a str) -> Self {
        let trunk = record.trunk().filter(|_| dimension.is_split_by_trunk());
        Self {
            dimension: dimension.name_in(record.id.project()),
            key: dimension
                .key(record, region)
                .filter(|key| !key.is_empty())
                .map(Cow::from),
            trunk: trunk.map(TrunkId::as_str).map(Cow::from),
            direction: record.direction.name().into(),
        }
    }

    /// The group of a call's attempt at a trunk that has failed it.
    pub(crate) fn of_failed_trunk(record: &'a CallRecord, trunk: &'a TrunkId) -> Self {
        Self {
            key: Some(trunk.as_str().into()),
            trunk: Some(trunk.as_str().into()),
            ..Self::of(Dimension::Trunk, record, "")
        }
    }

    /// The group of a call in a dimension in which it may have several keys.
    pub(crate) fn with_key(
        dimension: Dimension,
        record: &'a CallRecord,
        key: Cow<'a, str>,
    ) -> Self {
        Self {
            key: Some(key),
            ..Self::of(dimension, record, "")
        }
    }

    pub(crate) fn into_owned(self) -> Group<'static> {
        let owned = |text: Cow<'_, str>| Cow::Owned(text.into_owned());
        Group {
            dimension: owned(self.dimension),
            key: self.key.map(owned),
            trunk: self.trunk.map(owned),
            direction: owned(self.direction),
        }
    }
}

/// A column of the table `stats`.
#[derive(Clone, Copy)]
enum Sum {
    Attempts,
    Answered,
    Effective,
    DurationMillis,
    PddMicros,
    PddCalls,
    MosThousandths,
    MosCalls,
    PacketsReceived,
    PacketsLost,
    FirstWordMillis,
    FirstWordCalls,
    AgentFailures,
    Conversations,
    ReplyMillis,
    Replies,
    LongestWaitMillis,
    PeerTalkMillis,
    AgentTalkMillis,
    IgnoredInterruptions,
    BilledMinutes,
    CallerFailures,
    CarrierFailures,
    ApplicationFailures,
    NodeFailures,
    TranscriptionMillis,
    SpeechCharacters,
    MovedCalls,
    LostCalls,
    Failovers,
}

impl Sum {
    fn for_failures(blame: Blame) -> Option<Self> {
        match blame {
            Blame::Nobody => None,
            Blame::Caller => Some(Self::CallerFailures),
            Blame::Carrier => Some(Self::CarrierFailures),
            Blame::Application => Some(Self::ApplicationFailures),
            Blame::Node => Some(Self::NodeFailures),
        }
    }
}

/// The names of the columns, in the order of [`Sum`]. Nodes exchange the sums in this order, so add new ones at the end.
pub(crate) const SUM_COLUMNS: [&str; 30] = [
    "attempts",
    "answered",
    "effective",
    "duration_ms",
    "pdd_us",
    "pdd_calls",
    "mos_thousandths",
    "mos_calls",
    "packets_received",
    "packets_lost",
    "first_word_ms",
    "first_word_calls",
    "agent_failures",
    "conversations",
    "reply_ms",
    "replies",
    "longest_wait_ms",
    "peer_talk_ms",
    "agent_talk_ms",
    "ignored_interruptions",
    "billed_minutes",
    "caller_failures",
    "carrier_failures",
    "application_failures",
    "node_failures",
    "transcription_ms",
    "speech_characters",
    "moved_calls",
    "lost_calls",
    "failovers",
];

/// The sums over some ended calls. They are integers, so that a replaced record can be taken out exactly.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Sums([i64; SUM_COLUMNS.len()]);

impl Sums {
    pub(crate) fn of(record: &CallRecord) -> Self {
        let mut sums = Self::default();
        let is_answered = record.times.answered.is_some();
        sums.set(Sum::Attempts, 1);
        sums.set(Sum::Answered, is_answered.into());
        sums.set_blame(record.blame(), is_answered);
        sums.set(Sum::AgentFailures, record.has_agent_failed().into());
        sums.set(Sum::MovedCalls, record.has_moved().into());
        sums.set(Sum::LostCalls, record.is_lost().into());
        let duration = record.times.duration().unwrap_or_default();
        sums.set(Sum::DurationMillis, duration.as_millis());
        sums.set(Sum::BilledMinutes, duration.as_millis().div_ceil(60_000));
        if let Some(delay) = record.times.post_dial_delay() {
            sums.set(Sum::PddMicros, delay.as_micros());
            sums.set(Sum::PddCalls, 1);
        }
        if let Some(mos) = record.mos() {
            sums.set(Sum::MosThousandths, (mos * 1000.0).round() as u128);
            sums.set(Sum::MosCalls, 1);
        }
        if let Some(media) = record.media {
            sums.set(Sum::PacketsReceived, media.packets_received.into());
            sums.set(Sum::PacketsLost, media.packets_lost.into());
        }
        if let Some(delay) = record.details.first_word {
            sums.set(Sum::FirstWordMillis, delay.as_millis());
            sums.set(Sum::FirstWordCalls, 1);
        }
        if let Some(conversation) = &record.details.conversation {
            sums.set_conversation(conversation);
        }
        let speech = record.details.speech;
        sums.set(Sum::TranscriptionMillis, speech.transcription_ms.into());
        sums.set(Sum::SpeechCharacters, speech.speech_characters.into());
        sums
    }

    /// The sums of calls that an overloaded node has refused.
    pub(crate) fn of_shed(calls: u64) -> Self {
        let mut sums = Self::default();
        sums.set(Sum::Attempts, calls.into());
        sums.set(Sum::NodeFailures, calls.into());
        sums
    }

    /// The sums of a call that is only counted.
    pub(crate) fn of_attempt() -> Self {
        let mut sums = Self::default();
        sums.set(Sum::Attempts, 1);
        sums
    }

    /// The sums of a call at one of its rules, with the failure there in place of that of the whole call.
    pub(crate) fn with_blame(mut self, blame: Blame) -> Self {
        for failures in [
            Sum::CallerFailures,
            Sum::CarrierFailures,
            Sum::ApplicationFailures,
            Sum::NodeFailures,
        ] {
            self.set(failures, 0);
        }
        self.set_blame(blame, self.answered() > 0);
        self
    }

    /// The sums of an attempt that a call has left for its next trunk.
    pub(crate) fn of_failover() -> Self {
        let mut sums = Self::default();
        sums.set(Sum::Attempts, 1);
        sums.set(Sum::Failovers, 1);
        sums.set_blame(Blame::Carrier, false);
        sums
    }

    /// Takes the attempts that calls have left out of the sums in a row of a trunk, so that each call counts once.
    pub fn remove_failovers(row: &mut wire::StatsRow) {
        let failovers = row.sums.get(Sum::Failovers as usize).copied().unwrap_or(0);
        for (sum, of_one) in row.sums.iter_mut().zip(Self::of_failover().0) {
            *sum -= of_one * failovers;
        }
    }

    fn set_blame(&mut self, blame: Blame, is_answered: bool) {
        let is_effective = match blame {
            Blame::Nobody => true,
            // Menus and bots are answered before they can fail, so the answer proves nothing.
            Blame::Application => false,
            Blame::Caller | Blame::Carrier | Blame::Node => is_answered,
        };
        self.set(Sum::Effective, is_effective.into());
        if let Some(failures) = Sum::for_failures(blame) {
            self.set(failures, 1);
        }
    }

    /// The sums as a dimension counts them. A trunk has delivered its call even if the application then fails, and
    /// does not answer for the delay of earlier trunks.
    pub(crate) fn counted_in(mut self, dimension: Dimension, record: &CallRecord) -> Self {
        if dimension == Dimension::Trunk {
            if let Some(delay) = record.post_dial_delay_at_trunk() {
                self.set(Sum::PddMicros, delay.as_micros());
            }
            self.0[Sum::Effective as usize] += self.0[Sum::ApplicationFailures as usize];
        }
        self
    }

    fn set_conversation(&mut self, conversation: &Conversation) {
        let replies = &conversation.reply_times;
        self.set(Sum::Conversations, 1);
        // Each is rounded as in a stored record, which must give the same sum.
        self.set(
            Sum::ReplyMillis,
            replies.iter().map(Duration::as_millis).sum(),
        );
        self.set(Sum::Replies, replies.len() as u128);
        self.set(
            Sum::LongestWaitMillis,
            conversation.longest_wait.as_millis(),
        );
        self.set(Sum::PeerTalkMillis, conversation.peer_talk_time.as_millis());
        self.set(
            Sum::AgentTalkMillis,
            conversation.agent_talk_time.as_millis(),
        );
        self.set(
            Sum::IgnoredInterruptions,
            conversation.ignored_interruptions.into(),
        );
    }

    /// The limit keeps the sums of the database from overflowing, whatever a peer reports. It is 49 days in milliseconds.
    fn set(&mut self, sum: Sum, value: u128) {
        self.0[sum as usize] = u32::try_from(value).unwrap_or(u32::MAX).into();
    }

    pub(crate) fn values(&self) -> &[i64] {
        &self.0
    }

    pub(crate) fn negated(self) -> Self {
        Self(self.0.map(|value| -value))
    }

    pub(crate) fn add(&mut self, values: &[i64]) {
        for (sum, value) in self.0.iter_mut().zip(values) {
            *sum = sum.saturating_add(*value);
        }
    }

    fn get(&self, sum: Sum) -> u64 {
        self.0[sum as usize].try_into().unwrap_or(0)
    }

    fn mean(&self, sum: Sum, count: Sum) -> Option<f64> {
        ratio(self.get(sum), self.get(count))
    }

    /// The number of calls. A trunk also counts those that have gone on to another trunk.
    #[must_use]
    pub fn attempts(&self) -> u64 {
        self.get(Sum::Attempts)
    }

    /// The number of answered calls.
    #[must_use]
    pub fn answered(&self) -> u64 {
        self.get(Sum::Answered)
    }

    /// The answer-seizure ratio, 0 to 1 (ITU-T E.411).
    #[must_use]
    pub fn asr(&self) -> Option<f64> {
        self.mean(Sum::Answered, Sum::Attempts)
    }

    /// The network effectiveness ratio, 0 to 1 (ITU-T E.425). A lost call lowers it, although it was answered.
    #[must_use]
    pub fn ner(&self) -> Option<f64> {
        // Subtracted only here, because the stored sum must mean the same at nodes of release 0.3.0.
        let effective = self.get(Sum::Effective).saturating_sub(self.lost_calls());
        ratio(effective, self.attempts())
    }

    /// The number of calls that another process has continued.
    #[must_use]
    pub fn moved_calls(&self) -> u64 {
        self.get(Sum::MovedCalls)
    }

    /// The number of answered calls that the failure of a node has cut off.
    #[must_use]
    pub fn lost_calls(&self) -> u64 {
        self.get(Sum::LostCalls)
    }

    /// The number of calls that this party has made fail, answered or not.
    #[must_use]
    pub fn failures(&self, blame: Blame) -> u64 {
        Sum::for_failures(blame).map_or(0, |sum| self.get(sum))
    }

    /// The sum of the durations.
    #[must_use]
    pub fn duration(&self) -> Duration {
        Duration::from_millis(self.get(Sum::DurationMillis))
    }

    /// The sum of the durations, each rounded up to whole minutes.
    #[must_use]
    pub fn billed_minutes(&self) -> u64 {
        self.get(Sum::BilledMinutes)
    }

    /// The work of the speech recogniser and of speech servers.
    #[must_use]
    pub fn speech(&self) -> SpeechUsage {
        SpeechUsage {
            transcription_ms: self.get(Sum::TranscriptionMillis),
            speech_characters: self.get(Sum::SpeechCharacters),
        }
    }

    /// The mean duration of answered calls, in seconds.
    #[must_use]
    pub fn acd_seconds(&self) -> Option<f64> {
        Some(self.mean(Sum::DurationMillis, Sum::Answered)? / 1e3)
    }

    /// The mean post-dial delay, in seconds.
    #[must_use]
    pub fn pdd_seconds(&self) -> Option<f64> {
        Some(self.mean(Sum::PddMicros, Sum::PddCalls)? / 1e6)
    }

    /// The mean opinion score of the calls that had audio, 1 to 4.5.
    #[must_use]
    pub fn mos(&self) -> Option<f64> {
        Some(self.mean(Sum::MosThousandths, Sum::MosCalls)? / 1e3)
    }

    /// The share of the peers' packets that were lost, 0 to 1.
    #[must_use]
    pub fn packet_loss(&self) -> Option<f64> {
        let lost = self.get(Sum::PacketsLost);
        ratio(lost, lost + self.get(Sum::PacketsReceived))
    }

    /// The mean time to an agent's first word, in seconds.
    #[must_use]
    pub fn first_word_seconds(&self) -> Option<f64> {
        Some(self.mean(Sum::FirstWordMillis, Sum::FirstWordCalls)? / 1e3)
    }

    /// The number of calls whose agent has fallen silent, or has not come.
    #[must_use]
    pub fn agent_failures(&self) -> u64 {
        self.get(Sum::AgentFailures)
    }

    /// The mean time of agents' replies, in seconds.
    #[must_use]
    pub fn reply_seconds(&self) -> Option<f64> {
        Some(self.mean(Sum::ReplyMillis, Sum::Replies)? / 1e3)
    }

    /// The mean of each conversation's longest wait, in seconds.
    #[must_use]
    pub fn longest_wait_seconds(&self) -> Option<f64> {
        Some(self.mean(Sum::LongestWaitMillis, Sum::Conversations)? / 1e3)
    }

    /// The agents' share of all speech, 0 to 1.
    #[must_use]
    pub fn agent_talk_share(&self) -> Option<f64> {
        let of_agents = self.get(Sum::AgentTalkMillis);
        ratio(of_agents, of_agents + self.get(Sum::PeerTalkMillis))
    }

    /// How often agents have talked on through a sentence of their peer.
    #[must_use]
    pub fn ignored_interruptions(&self) -> u64 {
        self.get(Sum::IgnoredInterruptions)
    }
}

fn ratio(part: u64, whole: u64) -> Option<f64> {
    (whole > 0).then(|| part as f64 / whole as f64)
}

/// The statistics of one group in one period, from any number of databases.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Stats {
    sums: Sums,
    /// By the beginning of the minute or hour. Peaks of different times must not be added.
    peaks: BTreeMap<u64, u32>,
}

impl Stats {
    /// Adds other calls.
    pub fn add(&mut self, row: &wire::StatsRow) {
        self.sums.add(&row.sums);
        for (time, calls) in &row.peaks {
            let peak = self.peaks.entry(*time).or_default();
            *peak = peak.saturating_add(*calls);
        }
    }

    /// The sums, and the ratios that follow from them.
    #[must_use]
    pub fn sums(&self) -> &Sums {
        &self.sums
    }

    /// The most answered calls at once.
    #[must_use]
    pub fn peak(&self) -> u32 {
        self.peaks.values().copied().max().unwrap_or(0)
    }
}
