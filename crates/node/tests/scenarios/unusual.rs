//! Callees with unusual behaviour that is legal, or nearly so.

use std::cell::Cell;
use std::net::SocketAddr;

use serde_json::{Value, json};
use tandem_sip_proto::{HeaderName, Message};
use tandem_test_kit::until;

use crate::hostile::{SDP, ScriptedAgent, notices};
use crate::outbound::Testbed;
use crate::trace;
use crate::transfer::transfer;

const WITH_SDP: &str = "Content-Type: application/sdp\r\n";

pub(crate) fn text(message: &Message, name: HeaderName) -> String {
    String::from_utf8_lossy(message.header(name).unwrap_or_default()).into_owned()
}

/// Returns a session description with this media port.
fn at(port: u16) -> String {
    SDP.replace("m=audio 9 ", &format!("m=audio {port} "))
}

/// A call that has reached its callee.
pub(crate) struct OutboundCall<'a> {
    pub(crate) callee: &'a ScriptedAgent,
    pub(crate) invite: (Message, SocketAddr),
    number: Cell<u32>,
}

impl<'a> OutboundCall<'a> {
    /// Places a call without waiting for the answer.
    fn new(testbed: &Testbed, callee: &'a ScriptedAgent) -> Self {
        Self::with(testbed, callee, &json!({}))
    }

    /// The same with further fields in the request.
    pub(crate) fn with(testbed: &Testbed, callee: &'a ScriptedAgent, more: &Value) -> Self {
        let mut fields = more.clone();
        fields["wait_until_answered"] = json!(false);
        let (status, info) = testbed.call(callee.address, &fields);
        assert_eq!(status, 200, "{info}");
        Self {
            callee,
            invite: callee.expect("INVITE"),
            number: Cell::new(0),
        }
    }

    /// The same, answered with this tag.
    fn answered(testbed: &Testbed, callee: &'a ScriptedAgent, tag: &str) -> Self {
        let call = Self::new(testbed, callee);
        call.answer(200, tag, SDP);
        callee.expect("ACK");
        testbed.await_status("active");
        call
    }

    pub(crate) fn answer(&self, status: u16, tag: &str, body: &str) {
        self.callee.answer(&self.invite, status, tag, body);
    }

    /// Sends a request in the dialog with this tag.
    fn send(&self, method: &str, tag: &str, lines: &str, body: &str) {
        self.number.set(self.number.get() + 1);
        let (invite, node) = &self.invite;
        let (own, number) = (self.callee.address, self.number.get());
        let [from, to, call_id] =
            [HeaderName::To, HeaderName::From, HeaderName::CallId].map(|name| text(invite, name));
        let uri = text(invite, HeaderName::Contact);
        let uri = uri.trim_matches(['<', '>']);
        let request = format!(
            "{method} {uri} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{call_id}{tag}{number};rport\r\n\
             Max-Forwards: 70\r\nFrom: {from};tag={tag}\r\nTo: {to}\r\nCall-ID: {call_id}\r\n\
             CSeq: {number} {method}\r\nContact: <sip:callee@{own}>\r\n{lines}Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        self.callee.socket.send(request, *node);
    }

    /// Sends a request, and waits for the response with this status.
    fn exchange(&self, method: &str, tag: &str, lines: &str, body: &str, status: u16) -> Message {
        self.send(method, tag, lines, body);
        self.callee.expect_status(status)
    }

    /// Removes the callee, and expects a BYE in the dialog with this tag.
    fn assert_hung_up(&self, testbed: &Testbed, tag: &str) {
        testbed.remove_callee();
        let bye = self.callee.expect("BYE");
        assert!(text(&bye.0, HeaderName::To).ends_with(&format!(";tag={tag}")));
        self.callee.answer(&bye, 200, "", "");
    }
}

fn ladder(testbed: &Testbed, record: &Value) -> String {
    let id = record["call_id"].as_str().expect("an id");
    trace::ladder(&testbed.node, id)
}

#[test]
#[ignore = "needs SIPp"]
fn forked_call_with_one_answer() {
    let testbed = Testbed::new();
    let callee = ScriptedAgent::new();
    let call = OutboundCall::new(&testbed, &callee);
    call.answer(180, "a", "");
    call.answer(183, "b", &at(4001));
    call.answer(183, "b", "");
    call.answer(180, "c", "");
    testbed.await_status("ringing");
    call.answer(200, "c", &at(4003));
    // Sent twice, as if the ACK had been slow.
    call.answer(200, "c", &at(4003));
    for _ in 0..2 {
        let ack = callee.expect("ACK").0;
        assert!(text(&ack, HeaderName::To).ends_with(";tag=c"));
    }
    let participant = testbed.await_status("active");
    assert_eq!(participant["attributes"]["sip.callTag"], "c");
    call.assert_hung_up(&testbed, "c");
    let record = testbed.ended();
    assert_eq!(record["reason"], "removed", "{record}");
    assert!(notices(&record).is_empty(), "{record}");
    let ladder = ladder(&testbed, &record);
    let (early, answered) = (ladder.find("127.0.0.1:4001"), ladder.find("127.0.0.1:4003"));
    assert!(early.is_some() && early < answered, "{ladder}");
}

#[test]
#[ignore = "needs SIPp"]
fn update_before_answer() {
    let testbed = Testbed::new();
    let callee = ScriptedAgent::new();
    // Either the branch with the updates answers and repeats its first description, or another branch answers.
    for (number, (answers, media)) in [("a", 4002), ("b", 4003)].into_iter().enumerate() {
        let call = OutboundCall::new(&testbed, &callee);
        call.answer(180, "a", "");
        // The node's offer has no answer yet.
        let refused = call.exchange("UPDATE", "a", WITH_SDP, &at(4009), 491);
        assert!(crate::reason(&refused).contains("request-pending"));
        call.exchange("UPDATE", "a", "", "", 200);
        let contact = format!("Contact: <sip:callee@{}>\r\n", callee.address);
        let reliable = format!("{contact}Require: 100rel\r\nRSeq: 1\r\n");
        callee.answer_with(&call.invite, 183, "a", (&reliable, &at(4001)));
        let prack = callee.expect("PRACK");
        callee.answer(&prack, 200, "", "");
        let updated = call.exchange("UPDATE", "a", WITH_SDP, &at(4002), 200);
        assert!(String::from_utf8_lossy(updated.body()).contains("m=audio "));
        let refused = call.exchange("INVITE", "a", WITH_SDP, &at(4009), 491);
        assert!(crate::reason(&refused).contains("request-pending"));
        call.send("ACK", "a", "", "");
        call.answer(200, answers, &at(if answers == "a" { 4001 } else { media }));
        callee.expect("ACK");
        testbed.await_status("active");
        call.assert_hung_up(&testbed, answers);
        let record = testbed.latest(number + 1);
        assert_eq!(record["reason"], "removed", "{record}");
        let ladder = ladder(&testbed, &record);
        let agreed = ladder.lines().rfind(|line| line.contains(" · RTP PCMU"));
        let wanted = format!("127.0.0.1:{media}");
        assert!(
            agreed.is_some_and(|line| line.contains(&wanted)),
            "{ladder}"
        );
    }
}

#[test]
#[ignore = "needs SIPp"]
fn answer_crosses_cancel() {
    let testbed = Testbed::new();
    let callee = ScriptedAgent::new();
    let call = OutboundCall::new(&testbed, &callee);
    call.answer(180, "a", "");
    testbed.await_status("ringing");
    let path = "/twirp/livekit.RoomService/DeleteRoom";
    let (status, _) = testbed.node.post(path, &json!({"room": "meeting"}));
    assert_eq!(status, 200);
    let cancel = callee.expect("CANCEL");
    call.answer(200, "a", SDP);
    callee.answer(&cancel, 200, "a", "");
    callee.expect("ACK");
    let bye = callee.expect("BYE");
    assert!(crate::reason(&bye.0).contains("unwanted-answer"));
    callee.answer(&bye, 200, "", "");
    let record = until("the notice is recorded", || {
        let record = testbed.ended();
        (notices(&record) == ["unwanted-answer"]).then_some(record)
    });
    assert_eq!(record["reason"], "room-deleted", "{record}");
}

#[test]
#[ignore = "needs SIPp"]
fn loose_and_strict_routes() {
    let testbed = Testbed::new();
    let callee = ScriptedAgent::new();
    let own = callee.address;
    let far = "<sip:far.example.test;lr>";
    let target = format!("sip:callee@{own};ob;gr=x%3By;transport=udp");
    let contact = format!("Contact: \"C, D\" <{target}>;expires=60;+sip.instance=\"<urn:x>\"\r\n");
    for (number, (near, uri, routes)) in [
        (
            format!("<sip:{own};lr>"),
            target.clone(),
            vec![format!("<sip:{own};lr>"), far.to_owned()],
        ),
        (
            format!("<sip:p@{own};x>"),
            format!("sip:p@{own};x"),
            vec![far.to_owned(), format!("<{target}>")],
        ),
    ]
    .into_iter()
    .enumerate()
    {
        let call = OutboundCall::new(&testbed, &callee);
        let lines = format!("{contact}Record-Route: {far}, {near}\r\n");
        callee.answer_with(&call.invite, 200, "a", (&lines, SDP));
        let ack = callee.expect("ACK").0;
        testbed.await_status("active");
        testbed.remove_callee();
        let bye = callee.expect("BYE");
        for request in [&ack, &bye.0] {
            assert_eq!(String::from_utf8_lossy(request.request_uri()), uri);
            let taken = request.list(HeaderName::Route);
            let taken: Vec<_> = taken.map(String::from_utf8_lossy).collect();
            assert_eq!(taken, routes);
        }
        callee.answer(&bye, 200, "", "");
        assert_eq!(testbed.latest(number + 1)["reason"], "removed");
    }
}

#[test]
#[ignore = "needs SIPp"]
fn compact_and_lowercase_headers() {
    let testbed = Testbed::new();
    let callee = ScriptedAgent::new();
    let call = OutboundCall::new(&testbed, &callee);
    let (invite, node) = &call.invite;
    let value = |name| text(invite, name);
    let answer = format!(
        "SIP/2.0 200 ok\r\nv: {}\r\nf : {}\r\nT: {};tag=a\r\ni:{}\r\ncseq:\r\n {}\r\nM: sip:callee@{}\r\n\
         c: Application/SDP\r\nl: {}\r\n\r\n{SDP}",
        value(HeaderName::Via),
        value(HeaderName::From),
        value(HeaderName::To),
        value(HeaderName::CallId),
        value(HeaderName::CSeq),
        callee.address,
        SDP.len()
    );
    callee.socket.send(answer, *node);
    callee.expect("ACK");
    testbed.await_status("active");
    // The callee's offer crosses the node's BYE.
    testbed.remove_callee();
    let bye = callee.expect("BYE");
    let late = call.exchange("INVITE", "a", WITH_SDP, SDP, 481);
    assert!(crate::reason(&late).contains("no-dialog"));
    call.send("ACK", "a", "", "");
    callee.answer(&bye, 200, "", "");
    assert_eq!(testbed.ended()["reason"], "removed");
}

#[test]
#[ignore = "needs SIPp"]
fn latin1_headers_returned_unchanged() {
    let testbed = Testbed::new();
    let callee = ScriptedAgent::new();
    let call = OutboundCall::new(&testbed, &callee);
    let (invite, node) = &call.invite;
    let value = |name| text(invite, name);
    // The session description is one part of the body, next to ISUP; all text is in ISO-8859-1.
    let body = format!(
        "--x\r\nContent-Type: application/isup\r\n\r\n\u{1}\r\n\
         --x\r\nContent-Type: application/sdp\r\n\r\n{SDP}\r\n--x--\r\n"
    );
    let (own, route) = (callee.address, format!("<sip:Tür@{};lr>", callee.address));
    let answer = format!(
        "SIP/2.0 200 OK\r\nVia: {}\r\nFrom: {}\r\nTo: {};tag=ö\r\nCall-ID: {}\r\nCSeq: {}\r\n\
         Record-Route: {route}\r\nContact: <sip:Büro@{own}>\r\nContent-Type: multipart/mixed;boundary=x\r\n\
         Content-Length: {}\r\n\r\n{body}",
        value(HeaderName::Via),
        value(HeaderName::From),
        value(HeaderName::To),
        value(HeaderName::CallId),
        value(HeaderName::CSeq),
        body.len()
    );
    let latin = |text: &str| -> Vec<u8> {
        let octets = text.chars().map(u8::try_from);
        octets.collect::<Result<_, _>>().expect("ISO-8859-1")
    };
    callee.socket.send(latin(&answer), *node);
    let ack = callee.expect("ACK").0;
    testbed.await_status("active");
    testbed.remove_callee();
    let bye = callee.expect("BYE");
    for request in [&ack, &bye.0] {
        assert_eq!(request.request_uri(), latin(&format!("sip:Büro@{own}")));
        assert_eq!(request.header(HeaderName::Route), Some(&latin(&route)[..]));
        let tag = request.to().expect("To").tag();
        assert_eq!(tag, Some(&latin("ö")[..]));
    }
    callee.answer(&bye, 200, "", "");
    assert_eq!(testbed.ended()["reason"], "removed");
}

/// A step of a callee that receives a REFER.
#[derive(Clone, Copy, Debug)]
enum Step {
    /// Answers the REFER with this status.
    Answer(u16),
    /// Sends a NOTIFY with this body and this subscription state.
    Notify(&'static str, &'static str),
    /// Hangs up.
    HangUp,
}

/// Steps of the callee, and the expected reason, with the HTTP status of an error.
type Case<'a> = (&'a [Step], Result<&'a str, (u16, &'a str)>);

#[test]
#[ignore = "needs SIPp"]
fn refer_outcomes() {
    use Step::{Answer, HangUp, Notify};
    let testbed = Testbed::new();
    let active = "active;expires=60";
    let over = "Terminated;reason=noresource";
    let trying = "SIP/2.0 100 Trying\r\n";
    let completed = Ok("STR_COMPLETED");
    let unsubscribed = Err((412, "STR_SUBSCRIPTION_TERMINATED"));
    let callee = ScriptedAgent::new();
    let cases: [Case<'_>; 11] = [
        (&[Notify("SIP/2.0 200 OK", over), Answer(202)], completed),
        (&[Answer(200), Notify("sip/2.0 200", active)], completed),
        (
            &[
                Answer(202),
                Notify("", active),
                Notify("SIP/2.0 200 OK\r\nTo: x\r\n", over),
            ],
            completed,
        ),
        (
            &[Answer(202), Notify(trying, active), HangUp],
            Ok("STR_CALL_ENDED"),
        ),
        (&[Answer(202), HangUp], Ok("STR_CALL_ENDED")),
        (
            &[
                Answer(202),
                Notify("SIP/2.0 180 Ringing\r\n", active),
                HangUp,
            ],
            Err((200, "STR_CALL_ENDED")),
        ),
        (&[HangUp], Err((412, ""))),
        (&[Answer(202), Notify(trying, over)], unsubscribed),
        (&[Answer(202), Notify("", over)], unsubscribed),
        (
            &[Answer(202), Notify("SIP/2.0 503 No\r\n", over)],
            Err((412, "STR_REJECTED")),
        ),
        (&[Answer(202)], Err((408, "STR_RINGING_TIMEOUT"))),
    ];
    for (number, (steps, wanted)) in cases.into_iter().enumerate() {
        let call = OutboundCall::answered(&testbed, &callee, "a");
        let is_silent = matches!(steps, [Answer(202)]);
        let timeout = if is_silent { "1s" } else { "60s" };
        let (status, answer) = std::thread::scope(|scope| {
            let asking = scope.spawn(|| transfer(&testbed, &json!({"ringing_timeout": timeout})));
            let refer = callee.expect("REFER");
            for one in steps {
                match one {
                    Answer(status) => callee.answer(&refer, *status, "", ""),
                    Notify(body, state) => {
                        let lines = format!(
                            "o: refer\r\nSubscription-State: {state}\r\nc: message/sipfrag\r\n"
                        );
                        call.exchange("NOTIFY", "a", &lines, body, 200);
                    }
                    HangUp => {
                        call.exchange("BYE", "a", "", "", 200);
                    }
                }
            }
            asking.join().expect("it answers")
        });
        let outcome = match status {
            200 if answer["status"] == "STS_TRANSFER_SUCCESSFUL" => {
                Ok(answer["reason"].as_str().unwrap_or_default())
            }
            200 => Err((200, answer["reason"].as_str().unwrap_or_default())),
            status => Err((
                status,
                answer["meta"]["sip_transfer_reason"]
                    .as_str()
                    .unwrap_or_default(),
            )),
        };
        assert_eq!(outcome, wanted, "{steps:?}: {answer}");
        if !matches!(steps, [.., HangUp]) {
            if wanted.is_err() {
                testbed.remove_callee();
            }
            let bye = callee.expect("BYE");
            callee.answer(&bye, 200, "", "");
        }
        testbed.latest(number + 1);
    }
}
