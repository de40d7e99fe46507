//! Finds the objects that a user means by a name or an id, also after a typing error.

use std::collections::BTreeSet;

use super::ProjectCatalog;
use super::lookup::Key;
use crate::{Object, ObjectId};

/// How many objects of a kind are suggested whatever their names, so that small catalogs tolerate any typing error.
const MAX_SAMPLED: usize = 200;
/// The longest name whose typing errors are looked up, in characters. Each adds about 80 look-ups.
const MAX_CORRECTED_LEN: usize = 64;
/// The characters that a typing error may have dropped or replaced. The index ignores case.
const ALPHABET: &str = "abcdefghijklmnopqrstuvwxyz0123456789 -_.+";

/// A kind of object that has names. Its text is that of [`ObjectId::kind`].
#[derive(
    Clone, Copy, PartialEq, Eq, Debug, strum::EnumString, strum::IntoStaticStr, strum::VariantArray,
)]
#[strum(serialize_all = "snake_case")]
pub enum NamedKind {
    /// Trunks that accept calls.
    InboundTrunk,
    /// Trunks that place calls.
    OutboundTrunk,
    /// Route sets.
    RouteSet,
    /// Rules of either direction.
    DispatchRule,
    /// Webhooks, which are known by their URLs.
    Webhook,
    /// Accounts, which are known by their users.
    Account,
}

impl NamedKind {
    /// In the order of [`ProjectCatalog::objects`].
    pub const ALL: &[Self] = <Self as strum::VariantArray>::VARIANTS;

    /// The kind's name in the API, such as `inbound_trunk`.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl ProjectCatalog {
    /// The project's own object with this id.
    #[must_use]
    pub fn with_id(&self, kind: NamedKind, id: &str) -> Option<Object> {
        Some(match kind {
            NamedKind::InboundTrunk => Object::InboundTrunk(self.inbound_trunks.get(id)?.clone()),
            NamedKind::OutboundTrunk => {
                Object::OutboundTrunk(self.outbound_trunks.get(id)?.clone())
            }
            NamedKind::RouteSet => Object::RouteSet(self.route_sets.get(id)?.clone()),
            NamedKind::DispatchRule => Object::DispatchRule(self.dispatch_rules.get(id)?.clone()),
            NamedKind::Webhook => Object::Webhook(self.webhooks.get(id)?.clone()),
            NamedKind::Account => Object::Account(self.accounts.by_id(id)?.clone()),
        })
    }

    /// Like [`Self::object`], without lent carriers.
    pub(super) fn own_object(&self, id: &ObjectId) -> Option<Object> {
        match id.kind().parse() {
            Ok(kind) => self.with_id(kind, id.as_str()),
            Err(_) => self.object(id),
        }
    }

    /// The project's own objects with exactly this [label](Object::label), by ascending id.
    pub fn named<'a>(&'a self, kind: NamedKind, name: &'a str) -> impl Iterator<Item = Object> {
        self.candidates(kind, name)
            .filter(move |object| !name.is_empty() && object.label() == name)
    }

    /// Own objects from which to suggest one for an unknown name or id. They include each that is one typing error away, and
    /// all of a small catalog. An object may occur several times.
    #[must_use]
    pub fn similarly_named(&self, kind: NamedKind, text: &str) -> Vec<Object> {
        let mut found: Vec<_> = self.of_kind(kind).take(MAX_SAMPLED).collect();
        // The first webhooks are all that there can be.
        for corrected in corrections(text)
            .iter()
            .filter(|_| kind != NamedKind::Webhook)
        {
            found.extend(self.with_id(kind, corrected));
            found.extend(self.candidates(kind, corrected).next());
        }
        found
    }

    /// Includes the objects with this label, and perhaps others.
    fn candidates(&self, kind: NamedKind, name: &str) -> Box<dyn Iterator<Item = Object> + '_> {
        match kind {
            NamedKind::Webhook => self.of_kind(kind),
            NamedKind::Account => {
                let account = self.accounts.by_user(name).cloned();
                Box::new(account.into_iter().map(Object::Account))
            }
            NamedKind::InboundTrunk
            | NamedKind::OutboundTrunk
            | NamedKind::RouteSet
            | NamedKind::DispatchRule => Box::new(
                self.ids_with(&Key::name(kind.as_str(), name))
                    .filter_map(move |id| self.with_id(kind, id.as_str())),
            ),
        }
    }

    fn of_kind(&self, kind: NamedKind) -> Box<dyn Iterator<Item = Object> + '_> {
        match kind {
            NamedKind::InboundTrunk => {
                Box::new(self.inbound_trunks().cloned().map(Object::InboundTrunk))
            }
            NamedKind::OutboundTrunk => {
                Box::new(self.outbound_trunks().cloned().map(Object::OutboundTrunk))
            }
            NamedKind::RouteSet => Box::new(self.route_sets().cloned().map(Object::RouteSet)),
            NamedKind::DispatchRule => {
                Box::new(self.dispatch_rules().cloned().map(Object::DispatchRule))
            }
            NamedKind::Webhook => Box::new(self.webhooks().cloned().map(Object::Webhook)),
            NamedKind::Account => Box::new(self.accounts.iter().cloned().map(Object::Account)),
        }
    }
}

/// The text, and those that differ from it by one dropped, added or replaced character, or by two swapped ones.
fn corrections(text: &str) -> BTreeSet<String> {
    let mut found = BTreeSet::from([text.to_owned()]);
    if text.chars().nth(MAX_CORRECTED_LEN).is_some() {
        return found;
    }
    for at in text.char_indices().map(|(at, _)| at).chain([text.len()]) {
        let (head, tail) = text.split_at(at);
        let mut letters = tail.chars();
        let first = letters.next();
        let rest = letters.as_str();
        found.insert([head, rest].concat());
        if let Some((first, second)) = first.zip(letters.next()) {
            found.insert(format!("{head}{second}{first}{}", letters.as_str()));
        }
        for letter in ALPHABET.chars() {
            found.extend([tail, rest].map(|end| format!("{head}{letter}{end}")));
        }
    }
    found
}
