use tandem_model::WebhookSpec;

use crate::{ProjectCatalog, Refusal};

/// The maximum number of webhooks. Each may receive the events of every call, so that the limit bounds the cost of a
/// call.
const MAX_WEBHOOKS: usize = 100;

/// Checks the events of a webhook.
pub(crate) fn check(spec: &WebhookSpec) -> Result<(), Refusal> {
    let events = &spec.events;
    let refused = |text: String| Err(Refusal::invalid("events", text));
    if events.is_empty() {
        return refused("events is empty: name at least one event".to_owned());
    }
    let twice = (1..events.len()).find(|at| events[..*at].contains(&events[*at]));
    match twice {
        Some(at) => refused(format!(
            "events has {} twice: remove one of them",
            events[at].as_str()
        )),
        None => Ok(()),
    }
}

/// Checks a webhook that the catalog does not contain.
pub(crate) fn check_new(catalog: &ProjectCatalog, spec: &WebhookSpec) -> Result<(), Refusal> {
    check(spec)?;
    check_token(spec)?;
    if catalog.webhooks().len() >= MAX_WEBHOOKS {
        let text = format!("{MAX_WEBHOOKS} webhooks is the maximum: delete one first");
        return Err(Refusal::invalid("url", text));
    }
    Ok(())
}

/// Refuses a URL with hidden tokens, as API answers contain it.
pub(crate) fn check_token(spec: &WebhookSpec) -> Result<(), Refusal> {
    if spec.sealed_url.is_some() || !spec.url.lacks_token() {
        return Ok(());
    }
    let text = "url has *** in place of a token: send the complete URL".to_owned();
    Err(Refusal::invalid("url", text))
}
