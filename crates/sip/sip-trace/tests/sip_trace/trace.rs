//! Limits, order and masking of the records.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_model::{ApplicationStep, ProjectId, ReasonCode, StepError, StepKind};
use tandem_sip_proto::{Flow, Limits, Message, Transport};
use tandem_sip_trace::{Bounds, Capture, Captured, Direction, MediaFact, SipMessage, TraceEvent};

fn flow(port: u16) -> Flow {
    Flow::new(
        Transport::Udp,
        SocketAddr::from(([127, 0, 0, 1], 5060)),
        SocketAddr::from(([127, 0, 0, 1], port)),
    )
}

fn octets(call_id: &str, body: &str) -> Bytes {
    let length = body.len();
    let text = format!(
        "MESSAGE sip:x SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\nTo: <sip:c@d>\r\n\
         Call-ID: {call_id}\r\nCSeq: 1 MESSAGE\r\nContent-Length: {length}\r\n\r\n{body}"
    );
    text.into()
}

fn receive(capture: &Capture, call_id: &str, body: &str) {
    let message = Message::parse(octets(call_id, body), &Limits::default()).expect("SIP");
    capture.received(&message, flow(5061), Instant::now());
}

fn messages(captured: &Captured) -> Vec<&SipMessage> {
    let messages = captured
        .entries
        .iter()
        .filter_map(|entry| match &entry.event {
            TraceEvent::Message(message) => Some(message),
            TraceEvent::Media(_) | TraceEvent::Application(_) => None,
        });
    messages.collect()
}

fn bodies(capture: &Capture, call_id: &str) -> Vec<String> {
    let captured = capture.read(call_id.as_bytes()).expect("kept");
    let body = |message: &&SipMessage| {
        let text = String::from_utf8_lossy(&message.octets).into_owned();
        let (_, body) = text.split_once("\r\n\r\n").expect("a message");
        body.to_owned()
    };
    messages(&captured).iter().map(body).collect()
}

#[test]
fn order_and_retransmissions() {
    let capture = Capture::new(Bounds::default());
    let start = Instant::now();
    let after = |ms| start + Duration::from_millis(ms);
    let invite = Message::parse(octets("a", "1"), &Limits::default()).expect("SIP");
    capture.received(&invite, flow(5061), after(0));
    capture.sent(&octets("a", "1"), flow(5061), after(1));
    capture.received(&invite, flow(5062), after(2));
    capture.note(b"a", MediaFact::Key, after(3));
    capture.sent(&octets("a", "2"), flow(5061), after(4));
    let peer = flow(9).peer;
    capture.note(b"a", MediaFact::Latched { peer }, after(1));

    let captured = capture.read(b"a").expect("kept");
    assert!(captured.entries.is_sorted_by_key(|entry| entry.at));
    let seen = captured.entries.iter().map(|entry| match &entry.event {
        TraceEvent::Message(one) => (Some((one.direction, one.is_retransmission)), None),
        TraceEvent::Media(fact) => (None, Some(*fact)),
        TraceEvent::Application(_) => (None, None),
    });
    let seen: Vec<_> = seen.collect();
    let came = Direction::Received;
    let went = Direction::Sent;
    let expected = [
        (Some((came, false)), None),
        (Some((went, false)), None),
        (None, Some(MediaFact::Latched { peer })),
        (Some((came, true)), None),
        (None, Some(MediaFact::Key)),
        (Some((went, false)), None),
    ];
    assert_eq!(seen, expected);
    let shown = messages(&captured);
    assert_eq!(shown[2].octets, shown[0].octets);
    assert_eq!(shown[2].flow, flow(5062));
    assert_eq!(capture.read(b"b"), None);
}

#[test]
fn long_call_keeps_first_and_last_messages() {
    for bounds in [
        Bounds {
            call_messages: 40,
            ..Bounds::default()
        },
        Bounds {
            call_octets: 40 * octets("a", "000").len(),
            ..Bounds::default()
        },
    ] {
        let capture = Capture::new(bounds);
        for number in 0..1000 {
            receive(&capture, "a", &format!("{number:03}"));
        }
        let bodies = bodies(&capture, "a");
        let expected: Vec<_> = (0..16).chain(976..1000).collect();
        let expected: Vec<_> = expected.iter().map(|one| format!("{one:03}")).collect();
        assert_eq!(bodies, expected);
        assert_eq!(capture.read(b"a").expect("kept").left_out, 960);
    }
}

#[test]
fn call_with_many_flows() {
    let capture = Capture::new(Bounds::default());
    for port in 1..2000 {
        let message = octets("a", &format!("{port}"));
        capture.sent(&message, flow(port), Instant::now());
    }
    let captured = capture.read(b"a").expect("kept");
    let shown = messages(&captured);
    let last = shown.last().expect("messages");
    assert_eq!(last.flow, flow(1999));
    assert_eq!(shown[0].flow, flow(1));
    assert_eq!(shown.len() + captured.left_out as usize, 1999);
}

#[test]
fn live_calls_are_dropped_last() {
    let capture = Capture::new(Bounds {
        calls: 8,
        ..Bounds::default()
    });
    receive(&capture, "live", "");
    capture.begin(b"live", ProjectId::DEFAULT);
    receive(&capture, "ended", "");
    capture.begin(b"ended", ProjectId::DEFAULT);
    capture.end(b"ended");
    for number in 0..100 {
        receive(&capture, &format!("scan-{number}"), "");
    }
    let is_kept = |call_id: &str| capture.read(call_id.as_bytes()).is_some();
    assert!(is_kept("live") && is_kept("ended") && is_kept("scan-99"));
    assert!(!is_kept("scan-50"));
    for number in 0..100 {
        let call_id = format!("call-{number}");
        receive(&capture, &call_id, "");
        capture.begin(call_id.as_bytes(), ProjectId::DEFAULT);
        capture.end(call_id.as_bytes());
    }
    assert!(is_kept("live") && is_kept("call-99") && !is_kept("ended"));
    assert!(capture.counters().calls <= 8);
}

/// Scanners can use much memory with large messages, or with many small ones from many ports under few `Call-ID`s.
#[test]
fn scanners_do_not_displace_calls() {
    let bounds = Bounds {
        octets: 4 << 20,
        ..Bounds::default()
    };
    let large = "x".repeat(30_000);
    for kind in ["large", "repeated", "small"] {
        let capture = Capture::new(bounds);
        for number in 0..100 {
            let call_id = format!("call-{number}");
            receive(&capture, &call_id, "");
            capture.begin(call_id.as_bytes(), ProjectId::DEFAULT);
            capture.end(call_id.as_bytes());
        }
        for number in 0..12_000_u32 {
            match kind {
                "large" => receive(&capture, &format!("scan-{number}"), &large),
                "small" => receive(&capture, &format!("scan-{number}"), ""),
                _ => {
                    let port = u16::try_from(number % 250).expect("a port");
                    let message = octets(&format!("scan-{}", number / 250), "");
                    capture.sent(&message, flow(port), Instant::now());
                }
            }
        }
        let is_kept = |number: &u32| capture.read(format!("call-{number}").as_bytes()).is_some();
        assert_eq!((0..100).filter(is_kept).count(), 100, "{kind}");
    }
}

#[test]
fn memory_limit() {
    let most = 1 << 20;
    let capture = Capture::new(Bounds {
        octets: most,
        ..Bounds::default()
    });
    let long = "x".repeat(20_000);
    for number in 0..3000 {
        let call_id = format!("{number}");
        receive(&capture, &call_id, if number % 7 == 0 { &long } else { "" });
        if number % 3 == 0 {
            capture.begin(call_id.as_bytes(), ProjectId::DEFAULT);
        }
        let held = capture.counters();
        assert!(held.octets <= most, "{held:?}");
    }
    assert!(capture.counters().calls > 10);
    assert!(capture.read(b"2999").is_some());
}

#[test]
fn newest_calls_fill_the_memory() {
    let bounds = Bounds {
        octets: 256 << 10,
        ..Bounds::default()
    };
    let capture = Capture::new(bounds);
    let body = "x".repeat(3000);
    for number in 0..1000 {
        let call_id = format!("call-{number}");
        capture.sent(&octets(&call_id, &body), flow(5061), Instant::now());
    }
    let kept = capture.counters();
    assert!(kept.octets <= bounds.octets, "{}", kept.octets);
    assert!(kept.calls >= 50, "{}", kept.calls);
    let is_kept = |number: usize| capture.read(format!("call-{number}").as_bytes()).is_some();
    assert!(!is_kept(999 - kept.calls) && (1000 - kept.calls..1000).all(is_kept));
}

#[test]
fn capture_turned_off() {
    let capture = Capture::new(Bounds {
        calls: 0,
        ..Bounds::default()
    });
    receive(&capture, "a", "");
    capture.begin(b"a", ProjectId::DEFAULT);
    assert_eq!(capture.read(b"a"), None);
    assert_eq!(capture.counters().messages, 1);
}

#[test]
fn secrets_are_masked() {
    let capture = Capture::new(Bounds::default());
    let body = "a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:c2VjcmV0\r\n";
    receive(&capture, "a", body);
    let shown = bodies(&capture, "a");
    assert_eq!(
        shown,
        ["a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:xxxxxxxx\r\n"]
    );
}

#[test]
fn registrations_of_phones_are_not_kept() {
    for (method, kept) in [("OPTIONS", Some(2)), ("REGISTER", None)] {
        let capture = Capture::new(Bounds::default());
        let request = format!("{method} sip:x SIP/2.0\r\nCall-ID: a\r\n\r\n");
        let request = Message::parse(request.into(), &Limits::default()).expect("SIP");
        capture.received(&request, flow(5061), Instant::now());
        let response = Bytes::from_static(b"SIP/2.0 200 OK\r\nCall-ID: a\r\n\r\n");
        capture.sent(&response, flow(5061), Instant::now());
        assert_eq!(capture.read(b"a").map(|trace| trace.entries.len()), kept);
    }
}

#[test]
fn withheld_trace_stays_empty() {
    let capture = Capture::new(Bounds::default());
    for call_id in ["refused", "live"] {
        receive(&capture, call_id, "first");
    }
    capture.begin(b"live", ProjectId::DEFAULT);
    for call_id in ["refused", "live"] {
        capture.withhold(call_id.as_bytes());
        receive(&capture, call_id, "second");
    }
    assert!(capture.read(b"refused").is_none());
    assert_eq!(messages(&capture.read(b"live").expect("kept")).len(), 2);
    // The messages are gone, and not only hidden.
    capture.begin(b"refused", ProjectId::DEFAULT);
    assert!(messages(&capture.read(b"refused").expect("begun")).is_empty());
}

#[test]
fn call_id_of_two_projects_is_read_by_neither() {
    let capture = Capture::new(Bounds::default());
    let [ann, bob] = [1, 2].map(ProjectId::from_random);
    let is_readable = |project| capture.read_call(project, ["a"].into_iter()).is_some();
    capture.begin(b"a", ann);
    assert_eq!([ann, bob].map(is_readable), [true, false]);
    capture.refuse(b"a", bob);
    assert_eq!([ann, bob].map(is_readable), [false, false]);
}

fn page(number: usize) -> ApplicationStep {
    ApplicationStep {
        url: format!("/{number}").into(),
        document: "a".repeat(4_000).into(),
        ..ApplicationStep::new(StepKind::VoiceUrl)
    }
}

#[test]
fn long_menu_keeps_messages_failures_and_last_page() {
    let capture = Capture::new(Bounds::default());
    receive(&capture, "a", "1");
    let writer = capture.timeline(b"a", ProjectId::DEFAULT).expect("on");
    let failure = ApplicationStep {
        error: Some(StepError::Invalid),
        reason: Some(ReasonCode::TwimlInvalid),
        ..page(500)
    };
    for step in (0..500)
        .map(page)
        .chain([failure.clone()])
        .chain((501..1_000).map(page))
    {
        writer.add(step, Instant::now());
    }

    let captured = capture.read(b"a").expect("kept");
    for step in [failure, page(999)] {
        let event = TraceEvent::Application(Box::new(step));
        assert!(captured.entries.iter().any(|entry| entry.event == event));
    }
    assert_eq!(bodies(&capture, "a"), ["1"]);
    assert_eq!(captured.left_out, 1_000 - 128);
    assert!(capture.counters().octets < 64 << 10);
}

#[test]
fn erased_timeline_takes_no_late_step() {
    let capture = Capture::new(Bounds::default());
    let writer = capture.timeline(b"a", ProjectId::DEFAULT).expect("on");
    writer.add(page(0), Instant::now());
    capture.withhold_where(|text| text.starts_with(b"aaa"));
    capture.begin(b"a", ProjectId::DEFAULT);
    writer.add(page(1), Instant::now());

    assert_eq!(capture.count_entries(b"a"), 0);
    assert!(capture.counters().octets < 1_000);
}
