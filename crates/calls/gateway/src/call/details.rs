//! Adds to a call's record the details that arise during the call: times, agent, audio quality and last attributes.
//!
//! One of them is the *first word*: the time from the answer until the peer is first sent the speech of an agent.

use std::time::{Duration, Instant};

use tandem_call_log::CallRecord;
use tandem_model::{AnchoredClock, Attributes, CallId, Timestamp};
use tandem_rtp_io::{LegReport, Media};

use super::media::CallMedia;
use super::part::Part;
use super::room::RoomParticipant;
use crate::record::quality::{QualityMeter, sent_quality};
use crate::record::{self, attributes};
use crate::saved_call::SavedCall;
use crate::services::Services;

/// Remembers what a call's record has already, so that repeated events take no lock.
pub(super) struct DetailsWriter {
    has_rung: bool,
    /// Whether another process has answered the call.
    is_resumed: bool,
    /// The call's own clock. The wall clock may be set during the call, and may differ at its next gateway.
    clock: AnchoredClock,
    /// The time of the peer's BYE, or else of the release.
    ended: Option<Timestamp>,
    first_word: FirstWord,
    quality: QualityMeter,
    /// The attributes for the record: first those of the peer's BYE, and from the release of the call on also the last ones
    /// of the participant.
    attributes: Vec<(Box<str>, Box<str>)>,
}

/// The measurement of an agent's first word, which begins when the call has both an agent and an answer.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
enum FirstWord {
    #[default]
    AwaitsAgent,
    AwaitsAnswer,
    /// The media leg was asked for it.
    AwaitsSpeech,
    /// It is recorded, or the call comes from another process, where it may have been spoken.
    Settled,
}

impl Default for DetailsWriter {
    /// For a call that begins here. Its clock starts from the wall clock.
    fn default() -> Self {
        Self::starting_at(tandem_telemetry::now())
    }
}

impl Part for DetailsWriter {
    /// Nothing is saved but the record, in which the call's clock goes on.
    fn restore(&mut self, saved: &SavedCall, _began: Instant) {
        *self = Self {
            is_resumed: true,
            first_word: FirstWord::Settled,
            ..Self::starting_at(saved.record.time_at(tandem_telemetry::now()))
        };
    }
}

impl DetailsWriter {
    fn starting_at(time: Timestamp) -> Self {
        Self {
            has_rung: false,
            is_resumed: false,
            clock: AnchoredClock::new(time, Instant::now()),
            ended: None,
            first_word: FirstWord::default(),
            quality: QualityMeter::default(),
            attributes: Vec::new(),
        }
    }

    pub(super) fn clock(&self) -> AnchoredClock {
        self.clock
    }

    /// The present time of the call's clock. Use it for each time of day that is recorded or saved.
    pub(super) fn now(&self) -> Timestamp {
        self.clock.time_at(Instant::now())
    }

    pub(super) fn ended(&self) -> Option<Timestamp> {
        self.ended
    }

    pub(super) fn is_resumed(&self) -> bool {
        self.is_resumed
    }

    /// Notes that the call ends now, unless its end is noted already, and returns the time of the end. The record may
    /// be completed seconds later, because failover may hold the call back, and nobody must be billed for these
    /// seconds.
    pub(super) fn note_end(&mut self) -> Timestamp {
        let now = self.now();
        *self.ended.get_or_insert(now)
    }

    /// Notes that a call has ended before this process has learned of it.
    pub(super) fn note_earlier_end(&mut self, ended: Timestamp) {
        self.ended = Some(ended);
    }

    /// Records the first 180 or 183, together with the changes of `also`. Ignores later ones.
    pub(super) fn note_ringing(
        &mut self,
        call: &CallId,
        services: &Services,
        also: impl FnOnce(&mut CallRecord),
    ) {
        if std::mem::replace(&mut self.has_rung, true) {
            return;
        }
        services.plane.calls().update(call, |record| {
            record.times.ringing = Some(self.now());
            also(record);
        });
    }

    /// Records the first agent that the peer can hear, in place of the one that the rule has requested.
    pub(super) fn note_agent(&mut self, call: &CallId, name: &str, services: &Services) {
        services.plane.calls().set_awaits_agent(call, false);
        let is_first = self.first_word == FirstWord::AwaitsAgent;
        if is_first {
            self.first_word = FirstWord::AwaitsAnswer;
        }
        let Some(name) = record::name(name) else {
            return;
        };
        services.plane.calls().update(call, |record| {
            if is_first || record.details.agent.is_none() {
                record.details.agent = Some(name);
            }
        });
    }

    /// Lets the media leg of an answered call report the first word, if the call has an agent.
    pub(super) fn await_first_word(&mut self, media: &CallMedia, services: &Services) {
        if self.first_word == FirstWord::AwaitsAnswer {
            self.first_word = FirstWord::AwaitsSpeech;
            media.with_leg(services, Media::await_speech);
        }
    }

    /// Records the first word, if it is awaited. The media leg also reports speech for the music on hold.
    pub(super) fn handle_speech(&mut self, call: &CallId, services: &Services) {
        if self.first_word == FirstWord::AwaitsSpeech {
            self.first_word = FirstWord::Settled;
            tracing::debug!(%call, "the peer is sent the first word of an agent");
            services.plane.calls().update(call, note_first_word);
        }
    }

    /// Records the statistics of a media leg that goes on.
    pub(super) fn note_report(&mut self, record: &mut CallRecord, report: &LegReport) {
        record.media = Some(record::media_report(report));
        note_peer_report(record, report);
        if let Some(offset) = since_answer(record, tandem_telemetry::now()) {
            self.quality
                .add(&mut record.details.quality, report, offset);
        }
    }

    /// Keeps the attributes that the peer's BYE has given, and shows them in the room.
    pub(super) fn note_bye_fields(
        &mut self,
        fields: &Attributes,
        participant: &mut RoomParticipant,
        services: &Services,
    ) {
        // The call may be outside its room, or the room may have no space for more attributes.
        self.attributes = attributes::for_record(fields);
        let pairs = Vec::from_iter(
            self.attributes
                .iter()
                .map(|(name, value)| (&**name, &**value)),
        );
        if !pairs.is_empty() {
            participant.set_attributes(&pairs, services);
        }
    }

    /// Keeps the attributes of a participant that is about to leave.
    pub(super) fn keep_attributes(&mut self, participant: &RoomParticipant, services: &Services) {
        let last = participant.read_attributes(services, attributes::for_record);
        self.attributes = attributes::merged(std::mem::take(&mut self.attributes), last);
    }

    /// Completes the record of an ended call.
    pub(super) fn finish(&mut self, record: &mut CallRecord, report: Option<&LegReport>) {
        record.details.attributes = std::mem::take(&mut self.attributes);
        let Some(report) = report else { return };
        note_peer_report(record, report);
        if let Some(offset) = record.times.duration() {
            self.quality
                .finish(&mut record.details.quality, report, offset);
        }
    }
}

/// Records that the peer has just been sent an agent's first word.
fn note_first_word(record: &mut CallRecord) {
    record.details.first_word = since_answer(record, tandem_telemetry::now());
}

/// Records the quality that the peer has reported for our audio. Without such a report, the record keeps the one that a
/// former gateway of the call has received.
fn note_peer_report(record: &mut CallRecord, report: &LegReport) {
    if let Some(peer) = report.peer {
        record.details.sent_quality = Some(sent_quality(peer));
    }
}

/// `wall_time` is by the wall clock of this node.
pub(super) fn since_answer(record: &CallRecord, wall_time: Timestamp) -> Option<Duration> {
    let nanos = record
        .time_at(wall_time)
        .unix_nanos
        .saturating_sub(record.times.answered?.unix_nanos);
    Some(Duration::from_nanos(nanos))
}
