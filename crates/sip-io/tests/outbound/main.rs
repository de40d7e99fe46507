//! Outbound calls over real sockets: to a simple callee, to SIPp, and to targets from the DNS.

mod calls;
mod dns;
mod lookups;
mod peer;
mod secure;
mod uac;

use std::time::Duration;

/// Long enough for a busy machine.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(60);
