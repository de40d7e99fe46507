//! Digest credentials.

use tandem_sip_proto::digest::Credentials;

pub(super) fn run(octets: &[u8]) {
    if let Ok(credentials) = Credentials::parse(octets) {
        let _ = credentials.prove("u", "r", "p", b"INVITE");
        let _ = (credentials.nonce(), credentials.count());
    }
}
