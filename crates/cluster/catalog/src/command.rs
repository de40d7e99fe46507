//! Commands and their partial updates.
//!
//! The *options* of a trunk or rule are its settings that LiveKit's API does not have.
//!
//! A *routing rule* is a dispatch rule that is given by its phone numbers. Its trunks are not chosen: they are those
//! that have these numbers.

use std::collections::BTreeMap;

use tandem_model::{
    AccountId, AccountSpec, AllowedAddress, CallerPattern, CountryCode, CountryRouteSpec,
    Destination, DispatchRuleId, DispatchRuleSpec, Headers, InboundTrunkSpec, IncludeHeaders,
    MediaConfig, MediaEncryption, OutboundTrunkSpec, PhoneNumber, PolicyTest, ProjectId, Region,
    RouteSetSpec, RuleDirection, RuleKind, Sealed, SealedPin, SealedUrls, SipTransport, Timestamp,
    TrunkId, TrunkOptionsUpdate, WebhookId, WebhookKey, WebhookSpec,
};

use crate::joining::JoinCommand;
use crate::trust::TrustCommand;
use crate::vault::VaultCommand;
use crate::{AccountUpdate, AuditEntry, Draft, KeyCommand, ListChange, Rollback};
use crate::{Compaction, ProjectCommand, ProjectEdit, TokenRevocation};

/// A requested change, which [`crate::decide`] may refuse.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Command {
    /// Manages projects.
    Project(ProjectCommand),
    /// Adds an inbound trunk.
    CreateInboundTrunk(Box<InboundTrunkSpec>),
    /// Replaces an inbound trunk. A username without a password keeps the stored password. The options are also kept, as
    /// the client may not know them.
    ReplaceInboundTrunk(TrunkId, Box<InboundTrunkSpec>),
    /// Changes the fields that the update sets.
    UpdateInboundTrunk(TrunkId, Box<InboundTrunkUpdate>),
    /// Adds an outbound trunk.
    CreateOutboundTrunk(Box<OutboundTrunkSpec>),
    /// Replaces an outbound trunk. A username without a password keeps the stored password. The options are also kept, as
    /// the client may not know them.
    ReplaceOutboundTrunk(TrunkId, Box<OutboundTrunkSpec>),
    /// Changes the fields that the update sets.
    UpdateOutboundTrunk(TrunkId, Box<OutboundTrunkUpdate>),
    /// Removes a trunk of either kind. Deleting a missing trunk succeeds; one that a route set uses is refused.
    DeleteTrunk(TrunkId),
    /// Adds a route set.
    CreateRouteSet(Box<RouteSetSpec>),
    /// Replaces a route set.
    ReplaceRouteSet(TrunkId, Box<RouteSetSpec>),
    /// Removes a route set that no other object names.
    DeleteRouteSet(TrunkId),
    /// Adds a dispatch rule.
    CreateDispatchRule(Box<DispatchRuleSpec>),
    /// Replaces a dispatch rule. Its options are kept, as the client may not know them.
    ReplaceDispatchRule(DispatchRuleId, Box<DispatchRuleSpec>),
    /// Changes the fields that the update sets.
    UpdateDispatchRule(DispatchRuleId, Box<DispatchRuleUpdate>),
    /// Removes a dispatch rule.
    DeleteDispatchRule(DispatchRuleId),
    /// Sets the regions that calls to a country leave from.
    SetCountryRoute(Destination, Box<CountryRouteSpec>),
    /// Removes a country's entry from the routing table.
    DeleteCountryRoute(Destination),
    /// Adds a routing rule: a dispatch rule for numbers, with the trunks that have these numbers.
    CreateRoutingRule(RuleDirection, Box<RoutingRuleUpdate>),
    /// Changes the fields that the update sets.
    UpdateRoutingRule(DispatchRuleId, Box<RoutingRuleUpdate>),
    /// Removes a number from every trunk.
    DetachNumber(PhoneNumber),
    /// Removes a number from every trunk and rule.
    ReleaseNumber(PhoneNumber),
    /// Replaces the tests that every change must pass.
    SetPolicyTests(Vec<PolicyTest>),
    /// Adds a webhook. The first webhook also sets the signing keys; later keys are ignored.
    CreateWebhook(Box<WebhookSpec>, Option<Box<WebhookKey>>),
    /// Replaces a webhook.
    ReplaceWebhook(WebhookId, Box<WebhookSpec>),
    /// Removes a webhook.
    DeleteWebhook(WebhookId),
    /// Changes a join token or the enrolment of a node.
    Joining(JoinCommand),
    /// A step of a rotation of the vault key.
    Vault(VaultCommand),
    /// Changes the authorities of the nodes' certificates, or the key of a node.
    Trust(Box<TrustCommand>),
    /// Adds an account.
    CreateAccount(Box<AccountSpec>),
    /// Replaces an account. Without a password, the stored one is kept.
    ReplaceAccount(AccountId, Box<AccountSpec>),
    /// Changes the fields that the update sets.
    UpdateAccount(AccountId, Box<AccountUpdate>),
    /// Removes an account.
    DeleteAccount(AccountId),
    /// Records a download or an erasure; never refused.
    Audit(AuditEntry),
    /// Creates, changes or revokes an API key.
    ApiKey(KeyCommand),
    /// Revokes the earlier tokens of a room participant. The time is the present one, if other clocks confirm it. Without
    /// it, no earlier revocation is forgotten.
    RevokeTokens(TokenRevocation, Option<Timestamp>),
    /// Stores and deletes many objects; refused with the first problem that [`crate::plan()`] finds.
    Apply(Box<Draft>),
    /// Restores earlier states of objects.
    Rollback(Rollback),
    /// Drops the history before a cut. A cut that is not after the last one has no effect.
    CompactHistory(Box<Compaction>),
    /// Several commands in order: all are accepted, or none.
    All(Vec<Command>),
    /// Changes several projects in one revision.
    Transaction(Box<Transaction>),
}

/// A change of the default project's objects, of projects, and of their objects. Only the final state must be free of
/// conflicts between projects, so a number can move from one to another.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Transaction {
    /// The command in the default project.
    pub own: Command,
    /// The changes of projects' settings, which may lend the trunks that `own` creates.
    pub projects: BTreeMap<ProjectId, ProjectEdit>,
    /// A draft or a rollback for other projects. It is decided with the project's new settings.
    pub parts: BTreeMap<ProjectId, Command>,
}

impl Transaction {
    /// Only [`Self::own`] if there is nothing else. Any project may then submit the command.
    #[must_use]
    pub fn into_command(self) -> Command {
        if self.projects.is_empty() && self.parts.is_empty() {
            return self.own;
        }
        Command::Transaction(Box::new(self))
    }
}

/// A partial change of an inbound trunk; `None` keeps the field.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct InboundTrunkUpdate {
    /// Called numbers.
    pub numbers: Option<ListChange<PhoneNumber>>,
    /// The source addresses that the trunk accepts.
    pub allowed_addresses: Option<ListChange<AllowedAddress>>,
    /// Calling numbers.
    pub allowed_numbers: Option<ListChange<PhoneNumber>>,
    /// Digest username; empty removes the credentials.
    pub auth_username: Option<Box<str>>,
    /// Digest password; `Some(None)` removes it.
    pub auth_password: Option<Option<Sealed>>,
    /// Digest realm.
    pub auth_realm: Option<Box<str>>,
    /// The status for a call that rings until its timeout; `Some(None)` restores the default.
    pub ringing_timeout_status: Option<Option<u16>>,
    /// A label for people.
    pub name: Option<Box<str>>,
    /// Free text for programs.
    pub metadata: Option<Box<str>>,
    /// The deprecated field for `media.encryption`.
    pub media_encryption: Option<MediaEncryption>,
    /// Replaces all media settings.
    pub media: Option<MediaConfig>,
    /// Requests noise suppression.
    pub krisp_enabled: Option<bool>,
    /// The regions that the trunk's calls never leave.
    pub regions: Option<ListChange<Region>>,
    /// Settings that LiveKit's API does not have.
    pub options: TrunkOptionsUpdate,
}

/// A partial change of an outbound trunk; `None` keeps the field.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct OutboundTrunkUpdate {
    /// Host or IP address.
    pub address: Option<Box<str>>,
    /// Transport.
    pub transport: Option<SipTransport>,
    /// Calling numbers to present.
    pub numbers: Option<ListChange<PhoneNumber>>,
    /// Digest username; empty removes the credentials.
    pub auth_username: Option<Box<str>>,
    /// Digest password; `Some(None)` removes it.
    pub auth_password: Option<Option<Sealed>>,
    /// A label for people.
    pub name: Option<Box<str>>,
    /// Free text for programs.
    pub metadata: Option<Box<str>>,
    /// The deprecated field for `media.encryption`.
    pub media_encryption: Option<MediaEncryption>,
    /// The country of the trunk's calls; `Some(None)` removes it.
    pub destination_country: Option<Option<CountryCode>>,
    /// The host in `From`.
    pub from_host: Option<Box<str>>,
    /// Replaces all media settings.
    pub media: Option<MediaConfig>,
    /// Settings that LiveKit's API does not have.
    pub options: TrunkOptionsUpdate,
}

/// A partial change of a dispatch rule; `None` keeps the field.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct DispatchRuleUpdate {
    /// Trunks.
    pub trunk_ids: Option<ListChange<TrunkId>>,
    /// Called numbers.
    pub numbers: Option<ListChange<PhoneNumber>>,
    /// Calling numbers.
    pub inbound_numbers: Option<ListChange<PhoneNumber>>,
    /// The names of the agents that every call gets.
    pub agents: Option<ListChange<String>>,
    /// Decides between equally specific rules.
    pub priority: Option<u16>,
    /// Replaces the kind and the PIN together.
    pub rule: Option<(RuleKind, Option<SealedPin>)>,
    /// A label for people.
    pub name: Option<Box<str>>,
    /// Copied to the participant's metadata.
    pub metadata: Option<Box<str>>,
    /// Merged by key; an empty value removes the key.
    pub attributes: BTreeMap<Box<str>, Box<str>>,
    /// The deprecated field for `media.encryption`.
    pub media_encryption: Option<MediaEncryption>,
    /// Replaces all media settings.
    pub media: Option<MediaConfig>,
    /// The regions that the rule's calls never leave.
    pub regions: Option<ListChange<Region>>,
    /// The complete values of the URLs in `attributes`.
    pub sealed_urls: SealedUrls,
}

/// A partial change of a routing rule; `None` keeps the field.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RoutingRuleUpdate {
    /// A label for people.
    pub name: Option<Box<str>>,
    /// The numbers of the rule; with an empty list, the rule matches no call.
    pub numbers: Option<Vec<PhoneNumber>>,
    /// Replaces the kind and the PIN together.
    pub room: Option<(RuleKind, Option<SealedPin>)>,
    /// The agent to dispatch to the room; `Some(None)` removes it.
    pub agent: Option<Option<Box<str>>>,
    /// Passed to the agent's job.
    pub agent_metadata: Option<Box<str>>,
    /// Headers that are copied to attributes without a mapping.
    pub include_headers: Option<IncludeHeaders>,
    /// Sent with outgoing calls.
    pub headers: Option<Headers>,
    /// Header names to attribute names, for incoming calls.
    pub headers_to_attributes: Option<Headers>,
    /// Callers that the rule matches; empty matches every caller.
    pub allowed_callers: Option<Vec<CallerPattern>>,
    /// Source addresses that the rule matches; empty matches every source.
    pub allowed_addresses: Option<Vec<AllowedAddress>>,
    /// Labels for people.
    pub tags: Option<Vec<Box<str>>>,
    /// Among equally specific rules, the one with the highest priority wins.
    pub priority: Option<u16>,
    /// Settings that are on or off.
    pub switches: RuleSwitches,
    /// The API key that calls are accounted to; by default the key that creates the rule.
    pub api_key: Option<Box<str>>,
}

/// Settings of a routing rule that are on or off; `None` keeps the setting.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RuleSwitches {
    /// Requests a recording.
    pub recording: Option<bool>,
    /// Requests DTMF events.
    pub dtmf: Option<bool>,
    /// Requests noise suppression.
    pub noise_suppression: Option<bool>,
    /// Hides the caller's number from the room.
    pub hide_phone_number: Option<bool>,
}
