//! The certificates with which a node identifies itself to other nodes, and to its clients.

use std::time::Duration;

use metrics::gauge;

use super::metric;

/// Sets this node's certificate. `expiry` counts from 1970, and `authority` names its CA. `former` is the CA that was
/// reported last time, whose series is set to 0.
pub fn certificate(expiry: Duration, authority: &str, former: Option<&str>) {
    gauge!(metric::CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS).set(expiry.as_secs_f64());
    gauge!(metric::CERTIFICATE_AUTHORITY, "authority" => authority.to_owned()).set(1.0);
    if let Some(former) = former.filter(|former| *former != authority) {
        gauge!(metric::CERTIFICATE_AUTHORITY, "authority" => former.to_owned()).set(0.0);
    }
}

/// Sets the earliest expiry of the certificates for HTTPS, SIP and TURN, which counts from 1970.
pub fn public_certificate(expiry: Duration) {
    gauge!(metric::TLS_CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS).set(expiry.as_secs_f64());
}
