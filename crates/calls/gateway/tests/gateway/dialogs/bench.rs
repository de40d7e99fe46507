use std::cell::RefCell;
use std::collections::HashSet;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_call_log::{CallFilter, CallRecord};
use tandem_catalog::{Actor, Command, Envelope};
use tandem_control_plane::{Config, ControlPlane, ControlPlaneOwner, Vault};
use tandem_failover_io::MovableCalls as _;
use tandem_gateway::{
    AnswerPolicy, EdgeConfig, Gateway, GatewayCommand, GatewayConfig, MediaEventForwarder, Mover,
    Originator,
};
use tandem_membership::nodes::Nodes;
use tandem_model::{
    AllowedAddress, Auth, CallId, DispatchRuleSpec, InboundTrunkSpec, MediaEncryption, Pin,
    RoomName, RoomOptions, RuleAttributes, RuleKind, RuleScope,
};
use tandem_rooms::{Cluster, ParticipantInfo, RoomDefaults, Rooms};
use tandem_rtp_io::{Media, MediaConfig, MediaOwner, PortRange, start as start_media};
use tandem_sip_io::{
    Advertised, CommandSender, FloatingIp, Listener, Resolver, ResolverConfig, ResolverOwner,
    SipIo, TransactionUser,
};
use tandem_sip_proto::digest::{DigestClient, Login};
use tandem_sip_proto::{Endpoint, Event, HeaderName, Message, Method, Transport};
use tandem_tasks::TaskGroup;
use tandem_test_kit::{SipSocket, media_ports, until};

use crate::services;

const HOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const ANY: SocketAddr = SocketAddr::new(HOST, 0);

/// The events for calls that are kept from the gateway; `None` while it gets them.
type Withheld = Arc<Mutex<Option<Vec<GatewayCommand>>>>;

/// A gateway whose clock is this many milliseconds ahead.
struct GatewayWithClock {
    gateway: Gateway,
    withheld: Withheld,
    clock_offset: Arc<AtomicU64>,
    /// The address at which all requests seem to have arrived.
    floating_ip: Option<IpAddr>,
}

impl GatewayWithClock {
    fn clock_offset(&self) -> Duration {
        Duration::from_millis(self.clock_offset.load(Ordering::Relaxed))
    }
}

impl TransactionUser for GatewayWithClock {
    type Command = GatewayCommand;

    fn handle_event(&mut self, mut event: Event, endpoint: &mut Endpoint, now: Instant) {
        if let (Event::Request { flow, .. }, Some(ip)) = (&mut event, self.floating_ip) {
            flow.local.set_ip(ip);
        }
        let now = now + self.clock_offset();
        self.gateway.handle_event(event, endpoint, now);
    }

    fn handle_command(&mut self, command: GatewayCommand, endpoint: &mut Endpoint, now: Instant) {
        if let GatewayCommand::Call(..) = command
            && let Some(withheld) = &mut *self.withheld.lock().expect("no test has failed")
        {
            return withheld.push(command);
        }
        let now = now + self.clock_offset();
        self.gateway.handle_command(command, endpoint, now);
    }

    fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        let now = now + self.clock_offset();
        self.gateway.handle_timeout(endpoint, now);
    }

    fn poll_timeout(&self) -> Option<Instant> {
        let at = self.gateway.poll_timeout()?;
        Some(
            at.checked_sub(self.clock_offset())
                .unwrap_or_else(Instant::now),
        )
    }
}

/// A gateway with the room `meeting`, which answers at once.
pub(crate) struct Bench {
    pub(crate) address: SocketAddr,
    pub(crate) commands: CommandSender<GatewayCommand>,
    pub(crate) plane: ControlPlane,
    pub(crate) rooms: Rooms,
    pub(crate) media: Media,
    pub(crate) nodes: Arc<Nodes>,
    pub(crate) originator: Originator,
    clock_offset: Arc<AtomicU64>,
    withheld: Withheld,
    /// Dropped last, because the log waits until its handles are gone.
    owners: Owners,
}

struct Owners {
    sip: Option<SipIo<GatewayCommand>>,
    resolver: Option<ResolverOwner>,
    media: Option<MediaOwner>,
    tasks: Option<TaskGroup>,
    owner: Option<ControlPlaneOwner>,
    runtime: tokio::runtime::Runtime,
    _dir: tempfile::TempDir,
}

impl Bench {
    pub(crate) fn new() -> Self {
        Self::with(rule(), None, AnswerPolicy::AtOnce)
    }

    /// A bench whose room needs a PIN.
    pub(crate) fn with_pin(pin: &str) -> Self {
        Self::with(rule(), Some(pin), AnswerPolicy::AtOnce)
    }

    /// A bench whose calls ring until another participant is in the room.
    pub(crate) fn ringing() -> Self {
        Self::with(rule(), None, AnswerPolicy::WhenHeard)
    }

    /// A bench with this rule in place of its own.
    pub(crate) fn with_rule(rule: DispatchRuleSpec) -> Self {
        Self::with(rule, None, AnswerPolicy::AtOnce)
    }

    /// A bench whose requests seem to have arrived at this floating address, whether or not the host has it.
    pub(crate) fn at_floating_ip(ip: IpAddr) -> Self {
        Self::start(rule(), None, AnswerPolicy::AtOnce, Some(ip))
    }

    fn with(rule: DispatchRuleSpec, pin: Option<&str>, answer: AnswerPolicy) -> Self {
        Self::start(rule, pin, answer, None)
    }

    fn start(
        rule: DispatchRuleSpec,
        pin: Option<&str>,
        answer: AnswerPolicy,
        floating_ip: Option<IpAddr>,
    ) -> Self {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()
            .expect("a runtime");
        let dir = tempfile::tempdir().expect("a directory");
        let config = Config {
            dir: dir.path().to_owned(),
            node_id: 1,
            ended_calls: 100,
            refused_calls: 100,
            calls_without_trunk: tandem_control_plane::CallsWithoutTrunk::FromLoopback,
            metrics: Arc::new(()),
        };
        let opened = runtime.block_on(ControlPlane::open(config, Vault::from_key([7; 32])));
        let (plane, owner) = opened.expect("opens");
        let tasks = TaskGroup::on(runtime.handle().clone());

        let config = MediaConfig {
            ports: PortRange(media_ports(40)),
            ..MediaConfig::default()
        };
        let post = Arc::new(MediaEventForwarder::default());
        let (media, media_owner) = start_media(config, post.clone()).expect("the engine starts");
        let rooms = Rooms::new(Arc::new(media.clone()), RoomDefaults::default());
        let cluster = Cluster::alone(rooms.clone());
        let services = services::start(
            &plane,
            &rooms,
            &cluster,
            &media,
            dir.path(),
            &runtime,
            &tasks,
        );

        let pin = pin.map(|pin| plane.vault().seal_pin(&Pin::new(pin).expect("a PIN")));
        let rule = DispatchRuleSpec { pin, ..rule };
        let made = runtime.block_on(plane.execute(
            Actor::new("test"),
            Command::CreateDispatchRule(Box::new(rule)),
        ));
        made.expect("recorded");
        let floating = floating_ip.map(|local| FloatingIp {
            local,
            advertised: local,
        });
        let config = GatewayConfig {
            answer,
            advertised_media: Advertised::default().with_floating(floating),
            edge: EdgeConfig {
                has_detailed_refusals: true,
                ..EdgeConfig::default()
            },
            ..GatewayConfig::default()
        };
        let listener = Listener {
            transport: Transport::Udp,
            address: ANY,
        };
        let clock_offset = Arc::new(AtomicU64::new(0));
        let clock = Arc::clone(&clock_offset);
        let withheld = Withheld::default();
        let config_of_sip = tandem_sip_io::Config::new(vec![listener]);
        let sip = tandem_sip_io::start(config_of_sip, |command_sender, _| GatewayWithClock {
            gateway: Gateway::for_threads(
                config,
                services.clone(),
                Cluster::alone(services.rooms.clone()),
            )(command_sender),
            withheld: Arc::clone(&withheld),
            clock_offset: clock,
            floating_ip,
        });
        let sip = sip.expect("a port");
        post.deliver_to(&sip.command_sender());
        let resolver = Resolver::start(ResolverConfig::default(), sip.locals());
        let (resolver, resolver_owner) = resolver.expect("a thread");
        let originator =
            Originator::new(&services, sip.command_sender(), cluster, resolver.clone());
        post_and_wait(&sip.command_sender(), GatewayCommand::Resolver(resolver));
        Self {
            address: sip.listeners()[0].address,
            commands: sip.command_sender(),
            plane,
            rooms,
            media,
            nodes: services.nodes,
            originator,
            clock_offset,
            withheld,
            owners: Owners {
                sip: Some(sip),
                resolver: Some(resolver_owner),
                media: Some(media_owner),
                tasks: Some(tasks),
                owner: Some(owner),
                runtime,
                _dir: dir,
            },
        }
    }

    /// Advances the gateway's clock, after the gateway has read all earlier messages.
    pub(crate) fn advance_clock(&self, time: Duration) {
        self.wait_until_read();
        let millis = u64::try_from(time.as_millis()).expect("a short time");
        self.clock_offset.fetch_add(millis, Ordering::Relaxed);
        // The gateway only reads its clock when a message arrives.
        self.wait_until_read();
    }

    /// Waits until the gateway has read all earlier messages.
    pub(crate) fn wait_until_read(&self) {
        let phone = ScriptedDialog::new(self);
        phone.send(&phone.request("OPTIONS", 1, "", ""));
        phone.expect("an answer", |message| message.status() == 200);
    }

    /// Waits until the gateway has handled all earlier commands. No BYE may be on its way.
    pub(crate) fn wait_until_handled(&self) {
        wait_until_handled(&self.commands);
    }

    /// Returns the events that calls get during `work`, and keeps them from the gateway.
    pub(crate) fn withhold_events(&self, work: impl FnOnce()) -> Vec<GatewayCommand> {
        let withheld = || self.withheld.lock().expect("the gateway runs");
        self.wait_until_handled();
        *withheld() = Some(Vec::new());
        work();
        self.wait_until_handled();
        withheld().take().unwrap_or_default()
    }

    /// Waits for a future of the originator.
    pub(crate) fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        self.owners.runtime.block_on(future)
    }

    /// Records a change of the catalog.
    pub(crate) fn execute(&self, command: Command) -> Arc<Envelope> {
        let made = self
            .owners
            .runtime
            .block_on(self.plane.execute(Actor::new("test"), command));
        made.expect("recorded").envelope
    }

    /// Creates an inbound trunk for all numbers, with the user `u` and this password.
    pub(crate) fn require_password(&self, password: &str) {
        let auth = Auth {
            username: "u".into(),
            password: Some(self.plane.vault().seal(password)),
            realm: "".into(),
        };
        self.execute(Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
            auth,
            ..InboundTrunkSpec::default()
        })));
    }

    /// Creates an inbound trunk for all numbers that lists this network.
    pub(crate) fn list_network(&self, network: &str) {
        let network = AllowedAddress::try_new(network).expect("a network");
        self.execute(Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
            allowed_addresses: vec![network],
            ..InboundTrunkSpec::default()
        })));
    }

    /// Runs `work` while the only call is on offer to another gateway, which then does not take it.
    pub(crate) fn during_hand_over(&self, work: impl FnOnce()) {
        let sip = self.owners.sip.as_ref().expect("the gateway runs");
        let mover = Mover::new(self.commands.clone(), sip.locals());
        let participant = self.participant();
        let call = CallId::try_new(&participant.attributes["sip.callID"]).expect("an id");
        until("the call can move", || {
            self.owners
                .runtime
                .block_on(mover.freeze(&call))
                .then_some(())
        });
        work();
        mover.keep(&call);
        // The reply shows that the gateway has handled the order before it.
        self.owners
            .runtime
            .block_on(mover.list())
            .expect("the gateway runs");
    }

    /// Ends all calls, as a node does at shutdown.
    pub(crate) fn hang_up_all(&self) {
        let posted = self.commands.post(GatewayCommand::HangUpAll);
        posted.expect("the gateway accepts commands");
    }

    /// Waits for the participant with this identity.
    pub(crate) fn participant_named(&self, identity: &str) -> ParticipantInfo {
        let room = RoomName::try_new("meeting").expect("a name");
        until(&format!("{identity} enters"), || {
            let mut people = self.rooms.list_participants(&room).into_iter();
            people.find(|one| &*one.identity == identity)
        })
    }

    /// Waits for the only participant of the room.
    pub(crate) fn participant(&self) -> ParticipantInfo {
        let room = RoomName::try_new("meeting").expect("a name");
        until("a participant joins", || {
            self.rooms.list_participants(&room).pop()
        })
    }

    /// Waits until the only call has ended, and returns its record.
    pub(crate) fn ended(&self) -> CallRecord {
        until("the call ends", || {
            self.plane.calls().list(CallFilter::Ended, 1).pop()
        })
    }
}

/// Waits until the gateway has handled a command, which a SIP message could overtake. No BYE may be on its way.
pub(crate) fn post_and_wait(commands: &CommandSender<GatewayCommand>, command: GatewayCommand) {
    commands
        .post(command)
        .expect("the gateway accepts commands");
    wait_until_handled(commands);
}

fn wait_until_handled(commands: &CommandSender<GatewayCommand>) {
    let (handled, wait) = tokio::sync::oneshot::channel();
    commands
        .post(GatewayCommand::AwaitByes(handled))
        .expect("the gateway accepts commands");
    wait.blocking_recv().expect("the gateway runs");
}

impl Drop for Owners {
    fn drop(&mut self) {
        if let Some(sip) = self.sip.take() {
            sip.shutdown();
        }
        if let Some(resolver) = self.resolver.take() {
            resolver.shutdown();
        }
        if let Some(media) = self.media.take() {
            media.shutdown();
        }
        if let Some(tasks) = self.tasks.take() {
            self.runtime
                .block_on(tasks.shutdown(Duration::from_secs(1)));
        }
        if let Some(owner) = self.owner.take() {
            self.runtime.block_on(owner.shutdown());
        }
    }
}

pub(crate) fn rule() -> DispatchRuleSpec {
    DispatchRuleSpec {
        name: "all".into(),
        metadata: "".into(),
        kind: RuleKind::Direct {
            room_name: RoomName::try_new("meeting").expect("a name"),
        },
        pin: None,
        scope: RuleScope::default(),
        hide_phone_number: false,
        attributes: RuleAttributes::default(),
        room: RoomOptions::default(),
        krisp_enabled: false,
        media_encryption: MediaEncryption::default(),
        media: None,
        options: None,
    }
}

/// A phone's side of one dialog, whose messages the test writes.
pub(crate) struct ScriptedDialog {
    socket: SipSocket,
    gateway: SocketAddr,
    id: String,
    branches: u32,
    /// The received requests, to ignore retransmissions.
    known: RefCell<HashSet<Bytes>>,
    pub(crate) user: String,
    pub(crate) own_tag: String,
    pub(crate) to_tag: String,
}

/// SDP with PCMU.
pub(crate) const SDP: &str = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
                              m=audio 9 RTP/AVP 0\r\n";

impl ScriptedDialog {
    pub(crate) fn new(bench: &Bench) -> Self {
        Self::at(bench, HOST)
    }

    /// A phone at this loopback address.
    pub(crate) fn at(bench: &Bench, host: IpAddr) -> Self {
        let socket = SipSocket::bind(host);
        let port = socket.address().port();
        Self {
            socket,
            gateway: bench.address,
            id: format!("c{port}"),
            branches: 0,
            known: RefCell::default(),
            user: "ann".to_owned(),
            own_tag: "f1".to_owned(),
            to_tag: String::new(),
        }
    }

    /// Another phone, which knows the Call-ID of this one.
    pub(crate) fn of_call(bench: &Bench, other: &Self) -> Self {
        Self {
            id: other.id.clone(),
            ..Self::new(bench)
        }
    }

    /// A phone at this address, which knows the Call-ID and tags of another phone.
    pub(crate) fn in_call(bench: &Bench, other: &Self, host: IpAddr) -> Self {
        Self {
            id: other.id.clone(),
            to_tag: other.to_tag.clone(),
            ..Self::at(bench, host)
        }
    }

    /// Starts a new transaction with the next request, even if its CSeq was used before.
    pub(crate) fn next_branch(&mut self) {
        self.branches += 1;
    }

    /// Builds a request of its call. Each `number` (CSeq) is a new transaction.
    pub(crate) fn request(&self, method: &str, number: u32, lines: &str, body: &str) -> String {
        let own = self.socket.address();
        let (id, gateway, tag) = (&self.id, self.gateway, &self.own_tag);
        let (branches, user) = (self.branches, &self.user);
        let to_tag = match self.to_tag.as_str() {
            "" => String::new(),
            tag => format!(";tag={tag}"),
        };
        let kind = match body {
            "" => "",
            _ if lines.contains("Content-Type") => "",
            _ => "Content-Type: application/sdp\r\n",
        };
        format!(
            "{method} sip:room@{gateway} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{id}{method}{number}-{branches}\r\n\
             From: <sip:{user}@{own}>;tag={tag}\r\nTo: <sip:room@{gateway}>{to_tag}\r\nCall-ID: {id}\r\n\
             CSeq: {number} {method}\r\nMax-Forwards: 70\r\nContact: <sip:ann@{own}>\r\n\
             {lines}{kind}Content-Length: {}\r\n\r\n{body}",
            body.len()
        )
    }

    pub(crate) fn send(&self, text: &str) {
        self.socket.send(text, self.gateway);
    }

    /// The address of its SIP socket.
    pub(crate) fn address(&self) -> SocketAddr {
        self.socket.address()
    }

    /// The `Call-ID` of its call.
    pub(crate) fn id(&self) -> &str {
        &self.id
    }

    /// A `Replaces` field that names its call.
    pub(crate) fn replaces(&self) -> String {
        let (id, ours, its) = (&self.id, &self.to_tag, &self.own_tag);
        format!("Replaces: {id};to-tag={ours};from-tag={its}")
    }

    /// Calls with these additional header lines, acknowledges the answer, and returns it.
    pub(crate) fn call(&mut self, lines: &str) -> Message {
        self.send(&self.request("INVITE", 1, lines, SDP));
        let answer = self.expect("an answer", |message| message.status() == 200);
        let tag = answer.to().expect("To").tag().expect("a tag").to_vec();
        self.to_tag = String::from_utf8(tag).expect("a text");
        self.send(&self.request("ACK", 1, "", ""));
        answer
    }

    /// Calls as the user `u` with this password. Returns the last response, whatever its status is.
    pub(crate) fn call_as(&mut self, lines: &str, password: &str) -> Message {
        let challenge = self.ask("INVITE", 1, lines, SDP);
        assert_eq!(challenge.status(), 407);
        self.send(&self.request("ACK", 1, "", ""));
        let credentials = self.credentials(&challenge, Method::Invite, password);
        let answer = self.ask("INVITE", 2, &format!("{lines}{credentials}"), SDP);
        let tag = answer.to().expect("To").tag().expect("a tag").to_vec();
        if answer.status() == 200 {
            self.to_tag = String::from_utf8(tag).expect("a text");
        }
        self.send(&self.request("ACK", 2, "", ""));
        answer
    }

    /// The header lines with credentials of the user `u` and this password for a challenge.
    pub(crate) fn credentials(
        &self,
        challenge: &Message,
        method: Method<'_>,
        password: &str,
    ) -> String {
        let mut digest = DigestClient::new(Login {
            username: "u".to_owned(),
            password: password.to_owned(),
        });
        let taken = digest.take_challenge(challenge, 7);
        taken.expect("a challenge of a known kind");
        let fields = digest.fields(method, format!("sip:room@{}", self.gateway).as_bytes());
        let lines = fields
            .iter()
            .map(|(name, value)| format!("{name}: {}\r\n", String::from_utf8_lossy(value)));
        lines.collect()
    }

    /// Sends a request of its dialog, and returns the final response.
    pub(crate) fn ask(&self, method: &str, number: u32, lines: &str, body: &str) -> Message {
        self.send(&self.request(method, number, lines, body));
        let suffix = format!("{number} {method}");
        self.expect(&format!("an answer to {method}"), |message| {
            let is_its = message.header(HeaderName::CSeq) == Some(suffix.as_bytes());
            is_its && message.status() >= 200
        })
    }

    /// Waits for the next matching message.
    pub(crate) fn expect(&self, what: &str, is_it: impl Fn(&Message) -> bool) -> Message {
        self.socket.expect(what, |message| {
            let is_new =
                !message.is_request() || self.known.borrow_mut().insert(message.bytes().clone());
            is_new && is_it(message)
        })
    }

    /// Waits for the next request with this method.
    pub(crate) fn expect_request(&self, method: &str) -> Message {
        self.expect(method, |message| {
            message.is_request() && message.method().as_bytes() == method.as_bytes()
        })
    }

    /// Responds to a request of the gateway outside a dialog, with this tag.
    pub(crate) fn answer_as(
        &self,
        request: &Message,
        (status, tag): (u16, &str),
        lines: &str,
        body: &str,
    ) {
        self.respond(request, (status, &format!(";tag={tag}")), lines, body);
    }

    /// Responds to a request of the gateway.
    pub(crate) fn answer(&self, request: &Message, status: u16, lines: &str, body: &str) {
        self.respond(request, (status, ""), lines, body);
    }

    fn respond(&self, request: &Message, (status, tag): (u16, &str), lines: &str, body: &str) {
        let kept = [
            HeaderName::Via,
            HeaderName::From,
            HeaderName::To,
            HeaderName::CallId,
            HeaderName::CSeq,
        ];
        let kept = kept.map(|name| {
            let value = String::from_utf8_lossy(request.header(name).unwrap_or_default());
            let tag = if name == HeaderName::To { tag } else { "" };
            format!("{}: {value}{tag}\r\n", name.as_str())
        });
        self.send(&format!(
            "SIP/2.0 {status} x\r\n{}{lines}Content-Length: {}\r\n\r\n{body}",
            kept.concat(),
            body.len()
        ));
    }

    /// Waits for BYE, responds with 200, and returns its `Reason`.
    pub(crate) fn expect_bye(&self) -> String {
        let bye = self.expect_request("BYE");
        self.answer(&bye, 200, "", "");
        field(&bye, "Reason")
    }
}

/// The value of a header field; empty if it is absent.
pub(crate) fn field(message: &Message, name: &str) -> String {
    let value = message.header_by_text(name.as_bytes()).unwrap_or_default();
    String::from_utf8_lossy(value).into_owned()
}
