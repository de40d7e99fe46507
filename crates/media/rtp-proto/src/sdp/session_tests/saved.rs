use super::*;

#[test]
fn resumed_session_only_moves_the_stream() {
    let peer = format!(
        "{HEAD}m=video 0 RTP/AVP 31\r\nm=audio 4000 RTP/SAVP 8 97\r\na=rtpmap:97 telephone-event/8000\r\n\
         a=crypto:5 AES_CM_128_HMAC_SHA1_32 inline:{KEY}\r\na=sendonly\r\n"
    );
    let mut first = encrypting(Encryption::Require);
    let agreed = first.take_offer(peer.as_bytes()).expect("agreed");
    let answer = first.answer(here()).expect("an answer");
    let elsewhere = "198.51.100.2:7000".parse().expect("an address");
    let (mut second, offer) = first
        .save(here())
        .and_then(|saved| saved.resume(elsewhere, || unreachable!("the media is not WebRTC")))
        .expect("resumed");
    let changed: Vec<_> = answer
        .lines()
        .filter(|line| !offer.contains(line))
        .collect();
    assert_eq!(
        changed,
        [
            "c=IN IP4 198.51.100.1",
            "m=audio 6000 RTP/SAVP 8 97",
            "a=recvonly"
        ]
    );
    // The hold is the peer's, and so is its end (RFC 6337 §5.3).
    assert!(offer.contains("a=sendrecv"), "{offer}");
    assert!(offer.contains("m=audio 7000 RTP/SAVP 8 "), "{offer}");
    assert_eq!(second.take_answer(peer.as_bytes()), Ok(agreed));
}

#[test]
fn session_in_place_has_its_stream_without_an_answer() {
    let peer = format!(
        "{HEAD}m=audio 4000 RTP/SAVP 18 0 8 97\r\na=rtpmap:97 telephone-event/8000\r\na=rtcp:4711\r\n\
         a=crypto:4 F8_128_HMAC_SHA1_80 inline:{KEY}\r\n\
         a=crypto:5 AES_CM_128_HMAC_SHA1_32 inline:{KEY}|2^31|1:1\r\na=sendonly\r\n"
    );
    let mut first = encrypting(Encryption::Require);
    let agreed = first.take_offer(peer.as_bytes()).expect("agreed");
    first.answer(here()).expect("an answer");
    let mut saved = first.save(here()).expect("saved");
    // The next process must be able to save it again, although its re-INVITE was never answered.
    for _restart in 0..2 {
        assert_eq!(saved.local(), Some(here()));
        let (mut next, stream) = saved.resume_in_place().expect("resumed");
        assert_eq!(stream, agreed);
        next.withdraw();
        saved = next.save(here()).expect("saved");
    }
}
