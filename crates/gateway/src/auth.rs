use std::collections::HashSet;
use std::net::IpAddr;
use std::time::Instant;

use ahash::RandomState;
use tandem_model::{Auth, TrunkId};
use tandem_sip_proto::digest::{Credentials, Nonce, challenge};
use tandem_sip_proto::{HeaderName, Message};

use crate::gateway::Gateway;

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

impl Gateway {
    /// Checks the credentials of a request, in `Proxy-Authorization` or `Authorization`.
    ///
    /// Their `uri` may differ from the Request-URI, which proxies rewrite (RFC 3261 §22.4): the digest is computed with
    /// the `uri` that was sent. Intercepted credentials are still useless to others, because a nonce is bound to the
    /// address of its sender and each nonce count is accepted once.
    pub(crate) fn check_credentials(
        &mut self,
        request: &Message,
        (auth, trunk): (&Auth, Option<&TrunkId>),
        source: IpAddr,
    ) -> CredentialCheck {
        let Some(password) = auth
            .password
            .as_ref()
            .and_then(|sealed| self.services.plane.vault().open(sealed).ok())
        else {
            tracing::error!(?trunk, "the password of a trunk cannot be decrypted");
            return CredentialCheck::Wrong;
        };
        let realm = self.realm(auth).to_owned();
        let mut result = CredentialCheck::Missing;
        let fields = [HeaderName::ProxyAuthorization, HeaderName::Authorization];
        for value in fields.into_iter().flat_map(|name| request.headers(name)) {
            let Ok(credentials) = Credentials::parse(value) else {
                continue;
            };
            let method = request.method().as_bytes();
            let is_right = credentials.prove(&auth.username, &realm, &password, method);
            match self.judge_digest(Principal::Trunk, &credentials, is_right, source) {
                CredentialCheck::Valid => return CredentialCheck::Valid,
                CredentialCheck::Missing => {}
                refused @ (CredentialCheck::Stale | CredentialCheck::Wrong) => result = refused,
            }
        }
        result
    }

    /// Checks the nonce of credentials, and uses it up if they are right. Every digest of a peer passes here.
    pub(crate) fn judge_digest(
        &mut self,
        principal: Principal,
        credentials: &Credentials,
        is_right: bool,
        source: IpAddr,
    ) -> CredentialCheck {
        let unix_s = tandem_control_plane::now().unix_nanos / 1_000_000_000;
        let (user, now) = (credentials.username(), Instant::now());
        let is_right = !self.is_locked_out(source, user, now) && is_right;
        let mut nonces = self.shared.nonces(principal);
        let nonce = match is_right {
            true => nonces.accept(credentials, source, unix_s),
            false => nonces.check(credentials, source, unix_s),
        };
        drop(nonces);
        if nonce == Nonce::Fresh {
            self.count_credentials(source, user, is_right, now);
        }
        match (is_right, nonce) {
            (_, Nonce::Stale) => CredentialCheck::Stale,
            (_, Nonce::Foreign) => CredentialCheck::Missing,
            (false, Nonce::Fresh) => CredentialCheck::Wrong,
            (true, Nonce::Fresh) => CredentialCheck::Valid,
        }
    }

    /// The values of `Proxy-Authenticate`, one for each configured digest algorithm.
    pub(crate) fn challenges(&self, auth: &Auth, source: IpAddr, is_stale: bool) -> Vec<String> {
        let unix_s = tandem_control_plane::now().unix_nanos / 1_000_000_000;
        let nonce = self.shared.nonces(Principal::Trunk).issue(source, unix_s);
        let realm = self.realm(auth);
        self.config
            .digests
            .iter()
            .map(|digest| challenge(realm, &nonce, *digest, is_stale))
            .collect()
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
