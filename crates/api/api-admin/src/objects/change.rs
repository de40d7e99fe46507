//! The difference between two states of an object, field by field.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;
use tandem_api_base::messages::url_tokens;
use tandem_catalog::Object;
use tandem_control_plane::Vault;
use tandem_model::{PhoneNumber, Project};
use tandem_wire::admin as wire;
use tandem_wire::document::{self, child, is_secret};

use super::number_lists;
use super::to_wire::{self, with_secrets};

/// Shown in place of a secret.
const SECRET: &str = "(secret)";
/// A field that only differences have: the hidden parts of a webhook's URL.
const URL_TOKENS: &str = "url.tokens";

/// Values in JSON by their paths.
type Values = BTreeMap<String, String>;

/// Compares two states of an object; `None` if they have the same settings. Secrets are compared in clear text, and
/// never shown.
pub(crate) fn change(
    vault: &Vault,
    before: Option<&Object>,
    after: Option<&Object>,
) -> Option<wire::ObjectChange> {
    let (action, object) = match (before, after) {
        (None, None) => return None,
        (Some(before), Some(after)) if before.same_settings(after) => return None,
        (Some(_), Some(after)) => ("update", after),
        (None, Some(after)) => ("create", after),
        (Some(before), None) => ("delete", before),
    };
    let [before, after] = [before, after].map(|state| values(vault, state));
    let fields = changed_fields(&before, &after);
    let id = object.id();
    // Objects can differ in their sealed bytes alone, and then no field has changed.
    (!fields.is_empty()).then(|| wire::ObjectChange {
        action: action.to_owned(),
        kind: id.kind().to_owned(),
        id: id.as_str().to_owned(),
        name: object.name().to_owned(),
        fields,
        in_project: None,
    })
}

/// As [`change`], for two states of a project.
pub(crate) fn project_change(
    before: Option<&Project>,
    after: Option<&Project>,
) -> Option<wire::ObjectChange> {
    let (action, project) = match (before, after) {
        (None, None) => return None,
        (Some(_), Some(after)) => ("update", after),
        (None, Some(after)) => ("create", after),
        (Some(before), None) => ("delete", before),
    };
    let fields = changed_fields(&project_values(before), &project_values(after));
    (!fields.is_empty()).then(|| wire::ObjectChange {
        action: action.to_owned(),
        kind: document::Section::PROJECTS.kind.to_owned(),
        id: project.id.to_string(),
        name: project.spec.name.to_string(),
        fields,
        in_project: None,
    })
}

fn project_values(project: Option<&Project>) -> Values {
    let mut values = Values::new();
    let Some(project) = project else {
        return values;
    };
    let rest = project.with_spec(project.spec.with_numbers(Vec::new()));
    let fields = document::fields(&to_wire::project(&rest));
    for (name, value) in fields.into_iter().flat_map(|(_, fields)| fields) {
        flatten(name, value, &mut values);
    }
    values.remove("id");
    if !project.spec.numbers.is_empty() {
        values.insert("numbers".to_owned(), number_list(&project.spec.numbers));
    }
    values
}

fn changed_fields(before: &Values, after: &Values) -> Vec<wire::FieldChange> {
    let paths: BTreeSet<_> = before.keys().chain(after.keys()).collect();
    paths
        .into_iter()
        .filter(|path| before.get(*path) != after.get(*path))
        .map(|path| wire::FieldChange {
            path: path.clone(),
            before: shown(before, path),
            after: shown(after, path),
        })
        .collect()
}

fn number_list(numbers: &[PhoneNumber]) -> String {
    let texts: Vec<_> = numbers.iter().map(PhoneNumber::as_str).collect();
    serde_json::to_string(&texts).expect("texts have a JSON form")
}

fn shown(values: &Values, path: &str) -> String {
    match values.get(path) {
        Some(_) if is_secret(path) || path == URL_TOKENS => SECRET.to_owned(),
        value => value.cloned().unwrap_or_default(),
    }
}

fn values(vault: &Vault, object: Option<&Object>) -> Values {
    let mut values = Values::new();
    let (rest, lists) = object.map(number_lists::split).unzip();
    for (name, list) in lists.unwrap_or_default() {
        values.insert(name.to_owned(), number_list(&list));
    }
    let fields = rest.and_then(|rest| {
        let mut message = with_secrets(vault, &rest);
        if let Some(wire::object::Kind::DispatchRule(rule)) = &mut message.kind {
            url_tokens::hide(rule);
        }
        document::fields(&message)
    });
    for (name, value) in fields.into_iter().flat_map(|(_, fields)| fields) {
        flatten(name, value, &mut values);
    }
    // The id is reported with the change itself, and not as one of its fields.
    values.remove("id");
    // The message hides the URL's tokens, so a change of only a token would otherwise go unnoticed.
    if let Some(Object::Webhook(webhook)) = object
        && let Some(sealed) = &webhook.spec.sealed_url
    {
        let url = vault.open_webhook_url(sealed).unwrap_or_default();
        values.insert(URL_TOKENS.to_owned(), url);
    }
    if let Some(Object::DispatchRule(rule)) = object {
        for sealed in rule.spec.attributes.sealed_urls().values() {
            *values.entry(URL_TOKENS.to_owned()).or_default() +=
                &vault.open_webhook_url(sealed).unwrap_or_default();
        }
    }
    values
}

/// A list of texts stays one value, so that an inserted number does not change the paths of the following ones.
fn flatten(path: String, value: Value, values: &mut Values) {
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            for (name, field) in fields {
                flatten(child(&path, name), field, values);
            }
        }
        Value::Array(items) if items.iter().any(Value::is_object) => {
            for (index, item) in items.into_iter().enumerate() {
                flatten(child(&path, index), item, values);
            }
        }
        Value::Null
        | Value::Bool(_)
        | Value::Number(_)
        | Value::String(_)
        | Value::Array(_)
        | Value::Object(_) => {
            values.insert(path, value.to_string());
        }
    }
}
