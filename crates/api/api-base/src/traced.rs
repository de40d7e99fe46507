//! The spans of requests.

use tandem_telemetry::spans;
use tracing::{Instrument as _, Span};

use crate::ApiError;

/// Serves a request within its span, which records the error code.
pub async fn traced<T>(
    span: Span,
    served: impl Future<Output = Result<T, ApiError>>,
) -> Result<T, ApiError> {
    let served = served.instrument(span.clone()).await;
    if let Err(error) = &served {
        spans::failed(&span, error.code.name());
    }
    served
}

/// `ok`, or the name of the error's code.
#[must_use]
pub fn code_of<T>(served: &Result<T, ApiError>) -> &'static str {
    served
        .as_ref()
        .map_or_else(|error| error.code.name(), |_| "ok")
}
