//! Objects that name a trunk, an account or a route which the catalog does not have.
//!
//! The API stores such names, as LiveKit's does, so that objects can be created in any order.

use tandem_catalog::{Object, ProjectCatalog, rung_accounts};
use tandem_model::list_entry::NONE;
use tandem_model::{
    ACCOUNTS_TRUNK, Account, ApiKey, Destination, DispatchRule, OutboundTrunk, PhoneNumber,
    ProjectId, RuleDirection, TrunkId, normalize,
};

/// The most characters of a name in a warning.
const MAX_NAME_LEN: usize = 64;

/// A name in quotes, short enough to leave room for the remedy.
pub(super) fn quoted(name: &str) -> String {
    let escaped: String = name.escape_default().take(MAX_NAME_LEN).collect();
    format!("\"{escaped}\"")
}

/// The option with which a command acts in a project, after a space; empty for the default one.
#[must_use]
pub fn project_option(id: ProjectId) -> String {
    if id.is_default() {
        return String::new();
    }
    format!(" --project {id}")
}

/// A warning for each missing trunk over which the object's calls would leave.
pub(super) fn unknown_targets(object: &Object, catalog: &ProjectCatalog) -> Vec<String> {
    object
        .outbound_references()
        .into_iter()
        .filter(|id| *id != ACCOUNTS_TRUNK)
        .filter(|id| TrunkId::try_new(*id).is_ok_and(|id| !catalog.is_outbound_target(&id)))
        .map(|id| {
            format!(
                "no outbound trunk or route set has the id {}, so calls over it fail: choose one from `tandem trunk out list`",
                quoted(id)
            )
        })
        .collect()
}

/// The trunks in the scope of a rule that do not exist.
fn missing_trunks<'a>(
    rule: &'a DispatchRule,
    catalog: &ProjectCatalog,
) -> impl Iterator<Item = &'a TrunkId> {
    rule.spec
        .scope
        .trunk_ids
        .iter()
        .filter(|id| id.as_str() != NONE)
        .filter(move |id| match rule.direction() {
            RuleDirection::Inbound => {
                id.as_str() != ACCOUNTS_TRUNK && catalog.inbound_trunk(id).is_none()
            }
            RuleDirection::Outbound => !catalog.is_outbound_target(id),
        })
}

fn has_trunk(rule: &DispatchRule, catalog: &ProjectCatalog) -> bool {
    missing_trunks(rule, catalog).count() < rule.spec.scope.trunk_ids.len()
}

/// Warns of a rule that names only missing trunks.
pub(super) fn no_trunk(rule: &DispatchRule, catalog: &ProjectCatalog) -> Option<String> {
    let first = rule.spec.scope.trunk_ids.first()?;
    (!has_trunk(rule, catalog)).then(|| {
        format!(
            "the rule matches no call, because none of its trunks exists: replace the id {} with `tandem rule update {} --trunks TRUNK{}`",
            quoted(first.as_str()),
            rule.id,
project_option(catalog.project_id())
        )
    })
}

/// Warns of a missing trunk in a rule that still works over its other trunks.
pub(super) fn unknown_trunk(rule: &DispatchRule, catalog: &ProjectCatalog) -> Option<String> {
    let id = missing_trunks(rule, catalog).next()?;
    has_trunk(rule, catalog).then(|| {
        format!(
            "trunk_ids has {}, which is not the id of a trunk in the rule's direction: correct it, or remove it",
            quoted(id.as_str())
        )
    })
}

/// A warning for each missing trunk to which an API key is limited.
pub(super) fn unknown_allowed_trunks(key: &ApiKey, catalog: &ProjectCatalog) -> Vec<String> {
    let exists =
        |id: TrunkId| catalog.is_outbound_target(&id) || catalog.inbound_trunk(&id).is_some();
    key.spec
        .limits
        .trunks
        .iter()
        .filter(|id| ![ACCOUNTS_TRUNK, NONE].contains(&id.as_str()) && !TrunkId::try_new(*id).is_ok_and(exists))
        .map(|id| {
            format!(
                "allowed_trunks has {}, which is not the id of a trunk: choose one from `tandem trunk out list`",
                quoted(id)
            )
        })
        .collect()
}

/// Warns of a `destination_country` for which no route chooses the gateway.
pub(super) fn missing_route(trunk: &OutboundTrunk, catalog: &ProjectCatalog) -> Option<String> {
    let country = trunk.spec.destination_country?;
    let has_route = [Destination::Country(country), Destination::Default]
        .into_iter()
        .any(|destination| catalog.country_route(destination).is_some());
    (!has_route).then(|| {
        format!(
            "destination_country is {country}, which has no route, so calls may leave from any region: add one with `tandem region route set {country} --regions REGION`"
        )
    })
}

/// A warning for each name in the rule that reaches no account. The other accounts ring, or the fallback answers.
pub(super) fn unknown_accounts(rule: &DispatchRule, catalog: &ProjectCatalog) -> Vec<String> {
    rung_accounts(rule)
        .filter(|name| catalog.accounts().named(name).is_none())
        .map(|name| {
            format!(
                "the rule rings the unknown account {}: create the account, or change the rule",
                quoted(name)
            )
        })
        .collect()
}

/// Whether a rule names an account by its id, user or number.
pub(super) fn rings(rule: &DispatchRule, account: &Account) -> bool {
    rung_accounts(rule).any(|name| {
        [account.id.as_str(), account.spec.user.as_str()].contains(&name)
            || account.spec.number.as_ref().map(PhoneNumber::normalized) == Some(normalize(name))
    })
}

/// The objects that may refer to this one, which is a trunk, a route set or an account. One may occur several times.
pub(super) fn users<'a>(
    object: &Object,
    catalog: &'a ProjectCatalog,
) -> impl Iterator<Item = Object> + use<'a> {
    let mut names = vec![object.id().as_str().to_owned()];
    if let Some(account) = object.as_account() {
        names.push(account.spec.user.to_string());
        names.extend(
            account
                .spec
                .number
                .iter()
                .map(|one| one.as_str().to_owned()),
        );
    }
    names.into_iter().flat_map(|name| catalog.users_of(&name))
}

/// Whether all names by which rules may refer to an account have stayed.
pub(super) fn has_same_names(former: &Account, current: &Account) -> bool {
    former.spec.user == current.spec.user && former.spec.number == current.spec.number
}
