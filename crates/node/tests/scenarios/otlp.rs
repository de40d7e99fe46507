//! Spans reach a collector over TLS in both protocols of OTLP, as the `OTEL_*` variables say.

use std::io::Read as _;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Arc, Mutex};

use axum::http::HeaderMap;
use axum::routing::post;
use bytes::Bytes;
use flate2::read::GzDecoder;
use opentelemetry_proto::tonic::collector::trace::v1::trace_service_server::{
    TraceService, TraceServiceServer,
};
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTraceServiceRequest, ExportTraceServiceResponse,
};
use opentelemetry_proto::tonic::trace::v1::status::StatusCode;
use prost::Message as _;
use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};
use tempfile::TempDir;
use tokio::runtime::Runtime;
use tonic::codec::CompressionEncoding;
use tonic::service::Routes;
use tonic::transport::server::TcpIncoming;
use tonic::transport::{Certificate, Identity, Server, ServerTlsConfig};
use tonic::{Request, Response, Status};

use crate::spans::text;
use crate::support::{Node, TANDEM};

/// The requests that a collector has received. Clones share them.
#[derive(Clone, Default)]
struct Exports(Arc<Mutex<Vec<(HeaderMap, ExportTraceServiceRequest)>>>);

impl Exports {
    fn add(&self, headers: HeaderMap, request: ExportTraceServiceRequest) {
        self.0.lock().expect("no panics").push((headers, request));
    }

    fn all(&self) -> Vec<(HeaderMap, ExportTraceServiceRequest)> {
        self.0.lock().expect("no panics").clone()
    }

    /// Waits for the span of a call that has ended for this reason, and returns its status.
    fn status_of_call(&self, reason: &str) -> (StatusCode, String) {
        let span = until(&format!("a call has ended with {reason}"), || {
            let requests = self.all().into_iter().map(|(_, request)| request);
            let resources = requests.flat_map(|request| request.resource_spans);
            let scopes = resources.flat_map(|resource| resource.scope_spans);
            let mut spans = scopes.flat_map(|scope| scope.spans);
            spans.find(|span| text(&span.attributes, "reason").as_deref() == Some(reason))
        });
        let status = span.status.unwrap_or_default();
        (status.code(), status.message)
    }
}

#[tonic::async_trait]
impl TraceService for Exports {
    async fn export(
        &self,
        request: Request<ExportTraceServiceRequest>,
    ) -> Result<Response<ExportTraceServiceResponse>, Status> {
        let (metadata, _, request) = request.into_parts();
        self.add(metadata.into_headers(), request);
        Ok(Response::new(ExportTraceServiceResponse::default()))
    }
}

/// A collector with both protocols on one port, which requires a client certificate.
struct Collector {
    exports: Exports,
    address: SocketAddr,
    folder: TempDir,
    _runtime: Runtime,
}

impl Collector {
    fn start() -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let exports = Exports::default();
        let runtime = Runtime::new().expect("a runtime");
        let _entered = runtime.enter();
        let incoming = TcpIncoming::bind(([127, 0, 0, 1], 0).into()).expect("a free port");
        let address = incoming.local_addr().expect("an address");
        let server = Server::builder()
            .accept_http1(true)
            .tls_config(create_certificates(folder.path()))
            .expect("valid certificates")
            .add_routes(routes(exports.clone()));
        runtime.spawn(server.serve_with_incoming(incoming));
        Self {
            exports,
            address,
            folder,
            _runtime: runtime,
        }
    }

    fn file(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Starts a node that trusts the authority in this file, and logs to `node.log`.
    fn node(&self, protocol: &str, authority: &str) -> Node {
        let mut command = Command::new("sh");
        command
            .args(["-c", "exec \"$0\" \"$@\" 2> node.log", TANDEM])
            .current_dir(self.folder.path())
            .env(
                "OTEL_EXPORTER_OTLP_ENDPOINT",
                format!("https://{}", self.address),
            )
            .env("OTEL_EXPORTER_OTLP_PROTOCOL", protocol)
            .env("OTEL_EXPORTER_OTLP_CERTIFICATE", authority)
            .env("OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE", "client.pem")
            .env("OTEL_EXPORTER_OTLP_CLIENT_KEY", "client.key")
            .env("OTEL_EXPORTER_OTLP_HEADERS", "Authorization=Basic%20YQ==")
            .env("OTEL_EXPORTER_OTLP_COMPRESSION", "gzip")
            .env("OTEL_RESOURCE_ATTRIBUTES", "team=a%2Cb,service.name=lost")
            .env("OTEL_SERVICE_NAME", "front-desk")
            .env("OTEL_BSP_SCHEDULE_DELAY", "50");
        Node::start_by(command, &self.file("data"), &["--answer", "at-once"])
    }
}

fn create_certificates(folder: &Path) -> ServerTlsConfig {
    for words in ["ca", "node server --host 127.0.0.1", "node client"] {
        let mut command = Command::new(TANDEM);
        command.args(["cluster", "cert"]).args(words.split(' '));
        let output = command.current_dir(folder).output().expect("it runs");
        assert!(output.status.success(), "{output:?}");
    }
    let read = |name| std::fs::read(folder.join(name)).expect("created");
    ServerTlsConfig::new()
        .identity(Identity::from_pem(read("server.pem"), read("server.key")))
        .client_ca_root(Certificate::from_pem(read("ca.pem")))
}

fn routes(exports: Exports) -> Routes {
    let grpc =
        TraceServiceServer::new(exports.clone()).accept_compressed(CompressionEncoding::Gzip);
    let http = async move |headers: HeaderMap, body: Bytes| {
        let mut plain = Vec::new();
        GzDecoder::new(&*body)
            .read_to_end(&mut plain)
            .expect("gzip");
        let request = ExportTraceServiceRequest::decode(&*plain).expect("protobuf");
        exports.add(headers, request);
    };
    let router = Routes::new(grpc).into_axum_router();
    router.route("/v1/traces", post(http)).into()
}

fn make_refused_call(node: &Node) {
    let phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    phone.invite(1, "");
    phone.expect_status(404);
}

/// Makes a call that fails and one that succeeds. Returns the headers of an export.
fn export_two_calls(protocol: &str) -> HeaderMap {
    let collector = Collector::start();
    let node = collector.node(protocol, "ca.pem");
    make_refused_call(&node);
    let rule = json!({"rule": {"dispatchRuleDirect": {"roomName": "desk"}}});
    node.sip_api("CreateSIPDispatchRule", &json!({ "dispatch_rule": rule }));
    let mut phone = Phone::new(node.sip, "bert", "100", Codec::Pcmu, 440.0);
    phone.call();
    phone.bye();

    let exports = &collector.exports;
    assert_eq!(
        exports.status_of_call("no-trunk"),
        (StatusCode::Error, "no-trunk".to_owned())
    );
    assert_eq!(exports.status_of_call("caller-hangup").0, StatusCode::Unset);
    let (headers, mut request) = exports.all().remove(0);
    let resource = request
        .resource_spans
        .remove(0)
        .resource
        .expect("a resource");
    let attribute = |key| text(&resource.attributes, key).expect(key);
    assert_eq!(attribute("service.name"), "front-desk");
    assert_eq!(attribute("service.version"), env!("CARGO_PKG_VERSION"));
    assert_eq!(attribute("team"), "a,b");
    let keys: Vec<_> = headers.get_all("authorization").iter().collect();
    assert_eq!(keys, ["Basic YQ=="]);
    headers
}

#[test]
fn grpc_over_tls() {
    let headers = export_two_calls("grpc");
    assert_eq!(headers["grpc-encoding"], "gzip");
}

#[test]
fn http_over_tls() {
    let headers = export_two_calls("http/protobuf");
    assert_eq!(headers["content-type"], "application/x-protobuf");
    assert_eq!(headers["content-encoding"], "gzip");
}

#[test]
fn untrusted_collector_gets_nothing() {
    for protocol in ["grpc", "http/protobuf"] {
        let collector = Collector::start();
        let node = collector.node(protocol, "client.pem");
        make_refused_call(&node);
        let warning = until("the node warns", || {
            let log = std::fs::read_to_string(collector.file("node.log")).ok()?;
            let mut lines = log.split_inclusive('\n');
            let line =
                lines.find(|line| line.contains("spans do not reach") && line.ends_with('\n'));
            line.map(str::to_owned)
        });
        assert!(warning.contains("invalid peer certificate"), "{warning}");
        assert!(collector.exports.all().is_empty());
    }
}
