//! Transfers that are under way when their gateway fails.

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Method;
use tandem_test_kit::{Phone, until};

use crate::direct;
use crate::failover::expect_copies;
use crate::hostile::ended;
use crate::receiver::Receiver;
use crate::support::{Node, post_without_reading, twirp_write};

/// A node with one call, which survives a crash in the node's folder.
struct Site {
    node: Node,
    phone: Phone,
    receiver: Receiver,
    data: tempfile::TempDir,
}

impl Site {
    fn start(prepare: impl FnOnce(&Node)) -> Self {
        let data = tempfile::tempdir().expect("a folder");
        let receiver = Receiver::start();
        let node = start_node(&data, &receiver);
        node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
        prepare(&node);
        let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
        phone.call();
        expect_copies(node.http, "owner", 1);
        Self {
            node,
            phone,
            receiver,
            data,
        }
    }

    /// Kills the node, and starts it again.
    fn crash(self) -> Self {
        // UpdateParticipant succeeds only when the copy has the present state.
        let change = json!({"room": "meeting", "identity": "sip_anna", "name": "copied"});
        let path = "/twirp/livekit.RoomService/UpdateParticipant";
        twirp_write(self.node.http, path, &change);
        drop(self.node);
        Self {
            node: start_node(&self.data, &self.receiver),
            ..self
        }
    }

    /// The status of the only transfer in the record of the ended call, and the webhooks about it.
    fn result(&self) -> (Value, Vec<String>) {
        let mut events = Vec::new();
        loop {
            let event = self.receiver.next();
            match event["event"].as_str().expect("a name") {
                "call_ended" if event["call"]["direction"] == "inbound" => break,
                name if name.starts_with("call_transfer") => events.push(name.to_owned()),
                _ => {}
            }
        }
        let record = until("the record is stored", || {
            let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
            let (_, answer) = self.node.post(path, &json!({"which": "ended"}));
            let mut calls = answer["calls"].as_array()?.iter();
            calls.find(|call| call["to"] == "100").cloned()
        });
        assert!(record["transfers"][1].is_null(), "{record}");
        (record["transfers"][0]["status"].clone(), events)
    }

    fn accept_bye(&self) {
        let bye = self
            .phone
            .expect("BYE", |message| message.method() == Method::Bye);
        self.phone.answer_ok(&bye);
    }
}

fn start_node(data: &tempfile::TempDir, receiver: &Receiver) -> Node {
    let options = ["--answer", "at-once", "--webhook-url", &receiver.url()];
    Node::start(data.path(), &options)
}

/// A site whose phone has accepted a REFER, and has reported that the target rings before the node crashed.
fn crash_while_target_rings() -> Site {
    let site = Site::start(|_| {});
    let request = json!({"room_name": "meeting", "participant_identity": "sip_anna",
        "transfer_to": "sip:boss@example.test"});
    let path = "/twirp/livekit.SIP/TransferSIPParticipant";
    let _requester = post_without_reading(site.node.http, path, &request);
    site.phone.answer_refer("202 Accepted");
    site.phone.notify(2, 180);
    site.phone.expect_status(200);
    site.crash()
}

#[test]
fn transfer_succeeds_after_a_crash() {
    let mut site = crash_while_target_rings();
    site.phone.follow_reinvite();
    site.phone.notify(3, 200);
    site.accept_bye();
    assert_eq!(site.result(), (json!(200), vec!["call_transferred".into()]));
    assert_eq!(ended(&site.node, 1)["reason"], "transferred");
}

#[test]
fn transfer_fails_after_a_crash() {
    let mut site = crash_while_target_rings();
    site.phone.follow_reinvite();
    site.phone.notify(3, 486);
    site.phone.bye();
    assert_eq!(
        site.result(),
        (json!(486), vec!["call_transfer_failed".into()])
    );
}

#[test]
fn transfer_of_a_caller_who_has_left_during_the_outage_has_failed() {
    let mut site = crash_while_target_rings();
    site.phone.refuse_reinvite("481 Call Does Not Exist");
    assert_eq!(
        site.result(),
        (json!(487), vec!["call_transfer_failed".into()])
    );
}

#[test]
fn referrer_learns_that_its_target_was_lost_in_a_crash() {
    let target = tandem_test_kit::SipSocket::localhost();
    let site = Site::start(|node| {
        let trunk = json!({"trunk": {"address": target.address(), "numbers": ["+4930111"]}});
        let outbound = node.sip_api("CreateSIPOutboundTrunk", &trunk);
        let inbound = json!({"trunk": {"allowed_addresses": ["127.0.0.1"],
            "refer_trunk_id": outbound["sip_trunk_id"]}});
        node.sip_api("CreateSIPInboundTrunk", &inbound);
    });
    site.phone.refer(2, "tel:+4930333");
    target.expect("INVITE", |message| message.method() == Method::Invite);

    let mut site = site.crash();
    site.phone.follow_reinvite();

    let last = site.phone.expect("the last NOTIFY", |message| {
        message.is_request() && message.body().starts_with(b"SIP/2.0 503")
    });
    site.phone.answer_ok(&last);
    site.phone.bye();
    assert_eq!(
        site.result(),
        (json!(503), vec!["call_transfer_failed".into()])
    );
}
