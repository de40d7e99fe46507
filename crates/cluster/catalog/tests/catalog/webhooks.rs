//! Webhooks and their signing keys.

use tandem_catalog::{ClusterCatalog, Command, Event};
use tandem_model::{Timestamp, WebhookEvent, WebhookId, WebhookKey, WebhookSpec, WebhookUrl};

use crate::support::{Harness, sealed};

pub(crate) fn spec(url: &str, events: &[WebhookEvent]) -> Box<WebhookSpec> {
    Box::new(WebhookSpec {
        url: WebhookUrl::try_new(url).expect("a URL"),
        sealed_url: None,
        events: events.to_vec(),
    })
}

pub(crate) fn key(public: &str) -> Option<Box<WebhookKey>> {
    Some(Box::new(WebhookKey {
        public: public.into(),
        private: sealed("private"),
        created_at: Timestamp { unix_nanos: 1 },
    }))
}

fn id(catalog: &ClusterCatalog) -> WebhookId {
    catalog
        .default_project()
        .webhooks()
        .next()
        .expect("a webhook")
        .id
        .clone()
}

pub(crate) const STARTED: &[WebhookEvent] = &[WebhookEvent::CallStarted];

#[test]
fn webhook_lifecycle() {
    let mut harness = Harness::default();
    let first = spec("https://a.example/x", STARTED);
    let text = harness.refuses(&Command::CreateWebhook(first.clone(), None));
    assert!(text.contains("keys"), "{text}");
    let events = harness.accepts(&Command::CreateWebhook(first.clone(), key("one")));
    assert!(matches!(
        &*events,
        [Event::WebhookKeySet(_), Event::WebhookCreated(_)]
    ));
    // The keys of the first webhook are kept.
    let events = harness.accepts(&Command::CreateWebhook(first.clone(), key("two")));
    assert!(matches!(&*events, [Event::WebhookCreated(_)]));
    let stored = harness
        .catalog
        .default_project()
        .webhook_key()
        .expect("a key");
    assert_eq!(&*stored.public, "one");
    assert_eq!(harness.catalog.default_project().object_count(), 2);

    let id = id(&harness.catalog);
    assert!(
        harness
            .accepts(&Command::ReplaceWebhook(id.clone(), first))
            .is_empty()
    );
    let other = spec("http://b.example/", WebhookEvent::ALL);
    let events = harness.accepts(&Command::ReplaceWebhook(id.clone(), other));
    let [Event::WebhookUpdated(webhook)] = events.as_slice() else {
        panic!("{events:?}");
    };
    assert!(webhook.stamps.created_at < webhook.stamps.updated_at);
    harness.accepts(&Command::DeleteWebhook(id.clone()));
    for gone in [
        Command::DeleteWebhook(id.clone()),
        Command::ReplaceWebhook(id, spec("http://b.example/", STARTED)),
    ] {
        assert_eq!(harness.refuses(&gone), "Webhook not found");
    }
    assert!(harness.catalog.default_project().webhook_key().is_some());
}

#[test]
fn hidden_url_keeps_token() {
    let mut harness = Harness::default();
    let with_token = |token: &'static str| {
        let mut spec = spec("https://a.example/?token=***", STARTED);
        spec.sealed_url = Some(sealed(token));
        spec
    };
    harness.accepts(&Command::CreateWebhook(with_token("one"), key("one")));
    let id = id(&harness.catalog);
    let shown = spec("https://a.example/?token=***", WebhookEvent::ALL);
    harness.accepts(&Command::ReplaceWebhook(id.clone(), shown));
    let stored = |harness: &Harness| {
        harness
            .catalog
            .default_project()
            .webhook(&id)
            .expect("a webhook")
            .spec
            .clone()
    };
    assert_eq!(stored(&harness).sealed_url, Some(sealed("one")));
    harness.accepts(&Command::ReplaceWebhook(id.clone(), with_token("two")));
    assert_eq!(stored(&harness).sealed_url, Some(sealed("two")));
    let other = spec("https://b.example/?token=***", STARTED);
    let text = harness.refuses(&Command::ReplaceWebhook(id.clone(), other));
    assert!(text.contains("complete URL"), "{text}");
}

#[test]
fn event_and_webhook_limits() {
    let mut harness = Harness::default();
    for (events, said) in [
        (&[][..], "events is empty"),
        (
            &[WebhookEvent::CallHangup; 2],
            "events has call-hangup twice",
        ),
    ] {
        let wrong = spec("https://a.example", events);
        let text = harness.refuses(&Command::CreateWebhook(wrong, key("one")));
        assert!(text.starts_with(said), "{text}");
    }
    let create = || Command::CreateWebhook(spec("https://a.example", STARTED), key("one"));
    for _ in 0..100 {
        harness.accepts(&create());
    }
    let text = harness.refuses(&create());
    assert!(text.contains("100 webhooks"), "{text}");
}
