//! Digest authentication of trunks and accounts (RFC 3261 §22, RFC 7616).

pub(crate) mod accounts;
pub(crate) mod guessing;
mod trunks;

use std::collections::HashSet;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Instant;

use ahash::RandomState;
use tandem_limits::LockoutPolicy;
use tandem_model::{Auth, ProjectId};
use tandem_sip_proto::digest::{Algorithm, Credentials, Nonce, NonceKeeper, challenge};
use tandem_sip_proto::{Flow, HeaderName, Message};
use tandem_tasks::lock;

use self::guessing::WrongPasswords;
pub(crate) use self::trunks::TrunkCredentials;
use crate::config::GatewayConfig;
use crate::edge::Edge;
use crate::services::Services;

/// The most octets of a challenge's status line, `received`, `rport`, To tag and Content-Length.
const RESPONSE_OVERHEAD: usize = 128;

/// The kind of object that credentials belong to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Principal {
    Trunk,
    Account,
}

/// The result of checking digest credentials.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum CredentialCheck {
    /// The credentials are valid.
    Valid,
    /// No credentials, or none with a nonce of ours: challenge.
    Missing,
    /// The nonce is too old or was used, whatever the credentials are: challenge with `stale=true`.
    Stale,
    /// The credentials are wrong.
    Wrong,
}

/// Callers that were challenged again because of a stale nonce. If their call is admitted, its record notes it.
#[derive(Default)]
pub(crate) struct StaleCredentials {
    hasher: RandomState,
    call_ids: HashSet<u64>,
}

impl StaleCredentials {
    /// Maximum number of remembered callers. All are forgotten when it is reached.
    const REMEMBERED: usize = 1024;

    pub(crate) fn remember(&mut self, call_id: &[u8]) {
        if self.call_ids.len() >= Self::REMEMBERED {
            self.call_ids.clear();
        }
        self.call_ids.insert(self.hasher.hash_one(call_id));
    }

    /// Forgets a caller. Returns whether it was remembered.
    pub(crate) fn take(&mut self, call_id: &[u8]) -> bool {
        !self.call_ids.is_empty() && self.call_ids.remove(&self.hasher.hash_one(call_id))
    }
}

/// The nonces and the wrong passwords of all SIP threads.
pub(crate) struct SharedAuth {
    wrong_passwords: Mutex<WrongPasswords>,
    /// Shared, or credentials could be replayed once on each thread.
    nonces: Mutex<NonceKeeper>,
    /// Has a key of this process only. A digest does not cover Contact, so a REGISTER that could be replayed at another
    /// node, or after a restart, would divert the account's calls.
    account_nonces: Mutex<NonceKeeper>,
}

impl SharedAuth {
    /// `key` seals the nonces of trunks.
    pub(crate) fn new(key: [u8; 32], lockout: LockoutPolicy) -> Self {
        Self {
            wrong_passwords: Mutex::new(WrongPasswords::new(lockout)),
            nonces: Mutex::new(NonceKeeper::new(key)),
            account_nonces: Mutex::new(NonceKeeper::new(rand::random())),
        }
    }

    fn wrong_passwords(&self) -> MutexGuard<'_, WrongPasswords> {
        lock(&self.wrong_passwords)
    }

    fn nonces(&self, principal: Principal) -> MutexGuard<'_, NonceKeeper> {
        let nonces = match principal {
            Principal::Trunk => &self.nonces,
            Principal::Account => &self.account_nonces,
        };
        lock(nonces)
    }
}

/// Checks the credentials of peers, and challenges them. A right password makes its source known at the [`Edge`].
pub(crate) struct Authenticator {
    config: Arc<GatewayConfig>,
    services: Services,
    shared: Arc<SharedAuth>,
}

impl Authenticator {
    pub(crate) fn new(
        config: Arc<GatewayConfig>,
        services: Services,
        shared: Arc<SharedAuth>,
    ) -> Self {
        Self {
            config,
            services,
            shared,
        }
    }

    /// Checks the credentials of a request, in `Proxy-Authorization` or `Authorization`.
    ///
    /// Their `uri` may differ from the Request-URI, which proxies rewrite (RFC 3261 §22.4): the digest is computed with
    /// the `uri` that was sent. Intercepted credentials are still useless to others, because a nonce is bound to the
    /// address of its sender and each nonce count is accepted once.
    pub(crate) fn check_credentials(
        &self,
        project: ProjectId,
        request: &Message,
        expected: &TrunkCredentials,
        source: IpAddr,
        edge: &mut Edge,
    ) -> CredentialCheck {
        let TrunkCredentials { auth, trunk, .. } = expected;
        let Some(password) = auth
            .password
            .as_ref()
            .and_then(|sealed| self.services.plane.vault().open(sealed).ok())
        else {
            tracing::error!(?trunk, "the password of a trunk cannot be decrypted");
            return CredentialCheck::Wrong;
        };
        let realm = self.realm(auth).to_owned();
        // A lent trunk has one password, so each borrower must not add to the number of guesses.
        let catalog = self.services.plane.catalog_of(project);
        let is_lent = trunk.as_ref().is_some_and(|id| catalog.is_lent(id));
        let owner = if is_lent { ProjectId::DEFAULT } else { project };
        let mut result = CredentialCheck::Missing;
        let fields = [HeaderName::ProxyAuthorization, HeaderName::Authorization];
        for value in fields.into_iter().flat_map(|name| request.headers(name)) {
            let Ok(credentials) = Credentials::parse(value) else {
                continue;
            };
            let method = request.method().as_bytes();
            let is_right = is_accepted(credentials.algorithm(), expected.offered())
                && credentials.prove(&auth.username, &realm, &password, method);
            match self.judge_digest(
                owner,
                Principal::Trunk,
                &credentials,
                is_right,
                source,
                edge,
            ) {
                CredentialCheck::Valid => return CredentialCheck::Valid,
                CredentialCheck::Missing => {}
                refused @ (CredentialCheck::Stale | CredentialCheck::Wrong) => result = refused,
            }
        }
        result
    }

    /// Checks the nonce of credentials, and uses it up if they are right. Every digest of a peer passes here.
    pub(crate) fn judge_digest(
        &self,
        project: ProjectId,
        principal: Principal,
        credentials: &Credentials,
        is_right: bool,
        source: IpAddr,
        edge: &mut Edge,
    ) -> CredentialCheck {
        let unix_s = tandem_telemetry::now().unix_nanos / 1_000_000_000;
        let user = credentials.username();
        let now = Instant::now();
        let is_right = !self.is_locked_out(project, source, user, now) && is_right;
        let mut nonces = self.nonces(principal, unix_s);
        // A wrong password uses up no nonce count, so a forged request cannot spoil the next one of the real peer.
        let nonce = if is_right {
            nonces.accept(credentials, source, unix_s)
        } else {
            nonces.check(credentials, source, unix_s)
        };
        drop(nonces);
        if nonce == Nonce::Fresh {
            self.count_credentials(project, source, user, is_right, edge, now);
        }
        match (is_right, nonce) {
            // Without a fresh nonce the attempt was not counted, so the result must not show whether the password is
            // right.
            (_, Nonce::Stale) => CredentialCheck::Stale,
            (_, Nonce::Foreign) => CredentialCheck::Missing,
            (false, Nonce::Fresh) => CredentialCheck::Wrong,
            (true, Nonce::Fresh) => CredentialCheck::Valid,
        }
    }

    /// Locks the nonces of trunks or of accounts. The key for those of trunks is derived from the vault key, and is
    /// updated here in case that was rotated.
    fn nonces(&self, principal: Principal, unix_s: u64) -> MutexGuard<'_, NonceKeeper> {
        let mut nonces = self.shared.nonces(principal);
        if matches!(principal, Principal::Trunk) {
            nonces.set_key(self.services.plane.vault().key().digest_nonce_key(), unix_s);
        }
        nonces
    }

    /// The values of `Proxy-Authenticate`, one for each offered digest algorithm.
    pub(crate) fn challenges(
        &self,
        expected: &TrunkCredentials,
        request: &Message,
        flow: Flow,
        is_stale: bool,
        edge: &Edge,
    ) -> Vec<String> {
        let unix_s = tandem_telemetry::now().unix_nanos / 1_000_000_000;
        let nonce = self
            .nonces(Principal::Trunk, unix_s)
            .issue(flow.peer.ip(), unix_s);
        let realm = self.realm(&expected.auth);
        let digests = expected.offered().iter();
        let all = digests.map(|digest| challenge(realm, &nonce, *digest, is_stale));
        limit_challenges(all.collect(), request, flow, edge)
    }

    pub(crate) fn realm<'a>(&'a self, auth: &'a Auth) -> &'a str {
        let own = &*auth.realm;
        if own.is_empty() {
            &self.config.realm
        } else {
            own
        }
    }
}

/// SHA-256 is always accepted, and MD5 only if it is offered.
fn is_accepted(algorithm: Algorithm, offered: &[Algorithm]) -> bool {
    algorithm == Algorithm::Sha256 || offered.contains(&algorithm)
}

/// Limits amplification: keeps only the first challenge if the response would otherwise have 1.5 times the size of the
/// request. This only applies to a *stranger*, an unknown peer whose address may be forged.
pub(crate) fn limit_challenges(
    mut challenges: Vec<String>,
    request: &Message,
    flow: Flow,
    edge: &Edge,
) -> Vec<String> {
    if challenges.len() < 2 || edge.may_amplify(flow) {
        return challenges;
    }
    let names = [
        HeaderName::Via,
        HeaderName::From,
        HeaderName::To,
        HeaderName::CallId,
        HeaderName::CSeq,
    ];
    let copied = names.into_iter().flat_map(|name| request.headers(name));
    // Each field counts with the longest name of its kind.
    let copied = copied.map(|value| "Call-ID: \r\n".len() + value.len());
    let added = challenges
        .iter()
        .map(|value| "Proxy-Authenticate: \r\n".len() + value.len());
    let octets = RESPONSE_OVERHEAD + copied.chain(added).sum::<usize>();
    if 2 * octets >= 3 * request.bytes().len() {
        challenges.truncate(1);
    }
    challenges
}
