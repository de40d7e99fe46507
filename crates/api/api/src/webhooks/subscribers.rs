//! The receivers of events, and the signatures of their requests.

use std::collections::BTreeMap;

use http::header::{CONTENT_TYPE, HeaderMap, HeaderValue};
use ring::digest::{SHA256, digest};
use tandem_api_base::events::event::{Event, Format};
use tandem_api_videosdk::CatalogReceivers;
use tandem_control_plane::ControlPlane;
use tandem_http_client::ChosenBy;
use tandem_model::{ProjectId, WebhookEvent, WebhookUrl};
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

    /// Whether the node's configuration has receivers. They get the events of the default project.
    pub(super) fn has_urls(&self) -> bool {
        !self.url_by_name.is_empty()
    }

    pub(super) fn has_any(&self, project: ProjectId, format: Format) -> bool {
        match format {
            Format::LiveKit => {
                (project.is_default() && self.has_urls())
                    || !self.in_livekit_form(project).is_empty()
            }
            Format::VideoSdk => !self.catalog.is_empty(project),
        }
    }

    /// The names of the receivers that get an event.
    pub(super) fn receivers_of(&self, event: &Event) -> Vec<String> {
        let project = event.project();
        if event.format == Format::VideoSdk {
            return self.catalog.subscribed_to(project, &event.name);
        }
        let mut receivers = self.in_livekit_form(project);
        if project.is_default() && self.events.contains(&&*event.name) {
            receivers.extend(self.url_by_name.keys().cloned());
        }
        receivers
    }

    fn in_livekit_form(&self, project: ProjectId) -> Vec<String> {
        self.catalog
            .subscribed_to(project, WebhookEvent::LiveKit.as_str())
    }
}

impl Receivers for Subscribers {
    fn shown_url(&self, delivery: &Delivery) -> Option<WebhookUrl> {
        match self.url_by_name.get(&delivery.receiver) {
            Some(url) => Some(url.without_tokens()),
            None => self.catalog.shown_url(delivery),
        }
    }

    fn target(&self, delivery: &Delivery) -> Result<Target, String> {
        if WebhookEvent::try_new(&delivery.event).is_ok() {
            return self.catalog.target(delivery);
        }
        let (url, chosen_by) = match self.url_by_name.get(&delivery.receiver) {
            Some(url) => (url.clone(), ChosenBy::Operator),
            None => (self.catalog.url_of(delivery)?, ChosenBy::ApiClient),
        };
        Ok(Target {
            url,
            headers: HeaderMap::from_iter([(CONTENT_TYPE, LIVEKIT_CONTENT_TYPE)]),
            chosen_by,
            signer: Some(self.signers.signer(delivery.project_id(), None)),
        })
    }
}

/// The host and a hash of the URL: the same on all nodes and after a restart, and without the URL's tokens.
fn receiver_name(url: &WebhookUrl) -> String {
    let hash = digest(&SHA256, url.as_str().as_bytes());
    let start = hash.as_ref().first_chunk().expect("SHA-256 has 32 octets");
    format!("{}#{:08x}", url.authority(), u32::from_be_bytes(*start))
}
