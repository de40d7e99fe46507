//! The text after `create`: the new id, and one line in the words of the command's options.

use serde_json::Value;

use super::table::plain;

/// The options that tell objects apart, each with its field as a JSON pointer. Secrets are left out.
const OPTIONS: [(&str, &str); 16] = [
    ("name", "/name"),
    ("address", "/address"),
    ("numbers", "/numbers"),
    ("number", "/number"),
    ("allowed-addresses", "/allowed_addresses"),
    ("allowed-numbers", "/allowed_numbers"),
    ("auth-user", "/auth_username"),
    ("trunks", "/trunk_ids"),
    ("direct", "/rule/dispatch_rule_direct/room_name"),
    ("individual", "/rule/dispatch_rule_individual/room_prefix"),
    ("callee", "/rule/dispatch_rule_callee/room_prefix"),
    ("agent", "/room_config/agents/0/agent_name"),
    ("callers", "/inbound_numbers"),
    ("regions", "/regions"),
    ("room", "/room_name"),
    ("identity", "/participant_identity"),
];

/// `object` is the API's answer, and `id_key` its field with the id.
pub(crate) fn created(object: &Value, id_key: &str) -> String {
    let options: Vec<_> = OPTIONS
        .into_iter()
        .map(|(option, field)| (option, plain(&object.pointer(field))))
        .filter(|(_, value)| !value.is_empty())
        .map(|(option, value)| format!("{option} {value}"))
        .collect();
    let text = format!("created {}\n{}", plain(&object[id_key]), options.join("; "));
    format!("{}\n", text.trim_end())
}
