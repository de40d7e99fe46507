//! A provider that allows one Contact, like Asterisk with `max_contacts=1`, and answers each INVITE with 486.

use std::collections::{BTreeMap, HashSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tandem_sip_proto::{HeaderName, Message};
use tandem_test_kit::{SipSocket, response, until};

use super::Cluster;
use crate::support::{post, twirp_write};

/// An INVITE, without its retransmissions.
#[derive(Clone, Copy, Debug)]
pub(super) struct Invite {
    pub(super) at: Instant,
    pub(super) is_from_contact: bool,
}

#[derive(Default)]
pub(super) struct Seen {
    /// The Contacts, with the sources of their REGISTER.
    pub(super) bound: BTreeMap<String, SocketAddr>,
    /// How often the last Contact was removed.
    pub(super) gaps: usize,
    pub(super) invites: Vec<Invite>,
    call_ids: HashSet<Vec<u8>>,
}

pub(super) struct LineProvider {
    address: SocketAddr,
    seen: Arc<Mutex<Seen>>,
    stop: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl LineProvider {
    pub(super) fn start() -> Self {
        let socket = SipSocket::localhost();
        let mut provider = Self {
            address: socket.address(),
            seen: Arc::default(),
            stop: Arc::default(),
            thread: None,
        };
        let seen = Arc::clone(&provider.seen);
        let stop = Arc::clone(&provider.stop);
        provider.thread = Some(std::thread::spawn(move || {
            while !stop.load(Ordering::Acquire) {
                if let Some((request, from)) = socket.receive_within(Duration::from_millis(50))
                    && let Some(answer) = seen.lock().expect("no panics").answer(&request, from)
                {
                    socket.send(answer, from);
                }
            }
        }));
        provider
    }

    pub(super) fn seen(&self) -> MutexGuard<'_, Seen> {
        self.seen.lock().expect("no panics")
    }

    /// Creates a trunk to this provider, and returns its id when every node has it.
    pub(super) fn trunk(&self, cluster: &Cluster, mut trunk: Value) -> String {
        trunk["address"] = json!(self.address.to_string());
        trunk["numbers"] = json!(["+4930111"]);
        let path = "/twirp/livekit.SIP/CreateSIPOutboundTrunk";
        let made = twirp_write(cluster.http(0), path, &json!({ "trunk": trunk }));
        let revision = cluster.revision(0).expect("a revision");
        for node in 0..3 {
            until("the trunk is at every node", || {
                cluster.revision(node).filter(|at| *at >= revision)
            });
        }
        made["sip_trunk_id"].as_str().expect("an id").to_owned()
    }

    /// The address of the node that has registered.
    pub(super) fn contact(&self) -> Option<IpAddr> {
        self.seen().bound.values().next().map(SocketAddr::ip)
    }
}

impl Drop for LineProvider {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Release);
        if let Some(thread) = self.thread.take() {
            // A failed test has already reported why.
            let _ = thread.join();
        }
    }
}

impl Seen {
    fn answer(&mut self, request: &Message, from: SocketAddr) -> Option<String> {
        let status = match request.method().as_bytes() {
            b"ACK" => return None,
            b"REGISTER" => self.register(request, from),
            b"INVITE" => self.invite(request, from),
            _ => "200 OK",
        };
        Some(response(request, status, ";tag=p", ""))
    }

    fn register(&mut self, request: &Message, from: SocketAddr) -> &'static str {
        let mut bound = self.bound.clone();
        for contact in request.list(HeaderName::Contact) {
            let contact = String::from_utf8_lossy(contact);
            match contact.split_once(";expires=").expect("a lifetime") {
                (uri, "0") => bound.remove(uri),
                (uri, _) => bound.insert(uri.to_owned(), from),
            };
        }
        if bound.len() > 1 {
            return "403 Forbidden";
        }
        self.gaps += usize::from(bound.is_empty());
        self.bound = bound;
        "200 OK"
    }

    fn invite(&mut self, request: &Message, from: SocketAddr) -> &'static str {
        let call_id = request.header(HeaderName::CallId).expect("a Call-ID");
        if self.call_ids.insert(call_id.to_vec()) {
            self.invites.push(Invite {
                at: Instant::now(),
                is_from_contact: self.bound.values().any(|source| *source == from),
            });
        }
        "486 Busy Here"
    }
}

/// Requests a call, and returns the response once its INVITE has left.
pub(super) fn dial(http: SocketAddr, trunk: &str, room: &str) -> (u16, Value) {
    let request = json!({"sip_trunk_id": trunk, "sip_call_to": "+4930222", "room_name": room});
    post(http, "/twirp/livekit.SIP/CreateSIPParticipant", &request).expect("it answers")
}
