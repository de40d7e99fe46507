//! The method `ListNumbers`: where the calls to each number of a project go.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::paging::{Page, PageSize, Paging};
use tandem_api_base::projection::SharedProjection;
use tandem_api_base::projects::read_scope;
use tandem_api_base::{Answer, Handles, Outcome};
use tandem_api_calls::read_number_search;
use tandem_catalog::{ProjectCatalog, Projects};
use tandem_control_plane::ControlPlane;
use tandem_dispatch::directory::{NumberDirectory, NumberEntry, NumberIndex};
use tandem_dispatch::{BuiltInRule, Routing, RuleLinks};
use tandem_model::{
    AllowedAddress, CallerPattern, DestinationKind, DispatchRule, DispatchRuleSpec, PhoneNumber,
    ProjectId, ProjectScope, Revision, RuleDestination, TrunkId, normalize,
};
use tandem_tasks::lock;
use tandem_wire::admin as wire;

use crate::call_paths_to_wire;

const PAGE_SIZE: PageSize = PageSize {
    default: 1_000,
    max: 10_000,
};
/// About the most rules that are sorted for one page. A conference bridge has thousands for each of its numbers.
const MAX_SORTED_RULES: usize = 200_000;
/// The most rules of one item.
const MAX_SHOWN_RULES: usize = 20;
/// The most sources of one item.
const MAX_SHOWN_SOURCES: usize = 20;
/// The most callers or addresses that a condition names.
const MAX_SHOWN_VALUES: usize = 3;

/// The key of an item in one project: its number and the id of its trunk.
type Key = [String; 2];

/// Lists the numbers of one project, or of all.
#[derive(Clone)]
pub(crate) struct NumberService {
    plane: ControlPlane,
    /// Bounded by the number of projects.
    indexes: Arc<Mutex<HashMap<ProjectId, SharedProjection<NumberIndex>>>>,
}

impl NumberService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            indexes: Arc::default(),
        }
    }

    pub(crate) async fn list_numbers(
        &self,
        context: &Context,
        request: wire::ListNumbersRequest,
    ) -> Outcome<wire::ListNumbersResponse> {
        context.caller.check(Grant::SipRead)?;
        read_number_search("search", &request.search)?;
        let size = PAGE_SIZE.of(request.limit);
        if read_scope(&context.caller, request.all_projects)? == ProjectScope::All {
            let paging = Paging::read(context, size, &request.page_token)?;
            return on_blocking_thread(self, move |this| this.page_of_all(&request, paging)).await;
        }
        let paging = Paging::read(context, size, &request.page_token)?;
        on_blocking_thread(self, move |this| this.page(&request, paging)).await
    }

    fn page(
        &self,
        request: &wire::ListNumbersRequest,
        paging: Paging<Key>,
    ) -> Answer<wire::ListNumbersResponse> {
        let routing = self.plane.routing();
        let after = paging.after().cloned();
        let page = self.read_items(&routing, request, after.as_ref(), |max, items| {
            paging.at_most(max).take(items)
        });
        answer(routing.catalog().revision(), page)
    }

    /// The key of an item begins with its project, which is empty for the default one.
    fn page_of_all(
        &self,
        request: &wire::ListNumbersRequest,
        paging: Paging<(String, Key)>,
    ) -> Answer<wire::ListNumbersResponse> {
        let cluster = Arc::clone(&self.plane.cluster_routing());
        let (first, last_key) = paging.after().cloned().unzip();
        let first = first.unwrap_or_default();
        let mut size = paging.size();
        let mut found = Vec::new();
        for project in cluster
            .catalog()
            .of_each_project()
            .map(ProjectCatalog::project_id)
        {
            let field = project.to_field();
            if field < first {
                continue;
            }
            let after = last_key.as_ref().filter(|_| field == first);
            self.read_items(
                &cluster.of_project(project),
                request,
                after,
                |max, items| {
                    let wanted = (size - found.len()).min(max.max(1));
                    let full = found.len() + wanted;
                    // The project that has such a number lists it itself. One more item shows that a further page exists.
                    let own = items.filter(|(_, item)| !item.is_in_other_project);
                    found.extend(own.take(wanted + 1).map(|(key, mut item)| {
                        item.project = Some(project.to_string());
                        ((field.clone(), key), item)
                    }));
                    if found.len() > full {
                        size = full;
                    }
                },
            );
            if found.len() > size {
                break;
            }
        }
        let page = paging.at_most(size).take(found.into_iter());
        answer(cluster.catalog().revision(), page)
    }

    /// `read` gets the most items that a page of this project may have, and the items after the key `after`.
    fn read_items<R>(
        &self,
        routing: &Routing,
        request: &wire::ListNumbersRequest,
        after: Option<&Key>,
        read: impl FnOnce(usize, &mut dyn Iterator<Item = (Key, wire::NumberRouting)>) -> R,
    ) -> R {
        let catalog = routing.catalog();
        let customers = self.plane.customers();
        let projection = lock(&self.indexes)
            .entry(catalog.project_id())
            .or_default()
            .clone();
        let index = projection.read(catalog, NumberIndex::update, NumberIndex::clone);
        let directory = NumberDirectory::new(routing, &index);
        let max = MAX_SORTED_RULES / index.general_rule_count().max(1);
        let search = normalize(&request.search);
        let first = after.map_or("", |[last, _]| last);
        let mut items = directory
            .numbers(&search, &request.trunk_id, first)
            .flat_map(|number| {
                directory
                    .trunk_ids(&number)
                    .into_iter()
                    .map(move |trunk| ([number.to_string(), trunk.to_owned()], trunk))
            })
            .filter(|(_, trunk)| request.trunk_id.is_empty() || *trunk == request.trunk_id)
            .filter(|(key, _)| after.is_none_or(|after| key > after))
            .map(|(key, trunk)| {
                let [number, _] = &key;
                let mut item = item(number, directory.entry(trunk, number), catalog, &customers);
                if directory.has_several_trunks(number) {
                    item.sources = sources(catalog, trunk);
                }
                (key, item)
            });
        read(max, &mut items)
    }
}

fn answer(
    revision: Revision,
    page: Page<wire::NumberRouting>,
) -> Answer<wire::ListNumbersResponse> {
    let message = wire::ListNumbersResponse {
        items: page.items,
        next_page_token: page.next_token,
    };
    Answer::at(revision, message)
}

fn item(
    number: &str,
    entry: NumberEntry<'_>,
    catalog: &ProjectCatalog,
    customers: &Projects,
) -> wire::NumberRouting {
    let trunk = TrunkId::try_new(entry.trunk_id)
        .ok()
        .and_then(|id| catalog.inbound_trunk(&id));
    let owner = customers.of_number(number);
    let mut item = wire::NumberRouting {
        number: shown(number).to_owned(),
        trunk_id: entry.trunk_id.to_owned(),
        trunk_name: trunk
            .map(|trunk| trunk.spec.name.to_string())
            .unwrap_or_default(),
        is_in_other_project: owner.is_some_and(|owner| owner != catalog.project_id()),
        ..wire::NumberRouting::default()
    };
    if item.is_in_other_project {
        return item;
    }
    let mut rules = entry.rules;
    if rules.len() > MAX_SHOWN_RULES {
        // The last rule stays, because it takes the ordinary calls.
        let omitted = rules.drain(MAX_SHOWN_RULES - 1..rules.len() - 1).count();
        item.omitted_rules = u32::try_from(omitted).unwrap_or(u32::MAX);
    }
    item.rules = rules
        .into_iter()
        .map(|rule| number_rule(rule, number, catalog))
        .collect();
    item.reason = entry
        .refusal
        .map(|refusal| refusal.reason().code().to_owned())
        .unwrap_or_default();
    item
}

fn sources(catalog: &ProjectCatalog, trunk_id: &str) -> Vec<String> {
    TrunkId::try_new(trunk_id)
        .ok()
        .and_then(|id| catalog.inbound_trunk(&id))
        .into_iter()
        .flat_map(|trunk| &trunk.spec.allowed_addresses)
        .take(MAX_SHOWN_SOURCES)
        .map(|address| address.as_str().to_owned())
        .collect()
}

/// Normalising puts `+` before an extension too, where nobody would recognise it.
fn shown(number: &str) -> &str {
    number
        .strip_prefix('+')
        .filter(|digits| {
            digits.bytes().all(|octet| octet.is_ascii_digit())
                && PhoneNumber::new(digits).is_extension()
        })
        .unwrap_or(number)
}

fn number_rule(rule: &DispatchRule, number: &str, catalog: &ProjectCatalog) -> wire::NumberRule {
    let account =
        BuiltInRule::of(rule.id.as_str()).and_then(|_| catalog.accounts().by_number(number));
    let destination = match account {
        Some(account) => RuleDestination::new(DestinationKind::Phone, &*account.spec.user),
        None => RuleDestination::from_rule(&rule.spec),
    };
    let mut links = RuleLinks::from_rule(catalog, rule);
    wire::NumberRule {
        rule_id: rule.id.to_string(),
        rule_name: rule.spec.name.to_string(),
        destination: Some(call_paths_to_wire::destination(&destination, Some(rule))),
        condition: condition(&rule.spec),
        links: call_paths_to_wire::first_links(&mut links, tandem_telemetry::now()),
        has_more_links: links.next().is_some(),
    }
}

fn condition(rule: &DispatchRuleSpec) -> String {
    let mut parts = Vec::from_iter(origins(&rule.scope.inbound_numbers, PhoneNumber::as_str));
    if let Some(options) = &rule.options {
        parts.extend(origins(&options.allowed_callers, CallerPattern::as_str));
        parts.extend(origins(&options.allowed_addresses, AllowedAddress::as_str));
    }
    if rule.pin.is_some() {
        parts.push("with PIN".to_owned());
    }
    parts.join("; ")
}

/// Such as "from A, B, C and 7 more"; `None` for an empty list.
fn origins<T>(values: &[T], text: fn(&T) -> &str) -> Option<String> {
    let first = values
        .iter()
        .take(MAX_SHOWN_VALUES)
        .map(text)
        .collect::<Vec<_>>()
        .join(", ");
    match values.len() {
        0 => None,
        1..=MAX_SHOWN_VALUES => Some(format!("from {first}")),
        count => Some(format!(
            "from {first} and {} more",
            count - MAX_SHOWN_VALUES
        )),
    }
}
