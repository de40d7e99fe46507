//! Finds the id of an object that the user has called by its name. The API takes only ids.
//!
//! An argument that names an object is a [`NameOrId`], whose text only [`Named`] can read. Options that become the fields of
//! a document are resolved with those of its file, by [`identify_fields`]. A test checks that each argument takes one of these
//! ways.

mod fields;
mod list;

use tandem_model::ACCOUNTS_TRUNK;
use tandem_wire::admin::ListHistoryRequest;

pub(crate) use self::fields::{has_reference, identify_fields};
use self::list::{Entry, List};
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

/// The objects that an argument may name.
pub(crate) struct Named {
    noun: &'static str,
    lists: &'static [List],
    /// Whether a name in an earlier list hides the same name in a later one. Otherwise such a name is ambiguous.
    is_ordered: bool,
}

/// The result of a search.
enum Found {
    Id(String),
    /// Has the objects that exist.
    Nothing(Vec<Entry>),
}

impl Named {
    /// Trunks of both directions.
    pub(crate) const TRUNK: Self = Self::new("trunk", &[List::INBOUND, List::OUTBOUND]);
    pub(crate) const INBOUND_TRUNK: Self = Self::new("inbound trunk", &[List::INBOUND]);
    pub(crate) const OUTBOUND_TRUNK: Self = Self::new("outbound trunk", &[List::OUTBOUND]);
    pub(crate) const ROUTE_SET: Self = Self::new("route set", &[List::ROUTE_SETS]);
    pub(crate) const RULE: Self = Self::new("dispatch rule", &[List::RULES]);
    pub(crate) const ACCOUNT: Self = Self::new("account", &[List::ACCOUNTS]);
    pub(crate) const KEY: Self = Self::new("API key", &[List::KEYS]);
    pub(crate) const WEBHOOK: Self = Self::new("webhook", &[List::WEBHOOKS]);

    /// Trunks of both directions, and route sets.
    pub(crate) const CARRIER: Self = Self::new(
        "trunk or route set",
        &[List::INBOUND, List::OUTBOUND, List::ROUTE_SETS],
    );

    /// Trunks, route sets, rules and accounts.
    pub(crate) const OBJECT: Self = Self::new(
        "object",
        &[
            List::INBOUND,
            List::OUTBOUND,
            List::ROUTE_SETS,
            List::RULES,
            List::ACCOUNTS,
        ],
    );

    /// The ways over which a call can leave.
    pub(crate) const OUTBOUND_TARGET: Self = Self {
        noun: "outbound trunk or route set",
        lists: &[List::OUTBOUND, List::ROUTE_SETS],
        is_ordered: true,
    };

    /// The trunks to which a key or token is limited. Inbound ones count for transfers.
    pub(crate) const ALLOWED_TRUNK: Self = Self {
        noun: "trunk or route set",
        lists: &[List::OUTBOUND, List::ROUTE_SETS, List::INBOUND],
        is_ordered: true,
    };

    const fn new(noun: &'static str, lists: &'static [List]) -> Self {
        Self {
            noun,
            lists,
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
            Found::Nothing(entries) => Err(CliError::not_found(
                self.no_match(text, &entries),
                self.lists[0].command,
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

    /// Like [`Self::id`], but an unknown text is returned as it is, for a request that takes more than the lists show.
    pub(crate) fn id_or_text(
        &self,
        connection: &Connection,
        NameOrId(text): &NameOrId,
    ) -> Result<String, CliError> {
        match self.find(connection, text) {
            Ok(Found::Id(id)) => Ok(id),
            // The request itself may succeed, and a failed list must not keep a leaked key from being revoked.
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

    /// Like [`Self::id`], for a filter of calls; empty without a name. The lists lack the objects of other projects.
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
            Found::Nothing(entries) => Err(CliError::not_found(
                self.no_match(text, &entries),
                "tandem history",
            )),
        }
    }

    /// Whether a text needs no look-up, because it is empty or has the form of generated ids.
    fn is_id(&self, text: &str) -> bool {
        text.is_empty() || self.lists.iter().any(|list| list.is_generated_id(text))
    }

    fn find(&self, connection: &Connection, text: &str) -> Result<Found, CliError> {
        if self.is_id(text) {
            return Ok(Found::Id(text.to_owned()));
        }
        let client = Client::new(connection)?;
        let mut entries = Vec::new();
        for list in self.lists {
            entries.extend(list.fetch(&client, text)?);
            // Ids from `tandem apply` need no prefix, and must keep their meaning when another object takes one as its name.
            if entries.iter().any(|entry| entry.id == text) {
                return Ok(Found::Id(text.to_owned()));
            }
        }
        let mut named: Vec<_> = entries.iter().filter(|entry| entry.name == text).collect();
        if let Some(first) = named.first().copied().filter(|_| self.is_ordered) {
            named.retain(|entry| entry.kind == first.kind);
        }
        match named[..] {
            [] => Ok(Found::Nothing(entries)),
            [only] => Ok(Found::Id(only.id.clone())),
            _ => Err(ambiguous(text, &named)),
        }
    }

    fn no_match(&self, text: &str, entries: &[Entry]) -> String {
        let problem = format!("no {} has the id or name {text:?}", self.noun);
        let mut labels: Vec<_> = entries.iter().map(Entry::label).collect();
        if labels.is_empty() {
            return problem;
        }
        labels.sort_by_cached_key(|label| (strsim::damerau_levenshtein(label, text), *label));
        labels.dedup();
        labels.truncate(MAX_CANDIDATES);
        // A name must not manipulate the terminal.
        format!(
            "{problem}: {}",
            suggest(text, &labels).replace(char::is_control, " ")
        )
    }
}

fn ambiguous(text: &str, named: &[&Entry]) -> CliError {
    let candidates: Vec<_> = named
        .iter()
        .take(MAX_CANDIDATES)
        .map(|entry| format!("{} {}", entry.kind, entry.id))
        .collect();
    CliError::new(
        format!(
            "several objects have the name {text:?}: {}",
            candidates.join(", ")
        ),
        "write the id",
    )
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
