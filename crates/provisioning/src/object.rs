use std::fmt;
use std::sync::Arc;

use tandem_model::{
    Account, AccountId, CountryRoute, Destination, DispatchRule, DispatchRuleId, InboundTrunk,
    OutboundTrunk, Stamps, TrunkId, Webhook, WebhookId,
};

use crate::{Catalog, Event};

/// An object of the catalog, of any kind. Clones share the settings.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Object {
    /// A trunk that accepts calls.
    InboundTrunk(Arc<InboundTrunk>),
    /// A trunk that places calls.
    OutboundTrunk(Arc<OutboundTrunk>),
    /// A rule of either direction.
    DispatchRule(Arc<DispatchRule>),
    /// The regions for calls to a country.
    CountryRoute(Arc<CountryRoute>),
    /// An endpoint for call events.
    Webhook(Arc<Webhook>),
    /// The credentials and settings of phones.
    Account(Arc<Account>),
}

/// The kind and the id of an [`Object`]. Trunks sort before the rules that name them.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum ObjectId {
    /// Names an inbound trunk.
    InboundTrunk(TrunkId),
    /// Names an outbound trunk.
    OutboundTrunk(TrunkId),
    /// Names a dispatch rule.
    DispatchRule(DispatchRuleId),
    /// Names a country route.
    CountryRoute(Destination),
    /// Names a webhook.
    Webhook(WebhookId),
    /// Names an account.
    Account(AccountId),
}

impl Object {
    /// The key in the catalog.
    #[must_use]
    pub fn id(&self) -> ObjectId {
        match self {
            Self::InboundTrunk(trunk) => ObjectId::InboundTrunk(trunk.id.clone()),
            Self::OutboundTrunk(trunk) => ObjectId::OutboundTrunk(trunk.id.clone()),
            Self::DispatchRule(rule) => ObjectId::DispatchRule(rule.id.clone()),
            Self::CountryRoute(route) => ObjectId::CountryRoute(route.destination),
            Self::Webhook(webhook) => ObjectId::Webhook(webhook.id.clone()),
            Self::Account(account) => ObjectId::Account(account.id.clone()),
        }
    }

    /// The label for people, or an account's user; empty for routes and webhooks, which have none.
    #[must_use]
    pub fn name(&self) -> &str {
        match self {
            Self::InboundTrunk(trunk) => &trunk.spec.name,
            Self::OutboundTrunk(trunk) => &trunk.spec.name,
            Self::DispatchRule(rule) => &rule.spec.name,
            Self::Account(account) => &account.spec.user,
            Self::CountryRoute(_) | Self::Webhook(_) => "",
        }
    }

    /// `None` for other kinds of objects.
    #[must_use]
    pub fn as_account(&self) -> Option<&Account> {
        let Self::Account(account) = self else {
            return None;
        };
        Some(account)
    }

    /// Compares all but ids and times. Secrets are compared as ciphertext.
    #[must_use]
    pub fn same_settings(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::InboundTrunk(one), Self::InboundTrunk(other)) => one.spec == other.spec,
            (Self::OutboundTrunk(one), Self::OutboundTrunk(other)) => one.spec == other.spec,
            (Self::DispatchRule(one), Self::DispatchRule(other)) => one.spec == other.spec,
            (Self::CountryRoute(one), Self::CountryRoute(other)) => one.spec == other.spec,
            (Self::Webhook(one), Self::Webhook(other)) => one.spec == other.spec,
            (Self::Account(one), Self::Account(other)) => one.spec == other.spec,
            _ => false,
        }
    }

    pub(crate) fn stamps(&self) -> Stamps {
        match self {
            Self::InboundTrunk(trunk) => trunk.stamps,
            Self::OutboundTrunk(trunk) => trunk.stamps,
            Self::DispatchRule(rule) => rule.stamps,
            Self::CountryRoute(route) => route.stamps,
            Self::Webhook(webhook) => webhook.stamps,
            Self::Account(account) => account.stamps,
        }
    }

    pub(crate) fn with_stamps(mut self, stamps: Stamps) -> Self {
        match &mut self {
            Self::InboundTrunk(trunk) => Arc::make_mut(trunk).stamps = stamps,
            Self::OutboundTrunk(trunk) => Arc::make_mut(trunk).stamps = stamps,
            Self::DispatchRule(rule) => Arc::make_mut(rule).stamps = stamps,
            Self::CountryRoute(route) => Arc::make_mut(route).stamps = stamps,
            Self::Webhook(webhook) => Arc::make_mut(webhook).stamps = stamps,
            Self::Account(account) => Arc::make_mut(account).stamps = stamps,
        }
        self
    }

    /// The event that creates this object.
    #[must_use]
    pub fn created(self) -> Event {
        match self {
            Self::InboundTrunk(trunk) => Event::InboundTrunkCreated(trunk),
            Self::OutboundTrunk(trunk) => Event::OutboundTrunkCreated(trunk),
            Self::DispatchRule(rule) => Event::DispatchRuleCreated(rule),
            Self::CountryRoute(route) => Event::CountryRouteSet(route),
            Self::Webhook(webhook) => Event::WebhookCreated(webhook),
            Self::Account(account) => Event::AccountCreated(account),
        }
    }

    pub(crate) fn updated(self) -> Event {
        match self {
            Self::InboundTrunk(trunk) => Event::InboundTrunkUpdated(trunk),
            Self::OutboundTrunk(trunk) => Event::OutboundTrunkUpdated(trunk),
            Self::DispatchRule(rule) => Event::DispatchRuleUpdated(rule),
            Self::CountryRoute(route) => Event::CountryRouteSet(route),
            Self::Webhook(webhook) => Event::WebhookUpdated(webhook),
            Self::Account(account) => Event::AccountUpdated(account),
        }
    }
}

impl ObjectId {
    /// The kind's name in the API, such as `inbound_trunk`.
    #[must_use]
    pub fn kind(&self) -> &'static str {
        match self {
            Self::InboundTrunk(_) => "inbound_trunk",
            Self::OutboundTrunk(_) => "outbound_trunk",
            Self::DispatchRule(_) => "dispatch_rule",
            Self::CountryRoute(_) => "country_route",
            Self::Webhook(_) => "webhook",
            Self::Account(_) => "account",
        }
    }

    /// The id without its kind. For a route, the country's code or `default`.
    #[must_use]
    pub fn as_str(&self) -> &str {
        match self {
            Self::InboundTrunk(id) | Self::OutboundTrunk(id) => id.as_str(),
            Self::DispatchRule(id) => id.as_str(),
            Self::CountryRoute(destination) => destination.as_str(),
            Self::Webhook(id) => id.as_str(),
            Self::Account(id) => id.as_str(),
        }
    }

    pub(crate) fn deleted(self) -> Event {
        match self {
            Self::InboundTrunk(id) => Event::InboundTrunkDeleted(id),
            Self::OutboundTrunk(id) => Event::OutboundTrunkDeleted(id),
            Self::DispatchRule(id) => Event::DispatchRuleDeleted(id),
            Self::CountryRoute(destination) => Event::CountryRouteDeleted(destination),
            Self::Webhook(id) => Event::WebhookDeleted(id),
            Self::Account(id) => Event::AccountDeleted(id),
        }
    }
}

impl fmt::Display for ObjectId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.kind(), self.as_str())
    }
}

impl Catalog {
    /// The object of this kind and id.
    #[must_use]
    pub fn object(&self, id: &ObjectId) -> Option<Object> {
        Some(match id {
            ObjectId::InboundTrunk(id) => Object::InboundTrunk(self.inbound_trunk(id)?.clone()),
            ObjectId::OutboundTrunk(id) => Object::OutboundTrunk(self.outbound_trunk(id)?.clone()),
            ObjectId::DispatchRule(id) => Object::DispatchRule(self.dispatch_rule(id)?.clone()),
            ObjectId::CountryRoute(id) => Object::CountryRoute(self.country_route(*id)?.clone()),
            ObjectId::Webhook(id) => Object::Webhook(self.webhook(id)?.clone()),
            ObjectId::Account(id) => Object::Account(self.accounts().by_id(id.as_str())?.clone()),
        })
    }

    /// All objects by ascending [`ObjectId`].
    pub fn objects(&self) -> impl Iterator<Item = Object> {
        let inbound = self.inbound_trunks().cloned().map(Object::InboundTrunk);
        inbound
            .chain(self.outbound_trunks().cloned().map(Object::OutboundTrunk))
            .chain(self.dispatch_rules().cloned().map(Object::DispatchRule))
            .chain(self.country_routes().cloned().map(Object::CountryRoute))
            .chain(self.webhooks().cloned().map(Object::Webhook))
            .chain(self.accounts().iter().cloned().map(Object::Account))
    }
}
