use std::collections::HashSet;
use std::net::IpAddr;
use std::time::Instant;

use ahash::RandomState;
use tandem_model::{Auth, TrunkId};
use tandem_sip_proto::digest::{Credentials, Nonce, challenge};
use tandem_sip_proto::{Flow, HeaderName, Message};

use crate::gateway::Gateway;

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
        let unix_s = tandem_telemetry::now().unix_nanos / 1_000_000_000;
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

    /// The values of `Proxy-Authenticate`, one for each offered digest algorithm.
    pub(crate) fn challenges(
        &self,
        auth: &Auth,
        request: &Message,
        flow: Flow,
        is_stale: bool,
    ) -> Vec<String> {
        let unix_s = tandem_telemetry::now().unix_nanos / 1_000_000_000;
        let nonce = self
            .shared
            .nonces(Principal::Trunk)
            .issue(flow.peer.ip(), unix_s);
        let realm = self.realm(auth);
        let digests = self.config.digests.iter();
        let all = digests.map(|digest| challenge(realm, &nonce, *digest, is_stale));
        self.limit_challenges(all.collect(), request, flow)
    }

    /// Keeps only the first challenge if a stranger could otherwise get 1.5 times the octets of its request.
    pub(crate) fn limit_challenges(
        &self,
        mut challenges: Vec<String>,
        request: &Message,
        flow: Flow,
    ) -> Vec<String> {
        if challenges.len() < 2 || self.may_amplify(flow) {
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

    pub(crate) fn realm<'a>(&'a self, auth: &'a Auth) -> &'a str {
        let own = &*auth.realm;
        if own.is_empty() {
            &self.config.realm
        } else {
            own
        }
    }
}
