//! The I/O of `tandem-registrar`: the state of phones across nodes, and SIP to phones that are connected elsewhere.
//!
//! Read [`phones::PhoneRegistry`] first, and [`sip_relay::SipRelay`] for a call whose phone has changed its node.

pub mod phones;
pub mod sip_relay;
