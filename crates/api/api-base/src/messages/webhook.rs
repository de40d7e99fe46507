//! The settings of webhooks, which both drafts and VideoSDK's API write.

use tandem_control_plane::Vault;
use tandem_model::{WebhookEvent, WebhookSpec, WebhookUrl};

/// The settings of a webhook, with the tokens of its URL sealed.
pub fn webhook_spec(vault: &Vault, url: &WebhookUrl, events: Vec<WebhookEvent>) -> WebhookSpec {
    let shown = url.without_tokens();
    // A URL copied from a response has no tokens.
    let has_tokens = shown != *url && !url.lacks_token();
    WebhookSpec {
        sealed_url: has_tokens.then(|| vault.seal_webhook_url(url.as_str())),
        url: shown,
        events,
    }
}
