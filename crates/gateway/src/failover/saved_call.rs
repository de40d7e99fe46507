use std::fmt;
use std::net::IpAddr;
use std::time::Duration;

use tandem_call_log::CallRecord;
use tandem_coordination::outbound::OutboundRequest;
use tandem_dispatch::Entry;
use tandem_rtp_proto::Trust;
use tandem_rtp_proto::sdp::SavedSession;
use tandem_sip_proto::SavedDialog;

use crate::live::Facts;

/// The facts from which another process continues an answered call.
pub(super) struct SavedCall {
    pub(super) record: CallRecord,
    pub(super) facts: Facts,
    pub(super) dialog: SavedDialog,
    pub(super) session: SavedSession,
    pub(super) trust: Trust,
    /// `None` while the caller dials a PIN.
    pub(super) entry: Option<Entry>,
    pub(super) has_moved: bool,
    /// `None` for an inbound call.
    pub(super) request: Option<OutboundRequest>,
    /// From the start in the record.
    pub(super) max_duration: Duration,
    /// The value of `Session-Expires` in our next request.
    pub(super) session_expires: Option<String>,
    /// The name in the certificate of a TLS peer that we have connected to.
    pub(super) tls_name: Option<String>,
    /// Further addresses from which the peer may send requests.
    pub(super) peer_addresses: Vec<IpAddr>,
    /// Whether the peer may receive the credentials of the outbound trunk. The target of a redirection may not.
    pub(super) has_login: bool,
}

/// Leaves out keys and phone numbers.
impl fmt::Debug for SavedCall {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "SavedCall({})", self.record.id)
    }
}
