//! Finds the primary among the hosts of a PostgreSQL URL, and among their addresses.
//!
//! The library tries one after the other, without a limit for the login. So it gets only one address at a time.

use std::net::IpAddr;
use std::sync::Mutex;
use std::time::Duration;

use rand::seq::SliceRandom as _;
use rustls::pki_types::ServerName;
use tandem_dns::{first_success, lookup_host};
use tandem_tasks::lock;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_postgres::config::{Host, LoadBalanceHosts, SslMode, TargetSessionAttrs};
use tokio_postgres::{Client, Config, NoTls};
use tokio_postgres_rustls::MakeRustlsConnect;

use super::postgres_tls::{Tls, TlsOptions, explain};
use super::postgres_url::PostgresUrl;
use crate::StoreError;

/// How long the login at one address may take, unless the URL has `connect_timeout`. With TLS and a password it needs six
/// round trips.
const LOGIN_TIMEOUT: Duration = Duration::from_secs(3);
/// The head start of a host or an address over the next one. It is longer than for HTTP, because a login is expensive.
const ATTEMPT_DELAY: Duration = Duration::from_secs(1);
/// The most addresses that are tried for one host.
const MAX_ADDRESSES: usize = 8;
/// How long the server's machine may leave data or keep-alives unacknowledged, unless the URL has `tcp_user_timeout`.
const ACK_TIMEOUT: Duration = Duration::from_secs(10);
const KEEPALIVE_IDLE: Duration = Duration::from_secs(4);
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(2);
const DEFAULT_PORT: u16 = 5432;

/// One server that a URL leads to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Endpoint {
    /// The position of the host in the URL.
    host: usize,
    /// `None` for a Unix socket.
    address: Option<IpAddr>,
}

/// A connection that has logged in.
pub(super) struct Session {
    pub(super) client: Client,
    pub(super) endpoint: Endpoint,
    /// Does the connection's I/O. Aborted on drop.
    _task: JoinSet<()>,
}

/// The hosts of a URL. All connections of a node share them, so that each begins where the last login has succeeded.
pub(crate) struct PostgresHosts {
    config: Config,
    tls: TlsOptions,
    last_good: Mutex<Option<Endpoint>>,
}

pub(super) fn no_answer() -> StoreError {
    StoreError::Other("the server does not answer".to_owned())
}

impl PostgresHosts {
    pub(crate) fn new(url: PostgresUrl) -> Self {
        Self {
            config: url.config,
            tls: url.tls,
            last_good: Mutex::default(),
        }
    }

    /// Whether the latest login has led to another server.
    pub(super) fn has_moved_from(&self, endpoint: Endpoint) -> bool {
        *lock(&self.last_good) != Some(endpoint)
    }

    pub(super) async fn log_in(&self) -> Result<Session, StoreError> {
        let count = self.host_count()?;
        // The files are read for each login, so a renewed certificate needs no restart.
        let tls = self
            .tls
            .read_files()
            .map_err(|error| StoreError::Other(error.to_string()))?;
        let mut hosts = Vec::from_iter(0..count);
        self.prefer(&mut hosts, |host, good| *host == good.host);
        let mut attempts = Vec::new();
        for host in &hosts {
            attempts.push(self.log_in_at_host(*host, &tls));
        }
        let session = first_success(attempts, ATTEMPT_DELAY)
            .await
            .map_err(|errors| failure_of_hosts(&hosts, errors))?;
        *lock(&self.last_good) = Some(session.endpoint);
        Ok(session)
    }

    async fn log_in_at_host(&self, host: usize, tls: &Tls) -> Result<Session, StoreError> {
        let mut endpoints = self.endpoints(host).await?;
        self.prefer(&mut endpoints, |endpoint, good| *endpoint == good);
        let has_choice = self.config.get_hosts().len() > 1 || endpoints.len() > 1;
        let mut attempts = Vec::new();
        for endpoint in endpoints.into_iter().take(MAX_ADDRESSES) {
            let login = self.log_in_at(endpoint, has_choice, tls);
            attempts.push(async {
                timeout(self.time_limit(), login)
                    .await
                    .map_err(|_| no_answer())?
            });
        }
        first_success(attempts, ATTEMPT_DELAY)
            .await
            // A server's own words say more than the silence of another.
            .map_err(|errors| {
                errors
                    .into_iter()
                    .find(|error| *error != no_answer())
                    .unwrap_or_else(no_answer)
            })
    }

    async fn log_in_at(
        &self,
        endpoint: Endpoint,
        has_choice: bool,
        tls: &Tls,
    ) -> Result<Session, StoreError> {
        let mut config = self.config_for(endpoint, has_choice);
        // libpq ignores `sslmode` for a Unix socket.
        let Some(address) = endpoint.address else {
            return Ok(log_in(config.ssl_mode(SslMode::Disable), endpoint, None).await?);
        };
        let connector = match &self.config.get_hosts()[endpoint.host] {
            Host::Tcp(name) => tls.connector(name),
            Host::Unix(_) => tls.connector(&address.to_string()),
        };
        config.ssl_mode(tls.mode.first_attempt());
        let error = match log_in(&config, endpoint, Some(&connector)).await {
            Ok(session) => return Ok(session),
            Err(error) => error,
        };
        let second = tls.mode.second_attempt(&error);
        let error = explain(error);
        let Some(second) = second else {
            return Err(error);
        };
        let session = log_in(config.ssl_mode(second), endpoint, Some(&connector))
            .await
            .map_err(|next| failure_of_both(&error, explain(next)))?;
        if second == SslMode::Disable {
            tracing::warn!(%error, "records go to PostgreSQL without TLS, as sslmode=prefer allows");
        }
        Ok(session)
    }

    async fn endpoints(&self, host: usize) -> Result<Vec<Endpoint>, StoreError> {
        let at = |address| Endpoint { host, address };
        match (
            self.config.get_hostaddrs().get(host),
            &self.config.get_hosts()[host],
        ) {
            (Some(address), _) => Ok(vec![at(Some(*address))]),
            (None, Host::Unix(_)) => Ok(vec![at(None)]),
            (None, Host::Tcp(name)) => {
                let found = timeout(self.time_limit(), lookup_host(name))
                    .await
                    .map_err(|_| {
                        StoreError::Other("the name servers do not answer".to_owned())
                    })??;
                Ok(found.into_iter().map(Some).map(at).collect())
            }
        }
    }

    /// Moves the last good choice to the front. The others keep their order, unless the URL asks for a random one.
    fn prefer<T>(&self, choices: &mut [T], is_same: impl Fn(&T, Endpoint) -> bool) {
        if self.config.get_load_balance_hosts() == LoadBalanceHosts::Random {
            choices.shuffle(&mut rand::rng());
        }
        if let Some(good) = *lock(&self.last_good) {
            choices.sort_by_key(|choice| !is_same(choice, good));
        }
    }

    fn host_count(&self) -> Result<usize, StoreError> {
        let count = self.config.get_hosts().len();
        if ![0, 1, count].contains(&self.config.get_ports().len())
            || ![0, count].contains(&self.config.get_hostaddrs().len())
        {
            let problem = "the URL needs one port and at most one hostaddr for each host";
            return Err(StoreError::Other(problem.to_owned()));
        }
        Ok(count)
    }

    fn time_limit(&self) -> Duration {
        *self.config.get_connect_timeout().unwrap_or(&LOGIN_TIMEOUT)
    }

    /// The URL's settings with only this server. The library cannot remove a host, so all else is copied.
    fn config_for(&self, endpoint: Endpoint, has_choice: bool) -> Config {
        let all = &self.config;
        let mut one = Config::new();
        // The name stays beside the address, because some hosted databases route by SNI. rustls takes only valid ones.
        match (&all.get_hosts()[endpoint.host], endpoint.address) {
            (Host::Tcp(name), Some(address)) if ServerName::try_from(name.as_str()).is_err() => {
                one.host(address.to_string())
            }
            (Host::Tcp(name), _) => one.host(name),
            (Host::Unix(_), Some(address)) => one.host(address.to_string()),
            (Host::Unix(folder), None) => one.host_path(folder),
        };
        if let Some(address) = endpoint.address {
            one.hostaddr(address);
        }
        let ports = all.get_ports();
        one.port(
            *ports
                .get(endpoint.host)
                .or(ports.first())
                .unwrap_or(&DEFAULT_PORT),
        );
        // Also if the URL does not ask for it: a standby that became the last good host would hide the primary for ever.
        one.target_session_attrs(if has_choice {
            TargetSessionAttrs::ReadWrite
        } else {
            all.get_target_session_attrs()
        });
        copy_login(all, &mut one);
        copy_keepalives(all, &mut one);
        one
    }
}

fn copy_login(from: &Config, to: &mut Config) {
    if let Some(user) = from.get_user() {
        to.user(user);
    }
    if let Some(password) = from.get_password() {
        to.password(password);
    }
    if let Some(name) = from.get_dbname() {
        to.dbname(name);
    }
    if let Some(options) = from.get_options() {
        to.options(options);
    }
    if let Some(name) = from.get_application_name() {
        to.application_name(name);
    }
    to.ssl_negotiation(from.get_ssl_negotiation())
        .channel_binding(from.get_channel_binding());
}

/// The library's defaults would keep an idle connection to a lost machine for more than two hours.
fn copy_keepalives(from: &Config, to: &mut Config) {
    let idle = Some(from.get_keepalives_idle()).filter(|idle| *idle != to.get_keepalives_idle());
    to.keepalives(from.get_keepalives())
        .keepalives_idle(idle.unwrap_or(KEEPALIVE_IDLE))
        .keepalives_interval(from.get_keepalives_interval().unwrap_or(KEEPALIVE_INTERVAL))
        .tcp_user_timeout(*from.get_tcp_user_timeout().unwrap_or(&ACK_TIMEOUT));
    if let Some(retries) = from.get_keepalives_retries() {
        to.keepalives_retries(retries);
    }
}

async fn log_in(
    config: &Config,
    endpoint: Endpoint,
    tls: Option<&MakeRustlsConnect>,
) -> Result<Session, tokio_postgres::Error> {
    let mut task = JoinSet::new();
    // An error of the connection reaches the client's next request too.
    let client = if let Some(tls) = tls {
        let (client, connection) = config.connect(tls.clone()).await?;
        task.spawn(async { drop(connection.await) });
        client
    } else {
        let (client, connection) = config.connect(NoTls).await?;
        task.spawn(async { drop(connection.await) });
        client
    };
    Ok(Session {
        client,
        endpoint,
        _task: task,
    })
}

fn failure_of_both(first: &StoreError, second: StoreError) -> StoreError {
    if *first == second {
        return second;
    }
    StoreError::Other(format!("{first}; then {second}"))
}

/// Names the hosts by their position, because the API's clients see this text.
fn failure_of_hosts(hosts: &[usize], errors: Vec<StoreError>) -> StoreError {
    if let [only] = &errors[..] {
        return only.clone();
    }
    let mut texts: Vec<_> = hosts
        .iter()
        .zip(errors)
        .map(|(host, error)| format!("host {}: {error}", host + 1))
        .collect();
    texts.sort();
    StoreError::Other(texts.join("; "))
}
