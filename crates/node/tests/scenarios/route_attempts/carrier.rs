//! A carrier whose callees ring and are then busy, until a test makes it fail.

use std::collections::HashSet;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_sip_proto::Method;
use tandem_test_kit::{SipSocket, response};

#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Mode {
    #[default]
    Rings,
    Unavailable,
    Silent,
}

pub(super) struct Invite {
    pub(super) number: String,
    pub(super) at: Instant,
    pub(super) has_rung: bool,
}

#[derive(Default)]
pub(super) struct State {
    pub(super) mode: Mode,
    /// Without retransmissions, unless one is the first to ring.
    pub(super) invites: Vec<Invite>,
    known: HashSet<(Bytes, bool)>,
}

/// Its thread ends when it is dropped.
pub(super) struct Carrier {
    pub(super) address: SocketAddr,
    state: Arc<Mutex<State>>,
}

impl Carrier {
    pub(super) fn start() -> Self {
        let socket = SipSocket::localhost();
        let carrier = Self {
            address: socket.address(),
            state: Arc::default(),
        };
        let state = Arc::downgrade(&carrier.state);
        std::thread::spawn(move || {
            while let Some(state) = state.upgrade() {
                serve_one(&socket, &state);
            }
        });
        carrier
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic")
    }
}

fn serve_one(socket: &SipSocket, state: &Mutex<State>) {
    let Some((request, node)) = socket.receive_within(Duration::from_millis(100)) else {
        return;
    };
    let mut state = state.lock().expect("no panic");
    let is_invite = request.method() == Method::Invite;
    let has_rung = state.mode == Mode::Rings;
    if is_invite && state.known.insert((request.bytes().clone(), has_rung)) {
        let to = request.to().expect("a To");
        state.invites.push(Invite {
            number: to.uri().user_decoded().into_owned(),
            at: Instant::now(),
            has_rung,
        });
    }
    let statuses: &[&str] = match state.mode {
        _ if request.method() == Method::Ack => &[],
        Mode::Silent => &[],
        Mode::Unavailable => &["503 Service Unavailable"],
        Mode::Rings if is_invite => &["180 Ringing", "486 Busy Here"],
        Mode::Rings => &["200 OK"],
    };
    for status in statuses {
        socket.send(response(&request, status, ";tag=c", ""), node);
    }
}
