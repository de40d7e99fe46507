//! The parts of an open log that its handle, its tasks and its peers share.

use std::sync::Arc;
use std::time::Duration;

use openraft::async_runtime::watch::WatchReceiver;

use crate::config::{Profile, Timing};
use crate::findings::Findings;
use crate::freshness::{CONTACT_TIMEOUT, Freshness};
use crate::generated::raft::LeaderReport;
use crate::hashes::JournalHashes;
use crate::history::Index;
use crate::lead::{self, Lead};
use crate::network::Network;
use crate::own_state::OwnState;
use crate::pace::Pace;
use crate::runtime::Scope;
use crate::schema::MemberLevels;
use crate::snapshot::SnapshotDir;
use crate::state_machine::{Observer, Published, Raft};
use crate::store::{DiskSpace, Journal, WriteLatency};
use crate::submit::NotApplied;
use crate::types::{RaftId, StoredMembership};

/// How long a submitter waits for a majority. Longer than an election takes, so that a lost lead is reported as such.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(2);

/// A leader without contact to a majority refuses writes after this many times `election_max`, as another leader may
/// have been elected by then.
const QUORUM_TIMEOUT_ELECTIONS: u32 = 3;

/// A node counts as isolated after this many times `election_max` without a leader. An election ends within three, and
/// within four if its first vote is split.
const ISOLATION_ELECTIONS: u32 = 5;

pub(crate) struct NodeContext {
    pub(crate) id: RaftId,
    pub(crate) cluster: Arc<str>,
    pub(crate) profile: Profile,
    pub(crate) observer: Arc<dyn Observer>,
    pub(crate) timing: Timing,
    pub(crate) raft: Raft,
    pub(crate) network: Network,
    /// Gives openraft's tasks this node's `pace` and random numbers.
    pub(crate) scope: Arc<Scope>,
    /// Stretches timeouts while the voters are in several regions.
    pub(crate) pace: Arc<Pace>,
    /// The applied catalog and revision.
    pub(crate) published: Arc<Published>,
    pub(crate) journal: Arc<Journal>,
    /// Locates the versions of objects in the journal.
    pub(crate) index: Arc<Index>,
    pub(crate) hashes: Arc<JournalHashes>,
    pub(crate) snapshots: SnapshotDir,
    pub(crate) space: Arc<DiskSpace>,
    pub(crate) latency: Arc<WriteLatency>,
    /// How much of the events' schema each other member can read.
    pub(crate) levels: Arc<MemberLevels>,
    /// How far this node is behind the leader.
    pub(crate) freshness: Freshness,
    /// The leader's last report about the members.
    pub(crate) findings: Findings,
    pub(crate) own: OwnState,
}

impl NodeContext {
    /// The newest membership in the log, committed or not.
    pub(crate) fn membership(&self) -> Arc<StoredMembership> {
        Arc::clone(&self.raft.metrics().borrow_watched().membership_config)
    }

    pub(crate) fn leader(&self) -> Option<RaftId> {
        lead::leader(&self.raft.metrics().borrow_watched())
    }

    /// The id of the vault key with which this node encrypts secrets. Messages between nodes call it the *key check*.
    pub(crate) fn key_check(&self) -> u64 {
        self.observer.vault_key().0
    }

    /// The ids of all vault keys that the cluster has used; empty before the first rotation.
    pub(crate) fn rotated_key_checks(&self) -> Vec<u64> {
        let catalog = self.published.catalog.load();
        catalog.rotations().keys().map(|key| key.0).collect()
    }

    /// Whether a vault key belongs to this cluster. A member with an earlier one gets the later ones from the others.
    pub(crate) fn knows_key(&self, check: u64) -> bool {
        check == self.key_check() || self.rotated_key_checks().contains(&check)
    }

    /// Whether this node's vault key belongs to the cluster of a leader.
    pub(crate) fn shares_key(&self, report: &LeaderReport) -> bool {
        self.knows_key(report.key_check) || report.rotated_key_checks.contains(&self.key_check())
    }

    pub(crate) fn confirm_timeout(&self) -> Duration {
        self.pace.stretch(CONFIRM_TIMEOUT)
    }

    pub(crate) async fn lead(&self) -> Result<Lead, NotApplied> {
        self.check_quorum()?;
        Lead::establish(&self.raft, self.confirm_timeout()).await
    }

    /// Fails on a leader that no majority has answered recently: it must refuse submissions, not queue them.
    pub(crate) fn check_quorum(&self) -> Result<(), NotApplied> {
        let acked = lead::as_leader(&self.raft)
            .ok()
            .and_then(|leader| leader.last_quorum_acked());
        let timeout = self
            .pace
            .stretch(QUORUM_TIMEOUT_ELECTIONS * self.timing.election_max);
        // A single voter is its own majority, however old the last acknowledgement is.
        if acked.is_some_and(|acked| acked.age() > timeout)
            && self.membership().voter_ids().count() > 1
        {
            return Err(NotApplied::NoQuorum);
        }
        Ok(())
    }

    /// Notes the last answer of a majority, if this node leads. Other nodes learn that time from the leader's requests.
    pub(crate) fn note_own_quorum(&self) {
        let contact = self.network.quorum_contact();
        // A single voter is its own majority, however old the last acknowledgement is.
        if self.membership().voter_ids().eq([self.id]) {
            contact.note(Duration::ZERO);
        } else if let Ok(leader) = lead::as_leader(&self.raft)
            && let Some(acked) = leader.last_quorum_acked()
        {
            contact.note(acked.age());
        }
    }

    /// Whether this node has known of no leader with a majority for longer than an election takes.
    pub(crate) fn is_isolated(&self) -> bool {
        let election = ISOLATION_ELECTIONS * self.timing.election_max;
        // A learner gets only one heartbeat a second, also where elections are quick.
        let timeout = self.pace.stretch(election).max(CONTACT_TIMEOUT);
        self.note_own_quorum();
        self.network.quorum_contact().silence() >= timeout
    }

    /// Fails while the members' journals differ or this node's disk takes no writes. Both apply whichever node leads.
    pub(crate) fn check_writable(&self) -> Result<(), NotApplied> {
        if let Some(node) = self.findings.differing().first() {
            return Err(NotApplied::JournalsDiffer { node: *node });
        }
        self.check_disk()
    }

    /// Fails while this node's disk is full or stalled.
    pub(crate) fn check_disk(&self) -> Result<(), NotApplied> {
        // First, because a write that waits for room also looks like a stall.
        if self.space.is_full() {
            return Err(NotApplied::DiskFull);
        }
        if self.latency.is_stalled() {
            return Err(NotApplied::DiskStalled { node: self.id.node });
        }
        Ok(())
    }
}
