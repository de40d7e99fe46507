//! Checks relations between keys. Each message has both values.

use std::net::SocketAddr;

use super::access::check_key_limits;
use super::livekit::check_backend;
use super::mistakes::{Mistake, Mistakes};
use super::nat::check_networks;
use super::sections::{Config, Transport};
use super::values::{Role, format_duration};
use super::webhooks::check_webhooks;

/// Returns all mistakes: those found while reading, and those in relations between keys.
pub(super) fn check(config: &Config, mistakes: Mistakes<'_>) -> Vec<Mistake> {
    check_roles(config, &mistakes);
    check_ports(config, &mistakes);
    check_listeners(config, &mistakes);
    check_calls(config, &mistakes);
    check_networks(&config.sip, &mistakes);
    check_webhooks(config, &mistakes);
    check_key_limits(&config.api, &mistakes);
    check_backend(&config.rooms, &mistakes);
    check_cluster(config, &mistakes);
    check_certificates(config, &mistakes);
    if let (Some(file), Some(variable)) = (&config.secrets.key_file, &config.secrets.key_env) {
        let text = format!(
            "secrets.key_file is {:?} and secrets.key_env is {variable:?}: keep one of them",
            file.display().to_string()
        );
        mistakes.at_key("secrets.key_env", text);
    }
    if let Some(Err(text)) = config
        .recordings
        .s3
        .as_ref()
        .map(|s3| s3.to_bucket().check())
    {
        mistakes.at_key("recordings.s3", format!("recordings.s3: {text}"));
    }
    mistakes.into_sorted()
}

fn check_roles(config: &Config, mistakes: &Mistakes<'_>) {
    let roles = &config.node.roles;
    if roles.is_empty() {
        let text = "node.roles is empty: list one or more of \"voter\", \"gateway\" and \"rooms\"";
        mistakes.at_key("node.roles", text.to_owned());
    }
    if config.cluster.is_none() && roles.len() < Role::ALL.len() {
        let text = "node.roles lacks a role, and without [cluster] no other node can have it: list all three, or \
                    add [cluster]";
        mistakes.at_key("node.roles", text.to_owned());
    }
}

fn check_certificates(config: &Config, mistakes: &Mistakes<'_>) {
    for (number, listener) in config.sip.listeners.iter().enumerate() {
        if listener.transport == Transport::Wss && config.sip.tls.is_none() {
            let key = format!("sip.listeners[{number}].transport");
            let text = format!("{key} is \"wss\", and there are no certificates: add [sip.tls]");
            mistakes.at_key(&key, text);
        }
    }
    for (key, has_tls) in [
        ("http.tls", config.http.tls),
        ("grpc.tls", config.grpc.tls),
        (
            "webrtc.turn.tls_listen",
            config.webrtc.turn.tls_listen.is_some(),
        ),
    ] {
        if has_tls && config.sip.tls.is_none() {
            let text = format!("{key} is set, and there are no certificates: add [sip.tls]");
            mistakes.at_key(key, text);
        }
    }
}

/// Without certificates, any program that reaches the port between nodes can read and change everything.
fn check_cluster(config: &Config, mistakes: &Mistakes<'_>) {
    let Some(cluster) = &config.cluster else {
        return;
    };
    let is_here = cluster.listen.ip().to_canonical().is_loopback();
    if cluster.tls.is_none() && !cluster.insecure && !is_here {
        let text = format!(
            "cluster.listen is {} without [cluster.tls]: create certificates with \"tandem cluster cert\", or set \
             cluster.insecure = true if only nodes can reach this port",
            cluster.listen
        );
        mistakes.at_key("cluster.listen", text);
    }
}

fn check_ports(config: &Config, mistakes: &Mistakes<'_>) {
    let ports = config.rtp.ports;
    if ports.pairs() == 0 {
        let text = format!("rtp.ports is {ports}: it needs an even port and the odd port after it");
        mistakes.at_key("rtp.ports", text);
    }
}

fn check_listeners(config: &Config, mistakes: &Mistakes<'_>) {
    if config.sip.listeners.is_empty() {
        mistakes.at_key(
            "sip.listeners",
            "sip.listeners is empty: add at least one".to_owned(),
        );
    }
    let mut taken: Vec<(String, SocketAddr)> = vec![("http.listen".to_owned(), config.http.listen)];
    let tcp = config.sip.listeners.iter().enumerate();
    let tcp = tcp.filter(|(_, listener)| listener.transport != Transport::Udp);
    let tcp = tcp
        .map(|(number, listener)| (format!("sip.listeners[{number}].address"), listener.address));
    let tcp = tcp.chain(
        config
            .metrics
            .listen
            .map(|address| ("metrics.listen".to_owned(), address)),
    );
    let grpc = ("grpc.listen".to_owned(), config.grpc.listen);
    let cluster = config.cluster.as_ref();
    let cluster = cluster.map(|cluster| ("cluster.listen".to_owned(), cluster.listen));
    let tls = config.sip.tls.iter().flat_map(|tls| &tls.listen);
    let tls = tls.map(|address| ("sip.tls.listen".to_owned(), *address));
    if config
        .sip
        .tls
        .as_ref()
        .is_some_and(|tls| tls.listen.is_empty())
    {
        let text = "sip.tls.listen is empty: add at least one address, or remove [sip.tls]";
        mistakes.at_key("sip.tls.listen", text.to_owned());
    }
    for (key, address) in std::iter::once(grpc).chain(cluster).chain(tcp).chain(tls) {
        report_port_conflict(&taken, &key, address, mistakes);
        taken.push((key, address));
    }
    let mut taken = Vec::new();
    for (number, listener) in config.sip.listeners.iter().enumerate() {
        if listener.transport == Transport::Udp {
            let key = format!("sip.listeners[{number}].address");
            report_port_conflict(&taken, &key, listener.address, mistakes);
            taken.push((key, listener.address));
        }
    }
}

/// Reports a listener whose port is already taken at the same address. Port 0 never conflicts.
fn report_port_conflict(
    taken: &[(String, SocketAddr)],
    key: &str,
    address: SocketAddr,
    mistakes: &Mistakes<'_>,
) {
    let conflicts = |other: &&(String, SocketAddr)| {
        let (one, other) = (address, other.1);
        let same_family = one.is_ipv4() == other.is_ipv4();
        let wildcard = same_family && (one.ip().is_unspecified() || other.ip().is_unspecified());
        one.port() != 0 && one.port() == other.port() && (wildcard || one.ip() == other.ip())
    };
    if let Some((other_key, other)) = taken.iter().find(conflicts) {
        let text =
            format!("{key} is {address} and {other_key} is {other}: change one of the ports");
        mistakes.at_key(key, text);
    }
}

fn check_calls(config: &Config, mistakes: &Mistakes<'_>) {
    let pairs = config.rtp.ports.pairs();
    if pairs > 0 && config.limits.calls > pairs {
        let text = format!(
            "limits.calls is {}, but rtp.ports {} has ports for {pairs} calls: lower limits.calls, or widen rtp.ports",
            config.limits.calls, config.rtp.ports
        );
        mistakes.at_key("limits.calls", text);
    }
    let sip = &config.sip;
    if sip.ringing_timeout > sip.max_call_duration {
        let text = format!(
            "sip.ringing_timeout is {} and sip.max_call_duration is {}: the first must not be longer than the second",
            format_duration(sip.ringing_timeout),
            format_duration(sip.max_call_duration)
        );
        mistakes.at_key("sip.ringing_timeout", text);
    }
    let limits = &sip.limits;
    if limits.connections_per_source > limits.connections {
        let text = format!(
            "sip.limits.connections_per_source is {} and sip.limits.connections is {}: the first must not be higher than the second",
            limits.connections_per_source, limits.connections
        );
        mistakes.at_key("sip.limits.connections_per_source", text);
    }
}
