//! The change of an API key in the history, field by field.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use tandem_api_base::messages::to_wire::timestamp;
use tandem_catalog::KeyEvent;
use tandem_model::ApiKeySpec;
use tandem_wire::admin as wire;

use super::to_wire::limits;

pub(crate) fn change(event: &KeyEvent) -> wire::ObjectChange {
    let key = event.key();
    let (action, before, after) = match event {
        KeyEvent::Created(_) => ("create", None, Some(&key.spec)),
        KeyEvent::Updated { before, .. } => ("update", Some(&**before), Some(&key.spec)),
        KeyEvent::Revoked(_) => ("delete", Some(&key.spec), None),
    };
    let before = before.map(values).unwrap_or_default();
    let after = after.map(values).unwrap_or_default();
    let paths: BTreeSet<_> = before.keys().chain(after.keys()).collect();
    let fields = paths.into_iter().map(|path| wire::FieldChange {
        path: path.clone(),
        before: before.get(path).cloned().unwrap_or_default(),
        after: after.get(path).cloned().unwrap_or_default(),
    });
    wire::ObjectChange {
        action: action.to_owned(),
        kind: "api_key".to_owned(),
        id: key.id.to_string(),
        name: key.spec.description.to_string(),
        fields: fields.filter(|field| field.before != field.after).collect(),
        in_project: None,
    }
}

/// The fields that are set, as JSON by their paths.
fn values(spec: &ApiKeySpec) -> BTreeMap<String, String> {
    let mut values = vec![
        ("description".to_owned(), json!(spec.description)),
        ("role".to_owned(), json!(spec.role.name())),
        (
            "expires_at".to_owned(),
            json!(spec.expires_at.map(timestamp)),
        ),
        ("signs".to_owned(), json!(spec.signs)),
        ("all_projects".to_owned(), json!(spec.all_projects)),
    ];
    if let Value::Object(limits) = json!(limits(&spec.limits)) {
        values.extend(
            limits
                .into_iter()
                .map(|(name, value)| (format!("limits.{name}"), value)),
        );
    }
    let unset = [json!(null), json!(false), json!(0), json!(""), json!([])];
    let set = values
        .into_iter()
        .filter(|(_, value)| !unset.contains(value));
    set.map(|(path, value)| (path, value.to_string())).collect()
}
