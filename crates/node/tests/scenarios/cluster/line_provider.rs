//! A provider that allows one Contact, like Asterisk with `max_contacts=1`, and answers each INVITE with 486.

use std::collections::{BTreeMap, HashSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::MutexGuard;
use std::time::Instant;

use serde_json::{Value, json};
use tandem_sip_proto::{HeaderName, Message};
use tandem_test_kit::{Carrier, response};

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

pub(super) struct LineProvider(Carrier<Seen>);

impl LineProvider {
    pub(super) fn start() -> Self {
        Self(Carrier::start(Seen::default(), Seen::answer))
    }

    pub(super) fn seen(&self) -> MutexGuard<'_, Seen> {
        self.0.state()
    }

    /// Creates a trunk to this provider, and returns its id when every node has it.
    pub(super) fn trunk(&self, cluster: &Cluster, mut trunk: Value) -> String {
        trunk["address"] = json!(self.0.address.to_string());
        trunk["numbers"] = json!(["+4930111"]);
        let path = "/twirp/livekit.SIP/CreateSIPOutboundTrunk";
        let made = twirp_write(cluster.http(0), path, &json!({ "trunk": trunk }));
        cluster.wait_for_changes_of(0);
        made["sip_trunk_id"].as_str().expect("an id").to_owned()
    }

    /// The address of the node that has registered.
    pub(super) fn contact(&self) -> Option<IpAddr> {
        self.seen().bound.values().next().map(SocketAddr::ip)
    }
}

impl Seen {
    fn answer(&mut self, request: &Message, from: SocketAddr) -> Vec<String> {
        let status = match request.method().as_bytes() {
            b"ACK" => return Vec::new(),
            b"REGISTER" => self.register(request, from),
            b"INVITE" => self.invite(request, from),
            _ => "200 OK",
        };
        vec![response(request, status, ";tag=p", "")]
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
