//! Hands a call to another party.
//!
//! We send a REFER in `refer_out.rs`, and the peer sends one in `refer_in.rs`. In `replaces.rs`, a new peer takes the
//! place of the old one.

pub(crate) mod refer_in;
pub(super) mod refer_out;
pub(crate) mod replaces;
