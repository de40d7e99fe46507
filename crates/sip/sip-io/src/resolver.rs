use std::fmt;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::Duration;

use tandem_dns::{DnsClient, SOFT_TIMEOUT, SearchList};
use tandem_model::ProjectId;
use tandem_pools::{Pool, PoolKind};
use tandem_sip_proto::locate::{Answers, Destination, Located, Target};
use tandem_sip_proto::{Flow, RefusedNetworks};
use tandem_tasks::lock;
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use crate::Locals;
use crate::locator::{GracePeriod, Locator, first_targets};

/// The most look-ups at the same time. Further ones fail with [`LookupError::Busy`].
const LOOKUPS_BOUND: usize = 1024;

/// Configuration of the [`Resolver`].
#[derive(Clone, Debug)]
pub struct ResolverConfig {
    /// Name servers to ask; if empty, those of the system.
    pub name_servers: Vec<SocketAddr>,
    /// The domains in which short host names are searched; none by default.
    pub search_list: SearchList,
    /// The time limit for one query; 1 s by default. Each query is sent twice.
    pub timeout: Duration,
    /// How long a query may delay a look-up that has better targets without it; 400 ms by default.
    pub soft_timeout: Duration,
    /// How much longer a query may take if it could give the first target; 1.6 s by default.
    pub grace_period: Duration,
    /// The time limit for a destination; 4 s by default.
    pub total_timeout: Duration,
    /// Networks that are never called, such as this node's internal ones; empty by default. Unspecified addresses
    /// (which the kernel treats as loopback), multicast and broadcast are always refused.
    pub refused: RefusedNetworks,
}

impl Default for ResolverConfig {
    fn default() -> Self {
        Self {
            name_servers: Vec::new(),
            search_list: SearchList::default(),
            timeout: Duration::from_secs(1),
            soft_timeout: SOFT_TIMEOUT,
            grace_period: Duration::from_millis(1600),
            total_timeout: Duration::from_secs(4),
            refused: RefusedNetworks::default(),
        }
    }
}

/// The reason why a destination cannot be called.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum LookupError {
    /// The DNS has no address that this node can reach.
    #[error("the host has no address that this node can reach")]
    NoAddress,
    /// No listener at the required source address has the transport and IP family of a target.
    #[error("no SIP listener at the source address {0} has the host's transport and IP family")]
    NoListener(IpAddr),
    /// All addresses are in [`ResolverConfig::refused`].
    #[error("the host's addresses are in forbidden networks")]
    Refused,
    /// The resolver's user has dropped all addresses, because their project must not reach them.
    #[error("the project may not use this server: ask the operator")]
    Restricted,
    /// All addresses and ports belong to this node.
    #[error("the address and port belong to this node")]
    Own,
    /// The name servers did not answer.
    #[error("the name servers do not answer")]
    Unanswered,
    /// Too many look-ups are in progress.
    #[error("too many look-ups are in progress")]
    Busy,
}

/// The result of a look-up: flows to the targets, in order of preference.
pub type LookupResult = Result<Vec<Flow>, LookupError>;
type Reply = Box<dyn FnOnce(LookupResult) + Send>;

/// Locates SIP servers (RFC 3263) on its own thread. Clones share the thread.
#[derive(Clone)]
pub struct Resolver {
    sender: mpsc::Sender<Query>,
    lookups: Pool,
    search: Arc<Search>,
    options: FlowOptions,
}

/// How the targets of a look-up become flows.
#[derive(Clone, Copy, Default)]
struct FlowOptions {
    /// Whether results may include this node's own addresses.
    reaches_own: bool,
    /// The address from which all flows leave; `None` follows the host's routes.
    source: Option<IpAddr>,
}

struct Query {
    project: ProjectId,
    destination: Destination,
    options: FlowOptions,
    reply: Reply,
}

/// The results of several look-ups. Each holds a reference, so the last one that ends sends the reply.
struct JoinedLookups {
    results: Vec<LookupResult>,
    reply: Option<Box<dyn FnOnce(Vec<LookupResult>) + Send>>,
}

impl Drop for JoinedLookups {
    fn drop(&mut self) {
        if let Some(reply) = self.reply.take() {
            reply(std::mem::take(&mut self.results));
        }
    }
}

impl fmt::Debug for Resolver {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Resolver")
    }
}

/// Owns the thread `sip-dns`.
pub struct ResolverOwner {
    thread: JoinHandle<()>,
    stop: Arc<tokio::sync::Notify>,
}

impl Resolver {
    /// Starts the thread.
    ///
    /// # Errors
    /// If the thread cannot be started.
    pub fn start(mut config: ResolverConfig, locals: Locals) -> io::Result<(Self, ResolverOwner)> {
        config.refused = config.refused.with_own_ports(locals.own_ports());
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()?;
        let dns = DnsClient::new(&config.name_servers, config.timeout, config.soft_timeout)?;
        let (sender, receiver) = mpsc::channel(LOOKUPS_BOUND);
        let stop = Arc::new(tokio::sync::Notify::new());
        let search = Arc::new(Search {
            dns,
            grace: GracePeriod::new(config.grace_period),
            config,
            locals,
        });
        let stopped = Arc::clone(&stop);
        let searching = Arc::clone(&search);
        let thread = std::thread::Builder::new()
            .name("sip-dns".to_owned())
            .spawn(move || runtime.block_on(serve(searching, receiver, &stopped)))?;
        let resolver = Self {
            lookups: Pool::new(PoolKind::SipLookups, LOOKUPS_BOUND),
            sender,
            search,
            options: FlowOptions::default(),
        };
        Ok((resolver, ResolverOwner { thread, stop }))
    }

    /// A resolver that also returns this node's own addresses. Only use it for a call that replaces one of this node's
    /// calls (RFC 3891), because other calls could loop for ever.
    #[must_use]
    pub fn reaching_own(&self) -> Self {
        let mut resolver = self.clone();
        resolver.options.reaches_own = true;
        resolver
    }

    /// A resolver whose flows leave from `source`, and which omits the targets that it cannot reach from there. `None`
    /// follows the host's routes.
    #[must_use]
    pub fn with_source(&self, source: Option<IpAddr>) -> Self {
        let mut resolver = self.clone();
        resolver.options.source = source;
        resolver
    }

    /// The local side of the flows that look-ups return.
    #[must_use]
    pub fn locals(&self) -> &Locals {
        &self.search.locals
    }

    /// Looks up a destination, within the share of `project`.
    ///
    /// `reply` runs on the resolver's thread, and should only send a command to the
    /// SIP thread. It runs at once if the destination is an IP address, or if too many look-ups are in progress.
    pub fn look_up(
        &self,
        project: ProjectId,
        destination: Destination,
        reply: impl FnOnce(LookupResult) + Send + 'static,
    ) {
        self.look_up_for(project, None, destination, reply);
    }

    /// Like [`Self::look_up_for`], for several destinations at the same time. `reply` gets their results in the same order,
    /// when the last one is there.
    pub fn look_up_all(
        &self,
        project: ProjectId,
        owner: &str,
        destinations: Vec<Destination>,
        reply: impl FnOnce(Vec<LookupResult>) + Send + 'static,
    ) {
        let joined = Arc::new(Mutex::new(JoinedLookups {
            results: vec![Err(LookupError::Unanswered); destinations.len()],
            reply: Some(Box::new(reply)),
        }));
        for (index, destination) in destinations.into_iter().enumerate() {
            let joined = Arc::clone(&joined);
            self.look_up_for(project, Some(owner), destination, move |found| {
                lock(&joined).results[index] = found;
            });
        }
    }

    /// Like [`Self::look_up`], but counts for `owner` instead of the name. Pass the API key that has chosen the name, because
    /// it can invent any number of them. A customer's project has one share, whatever the owner is.
    pub fn look_up_for(
        &self,
        project: ProjectId,
        owner: Option<&str>,
        destination: Destination,
        reply: impl FnOnce(LookupResult) + Send + 'static,
    ) {
        if let Some(found) = self
            .search
            .without_query(project, &destination, self.options)
        {
            return reply(found);
        }
        let owner = owner.unwrap_or(destination.host.as_str());
        let Some(permit) = self.lookups.try_acquire(&project.pool_owner(owner)) else {
            return reply(Err(LookupError::Busy));
        };
        let query = Query {
            project,
            destination,
            options: self.options,
            reply: Box::new(move |found| {
                drop(permit);
                reply(found);
            }),
        };
        if let Err(error) = self.sender.try_send(query) {
            (error.into_inner().reply)(Err(LookupError::Busy));
        }
    }
}

impl ResolverOwner {
    /// Stops the thread and waits for it. Unfinished look-ups get no reply.
    pub fn shutdown(self) {
        self.stop.notify_one();
        if self.thread.join().is_err() {
            tracing::error!("the resolver thread panicked");
        }
    }
}

async fn serve(
    search: Arc<Search>,
    mut receiver: mpsc::Receiver<Query>,
    stop: &tokio::sync::Notify,
) {
    let mut searches = JoinSet::new();
    loop {
        tokio::select! {
            () = stop.notified() => return,
            Some(_) = searches.join_next() => {}
            query = receiver.recv(), if searches.len() < LOOKUPS_BOUND => {
                let Some(query) = query else { return };
                let search = Arc::clone(&search);
                searches.spawn(async move {
                    let found = search.find(query.project, &query.destination, query.options).await;
                    (query.reply)(found);
                });
            }
        }
    }
}

/// The DNS client and settings that all look-ups share.
struct Search {
    dns: DnsClient,
    grace: GracePeriod,
    config: ResolverConfig,
    locals: Locals,
}

impl Search {
    async fn find(
        &self,
        project: ProjectId,
        destination: &Destination,
        options: FlowOptions,
    ) -> LookupResult {
        let abilities = self.locals.abilities();
        // The last quarter is for the questions that follow from a late answer.
        let grace_limit = tokio::time::Instant::now() + self.config.total_timeout * 3 / 4;
        let locators = self
            .config
            .search_list
            .candidates(&destination.host)
            .into_iter()
            .map(|host| {
                Locator::new(
                    &self.dns,
                    &self.grace,
                    grace_limit,
                    &abilities,
                    Destination {
                        host,
                        ..*destination
                    },
                )
            })
            .collect();
        let targets = first_targets(locators, self.config.soft_timeout);
        let Ok(Some(targets)) = tokio::time::timeout(self.config.total_timeout, targets).await
        else {
            return Err(LookupError::Unanswered);
        };
        self.flows(project, destination, &targets, options)
    }

    /// The result for an IP address, which needs no query. `None` for a name.
    fn without_query(
        &self,
        project: ProjectId,
        destination: &Destination,
        options: FlowOptions,
    ) -> Option<LookupResult> {
        destination.host.parse::<IpAddr>().ok()?;
        let abilities = self.locals.abilities();
        match destination.locate(&abilities, &Answers::default(), 0) {
            Located::Found(targets) => Some(self.flows(project, destination, &targets, options)),
            Located::Ask(_) => None,
        }
    }

    /// The flows to the targets that may be called.
    fn flows(
        &self,
        project: ProjectId,
        destination: &Destination,
        targets: &[Target],
        options: FlowOptions,
    ) -> LookupResult {
        if targets.is_empty() {
            return Err(LookupError::NoAddress);
        }
        let allowed: Vec<&Target> = targets
            .iter()
            .filter(|target| !self.config.refused.contains(target.address.ip()))
            .collect();
        if allowed.is_empty() {
            return Err(LookupError::Refused);
        }
        // The certificate must have the original name, not one that the DNS returned (RFC 5922 §4).
        let name = &destination.host;
        for target in &allowed {
            self.locals.note_use(project, target, name);
        }
        let flows: Vec<Flow> = allowed
            .iter()
            .filter_map(|target| {
                self.locals
                    .flow_from(options.source, target.transport, target.address, name)
            })
            .collect();
        if let Some(source) = options.source.filter(|_| flows.is_empty()) {
            return Err(LookupError::NoListener(source));
        }
        let is_own = |flow: &Flow| {
            let refused = &self.config.refused;
            !options.reaches_own && refused.is_own(flow.transport, flow.peer, flow.local.ip())
        };
        if !flows.is_empty() && flows.iter().all(is_own) {
            Err(LookupError::Own)
        } else {
            Ok(flows.into_iter().filter(|flow| !is_own(flow)).collect())
        }
    }
}
