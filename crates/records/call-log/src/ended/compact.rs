//! The form in which `EndedCalls`, the ring buffer of ended calls, stores a record: its strings, or *texts*, are
//! joined, so that it rarely needs an allocation.

use std::net::SocketAddr;

use tandem_model::{CallId, PhoneNumber, ReasonCode, RoomName, SpeechUsage, Timestamp};

use super::texts::{TextRange, Texts};
use crate::query::CallSummary;
use crate::record::worse_mos;
use crate::{
    CallDetails, CallKey, CallRecord, CallState, Direction, KeyExchange, MediaReport, Parties,
    Times, VerdictRecord,
};

/// A view of an ended call, which can rebuild the record.
pub(crate) struct Ended<'a> {
    compact: &'a CompactRecord,
    text: &'a str,
}

/// The compact form of an ended call's record. The texts are usually kept in [`Texts`].
pub(crate) struct CompactRecord {
    text: Text,
    /// The end of each text in `text`.
    ends: [u32; TEXTS],
    direction: Direction,
    source: SocketAddr,
    times: Times,
    final_status: Option<u16>,
    reason: Option<ReasonCode>,
    verdict: Option<VerdictRecord>,
    transport: &'static str,
    codec: Option<&'static str>,
    media_encryption: Option<KeyExchange>,
    media: Option<MediaReport>,
    notices: Box<[ReasonCode]>,
    former_sip_call_ids: Box<[Box<str>]>,
    details: Box<CallDetails>,
    is_erased: bool,
}

/// The concatenated texts of a record.
enum Text {
    /// Stored in [`Texts`].
    Kept(TextRange),
    /// Stored on their own, because [`Texts`] was full.
    Apart(Box<str>),
}

/// Id, `Call-ID`, calling number, called number, room, identity and the peer's reason.
const TEXTS: usize = 7;

impl CompactRecord {
    pub(super) fn new(record: &CallRecord, kept: &mut Texts) -> Self {
        let room = record.room.as_ref().map_or("", RoomName::as_str);
        // `Ended` reads these by position, so the order must match its methods.
        let pieces: [&str; TEXTS] = [
            record.id.as_str(),
            &record.sip_call_id,
            record.parties.from.as_str(),
            record.parties.to.as_str(),
            room,
            record.identity.as_deref().unwrap_or_default(),
            record.peer_reason.as_deref().unwrap_or_default(),
        ];
        let mut end = 0;
        let ends = pieces.map(|text| {
            end += text.len();
            u32::try_from(end).expect("a message is shorter by far")
        });
        Self {
            text: match kept.put(&pieces) {
                Some(range) => Text::Kept(range),
                None => Text::Apart(pieces.concat().into()),
            },
            ends,
            direction: record.direction,
            source: record.parties.source,
            times: record.times,
            final_status: record.final_status,
            reason: record.reason,
            verdict: record.verdict.clone(),
            transport: record.parties.transport,
            codec: record.codec,
            media_encryption: record.media_encryption,
            media: record.media,
            notices: record.notices.as_slice().into(),
            former_sip_call_ids: record.former_sip_call_ids.as_slice().into(),
            details: Box::new(record.details.clone()),
            is_erased: false,
        }
    }

    /// Sets the number of packets that arrived after the end.
    pub(super) fn heard_after_end(&mut self, packets: u64) {
        if let Some(media) = &mut self.media {
            media.packets_after_end = packets;
        }
        self.notice(ReasonCode::MediaAfterEnd);
    }

    /// Adds an irregularity, unless it is listed already.
    pub(super) fn notice(&mut self, reason: ReasonCode) {
        if !self.notices.contains(&reason) {
            let notices = std::mem::take(&mut self.notices).into_iter();
            self.notices = notices.chain([reason]).collect();
        }
    }

    pub(super) fn add_speech_usage(&mut self, usage: SpeechUsage) {
        self.details.speech.add(usage);
    }

    /// Makes the record invisible. Its texts stay in the ring, which can only free the oldest ones.
    pub(super) fn erase(&mut self) {
        self.is_erased = true;
        *self.details = CallDetails::default();
    }

    pub(super) fn is_erased(&self) -> bool {
        self.is_erased
    }

    pub(super) fn ended(&self) -> Option<Timestamp> {
        self.times.ended
    }

    /// The position in [`Texts`], if the texts are stored there.
    pub(super) fn range(&self) -> Option<TextRange> {
        match self.text {
            Text::Kept(range) => Some(range),
            Text::Apart(_) => None,
        }
    }
}

impl<'a> Ended<'a> {
    pub(super) fn new(compact: &'a CompactRecord, kept: &'a Texts) -> Self {
        let text = match &compact.text {
            Text::Kept(range) => kept.get(*range),
            Text::Apart(text) => text,
        };
        Self { compact, text }
    }

    /// The call's id.
    pub(crate) fn id(&self) -> &'a str {
        self.text(0)
    }

    pub(super) fn sip_call_id(&self) -> &'a str {
        self.text(1)
    }

    pub(crate) fn matches(&self, key: CallKey<'_>) -> bool {
        let former = self.compact.former_sip_call_ids.iter().map(|id| &**id);
        key.matches(
            former.chain([self.sip_call_id()]),
            self.text(5),
            self.text(4),
        )
    }

    pub(super) fn summary(&self) -> CallSummary<'a> {
        CallSummary {
            id: self.id(),
            state: CallState::Ended,
            direction: self.compact.direction,
            from: self.text(2),
            to: self.text(3),
            room: self.text(4),
            verdict: self.compact.verdict.as_ref(),
            reason: self.compact.reason,
            notices: &self.compact.notices,
            times: self.compact.times,
            sip_call_id: self.sip_call_id(),
            final_status: self.compact.final_status,
            mos: worse_mos(self.compact.media.as_ref(), &self.compact.details),
            details: &self.compact.details,
        }
    }

    fn text(&self, at: usize) -> &'a str {
        let ends = &self.compact.ends;
        let begin = at.checked_sub(1).map_or(0, |before| ends[before]);
        &self.text[begin as usize..ends[at] as usize]
    }

    /// Rebuilds the record.
    pub(crate) fn to_record(&self) -> CallRecord {
        let [id, sip_call_id, from, to, room, identity, peer_reason] =
            std::array::from_fn(|at| self.text(at));
        let compact = self.compact;
        CallRecord {
            id: CallId::try_new(id).expect("it was one"),
            sip_call_id: sip_call_id.into(),
            direction: compact.direction,
            parties: Parties {
                from: PhoneNumber::new(from),
                to: PhoneNumber::new(to),
                source: compact.source,
                transport: compact.transport,
            },
            state: CallState::Ended,
            times: compact.times,
            final_status: compact.final_status,
            reason: compact.reason,
            verdict: compact.verdict.clone(),
            // An absent room was stored as the empty text, which is not a valid name.
            room: RoomName::try_new(room)
                .ok()
                .map(|room| room.in_project(CallId::project_of(id))),
            identity: (!identity.is_empty()).then(|| identity.into()),
            peer_reason: (!peer_reason.is_empty()).then(|| peer_reason.into()),
            codec: compact.codec,
            media_encryption: compact.media_encryption,
            media: compact.media,
            notices: compact.notices.to_vec(),
            // Not stored, because an ended call is never on hold.
            hold: None,
            former_sip_call_ids: compact.former_sip_call_ids.to_vec(),
            details: CallDetails::clone(&compact.details),
        }
    }
}

#[cfg(test)]
mod tests {
    use tandem_model::{DispatchRuleId, Revision, TrunkId};

    use super::*;
    use crate::log::tests::record;

    #[test]
    fn ended_record_is_unchanged() {
        let bare = CallRecord {
            state: CallState::Ended,
            ..record(1)
        };
        let whole = CallRecord {
            final_status: Some(200),
            reason: Some(ReasonCode::CallerHangup),
            verdict: Some(VerdictRecord {
                code: "enter",
                trunk: Some(TrunkId::from_random(1)),
                rule: Some(DispatchRuleId::from_random(2)),
                revision: Revision(7),
                pin: tandem_model::PinInput::Skipped,
                is_private: true,
                account: None,
            }),
            room: RoomName::try_new("call_é_1").ok(),
            identity: Some("sip_+1".into()),
            peer_reason: Some("Q.850;cause=16".into()),
            codec: Some("PCMU"),
            media_encryption: Some(KeyExchange::Sdes),
            media: Some(MediaReport {
                packets_received: 7,
                ..MediaReport::default()
            }),
            notices: vec![ReasonCode::ForeignMedia],
            hold: None,
            former_sip_call_ids: vec!["a@b".into(), "c@d".into()],
            ..bare.clone()
        };
        let mut kept = Texts::new(150);
        let records = [bare.clone(), whole, bare];
        let compact = records
            .each_ref()
            .map(|record| CompactRecord::new(record, &mut kept));
        assert!(compact[0].range().is_some() && compact[2].range().is_none());
        for (compact, record) in compact.iter().zip(&records) {
            assert_eq!(Ended::new(compact, &kept).to_record(), *record);
        }
    }
}
