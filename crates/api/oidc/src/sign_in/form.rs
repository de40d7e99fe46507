//! The requests that `openidconnect` cannot send for a node: it polls for a device only in a loop of its own, and
//! revokes tokens only over HTTPS.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use form_urlencoded::{Serializer, byte_serialize};
use http::Request;
use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE};
use openidconnect::HttpRequest;
use serde::de::DeserializeOwned;

use crate::error::SignInError;
use crate::provider::Provider;
use crate::settings::Settings;

/// Posts a form as the client, and returns the body of a successful response.
pub(super) async fn post(
    provider: &Provider,
    url: &str,
    fields: &[(&str, &str)],
) -> Result<Vec<u8>, SignInError> {
    let request = request(provider.settings(), url, fields)
        .map_err(|error| SignInError::Unavailable(format!("its endpoint is no URL: {error}")))?;
    let response = provider.transport().send(request).await;
    let response = response.map_err(|error| SignInError::Unavailable(error.to_string()))?;
    if response.status().is_success() {
        Ok(response.into_body())
    } else {
        Err(SignInError::of_body(response.body()))
    }
}

pub(super) fn read<T: DeserializeOwned>(body: &[u8]) -> Result<T, SignInError> {
    // The parser's text may quote a token.
    serde_json::from_slice(body)
        .map_err(|_| SignInError::Unavailable("its answer is unreadable".to_owned()))
}

/// Authenticates the client as RFC 6749 §2.3.1 describes.
fn request(settings: &Settings, url: &str, fields: &[(&str, &str)]) -> http::Result<HttpRequest> {
    let mut form = Serializer::new(String::new());
    form.extend_pairs(fields);
    let mut request = Request::post(url)
        .header(ACCEPT, "application/json")
        .header(CONTENT_TYPE, "application/x-www-form-urlencoded");
    match &settings.client_secret {
        Some(secret) if !settings.is_secret_in_body => {
            let encoded = |text: &str| byte_serialize(text.as_bytes()).collect::<String>();
            let pair = format!("{}:{}", encoded(&settings.client_id), encoded(secret));
            request = request.header(AUTHORIZATION, format!("Basic {}", STANDARD.encode(pair)));
        }
        secret => {
            form.append_pair("client_id", &settings.client_id);
            form.extend_pairs(secret.iter().map(|secret| ("client_secret", secret)));
        }
    }
    request.body(form.finish().into_bytes())
}
