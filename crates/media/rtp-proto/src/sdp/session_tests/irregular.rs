//! Invalid descriptions that are accepted nevertheless.

use super::*;

const AUDIO: &str = "m=audio 4000 RTP/AVP 0 101\r\na=rtpmap:101 telephone-event/8000\r\n";

/// Reads a description as the peer's offer, and as the answer to our offer.
fn read(octets: &[u8]) -> [Result<AudioStream, NotAgreed>; 2] {
    let mut callee = session(Policy::default());
    let mut caller = session(Policy::default());
    caller.offer(here()).expect("nothing is pending");
    let taken = [callee.take_offer(octets), caller.take_answer(octets)];
    if taken[0].is_ok() {
        let answer = callee.answer(here()).expect("due").to_ascii_lowercase();
        assert!(answer.contains("m=audio 6000 "), "{answer}");
    }
    taken
}

#[test]
fn unusual_lines() {
    let usual = format!("{HEAD}{AUDIO}");
    let replaced = |old: &str, new: &[u8]| -> Vec<u8> {
        let (before, after) = usual.split_once(old).expect(old);
        [before.as_bytes(), new, after.as_bytes()].concat()
    };
    let origin = "o=- 1 1 IN IP4 192.0.2.1\r\n";
    for (old, new) in [
        (origin, &b"o=Front Desk 1 1 IN IP4 192.0.2.1\r\n"[..]),
        (
            origin,
            b"o=- 19599440071187478912 19599440071187478913 IN IP4 192.0.2.1\r\n",
        ),
        (origin, b"o=-\r\n"),
        (origin, b"o=\r\n"),
        (origin, b""),
        ("s=-\r\n", b"s=T\xe9l\xe9phone\r\n"),
        ("s=-\r\n", b"s=\r\n"),
        ("s=-\r\n", b""),
        ("s=-\r\n", b"s=-\r\ns=again\r\ni=\xff\xfe\r\ne=x\r\np=1\r\n"),
        ("t=0 0\r\n", b""),
        ("t=0 0\r\n", b"t=\r\nr=x\r\nz=- - -\r\nk=\r\n"),
        ("t=0 0\r\n", b"t=-1 soon\r\n"),
        (
            "t=0 0\r\n",
            b"b=AS:64 \r\nb=AS\r\nb=\r\nb=X-y:1.5\r\nt=0 0\r\n",
        ),
        ("v=0\r\n", b""),
        ("v=0\r\n", b"v=1\r\n"),
        ("v=0\r\n", b"\xef\xbb\xbfv=0\r\n"),
        ("v=0\r\n", b"\r\n\r\nv=0\r\n"),
        (
            "t=0 0\r\n",
            b"t=0 0\r\na\r\nnonsense\r\n=\r\n\xffq=1\r\ny=2\r\n",
        ),
        ("m=audio", b"a=sendrecv\r\nt=0 0\r\n  m=audio"),
        (
            "m=audio 4000 RTP/AVP 0 101\r\n",
            b"m = AUDIO  4000/1\tRtp/avp  0 101  \r\n",
        ),
        (
            "a=rtpmap:101 telephone-event/8000",
            b"A=RTPMAP: 101  Telephone-Event/8000/1 ",
        ),
        (
            "a=rtpmap:101 telephone-event/8000",
            b"a=rtpmap:101 telephone-event",
        ),
        (
            "a=rtpmap:101 telephone-event/8000\r\n",
            b"a=rtpmap:101 telephone-event/8000",
        ),
    ] {
        let octets = replaced(old, new);
        for stream in read(&octets) {
            let shown = String::from_utf8_lossy(&octets);
            let stream = stream.unwrap_or_else(|error| panic!("{error}: {shown}"));
            assert_eq!((stream.codec, stream.remote.port()), (Codec::Pcmu, 4000));
            assert_eq!(stream.sends.dtmf, Some(101), "{shown}");
        }
    }
    for ends in ["\n", "\r"] {
        let octets = usual.replace("\r\n", ends);
        assert!(
            read(octets.as_bytes()).iter().all(Result::is_ok),
            "{ends:?}"
        );
    }
}

#[test]
fn declined_sections_without_formats() {
    for declined in ["m=video 0 RTP/AVP", "m=video 0", "m=video", "m=image x y z"] {
        let offer = format!("{HEAD}{AUDIO}{declined}\r\n");
        assert!(
            read(offer.as_bytes()).iter().all(Result::is_ok),
            "{declined}"
        );
        let (_, answer) = taken(&format!("{AUDIO}{declined}\r\n")).expect("agreed");
        let line = answer.lines().rfind(|line| line.starts_with("m="));
        let words = line.map(|line| line.split(' ').count());
        assert!(words >= Some(4), "{answer}");
    }
}

#[test]
fn common_mistakes_in_codec_maps() {
    for (formats, map, codec, written) in [
        ("9", "9 G722/16000", Codec::G722, "9 G722/8000"),
        ("96", "96 g722/16000/1", Codec::G722, "96 G722/8000"),
        ("0", "0 pcmu", Codec::Pcmu, "0 PCMU/8000"),
        ("0", "0 G.711U/8000", Codec::Pcmu, "0 PCMU/8000"),
        ("8", "8 pcma/8000/2", Codec::Pcma, "8 PCMA/8000"),
    ] {
        let offer = format!("m=audio 4000 rtp/avp {formats}\r\na=rtpmap:{map}\r\n");
        let (stream, answer) = taken(&offer).unwrap_or_else(|error| panic!("{map}: {error}"));
        assert_eq!(stream.codec, codec, "{map}");
        assert!(
            answer.contains(&format!("a=rtpmap:{written}\r\n")),
            "{answer}"
        );
        let stream = answered(&mut session(Policy::default()), &offer);
        assert_eq!(stream.map(|stream| stream.codec), Ok(codec), "{map}");
    }
}

#[test]
fn hosts_without_an_ip_address() {
    let head = HEAD.replace("c=IN IP4 192.0.2.1\r\n", "");
    for (connection, name) in [
        ("c=IN IP4 media.example.com\r\n", Some("media.example.com")),
        ("c=IN IP4 192.0.2.300\r\n", Some("192.0.2.300")),
        ("c=\r\n", None),
        ("", None),
    ] {
        for lines in ["", "a=rtcp:4009 IN IP4 media.example.com\r\n"] {
            let offer = format!("{head}{connection}{AUDIO}{lines}");
            let mut callee = session(Policy::default());
            let stream = callee.take_offer(offer.as_bytes());
            assert_eq!(callee.peer_host(), name);
            let stream = stream.unwrap_or_else(|error| panic!("{connection}: {error}"));
            assert!(!stream.has_address && stream.remote.ip().is_unspecified());
            assert_eq!(stream.remote.port(), 4000);
            assert_eq!(stream.direction, Direction::SendRecv, "it is no hold");
        }
    }
    for (written, read) in [
        ("IN IP6 [2001:db8::1]", "[2001:db8::1]:4000"),
        ("IN IP4 2001:db8::1", "[2001:db8::1]:4000"),
        ("IN IP6 fe80::1%eth0", "[fe80::1]:4000"),
        ("in ip6 ::ffff:192.0.2.1", "192.0.2.1:4000"),
        ("192.0.2.1", "192.0.2.1:4000"),
    ] {
        let offer = format!("{head}c={written}\r\n{AUDIO}");
        let stream = session(Policy::default()).take_offer(offer.as_bytes());
        let remote = stream.map(|stream| (stream.has_address, stream.remote.to_string()));
        assert_eq!(remote, Ok((true, read.to_owned())), "{written}");
    }
}

#[test]
fn events_on_another_clock_or_missing_in_the_answer() {
    let events = |clock: u32| {
        format!("m=audio 4000 RTP/AVP 9 100\r\na=rtpmap:100 telephone-event/{clock}\r\n")
    };
    let (stream, answer) = taken(&events(16_000)).expect("agreed");
    assert_eq!(
        (stream.sends.dtmf, stream.events_clock),
        (Some(100), 16_000)
    );
    assert!(
        answer.contains("a=rtpmap:100 telephone-event/16000\r\n"),
        "{answer}"
    );
    let mut caller = session(Policy::default());
    let stream = answered(&mut caller, &events(16_000)).expect("agreed");
    assert_eq!(
        (stream.sends.dtmf, stream.receives.dtmf),
        (Some(100), Some(101))
    );
}
