//! Tells a gateway that has lost its network path to a carrier from a carrier that is down.
//!
//! Both look the same at first: a request gets no response, or audio stops. Such a *suspicion* leads to a *check*, in which the
//! gateway sends OPTIONS, and asks a few other gateways, its *witnesses*, to do the same. The path is *lost* if only they get
//! a response. Nothing is stored or sent for a carrier that gives no cause.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use tandem_model::{ProjectId, TrunkId};
use tandem_sip_proto::Transport;

/// The most servers that are remembered. Beyond that, the project with the most entries loses one.
const MAX_PATHS: usize = 256;
/// The most trunks that a gateway reports as lost, because each of its heartbeats carries them. It declines the calls of others.
const MAX_LOST_TRUNKS: usize = 256;
/// The time between two checks of a server. It doubles while no gateway gets a response.
const MIN_PAUSE: Duration = Duration::from_secs(1);
const MAX_PAUSE: Duration = Duration::from_secs(16);
/// How long a witness repeats its own result, so that the questions of many gateways cost one OPTIONS.
const SILENCE_VALIDITY: Duration = Duration::from_secs(2);
/// How exactly the time of a server's last response is known.
const RESPONSE_PRECISION: Duration = Duration::from_millis(100);
/// How often the witnesses are asked again about a lost path, because the carrier may have gone down since.
const CONFIRMATION_INTERVAL: Duration = Duration::from_secs(30);
/// How often one call tries a path whose audio is lost, because OPTIONS cannot show that it has been repaired.
const AUDIO_RETRY_INTERVAL: Duration = Duration::from_secs(300);
/// The same for a carrier that ignores OPTIONS. That call is only delayed, because another gateway repeats it.
const SIGNALLING_RETRY_INTERVAL: Duration = Duration::from_secs(30);
/// How long a server that ignores OPTIONS must be silent. It may send no 100 either, while a mobile network seeks the phone.
const MIN_UNPROBED_SILENCE: Duration = Duration::from_secs(8);
/// How long an entry outlives its last use.
const IDLE_TIME: Duration = Duration::from_secs(30);
/// The same for a lost path that no trunk uses.
const LOST_IDLE_TIME: Duration = Duration::from_secs(600);

/// A server of a carrier, in the form in which any gateway can send it a request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CarrierServer {
    /// The transport of its requests.
    pub transport: Transport,
    /// The address at which it listens.
    pub address: SocketAddr,
    /// The name in its certificate; empty without TLS.
    pub tls_name: Box<str>,
}

/// A reason to check the path to a server.
#[derive(Clone, Debug)]
pub struct Suspicion {
    /// The server that has fallen silent.
    pub server: CarrierServer,
    /// Whether responses or audio have stopped.
    pub symptom: Symptom,
    /// The project whose share has the entry. The verdict applies to the calls of all projects.
    pub project: ProjectId,
    /// The stored outbound trunk that leads to the server.
    pub trunk: Option<TrunkId>,
    /// Whether the server talks to a floating address of this gateway.
    pub is_floating: bool,
}

/// The first sign of a lost path.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Symptom {
    /// A request has got no response.
    NoResponse,
    /// The steady audio of a call has stopped. The caller may only have muted the phone.
    NoAudio,
}

/// How well a witness reaches a server. The best is last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Reach {
    /// It gets no response.
    Silent,
    /// It gets responses to other requests. Some carriers ignore OPTIONS.
    Traffic,
    /// Its OPTIONS has got a response.
    Responds,
}

impl Reach {
    /// Whether it shows that a gateway which has missed the server for this long has lost its path.
    #[must_use]
    pub fn proves_loss(self, silence: Duration) -> bool {
        match self {
            Self::Silent => false,
            Self::Traffic => silence >= MIN_UNPROBED_SILENCE,
            Self::Responds => true,
        }
    }
}

/// A check that the adapter must carry out, and end with [`CarrierPaths::end_check`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PathCheck {
    /// The server to probe.
    pub server: CarrierServer,
    /// When this gateway began to miss the server. `None` if no witness is needed, because the loss is known.
    pub silent_since: Option<Instant>,
    /// Whether the other gateways that may get this one's floating addresses must be asked too.
    pub is_floating: bool,
}

/// The result of a [`PathCheck`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Finding {
    /// The server has responded to this gateway.
    Responds,
    /// It has not, and no witness was asked or has replied.
    Unwitnessed,
    /// It has not, and this is the best reply of a witness.
    Witnessed {
        /// The witness.
        node: u64,
        /// Its reply.
        reach: Reach,
        /// Whether all gateways that may get this one's floating addresses reach the server.
        has_substitutes: bool,
    },
}

/// The state of a path after its last check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// The server responds, or nothing is known.
    Open,
    /// No gateway gets a response, so moving calls would not help.
    CarrierDown,
    /// Another gateway reaches the server, and this one does not.
    Lost,
}

/// A path that is lost.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LostPath {
    /// The carrier's address.
    pub peer: IpAddr,
    /// Whether responses or only audio are lost.
    pub symptom: Symptom,
    /// A gateway that reaches the carrier.
    pub witness: u64,
    /// The project that has met the loss first.
    pub project: ProjectId,
    /// The trunks that are known to lead there.
    pub trunks: BTreeSet<TrunkId>,
}

/// The paths of one gateway that are in doubt, or that it has witnessed lately.
#[derive(Default)]
pub struct CarrierPaths {
    /// A loss of audio has port 0, because it is not that of a server.
    by_address: BTreeMap<SocketAddr, Path>,
}

struct Path {
    server: CarrierServer,
    project: ProjectId,
    trunks: BTreeSet<TrunkId>,
    floating: Floating,
    state: State,
    check: CheckState,
    /// The earliest time of the next check, and the pause that follows it.
    next_check: Instant,
    pause: Duration,
    /// The first suspicion since the last response, with the gravest symptom since then.
    silence: Option<(Instant, Symptom)>,
    responded_at: Option<Instant>,
    /// Until then, other gateways are told without an OPTIONS that the server is silent.
    silent_until: Option<Instant>,
    used_at: Instant,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Floating {
    Unused,
    Used,
    /// The server is important enough to take the address away from the gateway's other peers.
    MayMove,
}

#[derive(Clone, Copy)]
enum State {
    Open,
    CarrierDown,
    SignallingLost {
        witness: u64,
        confirmed_at: Instant,
        has_substitutes: bool,
        /// Set if only a call can show the repair, because the server ignores OPTIONS.
        retry_at: Option<Instant>,
    },
    AudioLost {
        witness: u64,
        retry_at: Instant,
    },
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum CheckState {
    Idle,
    Wanted,
    Running { since: Instant },
}

impl CarrierPaths {
    /// Whether no response or audio can change anything.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.by_address.is_empty()
    }

    /// Whether a response from this address, or audio if its port is 0, would be news. Most responses of a busy server are not.
    #[must_use]
    pub fn awaits_news(&self, address: SocketAddr, now: Instant) -> bool {
        self.by_address.get(&address).is_some_and(|path| {
            let is_fresh = path
                .responded_at
                .is_some_and(|at| now < at + RESPONSE_PRECISION);
            !is_fresh || path.silence.is_some()
        })
    }

    /// Asks for a check of a path. A recent verdict delays it.
    pub fn suspect(&mut self, suspicion: Suspicion, now: Instant) {
        let Some(path) = self.entry(&suspicion.server, suspicion.project, now) else {
            return;
        };
        path.server = suspicion.server;
        path.project = suspicion.project;
        path.add_trunks(suspicion.trunk);
        if suspicion.is_floating {
            path.floating = path.floating.max(Floating::Used);
        }
        let (_, symptom) = path.silence.get_or_insert((now, suspicion.symptom));
        if suspicion.symptom == Symptom::NoResponse {
            *symptom = Symptom::NoResponse;
        }
        if path.check == CheckState::Idle {
            path.check = CheckState::Wanted;
        }
    }

    /// Notes any response of a server. Only that proves both directions of a path.
    pub fn handle_response(&mut self, address: SocketAddr, now: Instant) {
        if let Some(path) = self.by_address.get_mut(&address) {
            path.responded_at = Some(now);
            path.silence = None;
            path.silent_until = None;
            path.state = State::Open;
            path.pause = MIN_PAUSE;
            path.next_check = path.next_check.min(now + MIN_PAUSE);
            if path.check == CheckState::Wanted {
                path.check = CheckState::Idle;
            }
        }
    }

    /// Notes that the gateway `witness` hears the audio of a peer, which has stopped here.
    pub fn handle_audio_loss(
        &mut self,
        peer: IpAddr,
        project: ProjectId,
        witness: u64,
        now: Instant,
    ) {
        let server = CarrierServer {
            transport: Transport::Udp,
            address: (peer, 0).into(),
            tls_name: "".into(),
        };
        if let Some(path) = self.entry(&server, project, now) {
            let retry_at = now + AUDIO_RETRY_INTERVAL;
            path.state = State::AudioLost { witness, retry_at };
        }
    }

    /// Notes that the audio of a peer has begun to arrive here.
    pub fn handle_audio(&mut self, peer: IpAddr) {
        self.by_address.remove(&(peer, 0).into());
    }

    /// When [`Self::poll_check`] has work next.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.by_address.values().filter_map(Path::due_at).min()
    }

    /// Begins the next check that is due.
    pub fn poll_check(&mut self, now: Instant) -> Option<PathCheck> {
        let mut paths = self.by_address.values_mut();
        let path = paths.find(|path| path.due_at().is_some_and(|at| at <= now))?;
        path.check = CheckState::Running { since: now };
        let is_confirmed = matches!(path.state, State::SignallingLost { confirmed_at, .. }
            if now < confirmed_at + CONFIRMATION_INTERVAL);
        let silent_since = path.silence.map(|(since, _)| since);
        Some(PathCheck {
            server: path.server.clone(),
            silent_since: silent_since.filter(|_| !is_confirmed),
            is_floating: path.floating != Floating::Unused,
        })
    }

    /// Takes the result of a check.
    pub fn end_check(&mut self, address: SocketAddr, finding: Finding, now: Instant) {
        if finding == Finding::Responds {
            self.handle_response(address, now);
        }
        let Some(path) = self.by_address.get_mut(&address) else {
            return;
        };
        let CheckState::Running { since } = std::mem::replace(&mut path.check, CheckState::Idle)
        else {
            return;
        };
        path.next_check = now + path.pause;
        let Some((silent_since, symptom)) = path.silence else {
            return;
        };
        // The server has responded during the check, and the present silence began after that.
        if path.responded_at >= Some(since) {
            path.check = CheckState::Wanted;
            return;
        }
        path.state = path.state.after(finding, symptom, silent_since, now);
        let is_heard_elsewhere =
            matches!(finding, Finding::Witnessed { reach, .. } if reach != Reach::Silent);
        if is_heard_elsewhere || path.loss().is_some() {
            path.pause = MIN_PAUSE;
            path.next_check = now + MIN_PAUSE;
        } else {
            path.pause = (path.pause * 2).min(MAX_PAUSE);
        }
        path.silent_until = Some(path.next_check.max(now + SILENCE_VALIDITY));
    }

    /// Begins to witness a server for another gateway. Returns whether that needs an OPTIONS.
    pub fn begin_witness(
        &mut self,
        server: &CarrierServer,
        project: ProjectId,
        now: Instant,
    ) -> bool {
        self.entry(server, project, now)
            .is_none_or(|path| path.silent_until.is_none_or(|until| now >= until))
    }

    /// Notes that the OPTIONS of a witness has got no response.
    pub fn handle_silent_probe(&mut self, address: SocketAddr, now: Instant) {
        if let Some(path) = self.by_address.get_mut(&address) {
            path.silent_until = path.silent_until.max(Some(now + SILENCE_VALIDITY));
        }
    }

    /// Whether a server that has an entry has responded to anything after this time.
    #[must_use]
    pub fn has_responded_since(&self, address: SocketAddr, since: Instant) -> bool {
        let path = self.by_address.get(&address);
        path.is_some_and(|path| path.responded_at >= Some(since))
    }

    /// The gravest verdict on the servers at an address; `None` while a check that may change it is running or due.
    #[must_use]
    pub fn verdict(&self, peer: IpAddr, now: Instant) -> Option<Verdict> {
        if self.at(peer).any(|path| path.loss().is_some()) {
            return Some(Verdict::Lost);
        }
        if self.at(peer).any(|path| path.is_undecided(now)) {
            return None;
        }
        let is_down = |path: &Path| matches!(path.state, State::CarrierDown);
        Some(if self.at(peer).any(is_down) {
            Verdict::CarrierDown
        } else {
            Verdict::Open
        })
    }

    /// The lost paths, by ascending address.
    pub fn lost(&self) -> impl Iterator<Item = LostPath> {
        self.by_address.iter().filter_map(|(address, path)| {
            let (symptom, witness) = path.loss()?;
            Some(LostPath {
                peer: address.ip(),
                symptom,
                witness,
                project: path.project,
                trunks: path.trunks.clone(),
            })
        })
    }

    /// Notes that these trunks lead to a peer, if the path there is lost.
    pub fn add_trunks(&mut self, peer: IpAddr, trunks: impl IntoIterator<Item = TrunkId>) {
        if let Some(path) = self.lost_mut(peer) {
            path.add_trunks(trunks);
        }
    }

    /// The trunks whose calls and registrations other gateways should take. One that is due for a trial call is left out.
    #[must_use]
    pub fn lost_trunks(&self, now: Instant) -> Vec<TrunkId> {
        let lost = self
            .by_address
            .values()
            .filter(|path| path.loss().is_some() && !path.is_retry_due(now));
        // Each path in turn, so that the many trunks of one carrier displace no other carrier.
        let mut ranked = Vec::from_iter(lost.flat_map(|path| path.trunks.iter().enumerate()));
        ranked.sort_unstable();
        let first = ranked.into_iter().take(MAX_LOST_TRUNKS);
        Vec::from_iter(BTreeSet::from_iter(first.map(|(_, trunk)| trunk.clone())))
    }

    /// The gateway that reaches a peer in place of this one; `None` if a new call may leave from here. Ask once for each call,
    /// because a single one is let through from time to time. An emergency call is never that one.
    pub fn detour(&mut self, peer: IpAddr, is_emergency: bool, now: Instant) -> Option<u64> {
        let path = self.lost_mut(peer)?;
        path.used_at = now;
        if path.is_retry_due(now) && !is_emergency {
            match &mut path.state {
                State::AudioLost { retry_at, .. } => *retry_at = now + AUDIO_RETRY_INTERVAL,
                State::SignallingLost { retry_at, .. } => {
                    *retry_at = Some(now + SIGNALLING_RETRY_INTERVAL)
                }
                State::Open | State::CarrierDown => {}
            }
            return None;
        }
        path.loss().map(|(_, witness)| witness)
    }

    /// Lets the loss of the path to a peer move the floating address that the peer uses.
    pub fn allow_address_move(&mut self, peer: IpAddr) {
        for (address, path) in &mut self.by_address {
            if address.ip() == peer && path.floating == Floating::Used {
                path.floating = Floating::MayMove;
            }
        }
    }

    /// Whether the gateway's floating addresses would do better at any of the other gateways that may get them.
    #[must_use]
    pub fn wants_address_move(&self) -> bool {
        self.by_address.values().any(|path| {
            path.floating == Floating::MayMove
                && matches!(path.state, State::SignallingLost { has_substitutes, .. } if has_substitutes)
        })
    }

    /// Forgets deleted trunks, and the entries that nothing has used for a while.
    pub fn expire(&mut self, is_stored: impl Fn(&TrunkId) -> bool, now: Instant) {
        self.by_address.retain(|_, path| {
            path.trunks.retain(&is_stored);
            match path.loss() {
                Some(_) => !path.trunks.is_empty() || now < path.used_at + LOST_IDLE_TIME,
                None => path.check != CheckState::Idle || now < path.used_at + IDLE_TIME,
            }
        });
    }

    fn at(&self, peer: IpAddr) -> impl Iterator<Item = &Path> {
        let paths = self.by_address.iter();
        paths.filter_map(move |(address, path)| (address.ip() == peer).then_some(path))
    }

    /// A loss of signalling comes before one of audio, because it is the graver one.
    fn lost_mut(&mut self, peer: IpAddr) -> Option<&mut Path> {
        let mut paths = self.by_address.iter_mut().rev();
        let found = paths.find(|(address, path)| address.ip() == peer && path.loss().is_some());
        found.map(|(_, path)| path)
    }

    /// `None` if the table is full, and the entries of its largest project are all being checked.
    fn entry(
        &mut self,
        server: &CarrierServer,
        project: ProjectId,
        now: Instant,
    ) -> Option<&mut Path> {
        if self.by_address.len() >= MAX_PATHS && !self.by_address.contains_key(&server.address) {
            self.evict()?;
        }
        let entry = self.by_address.entry(server.address);
        let path = entry.or_insert_with(|| Path::new(server.clone(), project, now));
        path.used_at = now;
        Some(path)
    }

    fn evict(&mut self) -> Option<()> {
        let mut counts: BTreeMap<ProjectId, usize> = BTreeMap::new();
        for path in self.by_address.values() {
            *counts.entry(path.project).or_default() += 1;
        }
        let (largest, _) = counts.into_iter().max_by_key(|(_, count)| *count)?;
        let (&address, _) = self
            .by_address
            .iter()
            .filter(|(_, path)| path.project == largest)
            .filter(|(_, path)| !matches!(path.check, CheckState::Running { .. }))
            .min_by_key(|(_, path)| (path.loss().is_some(), path.used_at))?;
        self.by_address.remove(&address).map(drop)
    }
}

impl Path {
    fn new(server: CarrierServer, project: ProjectId, now: Instant) -> Self {
        Self {
            server,
            project,
            trunks: BTreeSet::new(),
            floating: Floating::Unused,
            state: State::Open,
            check: CheckState::Idle,
            next_check: now,
            pause: MIN_PAUSE,
            silence: None,
            responded_at: None,
            silent_until: None,
            used_at: now,
        }
    }

    fn add_trunks(&mut self, trunks: impl IntoIterator<Item = TrunkId>) {
        let room = MAX_LOST_TRUNKS.saturating_sub(self.trunks.len());
        self.trunks.extend(trunks.into_iter().take(room));
    }

    /// The symptom of a lost path, and its witness.
    fn loss(&self) -> Option<(Symptom, u64)> {
        match self.state {
            State::SignallingLost { witness, .. } => Some((Symptom::NoResponse, witness)),
            State::AudioLost { witness, .. } => Some((Symptom::NoAudio, witness)),
            State::Open | State::CarrierDown => None,
        }
    }

    fn is_retry_due(&self, now: Instant) -> bool {
        self.state.retry_at().is_some_and(|at| now >= at)
    }

    /// A lost path is checked without a suspicion, because no call uses it that could show its repair.
    fn due_at(&self) -> Option<Instant> {
        let is_due = match self.check {
            CheckState::Idle => matches!(self.state, State::SignallingLost { .. }),
            CheckState::Wanted => true,
            CheckState::Running { .. } => false,
        };
        is_due.then_some(self.next_check)
    }

    /// The verdict that a carrier is down stands until the next one, so that no call waits for a check in vain.
    fn is_undecided(&self, now: Instant) -> bool {
        let is_pending = match self.check {
            CheckState::Idle => false,
            CheckState::Wanted => self.next_check <= now + MIN_PAUSE,
            CheckState::Running { .. } => true,
        };
        is_pending && !matches!(self.state, State::CarrierDown)
    }
}

impl State {
    fn retry_at(self) -> Option<Instant> {
        match self {
            Self::SignallingLost { retry_at, .. } => retry_at,
            Self::AudioLost { retry_at, .. } => Some(retry_at),
            Self::Open | Self::CarrierDown => None,
        }
    }

    /// The state after a check in which the server has not responded to this gateway.
    fn after(
        self,
        finding: Finding,
        symptom: Symptom,
        silent_since: Instant,
        now: Instant,
    ) -> Self {
        let Finding::Witnessed {
            node,
            reach,
            has_substitutes,
        } = finding
        else {
            return self;
        };
        if reach == Reach::Silent {
            return Self::CarrierDown;
        }
        let ignores_options = reach == Reach::Traffic;
        // Without an OPTIONS or another request to compare, the caller may just be muted.
        let is_muted = ignores_options && symptom == Symptom::NoAudio;
        if is_muted || !reach.proves_loss(now.saturating_duration_since(silent_since)) {
            return Self::Open;
        }
        let retry_at = self.retry_at().unwrap_or(now + SIGNALLING_RETRY_INTERVAL);
        Self::SignallingLost {
            witness: node,
            confirmed_at: now,
            has_substitutes,
            retry_at: ignores_options.then_some(retry_at),
        }
    }
}
