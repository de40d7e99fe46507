//! Sends gRPC requests to the other members, which are addressed by their node ids.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tandem_tasks::lock;
use tandem_telemetry::instruments;
use tandem_trust::Trust;
use tokio::time::timeout;
use tonic::{Response, Status};

use crate::{
    Channels, ClockCheck, Links, NodeId, PeerChannel, Purpose, Sender, is_unanswered, status,
};

/// The other members of a node's cluster. Clones share the addresses and the connections.
#[derive(Clone)]
pub struct Peers {
    shared: Arc<Shared>,
    channels: Channels,
    purpose: Purpose,
}

struct Shared {
    own: Sender,
    addresses: Mutex<BTreeMap<NodeId, String>>,
    outdated: Arc<Outdated>,
    links: Links,
    clock: ClockCheck,
}

/// The members whose release is too old for this one.
#[derive(Default)]
pub(crate) struct Outdated(Mutex<BTreeSet<NodeId>>);

impl Outdated {
    pub(crate) fn check(&self, node: NodeId) -> Result<(), String> {
        if lock(&self.0).contains(&node) {
            return Err(format!(
                "node {node} runs a release that is too old for this cluster: upgrade it"
            ));
        }
        Ok(())
    }
}

impl Peers {
    /// Knows no member until [`Self::set_members`]. Uses plain text without a [`Trust`], else TLS.
    #[must_use]
    pub fn new(cluster: &str, node: NodeId, trust: Option<Trust>) -> Self {
        let shared = Shared {
            own: Sender {
                cluster: cluster.into(),
                node,
            },
            addresses: Mutex::default(),
            outdated: Arc::default(),
            links: Links::default(),
            clock: ClockCheck::default(),
        };
        Self {
            shared: Arc::new(shared),
            channels: Channels::new(trust),
            purpose: Purpose::Bulk,
        }
    }

    /// A handle whose requests use the connections of another purpose than [`Purpose::Bulk`].
    #[must_use]
    pub fn for_purpose(&self, purpose: Purpose) -> Self {
        Self {
            purpose,
            ..self.clone()
        }
    }

    /// Like [`Self::for_purpose`], with connections that only its own [`Self::close_idle`] closes.
    #[must_use]
    pub fn with_own_pool(&self, purpose: Purpose) -> Self {
        Self {
            channels: Channels::new(self.trust().cloned()),
            ..self.for_purpose(purpose)
        }
    }

    /// This node, as its requests name it.
    #[must_use]
    pub fn own(&self) -> &Sender {
        &self.shared.own
    }

    /// The node's certificate and the nodes that it accepts; `None` without TLS.
    #[must_use]
    pub fn trust(&self) -> Option<&Trust> {
        self.channels.trust()
    }

    /// The connections by address, for the replicated log, which also reaches nodes that are not members yet.
    #[must_use]
    pub fn channels(&self) -> &Channels {
        &self.channels
    }

    /// The round trips to the members.
    #[must_use]
    pub fn links(&self) -> &Links {
        &self.shared.links
    }

    /// Compares this node's clock with those of the members.
    #[must_use]
    pub fn clock(&self) -> &ClockCheck {
        &self.shared.clock
    }

    /// Sets the address of each member, as `host:port`. `read` runs under a lock, so that an older list never replaces a
    /// newer one.
    pub fn set_members(&self, read: impl FnOnce() -> BTreeMap<NodeId, String>) {
        let mut addresses = lock(&self.shared.addresses);
        *addresses = read();
        let members = addresses.keys().copied();
        self.clock()
            .set_members(members.filter(|node| *node != self.own().node));
    }

    /// Ends or resumes the requests to and from a member. The log goes on, because it has only what every member can read.
    /// So do heartbeats, which show when the member has been upgraded.
    pub fn set_outdated(&self, node: NodeId, is_outdated: bool) {
        let mut outdated = lock(&self.shared.outdated.0);
        if is_outdated {
            outdated.insert(node);
        } else {
            outdated.remove(&node);
        }
    }

    pub(crate) fn outdated(&self) -> Arc<Outdated> {
        Arc::clone(&self.shared.outdated)
    }

    /// The address of a member.
    #[must_use]
    pub fn address(&self, node: NodeId) -> Option<String> {
        lock(&self.shared.addresses).get(&node).cloned()
    }

    /// The ids of all members but this node, ascending.
    #[must_use]
    pub fn others(&self) -> Vec<NodeId> {
        lock(&self.shared.addresses)
            .keys()
            .copied()
            .filter(|node| *node != self.own().node)
            .collect()
    }

    /// Sends a request to a member. `time_limit` is the time for the request itself; that for a new connection is added.
    ///
    /// ```text
    /// let exchange = |channel| async { UsageClient::new(channel).exchange(report).await };
    /// let reply = peers.call(node, EXCHANGE_TIMEOUT, exchange).await?;
    /// ```
    ///
    /// # Errors
    /// The node's own status, `UNAVAILABLE` if it is no member or cannot be reached, or `DEADLINE_EXCEEDED`.
    pub async fn call<T, F>(
        &self,
        node: NodeId,
        time_limit: Duration,
        request: impl FnOnce(PeerChannel) -> F,
    ) -> Result<T, Status>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        self.call_within(node, self.with_connect_time(node, time_limit), request)
            .await
    }

    /// Like [`Self::call`], for a time limit that already allows for the distance, or that a waiting caller sets.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub async fn call_within<T, F>(
        &self,
        node: NodeId,
        time_limit: Duration,
        request: impl FnOnce(PeerChannel) -> F,
    ) -> Result<T, Status>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let channel = self.channel(node)?;
        let response = timeout(time_limit, request(channel.clone()))
            .await
            .unwrap_or_else(|elapsed| Err(status::timed_out(elapsed)));
        report(node, channel.method(), response.as_ref().err());
        response.map(Response::into_inner)
    }

    /// A time limit with the time for a new connection added: a round trip each for TCP, TLS and the settings of HTTP/2.
    /// A large cluster closes its idle connections, so any request may need one.
    #[must_use]
    pub fn with_connect_time(&self, node: NodeId, time_limit: Duration) -> Duration {
        time_limit.saturating_add(3 * self.links().round_trip(node))
    }

    /// The connection to a member, for a stream, which has no time limit. Must be called within the runtime.
    ///
    /// # Errors
    /// `UNAVAILABLE` if the node is no member or is outdated, or its address is invalid.
    pub fn channel(&self, node: NodeId) -> Result<PeerChannel, Status> {
        if self.purpose != Purpose::Heartbeat {
            self.shared
                .outdated
                .check(node)
                .map_err(status::no_channel)?;
        }
        let address = self
            .address(node)
            .ok_or_else(|| status::no_channel(format!("node {node} is no member")))?;
        self.channels.channel(&address, self.purpose, self.own())
    }

    /// Whether a connection to a member is open, or being opened.
    #[must_use]
    pub fn is_connected(&self, node: NodeId) -> bool {
        self.address(node)
            .is_some_and(|address| self.channels.is_open(&address, self.purpose))
    }

    /// Closes the connections that nobody has asked for in some seconds, except those to the `needed` members. Open
    /// requests and streams are not interrupted: their connection closes after the last one.
    pub fn close_idle(&self, needed: impl IntoIterator<Item = NodeId>) {
        let needed: HashSet<String> = needed
            .into_iter()
            .filter_map(|node| self.address(node))
            .collect();
        self.channels.close_idle(|address| needed.contains(address));
    }
}

fn report(node: NodeId, method: &str, error: Option<&Status>) {
    let Some(status) = error else {
        return instruments::peer_request(method, "ok");
    };
    tracing::debug!(node, method, code = ?status.code(), "a request to another node has failed");
    let outcome = if is_unanswered(status) {
        "unanswered"
    } else {
        "error"
    };
    instruments::peer_request(method, outcome);
}

#[cfg(test)]
mod tests {
    use std::future::pending;

    use tokio::time::Instant;

    use super::*;
    use crate::{Link, is_unsent};

    const SECOND: Duration = Duration::from_secs(1);

    async fn silent(_: PeerChannel) -> Result<Response<()>, Status> {
        pending().await
    }

    #[tokio::test(start_paused = true)]
    async fn far_member_gets_the_time_to_connect() {
        let peers = Peers::new("test", 1, None);
        peers.set_members(|| [(2, "127.0.0.1:9".to_owned())].into());
        let link = Link {
            round_trip: SECOND / 4,
            clock_skew_us: 0,
        };
        peers.links().add(2, link);

        let began = Instant::now();
        let late = peers.call(2, SECOND, silent).await.expect_err("no answer");
        assert_eq!(began.elapsed(), SECOND + 3 * link.round_trip);
        assert!(is_unanswered(&late) && !is_unsent(&late));

        let stranger = peers.call(3, SECOND, silent).await.expect_err("no member");
        assert!(is_unsent(&stranger));
    }
}
