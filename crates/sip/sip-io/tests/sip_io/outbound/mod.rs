//! Outbound calls over real sockets: to a simple callee, to SIPp, and to targets from the DNS.

mod calls;
mod dns;
mod lookups;
mod peer;
mod replacement;
mod secure;
mod uac;
