//! The ways in which `tandem-failover-io` reaches the SIP threads. The part of each call is in `call/failover`.

pub(crate) mod mover;
pub(crate) mod resumer;
