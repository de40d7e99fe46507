//! Finds the ids of objects that a draft knows only by name.
//!
//! A *draft* lists objects, such as trunks and rules, in the state that they should have. A `Section` stands for one
//! kind of object, and for its list in a file of settings.

use std::cell::Cell;
use std::collections::{BTreeSet, HashMap};

use ring::digest::{SHA256, digest};
use tandem_api_base::ApiError;
use tandem_catalog::{Accounts, ClusterCatalog, NamedKind, Object, ObjectId, ProjectCatalog};
use tandem_model::{
    AccountId, DispatchRuleId, IdSuffix, ProjectId, RouteSet, TrunkId, WebhookId, WebhookUrl,
};
use tandem_wire::admin::object::Kind;
use tandem_wire::document::Section;

use super::problems::wrong;
use crate::regions::destination;

/// How many unknown names get a suggestion. Each costs many look-ups, which takes too long for thousands.
const MAX_SUGGESTIONS: usize = 20;
/// The least Jaro-Winkler similarity of a suggestion.
const SIMILAR: f64 = 0.8;
/// The longest name that is compared for a suggestion, in bytes.
const MAX_COMPARED_LEN: usize = 256;

/// Outbound trunks and route sets together, for the fields that may name either. No file has this section.
pub(super) const OUTBOUND_TARGETS: Section = Section {
    list: "outbound_trunks",
    kind: "outbound_trunk_or_route_set",
    id: None,
    options: None,
};

/// The ids and names of the objects of a catalog, and of further ones, which hide the stored objects with their ids.
#[derive(Default)]
pub(super) struct Names<'a> {
    project: ProjectId,
    stored: Option<&'a ProjectCatalog>,
    /// The stored objects that the draft deletes.
    deleted: BTreeSet<ObjectId>,
    kinds: HashMap<&'static str, OfKind>,
    suggestions: Cell<usize>,
    /// The operator's carriers, which a draft may refer to, but not define.
    lent: Option<Box<Self>>,
}

#[derive(Default)]
struct OfKind {
    ids: BTreeSet<String>,
    by_name: HashMap<String, Vec<String>>,
}

impl<'a> Names<'a> {
    /// New objects get the ids of `project`.
    pub(super) fn new(project: ProjectId, stored: Option<&'a ProjectCatalog>) -> Self {
        Self {
            project,
            stored,
            ..Self::default()
        }
    }

    /// Hides stored objects.
    pub(super) fn without(self, deleted: BTreeSet<ObjectId>) -> Self {
        Self { deleted, ..self }
    }

    pub(super) fn insert(&mut self, id: &ObjectId, name: &str) {
        self.insert_as(id.kind(), id, name);
        if matches!(id, ObjectId::OutboundTrunk(_) | ObjectId::RouteSet(_)) {
            self.insert_as(OUTBOUND_TARGETS.kind, id, name);
        }
    }

    /// Adds a carrier of the operator. An object of the project with the same name keeps that name.
    pub(super) fn insert_lent(&mut self, lent: &Object) {
        self.lent
            .get_or_insert_default()
            .insert(&lent.id(), lent.name());
    }

    fn insert_as(&mut self, kind: &'static str, id: &ObjectId, name: &str) {
        let known = self.kinds.entry(kind).or_default();
        if known.ids.insert(id.as_str().to_owned()) && !name.is_empty() {
            let ids = known.by_name.entry(name.to_owned()).or_default();
            ids.push(id.as_str().to_owned());
        }
    }

    /// The id of a drafted object: its own, that of the object with its name, or one that is derived from its name.
    pub(super) fn identify(
        &self,
        kind: &Kind,
        accounts: &Accounts,
        cluster: &ClusterCatalog,
    ) -> Result<ObjectId, ApiError> {
        let id = |own: &str, name: &str, prefix: &str| match own {
            "" => self.id_for_name(Section::of(kind), name, prefix),
            own => check_id(own).map(|()| cluster.available_id(self.project, own)),
        };
        let id = match kind {
            Kind::InboundTrunk(trunk) => {
                let id = id(&trunk.sip_trunk_id, &trunk.name, TrunkId::PREFIX)?;
                TrunkId::try_new(id).map(ObjectId::InboundTrunk)
            }
            Kind::OutboundTrunk(trunk) => {
                let id = id(&trunk.sip_trunk_id, &trunk.name, TrunkId::PREFIX)?;
                TrunkId::try_new(id).map(ObjectId::OutboundTrunk)
            }
            Kind::RouteSet(set) => {
                let id = id(&set.id, &set.name, RouteSet::ID_PREFIX)?;
                TrunkId::try_new(id).map(ObjectId::RouteSet)
            }
            Kind::DispatchRule(rule) => {
                let id = id(
                    &rule.sip_dispatch_rule_id,
                    &rule.name,
                    DispatchRuleId::PREFIX,
                )?;
                DispatchRuleId::try_new(id).map(ObjectId::DispatchRule)
            }
            Kind::Account(account) if account.user.is_empty() => {
                return Err(wrong(
                    "user",
                    "the account has no user: add one, such as ann",
                ));
            }
            Kind::Account(account) if account.sip_account_id.is_empty() => {
                let user = &account.user;
                let is_taken = |id: &str| accounts.by_id(id).is_some();
                let id = match accounts.by_user(user) {
                    Some(stored) => stored.id.to_string(),
                    None => derived_id(
                        self.project,
                        Section::ACCOUNTS,
                        user,
                        AccountId::PREFIX,
                        is_taken,
                    ),
                };
                AccountId::try_new(id).map(ObjectId::Account)
            }
            Kind::Account(account) => {
                let id = id(&account.sip_account_id, &account.user, AccountId::PREFIX)?;
                AccountId::try_new(id).map(ObjectId::Account)
            }
            Kind::Project(_) => {
                let text = "a project is no object of a project: leave it out";
                return Err(wrong("", text));
            }
            Kind::CountryRoute(route) => Ok(ObjectId::CountryRoute(destination(&route.country)?)),
            Kind::Webhook(webhook) => {
                let url = WebhookUrl::try_new(&webhook.url).map_err(|error| wrong("url", error))?;
                let id = id(
                    &webhook.id,
                    url.without_tokens().as_str(),
                    WebhookId::PREFIX,
                )?;
                WebhookId::try_new(id).map(ObjectId::Webhook)
            }
        };
        id.map_err(|error| wrong("id", error))
    }

    fn id_for_name(&self, section: Section, name: &str, prefix: &str) -> Result<String, ApiError> {
        if name.is_empty() {
            let text = "the object has neither id nor name: add one, so that the next apply finds it again";
            return Err(wrong("id", text));
        }
        if let Some(id) = self.named(section, "name", name)? {
            return Ok(id);
        }
        let is_taken = |id: &str| self.has_id(section, id);
        Ok(derived_id(self.project, section, name, prefix, is_taken))
    }

    fn is_inserted(&self, section: Section, id: &str) -> bool {
        let inserted = self.kinds.get(section.kind);
        inserted.is_some_and(|inserted| inserted.ids.contains(id))
    }

    /// The catalog, with each kind of object that a section has.
    fn stored_kinds(
        &self,
        section: Section,
    ) -> impl Iterator<Item = (&'a ProjectCatalog, NamedKind)> {
        let kinds = section.kind.parse().map_or_else(
            |_| vec![NamedKind::OutboundTrunk, NamedKind::RouteSet],
            |kind| vec![kind],
        );
        kinds
            .into_iter()
            .filter_map(|kind| Some((self.stored?, kind)))
    }

    fn has_id(&self, section: Section, id: &str) -> bool {
        self.is_inserted(section, id)
            || self
                .stored_kinds(section)
                .filter_map(|(stored, kind)| stored.with_id(kind, id))
                .any(|object| !self.deleted.contains(&object.id()))
    }

    fn named(&self, section: Section, field: &str, name: &str) -> Result<Option<String>, ApiError> {
        let inserted = self
            .kinds
            .get(section.kind)
            .and_then(|inserted| inserted.by_name.get(name));
        let mut ids = self
            .stored_kinds(section)
            .flat_map(|(stored, kind)| stored.named(kind, name))
            .filter(|object| !self.deleted.contains(&object.id()))
            .map(|object| object.id().as_str().to_owned())
            .filter(|id| !self.is_inserted(section, id))
            .chain(inserted.into_iter().flatten().cloned());
        match (ids.next(), ids.next()) {
            (Some(one), Some(other)) => {
                let text = format!("both {one} and {other} have the name {name:?}: write the id");
                Err(wrong(field, text))
            }
            (only, _) => Ok(only),
        }
    }

    /// The id or name that is most like an unknown one.
    fn suggestion(&self, section: Section, text: &str) -> Option<String> {
        if self.suggestions.replace(self.suggestions.get() + 1) >= MAX_SUGGESTIONS {
            return None;
        }
        let stored: Vec<_> = self
            .stored_kinds(section)
            .flat_map(|(stored, kind)| stored.similarly_named(kind, text))
            .filter(|object| !self.deleted.contains(&object.id()))
            .filter(|object| !self.is_inserted(section, object.id().as_str()))
            .flat_map(|object| [object.id().as_str().to_owned(), object.name().to_owned()])
            .collect();
        let inserted = self.kinds.get(section.kind).into_iter();
        let inserted =
            inserted.flat_map(|inserted| inserted.ids.iter().chain(inserted.by_name.keys()));
        nearest(text, stored.iter().chain(inserted).map(String::as_str)).map(str::to_owned)
    }

    /// The id of the object that a field refers to by id or name.
    pub(super) fn resolve(
        &self,
        section: Section,
        field: &str,
        text: &str,
    ) -> Result<String, ApiError> {
        let ids = [text.to_owned(), self.project.substitute_id(text)];
        if let Some(id) = ids.into_iter().find(|id| self.has_id(section, id)) {
            return Ok(id);
        }
        let lent = || self.lent.as_ref()?.resolve(section, field, text).ok();
        self.named(section, field, text)?
            .or_else(lent)
            .ok_or_else(|| {
                let remedy = match self.suggestion(section, text) {
                    Some(name) => format!("write {name:?}, or add it to {}", section.list),
                    None => format!("add it to {}, or remove the reference", section.list),
                };
                let kind = section.kind.replace('_', " ");
                wrong(
                    field,
                    format!("after this change, no {kind} has the id or name {text:?}: {remedy}"),
                )
            })
    }
}

/// Not random, so that a plan shows the final id, and a repeated request creates nothing twice.
fn derived_id(
    project: ProjectId,
    section: Section,
    name: &str,
    prefix: &str,
    is_taken: impl Fn(&str) -> bool,
) -> String {
    // Two projects may apply the same file, and ids are unique in the cluster.
    let mut seed = format!("{} {name}", project.qualify(section.kind));
    loop {
        let hash = digest(&SHA256, seed.as_bytes());
        let bits = u128::from_be_bytes(std::array::from_fn(|at| hash.as_ref()[at]));
        let id = [prefix, IdSuffix::from_random(bits).as_str()].concat();
        // A renamed object keeps the id of its former name, so this id may be taken. The next try hashes the id again.
        if !is_taken(&id) {
            return id;
        }
        seed = id;
    }
}

/// Ids appear in URLs, SIP headers and file names.
fn check_id(id: &str) -> Result<(), ApiError> {
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || "-_.".contains(letter);
    if id.chars().all(is_allowed) && !id.starts_with(['-', '.']) {
        return Ok(());
    }
    let text = format!(
        "{id:?} cannot be an id: begin with a letter or digit, and add only these and - _ ."
    );
    Err(wrong("id", text))
}

pub(super) fn nearest<'a>(text: &str, known: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    known
        .filter(|name| name.len().max(text.len()) <= MAX_COMPARED_LEN)
        .map(|name| (strsim::jaro_winkler(text, name), name))
        .filter(|(similarity, _)| *similarity >= SIMILAR)
        .max_by(|one, other| one.0.total_cmp(&other.0))
        .map(|(_, name)| name)
}
