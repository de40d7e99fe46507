//! Two projects with equal names in one cluster, through the loss of a node.

use serde_json::{Value, json};
use tandem_test_kit::{Phone, talk_until, until};

use super::customer::{ADMIN, Customer, ROOMS};
use crate::cluster::Cluster;
use crate::failover::copies;
use crate::receiver::Receiver;

/// The tones of two callers of Ann, and then of two callers of Bob.
const TONES: [f32; 4] = [400.0, 700.0, 1_100.0, 1_700.0];
const NUMBERS: [&str; 2] = ["+15550100", "+15550200"];

/// Each caller hears the other one of its project, and neither of the other project.
fn expect_separate_talks(phones: &mut [Phone]) {
    phones.iter_mut().for_each(Phone::clear_audio);
    talk_until(
        "each hears only its partner",
        &mut Vec::from_iter(phones),
        |phones| {
            phones.iter().enumerate().all(|(index, phone)| {
                let partner = TONES[index ^ 1];
                [index ^ 2, index ^ 3]
                    .iter()
                    .all(|other| phone.louder(partner, TONES[*other]) >= 20.0)
            })
        },
    );
}

/// The events up to the end of both calls.
fn events(receiver: &Receiver) -> Vec<Value> {
    let mut events = Vec::new();
    let mut ended = std::collections::BTreeSet::new();
    while ended.len() < 2 {
        let event = receiver.next();
        if event["event"] == "call_ended" {
            ended.insert(event["call"]["from"].to_string());
        }
        events.push(event);
    }
    events
}

fn answers(customer: &Customer) -> String {
    let reads = [
        "ListCalls",
        "ListHistory",
        "Export",
        "ListAgents",
        "ListWebhookEvents",
        "ListSIPAccount",
    ];
    let mut answers = Vec::from_iter(reads.map(|method| customer.call(ADMIN, method, &json!({}))));
    answers.push(customer.call(ROOMS, "ListRooms", &json!({})));
    answers.extend(customer.participants());
    Value::from(answers).to_string()
}

#[test]
fn equal_names_stay_apart_through_a_failover() {
    let mut cluster = Cluster::start();
    let customers = ["mark-of-ann", "mark-of-bob"]
        .map(|mark| Customer::create(cluster.http(2), mark, &json!({})));
    let receivers = [(); 2].map(|()| Receiver::start());
    let mut phones = Vec::new();
    for (index, customer) in customers.iter().enumerate() {
        customer.furnish(NUMBERS[index], &receivers[index].url());
        for node in 0..2 {
            let there = Customer {
                http: cluster.http(node),
                ..customer.clone()
            };
            until("the node has the rule", || {
                there.call(ADMIN, "Export", &json!({}))["objects"]
                    .get(0)
                    .cloned()
            });
            let mut phone = customer.caller(
                cluster.sip(node),
                &node.to_string(),
                NUMBERS[index],
                TONES[2 * index + node],
            );
            phone.call();
            phones.push(phone);
            until("the room has the caller", || {
                customer.participants().get(node).cloned()
            });
        }
    }
    expect_separate_talks(&mut phones);
    until("all calls have a copy", || {
        let standbys = (0..3).map(|node| copies(cluster.http(node), "standby"));
        standbys.sum::<Option<usize>>().filter(|count| *count == 4)
    });

    cluster.kill(0);
    for moved in [0, 2] {
        phones[moved].follow_reinvite();
    }
    expect_separate_talks(&mut phones);
    let live = customers.each_ref().map(answers);
    phones.iter().for_each(Phone::bye);

    for (index, customer) in customers.iter().enumerate() {
        let events = Value::from(events(&receivers[index])).to_string();
        let other = &customers[1 - index];
        for shown in [&live[index], &events, &answers(customer)] {
            assert!(shown.contains(customer.mark), "{shown}");
            for foreign in [other.mark, NUMBERS[1 - index], &other.project] {
                assert!(!shown.contains(foreign), "{foreign} is in {shown}");
            }
        }
    }
}
