use std::collections::BTreeMap;

use strum::{EnumString, IntoStaticStr};

use super::{InvalidAttribute, http_url, read_policy, required};
use crate::{Attributes, SocketUrl, WebhookUrl, attribute};

/// The rate of the format `pcm` if none is named, as in jambonz.
const DEFAULT_RATE: u32 = 8_000;

/// A media stream: the audio of a call, exchanged with a bot over a WebSocket.
///
/// A rule or a request for an outbound call sets it by the attributes `tandem.stream.*`, and TwiML by `<Stream>`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StreamSpec {
    /// The bot's server.
    pub url: SocketUrl,
    /// Tells the streams of a call apart; at most [`Self::MAX_NAME_LEN`] bytes, and empty by default.
    pub name: Box<str>,
    /// The form of the messages.
    pub format: StreamFormat,
    /// The audio that the stream gets if it only listens; `None` if the bot talks.
    pub listen: Option<StreamSides>,
    /// Passed to the bot in the first message.
    pub parameters: BTreeMap<Box<str>, Box<str>>,
    /// Is told when the stream starts, stops or fails.
    pub status_url: Option<WebhookUrl>,
    /// The API key that has added the stream to its room or call. The stream ends with that key.
    pub added_by: Option<Box<str>>,
}

/// The form of a stream's messages.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum StreamFormat {
    /// Twilio's Media Streams: JSON with µ-law at 8 kHz.
    #[default]
    Twilio,
    /// Binary 16-bit samples in jambonz's form, at 8,000, 16,000 or 24,000 Hz.
    Pcm(u32),
}

/// The sides of a call that a stream listens to.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum StreamSides {
    /// The speech of the phone.
    Inbound,
    /// The audio that the phone hears.
    Outbound,
    /// Both, kept apart.
    Both,
}

/// The attributes as far as they have been read.
#[derive(Default)]
struct Draft {
    url: Option<SocketUrl>,
    name: Box<str>,
    format: StreamFormat,
    listen: Option<StreamSides>,
    parameters: BTreeMap<Box<str>, Box<str>>,
    status_url: Option<WebhookUrl>,
}

impl StreamSpec {
    /// The longest name, in bytes.
    pub const MAX_NAME_LEN: usize = 64;

    /// A stream in Twilio's form whose bot talks.
    #[must_use]
    pub fn new(url: SocketUrl) -> Self {
        Self {
            url,
            name: Box::default(),
            format: StreamFormat::Twilio,
            listen: None,
            parameters: BTreeMap::new(),
            status_url: None,
            added_by: None,
        }
    }

    /// Reads the attributes of a rule or a request. `None` if they set no stream. Empty values count as absent.
    ///
    /// # Errors
    /// [`InvalidAttribute`] for the first wrong attribute.
    pub fn of(attributes: &Attributes) -> Result<Option<Self>, InvalidAttribute> {
        Ok(read_policy(attribute::STREAM_PREFIX, attributes, Draft::set)?.and_then(Draft::finish))
    }

    /// Checks the name of a stream.
    ///
    /// # Errors
    /// The remedy, if the name is too long.
    pub fn check_name(name: &str) -> Result<(), String> {
        if name.len() > Self::MAX_NAME_LEN {
            return Err(format!("write at most {} bytes", Self::MAX_NAME_LEN));
        }
        Ok(())
    }
}

impl StreamFormat {
    /// Reads `twilio` or `pcm`, and a rate in Hz. Either may be empty.
    ///
    /// # Errors
    /// A text that tells the user what to write.
    pub fn parse(format: &str, rate: &str) -> Result<Self, String> {
        match (format, rate) {
            ("" | "twilio", "" | "8000") => Ok(Self::Twilio),
            ("" | "twilio", _) => {
                Err("the format twilio has 8000 Hz: choose the format pcm".into())
            }
            ("pcm", "") => Ok(Self::Pcm(DEFAULT_RATE)),
            ("pcm", _) => match rate.parse() {
                Ok(rate @ (8_000 | 16_000 | 24_000)) => Ok(Self::Pcm(rate)),
                Ok(_) | Err(_) => Err("write a sample rate of 8000, 16000 or 24000".into()),
            },
            _ => Err("write the format twilio or pcm".into()),
        }
    }
}

impl StreamSides {
    /// Reads `inbound`, `outbound` or `both`.
    ///
    /// # Errors
    /// A text that tells the user what to write.
    pub fn parse(text: &str) -> Result<Self, String> {
        text.parse()
            .map_err(|_| "write inbound, outbound or both".into())
    }

    /// The text that [`Self::parse`] reads.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl Draft {
    fn set(&mut self, name: &str, value: &str, attributes: &Attributes) -> Result<(), String> {
        match name {
            attribute::STREAM_URL => {
                let url = SocketUrl::try_new(value).map_err(|fault| format!("the URL {fault}"))?;
                self.url = Some(url);
            }
            attribute::STREAM_NAME => {
                StreamSpec::check_name(value)?;
                self.name = value.into();
            }
            attribute::STREAM_FORMAT => self.format = StreamFormat::parse(value, "")?,
            // Attributes are sorted, so this follows `format`.
            attribute::STREAM_SAMPLE_RATE => {
                let format = required(attribute::STREAM_FORMAT, attributes).unwrap_or_default();
                self.format = StreamFormat::parse(format, value)?;
            }
            attribute::STREAM_LISTEN => self.listen = Some(StreamSides::parse(value)?),
            attribute::STREAM_STATUS_URL => self.status_url = Some(http_url(value)?),
            _ => {
                let parameter = name
                    .strip_prefix(attribute::STREAM_PARAMETER)
                    .ok_or_else(|| attribute::unknown_name(name))?;
                self.parameters.insert(parameter.into(), value.into());
            }
        }
        required(attribute::STREAM_URL, attributes).map(|_| ())
    }

    fn finish(self) -> Option<StreamSpec> {
        Some(StreamSpec {
            url: self.url?,
            name: self.name,
            format: self.format,
            listen: self.listen,
            parameters: self.parameters,
            status_url: self.status_url,
            added_by: None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const URL: (&str, &str) = ("url", "wss://bot.test/ws?token=1");

    fn read(pairs: &[(&str, &str)]) -> Result<Option<StreamSpec>, InvalidAttribute> {
        let attributes = pairs
            .iter()
            .map(|(key, value)| (format!("tandem.stream.{key}").into(), (*value).into()));
        StreamSpec::of(&attributes.collect())
    }

    #[test]
    fn wide_band_listener() {
        let stream = read(&[
            URL,
            ("sample_rate", "16000"),
            ("format", "pcm"),
            ("listen", "both"),
            ("parameter.team", "sales"),
        ]);
        let stream = stream.expect("valid").expect("set");

        assert_eq!(stream.url.handshake().port(), 443);
        assert_eq!(stream.format, StreamFormat::Pcm(16_000));
        assert_eq!(stream.listen, Some(StreamSides::Both));
        assert_eq!(&*stream.parameters["team"], "sales");
        assert!(!format!("{:?}", stream.url).contains("token"));
    }

    #[test]
    fn errors_name_the_remedy() {
        for (pairs, remedy) in [
            (&[("format", "pcm")][..], "set tandem.stream.url"),
            (&[("url", "https://bot.test")], "ws:// or wss://"),
            (&[("url", "ws://a:b@bot.test")], "without a user"),
            (&[URL, ("format", "opus")], "twilio or pcm"),
            (&[URL, ("sample_rate", "16000")], "choose the format pcm"),
            (&[URL, ("format", "pcm"), ("sample_rate", "1")], "24000"),
            (&[URL, ("listen", "yes")], "inbound, outbound or both"),
            (&[URL, ("parameters", "a")], "parameter.NAME"),
        ] {
            let text = read(pairs).expect_err(remedy).to_string();
            assert!(text.contains(remedy), "{text}");
        }
    }
}
