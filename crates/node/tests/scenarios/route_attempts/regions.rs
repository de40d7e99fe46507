//! Each attempt leaves from the region of its own trunk.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::{Message, Method};
use tandem_test_kit::{Phone, RtpPeer, SipSocket, response, talk, until, wait_until};

use super::{ADMIN, NUMBER, attempts, call, extend, set_in_order, trunk};
use crate::cluster::{Cluster, accept, create_rule_everywhere, placement};
use crate::support::post;
use crate::toll_fraud::CREATE;

/// The nodes. Requests go to the first, which has no carrier.
const EU: usize = 0;
const AP: usize = 1;
const US: usize = 2;

/// A set of a carrier in Japan, and a backup in the US.
struct Carriers {
    cluster: Cluster,
    tokyo: SipSocket,
    backup: SipSocket,
    trunks: [String; 2],
    set: String,
}

impl Carriers {
    fn start(policy: &str, sections: &str) -> Self {
        let cluster = Cluster::start_with_sections(sections.to_owned());
        let (tokyo, backup) = (SipSocket::localhost(), SipSocket::localhost());
        let trunks = [(&tokyo, "JP"), (&backup, "US")].map(|(carrier, country)| {
            trunk(
                cluster.http(EU),
                carrier.address(),
                &json!({"destination_country": country}),
            )
        });
        let set = set_in_order(cluster.http(EU), &trunks, &json!("30s"));
        for (country, node, policy) in [("JP", AP, policy), ("US", US, "fall_back")] {
            let route = json!({"country": country, "regions": [format!("region-{node}")], "policy": policy});
            cluster.ask(EU, "tandem.admin.v1.Admin/SetCountryRoute", &route);
        }
        cluster.wait_for_changes_of(EU);
        for asked in 0..3 {
            for (country, node) in [("JP", AP), ("US", US)] {
                until("the gateways are known", || {
                    placement(&cluster, asked, country)?
                        .0
                        .filter(|id| *id == node as u64 + 1)
                });
            }
        }
        Self {
            cluster,
            tokyo,
            backup,
            trunks,
            set,
        }
    }

    fn place(&self, fields: &Value) -> (u16, Value) {
        let mut request = call(&self.set, NUMBER);
        extend(&mut request, fields);
        post(self.cluster.http(EU), CREATE, &request).expect("it answers")
    }

    /// Returns the sender of the INVITE that Tokyo has refused.
    fn fail_in_tokyo(&self) -> IpAddr {
        fail(&self.tokyo)
    }

    /// Answers at the backup, and returns the callee's end of the audio.
    fn answer_at_backup(&self) -> RtpPeer {
        let (invite, sender) = expect(&self.backup, Method::Invite);
        assert_eq!(sender.ip(), self.cluster.ip(US));
        let callee = RtpPeer::bind(self.backup.address().ip(), Codec::Pcmu, 1000.0);
        let contact = format!("<sip:{}>", self.backup.address());
        let answer = accept(&invite, callee.address().port()).replace("<sip:127.0.0.1>", &contact);
        self.backup.send(answer, sender);
        expect(&self.backup, Method::Ack);
        callee
    }

    fn outbound_calls(&self, which: &str) -> Vec<Value> {
        let request = json!({"which": which, "direction": "outbound"});
        let listed = self
            .cluster
            .ask(EU, "tandem.admin.v1.Admin/ListCalls", &request);
        listed["calls"].as_array().cloned().unwrap_or_default()
    }

    fn only_record(&self) -> Value {
        until("one call has ended", || {
            let [record] = &self.outbound_calls("ended")[..] else {
                return None;
            };
            self.outbound_calls("live")
                .is_empty()
                .then(|| record.clone())
        })
    }

    fn caller(&self, rule: &Value) -> Phone {
        create_rule_everywhere(&self.cluster, rule);
        Phone::new(
            self.cluster.sip(EU),
            "+15105550100",
            "100",
            Codec::Pcmu,
            440.0,
        )
    }
}

fn expect(carrier: &SipSocket, method: Method<'_>) -> (Message, SocketAddr) {
    carrier.expect_with_sender("a request", |message| {
        message.is_request() && message.method() == method
    })
}

fn fail(carrier: &SipSocket) -> IpAddr {
    let (invite, sender) = expect(carrier, Method::Invite);
    carrier.send(
        response(&invite, "503 Service Unavailable", ";tag=t", ""),
        sender,
    );
    expect(carrier, Method::Ack);
    sender.ip()
}

fn hears(caller: &mut Phone, callee: &mut RtpPeer) {
    until("the callee hears the caller", || {
        talk(&mut [&mut *caller], Duration::from_millis(300));
        callee.listen();
        callee.keep_last_heard(1_600);
        (callee.heard().len() >= 1_600 && callee.louder(440.0, 1000.0) >= 20.0).then_some(())
    });
}

#[test]
fn backup_rings_from_its_own_region() {
    let carriers = Carriers::start(
        "fall_back",
        "[api.key_limits.devkey]\ncalls_per_day = 1\nconcurrent_calls = 1\n",
    );
    let cluster = &carriers.cluster;
    let mut caller = carriers.caller(&crate::direct("meeting", ""));
    caller.call();
    let (mut callee, (status, placed)) = std::thread::scope(|scope| {
        let placed = scope.spawn(|| {
            carriers.place(&json!({"wait_until_answered": true, "participant_identity": "callee"}))
        });
        assert_eq!(carriers.fail_in_tokyo(), cluster.ip(AP));
        (
            carriers.answer_at_backup(),
            placed.join().expect("no panic"),
        )
    });
    assert_eq!(status, 200, "{placed}");
    hears(&mut caller, &mut callee);

    let room = json!({"room": "meeting", "identity": "callee"});
    let listed = cluster.ask(
        EU,
        "livekit.RoomService/ListParticipants",
        &json!({"room": "meeting"}),
    );
    assert_eq!(
        listed["participants"].as_array().map(Vec::len),
        Some(2),
        "{listed}"
    );
    let participant = cluster.ask(EU, "livekit.RoomService/GetParticipant", &room);
    assert_eq!(
        participant["attributes"]["sip.callID"],
        placed["sip_call_id"]
    );
    assert_eq!(participant["sid"], placed["participant_id"]);
    cluster.ask(EU, "livekit.RoomService/RemoveParticipant", &room);
    expect(&carriers.backup, Method::Bye);

    let record = carriers.only_record();
    let [tokyo, backup] = &carriers.trunks;
    assert_eq!(attempts(&record), json!([[tokyo, 503], [backup, 200]]));
    assert_eq!(record["call_id"], placed["sip_call_id"]);
    until("the call counts once", || {
        let stats = post(
            cluster.http(EU),
            &format!("{ADMIN}/GetCallStats"),
            &json!({"direction": "outbound"}),
        )
        .ok()?;
        (stats.1["total"]["stats"]["attempts"] == "1").then_some(())
    });
}

#[test]
fn callee_stays_one_participant_through_three_gateways() {
    let carriers = Carriers::start("fall_back", "");
    let cluster = &carriers.cluster;
    let osaka = SipSocket::localhost();
    let third = trunk(
        cluster.http(EU),
        osaka.address(),
        &json!({"destination_country": "JP"}),
    );
    let trunks = [&carriers.trunks[..], std::slice::from_ref(&third)].concat();
    let set = set_in_order(cluster.http(EU), &trunks, &json!("30s"));
    cluster.wait_for_changes_of(EU);
    let (_, placed) =
        carriers.place(&json!({"sip_trunk_id": set, "participant_identity": "callee"}));
    let mut callee = json!({"room": "meeting", "identity": "callee"});
    extend(
        &mut callee,
        &json!({"metadata": "lead", "attributes": {"crm": "42"}}),
    );
    cluster.ask(EU, "livekit.RoomService/UpdateParticipant", &callee);
    carriers.fail_in_tokyo();
    assert_eq!(fail(&carriers.backup), cluster.ip(US));
    let (invite, sender) = expect(&osaka, Method::Invite);
    assert_eq!(sender.ip(), cluster.ip(AP));
    osaka.send(accept(&invite, 9), sender);

    let participant = until("the callee has answered", || {
        let listed = cluster.ask(
            EU,
            "livekit.RoomService/ListParticipants",
            &json!({"room": "meeting"}),
        );
        let [only] = &listed["participants"].as_array()?[..] else {
            panic!("{listed}")
        };
        (only["attributes"]["sip.callStatus"] == "active").then(|| only.clone())
    });
    assert_eq!(participant["sid"], placed["participant_id"]);
    assert_eq!(participant["metadata"], "lead");
    assert_eq!(participant["attributes"]["crm"], "42");
    assert_eq!(participant["attributes"]["sip.trunkID"], third);
}

#[test]
fn callee_that_is_removed_on_its_way_ends_once() {
    let carriers = Carriers::start("fall_back", "");
    let cluster = &carriers.cluster;
    let callee = json!({"room": "meeting", "identity": "callee"});
    carriers.place(&json!({"participant_identity": "callee"}));
    // The backup's gateway gets the call only after its callee is removed.
    cluster.signal(US, "STOP");
    carriers.fail_in_tokyo();
    let remove = "/twirp/livekit.RoomService/RemoveParticipant";
    let (status, answer) = post(cluster.http(AP), remove, &callee).expect("it answers");
    // The stopped gateway may be the call's standby. A repeated request would find no participant.
    let is_uncopied = answer.to_string().contains("has not reached its standby");
    assert!(status == 200 || is_uncopied, "{answer}");
    cluster.signal(US, "CONT");
    assert_eq!(carriers.only_record()["reason"], "removed");
    assert!(carriers.backup.try_receive_datagram().is_none());
}

#[test]
fn first_gateway_explains_the_last_attempt_after_a_take_over() {
    let mut carriers = Carriers::start("fall_back", "");
    // The call cannot be taken over anywhere else.
    carriers.cluster.tandem(EU, &["cluster", "drain", "1"]);
    let (_, placed) = post(
        carriers.cluster.http(AP),
        CREATE,
        &call(&carriers.set, NUMBER),
    )
    .expect("it answers");
    carriers.fail_in_tokyo();
    let callee = carriers.answer_at_backup();
    let id = placed["sip_call_id"].as_str().expect("an id");
    wait_until("the first gateway is the standby", || {
        carriers
            .cluster
            .tandem(US, &["call", "show", id])
            .contains("held by standby 2")
    });
    carriers.cluster.kill(US);
    let (invite, sender) = carriers
        .backup
        .expect_with_sender("a re-INVITE", |message| {
            message.is_request()
                && message.method() == Method::Invite
                && message.to().is_ok_and(|to| to.tag().is_some())
        });
    assert_eq!(sender.ip(), carriers.cluster.ip(AP));
    carriers.backup.send(
        accept(&invite, callee.address().port()).replace(";tag=p;tag=p", ";tag=p"),
        sender,
    );

    let request = json!({"call_id": placed["sip_call_id"]});
    let explained = carriers
        .cluster
        .ask(AP, "tandem.admin.v1.Admin/Explain", &request);
    let cause = explained["cause"].as_str().expect("a cause");
    assert!(
        cause.contains(&carriers.trunks[1]) && !cause.contains("answer was 503"),
        "{cause}"
    );
}

#[test]
fn forwarded_call_reaches_the_backup() {
    let carriers = Carriers::start("fall_back", "");
    let attributes = json!({"tandem.route.forward": format!("number:{NUMBER}"), "tandem.route.trunk": carriers.set});
    let rule = json!({"rule": {"dispatch_rule_individual": {}}, "attributes": attributes});
    let mut caller = carriers.caller(&json!({"dispatch_rule": rule}));
    caller.invite(1, "");
    assert_eq!(carriers.fail_in_tokyo(), carriers.cluster.ip(AP));
    let mut callee = carriers.answer_at_backup();
    caller.answered(1);
    hears(&mut caller, &mut callee);
    caller.bye();
    expect(&carriers.backup, Method::Bye);
    assert_eq!(carriers.only_record()["trunk_id"], carriers.trunks[1]);
}

#[test]
fn caller_who_gives_up_cancels_the_backup() {
    let carriers = Carriers::start("fall_back", "");
    let attributes = json!({"tandem.route.forward": format!("number:{NUMBER}"), "tandem.route.trunk": carriers.set});
    let rule = json!({"rule": {"dispatch_rule_individual": {}}, "attributes": attributes});
    let caller = carriers.caller(&json!({"dispatch_rule": rule}));
    caller.invite(1, "");
    carriers.fail_in_tokyo();
    let (invite, sender) = expect(&carriers.backup, Method::Invite);
    carriers
        .backup
        .send(response(&invite, "180 Ringing", ";tag=b", ""), sender);
    caller.cancel(1);
    expect(&carriers.backup, Method::Cancel);
}

#[test]
fn dead_region_gives_way_to_the_backup() {
    let mut carriers = Carriers::start("fall_back", "");
    carriers.cluster.kill(AP);
    let (status, placed) = carriers.place(&Value::Null);
    assert_eq!(status, 200, "{placed}");
    carriers.answer_at_backup();
    assert!(carriers.tokyo.try_receive_datagram().is_none());
}

#[test]
fn never_leave_keeps_the_call_from_the_backups_region() {
    let mut carriers = Carriers::start("never_leave", "");
    carriers.place(&Value::Null);
    assert_eq!(carriers.fail_in_tokyo(), carriers.cluster.ip(AP));
    let record = carriers.only_record();
    assert_eq!(attempts(&record), json!([[carriers.trunks[0], 503]]));

    carriers.cluster.kill(AP);
    let (status, error) = carriers.place(&Value::Null);
    assert_eq!(status, 503, "{error}");
    assert!(carriers.backup.try_receive_datagram().is_none());
    assert!(carriers.tokyo.try_receive_datagram().is_none());
}
