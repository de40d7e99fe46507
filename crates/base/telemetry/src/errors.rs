//! Turns each error in the log into a problem of the health checks, so that nobody has to read the log to learn of it.

use std::fmt::Debug;

use tandem_health::{Check, Incident};
use tracing::field::{Field, Visit};
use tracing::{Event, Level, Metadata, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::filter::{LevelFilter, filter_fn};
use tracing_subscriber::layer::Context;
use tracing_subscriber::registry::LookupSpan;

use crate::filter::OWN_TARGETS;

/// The layer has a filter of its own, so it also works while the log is turned off.
pub(crate) fn layer<S: Subscriber + for<'a> LookupSpan<'a>>() -> impl Layer<S> {
    LoggedErrors.with_filter(filter_fn(lacks_check).with_max_level_hint(LevelFilter::ERROR))
}

/// An error with the field `check` is reported by that check, which clears as soon as the cause has gone.
fn lacks_check(metadata: &Metadata<'_>) -> bool {
    metadata.is_event()
        && *metadata.level() == Level::ERROR
        && metadata.target().starts_with(OWN_TARGETS)
        && metadata.fields().field("check").is_none()
}

struct LoggedErrors;

impl<S: Subscriber> Layer<S> for LoggedErrors {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        let mut line = Line::default();
        event.record(&mut line);
        let incident = Incident::new(Check::ErrorLogged, "");
        match line.error {
            Some(error) => incident.raise(format_args!("{} ({error})", line.message)),
            None => incident.raise(line.message),
        }
    }
}

/// The other fields are mostly ids, which would make each occurrence a problem of its own.
#[derive(Default)]
struct Line {
    message: String,
    error: Option<String>,
}

impl Visit for Line {
    fn record_debug(&mut self, field: &Field, value: &dyn Debug) {
        match field.name() {
            "message" => self.message = format!("{value:?}"),
            "error" => self.error = Some(format!("{value:?}")),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use tracing_subscriber::layer::SubscriberExt as _;

    use super::*;

    #[test]
    fn only_own_errors_without_a_check_are_raised() {
        tracing::subscriber::with_default(tracing_subscriber::registry().with(layer()), || {
            for call in 0..2 {
                tracing::error!(call, error = %"no space", "a file cannot be written");
            }
            tracing::error!(check = "storage-failing", "another check has this");
            tracing::error!(target: "openraft", "a library has logged this");
            tracing::warn!("this is no error");
        });

        let problems: Vec<_> = tandem_health::recent_problems()
            .into_iter()
            .filter(|problem| problem.check == Check::ErrorLogged)
            .map(|problem| (problem.text, problem.count))
            .collect();
        assert_eq!(
            problems,
            [("a file cannot be written (no space)".to_owned(), 2)]
        );
    }
}
