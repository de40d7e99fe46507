//! The CA's advice on when to renew a certificate: ACME Renewal Information (ARI, RFC 9773).

use std::time::{Duration, SystemTime};

use anyhow::{Result, ensure};
use instant_acme::CertificateIdentifier;
use serde::Deserialize;

use crate::store::Certificate;
use crate::transport::Transport;

/// The time between two requests if the CA names none, or has failed (§4.3.3).
const DEFAULT_INTERVAL: Duration = Duration::from_hours(6);
/// The bounds of the time that the CA names (§4.3.2).
const MIN_INTERVAL: Duration = Duration::from_mins(1);
const MAX_INTERVAL: Duration = Duration::from_hours(24);

/// The advice for one certificate.
pub(crate) struct Advice {
    pub(crate) id: CertificateIdentifier<'static>,
    /// `None` while the CA has given none.
    pub(crate) renew_at: Option<SystemTime>,
    pub(crate) ask_at: SystemTime,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Directory {
    renewal_info: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct RenewalInfo {
    suggested_window: Window,
}

/// Times in the form of RFC 3339.
#[derive(Deserialize)]
struct Window {
    start: String,
    end: String,
}

impl Advice {
    /// None yet, and the first request is due. `None` for a certificate that ARI cannot name, such as the placeholder.
    pub(crate) fn new(certificate: &Certificate, now: SystemTime) -> Option<Self> {
        Some(Self {
            id: certificate.id()?.clone(),
            renew_at: None,
            ask_at: now,
        })
    }

    /// Asks the CA. After a failure, the former advice stays.
    pub(crate) async fn refresh(&mut self, http: &Transport, directory: &str, now: SystemTime) {
        self.ask_at = now + DEFAULT_INTERVAL;
        if let Err(error) = self.fetch(http, directory, now).await {
            tracing::debug!(%error, "the CA gives no advice on the time of renewal");
        }
    }

    async fn fetch(&mut self, http: &Transport, directory: &str, now: SystemTime) -> Result<()> {
        let directory: Directory = serde_json::from_slice(&http.get(directory).await?.body)?;
        if let Some(url) = directory.renewal_info {
            let url = format!("{}/{}", url.trim_end_matches('/'), self.id);
            let page = http.get(&url).await?;
            self.follow(&page.body, page.retry_after, now)?;
        }
        Ok(())
    }

    fn follow(
        &mut self,
        body: &[u8],
        retry_after: Option<Duration>,
        now: SystemTime,
    ) -> Result<()> {
        let window = serde_json::from_slice::<RenewalInfo>(body)?.suggested_window;
        let start = SystemTime::try_from(window.start.parse::<jiff::Timestamp>()?)?;
        let end = SystemTime::try_from(window.end.parse::<jiff::Timestamp>()?)?;
        ensure!(start < end, "its window is empty");
        // The serial number is random, and leads all nodes with this certificate to the same time.
        let draw = self.id.serial.bytes().fold(0_u8, u8::wrapping_add);
        self.renew_at = Some(start + end.duration_since(start)? / 256 * u32::from(draw));
        let interval = retry_after.unwrap_or(DEFAULT_INTERVAL);
        self.ask_at = now + interval.clamp(MIN_INTERVAL, MAX_INTERVAL);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::time::UNIX_EPOCH;

    use super::*;

    const SECOND_DAY: &str = r#"{"suggestedWindow": {"start": "1970-01-02T00:00:00Z", "end": "1970-01-03T01:00:00.5+01:00"}}"#;

    fn advice(serial: u8) -> Advice {
        Advice {
            id: CertificateIdentifier::new(vec![1].into(), vec![7, serial].into()),
            renew_at: None,
            ask_at: UNIX_EPOCH,
        }
    }

    #[test]
    fn time_of_renewal_lies_in_the_window_and_follows_the_serial() {
        let renew_at = |serial| {
            let mut advice = advice(serial);
            advice
                .follow(SECOND_DAY.as_bytes(), None, UNIX_EPOCH)
                .expect("valid");
            advice.renew_at.expect("advised")
        };
        let window = UNIX_EPOCH + Duration::from_hours(24)..UNIX_EPOCH + Duration::from_hours(48);
        assert!((0..=255).all(|serial| window.contains(&renew_at(serial))));
        assert_eq!(renew_at(1), renew_at(1));
        assert_ne!(renew_at(1), renew_at(2));
    }

    #[test]
    fn next_request_follows_retry_after_within_bounds() {
        for (asked, seconds) in [
            (None, 21_600),
            (Some(0), 60),
            (Some(600), 600),
            (Some(u64::MAX), 86_400),
        ] {
            let mut advice = advice(1);
            let asked = asked.map(Duration::from_secs);
            advice
                .follow(SECOND_DAY.as_bytes(), asked, UNIX_EPOCH)
                .expect("valid");
            assert_eq!(advice.ask_at, UNIX_EPOCH + Duration::from_secs(seconds));
        }
    }

    #[test]
    fn malformed_advice_is_ignored() {
        let reversed = SECOND_DAY.replace("01-03", "01-01");
        for body in ["", "{}", &reversed, &SECOND_DAY.replace('Z', "")] {
            let mut advice = advice(1);
            assert!(advice.follow(body.as_bytes(), None, UNIX_EPOCH).is_err());
            assert_eq!(advice.renew_at, None);
        }
    }
}
