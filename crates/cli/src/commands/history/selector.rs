//! The arguments that select objects by kind and id.

use clap::Args;
use tandem_wire::admin::GetProjectRequest;

use crate::CliError;
use crate::client::{Client, Connection, methods};
use crate::names::Named;

/// The words for kinds of objects, with their names in the API.
const KINDS: [(&str, &str); 9] = [
    ("trunk", "trunk"),
    ("inbound-trunk", "inbound_trunk"),
    ("outbound-trunk", "outbound_trunk"),
    ("route-set", "route_set"),
    ("rule", "dispatch_rule"),
    ("account", "account"),
    ("route", "country_route"),
    ("webhook", "webhook"),
    ("project", "project"),
];

/// Selects all objects, those of one kind, or one object.
#[derive(Debug, Args)]
pub(super) struct Selector {
    /// Only this kind: trunk, inbound-trunk, outbound-trunk, route-set, rule, account, route, webhook or project. May be omitted
    kind: Option<String>,
    /// Only the object with this id, the trunk, route set, rule or project with this name, the account of this user, or the route of this country
    #[arg(value_name = "NAME|ID")]
    id: Option<String>,
}

/// The fields `kind` and `id` of a request. An empty one selects everything.
pub(super) struct Selection {
    pub(super) kind: String,
    pub(super) id: String,
}

impl Selector {
    /// Tells a kind from an id, as the first argument may be either.
    pub(super) fn resolve(&self, connection: &Connection) -> Result<Selection, CliError> {
        // An unset variable in a script must not turn the rollback of one object into that of all.
        if self.kind.iter().chain(&self.id).any(String::is_empty) {
            return Err(CliError::new(
                "the id is empty",
                "name an object, or omit the argument",
            ));
        }
        let word = self.kind.as_deref().unwrap_or_default();
        let singular = word.strip_suffix('s').unwrap_or(word);
        let known = KINDS
            .into_iter()
            .find(|(short, name)| [*short, *name].contains(&singular));
        let (kind, id) = match (known, self.id.as_deref()) {
            (Some((_, kind)), id) => (kind, id.unwrap_or_default()),
            (None, None) => ("", word),
            (None, Some(_)) => {
                let remedy = format!("write one of {}", KINDS.map(|(word, _)| word).join(", "));
                return Err(CliError::new(
                    format!("{word:?} is not a kind of object"),
                    remedy,
                ));
            }
        };
        Ok(Selection {
            kind: kind.to_owned(),
            id: identify(connection, kind, id)?,
        })
    }
}

/// Returns `text` if an object of this kind has ever had it as its id, and otherwise the id of the one with that name.
fn identify(connection: &Connection, kind: &str, text: &str) -> Result<String, CliError> {
    let named = match kind {
        "trunk" => Named::TRUNK,
        "inbound_trunk" => Named::INBOUND_TRUNK,
        "outbound_trunk" => Named::OUTBOUND_TRUNK,
        "route_set" => Named::ROUTE_SET,
        "dispatch_rule" => Named::RULE,
        "account" => Named::ACCOUNT,
        "webhook" => Named::WEBHOOK,
        "" => Named::OBJECT,
        "project" if !text.is_empty() => {
            let request = GetProjectRequest {
                id: text.to_owned(),
            };
            return Ok(Client::new(connection)?
                .call(&methods::GET_PROJECT, &request)?
                .id
                .clone());
        }
        _ => return Ok(text.to_owned()),
    };
    named.id_in_history(connection, kind, text)
}
