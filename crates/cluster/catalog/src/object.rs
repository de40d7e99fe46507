//! One type for all settings that have an id and can be exported, applied from a file and rolled back: the *objects* of
//! the catalog.

use std::borrow::Cow;
use std::collections::HashSet;
use std::fmt;
use std::sync::Arc;

use tandem_model::{
    Account, AccountId, CountryRoute, Destination, DispatchRule, DispatchRuleId, Fallback,
    InboundTrunk, OutboundTrunk, PhoneNumber, RouteSet, Stamps, Timestamp, TrunkId, TrunkOptions,
    Webhook, WebhookId, attribute,
};

/// An object of the catalog, of any kind. Clones share the settings.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Object {
    /// A trunk that accepts calls.
    InboundTrunk(Arc<InboundTrunk>),
    /// A trunk that places calls.
    OutboundTrunk(Arc<OutboundTrunk>),
    /// A choice between outbound trunks.
    RouteSet(Arc<RouteSet>),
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
    /// Names a route set.
    RouteSet(TrunkId),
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
            Self::RouteSet(set) => ObjectId::RouteSet(set.id.clone()),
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
            Self::RouteSet(set) => &set.spec.name,
            Self::DispatchRule(rule) => &rule.spec.name,
            Self::Account(account) => &account.spec.user,
            Self::CountryRoute(_) | Self::Webhook(_) => "",
        }
    }

    /// The text by which commands and files know the object: its [name](Self::name), or a webhook's URL without tokens.
    #[must_use]
    pub fn label(&self) -> Cow<'_, str> {
        if let Self::Webhook(webhook) = self {
            return webhook.spec.url.without_tokens().as_str().to_owned().into();
        }
        self.name().into()
    }

    /// The list of numbers of a trunk or rule; empty for other kinds.
    #[must_use]
    pub fn numbers(&self) -> &[PhoneNumber] {
        match self {
            Self::InboundTrunk(trunk) => &trunk.spec.numbers,
            Self::OutboundTrunk(trunk) => &trunk.spec.numbers,
            Self::DispatchRule(rule) => &rule.spec.scope.numbers,
            Self::RouteSet(_) | Self::CountryRoute(_) | Self::Webhook(_) | Self::Account(_) => &[],
        }
    }

    /// `None` for other kinds of objects.
    #[must_use]
    pub fn into_rule(self) -> Option<Arc<DispatchRule>> {
        let Self::DispatchRule(rule) = self else {
            return None;
        };
        Some(rule)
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
            (Self::RouteSet(one), Self::RouteSet(other)) => one.spec == other.spec,
            (Self::DispatchRule(one), Self::DispatchRule(other)) => one.spec == other.spec,
            (Self::CountryRoute(one), Self::CountryRoute(other)) => one.spec == other.spec,
            (Self::Webhook(one), Self::Webhook(other)) => one.spec == other.spec,
            (Self::Account(one), Self::Account(other)) => one.spec == other.spec,
            _ => false,
        }
    }

    /// The ids of the outbound trunks and route sets over which the object's calls leave.
    #[must_use]
    pub fn outbound_references(&self) -> Vec<&str> {
        let id = match self {
            Self::RouteSet(set) => return set.spec.target_ids().map(TrunkId::as_str).collect(),
            Self::DispatchRule(rule) => {
                return rule
                    .spec
                    .attributes
                    .iter()
                    .filter(|(name, _)| attribute::names_trunk(name))
                    .map(|(_, id)| &**id)
                    .collect();
            }
            Self::InboundTrunk(trunk) => refer_trunk(trunk.spec.options.as_deref()),
            Self::OutboundTrunk(trunk) => refer_trunk(trunk.spec.options.as_deref()),
            Self::Account(account) => account.spec.options().outbound_trunk.as_ref(),
            Self::CountryRoute(_) | Self::Webhook(_) => None,
        };
        id.into_iter().map(TrunkId::as_str).collect()
    }

    /// The times of the creation and of the last change.
    #[must_use]
    pub fn stamps(&self) -> Stamps {
        match self {
            Self::InboundTrunk(trunk) => trunk.stamps,
            Self::OutboundTrunk(trunk) => trunk.stamps,
            Self::RouteSet(set) => set.stamps,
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
            Self::RouteSet(set) => Arc::make_mut(set).stamps = stamps,
            Self::DispatchRule(rule) => Arc::make_mut(rule).stamps = stamps,
            Self::CountryRoute(route) => Arc::make_mut(route).stamps = stamps,
            Self::Webhook(webhook) => Arc::make_mut(webhook).stamps = stamps,
            Self::Account(account) => Arc::make_mut(account).stamps = stamps,
        }
        self
    }
}

impl ObjectId {
    /// Whether no other project can have an object with this id. Country routes are named after their countries.
    pub(crate) fn is_unique_in_cluster(&self) -> bool {
        !matches!(self, Self::CountryRoute(_))
    }

    /// The kind's name in the API, such as `inbound_trunk`.
    #[must_use]
    pub fn kind(&self) -> &'static str {
        match self {
            Self::InboundTrunk(_) => "inbound_trunk",
            Self::OutboundTrunk(_) => "outbound_trunk",
            Self::RouteSet(_) => "route_set",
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
            Self::InboundTrunk(id) | Self::OutboundTrunk(id) | Self::RouteSet(id) => id.as_str(),
            Self::DispatchRule(id) => id.as_str(),
            Self::CountryRoute(destination) => destination.as_str(),
            Self::Webhook(id) => id.as_str(),
            Self::Account(id) => id.as_str(),
        }
    }
}

impl fmt::Display for ObjectId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.kind(), self.as_str())
    }
}

/// The ids, users or numbers by which a rule names accounts. Each occurs once, although several exits may have it.
pub fn rung_accounts(rule: &DispatchRule) -> impl Iterator<Item = &str> {
    let of_targets = rule.spec.exits().filter_map(|(_, target)| {
        let Fallback::Account(name) = target else {
            return None;
        };
        Some(name)
    });
    let mut seen = HashSet::new();
    rule.spec
        .attributes
        .ring_policy()
        .into_iter()
        .flat_map(|policy| &policy.accounts)
        .chain(of_targets)
        .map(|name| &**name)
        .filter(move |name| seen.insert(*name))
}

fn refer_trunk(options: Option<&TrunkOptions>) -> Option<&TrunkId> {
    options?.refer_trunk.as_ref()
}

/// The timestamps of a created or changed object; `before` are those of the stored object.
pub(crate) fn stamps(before: Option<Stamps>, now: Timestamp) -> Stamps {
    Stamps {
        created_at: before.map_or(now, |before| before.created_at),
        updated_at: now,
    }
}
