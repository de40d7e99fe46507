//! The comparison of flows and the new `Call-ID` that the trunk monitor and the probes of paths both use.

use tandem_sip_proto::Flow;

/// Whether two flows lead from the same address to the same target, even over different connections.
pub(super) fn is_same(one: &Flow, other: &Flow) -> bool {
    (one.transport, one.peer, one.name) == (other.transport, other.peer, other.name)
        && one.local.ip() == other.local.ip()
}

pub(super) fn call_id() -> String {
    format!("{:032x}", rand::random::<u128>())
}
