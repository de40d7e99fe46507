//! Samples of the vocabulary.

use std::collections::BTreeMap;

use tandem_model::*;

use super::status;
use crate::samples;

samples! { s,
    type TrunkId, DispatchRuleId, AccountId, WebhookId, JoinTokenId, DispatchId, JobId, WorkerId, EventId, RoomSid,
        ParticipantSid, TrackId = Self::from_random(s.any());
    type ProjectId = s.maybe(|s| Self::from_random(s.within(1..u128::MAX))).unwrap_or_default();
    type CallId = Self::from_random(s.any()).in_project(s.any());
    type ApiKeyId = Self::generate(s.pick(&[ApiKeyForm::LiveKit, ApiKeyForm::Twilio]), s.any(), s.any());
    type RoomName = Self::try_new(&format!("room-{}", s.any::<u16>())).expect("valid").in_project(s.any());
    type Revision, VaultKeyId, PinTag = Self(s.any());
    type Sealed = Self::new(s.any::<[u8; 20]>());
    type PhoneNumber = Self::new(&format!("+4930{}", s.within(100_000..1_000_000)));
    type Region = Self::try_new(s.pick(&["eu", "us-east", "ap"])).expect("valid");
    type Residency = Self::within(s.any::<Vec<Region>>());
    type CountryCode = Self::try_new(s.pick(&["DE", "US", "JP"])).expect("valid");
    type ReasonCode = s.pick(Self::ALL);
    type Q850Cause = Self::new(s.within(1..=127)).expect("valid");
    type PartyNumbers = Self::from_map(&s.any::<BTreeMap<String, bool>>());
    type WebhookUrl = Self::try_new(&format!("https://app.test/{}?a=1&b=2", s.any::<u16>())).expect("valid");
    type CallbackUrl = Self::try_new(&format!("https://u:p@app.test/{}?a=1&b=2#rc=1", s.any::<u16>())).expect("valid");
    type SocketUrl = Self::try_new(&format!("wss://bot.test/{}?a=1&b=2", s.any::<u16>())).expect("valid");
    struct Timestamp { unix_nanos: s.within(1..1 << 62) }
    struct Stamps { created_at, updated_at }
    enum PinInput { NotAsked, Skipped, Entered(s.any()) }
    enum Role { Viewer, Application, Editor, Admin }
    enum HttpMethod { Get, Post }

    type AllowedDestinations = Self::try_new(&["DE", "US"][s.within(0..=2_usize)..]).expect("valid");
    struct Quota { calls_per_day, minutes_per_day, concurrent_calls, calls_per_second }
    struct UsageLimits { destinations, quota }
    struct KeyLimits { usage, trunks, denies_changes, own_calls_only, requests_per_second, connections }
    struct SpeechUsage { transcription_ms, speech_characters }
}

// Calls.
samples! { s,
    enum BranchRole { Lead, Standby }
    enum Dialtone { Etsi, Us, Uk, Jp, Au }
    enum OtherParty { Normal, EarlyMedia, Holding, Accepted }
    struct CallOrigin { is_withheld, forwarded, evidence }
    struct Forwarded { caller, called, reason }
    enum ForwardingReason { Unconditional, NoAnswer, Deflection }
    struct Evidence { fields, service, location }
    struct LocationObject { content_id, document }
    type FailoverPolicy = Self::try_new(&["404", "503"][s.within(0..=2_usize)..], s.any()).expect("valid");
    type InheritedFields = {
        let mut fields = Self::default();
        for number in 0..s.within(0..3) {
            fields.push(&format!("X-Case-{number}"), &s.any::<u32>().to_string()).expect("valid");
        }
        fields
    };

    enum Speaker { Peer, Agent, Other }
    enum SpeechEvent { Began { speaker, age }, Ended { speaker, age, length }, AgentLeft }
    struct Conversation { reply_times, longest_wait, peer_talk_time, agent_talk_time, ignored_interruptions, utterances }
    struct Utterance { is_agent, offset, length }
    enum AnsweredBy { Human, MachineStart, MachineEndBeep, MachineEndSilence, MachineEndOther, Fax, Unknown }
    struct RuleHop { time, rule, rule_name, exit, target, next_rule }
    enum RuleExit { Closed, Forward, Key(s.pick(&['0', '*', '#'])), Otherwise, Unanswered, Wait, Callback, Twiml }
    struct ApplicationStep {
        kind: s.pick(&[StepKind::VoiceUrl, StepKind::BotClose, StepKind::Skipped]),
        error: s.maybe(|s| s.pick(&[StepError::Dns, StepError::TooLong])),
        status: status(s),
        line: s.maybe(|s| s.within(1..1_000)),
        duration, method, url, detail, document, document_bytes, element, reason,
    }

    struct AgentDispatch { agent_name, metadata, restart_policy, deployment, attributes }
    struct RoomConfig {
        empty_timeout_s, departure_timeout_s, max_participants, egress, agents, metadata,
        // Only an external LiveKit server reads these, and its rooms never pass between nodes.
        name: Box::default(), min_playout_delay_ms: 0, max_playout_delay_ms: 0, sync_streams: false,
        tags: Attributes::new(),
    }
}
