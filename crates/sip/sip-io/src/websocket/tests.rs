use super::*;

/// The example of RFC 7118 §4.1.
const UPGRADE: &str = "GET / HTTP/1.1\r\nHost: sip-ws.example.com\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\
    Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nOrigin: http://www.example.com\r\n\
    Sec-WebSocket-Protocol: sip\r\nSec-WebSocket-Version: 13\r\n\r\n";
/// Has a body, and no Content-Length.
const INFO: &[u8] = b"INFO sip:a@b SIP/2.0\r\nVia: SIP/2.0/WS h.invalid;branch=z9hG4bK1\r\nFrom: <sip:x@y>;tag=1\r\n\
    To: <sip:a@b>\r\nCall-ID: 1\r\nCSeq: 1 INFO\r\n\r\nbody";
const FIN: u8 = 0x80;
const TEXT: u8 = 1;
const BINARY: u8 = 2;
const CLOSE: u8 = FIN | 8;
const PING: u8 = FIN | 9;
const PONG: u8 = FIN | 10;

/// A client's frame, masked with zeros.
fn frame(first: u8, payload: &[u8]) -> Vec<u8> {
    let length = match u16::try_from(payload.len()).expect("short").to_be_bytes() {
        [0, low @ ..126] => vec![0x80 | low],
        [high, low] => vec![0x80 | 126, high, low],
    };
    [&[first], &length[..], &[0; 4], payload].concat()
}

fn layer() -> WebSocketLayer {
    let limits = Limits {
        header_octets: 500,
        body_octets: 500,
        ..Limits::default()
    };
    let pages = AllowedPages {
        origins: ["http://www.example.com".to_owned()].into(),
        local_sites: None,
    };
    WebSocketLayer::new(limits, pages)
}

fn upgraded() -> WebSocketLayer {
    let mut layer = layer();
    reply(&mut layer, UPGRADE.as_bytes()).expect("accepted");
    layer
}

/// The reply, as an error if the connection ends with it.
fn reply(layer: &mut WebSocketLayer, octets: &[u8]) -> Result<Vec<u8>, Vec<u8>> {
    let mut reply = Vec::new();
    match layer.read(octets, &mut Vec::new(), &mut reply) {
        Ok(_) => Ok(reply),
        Err(_) => Err(reply),
    }
}

/// Three messages: as text, binary, and in fragments around a ping.
fn session() -> Vec<u8> {
    let (head, tail) = INFO.split_at(20);
    [
        UPGRADE.into(),
        frame(FIN | TEXT, INFO),
        frame(FIN | BINARY, INFO),
        frame(TEXT, head),
        frame(PING, b""),
        frame(FIN, tail),
    ]
    .concat()
}

/// The bodies of the valid messages of a stream that arrives in chunks.
fn bodies(stream: &[u8], chunk: usize) -> Vec<Vec<u8>> {
    let mut layer = layer();
    let mut received = Vec::new();
    let _ = stream
        .chunks(chunk)
        .try_for_each(|octets| layer.read(octets, &mut received, &mut Vec::new()).map(drop));
    let body = |one: &Received| {
        let Received::Message(message) = one else {
            return None;
        };
        Some(message.body().to_vec())
    };
    received.iter().filter_map(body).collect()
}

#[test]
fn handshakes() {
    for (from, to, expected) in [
        ("", "", Ok("s3pPLMBiTxaQ9kYGzzhZRbK+xOo=")),
        ("col: sip", "col: chat, sip", Ok("protocol: sip\r\n")),
        ("Origin", "Other", Ok(" 101 ")),
        ("col: sip", "col: chat", Err(" 400 ")),
        ("GET", "POST", Err(" 400 ")),
        ("www.example.com", "www.example.com.test", Err(" 403 ")),
    ] {
        let response = reply(&mut layer(), UPGRADE.replacen(from, to, 1).as_bytes());
        assert_eq!(response.is_ok(), expected.is_ok(), "{to}");
        let (Ok(response) | Err(response), Ok(part) | Err(part)) = (response, expected);
        assert!(String::from_utf8_lossy(&response).contains(part), "{to}");
    }
}

#[test]
fn messages_in_chunks_of_any_size() {
    let stream = session();
    for chunk in 1..=stream.len() {
        assert_eq!(bodies(&stream, chunk), [b"body"; 3], "{chunk}");
    }
}

#[test]
fn mutated_streams_do_not_depend_on_chunks() {
    for at in 0..session().len() {
        for bit in [0x01, 0x08, 0x80] {
            let mut stream = session();
            stream[at] ^= bit;
            assert_eq!(
                bodies(&stream, 31),
                bodies(&stream, stream.len()),
                "{at} {bit}"
            );
        }
    }
}

#[test]
fn keep_alives_and_close() {
    let mut layer = upgraded();
    assert_eq!([layer.ping(), layer.ping()], [Some(vec![PING, 0]), None]);
    assert_eq!(
        reply(&mut layer, &frame(PING, b"a")),
        Ok(vec![PONG, 1, b'a'])
    );
    assert!(layer.ping().is_some());
    assert_eq!(
        reply(&mut layer, &frame(FIN | TEXT, DOUBLE_CRLF)),
        Ok(vec![FIN | TEXT, 2, b'\r', b'\n'])
    );
    assert_eq!(reply(&mut layer, &frame(CLOSE, b"")), Err(vec![CLOSE, 0]));
}

#[test]
fn keep_alives_are_counted() {
    let stream = [session(), frame(PONG, b""), frame(FIN | TEXT, DOUBLE_CRLF)].concat();
    assert_eq!(
        layer().read(&stream, &mut Vec::new(), &mut Vec::new()).ok(),
        Some(2)
    );
}

#[test]
fn message_that_is_not_utf8_is_sent_as_binary() {
    assert_eq!(
        upgraded().frame(&[0xff]).ok(),
        Some(vec![FIN | BINARY, 1, 0xff])
    );
}

#[test]
fn incomplete_input_is_waiting() {
    assert!(layer().is_waiting());
    for (octets, is_waiting) in [
        (vec![FIN | TEXT], true),
        ([frame(TEXT, b"a"), frame(PING, b"")].concat(), true),
        (frame(FIN | TEXT, INFO), false),
    ] {
        let mut layer = upgraded();
        reply(&mut layer, &octets).expect("valid");
        assert_eq!(layer.is_waiting(), is_waiting);
    }
}

#[test]
fn size_limits() {
    assert!(reply(&mut layer(), &[b'a'; 501]).is_err());
    assert!(reply(&mut upgraded(), &frame(FIN | TEXT, &[b'a'; 1001])[..8]).is_err());
    let fragments = [frame(TEXT, &[b'a'; 600]), frame(0, &[b'a'; 600])];
    assert!(reply(&mut upgraded(), &fragments.concat()).is_err());
}
