use std::io;

use opentelemetry::trace::TracerProvider as _;
use opentelemetry_sdk::trace::SdkTracerProvider;
use tracing::Metadata;
use tracing_subscriber::Layer as _;
use tracing_subscriber::filter::{LevelFilter, Targets, filter_fn};
use tracing_subscriber::layer::SubscriberExt as _;
use tracing_subscriber::util::{SubscriberInitExt as _, TryInitError};

use crate::export::{ExportError, TraceExport, provider};
use crate::filter::{InvalidDirective, targets};
use crate::line::OneLine;
use crate::spans;

/// The variable that replaces the configured filter, as in most Rust programs.
const FILTER_VARIABLE: &str = "RUST_LOG";

/// Settings for logs and traces.
pub struct LogConfig {
    /// Log filter, such as `info` or `info,tandem_gateway=debug`. The variable `RUST_LOG` replaces it, unless that is empty.
    pub filter: String,
    /// Text or JSON.
    pub format: LogFormat,
    /// The collector of spans; without it, none are exported.
    pub export: Option<TraceExport>,
    /// This node's id, which the collector receives as `service.instance.id`.
    pub node_id: u64,
}

/// Format of a log line.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum LogFormat {
    /// Readable text with escaped control characters.
    #[default]
    Text,
    /// One JSON object per line.
    Json,
}

/// Why logging cannot start.
#[derive(Debug, thiserror::Error)]
pub enum LogError {
    /// The filter is invalid.
    #[error("the log filter in {origin} is invalid: {directive}")]
    Filter {
        /// The variable or the setting that has the filter.
        origin: &'static str,
        /// The first mistake.
        directive: InvalidDirective,
    },
    /// The exporter cannot be created.
    #[error("spans cannot be exported: {0}")]
    Exporter(#[from] ExportError),
    /// Another logger is already installed.
    #[error(transparent)]
    Taken(#[from] TryInitError),
}

/// Flushes spans when the process ends.
#[derive(Default)]
pub struct Logs {
    provider: Option<SdkTracerProvider>,
}

/// Starts logging to standard error. With a collector of spans, this must be called within the Tokio runtime that is to
/// send them.
///
/// # Errors
/// [`LogError`].
pub fn init(config: &LogConfig) -> Result<Logs, LogError> {
    let variable = std::env::var_os(FILTER_VARIABLE).unwrap_or_default();
    let filter = choose_filter(&variable.to_string_lossy(), &config.filter)?;
    let lines = tracing_subscriber::fmt::layer().with_ansi(false);
    let lines = match config.format {
        LogFormat::Text => lines
            .with_target(false)
            .with_writer(|| OneLine(io::stderr()))
            .boxed(),
        LogFormat::Json => lines.with_writer(io::stderr).json().boxed(),
    };
    // If the layer for log lines took spans too, every call would pay for them even without an exporter.
    let filter = filter.with_target(spans::TARGET, LevelFilter::OFF);
    let registry = tracing_subscriber::registry()
        .with(lines.with_filter(filter))
        .with(crate::errors::layer());
    let Some(export) = &config.export else {
        // No `None` layer is added, because `tracing` could then not cache that a span or a debug line is disabled.
        registry.try_init()?;
        return Ok(Logs::default());
    };
    let provider = provider(export, config.node_id)?;
    let spans = tracing_opentelemetry::layer()
        .with_tracer(provider.tracer("tandem"))
        .with_context_activation(false)
        .with_location(false)
        .with_target(false)
        .with_threads(false)
        .with_tracked_inactivity(false);
    let exported = filter_fn(is_exported).with_max_level_hint(LevelFilter::INFO);
    registry.with(spans.with_filter(exported)).try_init()?;
    Ok(Logs {
        provider: Some(provider),
    })
}

/// The filter of [`FILTER_VARIABLE`], or else the configured one.
fn choose_filter(variable: &str, configured: &str) -> Result<Targets, LogError> {
    let (origin, filter) = if variable.trim().is_empty() {
        ("telemetry.log", configured)
    } else {
        (FILTER_VARIABLE, variable)
    };
    targets(filter).map_err(|directive| LogError::Filter { origin, directive })
}

/// Whether this is a span of [`spans`]. Those of libraries may contain anything, so they are not exported.
fn is_exported(metadata: &Metadata<'_>) -> bool {
    metadata.is_span() && metadata.target() == spans::TARGET
}

impl Logs {
    /// Exports the remaining spans.
    pub fn flush(self) {
        if let Some(provider) = self.provider
            && let Err(error) = provider.shutdown()
        {
            tracing::warn!(%error, "some trace spans were not exported");
        }
    }
}

#[cfg(test)]
mod tests {
    use tracing::Level;

    use super::*;

    #[test]
    fn variable_replaces_the_setting() {
        let logs_debug = |variable, configured| {
            choose_filter(variable, configured)
                .expect("valid")
                .would_enable("tandem_gateway", &Level::DEBUG)
        };
        assert!(logs_debug("info,tandem_gateway=debug", "info"));
        assert!(!logs_debug("info", "debug"));
        assert!(logs_debug("", "debug"));
    }

    #[test]
    fn error_names_the_origin_of_the_filter() {
        let error = |variable, configured| {
            choose_filter(variable, configured)
                .expect_err("invalid")
                .to_string()
        };
        assert!(
            error("loud", "info")
                .starts_with("the log filter in RUST_LOG is invalid: `loud` is not a level")
        );
        assert!(
            error("", "loud")
                .starts_with("the log filter in telemetry.log is invalid: `loud` is not a level")
        );
    }
}
