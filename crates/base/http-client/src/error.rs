use std::io::{self, ErrorKind};

use tandem_model::StepError;

/// Why a request failed. The texts contain nothing of a response, so API clients may see them.
#[derive(Debug, thiserror::Error)]
pub enum RequestError {
    /// All addresses of the server are in networks that are not allowed. A repetition cannot succeed.
    #[error("its address is in a forbidden network: add the network to webhooks.allowed_networks")]
    Forbidden,
    /// The server cannot be found or reached, or it closed the connection.
    #[error("{}: {}", connection_problem(.0), .0)]
    Io(#[from] io::Error),
    /// The response is not valid HTTP, or the connection has ended before it.
    #[error("{}: {}", http_problem(.0), .0)]
    Http(#[from] hyper::Error),
    /// The body of a successful response is incomplete, or longer than the requester accepts.
    #[error("its answer is incomplete or too long")]
    Body,
}

/// Marks the error of a DNS look-up, for which [`ErrorKind`] has no variant.
#[derive(Debug, thiserror::Error)]
#[error(transparent)]
pub(crate) struct Unresolved(pub(crate) io::Error);

impl RequestError {
    /// The kind of the failure, for the timeline of a call.
    #[must_use]
    pub fn step_error(&self) -> StepError {
        match self {
            Self::Forbidden => StepError::Forbidden,
            Self::Io(error) => connection_error(error),
            Self::Http(error) if error.is_parse() => StepError::Protocol,
            Self::Http(_) => StepError::Closed,
            Self::Body => StepError::TooLong,
        }
    }
}

fn http_problem(error: &hyper::Error) -> &'static str {
    if error.is_parse() {
        "its answer is not valid HTTP"
    } else {
        "it has closed the connection without an answer"
    }
}

fn connection_problem(error: &io::Error) -> &'static str {
    let kind = connection_error(error);
    if kind == StepError::Certificate {
        "its certificate is not trusted"
    } else if kind == StepError::Tls {
        "its TLS handshake has failed"
    } else {
        "it cannot be reached"
    }
}

fn connection_error(error: &io::Error) -> StepError {
    let cause = error.get_ref();
    match (
        cause.and_then(|cause| cause.downcast_ref::<rustls::Error>()),
        error.kind(),
    ) {
        (Some(rustls::Error::InvalidCertificate(_)), _) => StepError::Certificate,
        (Some(_), _) => StepError::Tls,
        (None, ErrorKind::ConnectionRefused) => StepError::Refused,
        (None, ErrorKind::TimedOut) => StepError::Timeout,
        (None, ErrorKind::ConnectionReset | ErrorKind::UnexpectedEof) => StepError::Closed,
        (None, _) if matches!(cause, Some(cause) if cause.is::<Unresolved>()) => StepError::Dns,
        (None, _) => StepError::Unreachable,
    }
}

#[cfg(test)]
mod tests {
    use rustls::CertificateError;

    use super::*;

    #[test]
    fn failures_of_connections_are_told_apart() {
        let expired = rustls::Error::InvalidCertificate(CertificateError::Expired);
        for (error, expected) in [
            (io::Error::other(expired), StepError::Certificate),
            (
                io::Error::other(rustls::Error::DecryptError),
                StepError::Tls,
            ),
            (
                io::Error::other(Unresolved(ErrorKind::Other.into())),
                StepError::Dns,
            ),
            (ErrorKind::ConnectionRefused.into(), StepError::Refused),
            (ErrorKind::HostUnreachable.into(), StepError::Unreachable),
        ] {
            assert_eq!(RequestError::Io(error).step_error(), expected);
        }
    }
}
