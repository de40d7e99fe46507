//! The verdict of *explain* equals that of a real call, for random calls, trunks and rules.

use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};

use serde_json::{Value, json};
use tandem_sip_proto::Message;
use tandem_test_kit::{SipSocket, until};

use crate::support::{Node, reserve_rtp_ports};

/// Number of calls; the environment variable can raise it.
const CALLS: usize = 1000;
const MORE_CALLS: &str = "EXPLAINED_CALLS";

/// Number of calls with the same trunks and rules.
const BATCH: usize = 50;

const CALLED: [&str; 6] = ["+1900", "1900", "+1901", "1902", "+4930222", "help"];
const CALLERS: [&str; 5] = ["+1555", "1555", "+1556", "anna", "bert"];
const SOURCES: [&str; 3] = ["127.0.0.1", "127.0.0.2", "127.0.0.3"];
const NETWORKS: [&str; 3] = ["127.0.0.2", "127.0.0.2/31", "10.0.0.0/8"];

struct Random(u64);

impl Random {
    fn roll(&mut self, sides: usize) -> usize {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(self.0 >> 33).unwrap_or(0) % sides
    }

    fn pick<'a>(&mut self, pool: &[&'a str]) -> &'a str {
        pool[self.roll(pool.len())]
    }

    /// Picks none, one, two or all.
    fn some(&mut self, pool: &[&str]) -> Value {
        match self.roll(6) {
            0 | 1 => json!([]),
            2 => json!(pool),
            3 => json!([self.pick(pool), self.pick(pool)]),
            _ => json!([self.pick(pool)]),
        }
    }

    fn trunk(&mut self) -> Value {
        let networks = match self.roll(3) {
            0 => self.some(&NETWORKS),
            _ => json!([]),
        };
        let auth = if self.roll(5) == 0 { "secret" } else { "" };
        json!({"trunk": {
            "name": "t", "numbers": self.some(&CALLED), "allowed_numbers": self.some(&CALLERS),
            "allowed_addresses": networks, "auth_username": auth, "auth_password": auth}})
    }

    fn rule(&mut self, trunks: &[String]) -> Value {
        let pin = ["", "", "1234", "5678"][self.roll(4)];
        let room = self.pick(&["a", "b", "c"]);
        let kind = match self.roll(3) {
            0 => json!({"dispatchRuleDirect": {"roomName": room, "pin": pin}}),
            1 => json!({"dispatchRuleIndividual": {"roomPrefix": room, "pin": pin}}),
            _ => json!({"dispatchRuleCallee": {"roomPrefix": room, "pin": pin}}),
        };
        let count = self.roll(3).min(trunks.len());
        let ids: Vec<_> = (0..count)
            .map(|_| &trunks[self.roll(trunks.len())])
            .collect();
        json!({"dispatch_rule": {
            "name": "r", "rule": kind, "trunk_ids": ids, "numbers": self.some(&CALLED),
            "inbound_numbers": self.some(&CALLERS)}})
    }
}

/// Replaces all trunks and rules by random ones. Those that conflict with others are left out.
fn fill(node: &Node, random: &mut Random) {
    for (list, delete, id) in [
        ("ListSIPInboundTrunk", "DeleteSIPTrunk", "sip_trunk_id"),
        (
            "ListSIPDispatchRule",
            "DeleteSIPDispatchRule",
            "sip_dispatch_rule_id",
        ),
    ] {
        let listed = node.sip_api(list, &json!({}));
        for item in listed["items"].as_array().into_iter().flatten() {
            node.sip_api(delete, &json!({id: item[id]}));
        }
    }
    let make = |method: &str, body: &Value| {
        let (status, made) = node.post(&format!("/twirp/livekit.SIP/{method}"), body);
        (status == 200).then_some(made)
    };
    let trunks: Vec<String> = (0..random.roll(8))
        .filter_map(|_| make("CreateSIPInboundTrunk", &random.trunk()))
        .map(|trunk| trunk["sip_trunk_id"].as_str().expect("an id").to_owned())
        .collect();
    for _ in 0..random.roll(20) {
        make("CreateSIPDispatchRule", &random.rule(&trunks));
    }
}

/// Finds out how a node answers a call: it calls, waits for the final response, and hangs up.
pub(crate) struct CallProbe(SipSocket);

impl CallProbe {
    pub(crate) fn at(source: &str) -> Self {
        let host: IpAddr = source.parse().expect("an address");
        Self(SipSocket::bind(host))
    }

    /// Calls, and returns the final status.
    pub(crate) fn call(&self, node: SocketAddr, from: &str, to: &str, id: &str) -> u16 {
        let own = self.0.address();
        let send = |method: &str, branch: &str, tag: &str, body: &str| {
            let length = body.len();
            let text = format!(
                "{method} sip:{to}@{node} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{id}{branch};rport\r\n\
                 Max-Forwards: 70\r\nFrom: <sip:{from}@{own}>;tag=f\r\nTo: <sip:{to}@{node}>{tag}\r\nCall-ID: {id}\r\n\
                 CSeq: {number} {method}\r\nContact: <sip:{from}@{own}>\r\nContent-Type: application/sdp\r\n\
                 Content-Length: {length}\r\n\r\n{body}",
                number = if method == "BYE" { 2 } else { 1 },
            );
            self.0.send(text, node);
        };
        let sdp = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 9 RTP/AVP 0\r\n";
        send("INVITE", "i", "", sdp);
        let answer = self.final_response(id, b"INVITE");
        let tag = String::from_utf8_lossy(answer.to().expect("To").tag().expect("a tag"));
        let tag = format!(";tag={tag}");
        if answer.status() != 200 {
            send("ACK", "i", &tag, "");
            return answer.status();
        }
        send("ACK", "a", &tag, "");
        send("BYE", "b", &tag, "");
        assert_eq!(self.final_response(id, b"BYE").status(), 200);
        200
    }

    fn final_response(&self, id: &str, method: &[u8]) -> Message {
        self.0.expect("a final response", |message| {
            let cseq = message.header_by_text(b"CSeq").unwrap_or_default();
            let is_own = message.header_by_text(b"Call-ID") == Some(id.as_bytes());
            is_own && cseq.ends_with(method) && message.status() >= 200
        })
    }
}

/// The final status of a call, and its explanation.
type ExplainedCall = (u16, Value);

/// Compares the records of calls with their explanations. A call that was only challenged has no record.
fn compare(
    node: &Node,
    mut explained_calls: HashMap<String, ExplainedCall>,
    verdicts: &mut HashMap<String, usize>,
) {
    let list = |which: &str| {
        // Refused calls fill at most half of a list.
        let ask = json!({"which": which, "limit": 2 * BATCH});
        let (_, list) = node.post("/twirp/tandem.admin.v1.Admin/ListCalls", &ask);
        list["calls"].as_array().expect("a list").clone()
    };
    until("all have ended", || list("live").is_empty().then_some(()));
    for call in list("ended") {
        let Some((status, explained)) =
            explained_calls.remove(call["sip_call_id"].as_str().expect("an id"))
        else {
            continue;
        };
        for field in ["verdict", "trunk_id", "rule_id", "revision"] {
            assert_eq!(
                call[field], explained[field],
                "{field}: {call}, {explained}"
            );
        }
        let expected = explained["status"].as_u64().expect("a status");
        assert_eq!(u64::from(status), expected, "{call}, {explained}");
        let verdict = call["verdict"].as_str().expect("a verdict");
        *verdicts.entry(verdict.to_owned()).or_default() += 1;
    }
    for (status, explained) in explained_calls.into_values() {
        assert_eq!(
            (status, &explained["verdict"]),
            (407, &json!("challenge")),
            "{explained}"
        );
        *verdicts.entry("challenge".to_owned()).or_default() += 1;
    }
}

#[test]
fn explain_matches_real_calls() {
    let data = tempfile::tempdir().expect("a folder");
    let more = std::env::var(MORE_CALLS).ok();
    let count = more.and_then(|count| count.parse().ok()).unwrap_or(CALLS);
    // An answered call takes two ports, and keeps them for two more seconds.
    reserve_rtp_ports(data.path(), if count > CALLS { 13_000 } else { 2_000 });
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let mut random = Random(1);
    let callers = SOURCES.map(CallProbe::at);
    let mut verdicts = HashMap::new();
    for batch in 0..count.div_ceil(BATCH) {
        fill(&node, &mut random);
        let mut explained_calls = HashMap::new();
        for call in 0..BATCH {
            let (from, to) = (random.pick(&CALLERS), random.pick(&CALLED));
            let source = random.roll(SOURCES.len());
            let ask = json!({"from": from, "to": to, "source": SOURCES[source]});
            let (_, explained) = node.post("/twirp/tandem.admin.v1.Admin/Explain", &ask);
            let id = format!("explained-{batch}-{call}");
            let status = callers[source].call(node.sip, from, to, &id);
            explained_calls.insert(id, (status, explained));
        }
        compare(&node, explained_calls, &mut verdicts);
    }
    println!("{count} calls: {verdicts:?}");
    assert_eq!(verdicts.len(), 7, "each was reached: {verdicts:?}");
    node.wait_until_rooms_close();
}
