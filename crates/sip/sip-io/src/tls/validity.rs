//! The period in which a certificate is valid.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rustls::pki_types::UnixTime;
use x509_parser::time::ASN1Time;

/// The validity period of a certificate (RFC 5280 §4.1.2.5).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Validity {
    pub not_before: SystemTime,
    pub not_after: SystemTime,
}

impl Validity {
    /// Reads a certificate in DER; `None` if it is malformed. Times before 1970 count as 1970.
    #[must_use]
    pub fn of(certificate: &[u8]) -> Option<Self> {
        let (_, certificate) = x509_parser::parse_x509_certificate(certificate).ok()?;
        let time = |time: ASN1Time| {
            UNIX_EPOCH + Duration::from_secs(time.timestamp().try_into().unwrap_or(0))
        };
        Some(Self {
            not_before: time(certificate.validity.not_before),
            not_after: time(certificate.validity.not_after),
        })
    }

    /// The length of the whole period.
    #[must_use]
    pub fn lifetime(self) -> Duration {
        self.remaining(self.not_before)
    }

    /// The time until the certificate expires; zero afterwards.
    #[must_use]
    pub fn remaining(self, now: SystemTime) -> Duration {
        self.not_after.duration_since(now).unwrap_or_default()
    }

    /// The time by the clock with which rustls verifies certificates.
    #[must_use]
    pub fn now() -> SystemTime {
        UNIX_EPOCH + Duration::from_secs(UnixTime::now().as_secs())
    }
}
