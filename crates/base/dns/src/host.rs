//! The IPv4 and IPv6 addresses of a host name (RFC 8305 §3).

use std::io;
use std::net::{IpAddr, Ipv6Addr, UdpSocket};
use std::sync::LazyLock;
use std::time::Duration;

use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt as _, StreamExt as _};
use hickory_resolver::proto::rr::{Name, RData, RecordType};
use tokio::time::timeout;

use crate::client::{Answer, DnsClient};
use crate::hosts_file::in_hosts_file;

/// The time limit for one query.
const QUERY_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a query may delay a connection to addresses that are known. It leaves time for one retransmission.
pub const SOFT_TIMEOUT: Duration = Duration::from_millis(400);
/// How long a look-up waits for IPv6 addresses once it has others.
const RESOLUTION_DELAY: Duration = Duration::from_millis(50);
const NO_ADDRESS: &str = "its name has no address";

static SYSTEM: LazyLock<io::Result<DnsClient>> =
    LazyLock::new(|| DnsClient::new(&[], QUERY_TIMEOUT, SOFT_TIMEOUT));

/// The addresses of a host name or IP address, by `/etc/hosts` and `/etc/resolv.conf`. The latter is read once. While the
/// name servers fail, these are the last good addresses.
///
/// # Errors
/// The name has no address, or its servers do not answer.
pub fn lookup_host(host: &str) -> BoxFuture<'_, io::Result<Vec<IpAddr>>> {
    Box::pin(async move {
        if let Ok(address) = host.parse() {
            return Ok(vec![address]);
        }
        // A name that is listed with one IP family must not wait for the name servers because of the other.
        let listed = in_hosts_file(host);
        if !listed.is_empty() {
            return Ok(listed);
        }
        let name = host.parse().map_err(|_| io::Error::other(NO_ADDRESS))?;
        addresses(SYSTEM.as_ref().map_err(io::Error::other)?, name).await
    })
}

pub(crate) async fn addresses(dns: &DnsClient, name: Name) -> io::Result<Vec<IpAddr>> {
    let mut open = FuturesUnordered::new();
    open.push(dns.ask(name.clone(), RecordType::A));
    open.push(dns.ask(name, RecordType::AAAA));
    let mut found = Vec::new();
    let mut problem = NO_ADDRESS;
    let mut is_overdue = false;
    while let Some(answer) = open.next().await {
        match answer {
            Answer::Records(records) => found.extend(records.iter().filter_map(RData::ip_addr)),
            Answer::Failed => problem = "the name servers do not answer",
            Answer::Overdue(pending) => {
                is_overdue = true;
                open.push(pending.boxed());
            }
        }
        // IPv4 is awaited for longer and comes first, because many hosts have no route for IPv6.
        if found.iter().any(IpAddr::is_ipv4) {
            if let Ok(Some(Answer::Records(more))) = timeout(RESOLUTION_DELAY, open.next()).await {
                found.extend(more.iter().filter_map(RData::ip_addr));
            }
            break;
        }
        if is_overdue && found.first().is_some_and(has_route) {
            break;
        }
    }
    if found.is_empty() {
        return Err(io::Error::other(problem));
    }
    found.sort_by_key(IpAddr::is_ipv6);
    Ok(found)
}

/// Connecting a UDP socket sends nothing, and only consults the routing table. The port is arbitrary.
fn has_route(address: &IpAddr) -> bool {
    UdpSocket::bind((Ipv6Addr::UNSPECIFIED, 0))
        .and_then(|socket| socket.connect((*address, 9)))
        .is_ok()
}
