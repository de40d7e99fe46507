//! The stored form of a call's record.

use std::sync::OnceLock;

use bytes::Bytes;
use prost::Message as _;
use tandem_call_log::{
    CallRecord, CallState, Direction, KeyExchange, MediaReport, Parties, Times, VerdictRecord,
};
use tandem_model::{
    AccountId, CallId, DispatchRuleId, PhoneNumber, PinInput, PinTag, ReasonCode, Revision,
    RoomName, Timestamp, TrunkId,
};
use tandem_sip_proto::Transport;
use tandem_wire::internal as wire;

use super::{address, codec_name, details, optional, status, text};

/// The values of `VerdictRecord::code` other than the reason codes of refusals.
const VERDICTS: [&str; 4] = ["enter", "ask-pin", "place", "challenge"];
const KEY_EXCHANGES: [KeyExchange; 3] = [
    KeyExchange::Sdes,
    KeyExchange::SdesInClear,
    KeyExchange::Dtls,
];

/// A record that the spool and the outbox both write. The first of them encodes it.
#[derive(Clone)]
pub(crate) struct SharedRecord {
    record: Box<CallRecord>,
    encoded: OnceLock<Bytes>,
}

impl SharedRecord {
    pub(crate) fn new(record: Box<CallRecord>) -> Self {
        Self {
            record,
            encoded: OnceLock::new(),
        }
    }

    pub(crate) fn record(&self) -> &CallRecord {
        &self.record
    }

    pub(crate) fn encoded(&self) -> &Bytes {
        self.encoded.get_or_init(|| to_bytes(&self.record))
    }

    /// The record, and its octets if it has been encoded.
    pub(crate) fn into_parts(self) -> (Box<CallRecord>, Option<Bytes>) {
        (self.record, self.encoded.into_inner())
    }
}

pub(crate) fn to_bytes(record: &CallRecord) -> Bytes {
    encode(record).encode_to_vec().into()
}

pub(crate) fn key(record: &CallRecord) -> wire::RecordKey {
    wire::RecordKey {
        started_unix_nanos: record.times.started.unix_nanos,
        call_id: record.id.to_string(),
    }
}

pub(crate) fn encode(record: &CallRecord) -> wire::StoredRecord {
    let nanos = |time: Option<Timestamp>| time.map_or(0, |time| time.unix_nanos);
    let notices = record.notices.iter().map(|notice| notice.code().to_owned());
    wire::StoredRecord {
        call_id: record.id.to_string(),
        sip_call_id: record.sip_call_id.to_string(),
        is_outbound: record.direction == Direction::Outbound,
        from: record.parties.from.as_str().to_owned(),
        to: record.parties.to.as_str().to_owned(),
        source: record.parties.source.to_string(),
        transport: record.parties.transport.to_owned(),
        started_unix_nanos: record.times.started.unix_nanos,
        ringing_unix_nanos: nanos(record.times.ringing),
        answered_unix_nanos: nanos(record.times.answered),
        ended_unix_nanos: nanos(record.times.ended),
        final_status: record.final_status.unwrap_or(0).into(),
        reason: text(record.reason.map(ReasonCode::code)),
        peer_reason: text(record.peer_reason.as_deref()),
        verdict: record.verdict.as_ref().map(encode_verdict),
        room: text(record.room.as_ref().map(RoomName::as_str)),
        identity: text(record.identity.as_deref()),
        codec: text(record.codec),
        media_encryption: text(record.media_encryption.map(KeyExchange::name)),
        media: record.media.map(encode_media),
        notices: notices.collect(),
        former_sip_call_ids: record
            .former_sip_call_ids
            .iter()
            .map(ToString::to_string)
            .collect(),
        details: Some(details::encode(&record.details)),
    }
}

/// `None` if the bytes are damaged.
pub(crate) fn parse(octets: Bytes) -> Option<CallRecord> {
    decode(&wire::StoredRecord::decode(octets).ok()?)
}

/// The record as that of an ended call; `None` if its id or its residency is malformed.
pub(crate) fn decode(stored: &wire::StoredRecord) -> Option<CallRecord> {
    let time = |unix_nanos| (unix_nanos != 0).then_some(Timestamp { unix_nanos });
    let transport = Transport::of(stored.transport.as_bytes());
    let notices = stored
        .notices
        .iter()
        .filter_map(|code| ReasonCode::of_code(code));
    Some(CallRecord {
        id: CallId::try_new(&stored.call_id).ok()?,
        sip_call_id: stored.sip_call_id.as_str().into(),
        direction: if stored.is_outbound {
            Direction::Outbound
        } else {
            Direction::Inbound
        },
        parties: Parties {
            from: PhoneNumber::new(&stored.from),
            to: PhoneNumber::new(&stored.to),
            source: address(&stored.source),
            transport: transport.map_or("", Transport::as_str),
        },
        state: CallState::Ended,
        times: Times {
            started: Timestamp {
                unix_nanos: stored.started_unix_nanos,
            },
            ringing: time(stored.ringing_unix_nanos),
            answered: time(stored.answered_unix_nanos),
            ended: time(stored.ended_unix_nanos),
        },
        final_status: status(stored.final_status),
        reason: ReasonCode::of_code(&stored.reason),
        peer_reason: optional(&stored.peer_reason),
        verdict: stored.verdict.as_ref().map(decode_verdict),
        room: RoomName::try_new(&stored.room)
            .ok()
            .map(|room| room.in_project(CallId::project_of(&stored.call_id))),
        identity: optional(&stored.identity),
        codec: codec_name(&stored.codec),
        media_encryption: KEY_EXCHANGES
            .into_iter()
            .find(|exchange| exchange.name() == stored.media_encryption),
        media: stored.media.map(decode_media),
        hold: None,
        notices: notices.collect(),
        former_sip_call_ids: stored
            .former_sip_call_ids
            .iter()
            .map(|id| id.as_str().into())
            .collect(),
        details: details::decode(stored.details.as_ref()?)?,
    })
}

fn encode_verdict(verdict: &VerdictRecord) -> wire::StoredVerdict {
    wire::StoredVerdict {
        code: verdict.code.to_owned(),
        trunk_id: text(verdict.trunk.as_ref().map(TrunkId::as_str)),
        account_id: text(verdict.account.as_ref().map(AccountId::as_str)),
        rule_id: text(verdict.rule.as_ref().map(DispatchRuleId::as_str)),
        revision: verdict.revision.0,
        pin: match verdict.pin {
            PinInput::NotAsked => None,
            PinInput::Skipped => Some(Bytes::new()),
            PinInput::Entered(tag) => Some(Bytes::copy_from_slice(&tag.0)),
        },
        is_private: verdict.is_private,
    }
}

fn decode_verdict(stored: &wire::StoredVerdict) -> VerdictRecord {
    let word = VERDICTS.into_iter().find(|word| *word == stored.code);
    let refusal = || ReasonCode::of_code(&stored.code).map(ReasonCode::code);
    VerdictRecord {
        code: word.or_else(refusal).unwrap_or_default(),
        trunk: TrunkId::try_new(&stored.trunk_id).ok(),
        account: AccountId::try_new(&stored.account_id).ok(),
        rule: DispatchRuleId::try_new(&stored.rule_id).ok(),
        revision: Revision(stored.revision),
        pin: match stored.pin.as_deref().map(TryInto::try_into) {
            None => PinInput::NotAsked,
            Some(Ok(tag)) => PinInput::Entered(PinTag(tag)),
            Some(Err(_)) => PinInput::Skipped,
        },
        is_private: stored.is_private,
    }
}

fn encode_media(media: MediaReport) -> wire::StoredMedia {
    wire::StoredMedia {
        packets_received: media.packets_received,
        packets_lost: media.packets_lost,
        jitter_ms: media.jitter_ms,
        packets_sent: media.packets_sent,
        octets_received: media.octets_received,
        octets_sent: media.octets_sent,
        underruns: media.underruns,
        digits: media.digits,
        mos: media.mos,
        level_dbov: media.level_dbov,
        packets_foreign: media.packets_foreign,
        packets_refused: media.packets_refused,
        packets_after_end: media.packets_after_end,
    }
}

fn decode_media(stored: wire::StoredMedia) -> MediaReport {
    MediaReport {
        packets_received: stored.packets_received,
        packets_lost: stored.packets_lost,
        jitter_ms: stored.jitter_ms,
        packets_sent: stored.packets_sent,
        octets_received: stored.octets_received,
        octets_sent: stored.octets_sent,
        underruns: stored.underruns,
        digits: stored.digits,
        mos: stored.mos,
        level_dbov: stored.level_dbov,
        packets_foreign: stored.packets_foreign,
        packets_refused: stored.packets_refused,
        packets_after_end: stored.packets_after_end,
    }
}
