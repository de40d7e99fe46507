//! The copy of a call that lets another process continue it, and its wire format.
//!
//! The *primary* of a call is the process that carries it. The primary sends copies to *standbys*, other gateways that
//! *take over* the call if the primary fails.

mod clock;
mod details;
pub(crate) mod from_wire;
pub(crate) mod outline;
pub(crate) mod to_wire;

use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_call_log::CallRecord;
use tandem_dispatch::Entry;
use tandem_outbound::OutboundRequest;
use tandem_registrar::SavedPhone;
use tandem_rooms::{Restrictions, SavedRoom};
use tandem_rtp_proto::Trust;
use tandem_rtp_proto::sdp::SavedSession;
use tandem_sip_io::Locals;
use tandem_sip_proto::locate::Target;
use tandem_sip_proto::{Flow, PendingInvite, SavedDialog};
use tandem_twiml::{Cookies, Verb};
use tandem_usage::CallOwner;

pub(crate) use self::clock::last_carried;
use crate::call_info::CallInfo;

/// CSeq numbers that each take-over skips: more requests than a primary sends after it has last saved a call.
pub(crate) const SKIPPED_REQUESTS: u32 = 1_000;

/// The state from which another process continues an answered call.
///
/// These fields are checked when a copy is read, or are needed before the call has a thread. All else is in `parts`. A
/// time of day must be by the call's clock: see `clock.rs`. A call that saves itself has its request encoded already.
pub(crate) struct SavedCall<Request = OutboundRequest> {
    pub(crate) record: CallRecord,
    pub(crate) info: CallInfo,
    pub(crate) dialog: SavedDialog,
    pub(crate) session: SavedSession,
    pub(crate) trust: Trust,
    /// The call's room and participant; `None` while the caller dials a PIN.
    pub(crate) entry: Option<Entry>,
    pub(crate) restrictions: Restrictions,
    /// The participant's room with its jobs, in case that is lost with the call's gateway.
    pub(crate) room: Option<Arc<SavedRoom>>,
    pub(crate) has_moved: bool,
    /// `None` for an inbound call.
    pub(crate) request: Option<Request>,
    /// The longest duration of the call, counted from the start time in its record.
    pub(crate) max_duration: Duration,
    pub(crate) peer: SavedPeer,
    /// `None` for a call without streams and TwiML.
    pub(crate) script: Option<SavedScript>,
    pub(crate) parts: SavedParts,
}

/// The message of a copy, in which each part of a call writes and reads its own fields. Those that [`SavedCall`] has
/// are filled in by `to_wire.rs`, and must not be read here.
pub(crate) type SavedParts = tandem_wire::internal::SavedCall;

/// The ways by which another process reaches the peer of a call, and recognises it.
pub(crate) struct SavedPeer {
    /// The servers of the dialog's next hop, besides the source of the peer's messages.
    pub(crate) servers: Vec<Target>,
    /// A new TLS connection to the peer needs a certificate for one of these names. Empty if none is known.
    pub(crate) tls_names: Vec<String>,
    /// Further addresses from which the peer may send requests.
    pub(crate) addresses: Vec<IpAddr>,
    /// `None` unless the peer is the phone of an account.
    pub(crate) phone: Option<SavedPhone>,
    /// The node that has the peer's connection, if that is another one than the call's.
    pub(crate) relay: Option<u64>,
}

/// The state from which another process continues the script of a call.
pub(crate) struct SavedScript {
    pub(crate) verbs: Vec<Verb>,
    /// The API client that has last replaced the verbs.
    pub(crate) owner: Option<CallOwner>,
    pub(crate) cookies: Cookies,
    /// Whether the application may know words of the caller.
    pub(crate) has_listened: bool,
}

impl SavedCall {
    /// The start of the call in this process. An `Instant` means nothing in another one, so it is derived from the call's clock.
    pub(crate) fn began(&self, now: Instant) -> Instant {
        let time = self.record.time_at(tandem_telemetry::now());
        let age = time
            .unix_nanos
            .saturating_sub(self.record.times.started.unix_nanos);
        now.checked_sub(Duration::from_nanos(age)).unwrap_or(now)
    }

    /// The running verb of the call's script, and those around it.
    pub(crate) fn verbs(&self) -> impl Iterator<Item = &Verb> {
        self.script.iter().flat_map(|script| &script.verbs)
    }

    /// Moves CSeq and the version of the SDP past those that earlier processes may have sent.
    pub(crate) fn skip_take_overs(&mut self, take_overs: u32) {
        self.dialog
            .skip(SKIPPED_REQUESTS.saturating_mul(take_overs));
        self.session.version += u64::from(take_overs);
    }

    /// Whether this node has an address of its own that the peer can use in place of the call's floating one, if it has one.
    pub(crate) fn can_leave(&self, floating_ip: Option<IpAddr>, locals: &Locals) -> bool {
        floating_ip.is_none_or(|ip| {
            self.flow_to_peer(None, locals)
                .is_some_and(|flow| locals.can_replace(ip, flow))
        })
    }

    /// The flow from a floating address, or else from this node's own. `None` without a listener for the call's transport.
    pub(crate) fn flow_to_peer(&self, source: Option<IpAddr>, locals: &Locals) -> Option<Flow> {
        let dialog = &self.dialog;
        // If no other name is known, a TLS peer must prove that of its URI (RFC 5922 §7.3).
        let name = self
            .peer
            .tls_names
            .first()
            .cloned()
            .or_else(|| dialog.next_host());
        locals.flow_from(
            source,
            dialog.transport,
            dialog.peer,
            &name.unwrap_or_default(),
        )
    }
}

/// The state with which another process ends a call that is not answered.
pub(crate) struct RingingCall<Request = OutboundRequest> {
    pub(crate) record: CallRecord,
    /// `None` for an inbound call.
    pub(crate) request: Option<Request>,
    /// The caller's INVITE, or one of ours for each phone that rings.
    pub(crate) invites: Vec<PendingInvite>,
}

/// Leaves out phone numbers.
impl fmt::Debug for RingingCall {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "RingingCall({})", self.record.id)
    }
}

/// Leaves out keys and phone numbers.
impl fmt::Debug for SavedCall {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "SavedCall({})", self.record.id)
    }
}

#[cfg(test)]
pub(crate) mod round_trip_tests;
