//! Masking of secrets: it keeps the length of a message, and masking twice changes nothing.

use tandem_sip_proto::masked;

pub(super) fn run(octets: &[u8]) {
    let shown = masked(octets);
    assert_eq!(shown.len(), octets.len());
    assert_eq!(masked(&shown), shown);
}
