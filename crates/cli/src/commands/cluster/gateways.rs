//! `tandem cluster gateways`: the ready gateways, as a table or as the records of a DNS zone.

use std::collections::BTreeSet;
use std::io::Write;
use std::net::IpAddr;

use clap::Args;
use tandem_sip_proto::Transport;
use tandem_wire::admin::{Gateway, GatewayAddress, ListGatewaysRequest};

use crate::CliError;
use crate::client::methods;
use crate::output::table::{Cell, Column};
use crate::style::Style;
use crate::view::View;

/// All SRV records have the same priority and weight, so that carriers spread their calls evenly (RFC 2782).
const PRIORITY: u16 = 10;
const WEIGHT: u16 = 10;
/// The longest label of a domain name (RFC 1035 §2.3.4).
const MAX_LABEL_LEN: usize = 63;

const COLUMNS: &[Column<Row>] = &[
    ("REGION", |row| Cell::text(&row.region)),
    ("NODE", |row| Cell::text(&row.node_id)),
    ("TRANSPORT", |row| Cell::text(&row.address.transport)),
    ("IP", |row| Cell::text(&row.address.ip)),
    ("PORT", |row| Cell::text(&row.address.port)),
    ("FLOATING", |row| Cell::text(&row.address.is_floating)),
];

/// Arguments of `cluster gateways`.
#[derive(Clone, Debug, Args)]
pub struct GatewaysArgs {
    /// Only the gateways of this region
    #[arg(long)]
    region: Option<String>,
    /// Print A, AAAA and SRV records for this name, such as sip.example.com
    #[arg(long, value_name = "NAME", value_parser = parse_name, conflicts_with_all = ["output_format", "json"])]
    dns: Option<String>,
    /// How long resolvers may cache the records
    #[arg(long, value_name = "SECONDS", default_value_t = 30, requires = "dns")]
    ttl: u32,
    #[command(flatten)]
    view: View,
}

/// One address of a gateway in the table.
struct Row {
    region: String,
    node_id: u64,
    address: GatewayAddress,
}

pub(super) fn run(args: &GatewaysArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request = ListGatewaysRequest {
        region: args.region.clone().unwrap_or_default(),
        page_token: String::new(),
    };
    args.view
        .show(&methods::LIST_GATEWAYS, &request, out, |output, list| {
            if let Some(region) = args.region.as_ref().filter(|_| list.gateways.is_empty()) {
                let text = format!(
                    "no gateway is ready in the region {region:?}: see `tandem cluster status`"
                );
                Style::Warn.report("warning", text);
            }
            list.gateways.iter().for_each(warn_without_address);
            match &args.dns {
                Some(name) => zone_records(name, args.ttl, &list.gateways),
                None => output.table(COLUMNS, &[], &rows(&list.gateways)),
            }
        })
}

fn warn_without_address(gateway: &Gateway) {
    if gateway.sip_addresses.is_empty() {
        let text = format!(
            "node {} is ready, but reports no SIP address: unless it waits for a floating one, upgrade it or set sip.advertised_ip",
            gateway.node_id
        );
        Style::Warn.report("warning", text);
    }
}

fn rows(gateways: &[Gateway]) -> Vec<Row> {
    gateways
        .iter()
        .flat_map(|gateway| {
            gateway.sip_addresses.iter().map(|address| Row {
                region: gateway.region.clone(),
                node_id: gateway.node_id,
                address: address.clone(),
            })
        })
        .collect()
}

/// Sorted lines of a zone file (RFC 1035 §5.1), so that equal lists give equal texts.
fn zone_records(name: &str, ttl: u32, gateways: &[Gateway]) -> String {
    let lines: BTreeSet<String> = gateways
        .iter()
        .flat_map(|gateway| &gateway.sip_addresses)
        .filter_map(|address| address_records(name, ttl, address))
        .flatten()
        .collect();
    lines.into_iter().collect()
}

/// `None` for WebSockets, whose clients connect to a URL and read no SRV records.
fn address_records(name: &str, ttl: u32, address: &GatewayAddress) -> Option<[String; 3]> {
    let service = Transport::of(address.transport.as_bytes())
        .filter(|transport| !transport.is_websocket())?
        .service(name);
    let ip: IpAddr = address.ip.parse().ok()?;
    // The target is named after the address and not the node, so a cached record stays true when a floating address moves.
    let (kind, label) = match ip {
        IpAddr::V4(ip) => ("A", ip.to_string().replace('.', "-")),
        // All eight groups, because `::` at the end would give a label that ends with a hyphen.
        IpAddr::V6(ip) => (
            "AAAA",
            ip.segments().map(|group| format!("{group:x}")).join("-"),
        ),
    };
    let target = format!("ip-{label}.{name}");
    let port = address.port;
    Some([
        format!("{service}. {ttl} IN SRV {PRIORITY} {WEIGHT} {port} {target}.\n"),
        format!("{target}. {ttl} IN {kind} {ip}\n"),
        format!("{name}. {ttl} IN {kind} {ip}\n"),
    ])
}

/// Returns the name without its final dot.
fn parse_name(text: &str) -> Result<String, &'static str> {
    let name = text.strip_suffix('.').unwrap_or(text);
    let is_label = |label: &str| {
        (1..=MAX_LABEL_LEN).contains(&label.len())
            && label
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    };
    if name.split('.').all(is_label) {
        return Ok(name.to_owned());
    }
    Err("write a domain name without a port, such as sip.example.com")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_of_each_transport_and_family() {
        let gateways = [
            ("UDP", "192.0.2.1", 5060),
            ("TCP", "192.0.2.1", 5080),
            ("TLS", "2001:db8::", 5061),
            ("WSS", "192.0.2.2", 443),
        ]
        .map(|(transport, ip, port)| Gateway {
            sip_addresses: vec![GatewayAddress {
                transport: transport.to_owned(),
                ip: ip.to_owned(),
                port,
                is_floating: false,
            }],
            ..Gateway::default()
        });
        assert_eq!(
            zone_records("sip.test", 5, &gateways),
            "_sip._tcp.sip.test. 5 IN SRV 10 10 5080 ip-192-0-2-1.sip.test.\n\
             _sip._udp.sip.test. 5 IN SRV 10 10 5060 ip-192-0-2-1.sip.test.\n\
             _sips._tcp.sip.test. 5 IN SRV 10 10 5061 ip-2001-db8-0-0-0-0-0-0.sip.test.\n\
             ip-192-0-2-1.sip.test. 5 IN A 192.0.2.1\n\
             ip-2001-db8-0-0-0-0-0-0.sip.test. 5 IN AAAA 2001:db8::\n\
             sip.test. 5 IN A 192.0.2.1\n\
             sip.test. 5 IN AAAA 2001:db8::\n"
        );
    }

    #[test]
    fn domain_names() {
        assert_eq!(parse_name("sip.test.").as_deref(), Ok("sip.test"));
        for wrong in ["", "sip..test", "sip.test:5060", "sip test"] {
            assert!(parse_name(wrong).is_err(), "{wrong}");
        }
    }
}
