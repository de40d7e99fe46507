//! Tells the sender of webhooks where to deliver an event, and signs each request.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use http::header::{CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue};
use tandem_api_base::signer::Signer;
use tandem_control_plane::ControlPlane;
use tandem_http_client::ChosenBy;
use tandem_model::{ProjectId, Webhook, WebhookId, WebhookUrl};
use tandem_tasks::lock;
use tandem_webhooks::{Delivery, Receivers, Target};

/// VideoSDK's signature, over the body.
const SIGNATURE: HeaderName = HeaderName::from_static("videosdk-signature");
/// The time of signing, in Unix milliseconds. Without it, a recorded request could be replayed forever.
const TIMESTAMP: HeaderName = HeaderName::from_static("tandem-timestamp");
/// A signature of the timestamp, a dot and the body.
const TIMED_SIGNATURE: HeaderName = HeaderName::from_static("tandem-signature");

/// The webhooks of the catalog as receivers, named by their ids.
pub struct CatalogReceivers {
    plane: ControlPlane,
    /// Opened once, because the cluster's key never changes.
    signers: Mutex<HashMap<ProjectId, Arc<Signer>>>,
}

impl CatalogReceivers {
    pub fn new(plane: ControlPlane) -> Self {
        Self {
            plane,
            signers: Mutex::default(),
        }
    }

    pub fn is_empty(&self, project: ProjectId) -> bool {
        self.plane.catalog_of(project).webhooks().len() == 0
    }

    /// The ids of the webhooks that receive the event with this name.
    pub fn subscribed_to(&self, project: ProjectId, event: &str) -> Vec<String> {
        let catalog = self.plane.catalog_of(project);
        let subscribed = catalog.webhooks().filter(|webhook| {
            webhook
                .spec
                .events
                .iter()
                .any(|wanted| wanted.as_str() == event)
        });
        subscribed.map(|webhook| webhook.id.to_string()).collect()
    }

    /// The URL of the webhook that a delivery is for. It is looked up for each attempt, so that retries follow a changed
    /// URL, and fail for a deleted webhook.
    ///
    /// # Errors
    /// Why it cannot be delivered.
    pub fn url_of(&self, delivery: &Delivery) -> Result<WebhookUrl, String> {
        let catalog = self.plane.catalog_of(delivery.project_id());
        let id = WebhookId::try_new(&delivery.receiver).ok();
        let webhook = id.and_then(|id| catalog.webhook(&id));
        self.url(webhook.ok_or("it is no longer configured")?)
    }

    /// The URL of a webhook with its tokens.
    fn url(&self, webhook: &Webhook) -> Result<WebhookUrl, String> {
        let Some(sealed) = &webhook.spec.sealed_url else {
            return Ok(webhook.spec.url.clone());
        };
        let url = self.plane.vault().open_webhook_url(sealed);
        let url = url.map_err(|error| format!("its URL cannot be decrypted: {error}"))?;
        WebhookUrl::try_new(&url).map_err(|error| format!("its URL {error}"))
    }

    fn signer(&self, project: ProjectId) -> Result<Arc<Signer>, String> {
        if let Some(signer) = lock(&self.signers).get(&project) {
            return Ok(Arc::clone(signer));
        }
        let catalog = self.plane.catalog_of(project);
        let key = catalog.webhook_key().ok_or("the signing key is missing")?;
        let signer = Signer::open(self.plane.vault(), key);
        let signer =
            signer.map_err(|error| format!("the signing key cannot be decrypted: {error}"))?;
        let signer = Arc::new(signer);
        lock(&self.signers).insert(project, Arc::clone(&signer));
        Ok(signer)
    }
}

impl Receivers for CatalogReceivers {
    fn shown_url(&self, delivery: &Delivery) -> Option<WebhookUrl> {
        let id = WebhookId::try_new(&delivery.receiver).ok()?;
        let catalog = self.plane.catalog_of(delivery.project_id());
        Some(catalog.webhook(&id)?.spec.url.without_tokens())
    }

    fn target(&self, delivery: &Delivery) -> Result<Target, String> {
        Ok(Target {
            url: self.url_of(delivery)?,
            headers: headers(&*self.signer(delivery.project_id())?, &delivery.body)
                .ok_or("the request cannot be signed")?,
            chosen_by: ChosenBy::ApiClient,
            signer: None,
        })
    }
}

fn headers(signer: &Signer, body: &[u8]) -> Option<HeaderMap> {
    let at = tandem_telemetry::now().unix_nanos / 1_000_000;
    let timed = [at.to_string().as_bytes(), b".", body].concat();
    Some(HeaderMap::from_iter([
        (CONTENT_TYPE, HeaderValue::from_static("application/json")),
        (SIGNATURE, signer.sign(body)?.try_into().ok()?),
        (TIMESTAMP, at.into()),
        (TIMED_SIGNATURE, signer.sign(&timed)?.try_into().ok()?),
    ]))
}
