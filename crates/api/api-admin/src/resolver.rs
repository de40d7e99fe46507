//! The method `ResolveName`: the objects that a user means by an id or a name.

use std::collections::BTreeSet;

use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::keys::LimitsByKey;
use tandem_api_base::{Answer, ApiError, Handles, Outcome};
use tandem_catalog::{NamedKind, Object, ProjectCatalog};
use tandem_control_plane::ControlPlane;
use tandem_model::RuleDirection;
use tandem_wire::admin::{ObjectName, ResolveNameRequest, ResolveNameResponse};

/// The kind of API keys, which are not among the objects of a catalog.
const API_KEY: &str = "api_key";
/// The most matches of one kind, and the most similar names.
const MAX_LISTED: usize = 8;
/// Only so many characters of two texts are compared, because the time grows with the product of their lengths.
const MAX_COMPARED_LEN: usize = 100;

/// Resolves names in one project.
#[derive(Clone)]
pub(crate) struct ResolverService {
    plane: ControlPlane,
    key_limits: LimitsByKey,
}

/// A place in which a request searches.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Object(NamedKind),
    ApiKey,
}

/// The entries of one kind that may be the ones that a text names.
type Candidates = Vec<ObjectName>;

impl ResolverService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            key_limits: handles.key_limits.clone(),
        }
    }

    pub(crate) async fn resolve_name(
        &self,
        context: &Context,
        request: ResolveNameRequest,
    ) -> Outcome<ResolveNameResponse> {
        context.caller.check(Grant::SipRead)?;
        let kinds = read_kinds(&request.kinds)?;
        let catalog = self.plane.catalog();
        if kinds.contains(&Kind::ApiKey) {
            context.caller.check_manages_keys(&catalog)?;
        }
        on_blocking_thread(self, move |this| {
            Answer::at(
                catalog.revision(),
                this.resolve(&catalog, &kinds, &request.text),
            )
        })
        .await
    }

    fn resolve(&self, catalog: &ProjectCatalog, kinds: &[Kind], text: &str) -> ResolveNameResponse {
        let search = |own: &dyn Fn(NamedKind) -> Vec<Object>| -> Vec<Candidates> {
            let candidates = |kind: &Kind| match *kind {
                Kind::Object(kind) => {
                    let lent = catalog
                        .lent_objects()
                        .filter(|lent| lent.id().kind() == kind.as_str());
                    let all = own(kind).into_iter().filter(is_listed).chain(lent);
                    all.map(|object| entry(&object)).collect()
                }
                Kind::ApiKey => self.keys(),
            };
            kinds.iter().map(candidates).collect()
        };
        let exact = search(&|kind| {
            let named = catalog.named(kind, text).filter(is_listed).take(MAX_LISTED);
            named.chain(catalog.with_id(kind, text)).collect()
        });
        let matches = matches(&exact, text);
        if !matches.is_empty() {
            return ResolveNameResponse {
                matches,
                similar: Vec::new(),
            };
        }
        let near = search(&|kind| catalog.similarly_named(kind, text));
        ResolveNameResponse {
            matches,
            similar: most_similar(&near, text),
        }
    }

    /// The keys that are not revoked.
    fn keys(&self) -> Candidates {
        let key = |id: &str, name: &str| ObjectName {
            kind: API_KEY.to_owned(),
            id: id.to_owned(),
            name: name.to_owned(),
        };
        let project = self.plane.project();
        let configured = self
            .key_limits
            .configured()
            .keys()
            .filter(|_| project.is_default());
        let stored = self.plane.stored_keys().all();
        stored
            .of_project(project)
            .filter(|stored| !stored.is_revoked())
            .map(|stored| key(stored.id.as_str(), &stored.spec.description))
            .chain(configured.map(|id| key(id, "")))
            .collect()
    }
}

/// Each kind once.
fn read_kinds(texts: &[String]) -> Result<Vec<Kind>, ApiError> {
    if texts.is_empty() {
        return Ok(NamedKind::ALL.iter().copied().map(Kind::Object).collect());
    }
    let mut kinds = Vec::new();
    for text in texts {
        let kind = match text.parse() {
            Ok(kind) => Kind::Object(kind),
            Err(_) if text == API_KEY => Kind::ApiKey,
            Err(_) => {
                let known = Vec::from_iter(NamedKind::ALL.iter().map(|kind| kind.as_str()));
                let text = format!(
                    "kinds has \"{text:.64}\": write {} or {API_KEY}",
                    known.join(", ")
                );
                return Err(ApiError::invalid(text).with("field", "kinds"));
            }
        };
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    Ok(kinds)
}

/// The methods that take the id of a rule do not know those for outbound calls.
fn is_listed(object: &Object) -> bool {
    !matches!(object, Object::DispatchRule(rule) if rule.direction() == RuleDirection::Outbound)
}

fn entry(object: &Object) -> ObjectName {
    let id = object.id();
    ObjectName {
        kind: id.kind().to_owned(),
        id: id.as_str().to_owned(),
        name: object.label().into_owned(),
    }
}

fn matches(kinds: &[Candidates], text: &str) -> Vec<ObjectName> {
    // Ids from a draft need no prefix, and must keep their meaning when another object takes one as its name.
    if let Some(with_id) = kinds.iter().flatten().find(|entry| entry.id == text) {
        return vec![with_id.clone()];
    }
    let is_named = |entry: &&ObjectName| !text.is_empty() && entry.name == text;
    kinds
        .iter()
        .flat_map(|entries| entries.iter().filter(is_named).take(MAX_LISTED))
        .cloned()
        .collect()
}

fn most_similar(kinds: &[Candidates], text: &str) -> Vec<String> {
    let compared =
        |text: &str| String::from_iter(text.chars().take(MAX_COMPARED_LEN)).to_lowercase();
    let text = compared(text);
    let labels: BTreeSet<_> = kinds
        .iter()
        .flatten()
        .map(|entry| {
            if entry.name.is_empty() {
                &entry.id
            } else {
                &entry.name
            }
        })
        .collect();
    let mut labels = Vec::from_iter(labels);
    labels.sort_by_cached_key(|label| strsim::osa_distance(&compared(label), &text));
    labels.into_iter().take(MAX_LISTED).cloned().collect()
}
