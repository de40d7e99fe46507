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
        spans::request_failed(&span, error.code.name());
    }
    served
}
