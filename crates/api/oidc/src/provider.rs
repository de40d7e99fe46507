//! The endpoints and public keys of the OpenID Connect provider, and the task that fetches them.
//!
//! The task fetches them periodically. A request can also *demand* a fetch, as when its token is signed with an unknown
//! key. Verifying a token uses only the keys that this node has already.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use futures::future::BoxFuture;
use jiff::Timestamp;
use openidconnect::core::CoreJsonWebKeySet;
use tandem_health::{Check, Incident};
use tandem_http_client::HttpClient;
use tandem_tasks::lock;
use tokio::sync::{Notify, watch};
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep, timeout};

use crate::discovery::{Metadata, discover};
use crate::error::SignInError;
use crate::key_file;
use crate::person::Person;
use crate::refusal::Refusal;
use crate::settings::Settings;
use crate::transport::Transport;
use crate::verifier::Verifier;

/// The time between fetches, and so the longest that a withdrawn key stays valid while the provider answers.
const REFRESH_INTERVAL: Duration = Duration::from_secs(300);
/// The time between fetches while the provider is away.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);
/// The shortest time between the fetches that requests cause. Anybody can send a token with an unknown key id.
const DEMAND_INTERVAL: Duration = Duration::from_secs(10);
/// The same while a sign-in lacks the provider's endpoints, or the key of a token that the provider has just issued.
const SIGN_IN_DEMAND_INTERVAL: Duration = Duration::from_secs(1);
/// How long a request waits for a fetch.
const FETCH_WAIT: Duration = Duration::from_secs(4);

const PROVIDER: Incident<'_> = Incident::new(Check::ServerFailing, "identity provider");

/// The OpenID provider of a node. Clones share the state.
#[derive(Clone)]
pub struct Provider(Arc<Shared>);

struct Shared {
    settings: Arc<Settings>,
    transport: Transport,
    /// Changes at the end of each fetch.
    known: watch::Sender<Known>,
    demand: Notify,
    demanded_at: Mutex<Option<Instant>>,
}

/// The results of the fetches. A failed one keeps those of the last success.
#[derive(Default)]
struct Known {
    metadata: Option<Arc<Metadata>>,
    verifier: Option<Arc<Verifier>>,
    /// Why the last fetch failed.
    fault: Option<String>,
    is_fetching: bool,
}

impl Provider {
    /// Reads the saved keys, and sends nothing. The future fetches metadata and keys until it is dropped.
    #[must_use]
    pub fn new(settings: Settings, client: HttpClient) -> (Self, BoxFuture<'static, ()>) {
        let settings = Arc::new(settings);
        let keys = key_file::load(&settings);
        let verifier = |keys| Arc::new(Verifier::new(Arc::clone(&settings), keys));
        let known = Known {
            verifier: keys.clone().map(verifier),
            is_fetching: true,
            ..Known::default()
        };
        let provider = Self(Arc::new(Shared {
            settings,
            transport: Transport::new(client),
            known: watch::Sender::new(known),
            demand: Notify::new(),
            demanded_at: Mutex::default(),
        }));
        (provider.clone(), Box::pin(provider.keep_current(keys)))
    }

    /// Verifies an ID token with the keys that this node has.
    ///
    /// # Errors
    /// [`Refusal`].
    pub fn verify(&self, token: &str) -> Result<Person, Refusal> {
        self.verify_with(token, None)
    }

    /// Fetches the keys if they may lack that of this token, as after a rotation. That happens at most once in 10 s, and
    /// takes at most 4 s. Returns whether the key was lacking.
    pub async fn fetch_key_of(&self, token: &str) -> bool {
        let is_lacking = self.verify(token).is_err_and(|refusal| lacks_key(&refusal));
        if is_lacking {
            self.demand_fetch(DEMAND_INTERVAL).await;
        }
        is_lacking
    }

    /// Verifies a token that this node has just received from the provider.
    pub(crate) async fn verify_issued(
        &self,
        token: &str,
        nonce: Option<&str>,
    ) -> Result<Person, Refusal> {
        if self.verify(token).is_err_and(|refusal| lacks_key(&refusal)) {
            // Waits out the interval, so that forged tokens cannot make a sign-in miss its fetch.
            sleep(SIGN_IN_DEMAND_INTERVAL).await;
            self.demand_fetch(SIGN_IN_DEMAND_INTERVAL).await;
        }
        self.verify_with(token, nonce)
    }

    /// The provider's endpoints, which are fetched now if the provider was away so far.
    pub(crate) async fn metadata(&self) -> Result<Arc<Metadata>, SignInError> {
        if self.0.known.borrow().metadata.is_none() {
            self.demand_fetch(SIGN_IN_DEMAND_INTERVAL).await;
        }
        let known = self.0.known.borrow();
        let metadata = known.metadata.clone();
        metadata.ok_or_else(|| SignInError::Unavailable(known.fault_text()))
    }

    pub(crate) fn settings(&self) -> &Settings {
        &self.0.settings
    }

    pub(crate) fn transport(&self) -> &Transport {
        &self.0.transport
    }

    fn verify_with(&self, token: &str, nonce: Option<&str>) -> Result<Person, Refusal> {
        let verifier = {
            let known = self.0.known.borrow();
            let verifier = known.verifier.clone();
            verifier.ok_or_else(|| Refusal::NoKeys(known.fault_text()))?
        };
        verifier.verify(token, nonce, now())
    }

    /// Starts a fetch unless one runs or was demanded within `interval`, and waits for a running one.
    async fn demand_fetch(&self, interval: Duration) {
        // The closure returns `false`, because waiters need no wake-up for the start of a fetch, only for its end.
        self.0.known.send_if_modified(|known| {
            let mut demanded_at = self.demanded_at();
            let is_due = demanded_at.is_none_or(|at| at.elapsed() >= interval);
            if is_due && !known.is_fetching {
                *demanded_at = Some(Instant::now());
                known.is_fetching = true;
                self.0.demand.notify_one();
            }
            false
        });
        let mut known = self.0.known.subscribe();
        // After the timeout, the requester goes on with the former keys.
        let _ = timeout(FETCH_WAIT, known.wait_for(|known| !known.is_fetching)).await;
    }

    fn demanded_at(&self) -> MutexGuard<'_, Option<Instant>> {
        let demanded_at = &self.0.demanded_at;
        lock(demanded_at)
    }

    /// `keys` are those in the file.
    async fn keep_current(self, mut keys: Option<CoreJsonWebKeySet>) {
        loop {
            let pause = match discover(&self.settings().issuer, self.transport()).await {
                Ok(metadata) => {
                    let fetched = metadata.jwks().clone();
                    let has_new_keys = keys.as_ref() != Some(&fetched);
                    if has_new_keys {
                        self.save(fetched.clone()).await;
                        keys = Some(fetched);
                    }
                    self.note_success(metadata, has_new_keys);
                    REFRESH_INTERVAL
                }
                Err(fault) => {
                    self.note_failure(fault);
                    RETRY_INTERVAL
                }
            };
            // Both a demand and the end of the pause begin the next fetch.
            let _ = timeout(pause, self.0.demand.notified()).await;
            self.0.known.send_modify(|known| known.is_fetching = true);
        }
    }

    fn note_success(&self, metadata: Metadata, has_new_keys: bool) {
        PROVIDER.resolve();
        self.0.known.send_modify(|known| {
            let was_away = known.fault.take().is_some();
            if has_new_keys || was_away {
                let keys = metadata.jwks().keys().len();
                tracing::info!(keys, "the keys of the identity provider are fetched");
            }
            if has_new_keys {
                let settings = Arc::clone(&self.0.settings);
                known.verifier = Some(Arc::new(Verifier::new(settings, metadata.jwks().clone())));
            }
            known.metadata = Some(Arc::new(metadata));
            known.is_fetching = false;
        });
    }

    fn note_failure(&self, fault: String) {
        PROVIDER.raise(format_args!(
            "the identity provider is away, so nobody can sign in: {fault}"
        ));
        self.0.known.send_modify(|known| {
            if known.fault.as_ref() != Some(&fault) {
                tracing::warn!(
                    fault,
                    "the identity provider is away, so nobody can sign in"
                );
            }
            known.fault = Some(fault);
            known.is_fetching = false;
        });
    }

    async fn save(&self, keys: CoreJsonWebKeySet) {
        let settings = Arc::clone(&self.0.settings);
        if let Ok(Err(error)) = spawn_blocking(move || key_file::save(&settings, keys)).await {
            tracing::warn!(%error, "the keys of the identity provider cannot be saved");
        }
    }
}

impl Known {
    fn fault_text(&self) -> String {
        self.fault
            .as_deref()
            .unwrap_or("it has not answered yet")
            .to_owned()
    }
}

/// A wrong signature counts too, because a provider may rotate a key that has no id, or keep the id.
fn lacks_key(refusal: &Refusal) -> bool {
    matches!(
        refusal,
        Refusal::UnknownKey | Refusal::Signature | Refusal::NoKeys(_)
    )
}

/// In whole seconds, like the times in tokens.
pub(crate) fn now() -> Timestamp {
    Timestamp::from_second(tandem_telemetry::now().instant().as_second()).unwrap_or_default()
}
