//! Finds the ids of objects that a draft knows only by name.
//!
//! A *draft* lists objects, such as trunks and rules, in the state that they should have. A `Section` stands for one
//! kind of object, and for its list in a file of settings.

use std::cell::Cell;
use std::collections::{BTreeSet, HashMap};

use ring::digest::{SHA256, digest};
use tandem_api_base::ApiError;
use tandem_catalog::{Accounts, ClusterCatalog, Object, ObjectId};
use tandem_model::{
    AccountId, DispatchRuleId, IdSuffix, ProjectId, RouteSet, TrunkId, WebhookId, WebhookUrl,
};
use tandem_wire::admin::object::Kind;
use tandem_wire::document::Section;

use super::problems::wrong;
use crate::regions::destination;

/// How many unknown names get a suggestion. Each is compared with all names, which takes too long for thousands.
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

/// The ids and names of some objects. Accounts are left out: they are many, and have their own index.
#[derive(Default)]
pub(super) struct Names {
    project: ProjectId,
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

impl Names {
    /// Gives new objects the ids of this project.
    pub(super) fn in_project(self, project: ProjectId) -> Self {
        Self { project, ..self }
    }

    pub(super) fn of(objects: impl Iterator<Item = Object>) -> Self {
        let mut names = Self::default();
        // Accounts sort last.
        for object in objects.take_while(|object| object.as_account().is_none()) {
            // A webhook has no name, so its URL serves as one: without tokens, as an export shows it.
            if let Object::Webhook(webhook) = &object {
                names.insert(&object.id(), webhook.spec.url.without_tokens().as_str());
            } else {
                names.insert(&object.id(), object.name());
            }
        }
        names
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
        let known = self.kinds.get(section.kind);
        let is_taken = |id: &str| known.is_some_and(|known| known.ids.contains(id));
        Ok(derived_id(self.project, section, name, prefix, is_taken))
    }

    fn named(&self, section: Section, field: &str, name: &str) -> Result<Option<String>, ApiError> {
        let known = self.kinds.get(section.kind);
        let ids = known.and_then(|known| known.by_name.get(name));
        match ids.map(Vec::as_slice).unwrap_or_default() {
            [] => Ok(None),
            [id] => Ok(Some(id.clone())),
            [one, other, ..] => {
                let text = format!("both {one} and {other} have the name {name:?}: write the id");
                Err(wrong(field, text))
            }
        }
    }

    /// The id of the object that a field refers to by id or name.
    pub(super) fn resolve(
        &self,
        section: Section,
        field: &str,
        text: &str,
    ) -> Result<String, ApiError> {
        let known = self.kinds.get(section.kind);
        let with_id = |id: &str| known?.ids.get(id);
        if let Some(id) = with_id(text).or_else(|| with_id(&self.project.substitute_id(text))) {
            return Ok(id.clone());
        }
        let lent = || self.lent.as_ref()?.resolve(section, field, text).ok();
        self.named(section, field, text)?
            .or_else(lent)
            .ok_or_else(|| {
                let is_affordable =
                    self.suggestions.replace(self.suggestions.get() + 1) < MAX_SUGGESTIONS;
                let names = known.filter(|_| is_affordable).into_iter();
                let names = names.flat_map(|known| known.ids.iter().chain(known.by_name.keys()));
                let remedy = match nearest(text, names.map(String::as_str)) {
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
