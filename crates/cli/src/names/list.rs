//! The methods that list the ids and names of each kind of object.

use serde_json::{Value, json};
use tandem_model::{AccountId, ApiKeyId, DispatchRuleId, RouteSet, TrunkId, WebhookId};

use crate::CliError;
use crate::client::{Client, ClientError};

/// The list of one kind of object.
pub(super) struct List {
    kind: &'static str,
    /// The command that shows it.
    pub(super) command: &'static str,
    id_prefix: &'static str,
    method: &'static str,
    /// The key of the request that selects by id or name, if there is one. Otherwise all objects are listed.
    filter_key: Option<&'static str>,
    items_key: &'static str,
    /// JSON pointers into an item.
    id: &'static str,
    name: &'static str,
}

/// One object of a list.
pub(super) struct Entry {
    pub(super) kind: &'static str,
    pub(super) id: String,
    pub(super) name: String,
}

impl List {
    pub(super) const INBOUND: Self = Self {
        kind: "inbound trunk",
        command: "tandem trunk in list",
        id_prefix: TrunkId::PREFIX,
        method: "livekit.SIP/ListSIPInboundTrunk",
        filter_key: None,
        items_key: "items",
        id: "/sip_trunk_id",
        name: "/name",
    };

    pub(super) const OUTBOUND: Self = Self {
        kind: "outbound trunk",
        command: "tandem trunk out list",
        method: "livekit.SIP/ListSIPOutboundTrunk",
        ..Self::INBOUND
    };

    pub(super) const ROUTE_SETS: Self = Self {
        kind: "route set",
        command: "tandem route-set list",
        id_prefix: RouteSet::ID_PREFIX,
        method: "tandem.admin.v1.Admin/ListRouteSets",
        id: "/id",
        ..Self::INBOUND
    };

    pub(super) const RULES: Self = Self {
        kind: "rule",
        command: "tandem rule list",
        id_prefix: DispatchRuleId::PREFIX,
        method: "livekit.SIP/ListSIPDispatchRule",
        id: "/sip_dispatch_rule_id",
        ..Self::INBOUND
    };

    pub(super) const ACCOUNTS: Self = Self {
        kind: "account",
        command: "tandem account list",
        id_prefix: AccountId::PREFIX,
        method: "tandem.admin.v1.Admin/ListSIPAccount",
        filter_key: Some("account_ids"),
        items_key: "items",
        id: "/sip_account_id",
        name: "/user",
    };

    pub(super) const KEYS: Self = Self {
        kind: "key",
        command: "tandem key list",
        id_prefix: ApiKeyId::PREFIX,
        method: "tandem.admin.v1.Admin/ListKeys",
        name: "/description",
        ..Self::ROUTE_SETS
    };

    pub(super) const WEBHOOKS: Self = Self {
        kind: "webhook",
        command: "tandem webhook receivers",
        id_prefix: WebhookId::PREFIX,
        method: "tandem.admin.v1.Admin/Export",
        filter_key: None,
        items_key: "objects",
        id: "/webhook/id",
        name: "/webhook/url",
    };

    /// The description of a key may have the prefix too, as in `API server`.
    pub(super) fn is_generated_id(&self, text: &str) -> bool {
        text.starts_with(self.id_prefix) && !text.contains([' ', '-'])
    }

    /// Includes all objects that have `text` as their id or name.
    pub(super) fn fetch(&self, client: &Client, text: &str) -> Result<Vec<Entry>, CliError> {
        let request = self
            .filter_key
            .map_or_else(|| json!({}), |key| json!({ key: [text] }));
        let list = match client.call_untyped(self.method, &request) {
            // The node's release does not have this kind of object yet.
            Err(ClientError::Refused { code, .. }) if code == "bad_route" => Value::Null,
            listed => listed?,
        };
        Ok(list[self.items_key]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|item| self.entry(item))
            .collect())
    }

    fn entry(&self, item: &Value) -> Option<Entry> {
        let text = |pointer| {
            item.pointer(pointer)
                .and_then(Value::as_str)
                .map(str::to_owned)
        };
        Some(Entry {
            kind: self.kind,
            id: text(self.id)?,
            name: text(self.name).unwrap_or_default(),
        })
    }
}

impl Entry {
    /// The name, or else the id.
    pub(super) fn label(&self) -> &str {
        if self.name.is_empty() {
            &self.id
        } else {
            &self.name
        }
    }
}
