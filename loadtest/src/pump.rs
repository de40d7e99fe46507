//! Sends and receives the audio of many streams on one thread, in real time.

use std::collections::HashMap;
use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use nix::sys::epoll::{Epoll, EpollCreateFlags, EpollEvent, EpollFlags, EpollTimeout};
use tandem_rtp_proto::srtp::{MAX_OVERHEAD, Protector, SrtpKeys, Unprotector};
use tandem_rtp_proto::{Codec, RtpHeader};

use crate::cpu::{Meter, Reading};
use crate::histogram::Histogram;
use crate::marker::{BURST_EVERY, BurstEncoder, Payload, Stamp, begins_burst, silence};
use crate::receiver::{Arrival, StreamReceiver};
use crate::report::MediaReport;

/// Steps of a millisecond in one frame. In each step, one of 20 groups of streams sends its packets.
const STEPS: u32 = 20;
const STEP: Duration = Duration::from_millis(1);
/// The length of a packet in octets before encryption.
const LENGTH: usize = RtpHeader::OCTETS + Codec::FRAME_OCTETS;
/// The maximum number of events from one `epoll_wait`.
const READY: usize = 1024;
/// The nice value of the measuring thread.
const NICE: i32 = -15;
/// The time to wait for packets after the last one was sent.
const DRAIN: Duration = Duration::from_millis(300);

/// A bidirectional audio stream.
pub struct Stream {
    /// A non-blocking socket.
    pub socket: UdpSocket,
    /// The destination of the audio.
    pub remote: SocketAddr,
    /// The index of the stream that is expected to arrive; the stream's own index for an echo.
    pub partner: usize,
    /// The SRTP keys of both directions; `None` without encryption.
    pub keys: Option<SrtpKeys>,
}

/// A new destination for the audio of a stream.
#[derive(Clone, Copy, Debug)]
pub struct Redirect {
    /// The address of the stream's socket.
    pub local: SocketAddr,
    /// Replaces [`Stream::remote`].
    pub remote: SocketAddr,
}

/// The audio to send.
#[derive(Clone, Copy, Debug)]
pub struct Pattern {
    /// The codec of the payload.
    pub codec: Codec,
    /// Whether to use bursts instead of stamps, for a server that decodes and mixes.
    pub bursts: bool,
    /// The duration of sending.
    pub time: Duration,
    /// The part at the start that is not counted.
    pub warm_up: Duration,
}

/// Sends and receives all streams.
pub struct Pump {
    pattern: Pattern,
    epoll: Epoll,
    senders: Vec<StreamSender>,
    receivers: Vec<StreamReceiver>,
    /// The index of each stream, by the address of its socket.
    indexes: HashMap<SocketAddr, usize>,
    epoch: Instant,
    delays: Histogram,
    ready: Vec<EpollEvent>,
    sent: u64,
    counted_sent: u64,
    most_behind: Duration,
}

/// The sending half of a stream.
struct StreamSender {
    stream: Stream,
    srtp: Option<(Protector, Unprotector)>,
    header: RtpHeader,
    bursts: Option<BurstEncoder>,
    index: u32,
    burst_at: Option<Instant>,
}

impl Pump {
    /// Prepares the streams.
    ///
    /// # Errors
    /// If a socket cannot be added to epoll.
    pub fn new(streams: Vec<Stream>, pattern: Pattern) -> io::Result<Self> {
        let epoll = Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC)?;
        let mut senders = Vec::new();
        let mut receivers = Vec::new();
        let mut indexes = HashMap::new();
        for (index, stream) in (0_u32..).zip(streams) {
            let event = EpollEvent::new(EpollFlags::EPOLLIN, index.into());
            epoll.add(&stream.socket, event)?;
            indexes.insert(stream.socket.local_addr()?, senders.len());
            let partner = u32::try_from(stream.partner).unwrap_or(u32::MAX);
            let burst_codec = pattern.bursts.then_some(pattern.codec);
            receivers.push(StreamReceiver::new(index, partner, burst_codec));
            senders.push(StreamSender::new(index, stream, pattern));
        }
        Ok(Self {
            pattern,
            epoll,
            senders,
            receivers,
            indexes,
            epoch: Instant::now(),
            delays: Histogram::default(),
            ready: vec![EpollEvent::empty(); READY],
            sent: 0,
            counted_sent: 0,
            most_behind: Duration::ZERO,
        })
    }

    /// Sends for the pattern's time. Calls `meanwhile` every millisecond for other short work.
    ///
    /// Measures the processor time of `server` from the end of the warm-up to the last packet.
    pub fn run(&mut self, server: Option<&Meter>, mut meanwhile: impl FnMut()) -> MediaReport {
        self.run_with_redirects(server, || {
            meanwhile();
            Vec::new()
        })
    }

    /// Like [`Self::run`], and follows the redirects that `meanwhile` returns.
    pub fn run_with_redirects(
        &mut self,
        server: Option<&Meter>,
        mut meanwhile: impl FnMut() -> Vec<Redirect>,
    ) -> MediaReport {
        go_first();
        self.forget_what_waits();
        self.epoch = Instant::now();
        let read = || server.and_then(|server| server.read().ok());
        let mut from = read();
        let mut from_at = self.epoch;
        let mut forwarded_from = self.received();
        let steps = steps_of(self.pattern.time);
        let warm_up = steps_of(self.pattern.warm_up);
        for step in 0..steps {
            self.wait_for(step);
            if step == warm_up {
                from = read();
                from_at = Instant::now();
                forwarded_from = self.received();
            }
            self.send(step);
            self.receive();
            self.follow(&meanwhile());
        }
        let spent = read().zip(from).map(|(until, from)| until.since(from));
        let forwarded = self.received() - forwarded_from;
        let spent_in = from_at.elapsed();
        let deadline = Instant::now() + DRAIN;
        for step in steps.. {
            if Instant::now() >= deadline {
                break;
            }
            self.wait_for(step);
            self.receive();
            self.follow(&meanwhile());
        }
        self.report(forwarded, spent, spent_in)
    }

    fn follow(&mut self, redirects: &[Redirect]) {
        for redirect in redirects {
            // A call whose partner was not answered has no stream.
            if let Some(index) = self.indexes.get(&redirect.local) {
                self.senders[*index].stream.remote = redirect.remote;
            }
        }
    }

    fn wait_for(&mut self, step: u32) {
        let due = self.epoch + STEP * step;
        let now = Instant::now();
        match due.checked_duration_since(now) {
            Some(wait) => std::thread::sleep(wait),
            None => self.most_behind = self.most_behind.max(now - due),
        }
    }

    /// Empties the sockets, where silence has accumulated since the first calls were answered. The packets are
    /// decrypted, because SRTP must not miss a wrap-around of the sequence number: later packets would fail to decrypt.
    fn forget_what_waits(&mut self) {
        let mut buffer = [0; 1500];
        for sender in &mut self.senders {
            while let Ok((count, _)) = sender.stream.socket.recv_from(&mut buffer) {
                if let Some((_, unprotector)) = &mut sender.srtp {
                    // Packets that fail to decrypt have no valid sequence number.
                    let _ = unprotector.unprotect(&mut buffer[..count]);
                }
            }
        }
    }

    fn send(&mut self, step: u32) {
        let now = Instant::now();
        let sent_us = u64::try_from((now - self.epoch).as_micros()).unwrap_or(u64::MAX);
        let first_counted = self.first_counted();
        let turn = usize::try_from(step % STEPS).expect("below 20");
        let sending = self.senders.iter_mut().enumerate().skip(turn);
        for (stream, sender) in sending.step_by(STEPS as usize) {
            let is_counted = sender.index >= first_counted;
            let stream = u32::try_from(stream).unwrap_or(u32::MAX);
            if sender.send_packet(stream, sent_us, now, self.pattern.codec) {
                self.sent += 1;
                self.counted_sent += u64::from(is_counted);
            }
        }
    }

    fn receive(&mut self) {
        let mut buffer = [0; 1500];
        // Each round reads one packet from each ready socket. Sockets with more packets are ready again.
        for _ in 0..STEPS {
            let Ok(count @ 1..) = self.epoll.wait(&mut self.ready, EpollTimeout::ZERO) else {
                return;
            };
            for at in 0..count {
                let stream = usize::try_from(self.ready[at].data()).expect("an index");
                self.receive_packet(stream, &mut buffer);
            }
        }
    }

    fn receive_packet(&mut self, stream: usize, buffer: &mut [u8; 1500]) {
        let sender = &mut self.senders[stream];
        let Ok((mut count, source)) = sender.stream.socket.recv_from(buffer) else {
            return;
        };
        if source != sender.stream.remote {
            return;
        }
        if let Some((_, unprotector)) = &mut sender.srtp {
            // Packets that fail to decrypt count as lost.
            let Ok(opened) = unprotector.unprotect(&mut buffer[..count]) else {
                return;
            };
            count = opened;
        }
        let sender = &self.senders[stream];
        let partner = self.senders.get(sender.stream.partner);
        let arrival = Arrival {
            epoch: self.epoch,
            now: Instant::now(),
            first_counted: self.first_counted(),
            burst_at: partner.and_then(|partner| partner.burst_at),
        };
        self.receivers[stream].receive(&buffer[..count], &arrival, &mut self.delays);
    }

    /// The index of the first packet after the warm-up.
    fn first_counted(&self) -> u32 {
        steps_of(self.pattern.warm_up) / STEPS
    }

    fn received(&self) -> u64 {
        let counts = self.receivers.iter().map(StreamReceiver::counts);
        counts.map(|counts| counts.packets).sum()
    }

    fn report(&self, forwarded: u64, spent: Option<Reading>, spent_in: Duration) -> MediaReport {
        let expected = if self.pattern.bursts {
            self.counted_sent / u64::from(BURST_EVERY)
        } else {
            self.counted_sent
        };
        let mut report = MediaReport::new(self.pattern, self.sent, expected);
        report.epoch = Some(self.epoch);
        let counted = self.epoch + self.pattern.warm_up..self.epoch + self.pattern.time;
        for receiver in &self.receivers {
            report.add(receiver, &counted);
        }
        report.finish(&self.delays, self.most_behind);
        if let Some(spent) = spent {
            report.spend(spent, forwarded, spent_in);
        }
        report
    }
}

impl StreamSender {
    fn new(index: u32, stream: Stream, pattern: Pattern) -> Self {
        let header = RtpHeader {
            marker: true,
            payload_type: pattern.codec.payload_type(),
            sequence: 0,
            timestamp: index.wrapping_mul(0x9e37_79b9),
            ssrc: 0x7000_0000 | index,
        };
        let srtp = stream
            .keys
            .map(|keys| (Protector::new(&keys), Unprotector::new(&keys)));
        Self {
            stream,
            srtp,
            header,
            bursts: pattern.bursts.then(|| BurstEncoder::new(pattern.codec)),
            index: 0,
            burst_at: None,
        }
    }

    /// Sends the next packet, and returns whether that succeeded.
    fn send_packet(&mut self, stream: u32, sent_us: u64, now: Instant, codec: Codec) -> bool {
        let mut packet = [silence(codec); LENGTH + MAX_OVERHEAD];
        let (head, body) = packet.split_at_mut(RtpHeader::OCTETS);
        let payload: &mut Payload = body.first_chunk_mut().expect("the frame's part");
        let index = self.index;
        match &mut self.bursts {
            Some(bursts) => bursts.frame(stream, index, payload),
            None => Stamp {
                stream,
                index,
                sent_us,
            }
            .write(payload),
        }
        if self.bursts.is_some() && begins_burst(stream, index) {
            self.burst_at = Some(now);
        }
        self.header
            .write(head.first_chunk_mut().expect("the header's part"));
        self.header.marker = false;
        self.header.sequence = self.header.sequence.wrapping_add(1);
        self.header.timestamp = self.header.timestamp.wrapping_add(160);
        self.index += 1;
        let length = match &mut self.srtp {
            Some((protector, _)) => protector.protect(&mut packet, LENGTH),
            None => Some(LENGTH),
        };
        let sent = length.map(|length| {
            let Stream { socket, remote, .. } = &self.stream;
            socket.send_to(&packet[..length], remote)
        });
        matches!(sent, Some(Ok(_)))
    }
}

/// Raises the priority of this thread, because its own delays would distort the measured ones.
fn go_first() {
    // This needs privileges. Without them, the report still shows how far the generator fell behind.
    let _ = rustix::process::setpriority_process(None, NICE);
}

fn steps_of(time: Duration) -> u32 {
    u32::try_from(time.as_millis()).unwrap_or(u32::MAX)
}
