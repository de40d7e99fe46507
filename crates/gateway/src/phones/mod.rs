//! Serves the phones of accounts: authentication, REGISTER, SUBSCRIBE and keep-alives.

mod auth;
mod keep_alive;
mod register;
mod retransmissions;
mod subscribe;

use std::time::{Duration, Instant};

use tandem_registrar::{Package, Policy, Refusal};
use tandem_sip_proto::{Endpoint, Reply, ServerTx};

use crate::{DigestAlgorithm, Gateway};
use keep_alive::KeepAliveRound;
use retransmissions::AcceptedRequests;
use subscribe::Subscriptions;

/// Settings for the phones of accounts.
#[derive(Clone, Debug)]
pub struct RegistrarConfig {
    /// Limits of registrations.
    pub policy: Policy,
    /// The algorithms to offer; only MD5 by default, as baresip 1.0 and Twinkle give up if a challenge has another one.
    /// SHA-256 is always accepted, and MD5 only if it is offered.
    pub digests: Vec<DigestAlgorithm>,
    /// The interval of OPTIONS to phones behind NAT; 25 s by default, as many NATs forget after 30 s. Zero sends none.
    pub keep_alive: Duration,
}

impl Default for RegistrarConfig {
    fn default() -> Self {
        Self {
            policy: Policy::default(),
            digests: vec![DigestAlgorithm::Md5],
            keep_alive: Duration::from_secs(25),
        }
    }
}

/// The state that one SIP thread keeps for phones. Bindings are in `tandem-coordination`.
pub(crate) struct Phones {
    accepted: AcceptedRequests,
    subscriptions: Subscriptions,
    /// Only on the first thread.
    keep_alives: Option<KeepAliveRound>,
}

impl Phones {
    pub(crate) fn new(config: &RegistrarConfig, thread: usize) -> Self {
        Self {
            accepted: AcceptedRequests::default(),
            subscriptions: Subscriptions::default(),
            keep_alives: (thread == 0 && !config.keep_alive.is_zero()).then(KeepAliveRound::new),
        }
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        let keep_alive = self.keep_alives.as_ref().map(|round| round.due_at);
        keep_alive
            .into_iter()
            .chain(self.subscriptions.due_at)
            .min()
    }
}

impl Gateway {
    pub(crate) fn phones_due(&mut self, endpoint: &mut Endpoint, now: Instant) {
        self.keep_alives_due(endpoint, now);
        self.subscriptions_due(endpoint, now);
    }

    fn refuse_phone(&self, tx: ServerTx, refusal: Refusal, endpoint: &mut Endpoint, now: Instant) {
        let header = match refusal {
            Refusal::TOO_BRIEF => Some((
                "Min-Expires",
                self.config
                    .registrar
                    .policy
                    .min_expiry
                    .as_secs()
                    .to_string(),
            )),
            Refusal::BAD_EVENT => Some(("Allow-Events", Package::ALLOWED.to_owned())),
            Refusal::UNAVAILABLE => Some(("Retry-After", self.config.retry_after_s.to_string())),
            _ => None,
        };
        respond_once(tx, refusal.reply(), header.as_slice(), endpoint, now);
    }
}

/// Sends a final response, and keeps no transaction (RFC 3261 §8.2.7).
fn respond_once(
    tx: ServerTx,
    reply: Reply<'_>,
    headers: &[(&str, String)],
    endpoint: &mut Endpoint,
    now: Instant,
) {
    let reply = headers
        .iter()
        .fold(reply, |reply, (name, value)| reply.header(name, value));
    endpoint.respond(tx, &reply.to_tag("registrar"), now);
    endpoint.abandon(tx);
}
