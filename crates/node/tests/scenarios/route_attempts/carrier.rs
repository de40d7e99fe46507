//! A carrier whose callees ring and are then busy, until a test makes it fail.

use std::collections::HashSet;
use std::net::SocketAddr;
use std::time::Instant;

use bytes::Bytes;
use tandem_sip_proto::{Message, Method};
use tandem_test_kit::response;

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

pub(super) type Carrier = tandem_test_kit::Carrier<State>;

pub(super) fn start() -> Carrier {
    Carrier::start(State::default(), answer)
}

fn answer(state: &mut State, request: &Message, _: SocketAddr) -> Vec<String> {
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
    let respond = |status: &&str| response(request, status, ";tag=c", "");
    statuses.iter().map(respond).collect()
}
