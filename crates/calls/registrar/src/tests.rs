mod call_phone;
mod location;
mod notifier;
mod register;

use tandem_model::{Account, AccountId, AccountSpec, Revision, Sealed, Stamps, Timestamp};
use tandem_sip_proto::{Flow, Limits, Message, RefusedNetworks, Transport};

use crate::{Cursor, Directory, LocationService, Policy, Presence, Refusal, Register, SHARDS};

const CONTACT: &str = "Contact: <sip:ann@192.0.2.7>";
const OUTBOUND: &str = ";reg-id=1;+sip.instance=\"<urn:uuid:1>\"\nSupported: outbound, gruu";

fn at(seconds: u64) -> Timestamp {
    Timestamp {
        unix_nanos: (1000 + seconds) * 1_000_000_000,
    }
}

fn udp(peer: &str) -> Flow {
    Flow::new(
        Transport::Udp,
        "192.0.2.1:5060".parse().unwrap(),
        peer.parse().unwrap(),
    )
}

fn request(method: &str, cseq: u32, to_params: &str, lines: &str) -> Message {
    let text = format!(
        "{method} sip:pbx SIP/2.0\nVia: SIP/2.0/UDP 192.0.2.7;rport;branch=z9hG4bK{cseq}\nFrom: <sip:ann@pbx>;tag=a\n\
         To: <sip:ann@pbx>{to_params}\nCall-ID: c\nCSeq: {cseq} {method}\n{lines}\n\n"
    );
    Message::parse(text.into(), &Limits::default()).unwrap()
}

fn ann() -> Account {
    Account {
        id: AccountId::from_random(1),
        stamps: Stamps {
            created_at: at(0),
            updated_at: at(0),
        },
        spec: AccountSpec {
            user: "ann".into(),
            password: Some(Sealed(b"one"[..].into())),
            ..AccountSpec::default()
        },
    }
}

impl Directory for (Account, Revision) {
    fn revision(&self) -> Revision {
        self.1
    }

    fn account(&self, id: &AccountId) -> Option<&Account> {
        Some(&self.0).filter(|account| account.id == *id)
    }
}

/// A node with one account, and that account's phone.
struct Node {
    service: LocationService,
    catalog: (Account, Revision),
    flow: Flow,
    cseq: u32,
    now: Timestamp,
}

impl Node {
    fn new(id: u64) -> Self {
        Self {
            service: LocationService::new(id, id),
            catalog: (ann(), Revision(1)),
            flow: udp("192.0.2.7:5060"),
            cseq: 0,
            now: at(0),
        }
    }

    /// Returns the header lines of the 200.
    fn register(&mut self, lines: &str) -> Result<Vec<String>, Refusal> {
        self.cseq += 1;
        let message = request("REGISTER", self.cseq, "", lines);
        let policy = Policy {
            min_expiry: std::time::Duration::from_secs(10),
            ..Policy::default()
        };
        let request = Register::parse(&message, self.flow, &policy)?;

        let bindings = self.service.register(
            &self.catalog.0,
            self.catalog.1,
            &request,
            &RefusedNetworks::default(),
            self.now,
        )?;
        let headers = request.response_headers(bindings, self.now);
        Ok(headers
            .iter()
            .map(|(name, value)| format!("{name}: {value}"))
            .collect())
    }

    fn presence(&mut self) -> Presence {
        self.service.presence(&ann().id, &self.catalog, self.now)
    }

    fn copy_from(&mut self, other: &Self) {
        other
            .service
            .read_changes(&mut Cursor::default(), |id, record| {
                self.service.merge(id, record.clone(), &self.catalog);
            });
    }

    fn sweep(&mut self, now: Timestamp) {
        self.now = now;
        (0..SHARDS).for_each(|shard| self.service.sweep(shard, &self.catalog, now));
    }

    /// The number of stored bindings in each record.
    fn stored(&self) -> Vec<usize> {
        let mut counts = Vec::new();
        self.service
            .read_changes(&mut Cursor::default(), |_, record| {
                counts.push(record.bindings.len())
            });
        counts
    }
}
