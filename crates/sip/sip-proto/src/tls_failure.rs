//! The causes of a failed TLS handshake, which the adapter reports.

/// Why the TLS handshake with a server has failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TlsFailure {
    /// Its certificate, or one of its chain, has expired.
    Expired,
    /// The validity of its certificate has not begun.
    NotYetValid,
    /// Its certificate is for other names.
    WrongName,
    /// Its certificate leads to no trusted CA.
    UnknownCa,
    /// Its certificate has another fault, such as its format, its purpose or its signature.
    BadCertificate,
    /// It rejects our certificate, or misses one.
    ClientRejected,
    /// It has no version or cipher in common with us, or has sent another alert.
    Incompatible,
    /// It has sent something other than TLS.
    NotTls,
    /// It has closed the connection during the handshake, or has let the handshake time out.
    NoResponse,
}

impl TlsFailure {
    /// Whether this side has ended the handshake, because it does not accept the server's certificate.
    #[must_use]
    pub fn is_untrusted(self) -> bool {
        matches!(
            self,
            Self::Expired
                | Self::NotYetValid
                | Self::WrongName
                | Self::UnknownCa
                | Self::BadCertificate
        )
    }
}
