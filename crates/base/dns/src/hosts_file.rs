//! `/etc/hosts`, which may change while the node runs.

use std::net::IpAddr;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use hickory_resolver::Hosts;
use hickory_resolver::proto::op::Query;
use hickory_resolver::proto::rr::{Name, RData, RecordType};
use tandem_tasks::lock;

/// The time after which the file is read again.
pub(crate) const HOSTS_LIFETIME: Duration = Duration::from_secs(5);

/// The content of the file, and when it was read.
pub(crate) static HOSTS: Mutex<Option<(Arc<Hosts>, Instant)>> = Mutex::new(None);

pub(crate) fn listed_records(name: &Name, kind: RecordType) -> Option<Vec<RData>> {
    let listed = hosts_file().lookup_static_host(&Query::query(name.clone(), kind))?;
    let records = listed.answers().iter().map(|record| record.data.clone());
    Some(records.collect())
}

pub(crate) fn in_hosts_file(host: &str) -> Vec<IpAddr> {
    [RecordType::A, RecordType::AAAA]
        .into_iter()
        .filter_map(|kind| listed_records(&host.parse().ok()?, kind))
        .flatten()
        .filter_map(|record| record.ip_addr())
        .collect()
}

fn hosts_file() -> Arc<Hosts> {
    let mut cached = lock(&HOSTS);
    cached.take_if(|(_, read_at)| read_at.elapsed() >= HOSTS_LIFETIME);
    let read = || {
        (
            Arc::new(Hosts::from_system().unwrap_or_default()),
            Instant::now(),
        )
    };
    let (hosts, _) = cached.get_or_insert_with(read);
    Arc::clone(hosts)
}
