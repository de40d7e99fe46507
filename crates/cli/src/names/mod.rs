//! Finds the id of an object that the user has called by its name. The node looks the name up, and all other methods take only ids.
//!
//! An argument that names an object is a [`NameOrId`], whose text only [`Named`] can read. Options that become the fields of
//! a document are resolved with those of its file, by [`identify_fields`]. A test checks that each argument takes one of these
//! ways.

mod fields;
mod kind;

use tandem_model::ACCOUNTS_TRUNK;
use tandem_wire::admin::{ListHistoryRequest, ObjectName, ResolveNameRequest};

pub(crate) use self::fields::{has_reference, identify_fields};
use self::kind::Kind;
use crate::CliError;
use crate::client::{Client, ClientError, Connection, methods};
use crate::style::Style;
use crate::suggest::suggest;

/// The most objects that an error lists.
const MAX_CANDIDATES: usize = 8;

/// The name or id of an object, as the user has typed it.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct NameOrId(String);

impl From<String> for NameOrId {
    fn from(text: String) -> Self {
        Self(text)
    }
}

impl From<NameOrId> for String {
    fn from(name: NameOrId) -> Self {
        name.0
    }
}

/// The objects that an argument may name.
pub(crate) struct Named {
    noun: &'static str,
    kinds: &'static [Kind],
    /// Whether a name of an earlier kind hides the same name of a later one. Otherwise such a name is ambiguous.
    is_ordered: bool,
}

/// The result of a search.
enum Found {
    Id(String),
    /// Has the most similar names.
    Nothing(Vec<String>),
}

impl Named {
    /// Trunks of both directions.
    pub(crate) const TRUNK: Self = Self::new("trunk", &[Kind::INBOUND, Kind::OUTBOUND]);
    pub(crate) const INBOUND_TRUNK: Self = Self::new("inbound trunk", &[Kind::INBOUND]);
    pub(crate) const OUTBOUND_TRUNK: Self = Self::new("outbound trunk", &[Kind::OUTBOUND]);
    pub(crate) const ROUTE_SET: Self = Self::new("route set", &[Kind::ROUTE_SETS]);
    pub(crate) const RULE: Self = Self::new("dispatch rule", &[Kind::RULES]);
    pub(crate) const ACCOUNT: Self = Self::new("account", &[Kind::ACCOUNTS]);
    pub(crate) const KEY: Self = Self::new("API key", &[Kind::KEYS]);
    pub(crate) const WEBHOOK: Self = Self::new("webhook", &[Kind::WEBHOOKS]);

    /// Trunks of both directions, and route sets.
    pub(crate) const CARRIER: Self = Self::new(
        "trunk or route set",
        &[Kind::INBOUND, Kind::OUTBOUND, Kind::ROUTE_SETS],
    );

    /// Trunks, route sets, rules and accounts.
    pub(crate) const OBJECT: Self = Self::new(
        "object",
        &[
            Kind::INBOUND,
            Kind::OUTBOUND,
            Kind::ROUTE_SETS,
            Kind::RULES,
            Kind::ACCOUNTS,
        ],
    );

    /// The ways over which a call can leave.
    pub(crate) const OUTBOUND_TARGET: Self = Self {
        noun: "outbound trunk or route set",
        kinds: &[Kind::OUTBOUND, Kind::ROUTE_SETS],
        is_ordered: true,
    };

    /// The trunks to which a key or token is limited. Inbound ones count for transfers.
    pub(crate) const ALLOWED_TRUNK: Self = Self {
        noun: "trunk or route set",
        kinds: &[Kind::OUTBOUND, Kind::ROUTE_SETS, Kind::INBOUND],
        is_ordered: true,
    };

    const fn new(noun: &'static str, kinds: &'static [Kind]) -> Self {
        Self {
            noun,
            kinds,
            is_ordered: false,
        }
    }

    /// The trunks of a `--direction`, because a carrier's two trunks often have one name.
    pub(crate) fn trunk_in_direction(direction: Option<&str>) -> Self {
        match direction {
            Some("inbound") => Self::INBOUND_TRUNK,
            Some("outbound") => Self::OUTBOUND_TRUNK,
            Some(_) | None => Self::TRUNK,
        }
    }

    /// Returns the id of the object with this id or, failing that, with this name. An empty text and the id of a deleted
    /// object are returned as they are.
    ///
    /// # Errors
    /// If the request fails, or if no object or several have the name. The error lists the candidates.
    pub(crate) fn id(
        &self,
        connection: &Connection,
        NameOrId(text): &NameOrId,
    ) -> Result<String, CliError> {
        match self.find(connection, text)? {
            Found::Id(id) => Ok(id),
            // Where the history cannot be read, the node judges the text.
            Found::Nothing(_)
                if text == ACCOUNTS_TRUNK || has_been_id(connection, "", text).unwrap_or(true) =>
            {
                Ok(text.clone())
            }
            Found::Nothing(similar) => Err(CliError::not_found(
                self.no_match(text, &similar),
                self.kinds[0].command,
            )),
        }
    }

    /// Like [`Self::id`], for several objects.
    pub(crate) fn ids(
        &self,
        connection: &Connection,
        names: &[NameOrId],
    ) -> Result<Vec<String>, CliError> {
        names.iter().map(|name| self.id(connection, name)).collect()
    }

    /// Like [`Self::id`], but an unknown text is returned as it is, for a request that takes more than the node can look up.
    pub(crate) fn id_or_text(
        &self,
        connection: &Connection,
        NameOrId(text): &NameOrId,
    ) -> Result<String, CliError> {
        match self.find(connection, text) {
            Ok(Found::Id(id)) => Ok(id),
            // Otherwise the user would only read that no key has this id, and believe that it is gone.
            Err(CliError::Client(ClientError::Refused { code, message, .. }))
                if code == "unimplemented" =>
            {
                Style::Warn.report("warning", format!("{message}, so it is taken as an id"));
                Ok(text.clone())
            }
            // The request itself may succeed, and a failed look-up must not keep a leaked key from being revoked.
            Ok(Found::Nothing(_)) | Err(CliError::Client(_)) => Ok(text.clone()),
            Err(ambiguous) => Err(ambiguous),
        }
    }

    /// Like [`Self::id`], but only warns if the node does not answer or has no such object, and takes the text as an id.
    pub(crate) fn id_or_warn(
        &self,
        connection: &Connection,
        name: &NameOrId,
    ) -> Result<String, CliError> {
        match self.id(connection, name) {
            Err(CliError::Client(error)) => {
                Style::Warn.report(
                    "warning",
                    format!("{:?} is taken as an id: {error}", name.0),
                );
                Ok(name.0.clone())
            }
            found => found,
        }
    }

    /// Like [`Self::id`], for a filter of calls; empty without a name. A look-up does not find the objects of other projects.
    pub(crate) fn id_in_records(
        &self,
        connection: &Connection,
        name: Option<&NameOrId>,
        all_projects: bool,
    ) -> Result<String, CliError> {
        match name {
            None => Ok(String::new()),
            Some(name) if all_projects => self.id_or_warn(connection, name),
            Some(name) => self.id(connection, name),
        }
    }

    /// Like [`Self::id`], but the id of a deleted object of this `kind` comes first, or its rollback would change a live
    /// object with that name.
    pub(crate) fn id_in_history(
        &self,
        connection: &Connection,
        kind: &str,
        text: &str,
    ) -> Result<String, CliError> {
        if self.is_id(text) || has_been_id(connection, kind, text)? {
            return Ok(text.to_owned());
        }
        match self.find(connection, text)? {
            Found::Id(id) => Ok(id),
            Found::Nothing(similar) => Err(CliError::not_found(
                self.no_match(text, &similar),
                "tandem history",
            )),
        }
    }

    /// Whether a text needs no look-up, because it is empty or has the form of generated ids.
    fn is_id(&self, text: &str) -> bool {
        text.is_empty() || self.kinds.iter().any(|kind| kind.is_generated_id(text))
    }

    fn find(&self, connection: &Connection, text: &str) -> Result<Found, CliError> {
        if self.is_id(text) {
            return Ok(Found::Id(text.to_owned()));
        }
        let request = ResolveNameRequest {
            text: text.to_owned(),
            kinds: self.kinds.iter().map(|kind| kind.name.to_owned()).collect(),
        };
        let found = match Client::new(connection)?.call(&methods::RESOLVE_NAME, &request) {
            // A node of release 0.4.0 resolves no names, but ids from `tandem apply` must still work there.
            Err(ClientError::Refused { code, .. }) if code == "bad_route" => {
                if text == ACCOUNTS_TRUNK {
                    return Ok(Found::Nothing(Vec::new()));
                }
                return has_been_id(connection, "", text)?
                    .then(|| Found::Id(text.to_owned()))
                    .ok_or_else(|| unresolvable(text));
            }
            found => found?,
        };
        let mut named: Vec<_> = found.matches.iter().collect();
        if let Some(first) = named.first().copied().filter(|_| self.is_ordered) {
            named.retain(|entry| entry.kind == first.kind);
        }
        match named[..] {
            [] => Ok(Found::Nothing(found.similar.clone())),
            [only] => Ok(Found::Id(only.id.clone())),
            _ => Err(self.ambiguous(text, &named)),
        }
    }

    fn no_match(&self, text: &str, similar: &[String]) -> String {
        let problem = format!("no {} has the id or name {text:?}", self.noun);
        if similar.is_empty() {
            return problem;
        }
        let labels: Vec<_> = similar.iter().map(String::as_str).collect();
        // A name must not manipulate the terminal.
        format!(
            "{problem}: {}",
            suggest(text, &labels).replace(char::is_control, " ")
        )
    }

    fn ambiguous(&self, text: &str, named: &[&ObjectName]) -> CliError {
        let noun = |name: &str| {
            let kind = self.kinds.iter().find(|kind| kind.name == name);
            kind.map_or(self.noun, |kind| kind.noun)
        };
        let candidates: Vec<_> = named
            .iter()
            .take(MAX_CANDIDATES)
            .map(|entry| format!("{} {}", noun(&entry.kind), entry.id))
            .collect();
        CliError::new(
            format!(
                "several objects have the name {text:?}: {}",
                candidates.join(", ")
            ),
            "write the id",
        )
    }
}

fn unresolvable(text: &str) -> CliError {
    CliError::Client(ClientError::Refused {
        code: "unimplemented".to_owned(),
        message: format!("this node's release cannot look up the name {text:?}"),
        is_conflict: false,
        meta: [(
            "remedy".to_owned(),
            "write the id, or ask a node that is upgraded".to_owned(),
        )]
        .into(),
    })
}

/// Whether the history has an object with this id. An empty `kind` stands for all kinds.
fn has_been_id(connection: &Connection, kind: &str, text: &str) -> Result<bool, CliError> {
    let request = ListHistoryRequest {
        kind: kind.to_owned(),
        id: text.to_owned(),
        limit: 1,
        ..ListHistoryRequest::default()
    };
    match Client::new(connection)?.call(&methods::LIST_HISTORY, &request) {
        Ok(_) => Ok(true),
        Err(ClientError::Refused { code, .. }) if code == "not_found" => Ok(false),
        Err(error) => Err(error.into()),
    }
}

#[cfg(test)]
mod tests;
