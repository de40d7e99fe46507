use std::sync::Arc;

use tandem_model::{Timestamp, Webhook, WebhookId, WebhookKey, WebhookSpec};

use super::first_free;
use crate::object::stamps;
use crate::validate::{check_new_webhook, check_webhook, check_webhook_token};
use crate::{Event, ProjectCatalog, Refusal, texts};

/// Creates a webhook. The first one also sets the signing keys.
pub(super) fn create(
    catalog: &ProjectCatalog,
    spec: &WebhookSpec,
    key: Option<&WebhookKey>,
    random: u128,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    check_new_webhook(catalog, spec)?;
    let key = match (catalog.webhook_key(), key) {
        (Some(_), _) => None,
        (None, Some(key)) => Some(Event::WebhookKeySet(Arc::new(key.clone()))),
        (None, None) => return Err(Refusal::invalid("key", texts::WEBHOOK_KEY_MISSING)),
    };
    let id = first_free(random, WebhookId::from_random, |id| {
        catalog.webhook(id).is_none()
    });
    let created = Event::WebhookCreated(Arc::new(Webhook {
        id,
        stamps: stamps(None, now),
        spec: spec.clone(),
    }));
    Ok(key.into_iter().chain([created]).collect())
}

pub(super) fn replace(
    catalog: &ProjectCatalog,
    id: &WebhookId,
    spec: &WebhookSpec,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    let stored = catalog.webhook(id).ok_or(not_found())?;
    check_webhook(spec)?;
    let mut spec = spec.clone();
    // The client sent back the URL of an API answer, with its tokens hidden: keep the stored tokens.
    if spec.repeats(&stored.spec.url) {
        spec.url = stored.spec.url.clone();
        spec.sealed_url = stored.spec.sealed_url.clone();
    }
    check_webhook_token(&spec)?;
    if stored.spec == spec {
        return Ok(Vec::new());
    }
    Ok(vec![Event::WebhookUpdated(Arc::new(Webhook {
        id: id.clone(),
        stamps: stamps(Some(stored.stamps), now),
        spec,
    }))])
}

pub(super) fn delete(catalog: &ProjectCatalog, id: &WebhookId) -> Result<Vec<Event>, Refusal> {
    let stored = catalog.webhook(id).ok_or(not_found())?;
    Ok(vec![Event::WebhookDeleted(stored.id.clone())])
}

fn not_found() -> Refusal {
    let text = texts::WEBHOOK_NOT_FOUND;
    Refusal::NotFound { text }
}
