//! The task that replaces the certificate in time: with that of another node, or else with a new one.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use anyhow::Result;
use tandem_sip_io::{Tls, Validity};
use tandem_tasks::Backoff;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use crate::order::Orderer;
use crate::sharing::Sharing;
use crate::store::{Certificate, Store};

/// The pauses after failed orders. Let's Encrypt allows five failed validations of a name in an hour.
const RETRIES: Backoff = Backoff::new(Duration::from_secs(30), Duration::from_mins(15));
/// The pauses while another node orders, or while this one joins its cluster.
const POLLS: Backoff = Backoff::new(Duration::from_millis(250), Duration::from_secs(5));
/// How long a node leaves the order to another, which may be unable to reach the CA.
const TURN_TIMEOUT: Duration = Duration::from_mins(2);
/// The longest sleep, so that a corrected clock or a resumed machine is noticed.
const CHECK_INTERVAL: Duration = Duration::from_mins(10);

/// The state of the certificate.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Status {
    /// The node has no valid one, and its first attempt is under way.
    Pending,
    Valid,
    /// The last order has failed. The former certificate may still be valid.
    Failed(String),
}

pub(crate) struct Renewal {
    store: Store,
    tls: Tls,
    sharing: Arc<Sharing>,
    orderer: Orderer,
}

impl Renewal {
    pub(crate) fn new(store: Store, tls: Tls, sharing: Arc<Sharing>, orderer: Orderer) -> Self {
        Self {
            store,
            tls,
            sharing,
            orderer,
        }
    }

    pub(crate) async fn run(mut self, status: watch::Sender<Status>) {
        loop {
            if self.expiry() > Some(Validity::now()) {
                status.send_replace(Status::Valid);
            }
            while let Some(time) = self.time_to_renewal() {
                sleep(time.min(CHECK_INTERVAL)).await;
            }
            let mut retries = RETRIES;
            while let Err(error) = self.renew().await {
                let problem = format!("{error:#}");
                tracing::warn!(%problem, "no new public certificate; the node keeps trying");
                status.send_replace(Status::Failed(problem));
                retries.wait().await;
            }
        }
    }

    async fn renew(&mut self) -> Result<()> {
        let mut polls = POLLS;
        let deadline = Instant::now() + TURN_TIMEOUT;
        loop {
            let knows_members = self.sharing.knows_members();
            let survey = self.sharing.survey().await;
            if let Some(newer) = survey
                .newest
                .filter(|newest| Some(newest.expiry()) > self.expiry())
            {
                return self.install(&newer, "another node");
            }
            if (knows_members && !survey.is_turn_of_another) || Instant::now() >= deadline {
                break;
            }
            polls.wait().await;
        }
        tracing::debug!("ordering a public certificate");
        let certificate = self.orderer.order(&self.sharing).await?;
        self.install(&certificate, "the CA")?;
        anyhow::ensure!(
            self.time_to_renewal().is_some(),
            "the new certificate is already due for renewal: correct this host's clock"
        );
        Ok(())
    }

    fn install(&self, certificate: &Certificate, source: &str) -> Result<()> {
        tokio::task::block_in_place(|| self.store.save_certificate(certificate))?;
        self.tls.reload()?;
        tracing::info!(source, "a new public certificate is in use");
        Ok(())
    }

    fn expiry(&self) -> Option<SystemTime> {
        Some(self.store.certificate().ok()?.expiry())
    }

    fn time_to_renewal(&self) -> Option<Duration> {
        self.store
            .certificate()
            .ok()?
            .time_to_renewal(Validity::now())
    }
}
