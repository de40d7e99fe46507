//! The settings of the export, as OpenTelemetry's specification names them ("Environment Variable Specification" and
//! "OpenTelemetry Protocol Exporter").

use std::time::Duration;

use http::uri::Scheme;
use http::{HeaderMap, HeaderName, HeaderValue, Uri};
use opentelemetry::KeyValue;
use opentelemetry_otlp::Compression;
use opentelemetry_sdk::trace::Sampler;

use super::tls::CollectorTls;
use super::variables::{Variable, VariableError, Variables};

const DEFAULT_TIMEOUT: Duration = Duration::from_secs(10);

/// The library reads these variables itself, and would silently ignore a bad value.
const BATCH_VARIABLES: [(&str, &str); 3] = [
    ("OTEL_BSP_SCHEDULE_DELAY", "milliseconds"),
    ("OTEL_BSP_MAX_QUEUE_SIZE", "spans"),
    ("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", "spans"),
];

/// The queue of spans is allocated at the start, with about 400 bytes for each.
const MAX_BATCH_VALUE: u32 = 1_000_000;

/// Where spans are sent, and how. It has no `Debug`, because the headers contain keys.
pub struct TraceExport {
    pub(super) protocol: Protocol,
    /// For HTTP, it includes the path.
    pub(super) url: Uri,
    /// `None` for an `http` URL.
    pub(super) tls: Option<CollectorTls>,
    pub(super) headers: HeaderMap,
    /// The limit for one attempt to export a batch. No further attempt begins after it.
    pub(super) timeout: Duration,
    pub(super) compression: Option<Compression>,
    pub(super) sampler: Sampler,
    /// The operator's attributes of the resource.
    pub(super) attributes: Vec<KeyValue>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Protocol {
    Grpc,
    Http,
}

impl TraceExport {
    /// Reads the `OTEL_*` variables, whose values `variable` returns, and the certificates that they name. Returns `None`
    /// if they turn the export off, or name neither an endpoint nor the exporter `otlp`.
    ///
    /// # Errors
    /// The first variable that cannot be used.
    pub fn read(variable: &dyn Fn(&str) -> Option<String>) -> Result<Option<Self>, VariableError> {
        let variables = Variables(variable);
        if !is_wanted(variables)? {
            return Ok(None);
        }
        check_batches(variables)?;
        let protocol = protocol(variables)?;
        let url = url(variables, protocol)?;
        let is_secure = url.scheme() == Some(&Scheme::HTTPS);
        let tls = is_secure.then(|| CollectorTls::read(variables));
        Ok(Some(Self {
            protocol,
            url,
            tls: tls.transpose()?,
            headers: headers(variables)?,
            timeout: timeout(variables)?,
            compression: compression(variables)?,
            sampler: sampler(variables)?,
            attributes: attributes(variables)?,
        }))
    }
}

fn is_wanted(variables: Variables<'_>) -> Result<bool, VariableError> {
    if let Some(disabled) = variables.get("OTEL_SDK_DISABLED")
        && disabled.flag()?
    {
        return Ok(false);
    }
    match variables.get("OTEL_TRACES_EXPORTER") {
        Some(exporter) => exporter.choice(&[("otlp", true), ("none", false)]),
        None => Ok(variables.option("ENDPOINT").is_some()),
    }
}

fn check_batches(variables: Variables<'_>) -> Result<(), VariableError> {
    for (name, unit) in BATCH_VARIABLES {
        if let Some(variable) = variables.get(name)
            && variable.number(unit)? > MAX_BATCH_VALUE
        {
            return Err(variable.refuse(&format!("write at most {MAX_BATCH_VALUE} {unit}")));
        }
    }
    Ok(())
}

fn protocol(variables: Variables<'_>) -> Result<Protocol, VariableError> {
    let Some(protocol) = variables.option("PROTOCOL") else {
        return Ok(Protocol::Grpc);
    };
    protocol.choice(&[("grpc", Protocol::Grpc), ("http/protobuf", Protocol::Http)])
}

fn url(variables: Variables<'_>, protocol: Protocol) -> Result<Uri, VariableError> {
    let Some(endpoint) = variables.option("ENDPOINT") else {
        return Ok(Uri::from_static(match protocol {
            Protocol::Grpc => "http://localhost:4317",
            Protocol::Http => "http://localhost:4318/v1/traces",
        }));
    };
    let text = endpoint.value();
    if text.contains('@') {
        let problem = "contains a user: put credentials into OTEL_EXPORTER_OTLP_HEADERS";
        return Err(endpoint.refuse_secret(problem));
    }
    let complete = match protocol {
        Protocol::Grpc if !text.contains("://") => format!("{}://{text}", grpc_scheme(variables)?),
        Protocol::Http if !endpoint.is_only_for_traces() => {
            let (base, query) = text.split_at(text.find('?').unwrap_or(text.len()));
            format!("{}/v1/traces{query}", base.trim_end_matches('/'))
        }
        Protocol::Grpc | Protocol::Http => text.to_owned(),
    };
    let url = complete.parse().ok().filter(is_http_url);
    url.ok_or_else(|| endpoint.refuse("write http://HOST:PORT or https://HOST:PORT"))
}

/// The scheme of a gRPC endpoint that is written without one.
fn grpc_scheme(variables: Variables<'_>) -> Result<Scheme, VariableError> {
    match variables.option("INSECURE") {
        Some(insecure) if insecure.flag()? => Ok(Scheme::HTTP),
        Some(_) | None => Ok(Scheme::HTTPS),
    }
}

fn is_http_url(url: &Uri) -> bool {
    let (Some(authority), Some("http" | "https")) = (url.authority(), url.scheme_str()) else {
        return false;
    };
    // `Uri` accepts any text as a port, and the default port would then be used.
    let has_valid_port = authority.port().is_some() || authority.as_str() == authority.host();
    has_valid_port && !authority.host().is_empty()
}

fn headers(variables: Variables<'_>) -> Result<HeaderMap, VariableError> {
    let mut headers = HeaderMap::new();
    let Some(variable) = variables.option("HEADERS") else {
        return Ok(headers);
    };
    let invalid = || variable.refuse_secret("has a character that HTTP does not allow: remove it");
    for (name, value) in variable.pairs()? {
        let name = HeaderName::try_from(name).map_err(|_| invalid())?;
        let mut value = HeaderValue::try_from(value).map_err(|_| invalid())?;
        value.set_sensitive(true);
        headers.insert(name, value);
    }
    Ok(headers)
}

fn timeout(variables: Variables<'_>) -> Result<Duration, VariableError> {
    let Some(timeout) = variables.option("TIMEOUT") else {
        return Ok(DEFAULT_TIMEOUT);
    };
    Ok(Duration::from_millis(
        timeout.number("milliseconds")?.into(),
    ))
}

fn compression(variables: Variables<'_>) -> Result<Option<Compression>, VariableError> {
    let Some(compression) = variables.option("COMPRESSION") else {
        return Ok(None);
    };
    compression.choice(&[("gzip", Some(Compression::Gzip)), ("none", None)])
}

fn sampler(variables: Variables<'_>) -> Result<Sampler, VariableError> {
    let by_parent = |root| Sampler::ParentBased(Box::new(root));
    let Some(sampler) = variables.get("OTEL_TRACES_SAMPLER") else {
        return Ok(by_parent(Sampler::AlwaysOn));
    };
    let argument = variables.get("OTEL_TRACES_SAMPLER_ARG");
    let by_ratio = Sampler::TraceIdRatioBased(argument.as_ref().map_or(Ok(1.0), ratio)?);
    sampler.choice(&[
        ("always_on", Sampler::AlwaysOn),
        ("always_off", Sampler::AlwaysOff),
        ("traceidratio", by_ratio.clone()),
        ("parentbased_always_on", by_parent(Sampler::AlwaysOn)),
        ("parentbased_always_off", by_parent(Sampler::AlwaysOff)),
        ("parentbased_traceidratio", by_parent(by_ratio)),
    ])
}

fn ratio(argument: &Variable) -> Result<f64, VariableError> {
    let ratio = argument.value().parse().ok();
    let ratio = ratio.filter(|ratio| (0.0..=1.0).contains(ratio));
    ratio.ok_or_else(|| argument.refuse("write a number from 0 to 1"))
}

fn attributes(variables: Variables<'_>) -> Result<Vec<KeyValue>, VariableError> {
    let mut attributes = Vec::new();
    if let Some(variable) = variables.get("OTEL_RESOURCE_ATTRIBUTES") {
        let pairs = variable.pairs()?.into_iter();
        attributes.extend(pairs.map(|(key, value)| KeyValue::new(key, value)));
    }
    // Last, because it wins over a `service.name` among the attributes.
    if let Some(name) = variables.get("OTEL_SERVICE_NAME") {
        attributes.push(KeyValue::new("service.name", name.value().to_owned()));
    }
    Ok(attributes)
}

#[cfg(test)]
mod tests;
