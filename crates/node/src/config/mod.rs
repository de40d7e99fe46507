//! The configuration of a node: one strict file, in which all mistakes are reported together.
//!
//! [`load`] reads a file into a [`Config`]; [`sections`] documents every key and its default. This module opens no
//! socket and no directory.

mod access;
mod check;
mod failover;
mod livekit;
mod mistakes;
mod nat;
mod outbound;
mod read;
mod reader;
mod recordings;
mod registrar;
pub mod sections;
mod sip_transport;
mod siprec;
mod strangers;
pub mod values;
mod webhooks;
mod webrtc;

use std::fs;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;

pub use mistakes::{ConfigError, Mistake, Position};
pub use sections::Config;
use tandem_control_plane::CallsWithoutTrunk;
use tandem_limits::LocalSites;
pub use webhooks::ReceiverUrl;

use crate::cli::DevArgs;
use sections::{Listener, Transport};
use values::Secret;
use webhooks::Webhooks;
use webrtc::DEFAULT_PORT;

/// Reads a configuration file.
///
/// # Errors
/// [`ConfigError`] with every mistake, in the order of the file.
pub fn load(file: &Path) -> Result<Config, ConfigError> {
    let text = fs::read_to_string(file).map_err(|error| ConfigError {
        file: file.to_owned(),
        mistakes: vec![Mistake {
            position: None,
            text: format!("cannot be read: {error}"),
        }],
    })?;
    parse(&text).map_err(|mistakes| ConfigError {
        file: file.to_owned(),
        mistakes,
    })
}

/// Parses the text of a configuration file.
///
/// # Errors
/// Every [`Mistake`], in the order of the text.
pub fn parse(text: &str) -> Result<Config, Vec<Mistake>> {
    let (config, mistakes) = read::read(text)?;
    let mistakes = check::check(&config, mistakes);
    if mistakes.is_empty() {
        Ok(config)
    } else {
        Err(mistakes)
    }
}

/// API key of `tandem dev`.
pub const DEV_KEY: &str = "devkey";
/// Secret of [`DEV_KEY`].
pub const DEV_SECRET: &str = "secret";

/// API key of `tandem dev` for the VideoSDK API.
pub const DEV_VIDEOSDK_KEY: &str = "videosdk-devkey";
/// Secret of [`DEV_VIDEOSDK_KEY`].
pub const DEV_VIDEOSDK_SECRET: &str = "videosdk-secret";

/// Returns the configuration of `tandem dev`: defaults, well-known API keys, and the options.
///
/// # Errors
/// Every [`Mistake`] in the options, under the names of the equivalent configuration keys.
pub fn dev(args: &DevArgs) -> Result<Config, Vec<Mistake>> {
    let mut config = Config::default();
    let keys = &mut config.api.keys;
    keys.insert(DEV_KEY.to_owned(), Secret::new(DEV_SECRET));
    let keys = &mut config.api.videosdk_keys;
    keys.insert(
        DEV_VIDEOSDK_KEY.to_owned(),
        Secret::new(DEV_VIDEOSDK_SECRET),
    );
    config.webhooks = Webhooks::for_local_receivers(args.webhook_url.clone());
    let first = args.bind.first().copied();
    let first = first.unwrap_or_else(|| config.http.listen.ip());
    config.http.listen = SocketAddr::new(first, args.http_port);
    config.http.local_sites = Some(LocalSites::new(
        args.bind.clone(),
        args.allow_host.clone(),
        args.allow_origin.clone(),
    ));
    config.grpc.listen = SocketAddr::new(first, args.grpc_port);
    config.webrtc.listen = SocketAddr::new(args.webrtc_ip.unwrap_or(first), args.webrtc_port);
    // Another UDP port suggests a second node on this machine.
    if args.webrtc_port != DEFAULT_PORT {
        config.webrtc.tcp_port = 0;
    }
    config.sip.listeners = listeners(args);
    config.sip.answer = args.answer;
    config.sip.strangers = strangers::Strangers::for_development(&args.bind);
    config.sip.threads =
        std::num::NonZero::new(args.sip_threads.into()).unwrap_or(config.sip.threads);
    // A first call needs only a rule; calls from other machines still need a trunk.
    config.sip.calls_without_trunk = CallsWithoutTrunk::FromLoopback;
    for file in &args.sound {
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        config.sounds.insert(name.into_owned(), file.clone());
    }
    config.rtp.ports = args.rtp_ports;
    config.limits.calls = args.rtp_ports.pairs();
    config.storage.dir.clone_from(&args.data_dir);
    let mistakes = check::check(&config, mistakes::Mistakes::new(""));
    if mistakes.is_empty() {
        Ok(config)
    } else {
        Err(mistakes)
    }
}

/// Checks the origin of a web page.
pub(crate) fn parse_origin(origin: &str) -> Result<String, String> {
    match origin.split_once("://") {
        Some((_, host)) if !host.is_empty() && !host.contains(['/', '*']) => Ok(origin.to_owned()),
        Some(_) | None => Err(format!(
            "{origin:?} is not an origin: write scheme and host, as in \"https://example.com\""
        )),
    }
}

/// Checks a value of `--allow-host`.
pub(crate) fn parse_host(host: &str) -> Result<String, String> {
    let is_name = !host.is_empty() && !host.contains([':', '/', '*']);
    if is_name || host.parse::<IpAddr>().is_ok() {
        return Ok(host.to_owned());
    }
    Err(format!(
        "{host:?} is not a host: leave out scheme and port, as in \"example.com\""
    ))
}

/// The port of `tandem dev` for SIP over WebSocket. Browsers refuse to connect to 5060 and 5061.
const DEV_WS_PORT: u16 = 7886;

/// Listens for SIP over UDP, TCP and WebSocket at each address. A SIP socket has one IP family, so `::` alone adds `0.0.0.0`, to
/// accept IPv4 as HTTP does.
fn listeners(args: &DevArgs) -> Vec<Listener> {
    // Another SIP port suggests a second node on this machine.
    let is_first = args.sip_port == Listener::default_for(Transport::Udp).address.port();
    let ws_port = args
        .sip_ws_port
        .unwrap_or(if is_first { DEV_WS_PORT } else { 0 });
    let ports = [
        (Transport::Udp, args.sip_port),
        (Transport::Tcp, args.sip_port),
        (Transport::Ws, ws_port),
    ];
    let all = |ip: &IpAddr| {
        ports.map(|(transport, port)| Listener {
            transport,
            address: SocketAddr::new(*ip, port),
        })
    };
    let addresses = &args.bind[..];
    let ipv4 = match addresses {
        [IpAddr::V6(ip)] if ip.is_unspecified() => Some(IpAddr::V4(Ipv4Addr::UNSPECIFIED)),
        _ => None,
    };
    addresses.iter().chain(&ipv4).flat_map(all).collect()
}

impl Config {
    /// Returns the complete configuration as a file, with all defaults; secrets are `[hidden]`.
    #[must_use]
    pub fn show(&self) -> String {
        toml::to_string(self).expect("every value of the configuration has a form in TOML")
    }
}

#[cfg(test)]
mod tests;
