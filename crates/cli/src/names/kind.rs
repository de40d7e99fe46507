//! The kinds of objects that have names.

use tandem_model::{AccountId, ApiKeyId, DispatchRuleId, RouteSet, TrunkId, WebhookId};

/// One kind of object.
pub(super) struct Kind {
    /// The name in the API.
    pub(super) name: &'static str,
    /// The name in messages.
    pub(super) noun: &'static str,
    /// The command that lists them.
    pub(super) command: &'static str,
    id_prefix: &'static str,
}

impl Kind {
    pub(super) const INBOUND: Self = Self {
        name: "inbound_trunk",
        noun: "inbound trunk",
        command: "tandem trunk in list",
        id_prefix: TrunkId::PREFIX,
    };

    pub(super) const OUTBOUND: Self = Self {
        name: "outbound_trunk",
        noun: "outbound trunk",
        command: "tandem trunk out list",
        id_prefix: TrunkId::PREFIX,
    };

    pub(super) const ROUTE_SETS: Self = Self {
        name: "route_set",
        noun: "route set",
        command: "tandem route-set list",
        id_prefix: RouteSet::ID_PREFIX,
    };

    pub(super) const RULES: Self = Self {
        name: "dispatch_rule",
        noun: "rule",
        command: "tandem rule list",
        id_prefix: DispatchRuleId::PREFIX,
    };

    pub(super) const ACCOUNTS: Self = Self {
        name: "account",
        noun: "account",
        command: "tandem account list",
        id_prefix: AccountId::PREFIX,
    };

    pub(super) const KEYS: Self = Self {
        name: "api_key",
        noun: "key",
        command: "tandem key list",
        id_prefix: ApiKeyId::PREFIX,
    };

    pub(super) const WEBHOOKS: Self = Self {
        name: "webhook",
        noun: "webhook",
        command: "tandem webhook receivers",
        id_prefix: WebhookId::PREFIX,
    };

    /// The description of a key may have the prefix too, as in `API server`.
    pub(super) fn is_generated_id(&self, text: &str) -> bool {
        text.starts_with(self.id_prefix) && !text.contains([' ', '-'])
    }
}
