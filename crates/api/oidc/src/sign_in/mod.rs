//! The requests to the provider that a node sends for the console and the command line. It keeps no state for them.
//!
//! There are two flows: `begin` and `finish` for a browser (authorization code with PKCE), and `begin_on_device` and
//! `poll_device` for a device without one (RFC 8628). Both end in a `Session`, which only the client keeps.

mod form;
mod messages;

use std::time::Duration;

use openidconnect::core::{
    CoreAuthenticationFlow, CoreClient, CoreDeviceAuthorizationResponse, CoreTokenResponse,
};
use openidconnect::{
    AuthType, AuthorizationCode, ClientId, ClientSecret, CsrfToken, EndpointMaybeSet,
    EndpointNotSet, EndpointSet, Nonce, OAuth2TokenResponse as _, PkceCodeChallenge,
    PkceCodeVerifier, RedirectUrl, RefreshToken, Scope, TokenResponse as _,
};

pub use self::messages::{Attempt, Authorization, DeviceAuthorization, DevicePoll, Session};
use crate::discovery::Metadata;
use crate::error::{SignInError, bounded};
use crate::provider::{Provider, now};
use crate::verifier::unix_seconds;

/// The scope that asks for a refresh token (OpenID Connect Core §11).
const OFFLINE_ACCESS: &str = "offline_access";
/// Without configured scopes, those of these that the provider lists are requested. Some refuse any other.
///
/// `offline_access` is not among them, because Keycloak's offline tokens outlive the company's session policy.
const USUAL_SCOPES: [&str; 3] = ["email", "profile", "groups"];
const DEVICE_GRANT: &str = "urn:ietf:params:oauth:grant-type:device_code";

/// A client whose endpoints come from the metadata.
type Client = CoreClient<
    EndpointSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointMaybeSet,
    EndpointMaybeSet,
>;

/// Signs people in and out. Each method fails with [`SignInError`], and sends at most one request for a token.
#[derive(Clone)]
pub struct SignIn(Provider);

impl SignIn {
    #[must_use]
    pub fn new(provider: Provider) -> Self {
        Self(provider)
    }

    /// The provider's URL.
    #[must_use]
    pub fn issuer(&self) -> &str {
        self.0.settings().issuer.as_str()
    }

    /// How long after a sign-in its token may be renewed.
    #[must_use]
    pub fn max_session_age(&self) -> Duration {
        self.0.settings().max_session_age
    }

    /// Begins the authorization code flow. The provider checks that `redirect_uri` is registered.
    pub async fn begin(&self, redirect_uri: String) -> Result<Authorization, SignInError> {
        let metadata = self.0.metadata().await?;
        let client = self.client(&metadata);
        let client = client.set_redirect_uri(redirect_url(&redirect_uri)?);
        let scopes = self.scopes(&metadata);
        let mut parameters = self.0.settings().parameters.clone();
        if scopes.iter().any(|scope| scope == OFFLINE_ACCESS) {
            // A provider may ignore the scope without this (OpenID Connect Core §11).
            let prompt = parameters.entry("prompt".to_owned());
            prompt.or_insert_with(|| "consent".to_owned());
        }
        let (challenge, code_verifier) = PkceCodeChallenge::new_random_sha256();
        let flow = CoreAuthenticationFlow::AuthorizationCode;
        let mut request = client
            .authorize_url(flow, CsrfToken::new_random, Nonce::new_random)
            .add_scopes(scopes.into_iter().map(Scope::new))
            .set_pkce_challenge(challenge);
        for (name, value) in parameters {
            if !value.is_empty() {
                request = request.add_extra_param(name, value);
            }
        }
        let (url, state, nonce) = request.url();
        Ok(Authorization {
            url: url.into(),
            state: state.into_secret(),
            attempt: Attempt {
                redirect_uri,
                code_verifier: code_verifier.into_secret(),
                nonce: nonce.secret().clone(),
            },
        })
    }

    /// Exchanges the code that the redirection has brought.
    pub async fn finish(&self, code: String, attempt: Attempt) -> Result<Session, SignInError> {
        let client = self.client(&*self.0.metadata().await?);
        let client = client.set_redirect_uri(redirect_url(&attempt.redirect_uri)?);
        let request = client.exchange_code(AuthorizationCode::new(code));
        let request = request.map_err(|_| lacks("token_endpoint"))?;
        let request = request.set_pkce_verifier(PkceCodeVerifier::new(attempt.code_verifier));
        let response = request.request_async(self.0.transport()).await?;
        self.session(&response, Some(&attempt.nonce)).await
    }

    /// Gets a new ID token, which has the person's present groups.
    pub async fn refresh(&self, refresh_token: String) -> Result<Session, SignInError> {
        let client = self.client(&*self.0.metadata().await?);
        let refresh_token = RefreshToken::new(refresh_token);
        let request = client.exchange_refresh_token(&refresh_token);
        let request = request.map_err(|_| lacks("token_endpoint"))?;
        let response = request.request_async(self.0.transport()).await?;
        let mut session = self.session(&response, None).await?;
        // Without a new refresh token, the former one stays valid (RFC 6749 §6).
        session.refresh_token = session.refresh_token.or(Some(refresh_token.into_secret()));
        Ok(session)
    }

    /// Begins the device flow (RFC 8628 §3.1).
    pub async fn begin_on_device(&self) -> Result<DeviceAuthorization, SignInError> {
        let metadata = self.0.metadata().await?;
        let url = &metadata.additional_metadata().device_authorization_endpoint;
        let url = url
            .as_deref()
            .ok_or_else(|| lacks("device_authorization_endpoint"))?;
        let mut scopes = self.scopes(&metadata);
        scopes.insert(0, "openid".to_owned());
        let body = form::post(&self.0, url, &[("scope", &scopes.join(" "))]).await?;
        let response: CoreDeviceAuthorizationResponse = form::read(&body)?;
        let complete_url = response.verification_uri_complete();
        let complete_url = complete_url.map(|url| url.secret().clone());
        Ok(DeviceAuthorization {
            device_code: response.device_code().secret().clone(),
            user_code: response.user_code().secret().clone(),
            url: complete_url.unwrap_or_else(|| response.verification_uri().to_string()),
            expires_in: response.expires_in().as_secs(),
            interval: response.interval().as_secs(),
        })
    }

    /// Asks once whether the person has confirmed the code (RFC 8628 §3.4).
    pub async fn poll_device(&self, device_code: &str) -> Result<DevicePoll, SignInError> {
        let metadata = self.0.metadata().await?;
        let url = metadata.token_endpoint();
        let url = url.ok_or_else(|| lacks("token_endpoint"))?;
        let fields = [("grant_type", DEVICE_GRANT), ("device_code", device_code)];
        let body = match form::post(&self.0, url, &fields).await {
            Err(SignInError::Denied { code, .. }) if code == "authorization_pending" => {
                return Ok(DevicePoll::Pending);
            }
            Err(SignInError::Denied { code, .. }) if code == "slow_down" => {
                return Ok(DevicePoll::SlowDown);
            }
            outcome => outcome?,
        };
        let session = self.session(&form::read(&body)?, None).await?;
        Ok(DevicePoll::SignedIn(session))
    }

    /// Revokes a refresh token (RFC 7009). Returns false if the provider has no endpoint for that.
    pub async fn revoke(&self, refresh_token: &str) -> Result<bool, SignInError> {
        let metadata = self.0.metadata().await?;
        let Some(url) = &metadata.additional_metadata().revocation_endpoint else {
            return Ok(false);
        };
        let fields = [
            ("token", refresh_token),
            ("token_type_hint", "refresh_token"),
        ];
        form::post(&self.0, url, &fields).await?;
        Ok(true)
    }

    fn client(&self, metadata: &Metadata) -> Client {
        let settings = self.0.settings();
        let id = ClientId::new(settings.client_id.clone());
        let secret = settings.client_secret.clone().map(ClientSecret::new);
        let auth_type = if settings.is_secret_in_body {
            AuthType::RequestBody
        } else {
            AuthType::BasicAuth
        };
        Client::from_provider_metadata(metadata.clone(), id, secret).set_auth_type(auth_type)
    }

    /// The scopes besides `openid`.
    fn scopes(&self, metadata: &Metadata) -> Vec<String> {
        let mut scopes = self.0.settings().scopes.clone();
        if scopes.is_empty() {
            let listed = metadata.scopes_supported().into_iter().flatten();
            let usual = listed.filter(|scope| USUAL_SCOPES.contains(&scope.as_str()));
            scopes.extend(usual.map(|scope| scope.as_str().to_owned()));
        }
        scopes.retain(|scope| scope != "openid");
        scopes
    }

    async fn session(
        &self,
        response: &CoreTokenResponse,
        nonce: Option<&str>,
    ) -> Result<Session, SignInError> {
        let token = response.id_token().map(ToString::to_string);
        let token = token.ok_or_else(|| {
            let text = "the identity provider has issued no ID token: sign in again";
            SignInError::Unsupported(text.to_owned())
        })?;
        let person = self.0.verify_issued(&token, nonce).await?;
        Ok(Session {
            expires_in: person.expires.saturating_sub(unix_seconds(now())),
            refresh_token: response.refresh_token().map(|token| token.secret().clone()),
            person,
            token,
        })
    }
}

fn redirect_url(text: &str) -> Result<RedirectUrl, SignInError> {
    RedirectUrl::new(text.to_owned()).map_err(|_| {
        SignInError::Unsupported(format!(
            "redirect_uri {:?} is not a URL: send one that is registered at the provider",
            bounded(text)
        ))
    })
}

fn lacks(endpoint: &str) -> SignInError {
    SignInError::Unsupported(format!(
        "the identity provider has no {endpoint}: enable it there, or sign in another way"
    ))
}
