//! Traces of calls and commands over two nodes, as an OpenTelemetry collector receives them.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::net::SocketAddr;
use std::process::Command;
use std::sync::{Arc, Mutex};
use std::time::Instant;

use opentelemetry_proto::tonic::collector::trace::v1::trace_service_server::{
    TraceService, TraceServiceServer,
};
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTraceServiceRequest, ExportTraceServiceResponse,
};
use opentelemetry_proto::tonic::common::v1::KeyValue;
use opentelemetry_proto::tonic::common::v1::any_value::Value as AnyValue;
use opentelemetry_proto::tonic::trace::v1::Span;
use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, Phone, TIMEOUT, require, until};
use tokio::runtime::Runtime;
use tonic::transport::server::TcpIncoming;
use tonic::{Request, Response, Status};

use crate::cluster::{
    Cluster, call_one_room, call_out, create_rule_everywhere, hang_up, placement,
};
use crate::failover::expect_copies;
use crate::outbound::Provider;
use crate::support::{Node, TANDEM, twirp_write};
use crate::twiml::{Application, rule};

/// A received span and the id of its node.
type NodeSpan = (String, Span);

/// An OTLP collector that keeps all spans. Clones share them.
#[derive(Clone, Default)]
struct Collector(Arc<Mutex<Vec<NodeSpan>>>);

#[tonic::async_trait]
impl TraceService for Collector {
    async fn export(
        &self,
        request: Request<ExportTraceServiceRequest>,
    ) -> Result<Response<ExportTraceServiceResponse>, Status> {
        for of_node in request.into_inner().resource_spans {
            let resource = of_node.resource.unwrap_or_default();
            let node = text(&resource.attributes, "service.instance.id").expect("a node's id");
            let spans = of_node
                .scope_spans
                .into_iter()
                .flat_map(|scope| scope.spans);
            let mut all = self.0.lock().expect("no panics");
            all.extend(spans.map(|span| (node.clone(), span)));
        }
        Ok(Response::new(ExportTraceServiceResponse::default()))
    }
}

impl Collector {
    /// Serves until the runtime is dropped.
    fn start() -> (Self, Runtime, SocketAddr) {
        let collector = Self::default();
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()
            .expect("a runtime");
        let bind = async { TcpIncoming::bind(([127, 0, 0, 1], 0).into()) };
        let incoming = runtime.block_on(bind).expect("a free port");
        let address = incoming.local_addr().expect("an address");
        let server = tonic::transport::Server::builder()
            .add_service(TraceServiceServer::new(collector.clone()))
            .serve_with_incoming(incoming);
        runtime.spawn(server);
        (collector, runtime, address)
    }

    fn spans(&self) -> Vec<NodeSpan> {
        self.0.lock().expect("no panics").clone()
    }

    /// All traces, each as an indented tree of its spans in the order of their start.
    fn traces(&self) -> BTreeSet<String> {
        let mut spans = self.spans();
        spans.sort_by_key(|(_, span)| span.start_time_unix_nano);
        let known: BTreeSet<&[u8]> = spans.iter().map(|(_, span)| &*span.span_id).collect();
        let roots = spans
            .iter()
            .filter(|(_, span)| !known.contains(&*span.parent_span_id));
        let tree = |root| {
            let mut tree = String::new();
            write_tree(&mut tree, root, &spans, 0);
            tree
        };
        roots.map(tree).collect()
    }

    /// Waits for a trace that `wanted` accepts.
    fn expect(&self, wanted: impl Fn(&str) -> bool) -> String {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let traces = self.traces();
            if let Some(found) = traces.iter().find(|trace| wanted(trace)) {
                return found.clone();
            }
            let all: Vec<&str> = traces.iter().map(String::as_str).collect();
            assert!(Instant::now() < deadline, "not among:\n{}", all.concat());
            std::thread::sleep(std::time::Duration::from_millis(50));
        }
    }
}

/// Writes a span with its node and its codes, then its children.
fn write_tree(tree: &mut String, (node, span): &NodeSpan, all: &[NodeSpan], depth: usize) {
    let codes = ["verdict", "reason", "bye.sender", "error.type"];
    let codes = codes.map(|code| text(&span.attributes, code));
    let codes: String = codes
        .into_iter()
        .flatten()
        .map(|code| format!(" {code}"))
        .collect();
    writeln!(tree, "{:1$}{2} @{node}{codes}", "", 2 * depth, span.name).expect("a string");
    let children = all
        .iter()
        .filter(|(_, child)| child.parent_span_id == span.span_id);
    children.for_each(|child| write_tree(tree, child, all, depth + 1));
}

pub(crate) fn text(attributes: &[KeyValue], key: &str) -> Option<String> {
    let found = attributes.iter().find(|attribute| attribute.key == key)?;
    let value = found.value.as_ref()?.value.as_ref()?;
    let AnyValue::StringValue(text) = value else {
        return None;
    };
    Some(text.clone())
}

/// Writes a tree with one span a line, and the names of nodes in braces.
fn tree(lines: &[&str], nodes: &[(&str, &str)]) -> String {
    let mut tree = lines.join("\n") + "\n";
    for (name, node) in nodes {
        tree = tree.replace(&format!("{{{name}}}"), node);
    }
    tree
}

/// The node of the first span with this name.
fn node_of<'a>(trace: &'a str, span: &str) -> Option<&'a str> {
    let mut lines = trace.lines().map(str::trim_start);
    let (_, rest) = lines.find_map(|line| line.strip_prefix(span)?.split_once('@'))?;
    rest.split(' ').next()
}

#[test]
fn application_stays_in_the_trace_after_a_crash() {
    let (collector, _runtime, address) = Collector::start();
    let data = tempfile::tempdir().expect("a folder");
    let start_node = || {
        let mut command = Command::new(TANDEM);
        command.env("OTEL_EXPORTER_OTLP_ENDPOINT", format!("http://{address}"));
        command.env("OTEL_BSP_SCHEDULE_DELAY", "100");
        Node::start_by(command, data.path(), &[])
    };
    let bot = Bot::start();
    let verbs = format!(
        r#"<Connect><Stream url="{}"/></Connect><Redirect>broken</Redirect>"#,
        bot.url()
    );
    let application = Application::start(&[("/voice", &verbs), ("/status", "")]);
    let node = start_node();
    let attributes = json!({"tandem.voice.url": application.url("/voice"), "tandem.voice.status_url": application.url("/status")});
    node.sip_api("CreateSIPDispatchRule", &rule("100", &attributes));
    let mut phone = Phone::new(node.sip, "+4930111", "100", Codec::Pcmu, 440.0);
    phone.invite(1, "Diversion: <sip:+4930777@carrier.test>\r\n");
    phone.answered(1);
    let first = application.expect("/voice");
    let trace_id = first["traceparent"].split('-').nth(1).expect("an id");
    let stream = bot.stream();
    expect_copies(node.http, "owner", 1);

    drop(node);
    let _node = start_node();
    phone.follow_reinvite();
    let continued = bot.stream();
    continued.expect("start");
    continued.close(1000);

    for handshake in [stream.handshake(), continued.handshake()] {
        let parent = handshake.headers()["traceparent"].to_str().expect("a text");
        assert!(parent.contains(trace_id), "{parent}");
    }
    for path in ["/broken", "/status"] {
        let form = application.expect(path);
        assert!(form["traceparent"].contains(trace_id), "{form:?}");
        assert_eq!(form["ForwardedFrom"], "+4930777");
    }
    let lines = [
        "bot.connect @1\n",
        "voice.request @1 status\n",
        "status.callback @1\n",
    ];
    for line in lines {
        collector.expect(|trace| trace.contains(line));
    }
    let spans = format!("{:?}", collector.spans());
    assert!(
        !spans.contains('+') && !spans.contains("127.0.0.1"),
        "{spans}"
    );
}

#[test]
#[ignore = "needs SIPp"]
fn traces_over_two_nodes() {
    require("sipp");
    let (collector, _runtime, address) = Collector::start();
    let cluster = Cluster::start_with(vec![
        ("OTEL_EXPORTER_OTLP_ENDPOINT", format!("http://{address}")),
        ("OTEL_BSP_SCHEDULE_DELAY", "100".to_owned()),
    ]);
    command_through_follower(&cluster, &collector);
    let rule = json!({"dispatch_rule": {"rule": {"dispatchRuleDirect": {"roomName": "meeting"}}}});
    create_rule_everywhere(&cluster, &rule);
    let host = inbound_call(&cluster, &collector);
    outbound_call(&cluster, &collector, host);
    // "+" begins the phone numbers, and no id contains it.
    for (_, span) in collector.spans() {
        let span = format!("{span:?}");
        let private = ["+", "meeting", "callee", "sip_", "127.0.0.1"];
        assert!(!private.iter().any(|text| span.contains(text)), "{span}");
    }
}

fn command_through_follower(cluster: &Cluster, collector: &Collector) {
    let leader = until("a leader is elected", || cluster.leader());
    let trunk = json!({"trunk": {"numbers": ["+4930999"], "allowed_addresses": ["192.0.2.1"]}});
    let path = "/twirp/livekit.SIP/CreateSIPInboundTrunk";
    twirp_write(cluster.http((leader + 1) % 3), path, &trunk);
    collector.expect(|trace| {
        let follower = node_of(trace, "livekit.SIP/CreateSIPInboundTrunk");
        let (Some(follower), Some(leader)) = (follower, node_of(trace, "command")) else {
            return false;
        };
        let lines = [
            "livekit.SIP/CreateSIPInboundTrunk @{follower}",
            "  livekit.SIP/CreateSIPInboundTrunk @{leader}",
            "    command @{leader}",
            "      log.commit @{leader}",
            "      log.apply @{leader}",
        ];
        follower != leader && trace == tree(&lines, &[("follower", follower), ("leader", leader)])
    });
}

/// Calls from two nodes, so that at least one call is not on the node of the room. Returns the id of that node.
fn inbound_call(cluster: &Cluster, collector: &Collector) -> usize {
    let phones = call_one_room(cluster, || {
        let phone = |node| {
            let number = format!("+493011{node}");
            Phone::new(cluster.sip(node), &number, "+4930222", Codec::Pcmu, 440.0)
        };
        [0, 1].map(phone).into()
    });
    phones.iter().for_each(Phone::bye);
    let trace = collector.expect(|trace| {
        let (gateway, host) = (node_of(trace, "call"), node_of(trace, "room.participant"));
        let (Some(gateway), Some(host)) = (gateway, host) else {
            return false;
        };
        let lines = [
            "call @{gateway} caller-hangup",
            "  invite @{gateway}",
            "  match @{gateway} enter",
            "  room.join @{gateway}",
            "    room.participant @{host}",
            "  media @{gateway}",
            "  bye @{gateway} peer",
        ];
        trace == tree(&lines, &[("gateway", gateway), ("host", host)])
    });
    let host = node_of(&trace, "room.participant").expect("as above");
    host.parse().expect("a number")
}

/// Requests a call from the node of the room, and lets it leave from another one.
fn outbound_call(cluster: &Cluster, collector: &Collector, host: usize) {
    let gateway = host % 3 + 1;
    let region = format!("region-{}", gateway - 1);
    let route = [
        "region",
        "route",
        "set",
        "DE",
        "--regions",
        &region,
        "--never-leave",
    ];
    cluster.tandem(0, &route);
    until("the gateway is known", || {
        let known = placement(cluster, host - 1, "DE")?.0;
        (known == Some(gateway as u64)).then_some(())
    });
    let callee = Provider::play(cluster.path(), "answer", &[]);
    let (status, info) = call_out(cluster, host - 1, "DE", &callee);
    assert_eq!(status, 200, "{info}");
    hang_up(cluster, host - 1, callee);
    let lines = [
        "livekit.SIP/CreateSIPParticipant @{host}",
        "  call.offer @{host}",
        "    call.take @{gateway}",
        "      call @{gateway} removed",
        "        invite @{gateway}",
        "        room.join @{gateway}",
        "          room.participant @{room}",
        "        media @{gateway}",
        "        bye @{gateway} tandem",
    ];
    let (host, gateway) = (host.to_string(), gateway.to_string());
    collector.expect(|trace| {
        // The room has begun again, on any node. On the gateway itself, the participant has no span.
        let room = node_of(trace, "room.participant");
        let mut lines = lines.to_vec();
        lines.retain(|line| room.is_some() || !line.contains("room.participant"));
        let room = room.unwrap_or_default();
        trace
            == tree(
                &lines,
                &[("host", &host), ("gateway", &gateway), ("room", room)],
            )
    });
}
