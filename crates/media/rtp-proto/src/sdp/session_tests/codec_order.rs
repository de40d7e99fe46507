use super::*;

fn following_peer() -> Session {
    session(Policy {
        prefers_wideband: false,
        ..Policy::default()
    })
}

fn chosen(session: &mut Session, formats: &str) -> Codec {
    let offer = format!("{HEAD}m=audio 4000 RTP/AVP {formats}\r\n");
    session.take_offer(offer.as_bytes()).expect("agreed").codec
}

#[test]
fn peer_chooses_between_equal_codecs() {
    assert_eq!(
        chosen(&mut session(Policy::default()), "18 8 0"),
        Codec::Pcma
    );
    assert_eq!(chosen(&mut session(Policy::default()), "0 8"), Codec::Pcmu);
}

#[test]
fn wideband_wins_only_if_preferred() {
    assert_eq!(chosen(&mut session(Policy::default()), "8 9"), Codec::G722);
    assert_eq!(chosen(&mut following_peer(), "8 9"), Codec::Pcma);
    assert_eq!(chosen(&mut following_peer(), "9 8"), Codec::G722);
}

#[test]
fn later_offers_keep_the_codec() {
    let mut session = following_peer();
    assert_eq!(chosen(&mut session, "8 0"), Codec::Pcma);
    assert_eq!(chosen(&mut session, "9 0 8"), Codec::Pcma);
    assert_eq!(chosen(&mut session, "0"), Codec::Pcmu);
    assert!(
        session
            .offer(here())
            .expect("an offer")
            .contains("RTP/AVP 0 8 9 ")
    );
}

#[test]
fn first_codec_leads_the_offer_if_allowed() {
    for (first, formats) in [(Codec::Pcma, "8 9 0 101\r"), (Codec::Opus, "9 0 8 101\r")] {
        let mut session = session(Policy {
            first_codec: Some(first),
            ..Policy::default()
        });
        let offer = session.offer(here()).expect("the first");
        assert!(offer.contains(&format!("RTP/AVP {formats}")), "{offer}");
    }
}

#[test]
fn no_offer_without_codec() {
    let mut session = session(Policy {
        codecs: Vec::new(),
        ..Policy::default()
    });
    assert_eq!(session.offer(here()), Err(Rejected::NoCodec.into()));
}
