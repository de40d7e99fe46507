//! Checks the address and SRV records of the node's domain (RFC 3263).

use std::io;
use std::net::IpAddr;
use std::time::Duration;

use hickory_resolver::proto::rr::{RData, RecordType};
use tandem_dns::{Answer, DnsClient};
use tandem_wire::admin::DiagnoseResponse;

use super::ports::{Target, addresses_of};
use super::report::Check;

const QUERY_TIMEOUT: Duration = Duration::from_secs(1);
/// With all repetitions of the query.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(4);
const SERVICES: [(&str, &str); 3] = [
    ("_sip._udp", "UDP"),
    ("_sip._tcp", "TCP"),
    ("_sips._tcp", "TLS"),
];

pub(super) fn check(node: &DiagnoseResponse, target: &Target<'_>) -> Vec<Check> {
    let Some(domain) = target.domain() else {
        return vec![Check::skipped("DNS", "the node has no domain")];
    };
    let mut checks = vec![Check::new("DNS", check_addresses(domain, node, target))];
    match check_services(domain, target) {
        Ok(services) if services.is_empty() => checks.push(Check::skipped(
            "SRV",
            "no records, which only some carriers and phones need",
        )),
        Ok(services) => checks.extend(services),
        Err(error) => checks.push(Check::skipped(
            "SRV",
            format!("the look-up has failed: {error}"),
        )),
    }
    checks
}

fn check_addresses(
    domain: &str,
    node: &DiagnoseResponse,
    target: &Target<'_>,
) -> Result<String, String> {
    let addresses = addresses_of(domain);
    let own = Some(node.advertised_ip.as_str())
        .filter(|ip| !ip.is_empty())
        .unwrap_or("the node's public address");
    if addresses.is_empty() {
        return Err(format!(
            "{domain} has no address: create an A record with {own}"
        ));
    }
    // From inside a NAT, the public addresses of other nodes may lead nowhere.
    let is_decisive = target.is_public() || addresses.iter().all(|ip| ip.to_string() != own);
    if is_decisive && let Some(stray) = addresses.iter().find(|ip| !target.is_served_at(**ip)) {
        return Err(format!(
            "{domain} has the address {stray}, where no node answers from here: unless that is another node's, remove the record or change it to {own}"
        ));
    }
    Ok(format!(
        "{domain} is {}",
        Vec::from_iter(addresses.iter().map(IpAddr::to_string)).join(", ")
    ))
}

fn check_services(domain: &str, target: &Target<'_>) -> io::Result<Vec<Check>> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    let mut checks = Vec::new();
    for (service, transport) in SERVICES {
        let name = format!("{service}.{domain}.");
        for (host, port) in runtime.block_on(servers(&name))? {
            let record = format!("{name} names {host}:{port}");
            let outcome = if target.has_sip_at(transport, &host, port) {
                Ok(record)
            } else {
                Err(format!(
                    "{record}, where no SIP over {transport} answers: correct the record's host or port"
                ))
            };
            checks.push(Check::new("SRV", outcome));
        }
    }
    Ok(checks)
}

async fn servers(name: &str) -> io::Result<Vec<(String, u16)>> {
    let dns = DnsClient::new(&[], QUERY_TIMEOUT, LOOKUP_TIMEOUT)?;
    let name = name.parse().map_err(io::Error::other)?;
    let Answer::Records(records) = dns.ask(name, RecordType::SRV).await else {
        return Err(io::Error::other("the name servers fail or do not answer"));
    };
    let mut servers = Vec::new();
    for record in records {
        // The root as a target means that the service is not offered (RFC 2782).
        if let RData::SRV(server) = record
            && !server.target.is_root()
        {
            servers.push((
                server.target.to_ascii().trim_end_matches('.').to_owned(),
                server.port,
            ));
        }
    }
    Ok(servers)
}
