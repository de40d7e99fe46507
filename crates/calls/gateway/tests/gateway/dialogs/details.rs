//! The details of records: parties, regions, agents, attempts, transfers, attributes and quality.

use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use tandem_audio::Signal;
use tandem_call_log::{CallDetails, CallFilter, CallRecord, CallState};
use tandem_catalog::Command;
use tandem_membership::nodes::NodeInfo;
use tandem_model::{
    AgentDispatch, Attributes, CallId, CallOrigin, CountryCode, DispatchRuleSpec,
    OutboundTrunkSpec, PartyNumbers, PhoneNumber, Pin, ReasonCode, Region, Residency, Revision,
    RoomConfig, RoomName, RuleOptions,
};
use tandem_outbound::{
    Dial, Inheritance, Originate as _, OutboundLimits, OutboundParticipant, OutboundRequest,
    OwnAddresses, TransferRequest,
};
use tandem_rtp_io::Toward;
use tandem_rtp_proto::{ReceptionReport, RtpPacket, report};
use tandem_test_kit::until;
use tandem_usage::CallOwner;

use crate::dialogs::agent::join_agent;
use crate::dialogs::bench::{Bench, SDP, ScriptedDialog, rule};
use crate::dialogs::media::confirm;

const HOST: Ipv4Addr = Ipv4Addr::LOCALHOST;

fn within(names: &[&str]) -> Residency {
    Residency::within(
        names
            .iter()
            .map(|name| Region::try_new(name).expect("a name")),
    )
}

fn country(code: &str) -> Option<CountryCode> {
    Some(CountryCode::try_new(code).expect("a code"))
}

fn meeting() -> RoomName {
    RoomName::try_new("meeting").expect("a name")
}

/// Puts the gateway into the region `eu`.
pub(crate) fn in_eu(bench: Bench) -> Bench {
    bench.nodes.introduce(NodeInfo {
        region: Region::try_new("eu").ok(),
        is_gateway: true,
        ..NodeInfo::default()
    });
    bench
}

/// A rule that is bound to these regions.
fn bound_rule(regions: &[&str]) -> DispatchRuleSpec {
    let options = RuleOptions {
        residency: within(regions),
        ..RuleOptions::default()
    };
    DispatchRuleSpec {
        options: options.boxed(),
        ..rule()
    }
}

/// Waits until the only live call meets a condition, and returns its record.
fn live(bench: &Bench, condition: impl Fn(&CallRecord) -> bool) -> CallRecord {
    until("the record changes", || {
        let calls = bench.plane.calls().list(CallFilter::Live, 1);
        calls.into_iter().find(&condition)
    })
}

fn active(bench: &Bench) -> CallRecord {
    live(bench, |record| record.state == CallState::Active)
}

#[test]
fn inbound_call_has_its_parties() {
    for (lines, is_hidden) in [("", false), ("Privacy: id\r\n", true)] {
        let bench = Bench::new();
        let mut phone = ScriptedDialog::new(&bench);
        phone.user = "+14165550142".to_owned();
        phone.call(lines);
        let record = active(&bench);
        let details = record.details;
        let from = format!("sip:+14165550142@{}", phone.address());
        assert_eq!(details.from_uri, Some(from.into()));
        assert_eq!(
            details.to_uri,
            Some(format!("sip:room@{}", bench.address).into())
        );
        assert_eq!(details.country, country("CA"));
        assert_eq!(details.is_number_hidden, is_hidden);
        assert_eq!(details.residency, Residency::ANYWHERE);
        assert_eq!(record.times.ringing, None, "the call was answered at once");
    }
}

#[test]
fn answered_and_refused_calls_have_the_settings_of_their_rule() {
    for sdp in [SDP.to_owned(), SDP.replace("AVP 0", "AVP 18")] {
        let mut rule = bound_rule(&["eu", "uk"]);
        rule.hide_phone_number = true;
        rule.room.config = Some(Box::new(RoomConfig {
            agents: vec![AgentDispatch {
                agent_name: "desk".into(),
                ..AgentDispatch::default()
            }],
            ..RoomConfig::default()
        }));
        let bench = in_eu(Bench::with_rule(rule));
        let response = ScriptedDialog::new(&bench).ask("INVITE", 1, "", &sdp);
        let record = if sdp == SDP {
            active(&bench)
        } else {
            assert_eq!(response.status(), 488);
            bench.ended()
        };
        assert_eq!(record.details.residency, within(&["eu", "uk"]));
        assert_eq!(record.details.agent.as_deref(), Some("desk"));
        assert!(record.details.is_number_hidden);
    }
}

#[test]
fn gateway_outside_the_regions_keeps_no_details() {
    let bench = in_eu(Bench::with_rule(bound_rule(&["us"])));
    let mut phone = ScriptedDialog::new(&bench);
    phone.user = "+4930111222".to_owned();
    assert_eq!(phone.ask("INVITE", 1, "", SDP).status(), 503);
    assert_eq!(bench.ended().details, CallDetails::default());
}

#[test]
fn rule_of_a_pin_sets_the_regions() {
    let bench = in_eu(Bench::with_pin("1"));
    let pin = bench.plane.vault().seal_pin(&Pin::new("2").expect("a PIN"));
    let mut rule = bound_rule(&["eu"]);
    rule.pin = Some(pin);
    bench.execute(Command::CreateDispatchRule(Box::new(rule)));
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    for (number, key) in [(2, '2'), (3, '#')] {
        let lines = "Content-Type: application/dtmf-relay\r\n";
        phone.ask("INFO", number, lines, &format!("Signal={key}\r\n"));
    }
    let record = live(&bench, |record| record.room.is_some());
    assert_eq!(record.details.residency, within(&["eu"]));
}

#[test]
fn room_narrows_the_regions() {
    let bench = in_eu(Bench::with_rule(bound_rule(&["eu", "uk"])));
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    join_agent(&bench, meeting(), "desk", within(&["eu"]));
    live(&bench, |record| record.details.residency == within(&["eu"]));
    phone.ask("BYE", 2, "", "");
    assert_eq!(bench.ended().details.residency, within(&["eu"]));
}

/// A phone's RTP socket.
struct PhoneMedia {
    rtp: UdpSocket,
}

impl PhoneMedia {
    fn new() -> Self {
        let rtp = UdpSocket::bind((HOST, 0)).expect("a socket");
        rtp.set_read_timeout(Some(tandem_test_kit::TIMEOUT))
            .expect("a timeout");
        Self { rtp }
    }

    fn sdp(&self) -> String {
        let port = self.rtp.local_addr().expect("bound").port();
        SDP.replace("audio 9 ", &format!("audio {port} "))
    }

    /// Waits for the gateway's next packet, and returns its SSRC.
    fn receive(&self) -> u32 {
        let mut octets = [0; 1500];
        let length = self.rtp.recv(&mut octets).expect("a packet");
        RtpPacket::parse(&octets[..length])
            .expect("RTP")
            .header
            .ssrc
    }

    fn send(&self, sequence: u16, to: SocketAddr) {
        let timestamp = u32::from(sequence) * 160;
        let parts: [&[u8]; 5] = [
            &[0x80, 0],
            &sequence.to_be_bytes(),
            &timestamp.to_be_bytes(),
            &[0, 0, 0, 7],
            &[0xff; 160],
        ];
        self.rtp.send_to(&parts.concat(), to).expect("sent");
    }
}

#[test]
fn first_word_is_the_first_speech_of_the_agent() {
    let bench = Bench::ringing();
    let audio = PhoneMedia::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.send(&phone.request("INVITE", 1, "", &audio.sdp()));
    let ringing = live(&bench, |record| record.times.ringing.is_some());
    assert!(ringing.times.ringing >= Some(ringing.times.started));
    let (agent, _) = join_agent(&bench, meeting(), "desk", Residency::ANYWHERE);
    confirm(&mut phone, &audio.sdp());
    assert_eq!(active(&bench).details.agent.as_deref(), Some("desk"));
    let answered_before = Instant::now();

    for _ in 0..10 {
        audio.receive();
    }
    assert_eq!(
        active(&bench).details.first_word,
        None,
        "silence is no word"
    );
    let silence = answered_before.elapsed();
    bench.media.signal(agent, Toward::Room, Some(Signal::Dial));
    let record = live(&bench, |record| record.details.first_word.is_some());
    assert!(record.details.first_word >= Some(silence));
    assert_eq!(record.times.ringing, ringing.times.ringing);
}

#[test]
fn ended_call_has_its_attributes_without_secrets() {
    let mut rule = rule();
    let attributes = [("case", "7"), ("userPin", "1234")];
    let attributes: Attributes = attributes
        .map(|(name, value)| (name.into(), value.into()))
        .into();
    rule.attributes = attributes.into();
    let bench = Bench::with_rule(rule);
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    assert!(bench.participant().attributes.contains_key("userPin"));
    phone.ask("BYE", 2, "", "");
    assert_eq!(
        bench.ended().details.attributes,
        [("case".into(), "7".into())]
    );
}

#[test]
fn quality_of_both_directions() {
    let bench = Bench::new();
    let audio = PhoneMedia::new();
    let mut phone = ScriptedDialog::new(&bench);
    let gateway = confirm(&mut phone, &audio.sdp());
    let rtcp = SocketAddr::new(gateway.ip(), gateway.port() + 1);
    // The gateway's packets are the clock of a call of 5.2 s, which is just long enough for a sample.
    for sequence in 0..260_u16 {
        let ssrc = audio.receive();
        if sequence % 10 != 5 {
            audio.send(sequence, gateway);
        }
        let seen = ReceptionReport {
            ssrc,
            lost: u32::from(sequence) / 5,
            jitter: 240,
            ..ReceptionReport::default()
        };
        if sequence % 25 == 0 {
            audio
                .rtp
                .send_to(&report(7, None, Some(seen), "phone"), rtcp)
                .expect("sent");
        }
    }
    live(&bench, |record| {
        let answered = record.times.answered.expect("an answer");
        tandem_telemetry::now().unix_nanos - answered.unix_nanos > 5_000_000_000
    });
    phone.ask("BYE", 2, "", "");
    let details = bench.ended().details;
    let sent = details.sent_quality.expect("a report");
    assert_eq!((sent.packets_lost, sent.jitter_ms), (50, 30.0));
    assert!(sent.mos < 3.6, "{sent:?}");
    let sample = details.quality[0];
    assert!(sample.offset >= Duration::from_secs(5));
    let loss = sample.received.expect("audio").loss;
    assert!((0.08..0.12).contains(&loss), "{sample:?}");
    let loss = sample.sent.expect("a report").loss;
    assert!((0.1..0.21).contains(&loss), "{sample:?}");
}

/// Places a call to this number at the address of `callee`, over a trunk for Germany.
pub(crate) fn place(bench: &Bench, callee: &ScriptedDialog, number: &str) -> CallId {
    place_with(bench, callee, number, Attributes::new())
}

pub(crate) fn place_with(
    bench: &Bench,
    callee: &ScriptedDialog,
    number: &str,
    attributes: Attributes,
) -> CallId {
    let call = CallId::from_random(7);
    let request = OutboundRequest {
        call: call.clone(),
        earlier: None,
        rule: None,
        dial: Dial {
            trunk_id: None,
            route: None,
            same_carrier: Vec::new(),
            trunk: OutboundTrunkSpec {
                address: callee.address().to_string().into(),
                destination_country: country("DE"),
                from_host: "example.test".into(),
                ..OutboundTrunkSpec::default()
            },
            number: PhoneNumber::new(number),
            own: OwnAddresses::default(),
            from_number: PhoneNumber::new("+4930111"),
            display_name: None,
            origin: CallOrigin::default(),
            dtmf: "".into(),
            phones: None,
        },
        participant: OutboundParticipant {
            room: meeting(),
            identity: "callee".into(),
            name: "".into(),
            metadata: "".into(),
            attributes,
            hide_phone_number: true,
            dialtone: None,
            krisp_enabled: false,
            caller_codec: None,
            may_replace: false,
        },
        region: None,
        room_gateway: None,
        residency: within(&["eu"]),
        limits: OutboundLimits::default(),
        owner: CallOwner {
            key: "dialler".into(),
            ..CallOwner::default()
        },
        wait_until_answered: false,
        ends_with_asker: false,
        may_be_repeat: false,
        is_emergency: false,
        inheritance: Inheritance::default(),
        correlation_id: None,
        other_parties: PartyNumbers::default(),
        revision: Revision(1),
        role: None,
    };
    // The record tells the outcome, also of a call that is refused.
    let _ = bench.block_on(async { bench.originator.originate(request).await });
    call
}

fn attempts(record: &CallRecord) -> Vec<(String, Option<u16>)> {
    record
        .details
        .attempts
        .iter()
        .map(|attempt| (attempt.target.to_string(), attempt.status))
        .collect()
}

#[test]
fn outbound_call_has_its_request_and_its_attempts() {
    let bench = in_eu(Bench::new());
    let first = ScriptedDialog::new(&bench);
    let second = ScriptedDialog::new(&bench);
    join_agent(&bench, meeting(), "desk", Residency::ANYWHERE);
    place(&bench, &first, "+33142685300");
    let contact = format!("Contact: <sip:+33142685300@{}>\r\n", second.address());
    first.answer_as(&first.expect_request("INVITE"), (302, "t1"), &contact, "");
    let invite = second.expect_request("INVITE");
    second.answer_as(&invite, (183, "t2"), &contact, "");
    let lines = format!("{contact}Content-Type: application/sdp\r\n");
    second.answer_as(&invite, (200, "t2"), &lines, SDP);

    let record = active(&bench);
    let expected = [(&first, 302), (&second, 200)];
    let expected = expected.map(|(server, status)| (server.address().to_string(), Some(status)));
    assert_eq!(attempts(&record), expected);
    assert!(record.times.ringing.is_some() && record.times.ringing <= record.times.answered);
    let details = record.details;
    assert_eq!(
        details.from_uri.as_deref(),
        Some("sip:+4930111@example.test")
    );
    assert_eq!(
        details.to_uri,
        Some(format!("sip:+33142685300@{}", first.address()).into())
    );
    assert_eq!(details.country, country("FR"));
    assert_eq!(details.api_key.as_deref(), Some("dialler"));
    assert_eq!(details.residency, within(&["eu"]));
    assert!(details.is_number_hidden);
    live(&bench, |record| {
        record.details.agent.as_deref() == Some("desk")
    });
}

#[test]
fn unanswered_calls_have_the_status_of_their_attempt() {
    for (response, status) in [(486, 486), (180, 487)] {
        let bench = in_eu(Bench::new());
        let callee = ScriptedDialog::new(&bench);
        let call = place(&bench, &callee, "030123456");
        callee.answer_as(&callee.expect_request("INVITE"), (response, "t1"), "", "");
        if response == 180 {
            live(&bench, |record| record.times.ringing.is_some());
            bench
                .originator
                .hang_up(&call, ReasonCode::Removed)
                .expect("the gateway runs");
        }
        let record = bench.ended();
        assert_eq!(
            attempts(&record),
            [(callee.address().to_string(), Some(status))]
        );
        assert_eq!(
            record.details.country,
            country("DE"),
            "the country of the trunk"
        );
    }
}

#[test]
fn call_that_a_limit_refuses_has_its_regions() {
    let bench = in_eu(Bench::new());
    place(&bench, &ScriptedDialog::new(&bench), "+499001234567");
    let record = bench.ended();
    assert_eq!(record.reason, Some(ReasonCode::PremiumDestination));
    assert_eq!(record.details.residency, within(&["eu"]));
    assert_eq!(record.details.api_key.as_deref(), Some("dialler"));
}

#[test]
fn requested_transfers_have_target_and_status() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    let call = active(&bench).id;
    for status in [603, 202] {
        let outcome = bench.originator.transfer(TransferRequest {
            call: call.clone(),
            to: "<sip:+4930333444@h.test?Subject=x>".into(),
            headers: Vec::new(),
            timeout: Duration::from_secs(30),
            dialtone: None,
            owner: CallOwner::default(),
        });
        phone.answer(&phone.expect_request("REFER"), status, "", "");
        if status == 202 {
            phone.ask("BYE", 2, "", "");
        }
        assert_eq!(bench.block_on(outcome).is_ok(), status == 202);
    }
    let transfers = bench.ended().details.transfers;
    let transfers: Vec<_> = transfers
        .iter()
        .map(|transfer| (&*transfer.target, transfer.status))
        .collect();
    let target = "sip:+4930333444@h.test";
    assert_eq!(transfers, [(target, Some(603)), (target, Some(200))]);
}
