//! The two forms of signature: Twilio's, and LiveKit's tokens.

use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::Bytes;
use http::header::AUTHORIZATION;
use http::{HeaderName, Request, Uri};
use jsonwebtoken::{EncodingKey, Header, get_current_timestamp};
use ring::digest::{SHA256, digest};
use serde_json::{Value, json};
use tandem_twiml::{SIGNATURE_HEADER, Target};

/// The lifetime of a request's token in seconds, as in LiveKit.
const TOKEN_LIFETIME_S: u64 = 5 * 60;

/// The content of a signature.
#[derive(Clone)]
pub enum Unsigned {
    /// The text of `X-Twilio-Signature`: a URL, and then the sorted fields of a form.
    Form(String),
    /// The claims of a JWT.
    Token(Value),
}

impl Unsigned {
    /// The value of `X-Twilio-Signature`, or the JWT. `None` for a token with an empty secret.
    #[must_use]
    pub fn sign(&self, secret: &str) -> Option<String> {
        match self {
            Self::Form(text) => Some(tandem_twiml::signature(secret, text, &[])),
            Self::Token(claims) => {
                let key = EncodingKey::from_secret(secret.as_bytes()).ok()?;
                jsonwebtoken::encode(&Header::default(), claims, &key).ok()
            }
        }
    }

    /// Whether the signature would be a token for the methods of editors and admins. A voter signs none for another node.
    #[must_use]
    pub fn may_allow_changes(&self) -> bool {
        let Self::Token(claims) = self else {
            return false;
        };
        // The methods of editors and admins need LiveKit's grant `sip.admin`, or one of VideoSDK's tokens.
        !claims.is_object() || claims.get("sip").is_some() || claims.get("apikey").is_some()
    }
}

/// An HTTP request that [`Signer::sign_request`](crate::Signer::sign_request) completes.
pub struct UnsignedRequest {
    pub(crate) request: Request<Bytes>,
    /// `None` for LiveKit's form.
    form_text: Option<String>,
}

impl UnsignedRequest {
    /// A request in Twilio's form.
    ///
    /// # Errors
    /// The URL is not valid for HTTP.
    pub fn twilio(target: &Target, fields: &[(String, String)]) -> http::Result<Self> {
        let (request, text) = tandem_twiml::form(target, fields)?;
        Ok(Self {
            request,
            form_text: Some(text),
        })
    }

    /// A request that LiveKit's SDKs verify like a webhook.
    #[must_use]
    pub fn livekit(request: Request<Bytes>) -> Self {
        Self {
            request,
            form_text: None,
        }
    }

    /// The absolute URL.
    #[must_use]
    pub fn uri(&self) -> &Uri {
        self.request.uri()
    }

    /// The header field of the signature, and its content for this API key.
    pub(crate) fn signature(&self, key: &str) -> (HeaderName, Unsigned) {
        if let Some(text) = &self.form_text {
            return (
                HeaderName::from_static(SIGNATURE_HEADER),
                Unsigned::Form(text.clone()),
            );
        }
        let now = get_current_timestamp();
        let claims = json!({
            "iss": key,
            "iat": now,
            "nbf": now,
            "exp": now + TOKEN_LIFETIME_S,
            // The hash binds the token to the body.
            "sha256": BASE64_STANDARD.encode(digest(&SHA256, self.request.body())),
        });
        (AUTHORIZATION, Unsigned::Token(claims))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn voter_signs_no_token_for_changes() {
        for claims in [
            json!({"sip": {"admin": true}}),
            json!({"apikey": "a"}),
            json!(["a"]),
        ] {
            assert!(Unsigned::Token(claims).may_allow_changes());
        }
        assert!(!Unsigned::Token(json!({"video": {"roomJoin": true}})).may_allow_changes());
    }
}
