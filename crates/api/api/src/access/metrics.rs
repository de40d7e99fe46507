//! The access to `/metrics`, which has the trunks and the calls of all projects.

use std::net::IpAddr;

use axum::extract::Request;
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::WWW_AUTHENTICATE;
use ring::digest::{Digest, SHA256, digest};
use tandem_api_base::auth::{Caller, Grant};
use tandem_api_base::http_request::header;
use tandem_limits::{PrivateClients, TrustedProxies};

use crate::config::access::AccessConfig;

pub(super) struct MetricsAccess {
    /// Hashed, so that the time of a comparison reveals nothing about the token.
    authorization: Option<Digest>,
    clients: PrivateClients,
    proxies: TrustedProxies,
}

impl MetricsAccess {
    pub(super) fn new(config: &AccessConfig) -> Self {
        let token = config.metrics_token.as_ref();
        Self {
            authorization: token.map(|token| digest(&SHA256, format!("Bearer {token}").as_bytes())),
            clients: config.metrics_clients.clone(),
            proxies: config.trusted_proxies.clone(),
        }
    }

    /// Whether the request is for the metrics, and has their own token.
    pub(super) fn has_token(&self, request: &Request) -> bool {
        let sent = header(request.headers(), "authorization");
        is_for_metrics(request)
            && self
                .authorization
                .is_some_and(|wanted| wanted.as_ref() == digest(&SHA256, sent.as_bytes()).as_ref())
    }

    /// The response to a request that gets no metrics. `caller` is the holder of its credentials, if these are valid.
    pub(super) fn refusal(
        &self,
        request: &Request,
        client: IpAddr,
        caller: Option<&Caller>,
    ) -> Option<Response> {
        if self.has_token(request)
            || self.admits_address(request, client)
            || caller.is_some_and(may_read)
        {
            return None;
        }
        if caller.is_some() {
            let text = "the metrics need a key of the default project, and a token with the grant sip.read or sip.admin";
            return Some((StatusCode::FORBIDDEN, text).into_response());
        }
        let text = if self.authorization.is_some() {
            "send metrics.token as a bearer token, or an API key of the default project"
        } else {
            "the metrics are open only to private networks: send an API key of the default project, or set metrics.token or metrics.allowed_networks"
        };
        let challenge = [(WWW_AUTHENTICATE, "Bearer")];
        Some((StatusCode::UNAUTHORIZED, challenge, text).into_response())
    }

    fn admits_address(&self, request: &Request, client: IpAddr) -> bool {
        let fields = request
            .headers()
            .iter()
            .map(|(name, value)| (name.as_str(), value.as_bytes()));
        self.authorization.is_none() && self.clients.include(client, &self.proxies, fields)
    }
}

pub(super) fn is_for_metrics(request: &Request) -> bool {
    request.uri().path() == "/metrics"
}

/// The grant matters, because a key also signs the tokens that browsers get for a room.
fn may_read(caller: &Caller) -> bool {
    caller.project().is_default() && caller.check(Grant::SipRead).is_ok()
}
