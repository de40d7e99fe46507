//! The ways in which `tandem-outbound` reaches the SIP threads. The part of each call is in `call/outbound`.

pub(crate) mod originator;
pub(crate) mod silent_invite;
pub(crate) mod trunk_search;
