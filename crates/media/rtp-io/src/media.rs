//! Starts the media threads, and sends them commands. A *leg* is the audio of one call, and its *peer* is the phone or
//! carrier. Legs in the same *mix* hear each other.
//!
//! A call first reserves a port (`reserve`), then opens its leg (`open`), starts the audio (`start`), joins the mix of
//! its room (`join`), and is closed (`close`). The methods for a leg only queue a command; results arrive as
//! `MediaEvent`s.

mod shared_ports;
mod stream_leg;
mod track_input;

use std::io;
use std::iter::repeat_n;
use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use tandem_audio::{Endpointing, Prompt, Signal, Sound};
use tandem_model::{MachineDetection, VoiceRole};
use tandem_rtp_proto::sdp::{AudioStream, WebRtcParameters};
use tandem_rtp_proto::{DialString, Signalling};

use self::shared_ports::SharedPorts;
pub use self::stream_leg::StreamLeg;
pub use self::track_input::TrackInput;
use crate::command::Command;
use crate::config::{LegConfig, MediaConfig};
use crate::counters::Counters;
use crate::engine::Engine;
use crate::event::MediaEvents;
use crate::id::{LegId, MixId};
use crate::listener::{ListenRequest, UtteranceSink};
use crate::player::{Clip, Music, Playback, Toward};
use crate::ports::{PortRange, Ports, PortsByAddress};
use crate::queue::bounded;
use crate::relay::{RelayEnd, RelayedLeg};
use crate::router::Router;
use crate::{ForkTarget, NoPort, PortChange, Reservation, SampleSink, TrackSink, VoiceSink};

/// Commands that may wait for a media thread, which takes them every 5 ms. From half of that on, new calls get no
/// port, so that the commands of existing calls find room. Only a full queue blocks the sender.
pub const COMMAND_BOUND: usize = 65_536;

/// A handle to the media engine. A clone is another handle to the same engine.
#[derive(Clone)]
pub struct Media {
    shared: Arc<Shared>,
}

struct Shared {
    router: Arc<Router>,
    ports: PortsByAddress,
    port_range: PortRange,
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
    let new_range = || {
        let ports = Ports::new(&config.ports, config.quarantine).with_dscp(config.dscp);
        if let Some(port) = config.shared_port {
            ports.exclude(port);
        }
        ports
    };
    let ports = PortsByAddress::new(&config.floating_ips, new_range);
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
            shard,
            inbox,
            senders.clone(),
            ports.fixed().clone(),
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
                // The threads that have started would otherwise run on without an owner.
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
            .map(|port| SharedPorts::new(port, &config, senders[0].clone())),
        port_range: config.ports.clone(),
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
        // New calls are refused early, so that the commands of existing ones still find room.
        if self.shared.router.is_congested() {
            return Err(NoPort);
        }
        self.shared.ports.at(bind).reserve(bind, announced)
    }

    /// Like [`Self::reserve`], for a peer whose SIP comes from `sip_host`. Reserves the shared port if `offer` shows the
    /// source of the peer's packets, and no other call has that source.
    ///
    /// # Errors
    /// [`NoPort`].
    pub fn reserve_for(
        &self,
        bind: IpAddr,
        announced: IpAddr,
        offer: Option<&AudioStream>,
        sip_host: IpAddr,
    ) -> Result<Reservation, NoPort> {
        // A wrong guess would connect strangers, so the port is shared only if the source of the peer's packets is
        // known in advance.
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

    /// Reserves the port that a call has had in another process, where the peer of `stream` still sends.
    /// `announced` is that port with the address that the peer knows.
    ///
    /// # Errors
    /// [`NoPort`] if another call or program has the port, or if it is no longer among the configured ones.
    pub fn reserve_former(
        &self,
        bind: IpAddr,
        announced: SocketAddr,
        stream: &AudioStream,
        sip_host: IpAddr,
    ) -> Result<Reservation, NoPort> {
        match &self.shared.shared_ports {
            Some(ports) if ports.port == announced.port() => ports
                .claim(bind, self.next_leg(), stream.remote, sip_host)
                .map(|claim| Reservation::shared(claim, announced.ip()))
                .ok_or(NoPort),
            Some(_) | None => self.shared.ports.at(bind).reserve_former(bind, announced),
        }
    }

    /// Leaves these ports of [`MediaConfig::floating_ips`] to [`Self::reserve_former`], in place of the last ones.
    pub fn keep_free(&self, addresses: &[SocketAddr]) {
        self.shared.ports.keep_free(addresses);
    }

    /// The number of RTP ports in the configured range.
    #[must_use]
    pub fn port_count(&self) -> usize {
        self.shared.ports.fixed().size()
    }

    /// Whether a port of this host is one for the RTP or RTCP of calls.
    #[must_use]
    pub fn has_port(&self, port: u16) -> bool {
        let is_shared = |shared: &SharedPorts| matches!(port.checked_sub(shared.port), Some(0 | 1));
        self.shared.port_range.0.contains(&port)
            || self.shared.shared_ports.as_ref().is_some_and(is_shared)
    }

    /// Whether more than `count` ports are neither in use nor in quarantine.
    #[must_use]
    pub fn has_more_free_ports_than(&self, count: usize) -> bool {
        self.shared
            .ports
            .iter()
            .all(|ports| ports.has_more_than(count))
    }

    /// Opens a leg. Its audio starts with [`Self::start_early`] or [`Self::start`]. After [`MediaOwner::shutdown`] no
    /// leg is opened.
    #[must_use]
    pub fn open(&self, reservation: Reservation, config: LegConfig) -> LegId {
        // The directory of a shared port already knows the leg by an id.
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

    /// Asks for one [`MediaEvent::SpeechSent`](crate::MediaEvent::SpeechSent) when the peer is next sent speech of its room.
    /// Prompts, music and keys do not count. The request expires after 6,000 frames or packets, which is about two minutes.
    pub fn await_speech(&self, leg: LegId) {
        self.send(leg, Command::AwaitSpeech(leg));
    }

    /// Like [`Self::await_speech`], whose request it replaces, but the room's audio also counts while the peer hears music
    /// or a prompt in its place. This request does not expire.
    pub fn await_sound(&self, leg: LegId) {
        self.send(leg, Command::AwaitSound(leg));
    }

    /// Asks for one [`MediaEvent::Beep`](crate::MediaEvent::Beep) if the peer sends a beep within `duration`. No audio is
    /// held back for that.
    pub fn await_beep(&self, leg: LegId, duration: Duration) {
        self.send_lazily(leg, Command::AwaitBeep(leg, duration));
    }

    /// Asks for one [`MediaEvent::AnsweredBy`](crate::MediaEvent::AnsweredBy), from the peer's audio from now on. No audio is held
    /// back for that.
    pub fn detect_machine(&self, leg: LegId, settings: MachineDetection) {
        self.send(leg, Command::DetectMachine(leg, Box::new(settings)));
    }

    /// Reports the peer's utterances to `sink`, in a room or not, until [`Self::stop_listening`]. A further call replaces this one,
    /// and drops an unfinished utterance without an event.
    ///
    /// The echo of playbacks and announcements is ignored. Nothing is heard while the peer is muted or on hold. A sensitive input
    /// also cancels the unfinished utterance.
    pub fn listen(&self, leg: LegId, settings: Endpointing, sink: Arc<dyn UtteranceSink>) {
        self.send(
            leg,
            Command::Listen(leg, Some(Box::new(ListenRequest { settings, sink }))),
        );
    }

    /// Ends [`Self::listen`], and drops an unfinished utterance without an event.
    pub fn stop_listening(&self, leg: LegId) {
        self.send_lazily(leg, Command::Listen(leg, None));
    }

    /// Says whose audio a leg has, for [`MediaEvent::Speech`](crate::MediaEvent::Speech). By default it is a person's.
    pub fn set_role(&self, leg: LegId, role: VoiceRole) {
        self.send_lazily(leg, Command::SetRole(leg, role));
    }

    /// Begins or ends a sensitive input. Meanwhile the peer's audio is dropped where it arrives, before any room, relay, tap or fork
    /// gets it. Its keys are still reported. Unlike a mute, this is not undone by a room.
    pub fn set_sensitive(&self, leg: LegId, is_sensitive: bool) {
        self.send(leg, Command::SetSensitive(leg, is_sensitive));
    }

    /// Starts early media before the answer. No timeout runs yet.
    pub fn start_early(&self, leg: LegId) {
        self.send(leg, Command::Early(leg));
    }

    /// Like [`Self::start_early`], but the peer's audio is dropped until [`Self::start`].
    pub fn start_sending_early(&self, leg: LegId) {
        self.send(leg, Command::EarlySending(leg));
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

    /// Stops or resumes all packets to the peer, RTCP too. Its own packets are still played. This has no effect on WebRTC
    /// media, whose peer sends where ICE says.
    pub fn pause_sending(&self, leg: LegId, is_paused: bool) {
        self.send(leg, Command::PauseSending(leg, is_paused));
    }

    /// Moves a leg to another port, or back. Not for WebRTC media.
    pub fn change_port(&self, leg: LegId, change: PortChange) {
        self.send(leg, Command::ChangePort(leg, Box::new(change)));
    }

    /// Adds a leg to a mix: it hears, and is heard by, all other legs in it. Like all commands, this has no effect on a
    /// closed leg.
    pub fn join(&self, leg: LegId, mix: MixId) {
        self.shared.router.join(leg, mix);
    }

    /// Chooses the thread of a new mix, and returns its id. `number` must differ from that of every other mix.
    #[must_use]
    pub fn place_mix(&self, number: u64, first_leg: Option<LegId>) -> MixId {
        self.shared
            .router
            .place_mix(number, first_leg, Instant::now())
    }

    /// The index of the thread that a mix is on.
    #[must_use]
    pub fn thread_of(&self, mix: MixId) -> usize {
        mix.shard(self.shared.router.shards())
    }

    /// Steers new mixes by the load of the threads; see [`Placement::record_loads`](crate::Placement::record_loads).
    pub fn record_loads(&self, loads: &[f64], max_load: f64) {
        self.shared
            .router
            .record_loads(loads, max_load, Instant::now());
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

    /// Like [`Self::play`], with this sound in place of the built-in one.
    pub fn play_as(&self, leg: LegId, prompt: Prompt, sound: Sound) {
        self.send(leg, Command::Play(leg, Clip::OwnPrompt(prompt, sound)));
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

    /// Plays a sound to the peer in place of its room and its music; `None` stops it.
    /// [`MediaEvent::PlaybackDone`](crate::MediaEvent::PlaybackDone) follows unless it is stopped or replaced.
    pub fn set_playback(&self, leg: LegId, playback: Option<Playback>) {
        self.send(leg, Command::Playback(leg, playback));
    }

    /// Copies the audio from the peer to the first target, and the audio for the peer to the second. `None` ends a copy.
    pub fn fork(&self, leg: LegId, targets: [Option<ForkTarget>; 2]) {
        self.send(leg, Command::Fork(leg, Box::new(targets)));
    }

    /// Sends DTMF keys after those already queued: as telephone events if the peer accepts them, otherwise as tones.
    /// [`MediaEvent::Dialled`](crate::MediaEvent::Dialled) follows.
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

    /// Also sends a phone's decoded audio to `sink` until that is dropped, wherever the leg is. The audio keeps its path.
    /// A leg takes 8 sinks; further ones get nothing.
    pub fn record_leg(&self, leg: LegId, sink: Weak<dyn SampleSink>) {
        self.send(leg, Command::RecordLeg(leg, sink));
    }

    /// Closes the leg; [`MediaEvent::Closed`](crate::MediaEvent::Closed) follows.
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
        self.shared.ports.iter().map(Ports::in_use).sum()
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

    pub(crate) fn wake(&self, leg: LegId) {
        self.shared.router.wake(leg);
    }

    fn send(&self, leg: LegId, command: Command) {
        self.shared.router.send_to_leg(leg, command);
    }

    /// Like `send`, but does not wake the thread: the command only affects the leg's next packet or frame.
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
