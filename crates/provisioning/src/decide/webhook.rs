use std::sync::Arc;

use tandem_model::{Timestamp, Webhook, WebhookId, WebhookKey, WebhookSpec};

use super::{first_free, stamps};
use crate::validate::check_webhook;
use crate::{Catalog, Event, Refusal, texts};

/// The maximum number of webhooks. Each may receive the events of every call, so that the limit bounds the cost of a
/// call.
pub(crate) const MAX_WEBHOOKS: usize = 100;

/// Creates a webhook. The first one also sets the signing keys.
pub(super) fn create(
    catalog: &Catalog,
    spec: &WebhookSpec,
    key: Option<&WebhookKey>,
    random: u128,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    check_new(catalog, spec)?;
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

/// Checks a webhook that the catalog does not contain.
pub(super) fn check_new(catalog: &Catalog, spec: &WebhookSpec) -> Result<(), Refusal> {
    check_webhook(spec)?;
    check_token(spec)?;
    if catalog.webhooks().len() >= MAX_WEBHOOKS {
        let text = format!("{MAX_WEBHOOKS} webhooks is the maximum: delete one first");
        return Err(Refusal::invalid("url", text));
    }
    Ok(())
}

pub(super) fn replace(
    catalog: &Catalog,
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
    check_token(&spec)?;
    if stored.spec == spec {
        return Ok(Vec::new());
    }
    Ok(vec![Event::WebhookUpdated(Arc::new(Webhook {
        id: id.clone(),
        stamps: stamps(Some(stored.stamps), now),
        spec,
    }))])
}

/// Refuses a URL with hidden tokens, as API answers contain it.
fn check_token(spec: &WebhookSpec) -> Result<(), Refusal> {
    if spec.sealed_url.is_some() || !spec.url.lacks_token() {
        return Ok(());
    }
    let text = "url has *** in place of a token: send the complete URL".to_owned();
    Err(Refusal::invalid("url", text))
}

pub(super) fn delete(catalog: &Catalog, id: &WebhookId) -> Result<Vec<Event>, Refusal> {
    let stored = catalog.webhook(id).ok_or(not_found())?;
    Ok(vec![Event::WebhookDeleted(stored.id.clone())])
}

fn not_found() -> Refusal {
    let text = texts::WEBHOOK_NOT_FOUND;
    Refusal::NotFound { text }
}
