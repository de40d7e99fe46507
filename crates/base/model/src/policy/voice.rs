use strum::{EnumString, IntoStaticStr};

use super::{InvalidAttribute, callback_url, read_policy, required};
use crate::{Attributes, CallId, CallbackUrl, TrunkId, attribute};

/// The application that controls a call by TwiML, and the server that is told the call's status.
///
/// A rule or a request for an outbound call sets it by the attributes `tandem.voice.*`.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct VoicePolicy {
    /// Gets Twilio's voice webhook, and responds with TwiML.
    pub url: Option<CallbackUrl>,
    /// The method of that request.
    pub method: HttpMethod,
    /// TwiML in place of `url`. It is not parsed here.
    pub twiml: Option<Box<str>>,
    /// Is asked in place of any URL of the call that fails, or responds with invalid TwiML.
    pub fallback_url: Option<CallbackUrl>,
    /// The method of that request.
    pub fallback_method: HttpMethod,
    /// The call whose `<Dial>` has placed this one. Its gateway sets it. `url` is then a screening.
    pub parent: Option<CallId>,
    /// The outbound trunk for `<Dial>`.
    pub trunk: Option<TrunkId>,
    /// Gets Twilio's status callbacks.
    pub status_url: Option<CallbackUrl>,
    /// The method of those requests.
    pub status_method: HttpMethod,
    /// The events that are reported. Empty stands for [`StatusEvent::Completed`] alone.
    pub status_events: Vec<StatusEvent>,
}

/// The method of a request in Twilio's form.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "UPPERCASE", ascii_case_insensitive)]
pub enum HttpMethod {
    /// The fields are in the query.
    Get,
    /// The fields are in the body.
    #[default]
    Post,
}

/// A step of a call that a status callback reports.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum StatusEvent {
    /// The INVITE is sent.
    Initiated,
    /// The call rings.
    Ringing,
    /// The call is answered.
    Answered,
    /// The call has ended, answered or not.
    Completed,
}

impl VoicePolicy {
    /// The host and port of the URL, or `TwiML` for a document in its place.
    #[must_use]
    pub fn application_name(&self) -> Option<&str> {
        match &self.url {
            Some(url) => Some(url.endpoint().authority()),
            None => self.twiml.is_some().then_some("TwiML"),
        }
    }

    /// Reads the attributes of a rule or a request. `None` if they set no policy. Empty values count as absent.
    ///
    /// # Errors
    /// [`InvalidAttribute`] for the first wrong attribute.
    pub fn of(attributes: &Attributes) -> Result<Option<Self>, InvalidAttribute> {
        read_policy(attribute::VOICE_PREFIX, attributes, Self::set)
    }

    fn set(&mut self, name: &str, value: &str, attributes: &Attributes) -> Result<(), String> {
        match name {
            attribute::VOICE_URL => self.url = Some(callback_url(value)?),
            attribute::VOICE_METHOD => {
                required(attribute::VOICE_URL, attributes)?;
                self.method = HttpMethod::parse(value)?;
            }
            attribute::VOICE_TWIML if required(attribute::VOICE_URL, attributes).is_ok() => {
                return Err(format!("set either this or {}", attribute::VOICE_URL));
            }
            attribute::VOICE_TWIML => self.twiml = Some(value.into()),
            attribute::VOICE_FALLBACK_URL => self.fallback_url = Some(callback_url(value)?),
            attribute::VOICE_FALLBACK_METHOD => {
                required(attribute::VOICE_FALLBACK_URL, attributes)?;
                self.fallback_method = HttpMethod::parse(value)?;
            }
            attribute::VOICE_PARENT => {
                self.parent = Some(CallId::try_new(value).map_err(|e| e.to_string())?)
            }
            attribute::VOICE_TRUNK => {
                self.trunk = Some(TrunkId::try_new(value).map_err(|e| e.to_string())?)
            }
            attribute::VOICE_STATUS_URL => self.status_url = Some(callback_url(value)?),
            attribute::VOICE_STATUS_METHOD => {
                required(attribute::VOICE_STATUS_URL, attributes)?;
                self.status_method = HttpMethod::parse(value)?;
            }
            attribute::VOICE_STATUS_EVENTS => {
                required(attribute::VOICE_STATUS_URL, attributes)?;
                let names = value.split([',', ' ']).filter(|name| !name.is_empty());
                self.status_events = names.map(StatusEvent::parse).collect::<Result<_, _>>()?;
            }
            _ => return Err(attribute::unknown_name(name)),
        }
        Ok(())
    }
}

impl HttpMethod {
    /// Reads `GET` or `POST`, in either case.
    ///
    /// # Errors
    /// A text that tells the user what to write.
    pub fn parse(text: &str) -> Result<Self, String> {
        text.parse().map_err(|_| "write GET or POST".into())
    }

    /// The name in HTTP.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl StatusEvent {
    /// Reads Twilio's name of an event.
    ///
    /// # Errors
    /// A text that tells the user what to write.
    pub fn parse(text: &str) -> Result<Self, String> {
        text.parse().map_err(|_| {
            "write initiated, ringing, answered or completed, separated by commas".into()
        })
    }

    /// Twilio's name.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_name_the_remedy() {
        let url = ("url", "https://bot.test/voice");
        let status = ("status_url", "https://bot.test/status");
        for (pairs, remedy) in [
            (&[("url", "wss://bot.test")][..], "http:// or https://"),
            (&[("method", "GET")], "set tandem.voice.url"),
            (&[url, ("method", "PUT")], "GET or POST"),
            (&[url, ("twiml", "<Response/>")], "either"),
            (&[status, ("status_events", "ringing,busy")], "completed"),
            (&[("uri", "a")], "mean tandem.voice.url?"),
        ] {
            let attributes = pairs
                .iter()
                .map(|(key, value)| (format!("tandem.voice.{key}").into(), (*value).into()));
            let fault = VoicePolicy::of(&attributes.collect()).expect_err(remedy);
            assert!(fault.to_string().contains(remedy), "{fault}");
        }
    }
}
