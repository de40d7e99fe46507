//! An outbound call is placed at most once, from a gateway that the country routes allow.

mod support;

use std::sync::atomic::Ordering;

use support::{Node, call, cluster, hear, route, stop};
use tandem_model::{PhoneNumber, ReasonCode, Residency, RoutePolicy};
use tandem_outbound::{CallFailed, CallPlaced, OutboundRequest, PlaceError};
use tandem_test_kit::wait_until_async;
use tandem_wire::internal as wire;
use tandem_wire::internal::calls_client::CallsClient;
use tokio_stream::StreamExt as _;

fn counts(nodes: &[Node]) -> Vec<usize> {
    let counts = nodes.iter().map(|node| node.gateway.calls().len());
    counts.collect()
}

fn waiting(request: OutboundRequest) -> OutboundRequest {
    OutboundRequest {
        wait_until_answered: true,
        ..request
    }
}

#[test]
fn saved_request_does_not_grow_with_the_numbers_of_its_trunk() {
    let mut small = call("SCL_1", "DE");
    small.dial.trunk.numbers = vec![small.dial.from_number.clone()];
    let mut large = small.clone();
    let block = (0..1000).map(|line| PhoneNumber::new(&format!("+4940555{line:03}")));
    large.dial.trunk.numbers.extend(block);
    large.dial.drop_unused_numbers();
    assert_eq!(large, small);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn call_uses_region_of_its_country() {
    let nodes = cluster(&["eu", "us", "ap"]).await;
    route(&nodes, "US", &["us"], RoutePolicy::NeverLeave).await;
    let request = OutboundRequest {
        residency: Residency::from_names(&["us".to_owned()]).expect("a region"),
        ..call("SCL_1", "US")
    };
    let placed = nodes[0].outbound.place_call(request.clone()).await;
    assert_eq!(&*placed.expect("placed").sip_call_id, "1@gateway");
    assert_eq!(counts(&nodes), [0, 1, 0]);
    assert_eq!(nodes[0].placed.all(), [CallPlaced::Chosen]);
    assert_eq!(
        *nodes[1].gateway.asked.lock().expect("not poisoned"),
        [request]
    );

    // Without a country route, the requested node places the call itself.
    for node in &nodes {
        let id = format!("SCL_own-{}", node.id);
        let placed = node.outbound.place_call(call(&id, "JP")).await;
        placed.expect("placed");
        assert!(node.gateway.calls().contains(&id));
    }
    stop(nodes).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn burst_into_one_room_leaves_a_reserve_at_its_gateway() {
    let nodes = cluster(&["eu", "eu"]).await;
    // No call begins, so only the count of the offers shows the load.
    nodes[0].gateway.is_stuck.store(true, Ordering::Relaxed);
    let into_room = |number| OutboundRequest {
        room_gateway: Some(nodes[0].id),
        ..call(&format!("SCL_{number}"), "US")
    };
    let burst = (0..12).map(|number| nodes[0].outbound.place_call(into_room(number)));
    let offered = wait_until_async("the offers", || counts(&nodes).iter().sum::<usize>() == 12);
    tokio::select! {
        _ = futures::future::join_all(burst) => panic!("the calls at the room's gateway are stuck"),
        () = offered => {}
    }
    assert_eq!(counts(&nodes), [8, 4]);
    let plan = nodes[1].outbound.plan(&into_room(12));
    assert_eq!(
        plan[0].placed.outcome.as_ref().map(|gateway| gateway.node),
        Ok(nodes[0].id)
    );
    assert_eq!(
        nodes[0].outbound.plan(&into_room(12))[0].placed,
        plan[0].placed
    );
    stop(nodes).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_gateway_leaves_its_second_legs_to_another() {
    let nodes = cluster(&["eu", "eu"]).await;
    let second_leg = OutboundRequest {
        room_gateway: Some(nodes[0].id),
        ..call("SCL_1", "US")
    };
    assert!(nodes[0].outbound.leaves_from_here(&second_leg));
    nodes[0]
        .nodes
        .introduce(tandem_membership::nodes::NodeInfo {
            most_calls: 0,
            ..nodes[0].nodes.heartbeat().facts
        });
    hear(&nodes).await;
    assert!(!nodes[0].outbound.leaves_from_here(&second_leg));
    stop(nodes).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_gateway_can_place_only_calls_that_may_leave_from_it() {
    let nodes = cluster(&["eu", "us"]).await;
    route(&nodes, "DE", &["eu"], RoutePolicy::NeverLeave).await;
    let can_place_at = |node, country| {
        nodes[0]
            .outbound
            .trunk_chooser()
            .can_place_at(node, &call("SCL_1", country))
    };
    assert!(can_place_at(2, "US"));
    assert!(!can_place_at(2, "DE"));
    assert!(!can_place_at(3, "US"));
    stop(nodes).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn call_without_requester_is_abandoned() {
    let nodes = cluster(&["eu", "us"]).await;
    route(&nodes, "US", &["us"], RoutePolicy::NeverLeave).await;
    let abandoned = || {
        nodes[1]
            .gateway
            .abandoned
            .lock()
            .expect("not poisoned")
            .clone()
    };
    // A request to another node, one to the gateway's own node, and one that may be repeated.
    for (asked_of, id, ends) in [
        (0, "SCL_far", true),
        (1, "SCL_near", true),
        (1, "SCL_named", false),
    ] {
        let outbound = nodes[asked_of].outbound.clone();
        let request = OutboundRequest {
            ends_with_asker: ends,
            ..waiting(call(id, "US"))
        };
        let asked = tokio::spawn(async move { outbound.place_call(request).await });
        wait_until_async("it rings", || {
            nodes[1].gateway.calls().contains(&id.to_owned())
        })
        .await;
        asked.abort();
        asked.await.expect_err("it was aborted");
        if ends {
            wait_until_async("it is abandoned", || abandoned().contains(&id.to_owned())).await;
        }
    }
    assert_eq!(abandoned(), ["SCL_far", "SCL_near"]);
    stop(nodes).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn requester_gets_answer_or_failure() {
    let nodes = cluster(&["eu", "us"]).await;
    route(&nodes, "US", &["us"], RoutePolicy::NeverLeave).await;
    let outbound = nodes[0].outbound.clone();
    let asked =
        tokio::spawn(async move { outbound.place_call(waiting(call("SCL_1", "US"))).await });
    wait_until_async("it rings", || counts(&nodes) == [0, 1]).await;
    nodes[1].gateway.answers(Ok(()));
    let answered = asked.await.expect("no panic");
    assert_eq!(
        &*answered.expect("answered").participant.to_string(),
        "PA_1"
    );

    let busy = CallFailed {
        sip_call_id: None,
        custom_fields: "X-Queue:full\n".into(),
        forward_to: None,
        cause: tandem_model::Q850Cause::new(17),
        sip_status: Some(486),
        sip_phrase: "Busy Here".into(),
        reason: ReasonCode::CallerHangup,
    };
    nodes[1].gateway.answers(Err(busy.clone()));
    let failed = nodes[0]
        .outbound
        .place_call(waiting(call("SCL_2", "US")))
        .await;
    assert_eq!(failed, Err(PlaceError::Failed(busy.clone())));
    // The same for a call that the requested node places itself.
    let failed = nodes[1]
        .outbound
        .place_call(waiting(call("SCL_3", "US")))
        .await;
    assert_eq!(failed, Err(PlaceError::Failed(busy)));
    assert_eq!(nodes[1].gateway.calls(), ["SCL_1", "SCL_2", "SCL_3"]);
    stop(nodes).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_gateway_available() {
    let nodes = cluster(&["eu", "us"]).await;
    route(&nodes, "US", &["us", "latam"], RoutePolicy::NeverLeave).await;
    nodes[1].nodes.drain();
    hear(&nodes).await;
    let refused = nodes[0].outbound.place_call(call("SCL_1", "US")).await;
    let Err(PlaceError::Unplaced(refused)) = refused else {
        panic!("{refused:?}");
    };
    assert_eq!(refused.reason, ReasonCode::GatewaysDraining);
    let text = "no gateway is available for the call to US: us: 1 draining; latam: none is known";
    assert_eq!(refused.to_string(), text);
    assert_eq!(counts(&nodes), [0, 0]);
    stop(nodes).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lost_or_draining_gateway_is_skipped() {
    let mut nodes = cluster(&["eu", "us", "us", "ap"]).await;
    route(&nodes, "default", &["ap"], RoutePolicy::FallBack).await;
    route(&nodes, "US", &["us"], RoutePolicy::FallBack).await;
    // Node 1 has not noticed either yet.
    nodes[1].vanish();
    nodes[2].nodes.drain();
    let placed = nodes[0].outbound.place_call(call("SCL_1", "US")).await;
    placed.expect("placed");
    assert_eq!(counts(&nodes), [0, 0, 0, 1]);

    route(&nodes, "US", &["us"], RoutePolicy::NeverLeave).await;
    let refused = nodes[0].outbound.place_call(call("SCL_2", "US")).await;
    let Err(PlaceError::Unplaced(refused)) = refused else {
        panic!("{refused:?}");
    };
    assert!(refused.text.contains("1 draining"), "{refused}");
    assert_eq!(counts(&nodes), [0, 0, 0, 1]);
    let went = [CallPlaced::FellBack, CallPlaced::Nowhere];
    assert_eq!(nodes[0].placed.all(), went);
    stop(nodes).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn gateway_lost_after_go_is_not_replaced() {
    let mut nodes = cluster(&["eu", "us", "ap"]).await;
    route(&nodes, "US", &["us", "ap"], RoutePolicy::NeverLeave).await;
    nodes[1].gateway.is_stuck.store(true, Ordering::Relaxed);
    let outbound = nodes[0].outbound.clone();
    let asked = tokio::spawn(async move { outbound.place_call(call("SCL_1", "US")).await });
    wait_until_async("the gateway received the order to place the call", || {
        counts(&nodes) == [0, 1, 0]
    })
    .await;
    nodes[1].vanish();
    let outcome = asked.await.expect("no panic");
    assert_eq!(outcome, Err(PlaceError::Unknown { node: 2 }));
    assert_eq!(counts(&nodes), [0, 1, 0]);
    stop(nodes).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn repeated_request_places_one_call() {
    let nodes = cluster(&["eu", "us", "us"]).await;
    route(&nodes, "US", &["us"], RoutePolicy::NeverLeave).await;
    let named = |id, country| OutboundRequest {
        ends_with_asker: false,
        ..call(id, country)
    };
    let repeat = || OutboundRequest {
        may_be_repeat: true,
        ..named("SCL_1", "US")
    };
    for node in [0, 0, 1, 2] {
        let placed = nodes[node].outbound.place_call(repeat()).await;
        placed.expect("placed");
    }
    assert_eq!(counts(&nodes).iter().sum::<usize>(), 1);

    // Simultaneous requests at one gateway also place one call.
    let both = futures::future::join_all(
        (0..8).map(|_| nodes[1].outbound.place_call(named("SCL_2", "JP"))),
    );
    for placed in both.await {
        placed.expect("placed");
    }
    let twice = nodes[1]
        .gateway
        .calls()
        .iter()
        .filter(|id| *id == "SCL_2")
        .count();
    assert_eq!(twice, 1);
    stop(nodes).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn request_without_go_places_no_call() {
    let nodes = cluster(&["eu", "us"]).await;
    let url = format!("http://{}", nodes[1].own.address);
    let mut client = CallsClient::connect(url).await.expect("reached");
    let request = wire::PlaceRequest {
        call_id: "SCL_1".to_owned(),
        trunk: tandem_consensus::encode_trunk(&call("SCL_1", "US").dial.trunk),
        room: "meeting".to_owned(),
        ..wire::PlaceRequest::default()
    };
    let word = wire::PlaceWord {
        word: Some(wire::place_word::Word::Request(request)),
    };
    let (say, words) = tokio::sync::mpsc::channel(2);
    say.send(word).await.expect("open");
    let words = tokio_stream::wrappers::ReceiverStream::new(words);
    let mut heard = client.place(words).await.expect("asked").into_inner();
    let ready = heard.next().await.expect("a word").expect("no error");
    assert!(matches!(
        ready.word,
        Some(wire::placed_word::Word::Ready(_))
    ));
    drop(say);
    // Once the gateway closes its side, it has seen the end of the stream.
    assert!(heard.next().await.is_none());
    assert_eq!(counts(&nodes), [0, 0]);
    let asked = wire::HasPlacedRequest {
        call_id: "SCL_1".to_owned(),
    };
    let has_placed = client.has_placed(asked).await.expect("answered");
    assert!(!has_placed.into_inner().has_placed);
    stop(nodes).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_gateway_refuses_calls() {
    let nodes = cluster(&["eu", "us"]).await;
    route(&nodes, "US", &["us"], RoutePolicy::NeverLeave).await;
    let facts = tandem_membership::nodes::NodeInfo {
        most_calls: 0,
        ..nodes[1].nodes.heartbeat().facts
    };
    // Node 1 has no heartbeat with the new limit, so the gateway itself refuses.
    nodes[1].nodes.introduce(facts);
    let refused = nodes[0].outbound.place_call(call("SCL_1", "US")).await;
    let Err(PlaceError::Unplaced(refused)) = refused else {
        panic!("{refused:?}");
    };
    assert_eq!(refused.reason, ReasonCode::GatewaysFull);
    assert_eq!(counts(&nodes), [0, 0]);
    stop(nodes).await;
}
