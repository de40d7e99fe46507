//! Remembers the carriers that this gateway has stopped hearing, so that it leaves new outbound calls to other gateways.
//!
//! Only the audio of a carrier ends its entry. Gateways therefore never all decline because of each other: the one that
//! was the last to hear the carrier has no entry.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use tandem_limits::Shares;
use tandem_model::ProjectId;

use crate::NodeId;

/// How often one call is placed over a lost path, to find out whether it has been repaired. That call may fail, while
/// a declined one only goes to another gateway.
const RETRY_INTERVAL: Duration = Duration::from_secs(300);
/// The most carriers that are remembered. Beyond that, the project with the most entries loses its oldest.
const MAX_LOST_PATHS: usize = 256;

/// The carriers whose audio has stopped at this gateway, and has arrived at another one.
#[derive(Default)]
pub struct LostPaths {
    by_peer: BTreeMap<IpAddr, LostPath>,
    shares: Shares<(Instant, IpAddr), ProjectId>,
}

struct LostPath {
    /// The project whose share has the entry. The entry applies to the calls of all projects.
    project: ProjectId,
    lost_at: Instant,
    heard_at: NodeId,
    next_retry: Instant,
}

impl LostPaths {
    /// Notes that the gateway `heard_at` hears a peer that this one does not. `project` is that of the call that has shown it.
    pub fn handle_loss(
        &mut self,
        peer: IpAddr,
        project: ProjectId,
        heard_at: NodeId,
        now: Instant,
    ) {
        self.remove(peer);
        if self.by_peer.len() >= MAX_LOST_PATHS
            && let Some((_, (_, oldest))) = self.shares.largest()
        {
            self.remove(oldest);
        }
        let path = LostPath {
            project,
            lost_at: now,
            heard_at,
            next_retry: now + RETRY_INTERVAL,
        };
        self.by_peer.insert(peer, path);
        self.shares.insert(project, (now, peer));
    }

    /// Notes that audio of a peer has begun to arrive here.
    pub fn handle_audio(&mut self, peer: IpAddr) {
        self.remove(peer);
    }

    /// Whether a new call to a peer is left to other gateways. `can_place` says whether a gateway could place that call now.
    pub fn declines_call(
        &mut self,
        peer: IpAddr,
        is_emergency: bool,
        can_place: impl FnOnce(NodeId) -> bool,
        now: Instant,
    ) -> bool {
        let Some(path) = self.by_peer.get_mut(&peer) else {
            return false;
        };
        if now >= path.next_retry && !is_emergency {
            path.next_retry = now + RETRY_INTERVAL;
            return false;
        }
        can_place(path.heard_at)
    }

    fn remove(&mut self, peer: IpAddr) {
        if let Some(path) = self.by_peer.remove(&peer) {
            self.shares.remove(path.project, (path.lost_at, peer));
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    const CARRIER: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));

    fn heard_at_node_2(now: Instant) -> LostPaths {
        let mut paths = LostPaths::default();
        paths.handle_loss(CARRIER, ProjectId::DEFAULT, 2, now);
        paths
    }

    #[test]
    fn call_is_declined_only_if_the_other_gateway_can_place_it() {
        let now = Instant::now();
        let mut paths = heard_at_node_2(now);
        assert!(paths.declines_call(CARRIER, false, |node| node == 2, now));
        assert!(!paths.declines_call(CARRIER, false, |node| node == 3, now));
        assert!(!paths.declines_call([192, 0, 2, 2].into(), false, |_| true, now));
    }

    #[test]
    fn one_ordinary_call_in_each_interval_tries_a_lost_path() {
        let now = Instant::now();
        let mut paths = heard_at_node_2(now);
        for due in [now + RETRY_INTERVAL, now + 2 * RETRY_INTERVAL] {
            assert!(paths.declines_call(CARRIER, true, |_| true, due));
            assert!(!paths.declines_call(CARRIER, false, |_| true, due));
            assert!(paths.declines_call(CARRIER, false, |_| true, due));
        }
    }

    #[test]
    fn audio_ends_the_loss_of_a_path() {
        let now = Instant::now();
        let mut paths = heard_at_node_2(now);
        paths.handle_audio(CARRIER);
        assert!(!paths.declines_call(CARRIER, false, |_| true, now));
        assert_eq!(paths.shares.count(ProjectId::DEFAULT), 0);
    }

    #[test]
    fn project_with_many_lost_paths_evicts_only_its_own() {
        let now = Instant::now();
        let mut paths = heard_at_node_2(now);
        let greedy = ProjectId::from_random(1);
        for host in 0..=u8::MAX {
            paths.handle_loss([198, 51, 100, host].into(), greedy, 2, now);
        }
        assert_eq!(paths.by_peer.len(), MAX_LOST_PATHS);
        assert!(paths.declines_call(CARRIER, false, |_| true, now));
        assert!(!paths.declines_call([198, 51, 100, 0].into(), false, |_| true, now));
    }
}
