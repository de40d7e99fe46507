//! When a request to an application is repeated. The fragment of its URL can change that, as in `#rc=2&rp=5xx&rt=3000`
//! (Twilio's *connection overrides*).

use std::time::Duration;

use tandem_model::CallbackUrl;

/// The longest time for one attempt, as at Twilio.
const MAX_TIMEOUT: Duration = Duration::from_secs(15);
const MIN_TIMEOUT: Duration = Duration::from_millis(100);
const MAX_RETRIES: u8 = 5;

/// The timeout and the retries of a request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RetryPolicy {
    /// The time for one attempt.
    pub timeout: Duration,
    /// The pause before the first retry. Each further one is twice as long.
    pub pause: Duration,
    /// `None` if the sender has its own bound.
    retries: Option<u8>,
    causes: Vec<RequestFailure>,
}

/// Why an attempt has failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequestFailure {
    /// There was no connection, or it broke.
    Connection,
    /// The response was not complete in time.
    Timeout,
    /// A status of 4xx.
    ClientError,
    /// A status of 5xx.
    ServerError,
}

impl RetryPolicy {
    /// For a document, which a caller waits for: one more attempt, at once, if there was no connection.
    #[must_use]
    pub fn of_document(url: &CallbackUrl) -> Self {
        let policy = Self {
            timeout: MAX_TIMEOUT,
            pause: Duration::ZERO,
            retries: Some(1),
            causes: vec![RequestFailure::Connection],
        };
        policy.with_overrides(url)
    }

    /// For a status callback: four more attempts within 15 s, which outlasts the restart of most servers.
    #[must_use]
    pub fn of_status_callback(url: &CallbackUrl) -> Self {
        use RequestFailure::{Connection, ServerError, Timeout};
        let policy = Self {
            timeout: MAX_TIMEOUT,
            pause: Duration::from_secs(1),
            retries: Some(4),
            causes: vec![Connection, Timeout, ServerError],
        };
        policy.with_overrides(url)
    }

    /// For the last status callback of a call, whose queue decides on the pauses and their end.
    #[must_use]
    pub fn of_final_callback(url: &CallbackUrl) -> Self {
        let policy = Self {
            retries: None,
            ..Self::of_status_callback(url)
        };
        policy.with_overrides(url)
    }

    /// Whether another attempt follows a failure, after this many retries.
    #[must_use]
    pub fn allows_retry(&self, failure: RequestFailure, retries: u8) -> bool {
        self.retries.is_none_or(|max| retries < max) && self.causes.contains(&failure)
    }

    fn with_overrides(mut self, url: &CallbackUrl) -> Self {
        for (name, value) in form_urlencoded::parse(url.fragment().as_bytes()) {
            match (&*name, value.parse::<u16>()) {
                ("rc", Ok(count)) => self.retries = Some(count.min(MAX_RETRIES.into()) as u8),
                // One timeout stands for the time to read and the total time.
                ("rt" | "tt", Ok(millis)) => {
                    self.timeout =
                        Duration::from_millis(millis.into()).clamp(MIN_TIMEOUT, self.timeout);
                }
                ("rp", _) => self.causes = value.split(',').flat_map(causes).copied().collect(),
                _ => {}
            }
        }
        self
    }
}

fn causes(name: &str) -> &'static [RequestFailure] {
    use RequestFailure::{ClientError, Connection, ServerError, Timeout};
    match name {
        "ct" => &[Connection],
        "rt" => &[Timeout],
        "4xx" => &[ClientError],
        "5xx" => &[ServerError],
        "all" => &[Connection, Timeout, ClientError, ServerError],
        _ => &[],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fragment_overrides_the_defaults() {
        let policy = |url| RetryPolicy::of_document(&CallbackUrl::try_new(url).expect("a URL"));
        let plain = policy("https://bot.test/voice");
        let patient = policy("https://bot.test/voice#rc=2&rp=5xx,rt&rt=3000");

        assert!(!plain.allows_retry(RequestFailure::ServerError, 0));
        assert!(patient.allows_retry(RequestFailure::ServerError, 1));
        assert!(!patient.allows_retry(RequestFailure::ServerError, 2));
        assert_eq!(patient.timeout, Duration::from_secs(3));
    }

    #[test]
    fn only_its_url_limits_the_retries_of_a_final_callback() {
        for (url, is_repeated) in [("https://a.test", true), ("https://a.test#rc=2", false)] {
            let policy = RetryPolicy::of_final_callback(&CallbackUrl::try_new(url).expect("a URL"));
            assert_eq!(
                policy.allows_retry(RequestFailure::Connection, u8::MAX),
                is_repeated
            );
        }
    }
}
