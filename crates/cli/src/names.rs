//! Finds the id of an object that the user has called by its name. The API takes only ids.

use serde_json::{Value, json};
use tandem_model::{AccountId, DispatchRuleId, RouteSet, TrunkId};

use crate::CliError;
use crate::client::{Client, Connection};
use crate::style::Style;

/// A kind of object that has both an id and a name.
pub(crate) struct Named {
    noun: &'static str,
    id_prefix: &'static str,
    list_methods: &'static [&'static str],
    /// The key of a list request that selects by id or name, if there is one. Otherwise all objects are listed.
    filter_key: Option<&'static str>,
    id_key: &'static str,
    name_key: &'static str,
}

const LIST_INBOUND: &str = "livekit.SIP/ListSIPInboundTrunk";
const LIST_OUTBOUND: &str = "livekit.SIP/ListSIPOutboundTrunk";

impl Named {
    /// Trunks of both directions.
    pub(crate) const TRUNK: Self = Self {
        noun: "trunk",
        id_prefix: TrunkId::PREFIX,
        list_methods: &[LIST_INBOUND, LIST_OUTBOUND],
        filter_key: None,
        id_key: "sip_trunk_id",
        name_key: "name",
    };

    pub(crate) const INBOUND_TRUNK: Self = Self {
        noun: "inbound trunk",
        list_methods: &[LIST_INBOUND],
        ..Self::TRUNK
    };

    pub(crate) const OUTBOUND_TRUNK: Self = Self {
        noun: "outbound trunk",
        list_methods: &[LIST_OUTBOUND],
        ..Self::TRUNK
    };

    pub(crate) const ROUTE_SET: Self = Self {
        noun: "route set",
        id_prefix: RouteSet::ID_PREFIX,
        list_methods: &["tandem.admin.v1.Admin/ListRouteSets"],
        filter_key: None,
        id_key: "id",
        name_key: "name",
    };

    pub(crate) const RULE: Self = Self {
        noun: "dispatch rule",
        id_prefix: DispatchRuleId::PREFIX,
        list_methods: &["livekit.SIP/ListSIPDispatchRule"],
        filter_key: None,
        id_key: "sip_dispatch_rule_id",
        name_key: "name",
    };

    pub(crate) const ACCOUNT: Self = Self {
        noun: "account",
        id_prefix: AccountId::PREFIX,
        list_methods: &["tandem.admin.v1.Admin/ListSIPAccount"],
        filter_key: Some("account_ids"),
        id_key: "sip_account_id",
        name_key: "user",
    };

    /// Returns the id of the object that has `text` as its id or, failing that, as its name.
    ///
    /// An unknown text is returned as it is: it may be the id of a deleted object, which calls and the history still have.
    ///
    /// # Errors
    /// If the request fails, or several objects have the name.
    pub(crate) fn id(&self, connection: &Connection, text: &str) -> Result<String, CliError> {
        let found = self.find(connection, text)?;
        Ok(found.unwrap_or_else(|| text.to_owned()))
    }

    /// Like [`Self::id`], for a search of calls. It warns of an unknown text, as a mistyped name would only find nothing.
    pub(crate) fn id_in_records(
        &self,
        connection: &Connection,
        text: &str,
    ) -> Result<String, CliError> {
        let found = self.find(connection, text)?;
        if found.is_none() {
            let noun = self.noun;
            let warning = format!(
                "no {noun} has the name or id {text:?}: it is taken as the id of a deleted one"
            );
            Style::Warn.report("warning", warning);
        }
        Ok(found.unwrap_or_else(|| text.to_owned()))
    }

    /// Like [`Self::id`], for several texts.
    pub(crate) fn ids(
        &self,
        connection: &Connection,
        texts: &[String],
    ) -> Result<Vec<String>, CliError> {
        texts.iter().map(|text| self.id(connection, text)).collect()
    }

    /// Like [`Self::id`], for the field of a request. Changes nothing if the field is no text.
    pub(crate) fn replace(
        &self,
        connection: &Connection,
        field: &mut Value,
    ) -> Result<(), CliError> {
        if let Value::String(text) = field {
            *text = self.id(connection, text)?;
        }
        Ok(())
    }

    /// Whether a text needs no look-up, because it is empty or has the prefix of generated ids.
    pub(crate) fn is_id(&self, text: &str) -> bool {
        text.is_empty() || text.starts_with(self.id_prefix)
    }

    /// Like [`Self::id`], with `None` for an unknown text.
    pub(crate) fn find(
        &self,
        connection: &Connection,
        text: &str,
    ) -> Result<Option<String>, CliError> {
        if self.is_id(text) {
            return Ok(Some(text.to_owned()));
        }
        let client = Client::new(connection)?;
        let request = self
            .filter_key
            .map_or_else(|| json!({}), |key| json!({ key: [text] }));
        let mut objects = Vec::new();
        for method in self.list_methods {
            let mut list = client.call_untyped(method, &request)?;
            if let Some(Value::Array(items)) = list.get_mut("items") {
                objects.append(items);
            }
        }
        self.choose(&objects, text)
    }

    fn choose(&self, objects: &[Value], text: &str) -> Result<Option<String>, CliError> {
        // Ids from `tandem apply` need no prefix, and must keep their meaning when another object takes one as its name.
        if objects.iter().any(|object| object[self.id_key] == text) {
            return Ok(Some(text.to_owned()));
        }
        let ids: Vec<_> = objects
            .iter()
            .filter(|object| object[self.name_key] == text)
            .filter_map(|object| object[self.id_key].as_str())
            .collect();
        match ids[..] {
            [] => Ok(None),
            [id] => Ok(Some(id.to_owned())),
            [one, other, ..] => Err(CliError::new(
                format!(
                    "several {}s have the name {text:?}, such as {one} and {other}",
                    self.noun
                ),
                "write the id",
            )),
        }
    }
}

/// Returns the id of the outbound trunk, or else of the route set, that has `text` as its id or name. An unknown text is
/// returned as it is.
pub(crate) fn outbound_target(connection: &Connection, text: &str) -> Result<String, CliError> {
    if Named::ROUTE_SET.is_id(text) {
        return Ok(text.to_owned());
    }
    if let Some(id) = Named::OUTBOUND_TRUNK.find(connection, text)? {
        return Ok(id);
    }
    Named::ROUTE_SET.id(connection, text)
}

/// Like [`outbound_target`], for the field of a request. Changes nothing if the field is no text.
pub(crate) fn replace_outbound_target(
    connection: &Connection,
    field: &mut Value,
) -> Result<(), CliError> {
    if let Value::String(text) = field {
        *text = outbound_target(connection, text)?;
    }
    Ok(())
}
