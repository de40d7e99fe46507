//! Tells the operator when spans are lost.

use std::fmt::Display;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use opentelemetry_sdk::Resource;
use opentelemetry_sdk::error::OTelSdkResult;
use opentelemetry_sdk::trace::{SpanData, SpanExporter};
use tandem_health::{Check, Incident};

const COLLECTOR: Incident<'_> = Incident::new(Check::ServerFailing, "collector")
    .with_remedy("Check the collector, and the OTEL_EXPORTER_OTLP variables.");

/// Logs the first failure of a series, and the series' end.
#[derive(Default, Debug)]
pub(super) struct Outage {
    has_begun: AtomicBool,
}

impl Outage {
    pub(super) fn begin(&self, error: &dyn Display) {
        COLLECTOR.raise(format_args!("spans do not reach the collector: {error}"));
        if !self.has_begun.swap(true, Ordering::Relaxed) {
            tracing::warn!(%error, "spans do not reach the collector: check it, and the OTEL_EXPORTER_OTLP variables");
        }
    }

    fn end(&self) {
        COLLECTOR.resolve();
        if self.has_begun.swap(false, Ordering::Relaxed) {
            tracing::info!("spans reach the collector again");
        }
    }
}

/// An exporter that reports its outages.
#[derive(Debug)]
pub(super) struct Watched<E> {
    exporter: E,
    outage: Arc<Outage>,
}

impl<E> Watched<E> {
    pub(super) fn new(exporter: E, outage: Arc<Outage>) -> Self {
        Self { exporter, outage }
    }
}

impl<E: SpanExporter> SpanExporter for Watched<E> {
    async fn export(&self, batch: Vec<SpanData>) -> OTelSdkResult {
        let outcome = self.exporter.export(batch).await;
        match &outcome {
            Ok(()) => self.outage.end(),
            Err(error) => self.outage.begin(error),
        }
        outcome
    }

    fn shutdown_with_timeout(&self, timeout: Duration) -> OTelSdkResult {
        self.exporter.shutdown_with_timeout(timeout)
    }

    fn set_resource(&mut self, resource: &Resource) {
        self.exporter.set_resource(resource);
    }
}
