//! Fetches files, and decides when one must be fetched again (RFC 9111).

use std::time::{Duration, Instant};

use bytes::Bytes;
use http::header::{
    AUTHORIZATION, CACHE_CONTROL, ETAG, IF_MODIFIED_SINCE, IF_NONE_MATCH, LAST_MODIFIED, LOCATION,
};
use http::{HeaderMap, HeaderValue, Request, Response, StatusCode};
use tandem_http_client::{ChosenBy, HttpClient};
use tandem_model::CallbackUrl;
use tandem_twiml::{basic_authorization, resolve};

use crate::PromptError;
use crate::sounds::{Reservation, SoundKey};

/// The largest file, in bytes.
pub(crate) const MAX_FILE_LEN: usize = 16 << 20;
const MAX_REDIRECTIONS: usize = 10;
/// The longest `ETag` or `Last-Modified` that is kept, in bytes.
const MAX_VALIDATOR_LEN: usize = 256;

/// The last response for a URL.
#[derive(Clone)]
pub(crate) struct KnownFile {
    pub(crate) sound: SoundKey,
    fetched_at: Instant,
    max_age: Duration,
    /// The header fields of a conditional request (RFC 9110 §13.1).
    conditions: HeaderMap,
}

impl KnownFile {
    /// Without `max-age`, a file is asked for each time: many applications write each answer to the same URL.
    pub(crate) fn new(sound: SoundKey, headers: &HeaderMap, now: Instant) -> Self {
        let validators = [(ETAG, IF_NONE_MATCH), (LAST_MODIFIED, IF_MODIFIED_SINCE)];
        let conditions = validators.into_iter().filter_map(|(validator, condition)| {
            let value = headers
                .get(validator)
                .filter(|value| value.len() <= MAX_VALIDATOR_LEN)?;
            // A copy, because the original shares the buffer of the whole response.
            Some((condition, HeaderValue::from_bytes(value.as_bytes()).ok()?))
        });
        Self {
            sound,
            fetched_at: now,
            max_age: max_age(headers).unwrap_or_default(),
            conditions: conditions.collect(),
        }
    }

    pub(crate) fn is_fresh(&self, now: Instant) -> bool {
        now - self.fetched_at < self.max_age
    }
}

fn max_age(headers: &HeaderMap) -> Option<Duration> {
    let text = headers
        .get(CACHE_CONTROL)?
        .to_str()
        .ok()?
        .to_ascii_lowercase();
    if text.contains("no-cache") || text.contains("no-store") {
        return None;
    }
    let seconds = text
        .split(',')
        .find_map(|directive| directive.trim().strip_prefix("max-age="))?;
    seconds.parse().ok().map(Duration::from_secs)
}

/// Follows redirections. `None` if the known file has not changed.
pub(crate) async fn download(
    url: &CallbackUrl,
    known: Option<&KnownFile>,
    http: &HttpClient,
    memory: &mut Reservation<'_>,
) -> Result<Option<Response<Bytes>>, PromptError> {
    let mut url = url.clone();
    for _ in 0..=MAX_REDIRECTIONS {
        let mut request = Request::get(url.endpoint().as_str());
        if let Some(credentials) = basic_authorization(&url) {
            request = request.header(AUTHORIZATION, credentials);
        }
        let mut request = request.body(Bytes::new())?;
        request.headers_mut().extend(
            known
                .map(|known| known.conditions.clone())
                .unwrap_or_default(),
        );

        let response = http
            .fetch_while(request, ChosenBy::ApiClient, &mut |len| {
                len <= MAX_FILE_LEN && memory.grow_to(len)
            })
            .await?;
        let status = response.status();
        if status.is_success() {
            return Ok(Some(response));
        }
        if status == StatusCode::NOT_MODIFIED && known.is_some() {
            return Ok(None);
        }
        let location = response
            .headers()
            .get(LOCATION)
            .and_then(|value| value.to_str().ok());
        let location = location.ok_or(PromptError::Status(status))?;
        url = resolve(&url, location).map_err(|_| PromptError::InvalidRequest)?;
    }
    Err(PromptError::Status(StatusCode::LOOP_DETECTED))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_max_age_spares_a_request() {
        let now = Instant::now();
        let is_fresh_after = |cache_control: &'static str, seconds| {
            let headers =
                HeaderMap::from_iter([(CACHE_CONTROL, HeaderValue::from_static(cache_control))]);
            KnownFile::new(SoundKey::new("", b""), &headers, now)
                .is_fresh(now + Duration::from_secs(seconds))
        };

        assert!(is_fresh_after("public, max-age=60", 59));
        assert!(!is_fresh_after("public, max-age=60", 60));
        assert!(!is_fresh_after("no-cache, max-age=60", 0));
        assert!(!is_fresh_after("public", 0));
    }
}
