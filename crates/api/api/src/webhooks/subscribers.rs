//! The receivers of events, and the signatures of their requests.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use http::header::{AUTHORIZATION, CONTENT_TYPE, HeaderMap, HeaderValue};
use ring::digest::{SHA256, digest};
use serde::Serialize;
use tandem_api_base::auth::Keys;
use tandem_api_base::events::event::{Event, Format};
use tandem_api_base::messages::to_wire::seconds;
use tandem_api_videosdk::CatalogReceivers;
use tandem_control_plane::ControlPlane;
use tandem_http_client::ChosenBy;
use tandem_model::{SigningKeys, WebhookUrl};
use tandem_webhooks::{Delivery, Receivers, Target};

use crate::config::ApiConfig;

/// The lifetime of a request's token in seconds, as in LiveKit.
const TOKEN_LIFETIME_S: i64 = 5 * 60;
/// Not `application/json`, so that web frameworks leave the body unparsed for its verification.
const LIVEKIT_CONTENT_TYPE: HeaderValue = HeaderValue::from_static("application/webhook+json");

/// All receivers: the URLs of the configuration get LiveKit's form, and the webhooks of the catalog VideoSDK's.
pub(super) struct Subscribers {
    url_by_name: BTreeMap<String, WebhookUrl>,
    events: Vec<&'static str>,
    signers: SigningKeys,
    keys: Keys,
    catalog: CatalogReceivers,
}

/// The token of a request in LiveKit's form. The hash binds it to the body.
#[derive(Serialize)]
struct RequestClaims<'a> {
    iss: &'a str,
    iat: i64,
    nbf: i64,
    exp: i64,
    sha256: String,
}

impl Subscribers {
    pub(super) fn new(config: &ApiConfig, plane: ControlPlane) -> Self {
        let livekit = config.livekit_webhooks.clone();
        Self {
            url_by_name: livekit
                .urls
                .into_iter()
                .map(|url| (receiver_name(&url), url))
                .collect(),
            events: livekit.events,
            signers: config.callback_keys(plane.stored_keys()),
            keys: config.keys.clone(),
            catalog: CatalogReceivers::new(plane),
        }
    }

    pub(super) fn has_any(&self, format: Format) -> bool {
        match format {
            Format::LiveKit => !self.url_by_name.is_empty(),
            Format::VideoSdk => !self.catalog.is_empty(),
        }
    }

    /// The names of the receivers that want an event.
    pub(super) fn receivers_of(&self, event: &Event) -> Vec<String> {
        match event.format {
            Format::LiveKit if self.events.contains(&&*event.name) => {
                self.url_by_name.keys().cloned().collect()
            }
            Format::LiveKit => Vec::new(),
            Format::VideoSdk => self.catalog.subscribed_to(&event.name),
        }
    }

    fn token(&self, body: &[u8]) -> Option<HeaderValue> {
        let now = seconds(tandem_telemetry::now());
        let key = self.signers.default_key()?;
        let claims = RequestClaims {
            iss: key.name(),
            iat: now,
            nbf: now,
            exp: now + TOKEN_LIFETIME_S,
            sha256: STANDARD.encode(digest(&SHA256, body)),
        };
        self.keys.sign(&claims)?.try_into().ok()
    }
}

impl Receivers for Subscribers {
    fn target(&self, delivery: &Delivery) -> Result<Target, String> {
        let Some(url) = self.url_by_name.get(&delivery.receiver) else {
            return self.catalog.target(delivery);
        };
        // Signed for each attempt, because a retry may come after the first token has expired.
        let token = self
            .token(&delivery.body)
            .ok_or("this node has no API key to sign with: run `tandem key create --sign`")?;
        Ok(Target {
            url: url.clone(),
            headers: HeaderMap::from_iter([
                (CONTENT_TYPE, LIVEKIT_CONTENT_TYPE),
                (AUTHORIZATION, token),
            ]),
            chosen_by: ChosenBy::Operator,
        })
    }
}

/// The host and a hash of the URL: the same on all nodes and after a restart, and without the URL's tokens.
fn receiver_name(url: &WebhookUrl) -> String {
    let hash = digest(&SHA256, url.as_str().as_bytes());
    let start = hash.as_ref().first_chunk().expect("SHA-256 has 32 octets");
    format!("{}#{:08x}", url.authority(), u32::from_be_bytes(*start))
}
