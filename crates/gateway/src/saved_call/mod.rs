//! The copy of a call that lets another process continue it, and its wire format.

pub(crate) mod from_wire;
pub(crate) mod outline;
pub(crate) mod to_wire;

use std::fmt;
use std::net::IpAddr;
use std::time::Duration;

use tandem_call_log::CallRecord;
use tandem_coordination::outbound::OutboundRequest;
use tandem_dispatch::Entry;
use tandem_registrar::SavedPhone;
use tandem_rtp_proto::Trust;
use tandem_rtp_proto::sdp::SavedSession;
use tandem_sip_proto::SavedDialog;

use crate::facts::Facts;

/// The facts from which another process continues an answered call.
pub(crate) struct SavedCall {
    pub(crate) record: CallRecord,
    pub(crate) facts: Facts,
    pub(crate) dialog: SavedDialog,
    pub(crate) session: SavedSession,
    pub(crate) trust: Trust,
    /// `None` while the caller dials a PIN.
    pub(crate) entry: Option<Entry>,
    pub(crate) has_moved: bool,
    /// `None` for an inbound call.
    pub(crate) request: Option<OutboundRequest>,
    /// From the start in the record.
    pub(crate) max_duration: Duration,
    /// The value of `Session-Expires` in our next request.
    pub(crate) session_expires: Option<String>,
    /// The name in the certificate of a TLS peer that we have connected to.
    pub(crate) tls_name: Option<String>,
    /// Further addresses from which the peer may send requests.
    pub(crate) peer_addresses: Vec<IpAddr>,
    /// `None` unless the peer is the phone of an account.
    pub(crate) phone: Option<SavedPhone>,
    /// Whether the peer may receive the credentials of the outbound trunk. The target of a redirection may not.
    pub(crate) has_login: bool,
}

/// Leaves out keys and phone numbers.
impl fmt::Debug for SavedCall {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "SavedCall({})", self.record.id)
    }
}
