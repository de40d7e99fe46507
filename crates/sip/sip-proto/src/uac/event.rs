use std::net::SocketAddr;
use std::time::Instant;

use crate::digest::{DigestClient, DigestRefusal};
use crate::{ClientTx, Contacts, Dialog, Failure, Flow, Message};

/// An event of an outgoing call.
#[derive(Debug)]
pub enum UacEvent {
    /// A provisional response other than 100, possibly with early media. Reliable ones are reported once and in order.
    Progress(Message),
    /// The call was answered, and the ACK has been sent. If the INVITE had no offer, send the ACK with
    /// [`Uac::acknowledge`](super::Uac::acknowledge).
    Answered(Box<Answered>),
    /// The callee has moved. Look up the contacts, then call [`Uac::redirect`](super::Uac::redirect) or
    /// [`Uac::give_up`](super::Uac::give_up).
    Redirected {
        /// The 3xx.
        message: Message,
        /// Most preferred first.
        contacts: Contacts,
    },
    /// The call has failed.
    Refused(Refused),
}

/// An answered call.
#[derive(Debug)]
pub struct Answered {
    /// The 2xx.
    pub message: Message,
    /// The confirmed dialog.
    pub dialog: Dialog,
    /// The flow that the 2xx arrived on.
    pub flow: Flow,
    /// The transaction of the INVITE.
    pub tx: ClientTx,
    /// The CSeq number of the INVITE.
    pub sequence: u32,
    /// The credentials for later requests in the dialog.
    pub digest: Option<DigestClient>,
}

/// A target that was sent the INVITE. The repetitions after a challenge or a 422 belong to it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TriedTarget {
    /// The target's address.
    pub peer: SocketAddr,
    /// When the first INVITE was sent.
    pub started: Instant,
    /// The final status, or an equivalent one: 408 after silence, 487 after our CANCEL. `None` while there is none.
    pub status: Option<u16>,
}

/// An INVITE whose callee is not known to ring.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Silence {
    /// When it was first sent.
    pub since: Instant,
    /// Whether the target has sent 100.
    pub has_response: bool,
    /// Whether no further target is left to try.
    pub is_last_target: bool,
}

/// Why a call was not answered.
#[derive(Debug)]
pub struct Refused {
    /// The status of the response, or an equivalent one.
    pub status: u16,
    /// The response, if there was one.
    pub message: Option<Message>,
    pub cause: RefusedBy,
}

/// Why a call failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RefusedBy {
    /// The callee or a proxy rejected the call.
    Peer,
    /// There was no answer within [`UacPolicy::ringing`](super::UacPolicy::ringing).
    NoAnswer,
    /// No target could be reached.
    Failure(Failure),
    /// A challenge could not be answered.
    Digest(DigestRefusal),
    /// Cancelled by [`Uac::cancel`](super::Uac::cancel).
    Us,
    /// The 2xx lacks Contact or another field that a dialog needs.
    BrokenAnswer,
}
