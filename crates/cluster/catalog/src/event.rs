//! The events that the log records, and the envelope that groups those of one revision.
//!
//! An *object* is a trunk, route set, dispatch rule, country route, webhook or account. The other events concern the
//! cluster as a whole, such as its keys and certificates.

use std::collections::BTreeSet;
use std::sync::Arc;

use tandem_model::{
    Account, AccountId, CountryRoute, Destination, DispatchRule, DispatchRuleId, EventId,
    InboundTrunk, OutboundTrunk, PolicyTest, Project, ProjectId, Revision, RouteSet, Timestamp,
    TrunkId, Webhook, WebhookId, WebhookKey,
};

use crate::TokensRevoked;
use crate::joining::JoinEvent;
use crate::trust::TrustEvent;
use crate::vault::{Rotation, VaultEvent};
use crate::{Actor, AuditEntry, Compaction, GuardEvent, KeyEvent, Object, ObjectId};

/// A change of the catalog. An event contains the complete new object, so that applying it needs no history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Event {
    /// An inbound trunk was created.
    InboundTrunkCreated(Arc<InboundTrunk>),
    /// An inbound trunk was changed.
    InboundTrunkUpdated(Arc<InboundTrunk>),
    /// An inbound trunk was deleted; rules that name it are kept.
    InboundTrunkDeleted(TrunkId),
    /// An outbound trunk was created.
    OutboundTrunkCreated(Arc<OutboundTrunk>),
    /// An outbound trunk was changed.
    OutboundTrunkUpdated(Arc<OutboundTrunk>),
    /// An outbound trunk was deleted.
    OutboundTrunkDeleted(TrunkId),
    /// A route set was created.
    RouteSetCreated(Arc<RouteSet>),
    /// A route set was changed.
    RouteSetUpdated(Arc<RouteSet>),
    /// A route set was deleted.
    RouteSetDeleted(TrunkId),
    /// A dispatch rule was created.
    DispatchRuleCreated(Arc<DispatchRule>),
    /// A dispatch rule was changed.
    DispatchRuleUpdated(Arc<DispatchRule>),
    /// A dispatch rule was deleted.
    DispatchRuleDeleted(DispatchRuleId),
    /// The regions for calls to a country were set.
    CountryRouteSet(Arc<CountryRoute>),
    /// A country's entry was removed from the routing table.
    CountryRouteDeleted(Destination),
    /// The authorities of the nodes' certificates, or the key of a node, were changed.
    Trust(TrustEvent),
    /// A webhook was created.
    WebhookCreated(Arc<Webhook>),
    /// A webhook was changed.
    WebhookUpdated(Arc<Webhook>),
    /// A webhook was deleted.
    WebhookDeleted(WebhookId),
    /// A join token or the enrolment of a node has changed.
    Joining(JoinEvent),
    /// The key pair that signs webhook requests was set.
    WebhookKeySet(Arc<WebhookKey>),
    /// The vault key was replaced, or secrets were sealed again.
    Vault(Box<VaultEvent>),
    /// The tests that every change must pass were replaced.
    PolicyTestsSet(Arc<[PolicyTest]>),
    /// An account was created.
    AccountCreated(Arc<Account>),
    /// An account was changed.
    AccountUpdated(Arc<Account>),
    /// An account was deleted; rules that name it are kept.
    AccountDeleted(AccountId),
    /// Data was downloaded or erased.
    Audited(AuditEntry),
    /// An API key was created, changed or revoked.
    ApiKey(KeyEvent),
    /// The tokens of a room participant were revoked.
    TokensRevoked(Box<TokensRevoked>),
    /// The operator has changed a project, or the rules for all projects.
    Project(ProjectEvent),
    /// The history before a cut was dropped.
    HistoryCompacted(Box<Compaction>),
    /// A guard has started or ended. It is the last event of its envelope.
    Guard(Box<GuardEvent>),
    /// An event of a [`Transaction`](crate::Transaction) in another project than the actor's. Methods such as
    /// [`Self::object`] do not look inside, so that no code takes it for a change of the actor's own objects.
    InProject(ProjectId, Box<Self>),
}

/// The object that an event creates or changes, in its new state.
enum ObjectRef<'a> {
    InboundTrunk(&'a Arc<InboundTrunk>),
    OutboundTrunk(&'a Arc<OutboundTrunk>),
    RouteSet(&'a Arc<RouteSet>),
    DispatchRule(&'a Arc<DispatchRule>),
    CountryRoute(&'a Arc<CountryRoute>),
    Webhook(&'a Arc<Webhook>),
    Account(&'a Arc<Account>),
}

/// A change that only the operator makes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ProjectEvent {
    /// A project was created or changed.
    Set(Arc<Project>),
    /// Whether projects may list only the numbers that are reserved for them.
    ReservationsRequired(bool),
}

impl Event {
    /// The event that creates an object.
    #[must_use]
    pub fn created(object: Object) -> Self {
        match object {
            Object::InboundTrunk(trunk) => Self::InboundTrunkCreated(trunk),
            Object::OutboundTrunk(trunk) => Self::OutboundTrunkCreated(trunk),
            Object::RouteSet(set) => Self::RouteSetCreated(set),
            Object::DispatchRule(rule) => Self::DispatchRuleCreated(rule),
            Object::CountryRoute(route) => Self::CountryRouteSet(route),
            Object::Webhook(webhook) => Self::WebhookCreated(webhook),
            Object::Account(account) => Self::AccountCreated(account),
        }
    }

    /// The event that replaces an object.
    #[must_use]
    pub fn updated(object: Object) -> Self {
        match object {
            Object::InboundTrunk(trunk) => Self::InboundTrunkUpdated(trunk),
            Object::OutboundTrunk(trunk) => Self::OutboundTrunkUpdated(trunk),
            Object::RouteSet(set) => Self::RouteSetUpdated(set),
            Object::DispatchRule(rule) => Self::DispatchRuleUpdated(rule),
            Object::CountryRoute(route) => Self::CountryRouteSet(route),
            Object::Webhook(webhook) => Self::WebhookUpdated(webhook),
            Object::Account(account) => Self::AccountUpdated(account),
        }
    }

    pub(crate) fn deleted(id: ObjectId) -> Self {
        match id {
            ObjectId::InboundTrunk(id) => Self::InboundTrunkDeleted(id),
            ObjectId::OutboundTrunk(id) => Self::OutboundTrunkDeleted(id),
            ObjectId::RouteSet(id) => Self::RouteSetDeleted(id),
            ObjectId::DispatchRule(id) => Self::DispatchRuleDeleted(id),
            ObjectId::CountryRoute(destination) => Self::CountryRouteDeleted(destination),
            ObjectId::Webhook(id) => Self::WebhookDeleted(id),
            ObjectId::Account(id) => Self::AccountDeleted(id),
        }
    }

    /// The project that the event belongs to, and the event as that project sees it.
    #[must_use]
    pub fn located(&self, actor: ProjectId) -> (ProjectId, &Self) {
        let Self::InProject(project, event) = self else {
            return (actor, self);
        };
        (*project, event)
    }

    /// The event as its own project sees it.
    #[must_use]
    pub fn into_local(self) -> Self {
        let Self::InProject(_, event) = self else {
            return self;
        };
        *event
    }

    /// The project that the event creates or changes, with its new settings.
    #[must_use]
    pub fn project(&self) -> Option<&Arc<Project>> {
        let Self::Project(ProjectEvent::Set(project)) = self else {
            return None;
        };
        Some(project)
    }

    /// The inbound trunk that the event creates or changes.
    #[must_use]
    pub fn inbound_trunk(&self) -> Option<&Arc<InboundTrunk>> {
        let ObjectRef::InboundTrunk(trunk) = self.object_ref()? else {
            return None;
        };
        Some(trunk)
    }

    /// The outbound trunk that the event creates or changes.
    #[must_use]
    pub fn outbound_trunk(&self) -> Option<&Arc<OutboundTrunk>> {
        let ObjectRef::OutboundTrunk(trunk) = self.object_ref()? else {
            return None;
        };
        Some(trunk)
    }

    /// The route set that the event creates or changes.
    #[must_use]
    pub fn route_set(&self) -> Option<&Arc<RouteSet>> {
        let ObjectRef::RouteSet(set) = self.object_ref()? else {
            return None;
        };
        Some(set)
    }

    /// The dispatch rule that the event creates or changes.
    #[must_use]
    pub fn dispatch_rule(&self) -> Option<&Arc<DispatchRule>> {
        let ObjectRef::DispatchRule(rule) = self.object_ref()? else {
            return None;
        };
        Some(rule)
    }

    /// The routing table entry that the event creates or changes.
    #[must_use]
    pub fn country_route(&self) -> Option<&Arc<CountryRoute>> {
        let ObjectRef::CountryRoute(route) = self.object_ref()? else {
            return None;
        };
        Some(route)
    }

    /// The webhook that the event creates or changes.
    #[must_use]
    pub fn webhook(&self) -> Option<&Arc<Webhook>> {
        let ObjectRef::Webhook(webhook) = self.object_ref()? else {
            return None;
        };
        Some(webhook)
    }

    /// The rotation of the vault key that the event begins.
    #[must_use]
    pub fn rotation(&self) -> Option<&Rotation> {
        let Self::Vault(event) = self else {
            return None;
        };
        match &**event {
            VaultEvent::KeyRotated { rotation, .. } => Some(rotation),
            VaultEvent::SecretsResealed { .. } => None,
        }
    }

    /// The account that the event creates or changes.
    #[must_use]
    pub fn account(&self) -> Option<&Arc<Account>> {
        let ObjectRef::Account(account) = self.object_ref()? else {
            return None;
        };
        Some(account)
    }

    /// The object that the event creates or changes, in its new state.
    #[must_use]
    pub fn object(&self) -> Option<Object> {
        Some(match self.object_ref()? {
            ObjectRef::InboundTrunk(trunk) => Object::InboundTrunk(Arc::clone(trunk)),
            ObjectRef::OutboundTrunk(trunk) => Object::OutboundTrunk(Arc::clone(trunk)),
            ObjectRef::RouteSet(set) => Object::RouteSet(Arc::clone(set)),
            ObjectRef::DispatchRule(rule) => Object::DispatchRule(Arc::clone(rule)),
            ObjectRef::CountryRoute(route) => Object::CountryRoute(Arc::clone(route)),
            ObjectRef::Webhook(webhook) => Object::Webhook(Arc::clone(webhook)),
            ObjectRef::Account(account) => Object::Account(Arc::clone(account)),
        })
    }

    /// The object that the event creates, changes or deletes; `None` for a setting of the whole cluster.
    #[must_use]
    pub fn object_id(&self) -> Option<ObjectId> {
        Some(match (self, self.object()) {
            (Self::InboundTrunkDeleted(id), _) => ObjectId::InboundTrunk(id.clone()),
            (Self::OutboundTrunkDeleted(id), _) => ObjectId::OutboundTrunk(id.clone()),
            (Self::RouteSetDeleted(id), _) => ObjectId::RouteSet(id.clone()),
            (Self::DispatchRuleDeleted(id), _) => ObjectId::DispatchRule(id.clone()),
            (Self::CountryRouteDeleted(destination), _) => ObjectId::CountryRoute(*destination),
            (Self::WebhookDeleted(id), _) => ObjectId::Webhook(id.clone()),
            (Self::AccountDeleted(id), _) => ObjectId::Account(id.clone()),
            (_, object) => object?.id(),
        })
    }

    /// Whether the event changes the settings of the cluster, in whichever project it was decided.
    pub(crate) fn is_of_cluster(&self) -> bool {
        self.object_id().is_none()
            && !matches!(
                self,
                Self::WebhookKeySet(_) | Self::PolicyTestsSet(_) | Self::Guard(_)
            )
    }

    fn object_ref(&self) -> Option<ObjectRef<'_>> {
        Some(match self {
            Self::InboundTrunkCreated(trunk) | Self::InboundTrunkUpdated(trunk) => {
                ObjectRef::InboundTrunk(trunk)
            }
            Self::OutboundTrunkCreated(trunk) | Self::OutboundTrunkUpdated(trunk) => {
                ObjectRef::OutboundTrunk(trunk)
            }
            Self::RouteSetCreated(set) | Self::RouteSetUpdated(set) => ObjectRef::RouteSet(set),
            Self::DispatchRuleCreated(rule) | Self::DispatchRuleUpdated(rule) => {
                ObjectRef::DispatchRule(rule)
            }
            Self::CountryRouteSet(route) => ObjectRef::CountryRoute(route),
            Self::WebhookCreated(webhook) | Self::WebhookUpdated(webhook) => {
                ObjectRef::Webhook(webhook)
            }
            Self::AccountCreated(account) | Self::AccountUpdated(account) => {
                ObjectRef::Account(account)
            }
            Self::InboundTrunkDeleted(_)
            | Self::OutboundTrunkDeleted(_)
            | Self::RouteSetDeleted(_)
            | Self::DispatchRuleDeleted(_)
            | Self::CountryRouteDeleted(_)
            | Self::Trust(_)
            | Self::WebhookDeleted(_)
            | Self::Joining(_)
            | Self::Vault(_)
            | Self::AccountDeleted(_)
            | Self::Audited(_)
            | Self::TokensRevoked(_)
            | Self::HistoryCompacted(_)
            | Self::Guard(_)
            | Self::Project(_)
            | Self::InProject(..)
            | Self::ApiKey(_)
            | Self::PolicyTestsSet(_)
            | Self::WebhookKeySet(_) => return None,
        })
    }
}

/// The events of one decision. All of them are recorded under one [`Revision`], or none.
///
/// An envelope without events changes nothing and is not recorded.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Envelope {
    /// Identifies the envelope; set by the deciding node.
    pub event_id: EventId,
    /// The requester.
    pub actor: Actor,
    /// When the command was decided.
    pub recorded_at: Timestamp,
    /// The requester's reason for the change; may be empty.
    pub comment: Box<str>,
    /// The revision that the requester expected, if given.
    pub expected_revision: Option<Revision>,
    /// The changes, in order.
    pub events: Vec<Event>,
}

impl Envelope {
    /// The projects other than the actor's whose objects the envelope changes.
    #[must_use]
    pub fn other_projects(&self) -> BTreeSet<ProjectId> {
        let actor = self.actor.project;
        self.events
            .iter()
            .map(|event| event.located(actor).0)
            .filter(|project| *project != actor)
            .collect()
    }

    /// The envelope as one project may see it: with only its own events. The comment may speak of other projects, so only
    /// the actor's project gets it.
    #[must_use]
    pub fn part(&self, project: ProjectId) -> Self {
        let actor = self.actor.project;
        let events = self
            .events
            .iter()
            .map(|event| event.located(actor))
            .filter(|(owner, _)| *owner == project)
            .map(|(_, event)| event.clone());
        let comment = if project == actor { &*self.comment } else { "" };
        Self {
            event_id: self.event_id.clone(),
            actor: Actor {
                project,
                ..self.actor.clone()
            },
            recorded_at: self.recorded_at,
            comment: comment.into(),
            expected_revision: self.expected_revision,
            events: events.collect(),
        }
    }

    /// The audit entry, if the envelope has one. It then has no other event.
    #[must_use]
    pub fn audit_entry(&self) -> Option<&AuditEntry> {
        let [Event::Audited(entry)] = &self.events[..] else {
            return None;
        };
        Some(entry)
    }

    /// The start or the end of a guard, if the envelope has one.
    #[must_use]
    pub fn guard_event(&self) -> Option<&GuardEvent> {
        let Event::Guard(event) = self.events.last()? else {
            return None;
        };
        Some(event)
    }

    /// Whether the envelope only has audit entries, revoked tokens, compactions, the end of a guard, records of joins and certificates, or steps of a rotation of the
    /// vault key. The cluster writes those by itself at any time, and they change no setting, so they do not invalidate
    /// the revision that a client expects.
    #[must_use]
    pub fn is_bookkeeping(&self) -> bool {
        self.events.iter().all(|event| {
            matches!(
                event,
                Event::Audited(_)
                    | Event::TokensRevoked(_)
                    | Event::HistoryCompacted(_)
                    | Event::Guard(_)
                    | Event::Joining(_)
                    | Event::Trust(_)
                    | Event::Vault(_)
            )
        })
    }
}
