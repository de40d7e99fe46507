use std::sync::Arc;

use tandem_model::{
    CountryRoute, Destination, DispatchRule, DispatchRuleId, EventId, InboundTrunk, OutboundTrunk,
    PolicyTest, Revision, Timestamp, TrunkId, Webhook, WebhookId, WebhookKey,
};

use crate::Actor;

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
    /// A webhook was created.
    WebhookCreated(Arc<Webhook>),
    /// A webhook was changed.
    WebhookUpdated(Arc<Webhook>),
    /// A webhook was deleted.
    WebhookDeleted(WebhookId),
    /// The key pair that signs webhook requests was set.
    WebhookKeySet(Arc<WebhookKey>),
    /// The tests that every change must pass were replaced.
    PolicyTestsSet(Arc<[PolicyTest]>),
}

/// The object that an event creates or changes, in its new state.
enum Object<'a> {
    InboundTrunk(&'a Arc<InboundTrunk>),
    OutboundTrunk(&'a Arc<OutboundTrunk>),
    DispatchRule(&'a Arc<DispatchRule>),
    CountryRoute(&'a Arc<CountryRoute>),
    Webhook(&'a Arc<Webhook>),
}

impl Event {
    /// The inbound trunk that the event creates or changes.
    #[must_use]
    pub fn inbound_trunk(&self) -> Option<&Arc<InboundTrunk>> {
        let Object::InboundTrunk(trunk) = self.object()? else {
            return None;
        };
        Some(trunk)
    }

    /// The outbound trunk that the event creates or changes.
    #[must_use]
    pub fn outbound_trunk(&self) -> Option<&Arc<OutboundTrunk>> {
        let Object::OutboundTrunk(trunk) = self.object()? else {
            return None;
        };
        Some(trunk)
    }

    /// The dispatch rule that the event creates or changes.
    #[must_use]
    pub fn dispatch_rule(&self) -> Option<&Arc<DispatchRule>> {
        let Object::DispatchRule(rule) = self.object()? else {
            return None;
        };
        Some(rule)
    }

    /// The routing table entry that the event creates or changes.
    #[must_use]
    pub fn country_route(&self) -> Option<&Arc<CountryRoute>> {
        let Object::CountryRoute(route) = self.object()? else {
            return None;
        };
        Some(route)
    }

    /// The webhook that the event creates or changes.
    #[must_use]
    pub fn webhook(&self) -> Option<&Arc<Webhook>> {
        let Object::Webhook(webhook) = self.object()? else {
            return None;
        };
        Some(webhook)
    }

    fn object(&self) -> Option<Object<'_>> {
        Some(match self {
            Self::InboundTrunkCreated(trunk) | Self::InboundTrunkUpdated(trunk) => {
                Object::InboundTrunk(trunk)
            }
            Self::OutboundTrunkCreated(trunk) | Self::OutboundTrunkUpdated(trunk) => {
                Object::OutboundTrunk(trunk)
            }
            Self::DispatchRuleCreated(rule) | Self::DispatchRuleUpdated(rule) => {
                Object::DispatchRule(rule)
            }
            Self::CountryRouteSet(route) => Object::CountryRoute(route),
            Self::WebhookCreated(webhook) | Self::WebhookUpdated(webhook) => {
                Object::Webhook(webhook)
            }
            Self::InboundTrunkDeleted(_)
            | Self::OutboundTrunkDeleted(_)
            | Self::DispatchRuleDeleted(_)
            | Self::CountryRouteDeleted(_)
            | Self::WebhookDeleted(_)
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
