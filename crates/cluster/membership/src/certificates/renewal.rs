//! Gets this node's next certificate: a voter signs its own, and any other node asks a voter.
//!
//! The *authority* is the cluster's CA, and its *epoch* counts the changes of the accepted CAs. The log *pins* one
//! public key for each node. When the CA is replaced, the node must offer a new key, its *next key*, which the leader
//! pins.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant, UNIX_EPOCH};

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tandem_control_plane::Leader;
use tandem_model::{AnchoredClock, Timestamp};
use tandem_tasks::{coarse_sleep, lock};
use tandem_trust::{Issued, PublicKey, Trust, WrongClock, connect_to_voter, now};
use tandem_wire::internal as wire;
use tandem_wire::internal::certificates_service_client::CertificatesServiceClient;
use tokio::time::{sleep, timeout};
use tonic::{Code, Status};

use super::signer::{Renewed, Signer};
use super::{TICK, on_disk};

/// The pause after the voters have been asked.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// How long a voter may take to answer, with the handshake and a write to the log.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a node hears no leader before it asks whether its certificate or its clock is the cause.
const SILENCE: Duration = Duration::from_secs(2);
/// How often a lasting problem is logged.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// Why a renewal has failed.
#[derive(Debug, thiserror::Error)]
enum Failure {
    #[error("no voter has signed it ({0})")]
    NoAnswer(String),
    #[error("{0}")]
    Refused(String),
    #[error(transparent)]
    Clock(#[from] WrongClock),
    #[error(transparent)]
    Disk(#[from] std::io::Error),
}

/// The last failure, for the operator.
#[derive(Default)]
pub(super) struct Problem(Mutex<Option<String>>);

pub(super) struct Renewal {
    signer: Arc<Signer>,
    problem: Arc<Problem>,
    heard_leader_at: Instant,
    /// The rank of the failure that was logged last, and the time of that.
    logged: Option<(u8, Instant)>,
}

impl Problem {
    pub(super) fn text(&self) -> Option<String> {
        lock(&self.0).clone()
    }
}

impl Failure {
    /// Of the failures at several voters, the one with the highest rank is the most likely cause.
    fn rank(&self) -> u8 {
        match self {
            Self::NoAnswer(_) => 0,
            Self::Refused(_) => 1,
            Self::Clock(_) => 2,
            Self::Disk(_) => 3,
        }
    }

    fn no_answer(cause: impl std::fmt::Display) -> Self {
        Self::NoAnswer(cause.to_string())
    }
}

impl From<Status> for Failure {
    fn from(status: Status) -> Self {
        if status.code() == Code::PermissionDenied {
            return Self::Refused(status.message().to_owned());
        }
        Self::no_answer(status.message())
    }
}

impl Renewal {
    pub(super) fn new(signer: Arc<Signer>, problem: Arc<Problem>) -> Self {
        Self {
            signer,
            problem,
            heard_leader_at: Instant::now(),
            logged: None,
        }
    }

    /// Runs until it is aborted.
    pub(super) async fn run(mut self) {
        loop {
            if self.signer.plane().hears_leader() {
                self.heard_leader_at = Instant::now();
            }
            let mut outcome = self.sign_own().await;
            // A node that has missed a rotation is refused by all others, so the log cannot tell it.
            let is_cut_off = self.heard_leader_at.elapsed() >= SILENCE;
            let asks = outcome.is_ok() && (self.is_due() || is_cut_off);
            if asks {
                outcome = tokio::select! {
                    outcome = self.ask_voters() => outcome,
                    failure = self.keep_signing_own() => Err(failure),
                };
            }
            let pause = if asks || outcome.is_err() {
                RETRY_INTERVAL
            } else {
                TICK
            };
            self.report(outcome);
            coarse_sleep(pause).await;
        }
    }

    fn trust(&self) -> &Trust {
        self.signer.trust()
    }

    /// Whether the node needs a new certificate: the present one is old, is not for the active authority and the pinned
    /// key, or dates from before the node became a member.
    fn is_due(&self) -> bool {
        let certificate = self.trust().certificate();
        let authorities = self.signer.authorities();
        // The log of a new node is behind its certificate.
        let is_log_current = authorities.epoch >= self.trust().epoch();
        let active = authorities.active_id().filter(|_| is_log_current);
        let signer = certificate.as_ref().map(|one| one.authority);
        let plane = self.signer.plane();
        let is_member = plane.membership_with(plane.node_id()).is_some();
        // A voter that has returned without a leader has a certificate of the new authority for its old key.
        let key = certificate.as_ref().map(|one| one.key);
        let pin = self.signer.pin(plane.node_id());
        let has_old_key = pin.is_some_and(|pin| pin.authority != active || Some(pin.key) != key);
        active.is_some_and(|active| signer != Some(active) || has_old_key)
            || certificate.is_some_and(|one| one.is_due(now()))
            || (is_member && self.has_first_certificate())
    }

    /// Whether the node's certificate is from before it became a member.
    fn has_first_certificate(&self) -> bool {
        let certificate = self.trust().certificate();
        certificate.is_some_and(|one| one.claims.membership == 0)
    }

    /// A voter extends its certificate without any other node, so that a cluster that was switched off can elect a
    /// leader. The same authority signs again, because a certificate of a new one needs a new key, and thus a leader.
    async fn sign_own(&self) -> Result<(), Failure> {
        let node = self.signer.plane().node_id();
        let membership = self.signer.plane().membership_with(node);
        let own = self.trust().certificate().zip(self.trust().key());
        let Some(((certificate, key), membership)) = own.zip(membership) else {
            return Ok(());
        };
        // With the newest membership in it, the certificate is accepted by members that have not heard of this voter.
        if !certificate.is_due(now()) && certificate.claims.membership >= membership {
            return Ok(());
        }
        match self
            .signer
            .sign(certificate.authority, node, &key, membership)
        {
            Ok(issued) => self.install(issued).await,
            // Not a voter.
            Err(_) => Ok(()),
        }
    }

    /// A voter that does not answer must not let this one's certificate expire meanwhile.
    async fn keep_signing_own(&self) -> Failure {
        loop {
            sleep(RETRY_INTERVAL).await;
            if let Err(failure) = self.sign_own().await {
                return failure;
            }
        }
    }

    async fn ask_voters(&self) -> Result<(), Failure> {
        let stored = on_disk(self.trust(), Trust::stored_next_key).await?;
        if self.ask_with(stored.map(|key| key.public())).await? {
            return Ok(());
        }
        let next = on_disk(self.trust(), Trust::next_key).await?;
        self.ask_with(Some(next.public())).await?;
        Ok(())
    }

    /// Returns `false` if the node must offer a next key first.
    async fn ask_with(&self, next: Option<PublicKey>) -> Result<bool, Failure> {
        let mut answers = FuturesUnordered::new();
        for address in self.voters() {
            answers.push(self.ask(address, next.as_ref()));
        }
        let mut failures = Vec::new();
        let mut is_confirmed = false;
        while let Some(answer) = answers.next().await {
            match answer {
                Ok(Renewed::NeedsNextKey) if next.is_none() => return Ok(false),
                Ok(Renewed::Issued(issued)) if self.is_better(&issued) => {
                    return self.install(*issued).await.map(|()| true);
                }
                // This voter may be behind, so the others are still heard.
                Ok(Renewed::NeedsNextKey | Renewed::Issued(_)) => is_confirmed = true,
                Err(failure) => failures.push(failure),
            }
        }
        let failure = failures.into_iter().max_by_key(Failure::rank);
        failure.filter(|_| !is_confirmed).map_or(Ok(true), Err)
    }

    /// The addresses at which to ask. `None` stands for this node, which is asked only if it leads.
    fn voters(&self) -> BTreeSet<Option<String>> {
        let plane = self.signer.plane();
        if plane.leader() == Leader::Here && plane.hears_leader() {
            return BTreeSet::from([None]);
        }
        let own = plane.cluster().map(|cluster| &cluster.own.address);
        let stored = self.trust().anchors().voters().to_vec();
        let addresses = plane.voters().into_values().chain(stored);
        let others = addresses.filter(|address| Some(address) != own);
        others.map(Some).collect()
    }

    async fn ask(
        &self,
        address: Option<String>,
        next: Option<&PublicKey>,
    ) -> Result<Renewed, Failure> {
        let asked = async {
            match &address {
                Some(address) => self.ask_other(address, next).await,
                None => self.ask_self(next).await,
            }
        };
        let renewed = timeout(REQUEST_TIMEOUT, asked).await;
        let renewed = renewed.map_err(Failure::no_answer)??;
        if let Renewed::Issued(issued) = &renewed {
            issued.check_clock()?;
        }
        Ok(renewed)
    }

    async fn ask_self(&self, next: Option<&PublicKey>) -> Result<Renewed, Failure> {
        let node = self.signer.plane().node_id();
        let pinned = self.signer.pin(node).map(|pin| pin.key);
        // The founder of an authority has only its next key.
        let next_if_pinned = next.filter(|next| Some(next.fingerprint()) == pinned);
        let caller = next_if_pinned.cloned().or_else(|| self.trust().key());
        let caller = caller.ok_or_else(|| Failure::no_answer("this node has no key"))?;
        let renewed = self.signer.renew(node, &caller, next).await;
        Ok(renewed.map_err(Status::from)?)
    }

    async fn ask_other(&self, address: &str, next: Option<&PublicKey>) -> Result<Renewed, Failure> {
        let (channel, voter) = connect_to_voter(self.trust(), address)
            .await
            .map_err(|error| Failure::NoAnswer(format!("{address}: {error}")))?;
        let request = wire::RenewRequest {
            node: self.signer.plane().node_id(),
            next_key: next
                .map(|key| key.der().to_vec().into())
                .unwrap_or_default(),
        };
        let response = CertificatesServiceClient::new(channel)
            .renew(request)
            .await?;
        let issued = response.into_inner().issued;
        if issued.is_empty() {
            return Ok(Renewed::NeedsNextKey);
        }
        let issued = Issued::from_bytes(&issued).map_err(Failure::no_answer)?;
        // Two addresses may lead to one voter, whose clock must count only once.
        if let Some(voter) = voter {
            self.note_clock(voter, &issued);
        }
        Ok(Renewed::Issued(Box::new(issued)))
    }

    /// Reads a voter's clock from the certificate that it has just signed. A node whose own clock is far behind has no
    /// other reading, because it rejects the voters' certificates for heartbeats.
    fn note_clock(&self, voter: u64, issued: &Issued) {
        let since_epoch = issued.certificate().signed_at().duration_since(UNIX_EPOCH);
        let signed_at = Timestamp::default().saturating_add(since_epoch.unwrap_or_default());
        let clock = AnchoredClock::new(signed_at, Instant::now());
        let peers = self.signer.plane().peers();
        peers.clock().note_member(voter, clock);
    }

    fn is_better(&self, issued: &Issued) -> bool {
        let own = self.trust().epoch();
        let theirs = issued.anchors().epoch();
        let present = self.trust().certificate();
        let has_new_key = present.is_none_or(|present| present.key != issued.certificate().key);
        has_new_key || theirs > own || (theirs == own && self.is_due())
    }

    async fn install(&self, issued: Issued) -> Result<(), Failure> {
        let authority = issued.certificate().authority;
        on_disk(self.trust(), move |trust| trust.install(&issued)).await?;
        tracing::debug!(?authority, "renewed this node's certificate");
        Ok(())
    }

    fn is_problem(&self, failure: &Failure) -> bool {
        match failure {
            Failure::NoAnswer(_) => self.is_due(),
            // The voters refuse a node that is joining until the leader has reached it.
            Failure::Refused(_) => self.is_due() || !self.has_first_certificate(),
            Failure::Clock(_) | Failure::Disk(_) => true,
        }
    }

    fn report(&mut self, outcome: Result<(), Failure>) {
        let failure = outcome.err().filter(|failure| self.is_problem(failure));
        let text = failure.as_ref().map(ToString::to_string);
        *lock(&self.problem.0) = text;
        let Some(failure) = failure else {
            return;
        };
        let is_logged =
            |(rank, at): (u8, Instant)| rank >= failure.rank() && at.elapsed() < LOG_INTERVAL;
        if !self.logged.is_some_and(is_logged) {
            tracing::warn!("this node's certificate cannot be renewed: {failure}");
            self.logged = Some((failure.rank(), Instant::now()));
        }
    }
}
