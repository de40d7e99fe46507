//! The fields of a request's body. Reading a field removes it, so the fields that remain are reported as ignored.

use std::ops::RangeInclusive;
use std::time::Duration;

use tandem_api_base::ApiError;
use tandem_api_base::methods::route::{MAX_WARNINGS, ignored};
use tandem_model::{CallbackUrl, HttpMethod};
use tandem_twiml::Target;

use crate::error::TwilioCode;

/// The most fields that are read. Twilio knows about 40.
const MAX_FIELDS: usize = 100;

/// The fields that have not been read yet. Empty values count as absent, except for [`Self::take_or_empty`].
pub(crate) struct Form {
    fields: Vec<(String, String)>,
    warnings: Vec<String>,
}

impl Form {
    /// Decodes `application/x-www-form-urlencoded`.
    pub(crate) fn decode(body: &[u8]) -> Result<Self, ApiError> {
        let fields = form_urlencoded::parse(body).into_owned();
        let fields = Vec::from_iter(fields.take(MAX_FIELDS + 1));
        if fields.len() > MAX_FIELDS {
            let text = format!("the form has too many fields: send at most {MAX_FIELDS}");
            return Err(TwilioCode::InvalidParameter.with_text(text));
        }
        Ok(Self {
            fields,
            warnings: Vec::new(),
        })
    }

    /// The names and values of the fields that have not been read.
    pub(crate) fn unread(&self) -> &[(String, String)] {
        &self.fields
    }

    /// Refuses a filter that has two values, of which only the last would apply. Also refuses an empty one, which usually
    /// comes from an unset variable, and would select everything.
    pub(crate) fn check_filters(&self) -> Result<(), ApiError> {
        for (name, value) in &self.fields {
            if value.is_empty() {
                return Err(wrong(name, value, "give it a value, or leave it out"));
            }
            if self
                .fields
                .iter()
                .any(|other| other.0 == *name && other.1 != *value)
            {
                return Err(wrong(
                    name,
                    value,
                    "it also has another value, so send it only once",
                ));
            }
        }
        Ok(())
    }

    /// All values of a field that may be repeated.
    pub(crate) fn take_all(&mut self, name: &str) -> Vec<String> {
        let taken = self.fields.extract_if(.., |(other, _)| other == name);
        taken
            .map(|(_, value)| value)
            .filter(|value| !value.is_empty())
            .collect()
    }

    /// The last value of a field that an empty value clears.
    pub(crate) fn take_or_empty(&mut self, name: &str) -> Option<String> {
        let is_present = self.fields.iter().any(|(other, _)| other == name);
        is_present.then(|| self.take(name).unwrap_or_default())
    }

    /// A value that `parse` knows. `remedy` lists those.
    pub(crate) fn take_with<T>(
        &mut self,
        name: &str,
        parse: fn(&str) -> Option<T>,
        remedy: &str,
    ) -> Result<Option<T>, ApiError> {
        let text = self.take(name);
        text.map(|text| parse(&text).ok_or_else(|| wrong(name, &text, remedy)))
            .transpose()
    }

    /// The events of a status callback. Clients repeat the field, or separate the events by blanks. As at Twilio, an unknown
    /// event is only a warning.
    pub(crate) fn take_events<Event>(
        &mut self,
        name: &str,
        parse: fn(&str) -> Option<Event>,
    ) -> Vec<Event> {
        let text = self.take_all(name).join(" ");
        let mut events = Vec::new();
        for word in text.split([' ', ',']).filter(|word| !word.is_empty()) {
            match parse(word) {
                Some(event) => events.push(event),
                None => self.warn(&format!("{name} {word}")),
            }
        }
        events
    }

    /// The URL in one field, with the method in another.
    pub(crate) fn take_target(
        &mut self,
        url: &str,
        method: &str,
        error: TwilioCode,
    ) -> Result<Option<Target>, ApiError> {
        let method = self.take_method(method)?;
        Ok(self.take_url(url, error)?.map(|url| Target { url, method }))
    }

    /// Tells the client that this part of its request is ignored.
    pub(crate) fn warn(&mut self, part: &str) {
        self.add_warning(ignored(part));
    }

    /// Adds a warning in printable ASCII to the response.
    pub(crate) fn add_warning(&mut self, text: String) {
        if self.warnings.len() < MAX_WARNINGS {
            self.warnings.push(text);
        }
    }

    /// The last value of a field.
    pub(crate) fn take(&mut self, name: &str) -> Option<String> {
        self.take_all(name).pop()
    }

    fn take_url(&mut self, name: &str, error: TwilioCode) -> Result<Option<CallbackUrl>, ApiError> {
        let url = self.take(name).map(|text| CallbackUrl::try_new(&text));
        url.transpose()
            .map_err(|remedy| error.with_text(format!("{name} {remedy}")))
    }

    /// POST by default.
    fn take_method(&mut self, name: &str) -> Result<HttpMethod, ApiError> {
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
        Ok(self
            .take_count(name, range, "seconds")?
            .map(Duration::from_secs))
    }

    pub(crate) fn take_millis(
        &mut self,
        name: &str,
        range: RangeInclusive<u64>,
    ) -> Result<Option<Duration>, ApiError> {
        Ok(self
            .take_count(name, range, "milliseconds")?
            .map(Duration::from_millis))
    }

    pub(crate) fn take_flag(&mut self, name: &str) -> Result<Option<bool>, ApiError> {
        self.take_with(
            name,
            |text| text.to_ascii_lowercase().parse().ok(),
            "write true or false",
        )
    }

    fn take_count(
        &mut self,
        name: &str,
        range: RangeInclusive<u64>,
        unit: &str,
    ) -> Result<Option<u64>, ApiError> {
        let Some(text) = self.take(name) else {
            return Ok(None);
        };
        match text.parse() {
            Ok(count) if range.contains(&count) => Ok(Some(count)),
            Ok(_) | Err(_) => {
                let (least, most) = range.into_inner();
                let remedy = format!("write whole {unit} from {least} to {most}");
                Err(wrong(name, &text, &remedy))
            }
        }
    }

    /// A warning for each field that was not read. A refusal would stop bots that send `Trim` with every call.
    pub(crate) fn take_warnings(&mut self) -> Vec<String> {
        for (name, value) in std::mem::take(&mut self.fields) {
            if !value.is_empty() {
                self.warn(&name);
            }
        }
        std::mem::take(&mut self.warnings)
    }
}

/// The error for a field with a wrong value.
pub(crate) fn wrong(name: &str, value: &str, remedy: &str) -> ApiError {
    TwilioCode::InvalidParameter.with_text(format!("{name} is {value:.40?}: {remedy}"))
}
