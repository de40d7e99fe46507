//! Addresses that outbound trunks must not have: API clients could use them to reach hosts that only this node can
//! reach. Host names are resolved for each call, and then pass the same check.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};

use tandem_catalog::{Command, Object, ProjectCatalog};
use tandem_model::SipTransport;
use tandem_sip_proto::{RefusedNetworks, Transport, Uri};

use crate::ApiError;

/// Refuses a command that would store such an address.
///
/// # Errors
/// `invalid_argument` with the field, the value and the remedy.
pub(crate) fn check(
    command: &Command,
    catalog: &ProjectCatalog,
    refused: &RefusedNetworks,
) -> Result<(), ApiError> {
    if let Command::All(commands) = command {
        return commands
            .iter()
            .try_for_each(|one| check(one, catalog, refused));
    }
    if let Command::Apply(draft) = command {
        return draft
            .put
            .iter()
            .try_for_each(|one| check_object(one, catalog, refused));
    }
    if let Command::CreateOutboundTrunk(spec) | Command::ReplaceOutboundTrunk(_, spec) = command {
        return check_address(&spec.address, spec.transport, refused);
    }
    if let Command::UpdateOutboundTrunk(id, update) = command
        && (update.address.is_some() || update.transport.is_some())
    {
        // An update may change only one of address and transport, and the check needs both.
        let stored = catalog.outbound_trunk(id).map(|trunk| &trunk.spec);
        let address = update.address.as_ref().or(stored.map(|spec| &spec.address));
        let transport = update.transport.or(stored.map(|spec| spec.transport));
        return address.map_or(Ok(()), |address| {
            check_address(address, transport.unwrap_or_default(), refused)
        });
    }
    Ok(())
}

/// Refuses an outbound trunk with such an address, unless it is already stored with it.
///
/// # Errors
/// As `check`.
pub fn check_object(
    object: &Object,
    catalog: &ProjectCatalog,
    refused: &RefusedNetworks,
) -> Result<(), ApiError> {
    let Object::OutboundTrunk(trunk) = object else {
        return Ok(());
    };
    let address = &trunk.spec.address;
    let transport = trunk.spec.transport;
    match catalog.outbound_trunk(&trunk.id) {
        Some(old) if old.spec.address == *address && old.spec.transport == transport => Ok(()),
        Some(_) | None => check_address(address, transport, refused),
    }
}

fn check_address(
    address: &str,
    transport: SipTransport,
    refused: &RefusedNetworks,
) -> Result<(), ApiError> {
    let transport = match transport {
        SipTransport::Auto | SipTransport::Udp => Transport::Udp,
        SipTransport::Tcp => Transport::Tcp,
        SipTransport::Tls => Transport::Tls,
    };
    let Some(target) = literal(address, transport) else {
        return Ok(());
    };
    let why = if refused.contains(target.ip()) {
        "this address is in a forbidden network, such as link-local addresses and metadata services: write the \
         provider's address, or add the network to sip.outbound.allowed_networks"
    } else if refused.is_own(transport, target, source(target)) {
        "this node listens on that address and port: write those of the provider or PBX"
    } else {
        return Ok(());
    };
    let text = format!("trunk.address is {address:?}: {why}");
    Err(ApiError::invalid(text).with("field", "trunk.address"))
}

/// The address and port of a trunk; `None` if it has a host name.
fn literal(address: &str, transport: Transport) -> Option<SocketAddr> {
    let usual = transport.default_port();
    if let Ok(ip) = address.parse::<IpAddr>() {
        return Some(SocketAddr::new(ip, usual));
    }
    // The parser of SIP URIs knows ports and IPv6 addresses in brackets.
    let uri = format!("sip:{address}");
    let uri = Uri::parse(uri.as_bytes()).ok()?;
    Some(SocketAddr::new(uri.ip()?, uri.port().unwrap_or(usual)))
}

/// The source address that the kernel would use: the target itself if it belongs to this host. Nothing is sent.
fn source(target: SocketAddr) -> IpAddr {
    let any: IpAddr = if target.is_ipv4() {
        Ipv4Addr::UNSPECIFIED.into()
    } else {
        Ipv6Addr::UNSPECIFIED.into()
    };
    let found = UdpSocket::bind((any, 0)).and_then(|probe| {
        probe.connect(target)?;
        probe.local_addr()
    });
    found.map_or(any, |local| local.ip())
}

#[cfg(test)]
mod tests {
    use tandem_catalog::{Event, OutboundTrunkUpdate};
    use tandem_model::{OutboundTrunk, OutboundTrunkSpec, Stamps};
    use tandem_sip_proto::OwnPort;

    use super::*;

    #[test]
    fn refused_trunk_addresses() {
        let network = |text: &str| text.parse().expect("a network");
        let own = |address: &str, transport| OwnPort {
            address: address.parse().expect("an address"),
            transport,
        };
        let refused = RefusedNetworks::new([network("169.254.0.0/16"), network("fe80::/10")], [])
            .with_own_ports([
                own("0.0.0.0:5060", Some(Transport::Udp)),
                own("127.0.0.1:7880", None),
            ]);
        let catalog = ProjectCatalog::default();
        let trunk = |address: &str| {
            Command::CreateOutboundTrunk(Box::new(OutboundTrunkSpec {
                address: address.into(),
                ..OutboundTrunkSpec::default()
            }))
        };
        let update = |address: &str| {
            let update = OutboundTrunkUpdate {
                address: Some(address.into()),
                ..OutboundTrunkUpdate::default()
            };
            let id = tandem_model::TrunkId::try_new("ST_abcdef").expect("an id");
            Command::All(vec![Command::UpdateOutboundTrunk(id, Box::new(update))])
        };
        for (address, is_refused) in [
            ("sip.example.com", false),
            ("127.0.0.1:5070", false),
            ("192.0.2.7", false),
            ("169.254.169.254", true),
            ("[fe80::1]:5060", true),
            ("fe80::1", true),
            ("[::ffff:169.254.169.254]", true),
            ("0.0.0.0:5070", true),
            ("127.0.0.1", true),
            ("127.0.0.9:5060", true),
            ("127.0.0.1:7880", true),
        ] {
            for command in [trunk(address), update(address)] {
                assert_eq!(
                    check(&command, &catalog, &refused).is_err(),
                    is_refused,
                    "{address}"
                );
            }
        }
        let error =
            check(&trunk("169.254.169.254"), &catalog, &refused).expect_err("it is refused");
        assert_eq!(error.meta["field"], "trunk.address");
        assert!(error.to_string().contains("169.254.169.254"), "{error}");
    }
    #[test]
    fn update_of_the_transport_alone() {
        let own = OwnPort {
            address: "127.0.0.1:5060".parse().expect("an address"),
            transport: Some(Transport::Tcp),
        };
        let refused = RefusedNetworks::new([], []).with_own_ports([own]);
        let id = tandem_model::TrunkId::try_new("ST_abcdef").expect("an id");
        let mut trunk = OutboundTrunk {
            id: id.clone(),
            stamps: Stamps::default(),
            is_guarded: false,
            spec: OutboundTrunkSpec::default(),
        };
        trunk.spec.address = "127.0.0.1:5060".into();
        let catalog =
            ProjectCatalog::default().assuming(&[Event::OutboundTrunkCreated(trunk.into())]);
        for (transport, is_refused) in [(SipTransport::Udp, false), (SipTransport::Tcp, true)] {
            let update = OutboundTrunkUpdate {
                transport: Some(transport),
                ..OutboundTrunkUpdate::default()
            };
            let command = Command::UpdateOutboundTrunk(id.clone(), Box::new(update));
            assert_eq!(check(&command, &catalog, &refused).is_err(), is_refused);
        }
    }
}
