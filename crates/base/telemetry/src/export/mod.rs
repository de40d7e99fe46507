//! Sends spans to an OpenTelemetry collector, by OTLP over gRPC or HTTP. Read [`TraceExport`] first.

mod http_sender;
mod outage;
mod settings;
mod tls;
mod variables;

use std::sync::Arc;
use std::time::Duration;

use opentelemetry::KeyValue;
use opentelemetry_otlp::{
    ExporterBuildError, SpanExporter, WithExportConfig as _, WithHttpConfig as _,
    WithTonicConfig as _,
};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::trace::SdkTracerProvider;
use tandem_http_client::{OperatorConnector, USER_AGENT};
use tonic::metadata::MetadataMap;
use tonic::transport::{Channel, Endpoint};

use self::http_sender::HttpSender;
use self::outage::{Outage, Watched};
use self::settings::Protocol;
pub use self::settings::TraceExport;
pub use self::variables::VariableError;

/// How long the collector may be silent before an export comes with a ping. Without pings, a connection to a lost collector
/// would take every export for a quarter of an hour. An idle connection gets none, which gRPC servers would punish.
const PING_INTERVAL: Duration = Duration::from_secs(5);

/// Why spans cannot be exported.
#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    /// OpenTelemetry's library refuses the settings.
    #[error(transparent)]
    Exporter(#[from] ExporterBuildError),
    /// The collector's host is no valid name for TLS.
    #[error(transparent)]
    Channel(#[from] tonic::transport::Error),
}

/// Starts the thread that exports spans. Its connections are tasks of the current Tokio runtime.
pub(crate) fn provider(
    export: &TraceExport,
    node_id: u64,
) -> Result<SdkTracerProvider, ExportError> {
    let outage = Arc::new(Outage::default());
    let exporter = match export.protocol {
        Protocol::Grpc => grpc_exporter(export)?,
        Protocol::Http => http_exporter(export, Arc::clone(&outage))?,
    };
    Ok(SdkTracerProvider::builder()
        .with_resource(resource(export, node_id))
        .with_sampler(export.sampler.clone())
        .with_batch_exporter(Watched::new(exporter, outage))
        .build())
}

fn resource(export: &TraceExport, node_id: u64) -> Resource {
    // Later attributes replace earlier ones, so the operator's own come last.
    Resource::builder_empty()
        .with_service_name("tandem")
        .with_attribute(KeyValue::new("service.version", env!("CARGO_PKG_VERSION")))
        .with_attribute(KeyValue::new("service.instance.id", node_id.to_string()))
        .with_attributes(export.attributes.clone())
        .build()
}

fn grpc_exporter(export: &TraceExport) -> Result<SpanExporter, ExportError> {
    let mut builder = SpanExporter::builder()
        .with_tonic()
        .with_channel(channel(export)?)
        .with_timeout(export.timeout)
        .with_metadata(MetadataMap::from_headers(export.headers.clone()));
    if let Some(compression) = export.compression {
        builder = builder.with_compression(compression);
    }
    Ok(builder.build()?)
}

/// Connects with the first export, so that a node also starts while its collector is away.
fn channel(export: &TraceExport) -> Result<Channel, tonic::transport::Error> {
    let mut endpoint = Endpoint::from(export.url.clone())
        .user_agent(USER_AGENT)?
        .connect_timeout(export.timeout)
        .http2_keep_alive_interval(PING_INTERVAL)
        .keep_alive_timeout(export.timeout)
        .timeout(export.timeout);
    if let Some(tls) = &export.tls {
        // A URL has an IPv6 address in brackets, which TLS does not accept.
        let host = export.url.host().unwrap_or_default();
        let config = tls.for_grpc().domain_name(host.trim_matches(['[', ']']));
        endpoint = endpoint.tls_config(config.timeout(export.timeout))?;
    }
    Ok(endpoint.connect_with_connector_lazy(OperatorConnector::Node))
}

fn http_exporter(export: &TraceExport, outage: Arc<Outage>) -> Result<SpanExporter, ExportError> {
    let mut builder = SpanExporter::builder()
        .with_http()
        .with_protocol(opentelemetry_otlp::Protocol::HttpBinary)
        .with_endpoint(export.url.to_string())
        .with_timeout(export.timeout)
        .with_http_client(HttpSender::new(export, outage));
    if let Some(compression) = export.compression {
        builder = builder.with_compression(compression);
    }
    Ok(builder.build()?)
}
