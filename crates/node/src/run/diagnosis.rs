//! This node's part of the answer to `Diagnose`: its public ports, and the problems of its file, certificates and addresses.

use std::net::SocketAddr;

use tandem_node::config::{Config, warnings};
use tandem_rooms::Rtc;
use tandem_wire::admin::{DiagnoseResponse, Finding, PublicPort};

use super::Node;
use super::floating::source_problem;
use super::own_ports::advertised_sip;
use super::rooms::WebRtc;

pub(super) fn publish(config: &Config, node: &Node) {
    let fixed = DiagnoseResponse {
        time: None,
        all_projects: false,
        findings: warnings(config),
        ports: public_ports(config, node),
        domain: config
            .public
            .domain
            .clone()
            .or(config.sip.advertised_host.clone())
            .unwrap_or_default(),
        advertised_ip: config
            .sip
            .advertised_ip
            .map(|ip| ip.to_string())
            .unwrap_or_default(),
        renews_certificate: config.acme().is_some(),
    };
    let certificates = node.certificates.clone();
    let floating_ips: Vec<_> = config.sip.floating().collect();
    node.api.diagnosis.set(move || {
        let mut response = fixed.clone();
        response
            .findings
            .extend(certificates.problems().into_iter().map(|problem| Finding {
                subject: problem.check.name().to_owned(),
                text: problem.text,
            }));
        response
            .findings
            .extend(source_problem(&floating_ips).map(|text| Finding {
                subject: "settings".to_owned(),
                text,
            }));
        response
    });
}

/// The ports that carriers, phones and clients must reach, without those of RTP.
pub(super) fn public_ports(config: &Config, node: &Node) -> Vec<PublicPort> {
    let stream = |has_tls| if has_tls { "TLS" } else { "TCP" };
    let rtc = node.rooms.webrtc().map(WebRtc::rtc);
    let turn = &config.webrtc.turn;
    let others = [
        ("ACME", "TCP", config.acme().map(|acme| acme.listen)),
        ("HTTP", stream(config.http.tls), Some(node.api.http)),
        (
            "gRPC",
            stream(config.grpc.tls),
            Some(node.api.grpc).filter(|address| !address.ip().is_loopback()),
        ),
        ("WebRTC", "UDP", rtc.map(Rtc::address)),
        (
            "WebRTC",
            "TCP",
            node.rooms.webrtc().map(WebRtc::tcp_address),
        ),
        ("TURN", "UDP", rtc.and(turn.listen)),
        ("TURN", "TLS", rtc.and(turn.tls_listen)),
    ];
    let mut ports: Vec<_> = others
        .into_iter()
        .filter_map(|(service, transport, address)| Some(port(service, transport, address?)))
        .collect();
    for port in ports.iter_mut().filter(|port| port.service == "WebRTC") {
        port.advertised_ip = config
            .webrtc
            .advertised_ip
            .map(|ip| ip.to_string())
            .unwrap_or_default();
    }
    let advertised = advertised_sip(config);
    for listener in node.signalling.io().listeners() {
        let (transport, number) = advertised.published(*listener);
        let mut port = port("SIP", transport.as_str(), listener.address);
        if number != listener.address.port() {
            port.port = number.into();
            port.bound_ip.clear();
        }
        ports.push(port);
    }
    ports
}

fn port(service: &str, transport: &str, address: SocketAddr) -> PublicPort {
    PublicPort {
        service: service.to_owned(),
        transport: transport.to_owned(),
        port: address.port().into(),
        bound_ip: address.ip().to_string(),
        advertised_ip: String::new(),
    }
}
