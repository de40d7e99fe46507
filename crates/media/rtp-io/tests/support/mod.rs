//! Phones that send tones to an engine over the loopback interface.

#![allow(dead_code, reason = "three test programs each use a part")]

pub(crate) mod link;
pub(crate) mod peer;

use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Condvar, LazyLock, Mutex};
use std::time::{Duration, Instant};

use tandem_rtp_io::{
    LegConfig, LegId, Media, MediaConfig, MediaEvent, MediaEvents, MediaOwner, PortRange, start,
};
use tandem_rtp_proto::sdp::{AudioStream, PayloadTypes};
use tandem_rtp_proto::{COMFORT_NOISE, Codec};
use tandem_test_kit::{MEDIA_PORTS_PER_NODE, RtpPeer, TIMEOUT, media_ports, wait_until};

/// A loopback address that no other test process uses, because all use the same ports.
pub(crate) static HOST: LazyLock<IpAddr> = LazyLock::new(|| {
    let [_, high, mid, low] = std::process::id().to_be_bytes();
    // A process id on Linux has at most 22 bits.
    IpAddr::from([127, 128 | high, mid, low])
});

/// Records events and lets tests wait for them.
#[derive(Default)]
pub(crate) struct Events {
    seen: Mutex<Vec<(u64, MediaEvent)>>,
    changed: Condvar,
}

impl MediaEvents for Events {
    fn media_event(&self, cookie: u64, event: MediaEvent) {
        self.seen.lock().expect("no panics").push((cookie, event));
        self.changed.notify_all();
    }
}

impl Events {
    /// The number of matching events so far.
    pub(crate) fn count(&self, what: impl Fn(&(u64, MediaEvent)) -> bool) -> usize {
        let seen = self.seen.lock().expect("no panics");
        seen.iter().filter(|event| what(event)).count()
    }

    /// Waits for a matching event and returns it.
    pub(crate) fn wait(&self, what: impl Fn(&(u64, MediaEvent)) -> bool) -> (u64, MediaEvent) {
        let seen = self.seen.lock().expect("no panics");
        let (seen, timeout) = self
            .changed
            .wait_timeout_while(seen, TIMEOUT, |seen| !seen.iter().any(&what))
            .expect("no panics");
        assert!(!timeout.timed_out(), "no such event; seen: {seen:?}");
        *seen.iter().find(|event| what(event)).expect("found before")
    }
}

/// Starts an engine with ports of its own.
pub(crate) fn engine(change: impl FnOnce(&mut MediaConfig)) -> (Media, MediaOwner, Arc<Events>) {
    let events = Arc::new(Events::default());
    let mut config = MediaConfig {
        ports: PortRange(media_ports(MEDIA_PORTS_PER_NODE)),
        ..MediaConfig::default()
    };
    change(&mut config);
    let (media, owner) = start(config, events.clone()).expect("the engine starts");
    (media, owner, events)
}

/// A leg of the engine, and the phone at its far end.
pub(crate) struct ToneLeg {
    pub(crate) rtp: RtpPeer,
    pub(crate) engine: SocketAddr,
    pub(crate) leg: LegId,
    /// The state of a noise generator, which then replaces the tone.
    pub(crate) noise: Option<u32>,
    /// Timestamp units in which the phone has sent nothing.
    paused: u32,
}

impl ToneLeg {
    /// Opens and starts a leg, outside any mix.
    pub(crate) fn call(media: &Media, codec: Codec, hertz: f32, cookie: u64) -> Self {
        let rtp = RtpPeer::bind(*HOST, codec, hertz);
        let remote = rtp.address();
        Self::call_from(media, rtp, cookie, remote)
    }

    /// Like [`Self::call`], for a phone that the engine reaches at `remote`.
    pub(crate) fn call_from(media: &Media, rtp: RtpPeer, cookie: u64, remote: SocketAddr) -> Self {
        let stream = stream(rtp.codec(), remote);
        let reservation = media
            .reserve_for(*HOST, *HOST, Some(&stream), *HOST)
            .expect("a port");
        let engine = reservation.address();
        let leg = media.open(
            reservation,
            LegConfig {
                stream: Some(stream),
                signalling: tandem_rtp_proto::Signalling::admitted([192, 0, 2, 1].into()),
                media_timeout: None,
                detects_dtmf: Some(false),
                drops_audio_during_dtmf: false,
                cookie,
            },
        );
        media.start(leg);
        Self {
            rtp,
            engine,
            leg,
            noise: None,
            paused: 0,
        }
    }

    pub(crate) fn packet(&mut self) -> Vec<u8> {
        let timestamp = self.paused + self.rtp.timestamp();
        match &mut self.noise {
            Some(state) => self
                .rtp
                .audio_packet(timestamp, |frame| frame.fill_with(|| hiss(state))),
            None => self.rtp.tone_packet(timestamp),
        }
    }

    pub(crate) fn send(&self, packet: &[u8]) {
        self.rtp.send(packet, self.engine);
    }

    /// The number of packets sent.
    pub(crate) fn packets_sent(&self) -> u64 {
        self.rtp.sequence().into()
    }
}

/// A sample of noise between -2,048 and 2,047.
fn hiss(state: &mut u32) -> i16 {
    *state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
    let [high, low, ..] = state.to_be_bytes();
    i16::from_be_bytes([high, low]) >> 4
}

/// The negotiated stream of a phone.
pub(crate) fn stream(codec: Codec, remote: SocketAddr) -> AudioStream {
    let types = PayloadTypes {
        audio: codec.payload_type(),
        dtmf: Some(101),
    };
    AudioStream {
        sends: types,
        receives: types,
        remote_rtcp: SocketAddr::new(remote.ip(), 9),
        ..AudioStream::plain(codec, remote)
    }
}

/// Waits until the engine has received this many packets.
pub(crate) fn wait_for_packets(media: &Media, count: u64) {
    wait_until("the engine has received all packets", || {
        media.counters().packets_in.load(Ordering::Relaxed) >= count
    });
}

/// How long phones talk before the received audio is checked.
const TALK_TIME: Duration = Duration::from_millis(600);

/// Lets all phones talk until a condition on the received audio holds. Repeats the check, because a busy machine causes
/// gaps.
pub(crate) fn talk_until(
    what: &str,
    phones: &mut [ToneLeg],
    is_heard: impl Fn(&[ToneLeg]) -> bool,
) {
    wait_until(what, || {
        phones.iter_mut().for_each(|phone| phone.rtp.clear_heard());
        talk(phones, TALK_TIME);
        is_heard(phones)
    });
}

/// About a quarter of a second, also in timestamp units of G.711 and G.722.
const QUARTER: Duration = Duration::from_millis(240);
const QUARTER_TICKS: u32 = 12 * 160;

/// The first phone, with a tone of 440 Hz, talks and then announces comfort noise. Waits until the second phone hears
/// noise of the announced level. Then the first phone talks again, until that is heard.
pub(crate) fn announce_silence(phones: &mut [ToneLeg; 2]) {
    talk(phones, Duration::from_secs(1));
    let timestamp = u32::from(phones[0].rtp.sequence()) * 160;
    let noise = phones[0].rtp.packet(COMFORT_NOISE, timestamp, &[50]);
    phones[0].send(&noise);
    // Earlier audio may still be in the jitter buffer.
    let mut quarters = 0;
    wait_until("the noise has the announced level", || {
        phones[1].rtp.clear_heard();
        talk(&mut phones[1..], QUARTER);
        quarters += 1;
        !phones[1].rtp.heard().is_empty() && (46..=54).contains(&phones[1].rtp.level_below_max())
    });
    phones[0].paused = quarters * QUARTER_TICKS;
    talk_until("the tone is heard again", phones, |phones| {
        phones[1].rtp.louder(440.0, 1700.0) > 20.0
    });
}

/// Lets all phones send and receive in real time.
pub(crate) fn talk(phones: &mut [ToneLeg], time: Duration) {
    let mut next = Instant::now();
    // Counts packets instead of time, so that a late machine sends all of them.
    for _ in 0..time.as_millis() / 20 {
        for phone in phones.iter_mut() {
            let packet = phone.packet();
            phone.send(&packet);
            phone.rtp.listen();
        }
        next += Duration::from_millis(20);
        std::thread::sleep(next.saturating_duration_since(Instant::now()));
    }
}
