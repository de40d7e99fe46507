//! A cluster of exchanges on a simulated network. A seed decides everything that is left to chance.
//!
//! Batches, replies and the frames on disk are in their real encoding.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use prost::Message;
use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};
use tandem_model::{Account, AccountId, AccountSpec, Revision, Sealed, Stamps, Timestamp};
use tandem_registrar::{
    Binding, Cursor, Directory, Exchange, LocationService, Lookup, Member, MemberState,
    MessageSummary, Policy, Presence, Record, Register, SHARDS,
};
use tandem_sip_proto::{self as sip, Flow, Limits, RefusedNetworks, Transport};

use super::super::{from_wire, to_wire};

const REGIONS: [&str; 3] = ["eu", "us", "ap"];
const STEP: Duration = Duration::from_millis(100);
/// The steps after which a batch without a reply fails.
const TIMEOUT: u64 = 8;
const START: Timestamp = Timestamp {
    unix_nanos: 1_000_000_000_000,
};

/// The flow of all phones.
fn flow() -> Flow {
    Flow::new(
        Transport::Udp,
        ([192, 0, 2, 1], 5060).into(),
        ([192, 0, 2, 7], 5060).into(),
    )
}

fn decode<M: Message + Default>(bytes: &[u8]) -> M {
    M::decode(bytes).expect("the receiver can decode it")
}

/// The records that have changed since the cursor.
fn changes(locations: &LocationService, cursor: &mut Cursor) -> Vec<(AccountId, Record)> {
    let mut records = Vec::new();
    // So few accounts fit into one page.
    locations.read_changes(cursor, |id, record| {
        records.push((id.clone(), record.clone()));
    });
    records
}

pub(super) struct Accounts(pub(super) Vec<Account>);

impl Directory for Accounts {
    fn revision(&self) -> Revision {
        Revision(1)
    }

    fn account(&self, id: &AccountId) -> Option<&Account> {
        self.0.iter().find(|account| account.id == *id)
    }
}

struct Process {
    locations: LocationService,
    exchange: Exchange,
    /// The changes that the disk has.
    stored: Cursor,
    /// The sequence number and the step of each batch that awaits its reply, by receiver.
    pending: BTreeMap<u64, (u64, u64)>,
}

enum Payload {
    /// With its sequence number, which stands for the gRPC stream that pairs it with its reply.
    Batch(u64, Vec<u8>),
    Reply(u64, Vec<u8>),
}

struct Packet {
    from: u64,
    to: u64,
    arrives_in_step: u64,
    payload: Payload,
}

/// Node `n` is in region `n % 3`.
pub(super) struct Cluster {
    pub(super) accounts: Accounts,
    pub(super) size: u64,
    pub(super) loss_percent: u64,
    /// Pairs of nodes between which nothing arrives, in one direction.
    pub(super) cuts: BTreeSet<(u64, u64)>,
    /// The receivers of all batches so far.
    pub(super) receivers: Vec<u64>,
    /// Batches that have arrived after their sender had given them up.
    pub(super) late_batches: usize,
    running: BTreeMap<u64, Process>,
    /// The frames of each node's file.
    disks: BTreeMap<u64, Vec<Vec<u8>>>,
    packets: Vec<Packet>,
    random: StdRng,
    step: u64,
    now: Timestamp,
}

impl Cluster {
    pub(super) fn new(size: u64, accounts: u64, seed: u64) -> Self {
        let account = |number: u64| Account {
            id: AccountId::from_random((seed * 1000 + number).into()),
            stamps: Stamps {
                created_at: START,
                updated_at: START,
            },
            spec: AccountSpec {
                user: "ann".into(),
                password: Some(Sealed(b"one"[..].into())),
                ..AccountSpec::default()
            },
        };
        let mut cluster = Self {
            accounts: Accounts((0..accounts).map(account).collect()),
            size,
            loss_percent: 0,
            cuts: BTreeSet::new(),
            receivers: Vec::new(),
            late_batches: 0,
            running: BTreeMap::new(),
            disks: BTreeMap::new(),
            packets: Vec::new(),
            random: StdRng::seed_from_u64(seed),
            step: 0,
            now: START,
        };
        cluster.heal();
        cluster
    }

    pub(super) fn random(&mut self, below: u64) -> u64 {
        self.random.random_range(0..below)
    }

    pub(super) fn is_running(&self, node: u64) -> bool {
        self.running.contains_key(&node)
    }

    /// Kills a node. Its connections break, and its disk keeps what [`Self::store`] has written.
    pub(super) fn crash(&mut self, node: u64) {
        self.running.remove(&node);
        self.packets
            .retain(|packet| packet.from != node && packet.to != node);
    }

    pub(super) fn start(&mut self, node: u64) {
        let mut locations = LocationService::new(node, self.random(u64::MAX));
        let frames = self.disks.get(&node).into_iter().flatten();
        for (id, record) in frames.flat_map(|frame| from_wire::stored(&decode(frame))) {
            locations.restore(&id, record, &self.accounts);
        }
        let process = Process {
            exchange: Exchange::new(&locations),
            locations,
            stored: Cursor::default(),
            pending: BTreeMap::new(),
        };
        self.running.insert(node, process);
        self.observe(node);
    }

    pub(super) fn store(&mut self, node: u64) {
        let process = self.running.get_mut(&node).expect("it runs");
        let disk = self.disks.entry(node).or_default();
        // The first write of a process replaces the file, and the others append.
        if process.stored == Cursor::default() {
            disk.clear();
        }
        let records = changes(&process.locations, &mut process.stored);
        disk.push(to_wire::stored(&records, self.now).encode_to_vec());
    }

    /// Lets the failure detector of a node catch up with the truth.
    pub(super) fn observe(&mut self, node: u64) {
        let member = |other: u64| {
            let is_cut = self.cuts.contains(&(node, other)) || self.cuts.contains(&(other, node));
            let is_up = other == node || (self.is_running(other) && !is_cut);
            Member {
                node: other,
                region: REGIONS[other as usize % REGIONS.len()].to_owned(),
                state: if is_up {
                    MemberState::Up
                } else {
                    MemberState::Away
                },
            }
        };
        let members = (0..self.size).map(member).collect();
        if let Some(process) = self.running.get_mut(&node) {
            process
                .exchange
                .set_members(members, &mut process.locations);
        }
    }

    /// Ends all faults, and lets the nodes settle.
    pub(super) fn heal(&mut self) {
        self.loss_percent = 0;
        self.cuts.clear();
        for node in 0..self.size {
            if !self.is_running(node) {
                self.start(node);
            }
        }
        (0..self.size).for_each(|node| self.observe(node));
        self.run(60);
    }

    /// Registers a phone behind NAT, and returns its binding as the node has it afterwards: removed if `expires_s` is 0.
    pub(super) fn register(
        &mut self,
        node: u64,
        account: usize,
        phone: u64,
        expires_s: u32,
    ) -> Option<Binding> {
        let uri = format!("sip:{phone}@10.0.0.1");
        let cseq = self.step;
        let text = format!(
            "REGISTER sip:pbx SIP/2.0\nVia: SIP/2.0/UDP 192.0.2.7;rport;branch=z9hG4bK{cseq}\nFrom: <sip:ann@pbx>;tag=a\n\
             To: <sip:ann@pbx>\nCall-ID: c\nCSeq: {cseq} REGISTER\nm: <{uri}>;expires={expires_s}\n\n"
        );
        let message = sip::Message::parse(text.into(), &Limits::default()).expect("a message");
        let request =
            Register::parse(&message, flow(), &Policy::default()).expect("a registration");
        let account = &self.accounts.0[account];
        let locations = &mut self.running.get_mut(&node).expect("it runs").locations;
        locations
            .register(
                account,
                Revision(1),
                &request,
                &RefusedNetworks::default(),
                self.now,
            )
            .expect("registered");
        let binding = changes(locations, &mut Cursor::default())
            .into_iter()
            .filter(|(id, _)| *id == account.id)
            .flat_map(|(_, record)| record.bindings)
            .find(|binding| binding.uri() == uri);
        // A node stores a change before it acknowledges it.
        self.store(node);
        binding
    }

    pub(super) fn set_messages(&mut self, node: u64, account: usize, new: u32) {
        let messages = MessageSummary {
            new,
            ..MessageSummary::default()
        };
        let locations = &mut self.running.get_mut(&node).expect("it runs").locations;
        locations.set_messages(
            &self.accounts.0[account].id,
            Revision(1),
            messages,
            self.now,
        );
        self.store(node);
    }

    pub(super) fn look_up(&mut self, node: u64, account: usize) -> Lookup {
        let exchange = &mut self.running.get_mut(&node).expect("it runs").exchange;
        exchange.look_up(
            &self.accounts.0[account].id,
            Duration::from_secs(10),
            self.now,
        )
    }

    /// The node's own copy, without a look-up.
    pub(super) fn presence(&mut self, node: u64, account: usize) -> Presence {
        let locations = &mut self.running.get_mut(&node).expect("it runs").locations;
        locations.presence(&self.accounts.0[account].id, &self.accounts, self.now)
    }

    pub(super) fn keep_alive(&mut self, node: u64) {
        let locations = &mut self.running.get_mut(&node).expect("it runs").locations;
        locations.handle_keep_alive(flow());
    }

    pub(super) fn run(&mut self, steps: u64) {
        for _ in 0..steps {
            self.step += 1;
            self.now.unix_nanos += u64::try_from(STEP.as_nanos()).expect("a short step");
            for node in 0..self.size {
                self.work(node);
            }
            let packets = std::mem::take(&mut self.packets).into_iter();
            let (arrived, later): (Vec<_>, _) =
                packets.partition(|packet| packet.arrives_in_step <= self.step);
            self.packets = later;
            arrived.into_iter().for_each(|packet| self.deliver(packet));
        }
    }

    /// The periodic work of a node.
    fn work(&mut self, node: u64) {
        let Some(Process {
            locations,
            exchange,
            pending,
            ..
        }) = self.running.get_mut(&node)
        else {
            return;
        };
        for shard in (0..SHARDS).skip(self.step as usize % 40).step_by(40) {
            locations.sweep(shard, &self.accounts, self.now);
            exchange.sweep(shard, locations, self.now);
        }
        while exchange.advance(locations, self.now) {}
        pending.retain(|to, (_, sent_in_step)| {
            let is_late = self.step >= *sent_in_step + TIMEOUT;
            if is_late {
                exchange.handle_failure(*to);
            }
            !is_late
        });
        let mut batches = Vec::new();
        for to in exchange.due_nodes().collect::<Vec<_>>() {
            let batch = exchange.next_batch(to, locations).expect("a due batch");
            pending.insert(to, (batch.sequence, self.step));
            batches.push((to, batch));
        }
        for (to, batch) in batches {
            self.receivers.push(to);
            let bytes = to_wire::batch(&batch, self.now).encode_to_vec();
            self.send(node, to, Payload::Batch(batch.sequence, bytes));
        }
    }

    fn send(&mut self, from: u64, to: u64, payload: Payload) {
        if self.cuts.contains(&(from, to)) || self.random(100) < self.loss_percent {
            return;
        }
        // On a lossy network, a batch may arrive after its timeout, and after the next one.
        let is_delayed = self.random(100) < self.loss_percent;
        let delay = if is_delayed {
            self.random(2 * TIMEOUT)
        } else {
            0
        };
        self.packets.push(Packet {
            from,
            to,
            arrives_in_step: self.step + delay,
            payload,
        });
    }

    fn deliver(&mut self, packet: Packet) {
        let Packet { from, to, .. } = packet;
        let Some(Process {
            locations,
            exchange,
            pending,
            ..
        }) = self.running.get_mut(&to)
        else {
            return;
        };
        match packet.payload {
            Payload::Batch(sequence, bytes) => {
                let batch = from_wire::batch(from, &decode(&bytes), self.now);
                let reply = exchange.handle_batch(batch, locations, &self.accounts, self.now);
                let bytes = to_wire::reply(&reply.expect("a reply"), self.now).encode_to_vec();
                let awaited = self.running[&from].pending.get(&to);
                self.late_batches += usize::from(awaited.is_none_or(|(one, _)| *one != sequence));
                self.send(to, from, Payload::Reply(sequence, bytes));
            }
            Payload::Reply(sequence, bytes) => {
                if pending
                    .get(&from)
                    .is_some_and(|(awaited, _)| *awaited == sequence)
                {
                    pending.remove(&from);
                    let reply = from_wire::reply(&decode(&bytes), self.now);
                    exchange.handle_reply(from, reply, locations, &self.accounts, self.now);
                }
            }
        }
    }
}
