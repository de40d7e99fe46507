//! Finds out whether another gateway should repeat an INVITE that has got no response.

use std::time::{Duration, Instant};

use futures::future::join_all;
use tandem_dispatch::carrier_paths::{CarrierServer, Suspicion};
use tandem_outbound::{Carriers, OutboundRequest, Refusals, TrunkChooser};
use tokio::time::{sleep, timeout};

/// How often a silent INVITE renews its suspicion, and looks for a gateway again.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// An INVITE to which none of a trunk's servers has responded.
pub(crate) struct SilentInvite {
    /// One for each server.
    pub(crate) suspicions: Vec<Suspicion>,
    pub(crate) since: Instant,
}

impl SilentInvite {
    pub(crate) fn suspect(&self, carriers: &Carriers) {
        for suspicion in &self.suspicions {
            carriers.suspect(suspicion.clone());
        }
    }

    /// Keeps the paths checked. Resolves when one is lost and another gateway could place `request`, so never without that.
    pub(crate) async fn await_detour(
        &self,
        request: Option<&OutboundRequest>,
        chooser: &TrunkChooser,
    ) {
        let carriers = chooser.carriers();
        loop {
            self.suspect(carriers);
            if timeout(RETRY_INTERVAL, self.await_loss(carriers))
                .await
                .is_err()
            {
                continue;
            }
            if let Some(request) = request
                && self
                    .gateway_with_path(request, chooser, &mut Refusals::default())
                    .await
                    .is_some()
            {
                return;
            }
            sleep(RETRY_INTERVAL).await;
        }
    }

    /// Waits for the checks that are under way, unless a path is known to be lost.
    pub(super) async fn await_verdicts(&self, carriers: &Carriers) {
        if self.lost_server(carriers).is_none() {
            let peers = self.servers().map(|server| server.address.ip());
            join_all(peers.map(|peer| carriers.verdict(peer))).await;
        }
    }

    /// `None` unless a path is lost, and another gateway that reaches the server may place the call.
    pub(super) async fn gateway_with_path(
        &self,
        request: &OutboundRequest,
        chooser: &TrunkChooser,
        refusals: &mut Refusals,
    ) -> Option<u64> {
        let server = self.lost_server(chooser.carriers())?;
        chooser
            .gateway_with_path(request, server, self.since, refusals)
            .await
    }

    async fn await_loss(&self, carriers: &Carriers) {
        let mut paths = carriers.watch_paths();
        while self.lost_server(carriers).is_none() && paths.changed().await.is_ok() {}
    }

    fn servers(&self) -> impl Iterator<Item = &CarrierServer> {
        self.suspicions.iter().map(|suspicion| &suspicion.server)
    }

    fn lost_server(&self, carriers: &Carriers) -> Option<&CarrierServer> {
        self.servers()
            .find(|server| carriers.is_lost(server.address.ip()))
    }
}
