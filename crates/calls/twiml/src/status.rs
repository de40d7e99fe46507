use tandem_model::Timestamp;

/// A time as Twilio writes it (RFC 2822 §3.3). The day has two digits, or Twilio's library for Java reads no date.
#[must_use]
pub fn rfc2822(at: Timestamp) -> String {
    at.instant()
        .strftime("%a, %d %b %Y %H:%M:%S +0000")
        .to_string()
}
