//! A SIP phone that sends a tone and measures the audio that it receives.

use std::collections::VecDeque;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};

use tandem_audio::{ComfortNoise, Signal, SignalTone};
use tandem_rtp_proto::{Codec, RtpPacket};
use tandem_sip_proto::{HeaderName, Limits, Message, Method};

use crate::{RtpPeer, SipSocket, TIMEOUT, response, until, vowel};

/// A phone with one call.
pub struct Phone {
    sip: SipSocket,
    rtp: RtpPeer,
    node: SocketAddr,
    from: String,
    to: String,
    call_id: String,
    target: Option<SocketAddr>,
    to_tag: String,
    remote_cseq: u32,
    timestamp: u32,
    /// Sent instead of the tone.
    key: Option<SignalTone>,
    /// Sent instead of the tone and the noise, and followed by silence.
    speech: Option<VecDeque<i16>>,
    /// Sent instead of the tone.
    pub noise: Option<ComfortNoise>,
    /// The code of the last telephone event that has arrived.
    pub last_key: Option<u8>,
}

impl Phone {
    pub fn new(node: SocketAddr, from: &str, to: &str, codec: Codec, hertz: f32) -> Self {
        let sip = SipSocket::localhost();
        let call_id = format!("{from}-{}", sip.address().port());
        Self {
            sip,
            rtp: RtpPeer::bind(Ipv4Addr::LOCALHOST, codec, hertz).with_sequence(1),
            node,
            from: from.to_owned(),
            to: to.to_owned(),
            call_id,
            target: None,
            to_tag: String::new(),
            remote_cseq: 0,
            timestamp: 0,
            key: None,
            speech: None,
            noise: None,
            last_key: None,
        }
    }

    fn request(&self, method: &str, cseq: u32, more: &str, body: &str) -> String {
        let own = self.sip.address();
        let tag = if self.to_tag.is_empty() {
            String::new()
        } else {
            format!(";tag={}", self.to_tag)
        };
        format!(
            "{method} sip:{to}@{node} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{id}{cseq}{method};rport\r\n\
             Max-Forwards: 70\r\nFrom: <sip:{from}@{own}>;tag=f{id}\r\nTo: <sip:{to}@{node}>{tag}\r\nCall-ID: {id}\r\n\
             CSeq: {cseq} {method}\r\nContact: <sip:{from}@{own}>\r\n{more}Content-Length: {length}\r\n\r\n{body}",
            to = self.to,
            from = self.from,
            node = self.node,
            id = self.call_id,
            length = body.len(),
        )
    }

    fn send(&self, text: &str) {
        self.sip.send(text, self.node);
    }

    pub fn invite(&self, cseq: u32, more: &str) {
        self.invite_with(cseq, more, "");
    }

    /// Asks the node to call this URI in the phone's place (RFC 3515).
    pub fn refer(&self, cseq: u32, target: &str) {
        self.send(&self.request("REFER", cseq, &format!("Refer-To: <{target}>\r\n"), ""));
    }

    /// Accepts the next REFER, and reports that its target has answered (RFC 3515 §2.4.5).
    pub fn follow_refer(&self, cseq: u32) {
        self.answer_refer("202 Accepted");
        self.notify(cseq, 200);
    }

    /// Answers the next REFER with this status line, and returns its `Refer-To`.
    pub fn answer_refer(&self, status: &str) -> String {
        let refer = self.expect("REFER", |message| {
            message.is_request() && message.method() == Method::Refer
        });
        self.send(&response(&refer, status, "", ""));
        String::from_utf8_lossy(refer.header_by_text(b"Refer-To").unwrap_or_default()).into_owned()
    }

    /// Reports this status of the call to the target of a REFER. A final one ends the subscription.
    pub fn notify(&self, cseq: u32, status: u16) {
        let state = if status < 200 { "active" } else { "terminated" };
        let fields = format!(
            "Event: refer\r\nSubscription-State: {state}\r\nContent-Type: message/sipfrag\r\n"
        );
        let line = format!(
            "SIP/2.0 {status} {}\r\n",
            tandem_sip_proto::reason_phrase(status)
        );
        self.send(&self.request("NOTIFY", cseq, &fields, &line));
    }

    /// Holds or resumes the call with a re-INVITE for this direction.
    pub fn hold(&mut self, cseq: u32, direction: &str) {
        self.invite_with(cseq, "", &format!("a={direction}\r\n"));
        self.answered(cseq);
    }

    /// Changes the codec and the tone with a re-INVITE.
    pub fn change_codec(&mut self, cseq: u32, codec: Codec, hertz: f32) {
        self.rtp.set_codec(codec, hertz);
        self.invite(cseq, "");
        self.answered(cseq);
    }

    fn description(&self, attributes: &str) -> String {
        let rtp = self.rtp.address().port();
        let number = self.rtp.codec().payload_type();
        let name = self.rtp.codec().name();
        let clock = self.rtp.codec().clock();
        let channels = if self.rtp.codec() == Codec::Opus {
            "/2"
        } else {
            ""
        };
        format!(
            "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio {rtp} RTP/AVP {number} 101\r\n\
             a=rtpmap:{number} {name}/{clock}{channels}\r\na=rtpmap:101 telephone-event/{clock}\r\n{attributes}"
        )
    }

    fn invite_with(&self, cseq: u32, more: &str, attributes: &str) {
        let sdp = self.description(attributes);
        self.send(&self.request(
            "INVITE",
            cseq,
            &format!("{more}Content-Type: application/sdp\r\n"),
            &sdp,
        ));
    }

    /// Returns the first received message that `wanted` accepts, and drops those before it.
    pub fn received(&self, wanted: impl Fn(&Message) -> bool) -> Option<Message> {
        while let Some((octets, source)) = self.sip.try_receive_datagram() {
            let message = match Message::parse(octets, &Limits::default()) {
                Ok(message) => message,
                // Another program still sends to a port that it knew before.
                Err(_) if source != self.node => continue,
                Err(error) => panic!("the node speaks SIP: {error:?}"),
            };
            if wanted(&message) {
                return Some(message);
            }
        }
        None
    }

    /// Waits for the next message that `wanted` accepts.
    pub fn expect(&self, expected: &str, wanted: impl Fn(&Message) -> bool) -> Message {
        let until = Instant::now() + TIMEOUT;
        loop {
            if let Some(message) = self.received(&wanted) {
                return message;
            }
            assert!(Instant::now() < until, "{} never got {expected}", self.from);
            std::thread::sleep(Duration::from_millis(1));
        }
    }

    pub fn expect_status(&self, status: u16) -> Message {
        self.expect(&status.to_string(), |message| message.status() == status)
    }

    /// Calls, and acknowledges the answer.
    pub fn call(&mut self) {
        self.invite(1, "");
        self.answered(1);
    }

    /// Waits for the 200, and acknowledges it.
    pub fn answered(&mut self, cseq: u32) {
        let answer = self.expect_status(200);
        let tag = answer.to().expect("To").tag().expect("a tag");
        self.to_tag = String::from_utf8_lossy(tag).into_owned();
        self.take_media_target(&answer);
        self.send(&self.request("ACK", cseq, "", ""));
    }

    /// Waits for the re-INVITE of a take-over, accepts it, and returns the address in its Contact.
    pub fn follow_reinvite(&mut self) -> SocketAddr {
        let (invite, sender) = self.next_reinvite();
        self.accept_reinvite(&invite, sender);
        sender
    }

    /// Like [`Self::follow_reinvite`], but does not wait, so that the phone can go on talking. Returns whether one had come.
    pub fn follow_received_reinvite(&mut self) -> bool {
        let Some(invite) = self.received(|message| self.is_new_invite(message)) else {
            return false;
        };
        let sender = self.note_reinvite(&invite);
        self.accept_reinvite(&invite, sender);
        true
    }

    fn accept_reinvite(&mut self, invite: &Message, sender: SocketAddr) {
        self.node = sender;
        self.take_media_target(invite);
        let sdp = self.description("");
        let head = response(invite, "200 OK", "", "Content-Type: application/sdp\r\n");
        self.send(&(head.replace("Length: 0", &format!("Length: {}", sdp.len())) + &sdp));
    }

    /// Waits for the re-INVITE of a take-over, refuses it with this status line, and returns its CSeq number.
    pub fn refuse_reinvite(&mut self, status: &str) -> u32 {
        let (invite, sender) = self.next_reinvite();
        self.refuse(&invite, sender, status);
        self.remote_cseq
    }

    /// Refuses a request of `sender` with this status line.
    pub fn refuse(&self, request: &Message, sender: SocketAddr, status: &str) {
        self.sip.send(response(request, status, "", ""), sender);
    }

    /// Returns the next re-INVITE, and the address in its Contact.
    pub fn next_reinvite(&mut self) -> (Message, SocketAddr) {
        let invite = self.expect("a re-INVITE", |message| self.is_new_invite(message));
        let sender = self.note_reinvite(&invite);
        (invite, sender)
    }

    fn is_new_invite(&self, message: &Message) -> bool {
        message.is_request()
            && message.method() == Method::Invite
            && message
                .cseq()
                .is_ok_and(|cseq| cseq.sequence > self.remote_cseq)
    }

    /// Returns the address in its Contact.
    fn note_reinvite(&mut self, invite: &Message) -> SocketAddr {
        self.remote_cseq = invite.cseq().expect("CSeq").sequence;
        let contact = invite.contact().expect("Contact").expect("valid").uri();
        contact.ip().zip(contact.port()).expect("an address").into()
    }

    fn take_media_target(&mut self, message: &Message) {
        let sdp = String::from_utf8_lossy(message.body());
        let port = sdp.lines().find_map(|line| {
            line.strip_prefix("m=audio ")?
                .split(' ')
                .next()?
                .parse()
                .ok()
        });
        self.target = Some(SocketAddr::new(self.node.ip(), port.expect("a port")));
    }

    /// Returns the node's address for the media of this call.
    pub fn media_target(&self) -> SocketAddr {
        self.target.expect("answered")
    }

    /// Returns the port at which the phone receives audio.
    pub fn media_port(&self) -> u16 {
        self.rtp.address().port()
    }

    /// Returns the phone's RTP endpoint, for a test that writes or reads payloads itself.
    pub fn rtp(&mut self) -> &mut RtpPeer {
        &mut self.rtp
    }

    pub fn call_id(&self) -> &str {
        &self.call_id
    }

    /// Cancels the INVITE with this CSeq number.
    pub fn cancel(&self, cseq: u32) {
        // A CANCEL has the branch of its INVITE (RFC 3261 §9.1).
        let cancel = self.request("CANCEL", cseq, "", "").replace(
            &format!("{cseq}CANCEL;rport"),
            &format!("{cseq}INVITE;rport"),
        );
        self.send(&cancel);
    }

    pub fn bye(&self) {
        self.send(&self.request("BYE", 9, "", ""));
        self.expect("the answer to BYE", |message| {
            message.status() == 200
                && message
                    .header(HeaderName::CSeq)
                    .is_some_and(|cseq| cseq.ends_with(b"BYE"))
        });
    }

    /// Returns the header line with which another phone's INVITE takes over this call (RFC 3891).
    pub fn replaces(&self) -> String {
        let id = &self.call_id;
        let ours = &self.to_tag;
        format!("Replaces: {id};to-tag={ours};from-tag=f{id}\r\n")
    }

    /// Returns the phone's SIP address.
    pub fn sip_address(&self) -> SocketAddr {
        self.sip.address()
    }

    /// Answers a request of the node with 200.
    pub fn answer_ok(&self, request: &Message) {
        self.send(&response(request, "200 OK", "", ""));
    }

    /// Acknowledges a refusal.
    pub fn acknowledge(&mut self, refusal: &Message, cseq: u32) {
        let tag = refusal.to().expect("To").tag().expect("a tag").to_vec();
        self.to_tag = String::from_utf8_lossy(&tag).into_owned();
        // The ACK of a refusal has the branch of its INVITE (RFC 3261 §17.1.1.3).
        let ack = self
            .request("ACK", cseq, "", "")
            .replace(&format!("{cseq}ACK;rport"), &format!("{cseq}INVITE;rport"));
        self.send(&ack);
        self.to_tag.clear();
    }

    /// Changes the frequency of the tone.
    pub fn set_tone(&mut self, hertz: f32) {
        self.rtp.set_tone(hertz);
    }

    /// Sends silence instead of the tone from now on.
    pub fn mute(&mut self) {
        self.speech = Some(VecDeque::new());
    }

    /// Sends samples at the codec's rate in real time, and leaves the phone muted.
    pub fn play(&mut self, samples: &[i16]) {
        self.speech = Some(samples.iter().copied().collect());
        while self.speech.as_ref().is_some_and(|rest| !rest.is_empty()) {
            talk(&mut [&mut *self], Duration::from_millis(100));
        }
    }

    /// Sends 200 ms of silence and 600 ms of a [`vowel()`], and leaves the phone muted.
    pub fn speak(&mut self) {
        self.mute();
        talk(&mut [&mut *self], Duration::from_millis(200));
        let rate = self.rtp.codec().sample_rate();
        self.play(&vowel(rate, Duration::from_millis(600)));
    }

    fn send_audio(&mut self) {
        let timestamp = self.timestamp;
        let packet = match (&mut self.key, &mut self.speech, &mut self.noise) {
            (Some(key), _, _) => self.rtp.audio_packet(timestamp, |frame| key.fill(frame)),
            (None, Some(speech), _) => self.rtp.audio_packet(timestamp, |frame| {
                frame.fill_with(|| speech.pop_front().unwrap_or(0));
            }),
            (None, None, Some(noise)) => {
                self.rtp.audio_packet(timestamp, |frame| noise.fill(frame))
            }
            (None, None, None) => self.rtp.tone_packet(timestamp),
        };
        self.rtp.send(&packet, self.media_target());
        self.timestamp += u32::from(self.rtp.codec().frame_ticks());
    }

    pub fn receive_audio(&mut self) {
        while let Some(datagram) = self.rtp.try_receive() {
            let Ok(packet) = RtpPacket::parse(&datagram) else {
                continue;
            };
            if packet.header.payload_type == 101 {
                self.last_key = packet.payload.first().copied();
            }
            if self.rtp.codec() == Codec::Opus {
                if packet.header.payload_type == Codec::Opus.payload_type() {
                    self.rtp.hear(packet.payload);
                }
            } else if let Some(payload) = packet.payload.first_chunk::<{ Codec::FRAME_OCTETS }>() {
                self.rtp.hear(payload);
            }
        }
    }

    /// Sends DTMF digits as telephone events (RFC 4733).
    pub fn dial(&mut self, keys: &str) {
        for key in keys.chars() {
            let code = u8::try_from("0123456789*#".find(key).expect("a key")).expect("small");
            self.timestamp += 4000;
            let timestamp = self.timestamp;
            for duration in [160_u16, 320, 480, 480, 480] {
                let [high, low] = duration.to_be_bytes();
                let end = if duration == 480 { 0x80 } else { 0 };
                let packet = self
                    .rtp
                    .packet(101, timestamp, &[code, end | 10, high, low]);
                self.rtp.send(&packet, self.media_target());
            }
        }
    }

    /// Sends DTMF digits as audible tones of 100 ms, each followed by a pause of 100 ms.
    pub fn dial_in_band(&mut self, keys: &str) {
        let rate = self.rtp.codec().sample_rate();
        for key in keys.chars() {
            let sound = SignalTone::new(Signal::Key(key), rate);
            for sound in [Some(sound), None] {
                self.key = sound;
                // Counted in frames, so that a late machine does not shorten the tone.
                for _ in 0..5 {
                    talk(&mut [&mut *self], Duration::from_millis(20));
                }
            }
        }
    }

    /// Returns the level difference in decibels between two tones in the received audio.
    pub fn louder(&self, wanted: f32, unwanted: f32) -> f32 {
        self.rtp.louder(wanted, unwanted)
    }

    /// Returns the power of a frequency in the received audio: a quarter of the squared amplitude.
    pub fn power(&self, hertz: f32) -> f32 {
        self.rtp.power(hertz)
    }

    /// Discards the received audio.
    pub fn clear_audio(&mut self) {
        self.receive_audio();
        self.rtp.clear_heard();
    }

    /// Returns the level of the received audio, in decibels below the maximum.
    pub fn level_below_max(&self) -> u8 {
        self.rtp.level_below_max()
    }

    /// Returns the loudest received sample.
    pub fn loudest(&self) -> u16 {
        self.rtp.loudest()
    }
}

/// How long the phones talk before the received audio is judged.
const TALK_TIME: Duration = Duration::from_millis(800);

/// Lets all phones talk until `is_heard` accepts the received audio. A busy machine only costs time.
pub fn talk_until(
    condition: &str,
    phones: &mut [&mut Phone],
    is_heard: impl Fn(&[&mut Phone]) -> bool,
) {
    until(condition, || {
        phones.iter_mut().for_each(|phone| phone.clear_audio());
        talk(phones, TALK_TIME);
        is_heard(phones).then_some(())
    });
}

/// Lets all phones send and receive audio in real time.
pub fn talk(phones: &mut [&mut Phone], time: Duration) {
    let start = Instant::now();
    let mut next = start;
    while start.elapsed() < time {
        for phone in phones.iter_mut() {
            phone.send_audio();
            phone.receive_audio();
        }
        next += Duration::from_millis(20);
        std::thread::sleep(next.saturating_duration_since(Instant::now()));
    }
}
