//! The fields of a request's body. Reading a field removes it, so the fields that remain are reported as ignored.

use std::ops::RangeInclusive;
use std::time::Duration;

use tandem_api_base::ApiError;
use tandem_model::{HttpMethod, WebhookUrl};

use crate::error::TwilioCode;

/// The most fields that are read. Twilio knows about 40.
const MAX_FIELDS: usize = 100;
/// The most warnings of one response, each of which is a header.
const MAX_WARNINGS: usize = 8;

/// The fields that have not been read yet. Empty values count as absent.
pub(crate) struct Form(Vec<(String, String)>);

impl Form {
    /// Decodes `application/x-www-form-urlencoded`.
    pub(crate) fn decode(body: &[u8]) -> Result<Self, ApiError> {
        let fields = form_urlencoded::parse(body).into_owned();
        let fields = fields.filter(|(_, value)| !value.is_empty());
        let fields = Vec::from_iter(fields.take(MAX_FIELDS + 1));
        if fields.len() > MAX_FIELDS {
            let text = format!("the form has too many fields: send at most {MAX_FIELDS}");
            return Err(TwilioCode::InvalidParameter.with_text(text));
        }
        Ok(Self(fields))
    }

    /// All values of a field that may be repeated.
    pub(crate) fn take_all(&mut self, name: &str) -> Vec<String> {
        let taken = self.0.extract_if(.., |(other, _)| other == name);
        taken.map(|(_, value)| value).collect()
    }

    /// The last value of a field.
    pub(crate) fn take(&mut self, name: &str) -> Option<String> {
        self.take_all(name).pop()
    }

    pub(crate) fn take_url(
        &mut self,
        name: &str,
        error: TwilioCode,
    ) -> Result<Option<WebhookUrl>, ApiError> {
        let url = self.take(name).map(|text| WebhookUrl::try_new(&text));
        url.transpose()
            .map_err(|remedy| error.with_text(format!("{name} {remedy}")))
    }

    /// POST by default.
    pub(crate) fn take_method(&mut self, name: &str) -> Result<HttpMethod, ApiError> {
        let Some(text) = self.take(name) else {
            return Ok(HttpMethod::default());
        };
        HttpMethod::parse(&text).map_err(|remedy| wrong(name, &text, &remedy))
    }

    pub(crate) fn take_seconds(
        &mut self,
        name: &str,
        range: RangeInclusive<u64>,
    ) -> Result<Option<Duration>, ApiError> {
        let Some(text) = self.take(name) else {
            return Ok(None);
        };
        match text.parse() {
            Ok(seconds) if range.contains(&seconds) => Ok(Some(Duration::from_secs(seconds))),
            Ok(_) | Err(_) => {
                let (least, most) = range.into_inner();
                let remedy = format!("write whole seconds from {least} to {most}");
                Err(wrong(name, &text, &remedy))
            }
        }
    }

    /// A warning for each field that was not read. A refusal would stop bots that send `Record=false` with every call.
    pub(crate) fn into_warnings(self) -> Vec<String> {
        let unread = self.0.iter().take(MAX_WARNINGS);
        unread
            .map(|(name, _)| format!("{:.40} is ignored", name.escape_default().to_string()))
            .collect()
    }
}

/// The error for a field with a wrong value.
pub(crate) fn wrong(name: &str, value: &str, remedy: &str) -> ApiError {
    TwilioCode::InvalidParameter.with_text(format!("{name} is {value:.40?}: {remedy}"))
}
