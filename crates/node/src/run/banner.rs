//! The text that a node prints when it is ready.

use std::collections::BTreeSet;
use std::io::Write as _;

use tandem_api::connectable;
use tandem_cli::Terminal;
use tandem_node::config::Config;
use tandem_node::config::sections::Role;
use tandem_node::config::{DEV_KEY, DEV_TWILIO_KEY, DEV_VIDEOSDK_KEY};
use tandem_node::managed::NodeFiles;
use tandem_node::member;
use tandem_sip_proto::Transport;
use tandem_wire::admin::PublicPort;

use super::diagnosis::public_ports;
use super::own_ports::advertised_sip;
use super::{Mode, Node};

/// Prints the addresses of the node, and environment variables ready to paste.
pub(super) fn print(config: &Config, node: &Node, mode: Mode) {
    let url = &node.api.url;
    let mut text = format!(
        "Tandem {} is ready at revision {}.\n  HTTP   {url}\n  gRPC   {}\n",
        env!("CARGO_PKG_VERSION"),
        node.state.plane().revision(),
        node.api.grpc
    );
    if let Some(address) = config.http.local_listen.map(connectable) {
        text.push_str(&format!(
            "  Local  http://{address}, for agents and commands on this host\n"
        ));
    }
    for listener in node.signalling.io().listeners() {
        text.push_str(&format!(
            "  SIP    {} {}",
            listener.transport.as_str(),
            listener.address
        ));
        let (transport, port) = advertised_sip(config).published(*listener);
        if (transport, port) != (listener.transport, listener.address.port()) {
            text.push_str(&format!(
                ", published as {} port {port}",
                transport.as_str()
            ));
        }
        text.push('\n');
    }
    if let (Mode::Dev, Some(tls)) = (mode, &config.sip.tls) {
        text.push_str(&format!("  Cert   {}\n", tls.cert.display()));
    }
    if let Some(peers) = &node.peers {
        text.push_str(&format!("  nodes  {}\n", peers.address()));
    }
    if let Some(cluster) = config.cluster.as_ref().filter(|cluster| cluster.is_managed) {
        let address = member::own(config, cluster).address;
        text.push_str(&format!(
            "  Member node {} of {:?}, at {address}\n",
            config.node.id, cluster.name
        ));
    }
    if let Some(backend) = node.rooms.all().backend() {
        text.push_str(&format!("  rooms  {}\n", backend.url()));
    }
    if let Some(address) = node.api.metrics.map(connectable) {
        text.push_str(&format!("  Stats  http://{address}/metrics\n"));
    }
    if let Some(address) = node.api.webrtc {
        text.push_str(&format!("  WebRTC {address}\n"));
    }
    text.push_str(&format!(
        "  RTP    {}-{}\n\n",
        config.rtp.ports.first, config.rtp.ports.last
    ));
    text.push_str(&format!("The console is at {url}/console\n\n"));
    text.extend(public_hint(config, node).or_else(|| websocket_hint(node)));
    if node.test_phone.is_some() {
        text.push_str(&format!(
            "Open {url} in a browser to call this node, or to talk with callers.\n\n"
        ));
    }
    text.push_str(&format!("export LIVEKIT_URL={url}\n"));
    let admin_key = NodeFiles::new(&config.storage.dir).admin_key_path();
    if admin_key.exists() {
        text.push_str(&format!(
            "source {} # the first API key\n",
            admin_key.display()
        ));
    }
    let application_key = NodeFiles::new(&config.storage.dir).application_key_path();
    if application_key.exists() {
        text.push_str(&format!(
            "# The key for agents and applications is in {}\n",
            application_key.display()
        ));
    }
    // Only the well-known keys of `tandem dev` are printed, never an operator's own secret.
    if let Some((key, secret)) = config
        .api
        .keys
        .iter()
        .find(|(key, _)| *key != DEV_TWILIO_KEY)
        .filter(|(key, _)| *key == DEV_KEY)
    {
        text.push_str(&format!(
            "export LIVEKIT_API_KEY={key}\nexport LIVEKIT_API_SECRET={}\n",
            secret.reveal()
        ));
    }
    if let Some(secret) = config
        .api
        .keys
        .get(DEV_TWILIO_KEY)
        .filter(|_| mode == Mode::Dev)
    {
        text.push_str(&format!(
            "export TWILIO_ACCOUNT_SID={DEV_TWILIO_KEY}\nexport TWILIO_AUTH_TOKEN={}\n",
            secret.reveal()
        ));
    }
    if let Some(secret) = config.api.videosdk_keys.get(DEV_VIDEOSDK_KEY) {
        text.push_str(&format!(
            "export VIDEOSDK_API_ENDPOINT={url}\nexport VIDEOSDK_API_KEY={DEV_VIDEOSDK_KEY}\nexport VIDEOSDK_SECRET={}\n",
            secret.reveal()
        ));
    }
    // A closed standard output does not stop the node.
    let mut out = Terminal::stdout();
    let _ = out.write_all(text.as_bytes()).and_then(|()| out.flush());
}

fn websocket_hint(node: &Node) -> Option<String> {
    let listener = node
        .signalling
        .io()
        .listeners()
        .iter()
        .find(|listener| listener.transport.is_websocket())?;
    let scheme = listener.transport.as_str().to_ascii_lowercase();
    Some(format!(
        "JsSIP and SIP.js connect to {scheme}://{}\n\n",
        connectable(listener.address)
    ))
}

/// The addresses for the carrier, and the ports for the firewall; `None` without a domain.
fn public_hint(config: &Config, node: &Node) -> Option<String> {
    let domain = config.public.domain.as_ref()?;
    let ports = public_ports(config, node);
    let mut lines = Vec::new();
    if config.node.has_role(Role::Gateway) {
        lines.push(format!(
            "Give your carrier the address {}, and one of:",
            config.sip.advertised_ip?
        ));
        for port in ports
            .iter()
            .filter(|port| port.service == "SIP" && !port.transport.starts_with("WS"))
        {
            // Each IP family has its own listeners.
            let line = format!("  {}", carrier_uri(domain, port));
            if !lines.contains(&line) {
                lines.push(line);
            }
        }
    }
    let numbers = |is_udp: bool| {
        let sorted: BTreeSet<_> = ports
            .iter()
            .filter(|port| (port.transport == "UDP") == is_udp)
            .map(|port| port.port)
            .collect();
        sorted.into_iter().map(|port| port.to_string())
    };
    lines.push("Open these ports in the firewall:".to_owned());
    lines.push(format!(
        "  TCP    {}",
        Vec::from_iter(numbers(false)).join(", ")
    ));
    lines.push(format!(
        "  UDP    {}",
        Vec::from_iter(numbers(true).chain([config.rtp.ports.to_string()])).join(", ")
    ));
    if let Some(peers) = &node.peers {
        lines.push(format!(
            "  both   {}, only for other nodes",
            peers.address().port()
        ));
    }
    lines.extend(
        node.certificates
            .problems()
            .iter()
            .map(|problem| format!("Warning: {}", problem.text)),
    );
    lines.push("Then check it all with `tandem doctor`, from another machine.\n\n".to_owned());
    Some(lines.join("\n"))
}

/// Leaves the default port out, because a carrier looks up SRV records only for a URI without a port (RFC 3263 §4.2).
fn carrier_uri(domain: &str, port: &PublicPort) -> String {
    let transport = port.transport.to_ascii_lowercase();
    let default_port = Transport::of(transport.as_bytes()).map(Transport::default_port);
    if default_port.map(u32::from) == Some(port.port) {
        format!("sip:{domain};transport={transport}")
    } else {
        format!("sip:{domain}:{};transport={transport}", port.port)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn carrier_uri_omits_default_port() {
        for (transport, port, uri) in [
            ("UDP", 5060, "sip:example.com;transport=udp"),
            ("TLS", 5061, "sip:example.com;transport=tls"),
            ("TCP", 5061, "sip:example.com:5061;transport=tcp"),
        ] {
            let port = PublicPort {
                transport: transport.to_owned(),
                port,
                ..PublicPort::default()
            };
            assert_eq!(carrier_uri("example.com", &port), uri);
        }
    }
}
