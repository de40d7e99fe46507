//! SIP messages, transactions and dialogs (RFC 3261), without I/O.
//!
//! A [`Message`] is a buffer with an index of its parts. An [`Endpoint`] runs the transactions of one thread: it takes
//! messages, time and responses from the transaction user. A [`Dialog`] is plain data. This crate opens no sockets,
//! reads no clock and generates no random numbers: `tandem-sip-io` does.
//!
//! Start with [`Message`] and [`Endpoint`], and with [`Uac`] for outgoing calls. `NOTES.md` lists the supported parts
//! of each RFC.

mod build;
mod contacts;
mod cseq;
mod cursor;
mod delivery;
mod dialog;
mod dialog_client;
pub mod digest;
mod dtmf_info;
mod endpoint;
mod flow;
mod header_name;
mod host_name;
mod invitation;
mod keep_alive;
mod limits;
pub mod locate;
mod masked;
mod message;
mod method;
mod name_addr;
mod outgoing_request;
mod pending_invite;
mod probe;
mod refer;
mod refused_networks;
mod registrant;
mod reliable;
pub mod session_timer;
mod span;
mod stream;
mod table;
mod timer;
mod tls_failure;
mod transaction;
mod uac;
mod uri;
mod via;

pub use build::{HostPort, UnsafeHeader, check_header, reason_phrase};
pub use contacts::Contacts;
pub use cseq::CSeq;
pub use cursor::HeaderError;
pub use delivery::{CONNECTION_SILENCE, Delivery, SendCause, Tracking};
pub use dialog::{Dialog, DialogError, PeerServers, SavedDialog, contact};
pub use dialog_client::{DialogClient, DialogRequest, RequestOutcome, TooManyOpen, glare_wait};
pub use dtmf_info::{DTMF_BODIES, DtmfInfoError, dtmf_from_info};
pub use endpoint::{
    ALLOW, ClientTx, Counters, Endpoint, EndpointConfig, Event, Failure, InputLag, LARGE_OCTETS,
    Reply, SESSION_BODIES, ServerTx,
};
pub use flow::{Flow, PeerName, Transmit, Transport};
pub use header_name::HeaderName;
pub use host_name::HostName;
pub use invitation::{Invitation, InvitationError};
pub use keep_alive::KeepAlive;
pub use limits::Limits;
pub use masked::{mask_fields, masked};
pub use message::{HeaderField, LocationPart, Malformed, MalformedKind, Message};
pub use method::Method;
pub use name_addr::NameAddr;
pub use outgoing_request::OutgoingRequest;
pub use pending_invite::PendingInvite;
pub use probe::{Health, Probe};
pub use refer::{ReferProgress, ReferRequest, ReferTo, Replaces, sipfrag_status};
pub use refused_networks::{OwnPort, RefusedNetworks};
pub use registrant::{Binding, Registrant, RegistrationState};
pub use reliable::{Reliable, ReliableDue};
pub use stream::{Framed, StreamFramer};
pub use timer::Deadlines;
pub use tls_failure::TlsFailure;
pub use transaction::Timing;
pub use uac::{
    Answered, ForkTarget, ForkingUac, InviteForm, OptionalContent, Refused, RefusedBy, Silence,
    TriedTarget, Uac, UacEvent, UacPolicy,
};
pub use uri::{Uri, is_emergency_urn};
pub use via::{Rport, Via};
