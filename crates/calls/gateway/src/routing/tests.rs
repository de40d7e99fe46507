use std::sync::Arc;

use proptest::prelude::*;
use serde_json::{Value, json};
use tandem_dispatch::{BuiltInRule, SplitCall, with_chosen_agent};
use tandem_model::{AgentDispatch, Attributes, CallId, DispatchRule, StreamFormat};

use super::answer::{Answer, BadAnswer};
use super::reply::{Decision, Outcome};
use super::restriction::restriction;
use super::{derive, summary};

/// A rule with these attributes after `tandem.`, and with the agents `desk` and `notes`.
fn rule(attributes: &[(&str, &str)]) -> Arc<DispatchRule> {
    let mut rule = DispatchRule::clone(BuiltInRule::Account.rule());
    let attributes = attributes
        .iter()
        .map(|(key, value)| (format!("tandem.{key}").into(), (*value).into()));
    rule.spec.attributes = attributes.collect::<Attributes>().into();
    let agents = ["desk", "notes"].map(|name| AgentDispatch {
        agent_name: name.into(),
        metadata: "of the rule".into(),
        ..AgentDispatch::default()
    });
    rule.spec.room.config.get_or_insert_default().agents = agents.into();
    Arc::new(rule)
}

fn parse(answer: &Value) -> Result<Answer, BadAnswer> {
    Answer::parse(answer.to_string().as_bytes())
}

fn derived(rule: &Arc<DispatchRule>, answer: &Value) -> Result<Arc<DispatchRule>, BadAnswer> {
    Ok(Decision::new(answer.to_string().as_bytes(), rule)?.rule)
}

fn agents(rule: &DispatchRule) -> Vec<&str> {
    let config = rule.spec.room.config.as_ref().expect("a room");
    config
        .agents
        .iter()
        .map(|agent| &*agent.agent_name)
        .collect()
}

#[test]
fn only_an_empty_answer_keeps_the_refusal_of_the_rule() {
    let rule = rule(&[("route.url", "https://app.test"), ("route.refuse", "503")]);
    let refusal = |answer| {
        let rule = derived(&rule, &answer).expect("valid");
        rule.spec.attributes.routing_policy().expect("set").refuse
    };
    assert_eq!(Answer::parse(b"\n"), Ok(Answer::default()));
    assert_eq!(refusal(json!({"pin": null})), Some(503));
    assert_eq!(refusal(json!({"metadata": "a"})), None);
}

#[test]
fn party_of_the_answer_replaces_those_of_the_rule() {
    let rule = rule(&[
        ("ring.accounts", "ann"),
        ("ring.timeout", "5s"),
        ("stream.url", "wss://old.test"),
        ("stream.parameter.token", "1"),
        ("wait.music", "default"),
    ]);
    let stream = json!({"url": "wss://new.test", "format": "pcm", "sample_rate": 16_000});
    let changed = derived(&rule, &json!({"stream": stream})).expect("valid");

    let attributes = &changed.spec.attributes;
    let stream = attributes.stream().expect("a stream");
    assert_eq!(stream.format, StreamFormat::Pcm(16_000));
    assert!(stream.parameters.is_empty());
    assert!(attributes.ring_policy().is_none() && attributes.wait_policy().is_some());
    assert!(agents(&changed).is_empty());

    let moved = derived(&rule, &json!({"room_name": "a"})).expect("valid");
    assert_eq!(agents(&moved), ["desk", "notes"]);
    assert_eq!(moved.spec.attributes, rule.spec.attributes);
}

/// The rule of a call from a withheld number.
fn with_agent(rule: Arc<DispatchRule>, random: u128) -> Arc<DispatchRule> {
    let id = CallId::from_random(random);
    let call = SplitCall {
        caller: "anonymous",
        id: Some(&id),
        region: None,
    };
    with_chosen_agent(&rule, call, None).map_or(rule, Arc::new)
}

#[test]
fn listening_stream_stays_beside_another_agent() {
    let rule = rule(&[
        ("route.agents", "desk=1"),
        ("stream.url", "wss://notes.test"),
        ("stream.listen", "both"),
    ]);
    let changed = derived(&rule, &json!({"agent": "sales"})).expect("valid");
    let changed = with_agent(changed, 1);
    assert_eq!(agents(&changed), ["sales"]);
    assert!(changed.spec.attributes.stream().is_some());
}

#[test]
fn weights_share_the_calls() {
    let rule = rule(&[("route.agents", "desk=3,new=1")]);
    let mut of_new = 0;
    for number in 0..2_000 {
        let chosen = with_agent(Arc::clone(&rule), number);
        let first = &chosen.spec.room.config.as_ref().expect("a room").agents[0];
        match (&agents(&chosen)[..], &*first.metadata) {
            (["new", "notes"], "") => of_new += 1,
            (["desk", "notes"], "of the rule") => {}
            other => panic!("{other:?}"),
        }
    }
    assert!((430..570).contains(&of_new), "{of_new}");
}

#[test]
fn faults_name_the_field_and_no_value() {
    for (answer, expected) in [
        (json!([7788]), "the answer is wrong"),
        (json!({"room": "7788"}), "room is wrong: write room_name"),
        (json!({"pin": 7788}), "pin is wrong: write a string"),
        (json!({"pin": "7788#"}), "digits"),
        (json!({"refuse": 7788}), "400 to 699"),
        (json!({"refuse": 486, "pin": "7788"}), "no other field"),
        (json!({"agent": {"metadata": "7788"}}), "agent's name"),
        (json!({"stream": "wss://a/7788"}), "object with a url"),
        (json!({"stream": {"url": "ftp://a/7788"}}), "ws://"),
        (json!({"forward": "number:7788"}), "set tandem.route.trunk"),
        (
            json!({"attributes": {"tandem.voice.twiml": "<Response>7788"}}),
            "not plain XML",
        ),
        (
            json!({"attributes": {"sip.recording": "7788"}}),
            "true or false",
        ),
        (
            json!({"attributes": {"tandem.voice_url": "7788"}}),
            "mean tandem.voice.url?",
        ),
        (json!({"attributes": {"sip.callID": "7788"}}), "cannot set"),
        (
            json!({"attributes": {"tandem.wait.trunk": "7788"}}),
            "cannot set",
        ),
        (
            json!({"attributes": {"tandem.route.url": "7788"}}),
            "cannot set",
        ),
    ] {
        let fault = derived(&rule(&[]), &answer)
            .expect_err(expected)
            .to_string();
        assert!(
            fault.contains(expected) && !fault.contains("7788"),
            "{fault}"
        );
    }
}

/// The status, the PIN, or nothing.
fn shown(answer: &Answer) -> String {
    let pin = answer
        .pin
        .as_ref()
        .map(|pin| format!("pin {}", pin.reveal()));
    let refusal = answer.refuse.map(|status| status.to_string());
    refusal.or(pin).unwrap_or_default()
}

#[test]
fn wrong_answer_keeps_its_refusal_or_pin() {
    for (body, expected) in [
        (r#"{"refuse": 486, "reason": "x"}"#, "486"),
        (r#"{"pin": "1", "refuse": "603"}"#, "603"),
        (r#"{"refuse": true}"#, "403"),
        (r#"{"refuse": 200}"#, "403"),
        (r#"{"Refuse": 486}"#, "486"),
        (r#"{"\u0072efuse": 486, "a": 1}"#, "486"),
        (r#"{"refuse": 486, "refuse": null}"#, "486"),
        (r#"{"data": {"refuse": 486}}"#, "486"),
        (r#"[{"refuse": 486}]"#, "486"),
        (r#""{\"refuse\": 486}""#, "486"),
        ("Warning: can't\n{'refuse': 486}", "486"),
        (r#"{"a": "5" disk", refuse: 486,}"#, "486"),
        (r#"{} {"refuse": 486}"#, "486"),
        (r#"{"refuse": 48"#, "403"),
        (r#"{"refuse"#, "403"),
        (r#"{"pin": 4711}"#, "pin 4711"),
        (r#"{"pin": 0471}"#, "pin 0471"),
        (r#"{"pin": "4711", "pin": ""}"#, "pin 4711"),
        (r#"{"pin": "4711", "refuse": false}"#, "pin 4711"),
        (r#"{"pin": "4711", "voice_url": "ftp://a"}"#, "pin 4711"),
        (r#"{"pin": "4711", "room_na"#, "pin 4711"),
        (r#"{"pin": "1", "pin": "2"}"#, "403"),
        (r#"{"pin": "47 11"}"#, "403"),
        (r#"{"pin": [4711]}"#, "403"),
        (r#"{"pin": "47"#, "403"),
        (r#"{"pin": 47"#, "403"),
        (r#"{"pin": null, "refuse": null, "a": "refuse"}"#, ""),
        (r#"{"attributes": {"pin": "1"}, "a": 1}"#, ""),
        ("{'pin': None}", ""),
        ("<p>Connection refused. Enter your pin: 1, or spin: 2", ""),
    ] {
        assert!(
            Decision::new(body.as_bytes(), &rule(&[])).is_err(),
            "{body}"
        );
        assert_eq!(shown(&restriction(body.as_bytes())), expected, "{body}");
    }
    let utf16 = "\u{feff}{\"refuse\": 486}".encode_utf16();
    let utf16 = Vec::from_iter(utf16.flat_map(u16::to_le_bytes));
    assert_eq!(restriction(&utf16).refuse, Some(486));
}

#[test]
fn error_status_restricts_only_with_an_object() {
    for (body, expected) in [
        ("\u{feff}{\"refuse\": 486}", "486"),
        (r#"<pre>return {"refuse": 486}"#, ""),
    ] {
        let mut response = http::Response::default();
        *response.status_mut() = http::StatusCode::FORBIDDEN;
        let outcome = Outcome::new(Ok(response), body.as_bytes(), &rule(&[]));
        assert_eq!(shown(&outcome.restriction), expected);
    }
}

#[test]
fn record_has_no_secrets() {
    let answer = json!({
        "pin": "7788", "metadata": "7788", "agent": {"agent_name": "sales", "metadata": "7788"},
        "stream": {"url": "wss://bot.test/ws?key=7788", "parameters": {"a": "7788"}},
        "attributes": {"customer": "42", "userToken": "7788", "link": "https://a:7788@crm.test"},
    });
    let kept = summary::of(&parse(&answer).expect("valid"));
    let kept: Vec<_> = kept
        .iter()
        .map(|(name, value)| format!("{name}={value}"))
        .collect();
    assert_eq!(
        kept.join(" "),
        "pin=*** agent=sales metadata=*** stream.parameter.a=*** stream.url=wss://bot.test/ws?key=*** \
         attributes.customer=42 attributes.link=*** attributes.userToken=***"
    );
}

/// JSON whose keys and values are often those of an answer.
fn any_answer() -> impl Strategy<Value = Value> {
    let key = prop_oneof![
        9 => "refuse|room_name|pin|agent|agent_name|stream|url|parameters|sample_rate|voice_url|metadata|attributes|forward",
        3 => "(sip|tandem\\.(route|wait|ring|voice|stream))\\.(url|trunk|timeout|fallback|accounts|callID)",
        1 => ".{0,80}",
    ];
    let text = prop_oneof![
        "(wss://|https://|number:|account:|ST_)?[a-c0-9?=/]{0,6}",
        ".{0,300}"
    ];
    let leaf = prop_oneof![
        1 => Just(Value::Null),
        1 => (0..800).prop_map(Value::from),
        6 => text.prop_map(Value::from),
    ];
    let key = key.boxed();
    leaf.prop_recursive(3, 12, 2, move |inner| {
        prop::collection::vec((key.clone(), inner), 0..3).prop_map(Value::from_iter)
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn no_answer_changes_trunks_or_facts(json in any_answer(), cut in 0..40_usize) {
        let body = json.to_string().into_bytes();
        let rule = rule(&[("route.url", "https://app.test"), ("route.trunk", "ST_own")]);
        for body in [&body[..], &body[..body.len().saturating_sub(cut)]] {
            let Ok(answer) = Answer::parse(body) else { continue };
            prop_assert_eq!(shown(&restriction(body)), shown(&answer));
            prop_assert!(summary::of(&answer).iter().all(|(_, value)| value.len() <= 256));
            let Ok(changed) = derive::with_answer(&rule, &answer) else { continue };
            let attributes = &changed.spec.attributes;
            prop_assert!(attributes.check().is_ok());
            prop_assert!(!attributes.contains_key("sip.callID"));
            let is_trunk = |name: &str| name.starts_with("tandem.") && name.ends_with(".trunk");
            for (name, value) in attributes.iter().filter(|(name, _)| is_trunk(name)) {
                prop_assert_eq!((&**name, &**value), ("tandem.route.trunk", "ST_own"));
            }
        }
    }
}

#[test]
fn callback_dials_only_over_its_own_trunk() {
    let mut attributes = vec![
        ("route.url", "https://app.test"),
        ("wait.timeout", "5s"),
        ("wait.fallback", "number:+4930111"),
        ("wait.trunk", "ST_wait"),
        ("voice.trunk", "ST_voice"),
    ];
    let number = json!({"attributes": {"tandem.wait.fallback": "number:+4930222"}});
    assert!(derived(&rule(&attributes), &number).is_err());
    attributes.push(("route.trunk", "ST_route"));
    let trunk = |answer: &Value, name: &str| {
        derived(&rule(&attributes), answer)
            .expect("valid")
            .spec
            .attributes
            .get(name)
            .cloned()
    };
    assert_eq!(
        trunk(&number, "tandem.wait.trunk").as_deref(),
        Some("ST_route")
    );
    let twiml = json!({"voice_url": "https://app.test/voice"});
    assert_eq!(
        trunk(&twiml, "tandem.wait.trunk").as_deref(),
        Some("ST_wait")
    );
    assert_eq!(trunk(&twiml, "tandem.voice.trunk"), None);
}
