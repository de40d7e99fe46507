//! Selects the next hop of an INVITE (RFC 3261 §8.1.2).

use tandem_dispatch::destinations::destination_at;
use tandem_model::OutboundTrunkSpec;
use tandem_outbound::OutboundRequest;
use tandem_sip_proto::NameAddr;
use tandem_sip_proto::locate::Destination;

/// Maximum number of targets of one call. All are addresses of one host name.
pub(crate) const MAX_TARGETS: usize = 8;

/// The outbound proxy, else the first Route of a request, else its custom Request-URI, else the trunk's address.
///
/// # Errors
/// Names the invalid Route or Request-URI, and the cause.
pub(crate) fn next_hop(request: &OutboundRequest) -> Result<Destination, String> {
    let trunk = &request.dial.trunk;
    let hop = hop(trunk, request.dial.own.request_uri.as_deref())?;
    Ok(proxy(trunk).unwrap_or(hop))
}

/// The server that gets a trunk's requests: its outbound proxy, or else its address.
pub(crate) fn first_hop(trunk: &OutboundTrunkSpec) -> Destination {
    proxy(trunk).unwrap_or_else(|| destination(trunk))
}

/// The destination of a trunk's outbound proxy.
pub(crate) fn proxy(trunk: &OutboundTrunkSpec) -> Option<Destination> {
    Some(destination_at(trunk.outbound_proxy()?, trunk.transport))
}

/// Whether a request goes to the host of its trunk. Only that host may receive credentials of a stored trunk.
pub(crate) fn is_at_trunk(request: &OutboundRequest) -> bool {
    // The outbound proxy does not count, because it would relay the challenge of any host.
    let hop = hop(&request.dial.trunk, request.dial.own.request_uri.as_deref());
    hop.is_ok_and(|hop| is_at(&hop, &request.dial.trunk))
}

fn is_at(hop: &Destination, trunk: &OutboundTrunkSpec) -> bool {
    destination(trunk).host.eq_ignore_ascii_case(&hop.host)
}

fn hop(trunk: &OutboundTrunkSpec, own: Option<&str>) -> Result<Destination, String> {
    if let Some(value) = trunk.custom_route() {
        let first = NameAddr::list(value.as_bytes()).next();
        let uri = first.and_then(Result::ok).map(|first| first.uri().raw());
        let uri = String::from_utf8_lossy(uri.unwrap_or_default()).into_owned();
        return Destination::of_uri(&uri).map_err(|error| format!("the header Route: {error}"));
    }
    match own {
        Some(uri) => Destination::of_uri(uri).map_err(|error| format!("the Request-URI: {error}")),
        None => Ok(destination(trunk)),
    }
}

/// The destination of a trunk's address. The port is only set if the address has one.
pub(crate) fn destination(trunk: &OutboundTrunkSpec) -> Destination {
    destination_at(&trunk.address, trunk.transport)
}

#[cfg(test)]
mod tests {
    use tandem_model::Headers;

    use super::*;

    fn headers(of: &[(&str, &str)]) -> Headers {
        of.iter()
            .map(|(name, value)| ((*name).into(), (*value).into()))
            .collect()
    }

    #[test]
    fn precedence_of_next_hops() {
        let mut trunk = OutboundTrunkSpec {
            address: "sip.example.test:5070".into(),
            ..OutboundTrunkSpec::default()
        };
        let host = |trunk: &OutboundTrunkSpec, uri| {
            hop(trunk, uri).map(|hop| (hop.host.clone(), is_at(&hop, trunk)))
        };
        let own = Some("sip:a@other.test");
        let expected = |host: &str, is_own| Ok((host.to_owned(), is_own));
        assert_eq!(host(&trunk, None), expected("sip.example.test", true));
        assert_eq!(
            host(&trunk, Some("sip:a@SIP.example.test:9")),
            expected("sip.example.test", true)
        );
        assert_eq!(host(&trunk, own), expected("other.test", false));
        trunk.headers.literal = headers(&[("route", "<sip:192.0.2.9;lr>, <sip:x>")]);
        assert_eq!(host(&trunk, own), expected("192.0.2.9", false));
        trunk.headers.literal = headers(&[("Route", "nonsense")]);
        assert!(host(&trunk, None).is_err());
    }
}
