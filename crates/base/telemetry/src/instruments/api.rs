//! Counts and durations of API requests.

use std::borrow::Cow;
use std::time::Instant;

use metrics::{counter, histogram};

use super::metric;

/// An API request that is being served. It is recorded when dropped: as `canceled`, unless it was answered.
pub struct ApiRequest {
    service: &'static str,
    method: Cow<'static, str>,
    began: Instant,
    code: &'static str,
}

impl ApiRequest {
    /// `service` and `method` must be names of this program, not text of the client.
    #[must_use]
    pub fn begin(service: &'static str, method: impl Into<Cow<'static, str>>) -> Self {
        Self {
            service,
            method: method.into(),
            began: Instant::now(),
            code: "canceled",
        }
    }

    /// `code` is `ok`, or the name of an error code.
    pub fn answered(mut self, code: &'static str) {
        self.code = code;
    }
}

impl Drop for ApiRequest {
    fn drop(&mut self) {
        let Self { service, code, .. } = *self;
        let method = std::mem::take(&mut self.method);
        histogram!(metric::API_REQUEST_SECONDS, "service" => service, "method" => method.clone())
            .record(self.began.elapsed());
        counter!(metric::API_REQUESTS, "service" => service, "method" => method, "code" => code)
            .increment(1);
    }
}
