//! The values that a person types into a phone.

use serde_json::Value;

use crate::output::table::{items, plain, record};

/// Renders an account with its `servers`. `api_host` stands in for a node that does not know its own name.
pub(super) fn render(account: &Value, servers: &Value, api_host: &str) -> String {
    let mut account = account.clone();
    let password = match plain(&account["password"].take()) {
        password if password.is_empty() => "(not shown)".to_owned(),
        password => password,
    };
    let host = |server: &Value| match plain(&server["host"]) {
        host if host.is_empty() => api_host.to_owned(),
        host => host,
    };
    let user = plain(&account["user"]);
    let mut lines = vec![
        ("Address", format!("sip:{user}@{}", host(&servers[0]))),
        ("Username", user),
        ("Password", password),
    ];
    for server in items(servers) {
        let address = format!("{}:{}", host(server), server["port"]);
        lines.push(match &*plain(&server["transport"]) {
            "WS" => ("WebSocket", format!("ws://{address}")),
            "WSS" => ("WebSocket", format!("wss://{address}")),
            transport => ("Server", format!("{address} over {transport}")),
        });
    }
    let lines: Vec<_> = lines
        .iter()
        .map(|(label, value)| format!("  {label:10} {value}\n"))
        .collect();
    format!(
        "{}\nSettings for the phone\n{}",
        record(&account),
        lines.concat()
    )
}
