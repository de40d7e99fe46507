//! The methods of the API, each with the types of its request and its response.

#![allow(dead_code, reason = "not every method has a command")]

use std::marker::PhantomData;

use tandem_wire as wire;

/// The methods whose response may wait until somebody answers a phone.
const WAITING_FOR_PEER: [&str; 3] = [
    CREATE_SIP_PARTICIPANT.name,
    MOVE_CALL.name,
    TRANSFER_SIP_PARTICIPANT.name,
];

/// A method of a Twirp service.
pub(crate) struct Method<Request, Response> {
    service: &'static str,
    name: &'static str,
    messages: PhantomData<fn(Request) -> Response>,
}

impl<Request, Response> Method<Request, Response> {
    const fn new(service: &'static str, name: &'static str) -> Self {
        Self {
            service,
            name,
            messages: PhantomData,
        }
    }

    /// The path below `/twirp/`.
    pub(crate) fn path(&self) -> String {
        format!("{}/{}", self.service, self.name)
    }

    pub(super) fn waits_for_peer(&self) -> bool {
        WAITING_FOR_PEER.contains(&self.name)
    }
}

include!("generated/methods.rs");
