//! The task that replaces the certificate in time: with that of another node, or else with a new one.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use anyhow::{Result, ensure};
use tandem_http_client::HttpClient;
use tandem_sip_io::{Tls, Validity};
use tandem_tasks::Backoff;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use crate::advice::Advice;
use crate::attempts::Attempts;
use crate::config::AcmeConfig;
use crate::order::Orderer;
use crate::sharing::Sharing;
use crate::store::Certificate;
use crate::transport::Transport;

/// The pauses after failures that use none of the CA's limits, such as a lost network. [`Attempts`] has the others.
const RETRIES: Backoff = Backoff::new(Duration::from_secs(30), Duration::from_mins(15));
/// The pauses while another node orders, or while this one joins its cluster.
const POLLS: Backoff = Backoff::new(Duration::from_millis(250), Duration::from_secs(5));
/// How long a node leaves the order to another, which may be unable to reach the CA.
const TURN_TIMEOUT: Duration = Duration::from_mins(2);
/// The longest sleep, so that a corrected clock, a resumed machine or the certificate of another node is noticed.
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
    config: AcmeConfig,
    http: Transport,
    tls: Tls,
    sharing: Arc<Sharing>,
    orderer: Orderer,
    attempts: Attempts,
    advice: Option<Advice>,
    /// The last certificate from the CA, and when it was issued.
    issued: Option<(Certificate, Instant)>,
}

impl Renewal {
    pub(crate) fn new(
        config: AcmeConfig,
        http: HttpClient,
        tls: Tls,
        sharing: Arc<Sharing>,
    ) -> Self {
        let http = Transport::new(http);
        Self {
            orderer: Orderer::new(config.clone(), http.clone()),
            attempts: config.store.attempts(),
            config,
            http,
            tls,
            sharing,
            advice: None,
            issued: None,
        }
    }

    pub(crate) async fn run(mut self, status: watch::Sender<Status>) {
        if self.expiry() > Some(Validity::now()) {
            status.send_replace(Status::Valid);
        }
        let mut retries = RETRIES;
        loop {
            if let Some(time) = self.time_to_renewal().await {
                // Only now, so that a CA which calls each new certificate due gets ever fewer orders.
                self.set_attempts(Attempts::default());
                retries = RETRIES;
                status.send_replace(Status::Valid);
                sleep(time.min(CHECK_INTERVAL)).await;
            } else if let Err(error) = self.renew(&status).await {
                report(&status, format!("{error:#}"));
                retries.wait().await;
            }
        }
    }

    /// The time until the renewal, or until the CA is asked about it again; `None` if it is due.
    async fn time_to_renewal(&mut self) -> Option<Duration> {
        let certificate = self.config.store.certificate().ok()?;
        let now = Validity::now();
        if self.advice.as_ref().map(|advice| &advice.id) != certificate.id() {
            self.advice = Advice::new(&certificate, now);
        }
        let usual = certificate.time_to_renewal(now)?;
        let Some(advice) = &mut self.advice else {
            return Some(usual);
        };
        if advice.ask_at <= now {
            advice
                .refresh(&self.http, &self.config.directory, now)
                .await;
        }
        let time_to = |time: SystemTime| time.duration_since(now).ok();
        let advised = advice.renew_at.map_or(Some(usual), time_to)?;
        let next = usual.min(advised).min(time_to(advice.ask_at)?);
        Some(next).filter(|time| !time.is_zero())
    }

    /// Takes one step: installs a certificate, places an order, or waits for the time of the next one.
    async fn renew(&mut self, status: &watch::Sender<Status>) -> Result<()> {
        if let Some(newer) = self.certificate_of_another_node().await {
            return self.install(&newer, "another node", status);
        }
        if let Some(certificate) = self.unused_certificate() {
            return self.install(&certificate, "the CA", status);
        }
        let pause = self.attempts.time_to_next(Validity::now());
        if !pause.is_zero() {
            // After a restart, the status is not known yet.
            if !matches!(*status.borrow(), Status::Failed(_)) {
                self.report_attempt(status, pause);
            }
            sleep(pause.min(CHECK_INTERVAL)).await;
            return Ok(());
        }
        self.order(status).await
    }

    async fn order(&mut self, status: &watch::Sender<Status>) -> Result<()> {
        tracing::debug!("ordering a public certificate");
        let before = self.attempts.clone();
        let mut attempts = before.clone();
        attempts.begin(Validity::now());
        self.set_attempts(attempts.clone());
        let advice = self.advice.as_ref().filter(|one| one.renew_at.is_some());
        let replaces = advice.map(|advice| &advice.id);
        let failure = match self.orderer.order(&self.sharing, replaces).await {
            Ok(certificate) => {
                self.issued = Some((certificate.clone(), Instant::now()));
                return self.install(&certificate, "the CA", status);
            }
            Err(failure) => failure,
        };
        let Some(retry_after) = failure.retry_after else {
            self.set_attempts(before);
            return Err(failure.error);
        };
        let now = Validity::now();
        attempts.fail(format!("{:#}", failure.error), retry_after, now);
        let pause = attempts.time_to_next(now);
        self.set_attempts(attempts);
        self.report_attempt(status, pause);
        Ok(())
    }

    /// Waits while it is the turn of another node to order.
    async fn certificate_of_another_node(&self) -> Option<Certificate> {
        let mut polls = POLLS;
        let deadline = Instant::now() + TURN_TIMEOUT;
        loop {
            let knows_members = self.sharing.knows_members();
            let survey = self.sharing.survey().await;
            let newer = survey
                .newest
                .filter(|newest| Some(newest.expiry()) > self.expiry());
            let is_own_turn = knows_members && !survey.is_turn_of_another;
            if newer.is_some() || is_own_turn || Instant::now() >= deadline {
                return newer;
            }
            polls.wait().await;
        }
    }

    /// Let's Encrypt issues five a week for a name. A full disk or a wrong clock must not use them up.
    fn unused_certificate(&self) -> Option<Certificate> {
        let (certificate, issued_at) = self.issued.as_ref()?;
        let is_young = issued_at.elapsed() < certificate.lifetime() / 3;
        let is_uninstalled = Some(certificate.expiry()) > self.expiry();
        // Otherwise it is the CA's advice that makes it due, as before a revocation.
        let is_clock_wrong = certificate.time_to_renewal(Validity::now()).is_none();
        (is_young && (is_uninstalled || is_clock_wrong)).then(|| certificate.clone())
    }

    fn install(
        &self,
        certificate: &Certificate,
        source: &str,
        status: &watch::Sender<Status>,
    ) -> Result<()> {
        tokio::task::block_in_place(|| self.config.store.save_certificate(certificate))?;
        self.tls.reload()?;
        tracing::info!(source, "a new public certificate is in use");
        if certificate.expiry() > Validity::now() {
            status.send_replace(Status::Valid);
        }
        let is_own = self
            .issued
            .as_ref()
            .is_some_and(|(own, _)| own.expiry() == certificate.expiry());
        ensure!(
            !is_own || certificate.time_to_renewal(Validity::now()).is_some(),
            "the new certificate is already due for renewal: correct this host's clock"
        );
        Ok(())
    }

    fn report_attempt(&self, status: &watch::Sender<Status>, pause: Duration) {
        let problem = self.attempts.problem.as_deref();
        let problem = problem.unwrap_or("the last order has brought no lasting certificate");
        let next =
            jiff::Timestamp::try_from(Validity::now() + pause).unwrap_or(jiff::Timestamp::MAX);
        report(status, format!("{problem}; the next order is at {next}"));
    }

    /// A failure to save them does not stop the order, because the certificate matters more.
    fn set_attempts(&mut self, attempts: Attempts) {
        if attempts != self.attempts {
            self.attempts = attempts;
            let saved =
                tokio::task::block_in_place(|| self.config.store.save_attempts(&self.attempts));
            if let Err(error) = saved {
                tracing::warn!(error = %format!("{error:#}"), "a restart will forget the orders of certificates");
            }
        }
    }

    fn expiry(&self) -> Option<SystemTime> {
        Some(self.config.store.certificate().ok()?.expiry())
    }
}

fn report(status: &watch::Sender<Status>, problem: String) {
    tracing::warn!(%problem, "no new public certificate; the node keeps trying");
    status.send_replace(Status::Failed(problem));
}
