//! Tells valid tokens from missing and forged ones, for the limits of clients.

use axum::extract::Request;
use tandem_api_base::auth::{Caller, Keys};
use tandem_api_base::error::ApiError;
use tandem_api_base::http_request::{access_token, header};
use tandem_api_base::keys::Proof;
use tandem_api_twilio::{PATH_PREFIX, Unauthorized};
use tandem_api_videosdk::VideoSdkKeys;

use super::callers::Callers;
use super::metrics::{MetricsAccess, is_for_metrics};
use crate::config::ApiConfig;

/// The credentials of a request, before its method checks their grants.
pub(super) enum Credentials {
    /// A valid token of this API key. The key is empty for the token of `/metrics`.
    Valid(String),
    /// No token, or a genuine one that cannot be used, as after its expiry.
    Missing,
    /// A token that no key has signed.
    Forged,
}

/// Checks the tokens of all APIs.
pub(super) struct Verifier {
    keys: Keys,
    callers: Callers,
    videosdk_keys: VideoSdkKeys,
    pub(super) metrics: MetricsAccess,
}

impl Verifier {
    pub(super) fn new(config: &ApiConfig, callers: Callers) -> Self {
        Self {
            keys: config.keys.clone(),
            callers,
            videosdk_keys: config.videosdk_keys.clone(),
            metrics: MetricsAccess::new(&config.access),
        }
    }

    /// Like [`Self::credentials`], but waits for the identity provider's keys if an ID token has a new one. A gateway
    /// may also wait for a voter, and fails with `unavailable` if it needs one in vain.
    pub(super) async fn current_credentials(
        &self,
        request: &mut Request,
    ) -> Result<Credentials, ApiError> {
        let ring = if is_for_videosdk(request) {
            self.videosdk_keys.ring()
        } else {
            self.keys.ring()
        };
        if ring.is_at_gateway()
            && let Some((key, proof)) = proof(request)
        {
            ring.consult_voters(&key, proof).await?;
        }
        let credentials = self.credentials(request);
        if matches!(credentials, Credentials::Valid(_)) {
            return Ok(credentials);
        }
        let authorization = header(request.headers(), "authorization");
        let in_query = access_token(request.uri());
        if self.callers.fetch_key_of(authorization, &in_query).await {
            return Ok(self.credentials(request));
        }
        Ok(credentials)
    }

    fn credentials(&self, request: &Request) -> Credentials {
        let authorization = header(request.headers(), "authorization");
        let in_query = access_token(request.uri());
        if authorization.is_empty() && in_query.is_empty() {
            return Credentials::Missing;
        }
        if self.metrics.has_token(request) {
            return Credentials::Valid(String::new());
        }
        match self.caller(request) {
            Ok(caller) if caller.is_known() => Credentials::Valid(caller.key().to_owned()),
            Err(is_genuine) if !is_genuine => Credentials::Forged,
            // An expired token is not a guess, so it must not lead to a lock-out.
            Ok(_) | Err(_) => Credentials::Missing,
        }
    }

    /// The error is `false` for forged credentials, and `true` for others that cannot be used.
    pub(super) fn caller(&self, request: &Request) -> Result<Caller, bool> {
        let authorization = header(request.headers(), "authorization");
        if is_for_videosdk(request) {
            self.videosdk_keys
                .caller(authorization)
                .map_err(|_| self.videosdk_keys.has_signed(authorization))
        } else if uses_basic_scheme(request) {
            tandem_api_twilio::caller(&self.keys, authorization)
                .map_err(|fault| fault != Unauthorized::Wrong)
        } else {
            let in_query = access_token(request.uri());
            self.callers
                .caller(authorization, &in_query)
                .map_err(|_| self.callers.is_genuine(authorization, &in_query))
        }
    }
}

/// Prometheus cannot sign a token, so it may send a key and its secret as Twilio's clients do.
fn uses_basic_scheme(request: &Request) -> bool {
    let authorization = header(request.headers(), "authorization");
    is_for_twilio(request)
        || (is_for_metrics(request) && tandem_api_twilio::proof(authorization).is_some())
}

/// The API key that the credentials of a request name, and their proof, whether that is genuine or not.
pub(super) fn proof(request: &Request) -> Option<(String, Proof)> {
    let authorization = header(request.headers(), "authorization");
    if is_for_videosdk(request) {
        Some((
            VideoSdkKeys::named_by(authorization)?,
            Proof::Token(authorization.to_owned()),
        ))
    } else if uses_basic_scheme(request) {
        tandem_api_twilio::proof(authorization)
    } else {
        Keys::proof(authorization, &access_token(request.uri()))
    }
}

pub(super) fn is_for_videosdk(request: &Request) -> bool {
    request
        .uri()
        .path()
        .trim_start_matches('/')
        .starts_with("v2/")
}

pub(super) fn is_for_twilio(request: &Request) -> bool {
    let path = request.uri().path().trim_start_matches('/');
    path.starts_with(PATH_PREFIX.trim_start_matches('/'))
}
