//! DTMF and data by INFO (RFC 6086).

use std::sync::{Arc, Mutex};
use std::time::Duration;

use prost::Message as _;
use serde_json::{Value, json};
use tandem_catalog::Command;
use tandem_model::{
    Attributes, CallId, DispatchRuleSpec, InboundTrunkSpec, InfoTypes, PhoneNumber, ReasonCode,
    Residency, RoomName, Timestamp, TrunkOptions,
};
use tandem_outbound::{Originate as _, SensitiveInputChange};
use tandem_rooms::{
    Client, ClientFeatures, Join, ParticipantKind, ParticipantSink, PeerId, Permissions, Replaces,
    Restrictions, RoomEvent, RoomUpdate, RpcError,
};
use tandem_test_kit::until;
use tandem_wire::livekit_rtc::{DataPacket, data_packet};

use crate::dialogs::bench::{Bench, ScriptedDialog, field, rule};

const JSON: &str = "Content-Type: application/json\r\n";
const TEXT: &str = "Content-Type: text/plain\r\n";
const RELAY: &str = "Content-Type: application/dtmf-relay\r\n";
const PLAIN: &str = "Content-Type: application/dtmf\r\n";

#[test]
fn pin_by_info() {
    let bench = Bench::with_pin("12");
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    for (number, (kind, body)) in (2..).zip([
        (RELAY, "Signal=1\r\nDuration=160\r\n"),
        (PLAIN, "2"),
        (RELAY, "Signal=#"),
    ]) {
        assert_eq!(phone.ask("INFO", number, kind, body).status(), 200);
    }
    assert_eq!(&*bench.participant().identity, "sip_ann");
}

#[test]
fn invalid_info() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    let other = phone.ask("INFO", 2, "Content-Type: text/plain\r\n", "5");
    assert_eq!(other.status(), 415);
    assert_eq!(
        field(&other, "Accept"),
        "application/dtmf-relay, application/dtmf, application/json"
    );
    assert_eq!(phone.ask("INFO", 3, RELAY, "Signal=x").status(), 400);
    assert_eq!(phone.ask("INFO", 4, "", "").status(), 200);
    phone.to_tag = "nobody".to_owned();
    assert_eq!(phone.ask("INFO", 5, PLAIN, "5").status(), 481);
}

/// A participant that keeps the data packets of phones, each with its sender.
#[derive(Default)]
struct Listener(Mutex<Vec<(String, Value)>>);

impl ParticipantSink for Listener {
    fn room_event(&self, _: RoomEvent) {}

    fn room_update(&self, update: &RoomUpdate) {
        if let RoomUpdate::Data(data) = update
            && let Ok(packet) = DataPacket::decode(data.packet.clone())
            && let Some(data_packet::Value::User(user)) = packet.value
            && user.topic.as_deref() == Some("lk.sip.info")
        {
            let payload = serde_json::from_slice(&user.payload).expect("JSON");
            let mut packets = self.0.lock().expect("no panic");
            packets.push((packet.participant_identity, payload));
        }
    }
}

impl Listener {
    fn join(bench: &Bench, identity: &str, may_receive_input: bool) -> Arc<Self> {
        let listener = Arc::new(Self::default());
        let client = Client {
            peer: PeerId(1),
            permissions: Permissions {
                can_receive_call_input: may_receive_input,
                ..Permissions::default()
            },
            auto_subscribe: false,
            features: ClientFeatures::default(),
        };
        let joined = bench.rooms.join(Join {
            room: meeting(),
            identity: identity.into(),
            name: "".into(),
            metadata: "".into(),
            attributes: Attributes::new(),
            kind: ParticipantKind::Standard,
            leg: None,
            client: Some(Box::new(client)),
            room_config: None,
            former_room: None,
            restrictions: Restrictions::default(),
            replaces: Replaces::Nobody,
            residency: Residency::ANYWHERE,
            sink: listener.clone(),
            at: tandem_telemetry::now(),
        });
        joined.expect("the room has space");
        listener
    }

    /// The packets so far. A room on the gateway's node has a packet before its INFO gets 200.
    fn packets(&self) -> Vec<(String, Value)> {
        self.0.lock().expect("no panic").clone()
    }
}

fn meeting() -> RoomName {
    RoomName::try_new("meeting").expect("a name")
}

/// Returns the phone of a call that is in its room.
fn connected(bench: &Bench, lines: &str) -> ScriptedDialog {
    let mut phone = ScriptedDialog::new(bench);
    phone.call(lines);
    bench.participant();
    phone
}

fn send_info(bench: &Bench, payload: &Value) -> Result<String, RpcError> {
    let method = "lk.sip.SendInfo".to_owned();
    let timeout = Duration::from_secs(30);
    let room = meeting();
    bench.block_on(
        bench
            .rooms
            .perform_rpc(&room, "sip_ann", method, payload.to_string(), timeout),
    )
}

#[test]
fn data_reaches_the_room_unless_it_is_sensitive() {
    let bench = Bench::new();
    let phone = connected(&bench, "");
    let call = CallId::try_new(&*bench.participant().attributes["sip.callID"]).expect("an id");
    let agent = Listener::join(&bench, "agent", false);
    let payment = Listener::join(&bench, "payment", true);
    let packet = |body: &str| {
        let payload = json!({"content_type": "application/json", "body": body});
        ("sip_ann".to_owned(), payload)
    };

    assert_eq!(phone.ask("INFO", 2, JSON, r#"{"step":1}"#).status(), 200);
    let start = bench
        .originator
        .change_sensitive_inputs(&call, Some(SensitiveInputChange::Start));
    bench.block_on(start).expect("started");
    assert_eq!(phone.ask("INFO", 3, JSON, "4111").status(), 200);

    assert_eq!(agent.packets(), [packet(r#"{"step":1}"#)]);
    assert_eq!(payment.packets(), [packet(r#"{"step":1}"#), packet("4111")]);
}

#[test]
fn data_is_refused_until_an_agent_has_joined() {
    let bench = Bench::new();
    let phone = connected(&bench, "");
    assert_eq!(phone.ask("INFO", 2, JSON, "{}").status(), 200);

    let requested_at = Timestamp::default();
    bench
        .rooms
        .replace_agents(&meeting(), Some("clerk"), requested_at);
    let refusal = phone.ask("INFO", 3, JSON, "{}");
    assert_eq!(
        (refusal.status(), &*field(&refusal, "Retry-After")),
        (500, "1")
    );

    let agent = Listener::join(&bench, "agent", false);
    assert_eq!(phone.ask("INFO", 4, JSON, "{}").status(), 200);
    assert_eq!(agent.packets().len(), 1);
    phone.ask("BYE", 5, "", "");
    assert!(bench.ended().notices.contains(&ReasonCode::InfoRefused));
}

#[test]
fn data_has_bounds() {
    let bench = Bench::new();
    let phone = connected(&bench, "");
    let agent = Listener::join(&bench, "agent", false);
    assert_eq!(phone.ask("INFO", 2, JSON, &"1".repeat(8_193)).status(), 413);
    assert_eq!(phone.ask("INFO", 3, JSON, "\u{1}").status(), 400);
    assert_eq!(phone.ask("INFO", 4, JSON, &"1".repeat(8_192)).status(), 200);
    let mut numbers = 5..1_000;
    let refusal = numbers
        .by_ref()
        .map(|number| phone.ask("INFO", number, JSON, "{}"))
        .find(|response| response.status() != 200)
        .expect("a limit");
    assert_eq!(
        (refusal.status(), &*field(&refusal, "Retry-After")),
        (500, "1")
    );
    assert_eq!(u32::try_from(agent.packets().len()), Ok(numbers.start - 5));
    assert_eq!(phone.ask("INFO", 1_000, PLAIN, "5").status(), 200);
    phone.ask("BYE", 1_001, "", "");
    assert!(bench.ended().notices.contains(&ReasonCode::InfoRefused));
}

#[test]
fn data_keeps_a_number_hidden_and_waits_for_the_pin() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.user = "+14155550111".to_owned();
    phone.call("Privacy: id\r\n");
    bench.participant();
    assert_eq!(
        phone
            .ask("INFO", 2, JSON, r#"{"ani":"14155550111"}"#)
            .status(),
        403
    );
    assert_eq!(phone.ask("INFO", 3, JSON, r#"{"case":7}"#).status(), 200);

    let bench = Bench::with_pin("12");
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    assert_eq!(phone.ask("INFO", 2, JSON, "{}").status(), 500);
}

#[test]
fn types_of_a_rule_replace_those_of_its_trunk() {
    for (of_rule, statuses) in [
        ("", [200, 415]),
        ("application/json", [415, 200]),
        ("none", [415, 415]),
    ] {
        let bench = Bench::with_rule(DispatchRuleSpec {
            attributes: Attributes::from([("tandem.info.types".into(), of_rule.into())]).into(),
            ..rule()
        });
        let options = TrunkOptions {
            info_types: InfoTypes::try_new("text/plain").ok(),
            ..TrunkOptions::default()
        };
        bench.execute(Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
            numbers: vec![PhoneNumber::new("room")],
            options: options.boxed(),
            ..InboundTrunkSpec::default()
        })));
        let phone = connected(&bench, "");
        let got = [(2, TEXT), (3, JSON)]
            .map(|(number, kind)| phone.ask("INFO", number, kind, "1").status());
        assert_eq!(got, statuses, "{of_rule:?}");
    }
}

#[test]
fn sender_of_data_gets_the_outcome() {
    let bench = Bench::new();
    let phone = connected(&bench, "");
    let outcome = |body: &str, respond: &dyn Fn(&tandem_sip_proto::Message)| {
        let payload = json!({"content_type": "application/json;charset=utf-8", "body": body, "headers": {"Info-Package": "bot"}});
        std::thread::scope(|scope| {
            let sender = scope.spawn(|| send_info(&bench, &payload));
            let info = phone.expect_request("INFO");
            assert_eq!(info.body(), body.as_bytes());
            assert_eq!(
                field(&info, "Content-Type"),
                "application/json;charset=utf-8"
            );
            assert_eq!(field(&info, "Info-Package"), "bot");
            respond(&info);
            sender.join().expect("no panic")
        })
    };

    let accepted = outcome("1", &|info| phone.answer(info, 200, "", ""));
    assert_eq!(accepted.as_deref(), Ok(r#"{"status_code":200}"#));
    let rejected = outcome("2", &|info| phone.answer(info, 415, "", ""));
    assert_eq!(
        rejected.expect_err("rejected").data,
        r#"{"status_code":415}"#
    );
    let ignored = outcome("3", &|_| bench.advance_clock(Duration::from_secs(9)));
    assert!(
        ignored
            .expect_err("ignored")
            .message
            .contains("does not respond")
    );
    let ended = outcome("4", &|_| drop(phone.ask("BYE", 2, "", "")));
    assert!(ended.expect_err("ended").message.contains("has ended"));
}

#[test]
fn wrong_data_is_not_sent() {
    let bench = Bench::new();
    let _phone = connected(&bench, "");
    for (content_type, body, headers, remedy) in [
        ("application/dtmf", "5", json!({}), "info_types"),
        (
            "application/json;\r\nRoute: <sip:evil>",
            "{}",
            json!({}),
            "info_types",
        ),
        ("application/json", "", json!({}), "1 to 8192"),
        (
            "application/json",
            &"1".repeat(8_193),
            json!({}),
            "1 to 8192",
        ),
        (
            "application/json",
            "{}",
            json!({"Route": "<sip:evil>"}),
            "remove it",
        ),
    ] {
        let payload = json!({"content_type": content_type, "body": body, "headers": headers});
        let error = send_info(&bench, &payload).expect_err(remedy);
        assert!(error.message.contains(remedy), "{error}");
    }

    let bench = Bench::ringing();
    let phone = ScriptedDialog::new(&bench);
    phone.send(&phone.request("INVITE", 1, "", crate::dialogs::bench::SDP));
    until("the caller rings", || {
        bench.rooms.list_participants(&meeting()).pop()
    });
    let error = send_info(
        &bench,
        &json!({"content_type": "application/json", "body": "{}"}),
    );
    assert!(
        error
            .expect_err("too early")
            .message
            .contains("not answered")
    );
}
