use std::io;
use std::iter::repeat_n;
use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::thread::JoinHandle;
use std::time::Duration;

use tandem_audio::{Prompt, Signal, Sound};
use tandem_rtp_proto::sdp::{AudioStream, WebRtcParameters};
use tandem_rtp_proto::{DialString, Signalling};

use crate::command::Command;
use crate::dropped::{DropReason, Dropped};
use crate::engine::Engine;
use crate::player::{Clip, Music};
use crate::ports::Ports;
use crate::queue::bounded;
use crate::relay::{RelayEnd, RelayedLeg};
use crate::router::Router;
use crate::shared_port::SharedPorts;
use crate::stats::StatsDelta;
use crate::{ForkTarget, NoPort, PortRange, Reservation, TrackSink, VoiceSink};

/// Commands that may wait for a media thread, which takes them every 5 ms. From half of that on, new calls get no
/// port, so that the commands of existing calls find room. Only a full queue blocks the sender.
pub const COMMAND_BOUND: usize = 65_536;

/// Settings of the media engine.
#[derive(Clone, Debug)]
pub struct MediaConfig {
    /// Ports for RTP and RTCP. Default: 10000 to 20000.
    pub ports: PortRange,
    /// A port for the calls that [`Media::reserve_for`] can tell apart. RTCP uses the next one. Default: none.
    pub shared_port: Option<u16>,
    /// The number of media threads. Default: 1. One thread can handle several thousand calls. All legs of a mix are on
    /// the same thread.
    pub shards: usize,
    /// How long a port is not used again after a call. Default: 2 s. If no other port is free, 200 ms are enough for a
    /// port that has received nothing.
    pub quarantine: Duration,
    /// Silence after the answer, before the first packet, until [`MediaEvent::Silent`]. Default: 30 s.
    pub initial_timeout: Duration,
    /// Later silence until [`MediaEvent::Silent`], unless the call's trunk or rule sets another timeout. Default: 15 s.
    pub media_timeout: Duration,
    /// Silence until [`MediaEvent::Silent`] while the call is on hold. Default: 10 min.
    pub hold_timeout: Duration,
}

impl Default for MediaConfig {
    fn default() -> Self {
        Self {
            ports: PortRange(10_000..=20_000),
            shared_port: None,
            shards: 1,
            quarantine: Duration::from_secs(2),
            initial_timeout: Duration::from_secs(30),
            media_timeout: Duration::from_secs(15),
            hold_timeout: Duration::from_secs(600),
        }
    }
}

/// Identifies a leg.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct LegId(pub u64);

/// Identifies a mix: the audio of one room.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct MixId(pub u64);

/// The initial settings of a leg.
#[derive(Clone, Copy, Debug)]
pub struct LegConfig {
    /// The negotiated stream. `None` while our offer has no answer yet; [`Media::update`] then sets it.
    pub stream: Option<AudioStream>,
    /// Evidence from signalling for the peer's address; [`Media::trust`] updates it.
    pub signalling: Signalling,
    /// Replaces [`MediaConfig::media_timeout`].
    pub media_timeout: Option<Duration>,
    /// Whether to detect DTMF tones in the peer's audio, for peers without telephone events.
    pub detects_dtmf: bool,
    /// Whether audio also pauses for the two packets that repeat the end of a telephone event.
    pub drops_audio_during_dtmf: bool,
    /// Returned with every event of the leg.
    pub cookie: u64,
}

/// The listener of a signal.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Toward {
    /// The peer, instead of the room's audio.
    Peer,
    /// The room, while the peer sends no audio. A room on another node does not hear it.
    Room,
}

/// Receives the events of legs. Called on a media thread; it must not block.
pub trait MediaEvents: Send + Sync + 'static {
    /// `cookie` is the one that the leg was opened with.
    fn media_event(&self, cookie: u64, event: MediaEvent);
}

/// An event of a leg.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MediaEvent {
    /// The verified source of the peer's packets. Reported initially and after each change.
    Latched(SocketAddr),
    /// The source of the first packet that does not belong to the peer. Such packets are dropped.
    Foreign(SocketAddr),
    /// The peer pressed a key, reported as an RFC 4733 event.
    Digit(char),
    /// A DTMF tone was detected in the peer's audio; see [`LegConfig::detects_dtmf`]. The same key may also arrive as
    /// [`Self::Digit`].
    DtmfDetected(char),
    /// A prompt has ended.
    PromptDone(Prompt),
    /// All keys of [`Media::dial`] have been sent.
    Dialled,
    /// The peer sends a payload type that was not negotiated. Reported once until the number changes.
    OtherPayloadType(u8),
    /// The peer has sent no RTP, RTCP or keep-alive for this long. Repeated while the silence lasts.
    Silent(Duration),
    /// The peer has sent something after [`Self::Silent`].
    Returned,
    /// The other node of a relayed leg no longer sends anything. Reported once.
    RelayLost,
    /// ICE and DTLS took more than 30 s, or the peer's certificate does not match its fingerprint. Reported once.
    WebRtcFailed,
    /// The statistics so far, about every 5 s.
    Report(LegReport),
    /// The leg is closed.
    Closed(LegReport),
    /// Packets arrived at the port of a closed leg, more than half a second after [`Self::Closed`].
    AfterEnd {
        /// The source of the last packet.
        source: SocketAddr,
        /// The number of packets within one second.
        packets: u64,
    },
}

/// Statistics of a leg.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct LegReport {
    /// RTP packets received.
    pub packets_in: u64,
    /// RTP packets sent.
    pub packets_out: u64,
    /// RTP packets that were expected and did not arrive.
    pub lost: u64,
    /// Frames generated within the stream in place of frames that were lost or too late.
    pub concealed: u64,
    /// Packets that arrived too late, or twice.
    pub late: u64,
    /// Packets from a source that does not belong to the peer.
    pub foreign: u64,
    /// Packets that failed SRTP authentication, or were replayed.
    pub refused: u64,
    /// Packets with a payload type that was not negotiated.
    pub unplayable: u64,
    /// DTMF keys received.
    pub digits: u64,
    /// The last interarrival jitter, in microseconds.
    pub jitter_us: u64,
    /// The level of the peer's speech in dB below full scale, 0 to 60: as stated by the peer (RFC 6464), otherwise as
    /// measured. `None` if there was no speech, or if the room is on another node.
    pub level_below: Option<u8>,
    /// Octets of RTP payloads received.
    pub octets_in: u64,
    /// Octets of RTP payloads sent.
    pub octets_out: u64,
    /// The estimated mean opinion score in hundredths, 100 to 450; 0 if nothing was received.
    pub mos_hundredths: u16,
}

impl LegReport {
    /// The estimated mean opinion score, 1 to 4.5; `None` if nothing was received.
    #[must_use]
    pub fn mos(&self) -> Option<f32> {
        (self.mos_hundredths > 0).then(|| f32::from(self.mos_hundredths) / 100.0)
    }
}

/// Counters of the engine since its start.
#[derive(Default, Debug)]
pub struct Counters {
    /// RTP packets received.
    pub packets_in: AtomicU64,
    /// RTP packets sent.
    pub packets_out: AtomicU64,
    /// Frames generated in place of frames that were lost or too late.
    pub concealed: AtomicU64,
    /// Packets from sources that do not belong to the peer.
    pub foreign: AtomicU64,
    /// Packets that were not played, by reason.
    pub dropped: Dropped,
    /// Packets that arrived more than half a second after their leg was closed.
    pub after_end: AtomicU64,
    /// RTP packets of closed legs that did not arrive.
    pub lost: AtomicU64,
    /// Open legs.
    pub legs: AtomicU64,
    /// How often a media thread was more than 20 ms late.
    pub stalls: AtomicU64,
    /// Microseconds that the media threads have worked.
    pub busy_us: AtomicU64,
}

impl Counters {
    /// Counts a packet that is not played.
    pub(crate) fn drop_one(&self, reason: DropReason) {
        self.dropped.add(reason, 1);
        if matches!(
            reason,
            DropReason::ForeignSource | DropReason::Unauthenticated
        ) {
            self.foreign.fetch_add(1, Ordering::Relaxed);
        }
    }

    pub(crate) fn add(&self, delta: StatsDelta) {
        self.packets_in
            .fetch_add(delta.packets_in, Ordering::Relaxed);
        self.packets_out
            .fetch_add(delta.packets_out, Ordering::Relaxed);
        self.concealed.fetch_add(delta.concealed, Ordering::Relaxed);
    }
}

/// A handle to the media engine. A clone is another handle to the same engine.
#[derive(Clone)]
pub struct Media {
    shared: Arc<Shared>,
}

struct Shared {
    router: Arc<Router>,
    ports: Ports,
    shared_ports: Option<SharedPorts>,
    next_leg: AtomicU64,
    counters: Arc<Counters>,
}

/// Owns the media threads.
pub struct MediaOwner {
    router: Arc<Router>,
    threads: Vec<JoinHandle<()>>,
}

/// Starts the media threads.
///
/// # Errors
/// The system has no resources for another thread or file descriptor.
pub fn start(config: MediaConfig, events: Arc<dyn MediaEvents>) -> io::Result<(Media, MediaOwner)> {
    let shards = config.shards.max(1);
    let (senders, inboxes): (Vec<_>, Vec<_>) = (0..shards)
        .map(|_| bounded(COMMAND_BOUND))
        .collect::<io::Result<_>>()?;
    let ports = Ports::new(&config.ports, config.quarantine);
    if let Some(port) = config.shared_port {
        ports.exclude(port);
    }
    let counters = Arc::new(Counters::default());
    let router = Arc::new(Router::new(senders.clone()));
    let mut owner = MediaOwner {
        router: Arc::clone(&router),
        threads: Vec::new(),
    };
    let config = Arc::new(config);
    let each = inboxes.into_iter().zip(repeat_n(events, shards));
    for (shard, (inbox, events)) in each.enumerate() {
        let engine = Engine::new(
            Arc::clone(&config),
            (shard, inbox),
            senders.clone(),
            ports.clone(),
            events,
            Arc::clone(&counters),
        );
        let thread = engine.and_then(|engine| {
            let builder = std::thread::Builder::new().name(format!("rtp-{shard}"));
            builder.spawn(|| engine.run())
        });
        match thread {
            Ok(thread) => owner.threads.push(thread),
            Err(error) => {
                owner.shutdown();
                return Err(error);
            }
        }
    }
    let shared = Shared {
        router,
        ports,
        shared_ports: config
            .shared_port
            .map(|port| SharedPorts::new(port, config.quarantine, senders[0].clone())),
        next_leg: AtomicU64::new(1),
        counters,
    };
    let media = Media {
        shared: Arc::new(shared),
    };
    Ok((media, owner))
}

impl Media {
    /// Reserves a free port on `bind`. [`Reservation::address`] returns it with the address `announced`.
    ///
    /// # Errors
    /// [`NoPort`], also while a media thread is far behind its commands.
    pub fn reserve(&self, bind: IpAddr, announced: IpAddr) -> Result<Reservation, NoPort> {
        if self.shared.router.is_congested() {
            return Err(NoPort);
        }
        self.shared.ports.reserve(bind, announced)
    }

    /// Like [`Self::reserve`], for a peer whose SIP comes from `sip_host`. Reserves the shared port if `offer` shows the
    /// source of the peer's packets, and no other call has that source.
    ///
    /// # Errors
    /// [`NoPort`].
    pub fn reserve_for(
        &self,
        (bind, announced): (IpAddr, IpAddr),
        offer: Option<&AudioStream>,
        sip_host: IpAddr,
    ) -> Result<Reservation, NoPort> {
        if let (Some(ports), Some(offer)) = (&self.shared.shared_ports, offer)
            && offer.has_address
            && offer.remote.is_ipv4() == bind.is_ipv4()
            && Signalling::admitted(sip_host).can_see(offer.remote.ip())
            && !self.shared.router.is_congested()
            && let Some(claim) = ports.claim(bind, self.next_leg(), offer.remote, sip_host)
        {
            return Ok(Reservation::shared(claim, announced));
        }
        self.reserve(bind, announced)
    }

    /// Opens a leg. Its audio starts with [`Self::start_early`] or [`Self::start`]. After [`MediaOwner::shutdown`] no
    /// leg is opened.
    #[must_use]
    pub fn open(&self, reservation: Reservation, config: LegConfig) -> LegId {
        let leg = reservation
            .claim()
            .map_or_else(|| self.next_leg(), |claim| claim.leg);
        let command = Command::Open(leg, Box::new((reservation, config)));
        self.shared.router.open(leg, command);
        leg
    }

    /// Removes background noise from the audio that rooms on this node receive (RNNoise). Adds 10 ms of delay.
    pub fn suppress_noise(&self, leg: LegId) {
        self.send(leg, Command::SuppressNoise(leg));
    }

    /// Starts early media before the answer. No timeout runs yet.
    pub fn start_early(&self, leg: LegId) {
        self.send(leg, Command::Early(leg));
    }

    /// Starts audio and timeouts when the call is answered.
    pub fn start(&self, leg: LegId) {
        self.send_lazily(leg, Command::Start(leg));
    }

    /// Applies a newly negotiated session, such as hold, resume, or a new address, codec or key.
    pub fn update(&self, leg: LegId, stream: AudioStream) {
        self.send(leg, Command::Update(leg, Box::new(stream)));
    }

    /// Like [`Self::update`], for WebRTC media. `stream` is `None` while our offer has no answer. The leg must not be on
    /// the shared port.
    pub fn update_webrtc(
        &self,
        leg: LegId,
        stream: Option<AudioStream>,
        parameters: WebRtcParameters,
    ) {
        self.send(
            leg,
            Command::UpdateWebRtc(leg, Box::new((stream, parameters))),
        );
    }

    /// Whether this is [`MediaConfig::shared_port`].
    #[must_use]
    pub fn is_shared_port(&self, port: u16) -> bool {
        self.shared
            .shared_ports
            .as_ref()
            .is_some_and(|shared| shared.port == port)
    }

    /// Updates the evidence for the peer's address, when the peer has confirmed the session or signals from another
    /// host. It matters until the peer's media arrives.
    pub fn trust(&self, leg: LegId, signalling: Signalling) {
        self.send(leg, Command::Trust(leg, signalling));
    }

    /// Adds a leg to a mix: it hears, and is heard by, all other legs in it. Like all commands, this has no effect on a
    /// closed leg.
    pub fn join(&self, leg: LegId, mix: MixId) {
        self.shared.router.join(leg, mix);
    }

    /// Removes a leg from its mix.
    pub fn leave(&self, leg: LegId) {
        self.send_lazily(leg, Command::Leave(leg));
    }

    /// Returns a leg's own audio to it.
    pub fn echo(&self, leg: LegId) {
        self.send(leg, Command::Echo(leg));
    }

    /// Plays a prompt after those already queued.
    pub fn play(&self, leg: LegId, prompt: Prompt) {
        self.send(leg, Command::Play(leg, Clip::Prompt(prompt)));
    }

    /// Plays a sound once to the peer, in place of its room, after the queued prompts and sounds. Before the answer, the
    /// sound waits. No event follows.
    pub fn announce(&self, leg: LegId, sound: Sound) {
        self.send(leg, Command::Play(leg, Clip::Sound(sound)));
    }

    /// Plays music to the peer in place of its room; `None` stops it. Prompts and announcements interrupt it.
    pub fn set_music(&self, leg: LegId, music: Option<Music>) {
        self.send(leg, Command::Music(leg, music));
    }

    /// Copies the audio from the peer to the first target, and the audio for the peer to the second. `None` ends a copy.
    pub fn fork(&self, leg: LegId, targets: [Option<ForkTarget>; 2]) {
        self.send(leg, Command::Fork(leg, Box::new(targets)));
    }

    /// Sends DTMF keys after those already queued: as telephone events if the peer accepts them, otherwise as tones.
    /// [`MediaEvent::Dialled`] follows.
    pub fn dial(&self, leg: LegId, digits: DialString) {
        self.send(leg, Command::Dial(leg, Box::new(digits)));
    }

    /// Plays a signal to the peer or the room until another replaces it; `None` stops it.
    pub fn signal(&self, leg: LegId, toward: Toward, signal: Option<Signal>) {
        self.send(leg, Command::Signal(leg, toward, signal));
    }

    /// Stops or resumes the audio that others hear from the peer.
    pub fn mute(&self, leg: LegId, is_muted: bool) {
        self.send(leg, Command::Mute(leg, is_muted));
    }

    /// Stops or resumes the audio that the peer hears from others.
    pub fn deafen(&self, leg: LegId, is_deaf: bool) {
        self.send(leg, Command::Deafen(leg, is_deaf));
    }

    /// Leaves these legs, and no others, out of the mix that the peer hears.
    pub fn set_unheard(&self, leg: LegId, unheard: Box<[LegId]>) {
        self.send(leg, Command::SetUnheard(leg, unheard));
    }

    /// Also sends the peer's audio to `sink`, while the leg is in a mix. `None` stops that.
    pub fn set_track(&self, leg: LegId, sink: Option<Arc<dyn TrackSink>>) {
        self.send_lazily(leg, Command::SetTrack(leg, sink));
    }

    /// Also sends the peer's decoded audio to `sink` until that is dropped or replaced, while the leg is in a mix or hears
    /// its echo.
    pub fn record(&self, leg: LegId, sink: Weak<dyn VoiceSink>) {
        self.send(leg, Command::Record(leg, sink));
    }

    /// Closes the leg; [`MediaEvent::Closed`] follows.
    pub fn close(&self, leg: LegId) {
        self.shared.router.close(leg);
    }

    /// Counters since the start of the engine.
    #[must_use]
    pub fn counters(&self) -> &Counters {
        &self.shared.counters
    }

    /// The number of ports in use.
    #[must_use]
    pub fn ports_in_use(&self) -> usize {
        self.shared.ports.in_use()
    }

    pub(crate) fn next_leg(&self) -> LegId {
        LegId(self.shared.next_leg.fetch_add(1, Ordering::Relaxed))
    }

    pub(crate) fn open_relayed(&self, leg: LegId, relayed: Box<RelayedLeg>) {
        let command = Command::OpenRelayed(leg, relayed);
        self.shared.router.open(leg, command);
    }

    pub(crate) fn attach(&self, leg: LegId, end: Box<RelayEnd>) {
        self.send(leg, Command::Attach(leg, end));
    }

    /// Sends a command that may be lost. Returns `false` if the queue is full.
    pub(crate) fn deliver(&self, leg: LegId, command: Command) -> bool {
        self.shared.router.deliver(leg, command)
    }

    pub(crate) fn deliver_lazily(&self, leg: LegId, command: Command) {
        self.shared.router.deliver_lazily(leg, command);
    }

    fn send(&self, leg: LegId, command: Command) {
        self.shared.router.send_to_leg(leg, command);
    }

    fn send_lazily(&self, leg: LegId, command: Command) {
        self.shared.router.send_lazily(leg, command);
    }
}

impl MediaOwner {
    /// Whether all media threads are running. A thread that has ended before [`Self::shutdown`] has panicked, and its
    /// legs are lost.
    #[must_use]
    pub fn is_running(&self) -> bool {
        !self.threads.iter().any(JoinHandle::is_finished)
    }

    /// Closes all legs and joins the threads.
    pub fn shutdown(self) {
        self.router.stop();
        for thread in self.threads {
            if thread.join().is_err() {
                tracing::error!("a media thread panicked");
            }
        }
    }
}
