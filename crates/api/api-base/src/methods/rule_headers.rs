//! Reads `headers` in the JSON of a dispatch rule. LiveKit's rule has no such field, but its trunks and calls do, so
//! people write it here too.

use serde_json::{Map, Value};
use tandem_model::attribute;

/// The fields of the requests that have a rule, or an update of one.
const RULE_FIELDS: [&str; 4] = ["dispatch_rule", "dispatchRule", "replace", "update"];

/// Turns the `headers` of a rule into the attributes `tandem.headers.add.NAME`, which all SDKs can read and write back.
#[must_use]
pub fn headers_as_attributes(mut request: Value) -> Value {
    for field in RULE_FIELDS {
        if let Some(rule) = request.get_mut(field).and_then(Value::as_object_mut) {
            move_headers(rule);
        }
    }
    // Old clients write the fields of a new rule at the top.
    if let Some(rule) = request.as_object_mut() {
        move_headers(rule);
    }
    request
}

fn move_headers(rule: &mut Map<String, Value>) {
    let Some(Value::Object(headers)) = rule.remove("headers") else {
        return;
    };
    let attributes = rule.entry("attributes").or_insert(Value::Null);
    if attributes.is_null() {
        *attributes = Map::new().into();
    }
    // Attributes of another type make the request malformed.
    if let Some(attributes) = attributes.as_object_mut() {
        for (name, value) in headers {
            attributes.insert([attribute::HEADERS_ADD, &name].concat(), value);
        }
    }
}
