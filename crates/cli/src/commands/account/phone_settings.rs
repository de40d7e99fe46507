//! The values that a person types into a phone.

use tandem_wire::admin::{ListSipServerResponse, SipAccountInfo, SipServer};

use crate::client::Received;
use crate::output::table::plain;

/// Renders the credentials of an account, and its `servers`. `api_host` stands in for a node that does not know its own name.
pub(super) fn render(
    account: &Received<SipAccountInfo>,
    servers: &ListSipServerResponse,
    api_host: &str,
) -> String {
    let password = match account.password.as_str() {
        "" => "(not shown)".to_owned(),
        password => plain(password),
    };
    let host = |server: &SipServer| match server.host.as_str() {
        "" => api_host.to_owned(),
        host => plain(host),
    };
    let user = plain(&account.user);
    let (domain, label) = match servers.domain.as_str() {
        "" => (
            servers
                .items
                .first()
                .map_or_else(|| api_host.to_owned(), host),
            "Server",
        ),
        domain => (plain(domain), "Proxy"),
    };
    let mut lines = vec![
        ("Address", format!("sip:{user}@{domain}")),
        ("Username", user),
        ("Password", password),
    ];
    for server in &servers.items {
        let address = format!("{}:{}", host(server), server.port);
        lines.push(match &*plain(&server.transport) {
            "WS" => ("WebSocket", format!("ws://{address}")),
            "WSS" => ("WebSocket", format!("wss://{address}")),
            transport => (label, format!("{address} over {transport}")),
        });
    }
    let lines: Vec<_> = lines
        .iter()
        .map(|(label, value)| format!("  {label:10} {value}\n"))
        .collect();
    format!("\nSettings for the phone\n{}", lines.concat())
}
