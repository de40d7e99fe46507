//! Webhooks: HTTP endpoints that receive call events.

pub(super) mod payload;
pub(super) mod receivers;
pub(super) mod signer;

use serde_json::{Value, json};
use tandem_control_plane::Vault;
use tandem_model::{Webhook, WebhookEvent, WebhookId, WebhookSpec, WebhookUrl};
use tandem_provisioning::{Command, Event, texts};

use super::answer::time;
use super::fields::{Fields, object, parse_each, wrong};
use crate::api::recorded_or_stored;
use crate::auth::Grant;
use crate::videosdk::request::{Outcome, RestRequest};
use crate::videosdk::service::VideoSdk;
use crate::{ApiError, Code};

impl VideoSdk {
    pub(super) async fn create_webhook(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let spec = Box::new(spec(self.api.plane.vault(), request.body)?);
        let key = match self.api.plane.catalog().webhook_key() {
            Some(_) => None,
            None => Some(Box::new(
                self.api.signing_keys.key(self.api.plane.vault()).await?,
            )),
        };
        let command = Command::CreateWebhook(spec, key);
        let receipt = self.api.execute(&request.context, command).await?;
        let made = recorded_or_stored(&receipt, Event::webhook, None).ok_or_else(no_webhook)?;
        Ok((webhook(&made), Some(receipt.revision)))
    }

    pub(super) fn list_webhooks(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let page = request.query.page()?;
        let search = request.query.search();
        let catalog = self.api.plane.catalog();
        let found = catalog.webhooks().filter(|webhook| {
            let url = webhook.spec.url.without_tokens().as_str().to_lowercase();
            search.as_ref().is_none_or(|wanted| url.contains(wanted))
        });
        let page = page.select(found, |found| webhook(found));
        Ok((page, Some(catalog.revision())))
    }

    pub(super) fn get_webhook(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let catalog = self.api.plane.catalog();
        let found = catalog.webhook(&webhook_id(request.id)?);
        let found = found.ok_or_else(no_webhook)?;
        Ok((webhook(found), Some(catalog.revision())))
    }

    /// Replaces both URL and events.
    pub(super) async fn update_webhook(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let id = webhook_id(request.id)?;
        let stored = self.base_of(request).await?.webhook(&id).cloned();
        let stored = Some(stored.ok_or_else(no_webhook)?);
        let command =
            Command::ReplaceWebhook(id, Box::new(spec(self.api.plane.vault(), request.body)?));
        let receipt = self.api.execute(&request.context, command).await?;
        let now = recorded_or_stored(&receipt, Event::webhook, stored).ok_or_else(no_webhook)?;
        Ok((webhook(&now), Some(receipt.revision)))
    }

    pub(super) async fn delete_webhook(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let command = Command::DeleteWebhook(webhook_id(request.id)?);
        let receipt = self.api.execute(&request.context, command).await?;
        let message = json!({"message": "Webhook deleted successfully"});
        Ok((message, Some(receipt.revision)))
    }

    /// The public key that verifies webhook signatures; no token is needed.
    pub(super) fn public_key(&self) -> Outcome {
        let catalog = self.api.plane.catalog();
        let key = catalog.webhook_key().ok_or_else(|| {
            let text = "no signing key exists yet: it is created with the first webhook";
            ApiError::new(Code::NotFound, text)
        })?;
        Ok((json!({"publicKey": key.public}), Some(catalog.revision())))
    }
}

fn spec(vault: &Vault, body: &[u8]) -> Result<WebhookSpec, ApiError> {
    let object = object(body)?;
    let fields = Fields::new(&object);
    let url = fields.required_text("url")?;
    let url = WebhookUrl::try_new(url).map_err(|error| wrong("url", error))?;
    let events = parse_each("events", fields.texts("events")?, WebhookEvent::try_new)?;
    let events =
        events.ok_or_else(|| wrong("events", "is required: send an array of event names"))?;
    Ok(webhook_spec(vault, &url, events))
}

/// The settings of a webhook, with the tokens of its URL sealed.
pub(crate) fn webhook_spec(
    vault: &Vault,
    url: &WebhookUrl,
    events: Vec<WebhookEvent>,
) -> WebhookSpec {
    let shown = url.without_tokens();
    // A URL copied from a response has no tokens.
    let has_tokens = shown != *url && !url.lacks_token();
    WebhookSpec {
        sealed_url: has_tokens.then(|| vault.seal_webhook_url(url.as_str())),
        url: shown,
        events,
    }
}

fn webhook_id(text: &str) -> Result<WebhookId, ApiError> {
    WebhookId::try_new(text).map_err(|_| no_webhook())
}

fn no_webhook() -> ApiError {
    ApiError::new(Code::NotFound, texts::WEBHOOK_NOT_FOUND)
}

/// Lists in VideoSDK's API name the ID `webhookId`, other responses `id`; every response has both.
fn webhook(webhook: &Webhook) -> Value {
    let events = webhook.spec.events.iter();
    let events: Vec<&str> = events.map(|event| event.as_str()).collect();
    json!({
        "id": webhook.id.as_str(),
        "webhookId": webhook.id.as_str(),
        "url": webhook.spec.url.without_tokens().as_str(),
        "events": events,
        "createdAt": time(webhook.stamps.created_at),
        "updatedAt": time(webhook.stamps.updated_at),
    })
}
