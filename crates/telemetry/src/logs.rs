use std::io;

use opentelemetry::KeyValue;
use opentelemetry::trace::TracerProvider as _;
use opentelemetry_otlp::WithExportConfig as _;
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::resource::EnvResourceDetector;
use opentelemetry_sdk::trace::SdkTracerProvider;
use tracing::Metadata;
use tracing_subscriber::Layer as _;
use tracing_subscriber::filter::{LevelFilter, ParseError, Targets, filter_fn};
use tracing_subscriber::layer::SubscriberExt as _;
use tracing_subscriber::util::{SubscriberInitExt as _, TryInitError};

use crate::line::OneLine;
use crate::spans;

/// Settings for logs and traces.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogConfig {
    /// Log filter, such as `info` or `info,tandem_gateway=debug`.
    pub filter: String,
    /// Text or JSON.
    pub format: LogFormat,
    /// OTLP/gRPC endpoint for spans; without it, none are exported.
    pub otlp_endpoint: Option<String>,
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
    #[error("the log filter is invalid: {0}")]
    Filter(#[from] ParseError),
    /// The exporter cannot be created.
    #[error("spans cannot be exported: {0}")]
    Exporter(#[from] opentelemetry_otlp::ExporterBuildError),
    /// Another logger is already installed.
    #[error(transparent)]
    Taken(#[from] TryInitError),
}

/// Flushes spans when the process ends.
#[derive(Default)]
pub struct Logs {
    provider: Option<SdkTracerProvider>,
}

/// Starts logging to standard error. With an endpoint for spans, this must be called within the Tokio runtime that is to
/// send them.
///
/// # Errors
/// [`LogError`].
pub fn init(config: &LogConfig) -> Result<Logs, LogError> {
    let lines = tracing_subscriber::fmt::layer().with_ansi(false);
    let lines = match config.format {
        LogFormat::Text => lines
            .with_target(false)
            .with_writer(|| OneLine(io::stderr()))
            .boxed(),
        LogFormat::Json => lines.with_writer(io::stderr).json().boxed(),
    };
    // If the lines took spans too, every call would pay for them without an exporter.
    let filter = targets(&config.filter)?.with_target(spans::TARGET, LevelFilter::OFF);
    let registry = tracing_subscriber::registry().with(lines.with_filter(filter));
    let Some(endpoint) = &config.otlp_endpoint else {
        // An absent layer would keep `tracing` from caching that no one wants a span or a debug line.
        registry.try_init()?;
        return Ok(Logs::default());
    };
    let provider = provider(endpoint, config.node_id)?;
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

/// Parses a log filter. An empty one passes errors only.
///
/// openraft is silent unless the filter names it. It logs each message to a far or absent member as a warning or an
/// error, whereas Tandem logs one line when a link changes its state.
fn targets(filter: &str) -> Result<Targets, ParseError> {
    let directives = filter.split(',').map(str::trim);
    // `Targets` would read an empty directive as one that passes everything.
    let directives: Vec<&str> = directives.filter(|one| !one.is_empty()).collect();
    let targets = if directives.is_empty() {
        Targets::new().with_default(LevelFilter::ERROR)
    } else {
        directives.join(",").parse()?
    };
    if targets.iter().any(|(target, _)| target == "openraft") {
        return Ok(targets);
    }
    Ok(targets.with_target("openraft", LevelFilter::OFF))
}

/// Whether this is a span of [`spans`]. Those of libraries may contain anything, so they are not exported.
fn is_exported(metadata: &Metadata<'_>) -> bool {
    metadata.is_span() && metadata.target() == spans::TARGET
}

fn provider(
    endpoint: &str,
    node_id: u64,
) -> Result<SdkTracerProvider, opentelemetry_otlp::ExporterBuildError> {
    let exporter = opentelemetry_otlp::SpanExporter::builder()
        .with_tonic()
        .with_endpoint(endpoint)
        .build()?;
    let node_id = KeyValue::new("service.instance.id", node_id.to_string());
    // The operator's own attributes, in OTEL_RESOURCE_ATTRIBUTES, replace those before them.
    let resource = Resource::builder_empty()
        .with_service_name("tandem")
        .with_attribute(node_id)
        .with_detector(Box::new(EnvResourceDetector::new()));
    Ok(SdkTracerProvider::builder()
        .with_resource(resource.build())
        .with_batch_exporter(exporter)
        .build())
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
    fn log_filters() {
        let table = [
            ("info", true, false),
            ("info,tandem_gateway=debug", true, true),
            (" warn , tandem_gateway=debug,", false, true),
            ("info,", true, false),
            ("", false, false),
            ("off", false, false),
        ];
        for (filter, api_info, gateway_debug) in table {
            let targets = targets(filter).expect(filter);
            let api = targets.would_enable("tandem_api::http", &Level::INFO);
            let gateway = targets.would_enable("tandem_gateway", &Level::DEBUG);
            assert_eq!((api, gateway), (api_info, gateway_debug), "{filter}");
        }
        assert!(targets("info=loud").is_err());
    }

    #[test]
    fn openraft_logs_only_if_named() {
        for (filter, is_enabled) in [("debug", false), ("", false), ("info,openraft=warn", true)] {
            let targets = targets(filter).expect(filter);
            assert_eq!(
                targets.would_enable("openraft::core", &Level::ERROR),
                is_enabled,
                "{filter}"
            );
        }
    }
}
