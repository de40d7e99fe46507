//! Counts and durations of API requests.

use std::borrow::Cow;
use std::time::Instant;

use metrics::{Unit, counter, describe_counter, describe_histogram, histogram};

const REQUESTS: &str = "tandem_api_requests_total";
pub(super) const DURATION: &str = "tandem_api_request_seconds";

/// From a read in memory to a request that waits until a callee answers.
pub(super) const DURATION_BUCKETS: [f64; 9] =
    [0.001, 0.005, 0.025, 0.1, 0.25, 1.0, 5.0, 15.0, 60.0];

pub(super) fn describe() {
    describe_counter!(
        REQUESTS,
        Unit::Count,
        "API requests of this node's clients. The code is `ok`, that of Twirp's error, or `canceled` after a timeout or a disconnection"
    );
    describe_histogram!(
        DURATION,
        Unit::Seconds,
        "Time to serve an API request, including its way to the leader"
    );
}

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
        histogram!(DURATION, "service" => service, "method" => method.clone())
            .record(self.began.elapsed());
        counter!(REQUESTS, "service" => service, "method" => method, "code" => code).increment(1);
    }
}
