//! Checks relations between keys. Each message has both values.

use std::net::{IpAddr, SocketAddr};

use tandem_api::PERSON_PREFIX;
use tandem_model::ApiKeyId;

use super::Config;
use super::duration::format_duration;
use super::mistakes::SettingErrors;
use super::sections::{
    Api, Backend, Failover, Public, Recordings, Records, Registrar, Role, Rooms, Secrets,
    SecureTransport, Sip, Speech, Transport,
};

/// Reports the mistakes in relations between keys.
pub(super) fn check(config: &Config, mistakes: &mut SettingErrors<'_>) {
    check_roles(config, mistakes);
    check_ports(config, mistakes);
    check_listeners(&config.sip, mistakes);
    check_port_conflicts(&tcp_listeners(config), mistakes);
    check_port_conflicts(&udp_listeners(&config.sip), mistakes);
    check_calls(config, mistakes);
    check_expiry(&config.sip.registrar, mistakes);
    check_networks(&config.sip, mistakes);
    check_floating_ips(config, mistakes);
    check_address_timeout(&config.failover, mistakes);
    check_webhooks(config, mistakes);
    check_key_limits(&config.api, mistakes);
    check_backend(&config.rooms, mistakes);
    check_cluster(config, mistakes);
    check_certificates(config, mistakes);
    check_key_source(&config.secrets, mistakes);
    check_bucket(&config.recordings, mistakes);
    check_postgres(&config.records, mistakes);
    check_metrics(config, mistakes);
    check_people(config, mistakes);
    check_domain(config, mistakes);
    check_mappings(&config.sip, mistakes);
    check_voices(&config.speech, mistakes);
}

fn check_people(config: &Config, mistakes: &mut SettingErrors<'_>) {
    let api = &config.api;
    let keys = api.keys.keys().chain(api.videosdk_keys.keys());
    for key in keys.filter(|key| key.starts_with(PERSON_PREFIX)) {
        let text = format!(
            "the API key {key:?} begins with {PERSON_PREFIX:?}, which marks people in the history: rename the key"
        );
        mistakes.at_key("api", text);
    }
    let Some(oidc) = &config.oidc else {
        return;
    };
    if let Err(text) = oidc.role_by_group_by_project() {
        mistakes.at_key("oidc.projects", text);
    }
    if !oidc.has_groups() {
        let text = "oidc.roles has no group, so nobody could sign in: add one, as in roles.admin = [\"staff\"]";
        mistakes.at_key("oidc", text.to_owned());
    }
    for name in oidc.reserved_parameters() {
        let text = format!("oidc.parameters has {name:?}, which a node sets itself: remove it");
        mistakes.at_key("oidc.parameters", text);
    }
}

fn check_roles(config: &Config, mistakes: &mut SettingErrors<'_>) {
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

fn check_ports(config: &Config, mistakes: &mut SettingErrors<'_>) {
    let ports = config.rtp.ports;
    if ports.pairs() == 0 {
        let text = format!("rtp.ports is {ports}: it needs an even port and the odd port after it");
        mistakes.at_key("rtp.ports", text);
    }
}

fn check_listeners(sip: &Sip, mistakes: &mut SettingErrors<'_>) {
    if sip.listeners.is_empty() {
        let text = "sip.listeners is empty: add at least one";
        mistakes.at_key("sip.listeners", text.to_owned());
    }
    if sip.tls.as_ref().is_some_and(|tls| tls.listen.is_empty()) {
        let text = "sip.tls.listen is empty: add at least one address, or remove [sip.tls]";
        mistakes.at_key("sip.tls.listen", text.to_owned());
    }
    if let Some(tls) = &sip.tls
        && tls.client_cert.is_some() != tls.client_key.is_some()
    {
        let text = "sip.tls has only one of client_cert and client_key: set both, or neither";
        mistakes.at_key("sip.tls", text.to_owned());
    }
}

fn check_mappings(sip: &Sip, mistakes: &mut SettingErrors<'_>) {
    for (number, listener) in sip.listeners.iter().enumerate() {
        let key = format!("sip.listeners[{number}]");
        if !matches!(
            (listener.transport, listener.advertised_transport),
            (_, None)
                | (Transport::Tcp, Some(SecureTransport::Tls))
                | (Transport::Ws, Some(SecureTransport::Wss))
        ) {
            let text = format!(
                "{key}.advertised_transport does not fit its transport: write \"tls\" for \"tcp\", or \"wss\" for \"ws\""
            );
            mistakes.at_key(&format!("{key}.advertised_transport"), text);
        }
        let is_mapped =
            listener.advertised_port.is_some() || listener.advertised_transport.is_some();
        if is_mapped && listener.address.port() == 0 {
            let text =
                format!("{key}.address has port 0, to which no mapping can lead: choose a port");
            mistakes.at_key(&format!("{key}.address"), text);
        }
    }
}

fn check_voices(speech: &Speech, mistakes: &mut SettingErrors<'_>) {
    for (number, row) in speech.voices.iter().enumerate() {
        let key = format!("speech.voices[{number}]");
        if row.url.is_none() && speech.url.is_none() {
            mistakes.at_key(
                &key,
                format!("{key} has no server: set its url, or speech.url"),
            );
        }
        if row.language.is_none() && row.name.is_none() {
            mistakes.at_key(
                &key,
                format!("{key} does not say when it speaks: set its language, its name, or both"),
            );
        }
    }
}

fn check_domain(config: &Config, mistakes: &mut SettingErrors<'_>) {
    if config.public.domain.is_none() && config.public != Public::default() {
        let text = "the settings of a public node need its domain: add --domain, or public.domain";
        mistakes.at_key("public", text.to_owned());
    }
    for (name, path) in config
        .sip
        .tls
        .iter()
        .flat_map(|tls| [("cert", &tls.cert), ("key", &tls.key)])
    {
        if path.as_os_str().is_empty()
            && !mistakes.given_keys().contains(&format!("sip.tls.{name}"))
        {
            mistakes.at_key("sip.tls", format!("sip.tls: {name} is missing"));
        }
    }
}

/// An address that the node binds, and the key that names it.
struct Binding {
    key: String,
    address: SocketAddr,
}

impl Binding {
    fn new(key: &str, address: SocketAddr) -> Self {
        Self {
            key: key.to_owned(),
            address,
        }
    }

    /// Port 0 picks a free port, so it never conflicts.
    fn conflicts_with(&self, other: &Self) -> bool {
        let one = self.address;
        let other = other.address;
        let same_family = one.is_ipv4() == other.is_ipv4();
        let wildcard = same_family && (one.ip().is_unspecified() || other.ip().is_unspecified());
        one.port() != 0 && one.port() == other.port() && (wildcard || one.ip() == other.ip())
    }
}

fn tcp_listeners(config: &Config) -> Vec<Binding> {
    let mut bindings = vec![
        Binding::new("http.listen", config.http.listen),
        Binding::new("grpc.listen", config.grpc.listen),
    ];
    if let Some(cluster) = &config.cluster {
        bindings.push(Binding::new("cluster.listen", cluster.listen));
    }
    bindings.extend(sip_listeners(&config.sip, |transport| {
        // WebSocket listeners bind TCP ports too.
        transport != Transport::Udp
    }));
    for (key, address) in [
        ("metrics.listen", config.metrics.listen),
        ("http.local_listen", config.http.local_listen),
        ("public.acme_listen", config.public.acme_listen),
        ("webrtc.turn.tls_listen", config.webrtc.turn.tls_listen),
    ] {
        bindings.extend(address.map(|address| Binding::new(key, address)));
    }
    for address in config.sip.tls.iter().flat_map(|tls| &tls.listen) {
        bindings.push(Binding::new("sip.tls.listen", *address));
    }
    bindings
}

fn udp_listeners(sip: &Sip) -> Vec<Binding> {
    sip_listeners(sip, |transport| transport == Transport::Udp)
}

fn sip_listeners(sip: &Sip, is_wanted: fn(Transport) -> bool) -> Vec<Binding> {
    sip.listeners
        .iter()
        .enumerate()
        .filter(|(_, listener)| is_wanted(listener.transport))
        .map(|(number, listener)| Binding {
            key: format!("sip.listeners[{number}].address"),
            address: listener.address,
        })
        .collect()
}

/// Reports each binding whose port an earlier one has taken at the same address.
fn check_port_conflicts(bindings: &[Binding], mistakes: &mut SettingErrors<'_>) {
    for (number, binding) in bindings.iter().enumerate() {
        let earlier = &bindings[..number];
        if let Some(other) = earlier.iter().find(|other| binding.conflicts_with(other)) {
            let text = format!(
                "{} is {} and {} is {}: change one of the ports",
                binding.key, binding.address, other.key, other.address
            );
            mistakes.at_key(&binding.key, text);
        }
    }
}

fn check_calls(config: &Config, mistakes: &mut SettingErrors<'_>) {
    let pairs = config.rtp.ports.pairs();
    // `check_ports` already reports a range without any pair.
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

fn check_expiry(registrar: &Registrar, mistakes: &mut SettingErrors<'_>) {
    if registrar.max_expiry < registrar.min_expiry {
        let key = "sip.registrar.max_expiry";
        let text = format!(
            "{key}: {} is out of range: write {} to 24h",
            format_duration(registrar.max_expiry),
            format_duration(registrar.min_expiry)
        );
        mistakes.at_key(key, text);
    }
}

/// Peers only receive addresses of their own IP family.
fn check_networks(sip: &Sip, mistakes: &mut SettingErrors<'_>) {
    for (number, peers) in sip.networks.iter().enumerate() {
        let network = &peers.network.0;
        if let Some(ip) = peers.advertised_ip
            && ip.is_ipv4() != network.network().addr().is_ipv4()
        {
            let key = format!("sip.networks[{number}].advertised_ip");
            let text = format!(
                "{key} is {ip}, but its network is {}: write both as IPv4, or both as IPv6",
                network.as_str()
            );
            mistakes.at_key(&key, text);
        }
    }
}

fn check_floating_ips(config: &Config, mistakes: &mut SettingErrors<'_>) {
    let sip = &config.sip;
    let key = "sip.floating_ips";
    for ip in &sip.floating_ips {
        let has_listener = sip
            .listeners
            .iter()
            .map(|listener| &listener.address)
            .chain(sip.tls.iter().flat_map(|tls| &tls.listen))
            .any(|address| address.is_ipv4() == ip.is_ipv4());
        if !has_listener {
            let text = format!(
                "{key} has {ip}, but no listener has its IP family: add one to sip.listeners"
            );
            mistakes.at_key(key, text);
        }
    }
    let families = |ips: &[IpAddr]| ips.iter().map(IpAddr::is_ipv4).collect::<Vec<_>>();
    let public = &sip.floating_advertised_ips;
    if !public.is_empty() && families(public) != families(&sip.floating_ips) {
        let text = format!(
            "sip.floating_advertised_ips is {public:?} and {key} is {:?}: write one public address of the same IP family for each",
            sip.floating_ips
        );
        mistakes.at_key("sip.floating_advertised_ips", text);
    }
    if let Some(dir) = &sip.floating_state_dir
        && sip.floating_ips.is_empty()
    {
        let text = format!(
            "sip.floating_state_dir is {}, but {key} is empty: list this host's private address for the floating one there",
            dir.display()
        );
        mistakes.at_key("sip.floating_state_dir", text);
    }
}

fn check_address_timeout(failover: &Failover, mistakes: &mut SettingErrors<'_>) {
    let timeout = failover.address_timeout;
    let is_default = timeout == Failover::default().address_timeout;
    if !is_default && timeout > failover.effective_address_timeout() {
        let text = format!(
            "failover.address_timeout is {}, which is more than half of failover.max_outage: raise that to {}",
            format_duration(timeout),
            format_duration(2 * timeout)
        );
        mistakes.at_key("failover.address_timeout", text);
    }
}

fn check_webhooks(config: &Config, mistakes: &mut SettingErrors<'_>) {
    let keys = &config.api.keys;
    match &config.webhooks.api_key {
        // The log is not open yet, so only the form of its keys can be checked.
        Some(key) if !config.api.has_key(key) && !ApiKeyId::is_generated(key) => {
            let text = format!(
                "webhooks.api_key is {key:?}: name a key of [api.keys] or of `tandem key list`"
            );
            mistakes.at_key("webhooks.api_key", text);
        }
        None if !config.webhooks.urls.is_empty() && keys.len() > 1 => {
            let text = format!(
                "webhooks.urls is set, and [api.keys] has {} keys: name the signing key in webhooks.api_key",
                keys.len()
            );
            mistakes.at_key("webhooks.urls", text);
        }
        Some(_) | None => {}
    }
}

/// A mistyped name would leave the key without limits.
fn check_key_limits(api: &Api, mistakes: &mut SettingErrors<'_>) {
    for key in api.limits_without_key() {
        let text = format!(
            "api.key_limits has the unknown key {key:?}: name one of [api.keys] or [api.videosdk_keys]"
        );
        mistakes.at_key("api.key_limits", text);
    }
}

fn check_backend(rooms: &Rooms, mistakes: &mut SettingErrors<'_>) {
    match (rooms.backend, &rooms.livekit) {
        (Backend::LiveKit, None) => {
            let text = "rooms.backend is \"livekit\": add [rooms.livekit] with url, api_key and api_secret";
            mistakes.at_key("rooms.backend", text.to_owned());
        }
        (Backend::Tandem, Some(_)) => {
            let text = "[rooms.livekit] is not used: set rooms.backend = \"livekit\", or remove the section";
            mistakes.at_key("rooms.livekit", text.to_owned());
        }
        (Backend::LiveKit, Some(_)) | (Backend::Tandem, None) => {}
    }
}

/// Without certificates, any program that reaches the port between nodes can read and change everything.
fn check_cluster(config: &Config, mistakes: &mut SettingErrors<'_>) {
    let Some(cluster) = &config.cluster else {
        return;
    };
    if cluster.is_managed {
        return;
    }
    if cluster.name.is_empty() && !mistakes.given_keys().contains("cluster.name") {
        mistakes.at_key("cluster", "cluster: name is missing".to_owned());
    }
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

fn check_certificates(config: &Config, mistakes: &mut SettingErrors<'_>) {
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

fn check_key_source(secrets: &Secrets, mistakes: &mut SettingErrors<'_>) {
    if let (Some(file), Some(variable)) = (&secrets.key_file, &secrets.key_env) {
        let text = format!(
            "secrets.key_file is {:?} and secrets.key_env is {variable:?}: keep one of them",
            file.display().to_string()
        );
        mistakes.at_key("secrets.key_env", text);
    }
}

fn check_metrics(config: &Config, mistakes: &mut SettingErrors<'_>) {
    if config.metrics.token.is_some() && !config.metrics.allowed_networks.is_empty() {
        let text = "metrics.allowed_networks has no effect, because metrics.token is required from every network: remove one of them";
        mistakes.at_key("metrics.allowed_networks", text.to_owned());
    }
}

fn check_postgres(records: &Records, mistakes: &mut SettingErrors<'_>) {
    if let Err(error) = records.postgres() {
        let text = format!("records.postgres_url: {error}");
        mistakes.at_key("records.postgres_url", text);
    }
}

fn check_bucket(recordings: &Recordings, mistakes: &mut SettingErrors<'_>) {
    if let Some(s3) = &recordings.s3
        && let Err(text) = s3.to_bucket().check()
    {
        mistakes.at_key("recordings.s3", format!("recordings.s3: {text}"));
    }
}
