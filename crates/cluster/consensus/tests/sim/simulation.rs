//! The nodes of one schedule: they start, stop and serve requests.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use tandem_consensus::{
    Consensus, ConsensusConfig, ConsensusOwner, DiskId, Member, NodeId, Profile, Retention, Role,
    SchemaLevel, Start, Status, Timing,
};
use tandem_model::{EventId, Revision};
use tempfile::TempDir;
use tokio::time::{sleep, timeout};

use crate::change::Change;
use crate::disk::{self, Disk};
use crate::history::{Recorder, RecordingObserver};
use crate::net::{Layout, Net};

/// The node that never gets a vote.
pub(crate) const GATEWAY: NodeId = 99;

/// Time until a write must succeed once a majority can work, in one region.
const WRITE_TIMEOUT: Duration = Duration::from_secs(5);

/// Timeout for stopping a node.
const STOP_TIMEOUT: Duration = Duration::from_secs(30);

/// How a node ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Stop {
    /// The process ends, and its files keep all that was written.
    Crash,
    /// The files lose the writes that were not synced.
    PowerCut,
    /// A crash, after which the files are damaged.
    LosingData,
}

struct Node {
    consensus: Consensus,
    owner: ConsensusOwner,
    disk: Arc<Disk>,
}

/// The state that a node with a whole disk must have again after its restart.
struct Kept {
    disk: DiskId,
    revision: Revision,
}

pub(crate) struct Simulation {
    pub(crate) seed: u64,
    pub(crate) layout: Layout,
    pub(crate) net: Net,
    pub(crate) recorder: Recorder,
    nodes: Mutex<BTreeMap<NodeId, Node>>,
    down: Mutex<BTreeMap<NodeId, Option<Kept>>>,
    lives: AtomicU64,
    ids: AtomicU64,
    retention: Retention,
    over: AtomicBool,
    dir: TempDir,
}

impl Simulation {
    pub(crate) fn new(seed: u64, layout: Layout, retention: Retention) -> Arc<Self> {
        let memory = Path::new("/dev/shm");
        let dir = if memory.is_dir() {
            TempDir::new_in(memory)
        } else {
            TempDir::new()
        };
        Arc::new(Self {
            seed,
            layout,
            net: Net::new(seed, layout),
            recorder: Recorder::new(),
            nodes: Mutex::default(),
            down: Mutex::default(),
            lives: AtomicU64::new(0),
            ids: AtomicU64::new(0),
            retention,
            over: AtomicBool::new(false),
            dir: dir.expect("a directory"),
        })
    }

    pub(crate) async fn create_cluster(&self, voters: u64) {
        let ids: Vec<NodeId> = (0..voters).map(|_| self.next_id()).collect();
        for id in &ids {
            self.start(*id).await;
        }
        let members = ids.iter().map(|id| (*id, self.member(*id))).collect();
        let first = self.node(ids[0]).expect("it runs");
        first.initialize(members).await.expect("initialized");
    }

    pub(crate) fn member(&self, id: NodeId) -> Member {
        Member {
            region: self.layout.region(id).to_owned(),
            ..Member::default()
        }
    }

    pub(crate) fn dir(&self, id: NodeId) -> PathBuf {
        self.dir.path().join(id.to_string())
    }

    pub(crate) fn next_id(&self) -> NodeId {
        self.ids.fetch_add(1, Ordering::Relaxed) + 1
    }

    /// Starts a node with the data on its disk.
    pub(crate) async fn start(&self, id: NodeId) {
        if self.nodes().contains_key(&id) {
            return;
        }
        let life = self.lives.fetch_add(1, Ordering::Relaxed);
        let disk = Disk::new(self.seed ^ (life << 40));
        let profile = Profile {
            routes_calls: id % 2 == 1,
            prefers_lead: self.seed.is_multiple_of(4) && self.layout.region(id) == "us",
        };
        let config = ConsensusConfig {
            dir: self.dir(id),
            node_id: id,
            cluster: "sim".to_owned(),
            start: Start::Member,
            timing: Timing::default(),
            retention: self.retention,
            profile,
        };
        let observer = Arc::new(RecordingObserver {
            recorder: self.recorder.clone(),
            node: id,
            life,
        });
        let peers = Arc::new(self.net.clone());
        let opened =
            Consensus::open_simulated(config, observer, peers, Some(Arc::clone(&disk) as _)).await;
        let (consensus, owner) = opened.expect("it opens again");
        // Real nodes learn the levels from heartbeats, which are not part of the log.
        for member in 1..=GATEWAY {
            consensus.set_schema_level(member, SchemaLevel::own());
        }
        disk.opened(&self.dir(id));
        let status = consensus.status();
        self.recorder.trace(format_args!(
            "node {id} starts with disk {} at {}",
            status.disk, status.revision
        ));
        if let Some(kept) = self
            .down
            .lock()
            .expect("not poisoned")
            .remove(&id)
            .flatten()
        {
            assert_eq!(
                status.disk, kept.disk,
                "node {id} takes a whole disk for a damaged one"
            );
            assert!(
                !profile.routes_calls || status.revision >= kept.revision,
                "gateway {id} has forgotten a change"
            );
        }
        self.net.join(id, consensus.service());
        let node = Node {
            consensus,
            owner,
            disk,
        };
        self.nodes().insert(id, node);
    }

    pub(crate) async fn stop(&self, id: NodeId, how: Stop) {
        let Some(node) = self.nodes().remove(&id) else {
            return;
        };
        self.recorder
            .trace(format_args!("node {id} stops: {how:?}"));
        let status = node.consensus.status();
        let is_kept = how != Stop::LosingData && status.applied_index.is_some();
        let kept = is_kept.then_some(Kept {
            disk: status.disk,
            revision: status.revision,
        });
        self.down.lock().expect("not poisoned").insert(id, kept);
        self.net.leave(id);
        node.disk.set(disk::State::Failed);
        let power_cut = node.disk.cut_power();
        drop(node.consensus);
        let ended = timeout(STOP_TIMEOUT, node.owner.shutdown()).await;
        ended.unwrap_or_else(|_| panic!("node {id} does not end"));
        if how == Stop::PowerCut {
            power_cut.apply(&self.dir(id));
        }
    }

    pub(crate) async fn stop_all(&self) {
        for id in self.ids() {
            self.stop(id, Stop::Crash).await;
        }
    }

    /// Runs a request at a node; `None` if the node is down, or stops meanwhile.
    pub(crate) async fn at<T, F: Future<Output = T>>(
        &self,
        id: NodeId,
        request: impl FnOnce(Consensus) -> F,
    ) -> Option<T> {
        let life = self.net.life(id)?;
        tokio::select! {
            biased;
            () = life.ends() => None,
            answer = request(self.node(id)?) => Some(answer),
        }
    }

    /// Tries a new change until a leader has recorded it, and returns that leader. Panics after `WRITE_TIMEOUT`.
    pub(crate) async fn write_at_leader(&self, number: u64) -> NodeId {
        let event_id = EventId::from_random(number.into());
        let written = async {
            loop {
                if let Some(leader) = self.leader()
                    && let Some(node) = self.node(leader)
                    && node
                        .submit_once(event_id.clone(), Change::unique(number).decide())
                        .await
                        .is_ok()
                {
                    return leader;
                }
                sleep(Duration::from_millis(50)).await;
            }
        };
        let time_limit = self.layout.stretch(WRITE_TIMEOUT);
        let written = timeout(time_limit, written).await;
        written.unwrap_or_else(|_| panic!("no write within {time_limit:?}: {:#?}", self.statuses()))
    }

    pub(crate) fn disk(&self, id: NodeId, state: disk::State) {
        if let Some(node) = self.nodes().get(&id) {
            node.disk.set(state);
        }
    }

    pub(crate) fn disks(&self) -> Vec<(NodeId, Arc<Disk>)> {
        self.nodes()
            .iter()
            .map(|(id, node)| (*id, Arc::clone(&node.disk)))
            .collect()
    }

    pub(crate) fn down(&self) -> Vec<NodeId> {
        self.down
            .lock()
            .expect("not poisoned")
            .keys()
            .copied()
            .collect()
    }

    pub(crate) fn ids(&self) -> Vec<NodeId> {
        self.nodes().keys().copied().collect()
    }

    pub(crate) fn node(&self, id: NodeId) -> Option<Consensus> {
        self.nodes().get(&id).map(|node| node.consensus.clone())
    }

    pub(crate) fn any(&self, rng: &mut StdRng) -> Option<NodeId> {
        self.ids().choose(rng).copied()
    }

    pub(crate) fn statuses(&self) -> Vec<Status> {
        self.nodes()
            .values()
            .map(|node| node.consensus.status())
            .collect()
    }

    /// The node that claims to lead the highest term.
    pub(crate) fn leader(&self) -> Option<NodeId> {
        let leaders = self
            .statuses()
            .into_iter()
            .filter(|status| status.state == Role::Leader);
        leaders
            .max_by_key(|status| status.term)
            .map(|status| status.node_id)
    }

    /// The leader's members, if all of them run.
    pub(crate) fn members(&self) -> Option<Vec<Consensus>> {
        let members = self.node(self.leader()?)?.status().members;
        members.into_keys().map(|id| self.node(id)).collect()
    }

    /// Whether all members run with the disk that they were admitted with, and agree about the votes.
    pub(crate) fn is_settled(&self) -> bool {
        let votes = |node: &Consensus| {
            let members = node.status().members.into_iter();
            members
                .map(|(id, member)| (id, member.is_voter))
                .collect::<Vec<_>>()
        };
        self.members().is_some_and(|members| {
            members
                .iter()
                .all(|node| node.has_log() && votes(node) == votes(&members[0]))
        })
    }

    pub(crate) fn end_load(&self) {
        self.over.store(true, Ordering::Relaxed);
    }

    pub(crate) fn is_over(&self) -> bool {
        self.over.load(Ordering::Relaxed)
    }

    fn nodes(&self) -> MutexGuard<'_, BTreeMap<NodeId, Node>> {
        self.nodes.lock().expect("not poisoned")
    }
}
