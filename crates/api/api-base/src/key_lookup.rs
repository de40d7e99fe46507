//! Lets a new API key work at once at a node that is behind the leader.
//!
//! When a request names an unknown key, the node asks the leader for its revision. It then waits until it has either
//! the key or that revision; in the second case the key does not exist.

use std::collections::HashSet;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use tandem_control_plane::{ControlPlane, Leader};
use tandem_model::{ApiKeyId, Revision};
use tandem_tasks::lock;
use tandem_wire::admin::{GetLeaderRevisionRequest, GetLeaderRevisionResponse};
use tokio::time::{sleep, timeout};

use crate::context::Context;
use crate::forward::Forwarder;
use crate::keys::LimitsByKey;
use crate::request::{ADMIN_SERVICE, Request};
use crate::{ApiError, Code};

/// How long the request of a client waits for the leader and its changes.
const CLIENT_TIMEOUT: Duration = Duration::from_secs(3);
/// The same for the request of another node, which waits for 2 s.
const NODE_TIMEOUT: Duration = Duration::from_secs(1);
/// The pause after the leader has not answered.
const RETRY_PAUSE: Duration = Duration::from_millis(100);
/// The most remembered keys of other nodes' configurations. A full set is cleared.
const MAX_FOREIGN_KEYS: usize = 1_024;

/// Waits for keys that the log may have, and this node does not know yet.
#[derive(Clone)]
pub struct KeyLookup {
    plane: ControlPlane,
    forwarder: Forwarder,
    known: LimitsByKey,
    /// Locked while the leader is asked, so that all requests with unknown keys together cause one request at a time.
    last_answer: Arc<tokio::sync::Mutex<Option<LeaderAnswer>>>,
    /// Keys that other nodes have accepted, and that were still unknown here after a wait. They are probably in those
    /// nodes' configurations, and are not waited for again.
    foreign: Arc<Mutex<HashSet<String>>>,
}

#[derive(Clone, Copy)]
struct LeaderAnswer {
    asked_at: Instant,
    revision: Revision,
}

impl KeyLookup {
    #[must_use]
    pub fn new(plane: ControlPlane, forwarder: Forwarder, known: LimitsByKey) -> Self {
        Self {
            plane,
            forwarder,
            known,
            last_answer: Arc::default(),
            foreign: Arc::default(),
        }
    }

    /// Whether the log may have a key of this name, although this node does not know it.
    fn may_be_new(&self, name: &str) -> bool {
        self.plane.cluster().is_some() && ApiKeyId::is_generated(name) && !self.knows(name)
    }

    /// Waits until this node knows the key that a client names, or has all changes that were acknowledged before this
    /// function began.
    ///
    /// # Errors
    /// `unavailable` after 3 s. The key may be valid, so the client should try another node.
    pub async fn for_client(&self, name: &str) -> Result<(), ApiError> {
        if !self.may_be_new(name) {
            return Ok(());
        }
        timeout(CLIENT_TIMEOUT, self.catch_up(name)).await.map_err(|_| {
            tracing::debug!("an unknown API key cannot be looked up at the leader");
            let text = format!(
                "this node does not know the API key {name}, and has no answer from the leader: check the key, or try \
                 another node"
            );
            ApiError::new(Code::Unavailable, text).with("reason", "behind")
        })
    }

    /// Waits for up to 1 s for a key that another node has accepted, so that its limits apply and its tokens are renewed.
    pub async fn for_node(&self, name: &str) {
        if !self.may_be_new(name) || self.foreign().contains(name) {
            return;
        }
        // The request goes on in any case, because calls need no leader.
        let _ = timeout(NODE_TIMEOUT, self.catch_up(name)).await;
        // LiveKit's keys have the same form, so this one may be configured at that node. It must not delay every request.
        if !self.knows(name) {
            let mut foreign = self.foreign();
            if foreign.len() >= MAX_FOREIGN_KEYS {
                foreign.clear();
            }
            foreign.insert(name.to_owned());
        }
    }

    async fn catch_up(&self, name: &str) {
        let arrived = async {
            let mut stored = self.plane.stored_keys();
            while stored.get(name).is_none() {
                stored.changed().await;
            }
        };
        let current = async {
            let revision = self.leader_revision(Instant::now()).await;
            // `for_client` and `for_node` limit the time.
            while self.plane.wait_for(revision, CLIENT_TIMEOUT).await.is_err() {
                sleep(RETRY_PAUSE).await;
            }
        };
        tokio::select! {
            () = arrived => {}
            () = current => {}
        }
    }

    /// The leader's revision at some time after `since`.
    async fn leader_revision(&self, since: Instant) -> Revision {
        let mut last = self.last_answer.lock().await;
        loop {
            if let Some(answer) = last.filter(|answer| answer.asked_at >= since) {
                return answer.revision;
            }
            let asked_at = Instant::now();
            match self.ask_leader().await {
                Some(revision) => *last = Some(LeaderAnswer { asked_at, revision }),
                None => sleep(RETRY_PAUSE).await,
            }
        }
    }

    async fn ask_leader(&self) -> Option<Revision> {
        let Leader::At { node, .. } = self.plane.leader() else {
            self.plane.lead().await.ok()?;
            return Some(self.plane.revision());
        };
        let asked = Request::protobuf(&Context::default(), &GetLeaderRevisionRequest {});
        let method = (ADMIN_SERVICE, "GetLeaderRevision");
        let reply = self.forwarder.to_node(node, method, &asked).await;
        let answer: GetLeaderRevisionResponse = reply.ok()?.read().ok()?;
        Some(Revision(answer.revision))
    }

    fn knows(&self, name: &str) -> bool {
        self.known.read(name, |_| ()).is_some()
    }

    fn foreign(&self) -> MutexGuard<'_, HashSet<String>> {
        lock(&self.foreign)
    }
}
