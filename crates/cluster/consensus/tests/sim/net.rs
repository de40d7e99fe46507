//! A network in memory that delays, loses, duplicates and blocks messages, controlled by a seed.
//!
//! Every message arrives as the result of decoding its bytes.

use std::collections::{BTreeMap, BTreeSet};
use std::future::ready;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use futures::stream::BoxStream;
use futures::{FutureExt, StreamExt, stream};
use prost::Message;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use tandem_consensus::peers::{Hello, Peer, PeerError, Purpose, Replies, Reply, Transport, wire};
use tandem_consensus::{Member, NodeId, Service};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

/// Time after which a caller notices a lost message.
const LOST_AFTER: Duration = Duration::from_millis(200);

/// The maximum delay of a duplicate, in milliseconds.
const LATE_MS: u64 = 2_000;

/// The messages of one stream that may be on their way at the same time.
const PIPELINE: usize = 64;

/// The regions of the nodes, by their id modulo 3, and the round trips between them.
const REGIONS: [&str; 3] = ["ap", "eu", "us"];
const ROUND_TRIPS_MS: [[u64; 3]; 3] = [[0, 240, 160], [240, 0, 90], [160, 90, 0]];

/// The places of the nodes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Layout {
    OneRegion,
    /// Three regions in one data centre, in which the cluster keeps changing its timeouts.
    NearRegions,
    Continents,
}

impl Layout {
    pub(crate) fn region(self, node: NodeId) -> &'static str {
        match self {
            Self::OneRegion => REGIONS[0],
            Self::NearRegions | Self::Continents => REGIONS[node as usize % 3],
        }
    }

    /// A time for one data centre, adjusted to the timeouts of this layout.
    pub(crate) fn stretch(self, time: Duration) -> Duration {
        match self {
            Self::OneRegion => time,
            Self::NearRegions | Self::Continents => 5 * time,
        }
    }

    fn one_way(self, from: NodeId, to: NodeId) -> Duration {
        match self {
            Self::OneRegion | Self::NearRegions => Duration::ZERO,
            Self::Continents => {
                Duration::from_millis(ROUND_TRIPS_MS[from as usize % 3][to as usize % 3] / 2)
            }
        }
    }
}

/// The events that the network counts, so that a test can check that its race has happened.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Event {
    StreamOfEntries(NodeId),
    SnapshotTransfer(NodeId),
    /// The transport goes on reading a stream of entries whose answers the leader has given up.
    AbandonedStreamRead,
    /// A late copy of entries or of a request for a vote has arrived.
    Duplicate,
    /// A node has refused a pre-vote.
    PreVoteRefused(NodeId),
}

/// The present faults of the network.
#[derive(Clone)]
pub(crate) struct Conditions {
    /// Blocked links, each in one direction.
    pub(crate) cut: BTreeSet<(NodeId, NodeId)>,
    /// Nodes that neither send nor receive. Their messages wait.
    pub(crate) paused: BTreeSet<NodeId>,
    /// Nodes whose entries and snapshots wait for flow control. Heartbeats have their own connection, and pass.
    pub(crate) congested: BTreeSet<NodeId>,
    pub(crate) delay_ms: u64,
    pub(crate) loss: f64,
    pub(crate) duplicates: f64,
}

impl Default for Conditions {
    fn default() -> Self {
        Self {
            cut: BTreeSet::new(),
            paused: BTreeSet::new(),
            congested: BTreeSet::new(),
            delay_ms: 3,
            loss: 0.0,
            duplicates: 0.0,
        }
    }
}

/// A running node, which receives messages until it is dropped.
struct Running {
    service: Service,
    life: watch::Sender<()>,
}

/// Resolves when the node stops.
#[derive(Clone)]
pub(crate) struct Life(watch::Receiver<()>);

impl Life {
    pub(crate) async fn ends(mut self) {
        while self.0.changed().await.is_ok() {}
    }
}

#[derive(Clone)]
pub(crate) struct Net {
    layout: Layout,
    running: Arc<Mutex<BTreeMap<NodeId, Running>>>,
    conditions: Arc<watch::Sender<Conditions>>,
    rng: Arc<Mutex<StdRng>>,
    events: Arc<Mutex<BTreeMap<Event, usize>>>,
}

impl Net {
    pub(crate) fn new(seed: u64, layout: Layout) -> Self {
        Self {
            layout,
            running: Arc::default(),
            conditions: Arc::new(watch::Sender::new(Conditions::default())),
            rng: Arc::new(Mutex::new(StdRng::seed_from_u64(seed))),
            events: Arc::default(),
        }
    }

    pub(crate) fn count(&self, event: Event) -> usize {
        let events = self.events.lock().expect("not poisoned");
        events.get(&event).copied().unwrap_or_default()
    }

    fn note(&self, event: Event) {
        let mut events = self.events.lock().expect("not poisoned");
        *events.entry(event).or_default() += 1;
    }

    async fn until_uncongested(&self, node: NodeId) {
        let mut conditions = self.conditions.subscribe();
        // This cannot fail, as `self` has the sender.
        let _ = conditions
            .wait_for(|now| !now.congested.contains(&node))
            .await;
    }

    pub(crate) fn join(&self, node: NodeId, service: Service) {
        let life = watch::Sender::new(());
        let mut running = self.running.lock().expect("not poisoned");
        running.insert(node, Running { service, life });
    }

    /// Ends all connections of a node, as the end of its process does.
    pub(crate) fn leave(&self, node: NodeId) {
        self.running.lock().expect("not poisoned").remove(&node);
        // Wakes all tasks that wait for a change of the network.
        self.conditions.send_modify(|_| {});
    }

    pub(crate) fn life(&self, node: NodeId) -> Option<Life> {
        let running = self.running.lock().expect("not poisoned");
        Some(Life(running.get(&node)?.life.subscribe()))
    }

    fn runs(&self, node: NodeId) -> bool {
        let running = self.running.lock().expect("not poisoned");
        running.contains_key(&node)
    }

    pub(crate) fn change(&self, change: impl FnOnce(&mut Conditions)) {
        self.conditions.send_modify(change);
    }

    fn chance(&self, probability: f64) -> bool {
        self.rng
            .lock()
            .expect("not poisoned")
            .random_bool(probability)
    }

    fn up_to(&self, limit: u64) -> u64 {
        self.rng
            .lock()
            .expect("not poisoned")
            .random_range(0..=limit)
    }

    /// Delivers one message. Returns false when the message is lost, after the caller's timeout.
    pub(crate) async fn delivers(&self, from: NodeId, to: NodeId) -> bool {
        let delay_us = 1_000 * self.conditions.borrow().delay_ms;
        let jitter = Duration::from_micros(200 + self.up_to(delay_us));
        sleep(self.layout.one_way(from, to) + jitter).await;
        let mut conditions = self.conditions.subscribe();
        let has_ended = || !self.runs(from) || !self.runs(to);
        let awake = |conditions: &Conditions| {
            !conditions.paused.contains(&from) && !conditions.paused.contains(&to)
        };
        let (cut, loss) = match conditions.wait_for(|now| awake(now) || has_ended()).await {
            Ok(conditions) => (conditions.cut.contains(&(from, to)), conditions.loss),
            Err(_) => (true, 0.0),
        };
        let lost = cut || has_ended() || self.chance(loss);
        if lost {
            sleep(LOST_AFTER).await;
        }
        !lost
    }
}

/// A message as its receiver decodes it.
fn over_wire<M: Message + Default>(mut message: M) -> M {
    let bytes = std::mem::take(&mut message).encode_to_vec();
    message.merge(&*bytes).expect("the receiver can decode it");
    message
}

fn away() -> PeerError {
    PeerError::Unreachable("the message is lost".to_owned())
}

impl Transport for Net {
    fn peer(&self, hello: Hello, _member: &Member, purpose: Purpose) -> Arc<dyn Peer> {
        Arc::new(Link {
            net: self.clone(),
            hello,
            purpose,
        })
    }
}

#[derive(Clone)]
struct Link {
    net: Net,
    hello: Hello,
    purpose: Purpose,
}

impl Link {
    async fn deliver_request(&self) -> Result<(Arc<dyn Peer>, Life), PeerError> {
        if !self.net.delivers(self.hello.from, self.hello.to).await {
            return Err(away());
        }
        let (service, life) = {
            let running = self.net.running.lock().expect("not poisoned");
            let node = running.get(&self.hello.to).ok_or_else(away)?;
            (node.service.clone(), Life(node.life.subscribe()))
        };
        Ok((service.admit(&self.hello)?, life))
    }

    async fn deliver_reply(&self) -> Result<(), PeerError> {
        let carried = self.net.delivers(self.hello.to, self.hello.from).await;
        if carried { Ok(()) } else { Err(away()) }
    }

    fn call<T, F>(&self, call: impl FnOnce(Arc<dyn Peer>) -> F + Send + 'static) -> Reply<T>
    where
        F: Future<Output = Result<T, PeerError>> + Send + 'static,
        T: Message + Default + 'static,
    {
        let link = self.clone();
        Box::pin(async move {
            let (peer, life) = link.deliver_request().await?;
            let reply = tokio::select! {
                reply = call(peer) => reply,
                () = life.ends() => return Err(away()),
            };
            link.deliver_reply().await?;
            reply.map(over_wire)
        })
    }

    /// Forwards replies until one is lost. If a request was lost, the stream ends with an error; if the node stopped,
    /// without one.
    fn replies<T: Message + Default + 'static>(
        self,
        replies: Replies<T>,
        life: Life,
        broken: Arc<AtomicBool>,
    ) -> Replies<T> {
        let deliveries = replies.map(move |reply| {
            let link = self.clone();
            async move { link.deliver_reply().await.and(reply.map(over_wire)) }
        });
        let end = stream::once(async move { broken.load(Ordering::Relaxed).then(|| Err(away())) });
        let replies = deliveries.buffered(PIPELINE).chain(end.filter_map(ready));
        let until_error = replies.scan(false, |has_failed, reply| {
            let had_failed = std::mem::replace(has_failed, reply.is_err());
            ready((!had_failed).then_some(reply))
        });
        until_error.take_until(life.ends()).boxed()
    }

    /// Forwards requests until one is lost. Some are delivered a second time, much later and in any order.
    fn requests(
        self,
        requests: BoxStream<'static, wire::AppendRequest>,
        broken: Arc<AtomicBool>,
    ) -> BoxStream<'static, wire::AppendRequest> {
        let deliveries = requests.map(over_wire).map(move |request| {
            let probability = self.net.conditions.borrow().duplicates;
            if self.net.chance(probability) {
                tokio::spawn(self.clone().duplicate_append(request.clone()));
            }
            let link = self.clone();
            async move {
                link.net
                    .delivers(link.hello.from, link.hello.to)
                    .await
                    .then_some(request)
            }
        });
        let until_lost = deliveries
            .buffered(PIPELINE)
            .scan(broken, |broken, request| {
                broken.store(request.is_none(), Ordering::Relaxed);
                ready(request)
            });
        until_lost.boxed()
    }

    /// Reads the next request only when flow control has let the last one pass, as HTTP/2 does. `answers` lives for as
    /// long as the leader waits for them.
    fn flow_controlled(
        &self,
        requests: BoxStream<'static, wire::AppendRequest>,
        answers: Weak<()>,
    ) -> BoxStream<'static, wire::AppendRequest> {
        if self.purpose != Purpose::Log {
            return requests;
        }
        self.net.note(Event::StreamOfEntries(self.hello.to));
        let link = self.clone();
        let passed = requests.then(move |request| {
            let link = link.clone();
            let answers = answers.clone();
            async move {
                link.net.until_uncongested(link.hello.to).await;
                if answers.strong_count() == 0 {
                    link.net.note(Event::AbandonedStreamRead);
                }
                request
            }
        });
        passed.boxed()
    }

    async fn duplicate_append(self, request: wire::AppendRequest) {
        sleep(Duration::from_millis(self.net.up_to(LATE_MS))).await;
        let Ok((peer, _)) = self.deliver_request().await else {
            return;
        };
        self.net.note(Event::Duplicate);
        let requests = stream::iter([request]).boxed();
        if let Ok(replies) = peer.append(requests).await {
            // The answer to a duplicate is ignored.
            let _ = timeout(LOST_AFTER, replies.collect::<Vec<_>>()).await;
        }
    }

    async fn duplicate_snapshot(self, chunks: Vec<wire::SnapshotChunk>) {
        sleep(Duration::from_millis(self.net.up_to(LATE_MS))).await;
        if let Ok((peer, _)) = self.deliver_request().await {
            // The answer to a duplicate is ignored.
            let _ = peer.install_snapshot(stream::iter(chunks).boxed()).await;
        }
    }
}

impl Peer for Link {
    fn append(
        &self,
        requests: BoxStream<'static, wire::AppendRequest>,
    ) -> Reply<Replies<wire::AppendReply>> {
        let link = self.clone();
        Box::pin(async move {
            let answers = Arc::new(());
            let requests = link.flow_controlled(requests, Arc::downgrade(&answers));
            // As in gRPC, the first request follows the opening of its stream at once.
            let broken = Arc::new(AtomicBool::new(false));
            let mut requests = link
                .clone()
                .requests(requests, Arc::clone(&broken))
                .peekable();
            std::pin::Pin::new(&mut requests).peek().now_or_never();
            let (peer, life) = link.deliver_request().await?;
            let requests = requests.fuse().boxed();
            let replies = peer.append(requests).await?;
            let replies = link.replies(replies, life, broken).inspect(move |_| {
                let _awaited = &answers;
            });
            Ok(replies.boxed())
        })
    }

    fn vote(&self, request: wire::VoteRequest) -> Reply<wire::VoteReply> {
        let request = over_wire(request);
        let probability = self.net.conditions.borrow().duplicates;
        if self.net.chance(probability) {
            let (link, request) = (self.clone(), request);
            tokio::spawn(async move {
                sleep(Duration::from_millis(link.net.up_to(LATE_MS))).await;
                if let Ok((peer, _)) = link.deliver_request().await {
                    link.net.note(Event::Duplicate);
                    // The answer to a duplicate is ignored.
                    let _ = peer.vote(request).await;
                }
            });
        }
        let link = self.clone();
        self.call(move |peer| async move {
            let reply = peer.vote(request).await?;
            if request.pre_vote && !reply.granted {
                link.net.note(Event::PreVoteRefused(link.hello.to));
            }
            Ok(reply)
        })
    }

    fn transfer_leader(
        &self,
        request: wire::TransferLeaderRequest,
    ) -> Reply<wire::TransferLeaderReply> {
        self.call(move |peer| peer.transfer_leader(over_wire(request)))
    }

    fn install_snapshot(
        &self,
        chunks: BoxStream<'static, wire::SnapshotChunk>,
    ) -> Reply<wire::SnapshotReply> {
        let link = self.clone();
        Box::pin(async move {
            // The snapshots are so small that they have one chunk.
            let chunks: Vec<_> = chunks.map(over_wire).collect().await;
            link.net.note(Event::SnapshotTransfer(link.hello.to));
            link.net.until_uncongested(link.hello.to).await;
            let probability = link.net.conditions.borrow().duplicates;
            if link.net.chance(probability) {
                tokio::spawn(link.clone().duplicate_snapshot(chunks.clone()));
            }
            let chunks = stream::iter(chunks).boxed();
            let call = link.call(move |peer| peer.install_snapshot(chunks));
            call.await
        })
    }

    fn fetch_journal(&self, request: wire::JournalRequest) -> Reply<Replies<wire::JournalChunk>> {
        let link = self.clone();
        Box::pin(async move {
            let (peer, life) = link.deliver_request().await?;
            let replies = peer.fetch_journal(over_wire(request)).await?;
            Ok(link.replies(replies, life, Arc::default()))
        })
    }

    fn fetch_base(&self, request: wire::BaseRequest) -> Reply<Replies<wire::BaseChunk>> {
        let link = self.clone();
        Box::pin(async move {
            let (peer, life) = link.deliver_request().await?;
            let replies = peer.fetch_base(over_wire(request)).await?;
            Ok(link.replies(replies, life, Arc::default()))
        })
    }

    fn describe(&self, request: wire::DescribeRequest) -> Reply<wire::Description> {
        self.call(move |peer| peer.describe(over_wire(request)))
    }

    fn repair(&self, request: wire::RepairRequest) -> Reply<wire::RepairReply> {
        self.call(move |peer| peer.repair(over_wire(request)))
    }
}
