//! The options of `tandem dev`, and the configuration that they stand for.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::num::NonZero;
use std::path::PathBuf;

use anyhow::Context as _;
use clap::Args;
use tandem_control_plane::CallsWithoutTrunk;
use tandem_limits::LocalSites;

use crate::config::sections::{
    Answer, Listener, ReceiverUrl, Refusals, Sip, SipTls, Transport, WebRtc,
};
use crate::config::values::{Network, PortRange, Secret, parse_origin};
use crate::config::{
    Config, DEV_KEY, DEV_SECRET, DEV_TWILIO_KEY, DEV_TWILIO_SECRET, DEV_VIDEOSDK_KEY,
    DEV_VIDEOSDK_SECRET, SettingError,
};
use crate::dev_certificate::{self, CERTIFICATE_FILE, KEY_FILE};

/// The port of `tandem dev` for SIP over WebSocket. Browsers refuse to connect to 5060 and 5061.
const DEV_WS_PORT: u16 = 7886;
/// The port for SIP over TLS (RFC 3261 §18.2.1).
const SIP_TLS_PORT: u16 = 5061;

/// Options of `tandem dev`; [`DevArgs::to_config`] sets everything else.
#[derive(Clone, Debug, Args)]
pub struct DevArgs {
    /// Data directory; created if missing
    #[arg(long, value_name = "DIR", default_value = "./tandem-data")]
    pub data_dir: PathBuf,
    /// Address to listen on; repeat for several (HTTP and gRPC use the first)
    #[arg(long, value_name = "IP", default_value = "127.0.0.1")]
    pub bind: Vec<IpAddr>,
    /// Address at which phones and browsers reach the node, if its ports are forwarded there, as from a container. With a
    /// loopback address, every caller counts as local, and needs no trunk
    #[arg(long, value_name = "IP", value_parser = parse_advertised)]
    pub advertise: Option<IpAddr>,
    /// Also serve requests for this host name, and its pages; repeat for several
    #[arg(long, value_name = "NAME", value_parser = parse_host)]
    pub allow_host: Vec<String>,
    /// Also serve the pages of this origin, such as `https://app.example.com`; repeat for several
    #[arg(long, value_name = "ORIGIN", value_parser = parse_origin)]
    pub allow_origin: Vec<String>,
    /// When to answer inbound calls
    #[arg(long, value_enum, default_value = "when-heard")]
    pub answer: Answer,
    /// Send webhooks in LiveKit's form to this URL; repeat for several
    #[arg(long, value_name = "URL")]
    pub webhook_url: Vec<ReceiverUrl>,
    /// Trust only this CA, in PEM, for the TLS of webhooks, callbacks and media streams
    #[arg(long, value_name = "FILE")]
    pub webhook_ca: Option<PathBuf>,
    /// Port for Twirp, health and metrics; 0 picks a free one
    #[arg(long, value_name = "PORT", default_value_t = 7880)]
    pub http_port: u16,
    /// Port for gRPC; 0 picks a free one
    #[arg(long, value_name = "PORT", default_value_t = 7882)]
    pub grpc_port: u16,
    /// Port for SIP over UDP and TCP; 0 picks free ones
    #[arg(long, value_name = "PORT", default_value_t = 5060)]
    pub sip_port: u16,
    /// Port for SIP over WebSocket; 7886 with the default SIP port, otherwise a free one
    #[arg(long, value_name = "PORT")]
    pub sip_ws_port: Option<u16>,
    /// Port for SIP over TLS, with a self-signed certificate; 5061 with the default SIP port if it is free, otherwise a free one
    #[arg(long, value_name = "PORT")]
    pub sip_tls_port: Option<u16>,
    /// Signalling threads, 1 to 8; one for every four cores by default
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=8))]
    pub sip_threads: Option<u8>,
    /// Address for WebRTC media; the first of --bind by default. Firefox cannot use the loopback
    #[arg(long, value_name = "IP")]
    pub webrtc_ip: Option<IpAddr>,
    /// UDP port for WebRTC; 0 picks a free one
    #[arg(long, value_name = "PORT", default_value_t = 7885)]
    pub webrtc_port: u16,
    /// UDP ports for media
    #[arg(long, value_name = "FIRST-LAST", default_value = "10000-20000")]
    pub rtp_ports: PortRange,
    /// WAV or MP3 file for waiting callers; rules name it without folder and extension. Repeat for several
    #[arg(long, value_name = "FILE")]
    pub sound: Vec<PathBuf>,
    /// Add an API key in the form of Twilio's accounts, which also signs the requests to applications
    #[arg(long)]
    pub twilio: bool,
    /// Speak with the server at this URL, in the form of OpenAI's speech API, in place of the built-in voice
    #[arg(long, value_name = "URL")]
    pub speech_url: Option<ReceiverUrl>,
    /// Recognise speech with the server at this URL, in the form of OpenAI's transcription API
    #[arg(long, value_name = "URL")]
    pub transcription_url: Option<ReceiverUrl>,
    /// Ask that server for this model, in place of gpt-transcribe at OpenAI and whisper-1 elsewhere
    #[arg(long, value_name = "NAME", requires = "transcription_url")]
    pub transcription_model: Option<String>,
}

impl DevArgs {
    /// Returns the configuration of `tandem dev`: defaults, well-known API keys, and the options.
    ///
    /// # Errors
    /// Every [`SettingError`] in the options, under the names of the equivalent configuration keys.
    pub fn to_config(&self) -> Result<Config, Vec<SettingError>> {
        let mut config = Config::default();
        let api = &mut config.api;
        api.keys.insert(DEV_KEY.to_owned(), Secret::new(DEV_SECRET));
        // It is the first key by name, and so the default for signatures.
        if self.twilio {
            api.keys
                .insert(DEV_TWILIO_KEY.to_owned(), Secret::new(DEV_TWILIO_SECRET));
        }
        api.videosdk_keys.insert(
            DEV_VIDEOSDK_KEY.to_owned(),
            Secret::new(DEV_VIDEOSDK_SECRET),
        );

        let ip = self
            .bind
            .first()
            .copied()
            .unwrap_or(config.http.listen.ip());
        config.http.listen = SocketAddr::new(ip, self.http_port);
        config.http.local_sites = Some(LocalSites::new(
            self.own_addresses().collect(),
            self.allow_host.clone(),
            self.allow_origin.clone(),
        ));
        let advertised = self.advertise.filter(|_| self.http_port != 0);
        config.http.public_url =
            advertised.map(|ip| format!("http://{}", SocketAddr::new(ip, self.http_port)));
        config.grpc.listen = SocketAddr::new(ip, self.grpc_port);
        config.webrtc = self.webrtc(ip);
        config.sip = self.sip();
        config.rtp.ports = self.rtp_ports;
        config.limits.calls = self.rtp_ports.pairs();

        config.webhooks.urls.clone_from(&self.webhook_url);
        config.webhooks.ca.clone_from(&self.webhook_ca);
        // A developer's endpoints run on the same machine.
        config.webhooks.allowed_networks = Network::loopback();
        config.sip.outbound.allowed_networks = Network::loopback();
        for file in &self.sound {
            let name = file.file_stem().unwrap_or_default().to_string_lossy();
            config.sounds.insert(name.into_owned(), file.clone());
        }
        config.speech.url.clone_from(&self.speech_url);
        config.transcription.url.clone_from(&self.transcription_url);
        config
            .transcription
            .model
            .clone_from(&self.transcription_model);
        config.storage.dir.clone_from(&self.data_dir);
        config.checked()
    }

    /// Creates the certificate for SIP over TLS in the data directory, unless it has one for the same hosts.
    ///
    /// # Errors
    /// If the files cannot be written.
    pub fn provide_certificate(&self) -> anyhow::Result<()> {
        let mut hosts = BTreeSet::from(["localhost", "127.0.0.1", "::1"].map(str::to_owned));
        let own = self.own_addresses().filter(|ip| !ip.is_unspecified());
        hosts.extend(own.map(|ip| ip.to_string()));
        // A certificate can only have names in ASCII (RFC 5280 §4.2.1.6).
        hosts.extend(
            self.allow_host
                .iter()
                .filter(|host| host.is_ascii())
                .cloned(),
        );
        dev_certificate::provide(&self.data_dir, &hosts).with_context(|| {
            let dir = self.data_dir.display();
            format!("the certificate for SIP over TLS in storage.dir {dir}")
        })
    }

    fn own_addresses(&self) -> impl Iterator<Item = IpAddr> {
        self.bind.iter().copied().chain(self.advertise)
    }

    fn webrtc(&self, default_ip: IpAddr) -> WebRtc {
        let mut webrtc = WebRtc::default();
        // Another UDP port suggests a second node on this machine.
        if self.webrtc_port != webrtc.listen.port() {
            webrtc.tcp_port = 0;
        }
        webrtc.listen = SocketAddr::new(self.webrtc_ip.unwrap_or(default_ip), self.webrtc_port);
        webrtc.advertised_ip = self.advertise;
        webrtc
    }

    fn sip(&self) -> Sip {
        let mut sip = Sip {
            listeners: self.sip_listeners(),
            tls: Some(self.sip_tls()),
            answer: self.answer,
            advertised_ip: self.advertise,
            threads: self.sip_threads.map(usize::from).and_then(NonZero::new),
            // A first call needs only a rule; calls from other machines still need a trunk.
            calls_without_trunk: CallsWithoutTrunk::Dev { admits_all: false },
            ..Sip::default()
        };
        // A container engine forwards the calls of its host from an address of its own.
        if self.advertise.is_some_and(|ip| ip.is_loopback()) {
            sip.calls_without_trunk = CallsWithoutTrunk::Dev { admits_all: true };
            sip.refusals = Refusals::Detailed;
        }
        // Only callers on this machine are told why a call is refused.
        if self.bind.iter().all(IpAddr::is_loopback) {
            sip.refusals = Refusals::Detailed;
        } else {
            sip.trusted_networks = Network::loopback();
        }
        sip
    }

    fn sip_tls(&self) -> SipTls {
        let port = self.sip_tls_port.unwrap_or_else(|| self.default_tls_port());
        let addresses = self.sip_addresses().map(|ip| SocketAddr::new(ip, port));
        SipTls {
            listen: addresses.collect(),
            cert: self.data_dir.join(CERTIFICATE_FILE),
            key: self.data_dir.join(KEY_FILE),
            ..SipTls::default()
        }
    }

    /// A softphone on this machine often has port 5061, and that must not keep the node from starting.
    fn default_tls_port(&self) -> u16 {
        let is_free = |ip| TcpListener::bind(SocketAddr::new(ip, SIP_TLS_PORT)).is_ok();
        if self.is_first_node() && self.sip_addresses().all(is_free) {
            return SIP_TLS_PORT;
        }
        0
    }

    /// Another SIP port suggests a second node on this machine.
    fn is_first_node(&self) -> bool {
        self.sip_port == Listener::default_for(Transport::Udp).address.port()
    }

    /// Listens for SIP over UDP, TCP and WebSocket at each address.
    fn sip_listeners(&self) -> Vec<Listener> {
        let ws_port =
            self.sip_ws_port
                .unwrap_or(if self.is_first_node() { DEV_WS_PORT } else { 0 });
        let ports = [
            (Transport::Udp, self.sip_port),
            (Transport::Tcp, self.sip_port),
            (Transport::Ws, ws_port),
        ];
        let all =
            |ip| ports.map(|(transport, port)| Listener::new(transport, SocketAddr::new(ip, port)));
        self.sip_addresses().flat_map(all).collect()
    }

    /// A SIP socket has one IP family, so `::` alone adds `0.0.0.0`, to accept IPv4 as HTTP does.
    fn sip_addresses(&self) -> impl Iterator<Item = IpAddr> {
        let addresses = &self.bind[..];
        let ipv4 = match addresses {
            [IpAddr::V6(ip)] if ip.is_unspecified() => Some(IpAddr::V4(Ipv4Addr::UNSPECIFIED)),
            _ => None,
        };
        addresses.iter().copied().chain(ipv4)
    }
}

fn parse_advertised(text: &str) -> Result<IpAddr, &'static str> {
    let ip = text
        .parse::<IpAddr>()
        .ok()
        .filter(|ip| !ip.is_unspecified());
    ip.ok_or("write an IP address to which phones can send, such as 127.0.0.1")
}

/// Checks a value of `--allow-host`.
fn parse_host(host: &str) -> Result<String, String> {
    let is_name = !host.is_empty() && !host.contains([':', '/', '*']);
    if is_name || host.parse::<IpAddr>().is_ok() {
        return Ok(host.to_owned());
    }
    Err(format!(
        "{host:?} is not a host: leave out scheme and port, as in \"example.com\""
    ))
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;
    use crate::cli::{Cli, Command};

    #[test]
    fn dev_defaults() {
        let config = dev_args(&[]).to_config().expect("no mistakes");
        assert_eq!(config.api.keys["devkey"].reveal(), "secret");
        let networks: Vec<_> = config
            .webhooks
            .allowed_networks
            .iter()
            .map(|network| network.0.as_str())
            .collect();
        assert_eq!(networks, ["127.0.0.0/8", "::1"]);
        assert_eq!(
            config.sip.calls_without_trunk,
            CallsWithoutTrunk::Dev { admits_all: false }
        );
        let mut defaults = Config::default();
        defaults.sip.calls_without_trunk = CallsWithoutTrunk::Dev { admits_all: false };
        let loopback = vec![defaults.http.listen.ip()];
        defaults.http.local_sites = Some(LocalSites::new(loopback, Vec::new(), Vec::new()));
        defaults.sip.refusals = Refusals::Detailed;
        defaults.sip.outbound.allowed_networks = Network::loopback();
        defaults
            .sip
            .listeners
            .push(Listener::new(Transport::Ws, ([127, 0, 0, 1], 7886).into()));
        defaults.sip.tls.clone_from(&config.sip.tls);
        let bare = Config {
            api: defaults.api.clone(),
            webhooks: defaults.webhooks.clone(),
            ..config
        };
        assert_eq!(bare, defaults);
    }

    #[test]
    fn dev_behind_forwarded_ports() {
        for (ip, without_trunk) in [
            ("127.0.0.1", CallsWithoutTrunk::Dev { admits_all: true }),
            ("192.0.2.7", CallsWithoutTrunk::Dev { admits_all: false }),
        ] {
            let args = dev_args(&["--bind", "0.0.0.0", "--advertise", ip]);
            let config = args.to_config().expect("no mistakes");
            assert_eq!(config.sip.advertised_ip, ip.parse().ok());
            assert_eq!(config.webrtc.advertised_ip, ip.parse().ok());
            assert_eq!(config.http.public_url, Some(format!("http://{ip}:7880")));
            assert_eq!(config.sip.calls_without_trunk, without_trunk);
        }
    }

    #[test]
    fn dev_tls_port() {
        // No other test listens on this address.
        let port = |flags: &[&str]| {
            let args = dev_args(&[&["--bind", "127.50.61.1"], flags].concat());
            let tls = args.to_config().expect("no mistakes").sip.tls;
            tls.expect("TLS").listen[0].port()
        };
        assert_eq!(port(&[]), 5061);
        assert_eq!(port(&["--sip-port", "5070"]), 0);
        let _softphone = TcpListener::bind("127.50.61.1:5061").expect("a free port");
        assert_eq!(port(&[]), 0);
        assert_eq!(port(&["--sip-tls-port", "5061"]), 5061);
    }

    #[test]
    fn dev_ipv6_wildcard_accepts_ipv4() {
        let config = dev_args(&["--bind", "::"])
            .to_config()
            .expect("no mistakes");
        let addresses = config
            .sip
            .listeners
            .iter()
            .map(|listener| listener.address.to_string());
        let expected = [
            "[::]:5060",
            "[::]:5060",
            "[::]:7886",
            "0.0.0.0:5060",
            "0.0.0.0:5060",
            "0.0.0.0:7886",
        ];
        assert_eq!(addresses.collect::<Vec<_>>(), expected);
    }

    #[test]
    fn dev_webrtc_ip_moves_only_the_media() {
        let config = dev_args(&["--webrtc-ip", "192.0.2.1"])
            .to_config()
            .expect("no mistakes");
        assert_eq!(config.webrtc.listen.to_string(), "192.0.2.1:7885");
        assert!(config.http.listen.ip().is_loopback());
    }

    #[test]
    fn dev_options() {
        let config = dev_args(&[
            "--data-dir",
            "/tmp/data",
            "--bind",
            "127.0.0.2",
            "--bind",
            "::1",
            "--answer",
            "at-once",
            "--http-port",
            "0",
            "--grpc-port",
            "0",
            "--sip-port",
            "5070",
            "--rtp-ports",
            "30000-30099",
        ])
        .to_config()
        .expect("no mistakes");
        assert_eq!(config.storage.dir.to_str(), Some("/tmp/data"));
        assert_eq!(config.http.listen.to_string(), "127.0.0.2:0");
        let listeners = config
            .sip
            .listeners
            .iter()
            .map(|listener| listener.address.to_string());
        let expected = [
            "127.0.0.2:5070",
            "127.0.0.2:5070",
            "127.0.0.2:0",
            "[::1]:5070",
            "[::1]:5070",
            "[::1]:0",
        ];
        assert_eq!(listeners.collect::<Vec<_>>(), expected);
        assert_eq!(
            (config.sip.answer, config.limits.calls),
            (Answer::AtOnce, 50)
        );

        let mistakes = dev_args(&[
            "--http-port",
            "9000",
            "--grpc-port",
            "9000",
            "--sip-port",
            "10000",
        ])
        .to_config();
        assert_eq!(mistakes.expect_err("ports meet").len(), 1);
        assert!(Cli::try_parse_from(["tandem", "dev", "--rtp-ports", "2-1"]).is_err());
    }

    fn dev_args(flags: &[&str]) -> DevArgs {
        let arguments = ["tandem", "dev"].iter().chain(flags);
        match Cli::try_parse_from(arguments)
            .expect("the flags are known")
            .command
        {
            Command::Dev(args) => args,
            other @ (Command::Serve(_) | Command::Client(_)) => panic!("{other:?}"),
        }
    }
}
