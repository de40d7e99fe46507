use std::net::SocketAddr;
use std::num::NonZero;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::time::Duration;

use tandem_control_plane::CallsWithoutTrunk;
use tandem_model::Region;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::access::{api, metrics};
use super::failover::failover;
use super::livekit::livekit;
use super::mistakes::{Mistake, Mistakes};
use super::nat::{advertised_host, advertised_ip, peer_network};
use super::outbound::outbound;
use super::reader::{
    Section, address, boolean, duration, non_empty_text, number, parse_list, parse_text, text,
};
use super::recordings::recordings;
use super::registrar::registrar;
use super::sections::{
    Capture, Cluster, Config, Grpc, Http, Limits, Listener, MAX_CALL_DURATION, MAX_MEDIA_TIMEOUT,
    Node, Rooms, Rtp, Secrets, Sip, SipCertificate, SipLimits, SipTls, Storage, Telemetry, Tls,
    Transport,
};
use super::siprec::siprec;
use super::strangers::strangers;
use super::values::{FROM_LOOPBACK, PortRange, Secret};
use super::webhooks::webhooks;
use super::webrtc::webrtc;

const SOCKET: &str = "127.0.0.1:5060";
const SECOND: Duration = Duration::from_secs(1);
const DAY: Duration = Duration::from_secs(24 * 60 * 60);

/// Reads every section and continues after mistakes, so that all are reported together. Only a syntax error ends the
/// reading.
pub(super) fn read(source: &str) -> Result<(Config, Mistakes<'_>), Vec<Mistake>> {
    let mistakes = Mistakes::new(source);
    let (table, faults) = DeTable::parse_recoverable(source);
    for fault in &faults {
        mistakes.at(fault.span().unwrap_or_default(), fault.message().to_owned());
    }
    if !faults.is_empty() {
        return Err(mistakes.into_sorted());
    }
    let config = read_file(&table, &mistakes);
    Ok((config, mistakes))
}

fn read_file(table: &Spanned<DeTable<'_>>, mistakes: &Mistakes<'_>) -> Config {
    let mut file = Section::root(table.get_ref(), mistakes);
    let rtp = rtp(file.section("rtp"));
    let config = Config {
        node: node(file.section("node")),
        cluster: file.optional("cluster").map(cluster),
        http: http(file.section("http")),
        grpc: grpc(file.section("grpc")),
        sip: sip(file.section("sip")),
        siprec: file.optional("siprec").map(siprec),
        failover: failover(file.section("failover")),
        webrtc: webrtc(file.section("webrtc")),
        rooms: rooms(file.section("rooms")),
        limits: limits(file.section("limits"), rtp.ports),
        rtp,
        sounds: file.pairs("sounds", file_name).into_iter().collect(),
        recordings: recordings(file.section("recordings")),
        capture: capture(file.section("capture")),
        storage: storage(file.section("storage")),
        secrets: secrets(file.section("secrets")),
        telemetry: telemetry(file.section("telemetry")),
        metrics: metrics(file.section("metrics")),
        webhooks: webhooks(file.section("webhooks")),
        api: api(file.section("api")),
    };
    file.finish();
    config
}

fn node(mut section: Section<'_>) -> Node {
    let mut node = Node::default();
    section.set("id", &mut node.id, |value| number(value, 1..=u64::MAX));
    section.set("region", &mut node.region, region);
    section.set("countries", &mut node.countries, parse_list);
    section.set("roles", &mut node.roles, parse_list);
    section.finish();
    node
}

fn region(value: &DeValue<'_>) -> Result<String, String> {
    let region = Region::try_new(&text(value)?).map_err(|fault| fault.to_string())?;
    Ok(region.as_str().to_owned())
}

fn cluster(mut section: Section<'_>) -> Cluster {
    let mut cluster = Cluster::default();
    section.require("name");
    section.set("name", &mut cluster.name, non_empty_text);
    section.set("listen", &mut cluster.listen, |value| {
        address(value, SOCKET)
    });
    section.set("advertised", &mut cluster.advertised, |value| {
        host_and_port(value).map(Some)
    });
    section.set("advertised_http", &mut cluster.advertised_http, |value| {
        host_and_port(value).map(Some)
    });
    section.set("insecure", &mut cluster.insecure, boolean);
    section.set("timing", &mut cluster.timing, parse_text);
    section.set("leader_region", &mut cluster.leader_region, |value| {
        region(value).map(Some)
    });
    cluster.tls = section.optional("tls").map(tls);
    section.finish();
    cluster
}

fn tls(mut section: Section<'_>) -> Tls {
    let mut tls = Tls::default();
    for (key, file) in [
        ("ca", &mut tls.ca),
        ("cert", &mut tls.cert),
        ("key", &mut tls.key),
    ] {
        section.require(key);
        section.set(key, file, file_name);
    }
    section.finish();
    tls
}

fn file_name(value: &DeValue<'_>) -> Result<PathBuf, String> {
    non_empty_text(value).map(PathBuf::from)
}

/// One address and port, or a list of them.
fn addresses(value: &DeValue<'_>) -> Result<Vec<SocketAddr>, String> {
    let Some(items) = value.as_array() else {
        return Ok(vec![address(value, SOCKET)?]);
    };
    items
        .iter()
        .map(|item| address(item.get_ref(), SOCKET))
        .collect()
}

fn host_and_port(value: &DeValue<'_>) -> Result<String, String> {
    let text = non_empty_text(value)?;
    let parts = text.rsplit_once(':');
    let fits = |(host, port): (&str, &str)| {
        !host.is_empty() && port.parse::<u16>().is_ok_and(|port| port > 0)
    };
    if parts.is_some_and(fits) {
        Ok(text)
    } else {
        Err(format!(
            "{text:?} is not a host with a port: write one such as \"node-1.example.com:7883\""
        ))
    }
}

fn http(mut section: Section<'_>) -> Http {
    let mut http = Http::default();
    section.set("listen", &mut http.listen, |value| address(value, SOCKET));
    section.set("tls", &mut http.tls, boolean);
    section.set("max_body_bytes", &mut http.max_body_bytes, bytes);
    section.set("request_timeout", &mut http.request_timeout, timeout);
    section.finish();
    http
}

fn grpc(mut section: Section<'_>) -> Grpc {
    let mut grpc = Grpc::default();
    section.set("listen", &mut grpc.listen, |value| address(value, SOCKET));
    section.set("tls", &mut grpc.tls, boolean);
    section.finish();
    grpc
}

fn sip(mut section: Section<'_>) -> Sip {
    let mut sip = Sip::default();
    section.set("answer", &mut sip.answer, parse_text);
    section.set("threads", &mut sip.threads, |value| {
        number(value, 1..=8).map(|count| NonZero::new(count).expect("at least 1"))
    });
    section.set("hide_unmatched", &mut sip.hide_unmatched, boolean);
    section.set(
        "calls_without_trunk",
        &mut sip.calls_without_trunk,
        calls_without_trunk,
    );
    section.set("drain_deadline", &mut sip.drain_deadline, |value| {
        duration(value, Duration::ZERO..=DAY)
    });
    section.set("retry_after", &mut sip.retry_after, timeout);
    let of_a_call = |value: &DeValue<'_>| duration(value, SECOND..=MAX_CALL_DURATION);
    section.set("ringing_timeout", &mut sip.ringing_timeout, of_a_call);
    section.set("max_call_duration", &mut sip.max_call_duration, of_a_call);
    section.set("digit_timeout", &mut sip.digit_timeout, timeout);
    section.set("advertised_ip", &mut sip.advertised_ip, advertised_ip);
    section.set("advertised_host", &mut sip.advertised_host, advertised_host);
    section.set("name_servers", &mut sip.name_servers, addresses);
    sip.strangers = strangers(&mut section);
    section.set("websocket_origins", &mut sip.websocket_origins, origins);
    sip.limits = sip_limits(section.section("limits"));
    sip.tls = section.optional("tls").map(sip_tls);
    sip.registrar = registrar(section.section("registrar"));
    sip.outbound = outbound(section.section("outbound"));
    if let Some(networks) = section.sections("networks") {
        sip.networks = networks.into_iter().map(peer_network).collect();
    }
    if let Some(listeners) = section.sections("listeners") {
        sip.listeners = listeners.into_iter().map(listener).collect();
    }
    section.finish();
    sip
}

fn calls_without_trunk(value: &DeValue<'_>) -> Result<CallsWithoutTrunk, String> {
    match (value.as_bool(), value.as_str()) {
        (Some(false), _) => Ok(CallsWithoutTrunk::Refuse),
        (Some(true), _) => Ok(CallsWithoutTrunk::Accept),
        (None, Some(FROM_LOOPBACK)) => Ok(CallsWithoutTrunk::FromLoopback),
        (None, _) => Err(format!("write true, false or {FROM_LOOPBACK:?}")),
    }
}

/// Web origins as browsers send them (RFC 6454 §6.2).
fn origins(value: &DeValue<'_>) -> Result<Vec<String>, String> {
    let origin = |item: &Spanned<DeValue<'_>>| super::parse_origin(&text(item.get_ref())?);
    let items = value
        .as_array()
        .ok_or("write a list, such as [\"https://example.com\"]")?;
    items.iter().map(origin).collect()
}

fn sip_tls(mut section: Section<'_>) -> SipTls {
    let mut tls = SipTls::default();
    section.set("listen", &mut tls.listen, addresses);
    for (key, file) in [("cert", &mut tls.cert), ("key", &mut tls.key)] {
        section.require(key);
        section.set(key, file, file_name);
    }
    for (key, file) in [("client_ca", &mut tls.client_ca), ("ca", &mut tls.ca)] {
        section.set(key, file, |value| file_name(value).map(Some));
    }
    if let Some(certificates) = section.sections("certificates") {
        tls.certificates = certificates.into_iter().map(sip_certificate).collect();
    }
    section.finish();
    tls
}

fn sip_certificate(mut section: Section<'_>) -> SipCertificate {
    let mut own = SipCertificate::default();
    for (key, file) in [("cert", &mut own.cert), ("key", &mut own.key)] {
        section.require(key);
        section.set(key, file, file_name);
    }
    section.finish();
    own
}

fn listener(mut section: Section<'_>) -> Listener {
    let mut listener = Listener::default_for(Transport::Udp);
    section.require("transport");
    section.require("address");
    section.set("transport", &mut listener.transport, |value| {
        match text(value)?.as_str() {
            "udp" => Ok(Transport::Udp),
            "tcp" => Ok(Transport::Tcp),
            "ws" => Ok(Transport::Ws),
            "wss" => Ok(Transport::Wss),
            other => Err(format!(
                "{other:?} is not \"udp\", \"tcp\", \"ws\" or \"wss\""
            )),
        }
    });
    section.set("address", &mut listener.address, |value| {
        address(value, SOCKET)
    });
    section.finish();
    listener
}

fn sip_limits(mut section: Section<'_>) -> SipLimits {
    let mut limits = SipLimits::default();
    section.set("header_bytes", &mut limits.header_bytes, bytes);
    section.set("header_lines", &mut limits.header_lines, |value| {
        number(value, 16..=1024)
    });
    section.set("body_bytes", &mut limits.body_bytes, bytes);
    section.set("transactions", &mut limits.transactions, count);
    section.set("connections", &mut limits.connections, count);
    section.set(
        "connections_per_source",
        &mut limits.connections_per_source,
        count,
    );
    section.set("queue_delay", &mut limits.queue_delay, |value| {
        duration(value, SECOND / 100..=30 * SECOND)
    });
    section.set("message_timeout", &mut limits.message_timeout, timeout);
    section.set("idle_timeout", &mut limits.idle_timeout, |value| {
        duration(value, SECOND..=DAY)
    });
    section.set(
        "receive_buffer_bytes",
        &mut limits.receive_buffer_bytes,
        bytes,
    );
    section.finish();
    limits
}

fn rtp(mut section: Section<'_>) -> Rtp {
    let mut rtp = Rtp::default();
    section.set("ports", &mut rtp.ports, parse_text);
    section.set("advertised_ip", &mut rtp.advertised_ip, advertised_ip);
    section.set("shared_port", &mut rtp.shared_port, |value| {
        number(value, 1..=65_534).map(Some)
    });
    section.set("shards", &mut rtp.shards, |value| number(value, 1..=64));
    section.set("quarantine", &mut rtp.quarantine, |value| {
        duration(value, Duration::ZERO..=MAX_MEDIA_TIMEOUT)
    });
    let silence = |value: &DeValue<'_>| duration(value, SECOND..=MAX_MEDIA_TIMEOUT);
    section.set("initial_timeout", &mut rtp.initial_timeout, silence);
    section.set("media_timeout", &mut rtp.media_timeout, silence);
    section.set("hold_timeout", &mut rtp.hold_timeout, |value| {
        duration(value, SECOND..=DAY)
    });
    section.finish();
    rtp
}

fn rooms(mut section: Section<'_>) -> Rooms {
    let mut rooms = Rooms::default();
    section.set("backend", &mut rooms.backend, parse_text);
    rooms.livekit = section.optional("livekit").map(livekit);
    let of_a_room: RangeInclusive<Duration> = Duration::ZERO..=DAY;
    section.set("empty_timeout", &mut rooms.empty_timeout, |value| {
        duration(value, of_a_room.clone())
    });
    section.set("departure_timeout", &mut rooms.departure_timeout, |value| {
        duration(value, of_a_room.clone())
    });
    section.finish();
    rooms
}

fn limits(mut section: Section<'_>, ports: PortRange) -> Limits {
    let mut limits = Limits {
        calls: ports.pairs(),
        ..Limits::default()
    };
    section.set("calls", &mut limits.calls, count);
    let records = |value: &DeValue<'_>| number(value, 0..=10_000_000);
    section.set("ended_calls", &mut limits.ended_calls, records);
    section.set("refused_calls", &mut limits.refused_calls, records);
    section.set("call_retention", &mut limits.call_retention, |value| {
        duration(value, SECOND..=365 * DAY)
    });
    section.finish();
    limits
}

fn capture(mut section: Section<'_>) -> Capture {
    let mut capture = Capture::default();
    section.set("calls", &mut capture.calls, |value| {
        number(value, 0..=10_000_000)
    });
    section.set("bytes", &mut capture.bytes, |value| {
        number(value, 1 << 20..=1 << 36)
    });
    section.set("call_messages", &mut capture.call_messages, |value| {
        number(value, 32..=10_000)
    });
    section.set("call_bytes", &mut capture.call_bytes, |value| {
        number(value, 16 << 10..=16 << 20)
    });
    section.set("hep", &mut capture.hep, |value| {
        host_and_port(value).map(Some)
    });
    section.set("hep_id", &mut capture.hep_id, |value| {
        number(value, 0..=u64::from(u32::MAX))
    });
    section.set("hep_password", &mut capture.hep_password, |value| {
        non_empty_text(value).map(|text| Some(Secret::new(&text)))
    });
    section.finish();
    capture
}

fn storage(mut section: Section<'_>) -> Storage {
    let mut storage = Storage::default();
    section.set("dir", &mut storage.dir, file_name);
    section.finish();
    storage
}

fn secrets(mut section: Section<'_>) -> Secrets {
    let mut secrets = Secrets::default();
    section.set("key_file", &mut secrets.key_file, |value| {
        non_empty_text(value).map(|text| Some(PathBuf::from(text)))
    });
    section.set("key_env", &mut secrets.key_env, |value| {
        non_empty_text(value).map(Some)
    });
    section.set("accept_new_key", &mut secrets.accept_new_key, boolean);
    section.finish();
    secrets
}

fn telemetry(mut section: Section<'_>) -> Telemetry {
    let mut telemetry = Telemetry::default();
    section.set("log", &mut telemetry.log, non_empty_text);
    section.set("log_format", &mut telemetry.log_format, parse_text);
    section.finish();
    telemetry
}

fn bytes(value: &DeValue<'_>) -> Result<usize, String> {
    number(value, 1024..=1 << 30)
}

fn count(value: &DeValue<'_>) -> Result<usize, String> {
    number(value, 1..=10_000_000)
}

fn timeout(value: &DeValue<'_>) -> Result<Duration, String> {
    duration(
        value,
        Duration::from_millis(100)..=Duration::from_secs(60 * 60),
    )
}
