//! The method `GetCarrierSettings`: the addresses to type into a carrier's portal.
//!
//! They come from heartbeats, like the list of gateways. A project's key gets them too, so they name no nodes.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::sync::Arc;

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::{ApiError, Code, Handles, Outcome};
use tandem_catalog::ProjectCatalog;
use tandem_control_plane::ControlPlane;
use tandem_membership::nodes::{NodeInfo, Nodes, SipAddress};
use tandem_model::{InboundTrunk, Residency, TrunkId};
use tandem_wire::admin as wire;

/// The transports of carriers, the most common one first. WebSockets are for browsers.
const TRANSPORTS: [&str; 3] = ["UDP", "TCP", "TLS"];

/// Tells one project how its carriers reach the cluster.
pub(crate) struct CarrierService {
    plane: ControlPlane,
    nodes: Arc<Nodes>,
}

impl CarrierService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            nodes: Arc::clone(&handles.membership.nodes),
        }
    }

    pub(crate) async fn get_carrier_settings(
        &self,
        context: &Context,
        request: wire::GetCarrierSettingsRequest,
    ) -> Outcome<wire::CarrierSettings> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let trunk = match request.trunk_id.as_str() {
            "" => None,
            id => Some(inbound_trunk(&catalog, id)?),
        };
        let (gateways, unknown) = trunk
            .map_or(Residency::ANYWHERE, InboundTrunk::residency)
            .intersection(&catalog.residency())
            .map(|regions| self.gateways(&regions))
            .unwrap_or_default();
        let mut settings = settings(&gateways, unknown);
        match trunk {
            Some(trunk) if catalog.is_lent(&trunk.id) => {
                settings.notes = vec![
                    "Your operator has connected this carrier, so you need not set anything up."
                        .to_owned(),
                ];
            }
            Some(trunk) => settings.username = trunk.spec.auth.username.to_string(),
            None => {}
        }
        Ok(settings.into())
    }

    /// The gateways in some regions, and the number of those there that this node has never heard.
    ///
    /// Drained and absent ones count, because a carrier's settings outlast a restart or an outage.
    fn gateways(&self, regions: &Residency) -> (Vec<NodeInfo>, usize) {
        let mut gateways = self.nodes.gateways();
        gateways.retain(|gateway| regions.allows(gateway.region.as_ref()));
        let known: Vec<_> = gateways
            .iter()
            .filter_map(|gateway| self.nodes.heartbeat_of(gateway.node))
            .map(|(heartbeat, _)| heartbeat.facts)
            .collect();
        let unknown = gateways.len() - known.len();
        (known, unknown)
    }
}

fn inbound_trunk<'a>(catalog: &'a ProjectCatalog, id: &str) -> Result<&'a InboundTrunk, ApiError> {
    TrunkId::try_new(id)
        .ok()
        .and_then(|id| catalog.inbound_trunk(&id))
        .map(Arc::as_ref)
        .ok_or_else(|| {
            let text = format!("trunk_id is {id:?}: write the id of an inbound trunk");
            ApiError::new(Code::NotFound, text).with("field", "trunk_id")
        })
}

fn settings(gateways: &[NodeInfo], unknown: usize) -> wire::CarrierSettings {
    let mut uris = Vec::new();
    let mut ips = BTreeSet::new();
    let mut rtp_ports = BTreeSet::new();
    for gateway in gateways {
        for sip in &gateway.sip_addresses {
            if TRANSPORTS.contains(&sip.transport.as_str()) {
                uris.extend(listener_uris(sip, &gateway.sip_host));
                ips.insert(sip.address.ip());
            }
        }
        ips.extend(gateway.rtp_ip);
        rtp_ports.insert(gateway.rtp_ports.clone());
    }
    // The alphabetical order of the kinds is also their order of preference.
    uris.sort_by_cached_key(|uri| {
        let transport = TRANSPORTS.iter().position(|name| *name == uri.transport);
        (uri.kind.clone(), transport, uri.uri.clone())
    });
    uris.dedup();
    let incomplete = (unknown > 0).then(|| {
        let all = gateways.len() + unknown;
        format!("These lists lack {unknown} of {all} gateways, which this node has not heard since it started. Read them again when all are ready, or your carrier's firewall will block those.")
    });
    wire::CarrierSettings {
        notes: obstacle(&uris, &ips)
            .map(str::to_owned)
            .into_iter()
            .chain(incomplete)
            .collect(),
        uris,
        source_ips: ips.iter().map(IpAddr::to_string).collect(),
        rtp_ports: rtp_ports.into_iter().collect(),
        username: String::new(),
    }
}

fn listener_uris(sip: &SipAddress, host: &str) -> Vec<wire::CarrierUri> {
    let transport = sip.transport.as_str();
    let uri = |kind: &str, host_port: String| wire::CarrierUri {
        uri: format!("sip:{host_port};transport={}", transport.to_lowercase()),
        transport: transport.to_owned(),
        kind: kind.to_owned(),
    };
    let kind = sip.floating_ip.map_or("gateway", |_| "floating");
    let mut uris = vec![uri(kind, sip.address.to_string())];
    if !host.is_empty() {
        uris.push(uri("domain", format!("{host}:{}", sip.address.port())));
    }
    uris
}

fn obstacle(uris: &[wire::CarrierUri], ips: &BTreeSet<IpAddr>) -> Option<&'static str> {
    let is_inner = |ip: &IpAddr| match ip {
        IpAddr::V4(ip) => ip.is_loopback() || ip.is_private(),
        IpAddr::V6(ip) => ip.is_loopback() || ip.is_unique_local(),
    };
    if uris.is_empty() {
        Some(
            "No gateway in the regions of this trunk reports an address. Start one, or set its sip.advertised_ip.",
        )
    } else if ips.iter().all(is_inner) {
        Some(
            "A carrier on the internet cannot reach these private addresses. Run the node on a public host, and set sip.advertised_ip behind NAT.",
        )
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use tandem_sip_proto::Transport;

    use super::*;

    fn gateway(host: u8) -> NodeInfo {
        let sip = |transport, host: u8, floating_ip| SipAddress {
            transport,
            address: ([192, 0, 2, host], 5060).into(),
            floating_ip,
        };
        NodeInfo {
            sip_addresses: vec![
                sip(Transport::Udp, host, None),
                sip(Transport::Ws, host, None),
                sip(Transport::Udp, 100, Some(IpAddr::from([10, 0, 0, 100]))),
            ],
            sip_host: "sip.example.com".to_owned(),
            rtp_ports: "10000-20000".to_owned(),
            ..NodeInfo::default()
        }
    }

    #[test]
    fn shared_addresses_come_first_and_once() {
        let settings = settings(&[gateway(2), gateway(1)], 0);

        let uris: Vec<_> = settings.uris.into_iter().map(|uri| uri.uri).collect();
        let hosts = ["sip.example.com", "192.0.2.100", "192.0.2.1", "192.0.2.2"];
        assert_eq!(
            uris,
            hosts.map(|host| format!("sip:{host}:5060;transport=udp"))
        );
        assert_eq!(
            settings.source_ips,
            ["192.0.2.1", "192.0.2.2", "192.0.2.100"]
        );
        assert_eq!(settings.rtp_ports, ["10000-20000"]);
        assert!(settings.notes.is_empty());
    }

    #[test]
    fn missing_gateways_are_counted() {
        let notes = settings(&[gateway(1)], 2).notes;

        assert!(notes[0].contains("lack 2 of 3 gateways"), "{notes:?}");
    }
}
