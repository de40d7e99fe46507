//! Reads and writes parts of SIP messages. Nothing here has the state of a call.

pub(crate) mod dialog_tags;
pub(crate) mod evidence;
pub(crate) mod header_filter;
pub(crate) mod headers;
pub(crate) mod inherited;
pub(crate) mod invitation;
pub(crate) mod next_hop;
pub(crate) mod offer;
pub(crate) mod outcome;
pub(crate) mod remote_headers;
pub(crate) mod request;

/// The value of `Supported` in our responses.
pub(crate) const SUPPORTED: &str = "timer, replaces, norefersub, 100rel";
