//! The name servers that a look-up asks.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use futures::future::select_ok;
use hickory_resolver::TokioResolver;
use hickory_resolver::config::{
    ConnectionConfig, NameServerConfig, ProtocolConfig, ResolveHosts, ResolverConfig, ResolverOpts,
};
use hickory_resolver::lookup::Lookup;
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use hickory_resolver::net::{DnsError, NetError};
use hickory_resolver::proto::rr::{Name, RecordType};
use hickory_resolver::system_conf::read_system_conf;

/// The most cached answers. Each is kept for its time to live.
const MAX_CACHED: u64 = 4096;
/// How often a query is tried.
const ATTEMPTS: usize = 2;

/// The response of the name servers to one question.
pub(crate) enum Response {
    Records(Lookup),
    /// The name does not exist, or has no record of this type.
    Empty,
    /// An error such as SERVFAIL, or silence.
    Failed,
}

pub(crate) struct NameServers {
    all: TokioResolver,
    /// One resolver for each server, if there are several. The library takes the first response, also if it is an error.
    each: Vec<TokioResolver>,
}

impl NameServers {
    /// Without `addresses`, those of the system. `timeout` is for one query.
    pub(crate) fn new(addresses: &[SocketAddr], timeout: Duration) -> io::Result<Self> {
        let (config, mut options) = settings(addresses);
        options.timeout = timeout;
        options.attempts = ATTEMPTS;
        options.cache_size = MAX_CACHED;
        // The library would read the file only once, and keep names that have been removed.
        options.use_hosts_file = ResolveHosts::Never;
        let resolver = |servers: &[NameServerConfig]| {
            let config = ResolverConfig::from_parts(
                config.domain().cloned(),
                config.search().to_vec(),
                servers.to_vec(),
            );
            TokioResolver::builder_with_config(config, TokioRuntimeProvider::default())
                .with_options(options.clone())
                .build()
                .map_err(io::Error::other)
        };
        let servers = config.name_servers();
        let each = servers.chunks(1).filter(|_| servers.len() > 1);
        Ok(Self {
            all: resolver(servers)?,
            each: each.map(resolver).collect::<io::Result<_>>()?,
        })
    }

    pub(crate) async fn ask(&self, name: &Name, kind: RecordType) -> Response {
        let response = match lookup(&self.all, name, kind).await {
            Err(NetError::Dns(DnsError::ResponseCode(_))) if !self.each.is_empty() => {
                let mut lookups = Vec::new();
                for resolver in &self.each {
                    lookups.push(Box::pin(lookup(resolver, name, kind)));
                }
                select_ok(lookups).await.map(|(response, _)| response)
            }
            response => response,
        };
        // The library's errors have the name, which callers keep out of records.
        response.unwrap_or(Response::Failed)
    }
}

async fn lookup(
    resolver: &TokioResolver,
    name: &Name,
    kind: RecordType,
) -> Result<Response, NetError> {
    match resolver.lookup(name.clone(), kind).await {
        Ok(found) => Ok(Response::Records(found)),
        Err(error) if error.is_no_records_found() => Ok(Response::Empty),
        Err(error) => Err(error),
    }
}

fn settings(addresses: &[SocketAddr]) -> (ResolverConfig, ResolverOpts) {
    if !addresses.is_empty() {
        let servers = addresses.iter().map(name_server).collect();
        let config = ResolverConfig::from_parts(None, vec![], servers);
        return (config, ResolverOpts::default());
    }
    read_system_conf().unwrap_or_else(|error| {
        // The default of resolv.conf(5). Trunks with IP addresses need no name server at all.
        tracing::warn!(%error, "/etc/resolv.conf is unusable; using the name server on this machine");
        settings(&[SocketAddr::from(([127, 0, 0, 1], 53))])
    })
}

fn name_server(address: &SocketAddr) -> NameServerConfig {
    let connections = [ProtocolConfig::Udp, ProtocolConfig::Tcp].map(|protocol| {
        let mut connection = ConnectionConfig::new(protocol);
        connection.port = address.port();
        connection
    });
    NameServerConfig::new(address.ip(), true, connections.into())
}
