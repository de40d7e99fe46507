//! Via and name-addr values.

use tandem_sip_proto::{NameAddr, Via};

pub(super) fn run(octets: &[u8]) {
    if let Ok(via) = Via::parse(octets) {
        let _ = (via.branch(), via.rport(), via.ip());
    }
    if let Ok(value) = NameAddr::parse(octets) {
        let _ = (value.tag(), value.display_text(), value.param(b"q"));
    }
}
