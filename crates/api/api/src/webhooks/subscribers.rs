//! The receivers of events, and the signatures of their requests.

use std::collections::BTreeMap;

use http::header::{CONTENT_TYPE, HeaderMap, HeaderValue};
use ring::digest::{SHA256, digest};
use tandem_api_base::events::event::{Event, Format};
use tandem_api_videosdk::CatalogReceivers;
use tandem_control_plane::ControlPlane;
use tandem_http_client::ChosenBy;
use tandem_model::WebhookUrl;
use tandem_signing::SigningKeys;
use tandem_webhooks::{Delivery, Receivers, Target};

use crate::config::ApiConfig;

/// Not `application/json`, so that web frameworks leave the body unparsed for its verification.
const LIVEKIT_CONTENT_TYPE: HeaderValue = HeaderValue::from_static("application/webhook+json");

/// All receivers: the URLs of the configuration get LiveKit's form, and the webhooks of the catalog VideoSDK's.
pub(super) struct Subscribers {
    url_by_name: BTreeMap<String, WebhookUrl>,
    events: Vec<&'static str>,
    signers: SigningKeys,

    catalog: CatalogReceivers,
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
}

impl Receivers for Subscribers {
    fn target(&self, delivery: &Delivery) -> Result<Target, String> {
        let Some(url) = self.url_by_name.get(&delivery.receiver) else {
            return self.catalog.target(delivery);
        };

        Ok(Target {
            url: url.clone(),
            headers: HeaderMap::from_iter([(CONTENT_TYPE, LIVEKIT_CONTENT_TYPE)]),
            chosen_by: ChosenBy::Operator,
            signer: Some(self.signers.signer(None)),
        })
    }
}

/// The host and a hash of the URL: the same on all nodes and after a restart, and without the URL's tokens.
fn receiver_name(url: &WebhookUrl) -> String {
    let hash = digest(&SHA256, url.as_str().as_bytes());
    let start = hash.as_ref().first_chunk().expect("SHA-256 has 32 octets");
    format!("{}#{:08x}", url.authority(), u32::from_be_bytes(*start))
}
