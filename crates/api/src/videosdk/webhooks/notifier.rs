//! Follows the calls of this node, and sends their events to webhooks.

use std::sync::Arc;

use bytes::Bytes;
use http::HeaderMap;
use http::header::{HeaderName, HeaderValue};
use tandem_control_plane::ControlPlane;
use tandem_control_plane::calls::CallNotification;
use tandem_model::{Webhook, WebhookKey, WebhookUrl};
use tandem_telemetry::instruments::{self, WebhookOutcome};
use tandem_webhooks::{Delivery, Webhooks};
use tokio::sync::{mpsc, watch};

use super::payload::{body, event_of};
use super::signer::Signer;

/// The most events that wait for their signature; further ones are dropped and counted.
const NOTIFICATION_BOUND: usize = 8_192;

/// VideoSDK's signature, over the body.
const SIGNATURE: HeaderName = HeaderName::from_static("videosdk-signature");
/// The time of signing, in Unix milliseconds. Without it, a recorded request could be replayed forever.
const TIMESTAMP: HeaderName = HeaderName::from_static("tandem-timestamp");
/// A signature of the timestamp, a dot and the body.
const TIMED_SIGNATURE: HeaderName = HeaderName::from_static("tandem-signature");

/// Sends call events to webhooks.
pub(crate) struct WebhookNotifier {
    plane: ControlPlane,
    sender: Webhooks,
    notifications: mpsc::Receiver<CallNotification>,
    /// The sealed key, and the signer that was opened from it.
    signer: Option<(Arc<WebhookKey>, Arc<Signer>)>,
}

impl WebhookNotifier {
    /// Follows the calls of this node; `None` if they already have a follower.
    pub(crate) fn new(plane: ControlPlane, sender: Webhooks) -> Option<Self> {
        let notifications = plane.calls().follow(NOTIFICATION_BOUND)?;
        Some(Self {
            plane,
            sender,
            notifications,
            signer: None,
        })
    }

    /// Runs until `stop` is set, and then sends the waiting events.
    pub(crate) async fn run(mut self, mut stop: watch::Receiver<bool>) {
        loop {
            let notification = tokio::select! {
                notification = self.notifications.recv() => notification,
                _ = stop.wait_for(|is_over| *is_over) => break,
            };
            match notification {
                Some(notification) => self.notify(notification).await,
                None => return,
            }
        }
        self.notifications.close();
        while let Some(notification) = self.notifications.recv().await {
            self.notify(notification).await;
        }
    }

    async fn notify(&mut self, notification: CallNotification) {
        let lost = self.plane.calls().take_lost_notifications();
        if lost > 0 {
            instruments::webhooks(WebhookOutcome::Dropped, lost);
        }
        let Some(name) = event_of(&notification) else {
            return;
        };
        let catalog = self.plane.catalog();
        let wants = |webhook: &&Arc<Webhook>| webhook.spec.events.contains(&name.0);
        let webhooks: Vec<Arc<Webhook>> = catalog.webhooks().filter(wants).cloned().collect();
        if webhooks.is_empty() {
            return;
        }
        let region = self.plane.cluster().map(|cluster| &*cluster.own.region);
        let body = Bytes::from(body(&notification, name, &catalog, region).to_string());
        let Some(headers) = self.signed(catalog.webhook_key(), &body).await else {
            let lost = u64::try_from(webhooks.len()).unwrap_or(u64::MAX);
            return instruments::webhooks(WebhookOutcome::Failed, lost);
        };
        for webhook in webhooks {
            let Some(to) = self.receiver(&webhook) else {
                instruments::webhooks(WebhookOutcome::Failed, 1);
                continue;
            };
            self.sender.send(Delivery {
                webhook: webhook.id.clone(),
                call: notification.call.id.clone(),
                to,
                headers: headers.clone(),
                body: body.clone(),
            });
        }
    }

    /// The URL of a webhook with its tokens; `None` when it cannot be opened, which is logged.
    fn receiver(&self, webhook: &Webhook) -> Option<WebhookUrl> {
        let Some(sealed) = &webhook.spec.sealed_url else {
            return Some(webhook.spec.url.clone());
        };
        match self.plane.vault().open_webhook_url(sealed) {
            Ok(url) => WebhookUrl::try_new(&url).ok(),
            Err(error) => {
                tracing::error!(webhook = %webhook.id, %error, "the URL of a webhook cannot be decrypted");
                None
            }
        }
    }

    /// Adds the signatures. They take about a millisecond of computing, and so are made on a blocking thread.
    async fn signed(&mut self, key: Option<&Arc<WebhookKey>>, body: &Bytes) -> Option<HeaderMap> {
        let signer = self.signer(key?)?;
        let body = body.clone();
        let signing = tokio::task::spawn_blocking(move || {
            let at = tandem_control_plane::now().unix_nanos / 1_000_000;
            let timed = [at.to_string().as_bytes(), b".", &body].concat();
            Some((signer.sign(&body)?, at, signer.sign(&timed)?))
        });
        let (plain, at, timed) = signing.await.ok()??;
        let mut headers = HeaderMap::new();
        headers.insert(SIGNATURE, HeaderValue::try_from(plain).ok()?);
        headers.insert(TIMESTAMP, HeaderValue::from(at));
        headers.insert(TIMED_SIGNATURE, HeaderValue::try_from(timed).ok()?);
        Some(headers)
    }

    fn signer(&mut self, key: &Arc<WebhookKey>) -> Option<Arc<Signer>> {
        if let Some((of, signer)) = &self.signer
            && Arc::ptr_eq(of, key)
        {
            return Some(Arc::clone(signer));
        }
        match Signer::open(self.plane.vault(), key) {
            Ok(signer) => {
                let signer = Arc::new(signer);
                self.signer = Some((Arc::clone(key), Arc::clone(&signer)));
                Some(signer)
            }
            Err(error) => {
                tracing::error!(%error, "the signing key for webhooks cannot be decrypted");
                None
            }
        }
    }
}
