//! The certificates with which a node identifies itself to other nodes, and to its clients.

use std::time::Duration;

use metrics::{Unit, describe_gauge, gauge};

const EXPIRY: &str = "tandem_certificate_expiry_timestamp_seconds";
const PUBLIC_EXPIRY: &str = "tandem_tls_certificate_expiry_timestamp_seconds";
const AUTHORITY: &str = "tandem_certificate_authority";

pub(super) fn describe() {
    describe_gauge!(
        EXPIRY,
        Unit::Seconds,
        "When this node's certificate for other nodes expires, since 1970"
    );
    describe_gauge!(
        AUTHORITY,
        Unit::Count,
        "1 for the CA of that certificate, or for `files`; 0 for its former ones"
    );
    describe_gauge!(
        PUBLIC_EXPIRY,
        Unit::Seconds,
        "When the first certificate for HTTPS, SIP and TURN expires, since 1970"
    );
}

/// Sets this node's certificate. `expiry` counts from 1970, and `authority` names its CA. `former` is the CA that was
/// reported last time, whose series is set to 0.
pub fn certificate(expiry: Duration, authority: &str, former: Option<&str>) {
    gauge!(EXPIRY).set(expiry.as_secs_f64());
    gauge!(AUTHORITY, "authority" => authority.to_owned()).set(1.0);
    if let Some(former) = former.filter(|former| *former != authority) {
        gauge!(AUTHORITY, "authority" => former.to_owned()).set(0.0);
    }
}

/// Sets the earliest expiry of the certificates for HTTPS, SIP and TURN, which counts from 1970.
pub fn public_certificate(expiry: Duration) {
    gauge!(PUBLIC_EXPIRY).set(expiry.as_secs_f64());
}
