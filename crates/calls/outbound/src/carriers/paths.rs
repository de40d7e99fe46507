//! Shares the [`CarrierPaths`] of this gateway between its threads, and reports the lost ones in its heartbeat.

use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use tandem_catalog::ClusterCatalog;
use tandem_consensus::NodeId;
use tandem_dispatch::carrier_paths::{CarrierPaths, LostPath, Suspicion, Verdict};
use tandem_membership::nodes::LostPaths;
use tandem_model::{ProjectId, TrunkId};
use tokio::sync::watch;
use tokio::time::timeout;

use super::Carriers;

/// The longest wait for a verdict. A check over TCP with a silent witness takes less.
const VERDICT_TIMEOUT: Duration = Duration::from_secs(8);

impl Carriers {
    /// Whether other gateways may be there to compare a path with.
    #[must_use]
    pub fn checks_paths(&self) -> bool {
        self.nodes.plane().cluster().is_some()
    }

    /// Has the path to a silent server checked. Any number of suspicions cause one check at a time.
    pub fn suspect(&self, suspicion: Suspicion) {
        if !self.checks_paths() {
            return;
        }
        let peer = suspicion.server.address.ip();
        // Any other peer could take the address from all calls, just by ignoring one gateway.
        let is_operators = suspicion.is_floating && self.is_operators(&suspicion);
        self.change_paths(|paths| {
            paths.suspect(suspicion, Instant::now());
            if is_operators {
                paths.allow_address_move(peer);
            }
        });
    }

    fn is_operators(&self, suspicion: &Suspicion) -> bool {
        let routing = self.nodes.plane().cluster_routing();
        let owner = routing.carrier_owner(suspicion.server.address.ip());
        let projects = routing.catalog().projects();
        let trunk = suspicion.trunk.as_ref();
        owner.is_some_and(|owner| owner.project().is_default())
            || trunk.is_some_and(|trunk| projects.of_object(trunk.as_str()).is_default())
    }

    /// Notes any response of a server.
    pub fn note_response(&self, server: SocketAddr) {
        self.change_if_known(server, |paths| {
            paths.handle_response(server, Instant::now());
        });
    }

    /// Notes that the audio of a call has begun to arrive. `peer` is the address of its signalling.
    pub fn note_audio(&self, peer: IpAddr) {
        let peer = peer.to_canonical();
        self.change_if_known((peer, 0).into(), |paths| paths.handle_audio(peer));
    }

    /// Notes that the gateway `witness` hears the audio of a peer, which has stopped here.
    pub fn note_audio_loss(&self, peer: IpAddr, project: ProjectId, witness: NodeId) {
        self.change_paths(|paths| {
            paths.handle_audio_loss(peer, project, witness, Instant::now());
            self.handle_loss(paths, peer);
        });
    }

    /// See [`CarrierPaths::allow_address_move`].
    pub fn allow_address_move(&self, peer: IpAddr) {
        self.change_paths(|paths| paths.allow_address_move(peer));
    }

    /// The paths that are lost now.
    #[must_use]
    pub fn lost_paths(&self) -> Vec<LostPath> {
        self.paths.borrow().lost().collect()
    }

    /// Watches the paths. They change with each suspicion and each verdict.
    #[must_use]
    pub fn watch_paths(&self) -> watch::Receiver<CarrierPaths> {
        self.paths.subscribe()
    }

    /// Whether the path to a peer is known to be lost.
    #[must_use]
    pub fn is_lost(&self, peer: IpAddr) -> bool {
        self.paths.borrow().verdict(peer, Instant::now()) == Some(Verdict::Lost)
    }

    /// Waits for the checks of a peer that are under way, and returns their verdict.
    pub async fn verdict(&self, peer: IpAddr) -> Verdict {
        let mut paths = self.paths.subscribe();
        let verdict = |paths: &CarrierPaths| paths.verdict(peer, Instant::now());
        let decided = timeout(
            VERDICT_TIMEOUT,
            paths.wait_for(|one| verdict(one).is_some()),
        );
        let found = decided.await.ok().and_then(Result::ok);
        found.and_then(|one| verdict(&one)).unwrap_or(Verdict::Open)
    }

    /// See [`CarrierPaths::detour`]. The other nodes then learn that the call's trunk leads over a lost path.
    pub(crate) fn detour(
        &self,
        peer: IpAddr,
        trunk: Option<&TrunkId>,
        is_emergency: bool,
    ) -> Option<NodeId> {
        if !self.has_paths.load(Ordering::Relaxed) || !self.is_lost(peer) {
            return None;
        }
        self.change_paths(|paths| {
            paths.add_trunks(peer, trunk.cloned());
            paths.detour(peer, is_emergency, Instant::now())
        })
    }

    pub(super) fn expire_paths(&self, catalog: &ClusterCatalog) {
        if self.has_paths.load(Ordering::Relaxed) {
            let is_stored =
                |id: &TrunkId| catalog.containing(id.as_str()).outbound_trunk(id).is_some();
            self.paths.send_if_modified(|paths| {
                paths.expire(is_stored, Instant::now());
                self.publish(paths);
                false
            });
        }
    }

    fn change_if_known(&self, address: SocketAddr, change: impl FnOnce(&mut CarrierPaths)) {
        if self.has_paths.load(Ordering::Relaxed)
            && self.paths.borrow().awaits_news(address, Instant::now())
        {
            self.change_paths(change);
        }
    }

    pub(super) fn change_paths<T: Default>(
        &self,
        change: impl FnOnce(&mut CarrierPaths) -> T,
    ) -> T {
        let mut result = T::default();
        self.paths.send_modify(|paths| {
            result = change(paths);
            self.publish(paths);
        });
        result
    }

    fn publish(&self, paths: &CarrierPaths) {
        self.has_paths.store(!paths.is_empty(), Ordering::Relaxed);
        self.nodes.set_lost_paths(LostPaths {
            trunks: paths.lost_trunks(Instant::now()),
            affects_floating_ips: paths.wants_address_move(),
        });
    }
}
