//! The bytes between nodes and on their disks. The code of production writes and reads them.

use std::sync::LazyLock;
use std::time::{Duration, Instant};

use bytes::Bytes;
use prost::Message;
use tandem_control_plane::Vault;
use tandem_failover::{Batch, CallCopy, NodeId, Process, Recovered, Report, Request};
use tandem_failover_io::to_wire::StandbyRequest;
use tandem_failover_io::{from_wire, to_wire};
use tandem_model::CallId;
use tandem_wire::internal as wire;

static VAULT: LazyLock<Vault> = LazyLock::new(|| Vault::from_key([1; 32]));

/// The release that a node runs.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) enum Release {
    #[default]
    Current,
    /// 0.4.0 neither writes nor reads the digest and the node of an asker. It takes the sender of a survey for its asker.
    Former,
}

/// The methods of the service `Standby`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Method {
    Store,
    Release,
    Survey,
    Tell,
}

/// A request or a reply on its way.
pub(crate) struct Packet {
    pub(crate) method: Method,
    octets: Bytes,
}

impl Packet {
    fn new(method: Method, message: &impl Message) -> Self {
        let octets = message.encode_to_vec().into();
        Self { method, octets }
    }

    fn decode<M: Message + Default>(self) -> M {
        M::decode(self.octets).expect("a valid message")
    }
}

impl Release {
    pub(crate) fn write_request(self, request: Request, now: Instant) -> Packet {
        match to_wire::request(request, &VAULT, now) {
            StandbyRequest::Store(message) => Packet::new(Method::Store, &message),
            StandbyRequest::Release(message) => Packet::new(Method::Release, &message),
            StandbyRequest::Tell(message) => Packet::new(Method::Tell, &message),
            StandbyRequest::Survey(mut message) => {
                if let (Self::Former, Some(asker)) = (self, &mut message.asker) {
                    asker.node = None;
                }
                Packet::new(Method::Survey, &message)
            }
        }
    }

    /// `sender` is the node at the other end of the connection, as `tandem-peers` names it.
    pub(crate) fn read_request(self, sender: NodeId, packet: Packet, now: Instant) -> Request {
        let mut message = match packet.method {
            Method::Store => StandbyRequest::Store(packet.decode()),
            Method::Release => StandbyRequest::Release(packet.decode()),
            Method::Survey => StandbyRequest::Survey(packet.decode()),
            Method::Tell => StandbyRequest::Tell(packet.decode()),
        };
        if let (Self::Former, StandbyRequest::Survey(survey)) = (self, &mut message)
            && let Some(asker) = &mut survey.asker
        {
            asker.node = Some(sender);
        }
        from_wire::request(sender, message, &VAULT, now).expect("a request")
    }

    pub(crate) fn write_reply(self, method: Method, report: &Report) -> Packet {
        if method == Method::Survey {
            let mut message = to_wire::report(report);
            message.reads_asker_node &= self == Self::Current;
            return Packet::new(method, &message);
        }
        match self {
            Self::Current => Packet::new(method, &to_wire::reply(report)),
            Self::Former => Packet::new(method, &()),
        }
    }

    pub(crate) fn read_reply(self, packet: Packet) -> Report {
        if packet.method == Method::Survey {
            let mut message: wire::SurveyReply = packet.decode();
            message.reads_asker_node |= self == Self::Former;
            return from_wire::report(message);
        }
        match self {
            Self::Current => from_wire::reply(packet.decode()),
            Self::Former => Report::default(),
        }
    }
}

/// The offer of a call as its receiver reads it.
pub(crate) fn offer(
    primary: Process,
    id: CallId,
    copy: CallCopy,
    now: Instant,
) -> (Process, CallId, CallCopy) {
    let octets = to_wire::offer(primary, id, copy, &VAULT, now).encode_to_vec();
    let message = Message::decode(octets.as_slice()).expect("a valid message");
    from_wire::offer(primary.node, message, &VAULT, now).expect("an offer")
}

/// The journal of a host, which never boots again.
pub(crate) struct Disk {
    booted_at: Instant,
    frames: Vec<Bytes>,
    pub(crate) written_at: Instant,
}

impl Disk {
    pub(crate) fn new(booted_at: Instant) -> Self {
        Self {
            booted_at,
            frames: Vec::new(),
            written_at: booted_at,
        }
    }

    pub(crate) fn write(&mut self, batch: Batch, now: Instant) {
        if batch.is_first {
            self.frames.clear();
        }
        let uptime = wire::HostUptime {
            boot_id: String::new(),
            nanos: (now - self.booted_at)
                .as_nanos()
                .try_into()
                .expect("a short run"),
        };
        self.frames
            .push(to_wire::frame(batch, &VAULT, Some(uptime), now).into());
        self.written_at = now;
    }

    pub(crate) fn read(&self, now: Instant) -> Recovered {
        let age = |last_write: Option<&wire::HostUptime>| {
            let uptime = last_write.map_or(0, |uptime| uptime.nanos);
            now - self.booted_at - Duration::from_nanos(uptime)
        };
        from_wire::recovered(self.frames.clone(), &VAULT, age, now).expect("a journal")
    }
}
