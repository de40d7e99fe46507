//! The stream of call events: every event once, also over reconnects and at other nodes, or else a gap.

use std::time::Duration;

use http::Method;
use tandem_api::{Options, WatchBounds};
use tandem_call_log::{CallEvent, CallState};
use tandem_model::{CallId, ReasonCode};
use tandem_test_kit::TIMEOUT;
use tandem_wire::admin::admin_client::AdminClient;
use tandem_wire::admin::{CallGap, WatchCallsRequest, WatchCallsResponse};
use tonic::{Code, Status, Streaming};

use crate::cluster::Nodes;
use crate::support::{Servers, all_grants};
use crate::videosdk::webhooks::record;

/// A client that remembers its token and its gaps.
struct Reader {
    stream: Streaming<WatchCallsResponse>,
    token: String,
    gaps: Vec<CallGap>,
}

impl Reader {
    /// Returns after the first response.
    async fn open(servers: &Servers, token: &str) -> Self {
        let mut client = AdminClient::connect(servers.grpc())
            .await
            .expect("connects");
        let mut request = tonic::Request::new(WatchCallsRequest {
            resume_token: token.to_owned(),
            all_projects: false,
        });
        let bearer = format!("Bearer {}", all_grants()).parse().expect("ASCII");
        request.metadata_mut().insert("authorization", bearer);
        let stream = client.watch_calls(request).await.expect("opens");
        let mut reader = Self {
            stream: stream.into_inner(),
            token: String::new(),
            gaps: Vec::new(),
        };
        assert_eq!(reader.next().await.expect("a response").events, []);
        reader
    }

    async fn next(&mut self) -> Result<WatchCallsResponse, Status> {
        let next = tokio::time::timeout(TIMEOUT, self.stream.message()).await;
        let response = next.expect("in time")?.expect("not the end");
        self.token.clone_from(&response.resume_token);
        self.gaps.extend_from_slice(&response.gaps);
        Ok(response)
    }

    /// Reads at least `count` events, as [`event`] writes them.
    async fn events(&mut self, count: usize) -> Vec<String> {
        let mut events = Vec::new();
        while events.len() < count {
            for event in self.next().await.expect("a response").events {
                let call = event.call.expect("a call");
                events.push(format!("{} {} {}", call.node_id, call.call_id, event.kind));
            }
        }
        events
    }
}

fn event(node: u64, call: u128, kind: &str) -> String {
    format!("{node} {} {kind}", CallId::from_random(call))
}

fn begin(servers: &Servers, call: u128) {
    servers.plane.calls().begin(record(servers, call));
}

fn end(servers: &Servers, call: u128) {
    let id = CallId::from_random(call);
    let calls = servers.plane.calls();
    calls.end(&id, tandem_telemetry::now(), |record| {
        record.reason = Some(ReasonCode::CallerHangup);
    });
}

async fn with_bounds(watch: WatchBounds) -> Servers {
    let options = Options {
        watch,
        ..Options::default()
    };
    Servers::with_options(false, options).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn resume_continues_after_the_last_response() {
    let servers = Servers::start().await;
    let mut first = Reader::open(&servers, "").await;
    begin(&servers, 1);
    assert_eq!(first.events(1).await, [event(1, 1, "began")]);
    let token = first.token.clone();
    drop(first);

    let calls = servers.plane.calls();
    calls.update(&CallId::from_random(1), |call| {
        call.state = CallState::Active
    });
    end(&servers, 1);
    let mut resumed = Reader::open(&servers, &token).await;
    let mut new = Reader::open(&servers, "").await;
    begin(&servers, 2);
    let expected = [
        event(1, 1, "answered"),
        event(1, 1, "ended"),
        event(1, 2, "began"),
    ];
    assert_eq!(resumed.events(3).await, expected);
    assert_eq!(resumed.gaps, []);
    assert_eq!(new.events(1).await, [event(1, 2, "began")]);

    servers.stop().await;
    let ending = resumed.next().await.expect_err("the node has stopped");
    assert_eq!(ending.code(), Code::Unavailable);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn erasure_strips_the_events_of_ended_calls() {
    let servers = Servers::start().await;
    let token = Reader::open(&servers, "").await.token;
    begin(&servers, 1);
    end(&servers, 1);
    begin(&servers, 2);
    let erase = "tandem.admin.v1.Admin/EraseCalls";
    servers.post(erase, r#"{"number": "+15550100"}"#).await;

    let mut reader = Reader::open(&servers, &token).await;
    let mut calls = Vec::new();
    while calls.len() < 3 {
        let events = reader.next().await.expect("a response").events;
        calls.extend(events.into_iter().filter_map(|event| event.call));
    }
    let callers: Vec<_> = calls.iter().map(|call| call.from.as_str()).collect();
    assert_eq!(callers, ["", "", "+15550100"]);
    assert_eq!(calls[1].call_id, CallId::from_random(1).as_str());
    assert_eq!(reader.gaps, []);
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn overrun_counts_the_lost_events() {
    let servers = with_bounds(WatchBounds {
        call_events: 2,
        ..WatchBounds::default()
    })
    .await;
    let token = Reader::open(&servers, "").await.token;
    (1..=5).for_each(|call| begin(&servers, call));
    let mut reader = Reader::open(&servers, &token).await;
    assert_eq!(
        reader.events(2).await,
        [event(1, 4, "began"), event(1, 5, "began")]
    );
    let gap = CallGap {
        node_id: 1,
        reason: "overrun".to_owned(),
        lost_events: Some(3),
    };
    assert_eq!(reader.gaps, [gap]);
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn strangers_and_keys_are_left_out() {
    let servers = Servers::start().await;
    let mut reader = Reader::open(&servers, "").await;
    let calls = servers.plane.calls();
    let mut stranger = record(&servers, 9);
    stranger.verdict = None;
    calls.refuse(stranger, tandem_telemetry::now(), |_| {});
    begin(&servers, 1);
    calls.tell(&CallId::from_random(1), CallEvent::Dtmf('4'));
    end(&servers, 1);
    assert_eq!(
        reader.events(2).await,
        [event(1, 1, "began"), event(1, 1, "ended")]
    );
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn heartbeats_repeat_the_token() {
    let servers = with_bounds(WatchBounds {
        heartbeat: Duration::from_millis(20),
        ..WatchBounds::default()
    })
    .await;
    let mut reader = Reader::open(&servers, "").await;
    let heartbeat = WatchCallsResponse {
        resume_token: reader.token.clone(),
        ..WatchCallsResponse::default()
    };
    assert_eq!(reader.next().await.expect("a heartbeat"), heartbeat);
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn last_event_id_must_be_a_token() {
    let servers = Servers::start().await;
    let bearer = format!("Bearer {}", all_grants());
    let headers = [("authorization", &*bearer), ("last-event-id", "42")];
    let reply = servers
        .send(Method::GET, "/v1/watch/calls", &headers, "")
        .await;
    assert_eq!(reply.error().1, "invalid_argument");
    assert_eq!(reply.json()["meta"]["field"], "resume_token");
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn any_node_streams_the_calls_of_all() {
    let mut nodes = Nodes::start(3).await;
    let mut first = Reader::open(&nodes.at(1).servers, "").await;
    begin(&nodes.at(3).servers, 1);
    assert_eq!(first.events(1).await, [event(3, 1, "began")]);
    let token = first.token.clone();
    drop(first);

    end(&nodes.at(3).servers, 1);
    begin(&nodes.at(1).servers, 2);
    let mut second = Reader::open(&nodes.at(2).servers, &token).await;
    let mut events = second.events(2).await;
    events.sort();
    assert_eq!(events, [event(1, 2, "began"), event(3, 1, "ended")]);
    assert_eq!(second.gaps, []);

    nodes.stop(3).await;
    let response = second.next().await.expect("a gap");
    let gap = &response.gaps[0];
    assert_eq!((gap.node_id, &*gap.reason), (3, "unreachable"));
    assert_eq!(response.unreachable_nodes, 1);
    end(&nodes.at(1).servers, 2);
    assert_eq!(second.events(1).await, [event(1, 2, "ended")]);
    drop(second);
    nodes.stop_all().await;
}
