//! Domain types of Tandem: identifiers, numbers, trunks, dispatch rules, revisions.
//!
//! Values are valid by construction, so that no other crate checks them again. `tandem-provisioning` decides changes to
//! trunks and rules; `tandem-dispatch` finds the rule for a call. Read [`InboundTrunk`] and [`DispatchRule`] first.

mod account;
mod address;
mod call_status;
mod dialtone;
mod hold;
mod id;
mod number;
mod numbering;
mod options;
mod pattern;
mod place;
mod policy_test;
mod reason;
mod registration;
mod revision;
mod ring;
mod room;
mod route;
mod rule;
mod secret;
mod text;
mod trunk;
mod usage_limits;
mod wait;
mod webhook;

pub use account::{Account, AccountOptions, AccountSpec};
pub use address::{AllowedAddress, InvalidAddress};
pub use call_status::{CallStatus, SEND_ONLY_ATTRIBUTE, is_listening};
pub use dialtone::Dialtone;
pub use hold::Hold;
pub use id::{
    AccountId, CallId, DispatchId, DispatchRuleId, EventId, IdSuffix, InvalidId, JobId,
    ParticipantSid, RoomSid, TrackId, TrunkId, WebhookId, WorkerId,
};
pub use number::{InvalidNumber, PhoneNumber, international, normalize};
pub use numbering::{AllowedDestinations, DialledNumber, InvalidDestination};
pub use options::{RuleDirection, RuleOptions, TrunkOptions, international_prefix};
pub use pattern::{CallerPattern, InvalidPattern, matches_pattern};
pub use place::{CountryCode, InvalidPlace, Region};
pub use policy_test::{Expectation, PolicyTest};
pub use reason::ReasonCode;
pub use registration::Registration;
pub use revision::{Revision, Timestamp};
pub use ring::{
    ACCOUNTS_TRUNK, BRIDGE_ATTRIBUTE, BranchRole, REFERRER_ATTRIBUTE, RingPolicy, RingStrategy,
};
pub use room::{
    AGENT_DIALLED_ATTRIBUTE, ANNOUNCEMENT_ATTRIBUTE, AgentDispatch, InvalidRoomName,
    RECORDING_ATTRIBUTE, RESERVED_ATTRIBUTES, RoomConfig, RoomName,
};
pub use route::{CountryRoute, CountryRouteSpec, Destination, RoutePolicy};
pub use rule::{DispatchRule, DispatchRuleSpec, RoomOptions, RuleKind, RuleScope};
pub use secret::{Pin, PinInput, PinTag, Sealed, SealedPin};
pub use text::{Attributes, Headers};
pub use trunk::{
    Auth, CallLimits, CodecChoice, HeaderRules, InboundTrunk, InboundTrunkSpec, IncludeHeaders,
    MediaConfig, MediaEncryption, OutboundTrunk, OutboundTrunkSpec, SipTransport, Stamps,
};
pub use usage_limits::{Quota, UsageLimits};
pub use wait::{Fallback, InvalidAttribute, WaitPolicy};
pub use webhook::{
    InvalidUrl, UnknownEvent, Webhook, WebhookEvent, WebhookKey, WebhookSpec, WebhookUrl,
};
