use std::net::SocketAddr;

use super::write::{head, network, write_preamble};
use super::{AudioStream, NotAgreed, Policy, Session};
use crate::srtp::Seed;

/// The offers and answers of a recording client (RFC 7866 §7.1): two `sendonly` streams with the labels 1 and 2.
///
/// Each stream is negotiated by a [`Session`] that sees only its own media section.
#[derive(Clone)]
pub struct RecordingSdp {
    streams: [(Session, SocketAddr); 2],
    /// Our last media sections.
    sections: String,
    session_id: u64,
    version: u64,
}

/// The agreed streams in the order of their labels; `None` for one that the recorder does not accept.
pub type RecordingStreams = [Option<AudioStream>; 2];

impl RecordingSdp {
    /// Makes the offer. Each stream has its own random seed and port, at the same IP address.
    #[must_use]
    pub fn new(policy: &Policy, streams: [(Seed, SocketAddr); 2]) -> Self {
        let session_id = streams[0].0.session_id();
        let mut streams = streams.map(|(seed, local)| (Session::new(policy.clone(), seed), local));
        let offers = streams.each_mut().map(|(session, local)| {
            // A held session offers `sendonly`, the direction of a recorded stream.
            session.hold(true);
            session.offer(*local).ok()
        });
        Self {
            streams,
            sections: labelled(&offers),
            session_id,
            version: 1,
        }
    }

    /// Our offer, or our answer after [`Self::take_offer`].
    #[must_use]
    pub fn description(&self) -> String {
        let network = network(self.streams[0].1.ip());
        let mut text = head(&network, self.session_id, self.version);
        write_preamble(&mut text, &network);
        text + &self.sections
    }

    /// Takes the recorder's answer.
    pub fn take_answer(&mut self, answer: &[u8]) -> RecordingStreams {
        self.take(answer, Session::take_answer)
    }

    /// Takes an offer with which the recorder pauses, resumes or moves streams. `None` if it has no usable stream; the
    /// last agreement then stays valid.
    pub fn take_offer(&mut self, offer: &[u8]) -> Option<RecordingStreams> {
        let agreed = self.take(offer, Session::take_offer);
        agreed.iter().flatten().next()?;
        let sections = labelled(&std::array::from_fn(|index| {
            let (session, local) = &mut self.streams[index];
            agreed[index].and_then(|_| session.answer(*local))
        }));
        self.version += u64::from(sections != self.sections);
        self.sections = sections;
        Some(agreed)
    }

    /// Splits a description into one for each stream, with the common lines and one media section, and passes each to
    /// `take`.
    fn take(
        &mut self,
        description: &[u8],
        take: fn(&mut Session, &[u8]) -> Result<AudioStream, NotAgreed>,
    ) -> RecordingStreams {
        let text = String::from_utf8_lossy(description);
        let mut parts = text.split("\nm=");
        let common = parts.next().unwrap_or_default();
        self.streams.each_mut().map(|(session, _)| {
            let own = parts.next().map(|section| format!("{common}\nm={section}"));
            let stream = take(session, own.unwrap_or_default().as_bytes());
            // A declined offer is no longer pending.
            session.withdraw();
            stream.ok()
        })
    }
}

/// The media sections of two descriptions, with their labels (RFC 4574). A missing one is declined.
fn labelled(descriptions: &[Option<String>; 2]) -> String {
    let sections = descriptions.iter().zip(1..).map(|(text, label)| {
        let parts = text.as_ref().and_then(|text| text.split_once("\nm="));
        let section = parts.map_or("audio 0 RTP/AVP 0\r\n", |(_, section)| section);
        format!("m={section}a=label:{label}\r\n")
    });
    sections.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Codec;

    const COMMON: &str =
        "v=0\r\no=- 1 1 IN IP4 192.0.2.9\r\ns=-\r\nc=IN IP4 192.0.2.9\r\nt=0 0\r\n";

    #[test]
    fn recorder_declines_one_stream_and_pauses_the_other() {
        let stream = |number: u8| {
            (
                Seed([number; 32]),
                SocketAddr::from(([192, 0, 2, 1], number.into())),
            )
        };
        let mut sdp = RecordingSdp::new(&Policy::default(), [2, 4].map(stream));
        assert_eq!(
            sdp.description().matches("a=sendonly\r\na=label:").count(),
            2
        );
        let theirs = |direction| {
            format!("{COMMON}m=audio 0 RTP/AVP 0\r\nm=audio 90 RTP/AVP 8\r\na={direction}\r\n")
        };
        let sent = |streams: RecordingStreams| {
            streams.map(|one| one.map(|one| (one.codec, one.direction.sends())))
        };
        assert_eq!(
            sent(sdp.take_answer(theirs("recvonly").as_bytes())),
            [None, Some((Codec::Pcma, true))]
        );
        assert_eq!(sdp.take_offer(COMMON.as_bytes()), None);
        let paused = sdp
            .take_offer(theirs("inactive").as_bytes())
            .expect("usable");
        assert_eq!(sent(paused), [None, Some((Codec::Pcma, false))]);
        let answer = sdp.description();
        for part in [
            " 2 IN IP4",
            "m=audio 0 ",
            "m=audio 4 RTP/AVP 8\r\n",
            "a=inactive\r\na=label:2",
        ] {
            assert!(answer.contains(part), "{answer}");
        }
    }
}
