//! The arguments that select objects by kind and id.

use clap::Args;

use crate::Fault;

/// The words for kinds of objects, with their names in the API.
const KINDS: [(&str, &str); 7] = [
    ("trunk", "trunk"),
    ("inbound-trunk", "inbound_trunk"),
    ("outbound-trunk", "outbound_trunk"),
    ("rule", "dispatch_rule"),
    ("account", "account"),
    ("route", "country_route"),
    ("webhook", "webhook"),
];

/// Selects all objects, those of one kind, or one object.
#[derive(Debug, Args)]
pub(super) struct Selector {
    /// Only this kind: trunk, inbound-trunk, outbound-trunk, rule, account, route or webhook. May be omitted before an id
    kind: Option<String>,
    /// Only the object with this id, or the route of this country
    id: Option<String>,
}

/// The fields `kind` and `id` of a request. An empty one selects everything.
pub(super) struct Selection {
    pub(super) kind: String,
    pub(super) id: String,
}

impl Selector {
    /// Tells a kind from an id, as the first argument may be either.
    pub(super) fn resolve(&self) -> Result<Selection, Fault> {
        // An unset variable in a script must not turn the rollback of one object into that of all.
        if self.kind.iter().chain(&self.id).any(String::is_empty) {
            return Err(Fault::new(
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
                return Err(Fault::new(
                    format!("{word:?} is not a kind of object"),
                    remedy,
                ));
            }
        };
        Ok(Selection {
            kind: kind.to_owned(),
            id: id.to_owned(),
        })
    }
}
