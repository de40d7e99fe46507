//! Domain types of Tandem: identifiers, numbers, trunks, dispatch rules, revisions.
//!
//! Values are valid by construction, so that no other crate checks them again. `tandem-catalog` decides changes to
//! trunks and rules; `tandem-dispatch` finds the rule for a call. Read [`InboundTrunk`] and [`DispatchRule`] first.

mod account;
mod address;
mod api_key;
mod asserted;
pub mod attribute;
mod blame;
mod call_scope;
mod call_sid;
mod call_status;
mod callback_url;
mod clock;
mod conference;
mod conversation;
mod dial_through;
mod dialtone;
mod end_cause;
mod end_status;
mod erasure;
mod header_rules;
mod hold;
mod id;
mod info_types;
pub mod list_entry;
mod media;
mod number;
mod number_block;
mod number_diff;
mod number_search;
mod numbering;
mod opening_hours;
mod options;
mod other_party;
mod parties;
mod pattern;
mod place;
mod policy;
mod policy_test;
mod profile;
mod project;
mod project_id;
mod project_limits;
mod project_scope;
mod reason;
mod registration;
mod residency;
mod revision;
mod role;
mod room;
mod route;
mod route_set;
mod routing_key;
mod rule;
mod rule_attributes;
mod rule_destination;
mod rule_exit;
mod secret;
mod signing_key;
mod socket_url;
mod speech_limits;
mod split;
mod text;
mod time;
mod timeline;
mod transcript;
mod trunk;
mod url_attribute;
mod usage_limits;
mod vault_key;
mod webhook;
mod written_number;

pub use self::opening_hours::{InvalidHours, OpeningHours};
pub use account::{Account, AccountOptions, AccountSpec};
pub use address::{AllowedAddress, InvalidAddress};
pub use api_key::{ApiKey, ApiKeySpec, KeyLimits, KeyState};
pub use asserted::AssertedAttribute;
pub use attribute::InvalidAttribute;
pub use blame::Blame;
pub use call_scope::{CallScope, Combinations};
pub use call_status::{CallStatus, is_listening, rings_for_caller};
pub use callback_url::CallbackUrl;
pub use clock::AnchoredClock;
pub use conference::{
    CONFERENCE_ROOM_PREFIX, ConferenceEvent, ConferenceEventKind, ConferenceRole, ConferenceState,
    ConferenceStatus,
};
pub use conversation::{Conversation, Speaker, SpeechEvent, Utterance, VoiceRole};
pub use dialtone::Dialtone;
pub use end_cause::{EndCause, Q850Cause};
pub use end_status::end_status;
pub use erasure::Erasure;
pub use header_rules::{HeaderRules, IncludeHeaders};
pub use hold::Hold;
pub use id::{
    AccountId, ApiKeyForm, ApiKeyId, CallId, DispatchId, DispatchRuleId, EventId, IdSuffix,
    InvalidId, JobId, JoinTokenId, ParticipantSid, RoomSid, TrackId, TrunkId, WebhookId, WorkerId,
};
pub use info_types::InfoTypes;
pub use media::{CodecChoice, MediaConfig, MediaEncryption};
pub use number::{InvalidBlock, InvalidNumber, PhoneNumber, international, normalize};
pub use number_block::{NumberBlock, Stem, StemForm, number_keys};
pub use number_diff::{NumberDiff, missing_numbers};
pub use number_search::NumberSearch;
pub use numbering::ReceivedFormat;
pub use numbering::{
    AllowedDestinations, DialledNumber, EmergencyNumbers, InvalidDestination,
    InvalidEmergencyNumber,
};
pub use options::{
    RuleDirection, RuleOptions, TrunkOptions, TrunkOptionsUpdate, international_prefix,
};
pub use other_party::OtherParty;
pub use parties::{MIN_SEARCHED_LEN, PartyNumbers};
pub use pattern::{CallerPattern, InvalidPattern, matches_pattern};
pub use place::{CountryCode, InvalidPlace, Region};
pub use policy::{
    ACCOUNTS_TRUNK, AgentPolicy, AnsweredBy, BranchRole, Fallback, HeaderPolicy, HoursPolicy,
    HttpMethod, InheritedFields, MachineDetection, MachinePolicy, MenuPolicy, MenuPrompt,
    NotInherited, RingPolicy, RingStrategy, RoutingPolicy, StatusEvent, StreamFormat, StreamSides,
    StreamSpec, VoicePolicy, WaitPolicy, attribute_errors, combine_fields,
};
pub use policy_test::{Expectation, PolicyTest};
pub use profile::{
    CallOrigin, DigestOffer, DtmfMethod, Evidence, Forwarded, ForwardingReason, ForwardingStyle,
    IdentityHeader, LocationObject, NumberFormat, Preset, PrivacyStyle, TrunkProfile,
    UnknownChoice,
};
pub use project::{OwnTrunks, Project, ProjectSpec, ProjectState};
pub use project_id::{PoolOwner, ProjectId};
pub use project_limits::{LimitsUpdate, ProjectLimits};
pub use project_scope::ProjectScope;
pub use reason::ReasonCode;
pub use registration::Registration;
pub use residency::Residency;
pub use revision::{Revision, Stamps, Timestamp};
pub use role::{PERSON_PREFIX, Role, UnknownRole};
pub use room::{AgentDispatch, InvalidRoomName, RoomConfig, RoomName};
pub use route::{CountryRoute, CountryRouteSpec, Destination, RoutePolicy};
pub use route_set::{
    FailoverPolicy, InvalidFailoverStatus, PrefixRoute, RouteSet, RouteSetSpec, RouteTarget,
};
pub use routing_key::{ObjectKey, RoutingEvent, RoutingKey};
pub use rule::{
    AgentSplitTarget, DispatchRule, DispatchRuleSpec, RoomOptions, RuleKind, RuleScope,
};
pub use rule_attributes::{RuleAttributes, SealedUrls};
pub use rule_destination::{DestinationKind, RuleDestination};
pub use rule_exit::{RuleExit, RuleHop};
pub use secret::{Pin, PinInput, PinTag, Sealed, SealedPin};
pub use signing_key::SigningKey;
pub use socket_url::{InvalidSocketUrl, SocketUrl};
pub use speech_limits::{ServerAccess, SpeechLimits, SpeechUsage};
pub use split::{InvalidSplit, Share, Split};
pub use text::{Attributes, Headers};
pub use time::{parse_day, parse_time, start_of_day};
pub use timeline::{ApplicationStep, Digits, StepError, StepKind};
pub use transcript::Transcript;
pub use trunk::{
    Auth, CallLimits, InboundTrunk, InboundTrunkSpec, OutboundTrunk, OutboundTrunkSpec,
    SipTransport,
};
pub use url_attribute::UrlAttribute;
pub use usage_limits::{Quota, UsageLimits};
pub use vault_key::{InvalidVaultKeyId, VaultKeyId};
pub use webhook::{
    InvalidUrl, UnknownEvent, Webhook, WebhookEvent, WebhookKey, WebhookSpec, WebhookUrl,
};
