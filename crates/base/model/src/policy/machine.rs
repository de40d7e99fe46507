use std::ops::RangeInclusive;
use std::time::Duration;

use strum::{EnumString, IntoStaticStr};

use super::{HttpMethod, InvalidAttribute, callback_url, millis, read_policy, required};
use crate::{Attributes, CallbackUrl, attribute};

/// The detection of answering machines for one outbound call. Its request sets it by the attributes `tandem.machine.*`.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct MachinePolicy {
    /// How the result is found.
    pub detection: MachineDetection,
    /// Gets the result as Twilio's `AsyncAmdStatusCallback` does.
    pub url: Option<CallbackUrl>,
    /// The method of that request.
    pub method: HttpMethod,
    /// Whether the call's TwiML begins only after the result.
    pub delays_script: bool,
}

/// The settings of a detector. The defaults are Twilio's.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct MachineDetection {
    /// Whether a machine is reported only at the end of its greeting.
    pub awaits_message_end: bool,
    /// The time from the answer until the detector gives up; 30 s.
    pub timeout: Duration,
    /// Longer speech is a machine's; 2.4 s.
    pub speech_threshold: Duration,
    /// The silence that ends speech; 1.2 s.
    pub speech_end_threshold: Duration,
    /// The silence from the answer on after which the detector gives up; 5 s.
    pub silence_timeout: Duration,
}

/// The result of machine detection, in the terms of Twilio's field `AnsweredBy`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "snake_case")]
pub enum AnsweredBy {
    /// Short speech, and then silence.
    Human,
    /// A machine that may still be talking.
    MachineStart,
    /// A machine that has beeped.
    MachineEndBeep,
    /// A machine that has fallen silent.
    MachineEndSilence,
    /// A carrier's announcement, or a machine that has talked until the timeout.
    MachineEndOther,
    /// A fax machine.
    Fax,
    /// Silence, or no decision in time.
    Unknown,
}

impl MachinePolicy {
    /// Reads the attributes of a request. `None` if they set no policy. Empty values count as absent.
    ///
    /// # Errors
    /// [`InvalidAttribute`] for the first wrong attribute.
    pub fn of(attributes: &Attributes) -> Result<Option<Self>, InvalidAttribute> {
        read_policy(attribute::MACHINE_PREFIX, attributes, Self::set)
    }

    /// The attributes that [`Self::of`] reads.
    pub fn to_attributes(&self) -> impl Iterator<Item = (String, String)> + use<> {
        let detection = &self.detection;
        let time = |time: Duration| format!("{}ms", time.as_millis());
        let mode = if detection.awaits_message_end {
            "message_end"
        } else {
            "start"
        };
        let mut values = vec![
            (attribute::MACHINE_DETECTION, mode.to_owned()),
            (attribute::MACHINE_TIMEOUT, time(detection.timeout)),
            (
                attribute::MACHINE_SPEECH_THRESHOLD,
                time(detection.speech_threshold),
            ),
            (
                attribute::MACHINE_SPEECH_END_THRESHOLD,
                time(detection.speech_end_threshold),
            ),
            (
                attribute::MACHINE_SILENCE_TIMEOUT,
                time(detection.silence_timeout),
            ),
            (
                attribute::MACHINE_DELAY_SCRIPT,
                self.delays_script.to_string(),
            ),
        ];
        if let Some(url) = &self.url {
            values.push((attribute::MACHINE_URL, url.to_string()));
            values.push((attribute::MACHINE_METHOD, self.method.as_str().to_owned()));
        }
        values
            .into_iter()
            .map(|(name, value)| (name.to_owned(), value))
    }

    fn set(&mut self, name: &str, value: &str, attributes: &Attributes) -> Result<(), String> {
        let detection = &mut self.detection;
        match name {
            attribute::MACHINE_DETECTION if value == "start" => {}
            attribute::MACHINE_DETECTION if value == "message_end" => {
                detection.awaits_message_end = true
            }
            attribute::MACHINE_DETECTION => return Err("write start or message_end".into()),
            attribute::MACHINE_TIMEOUT => {
                detection.timeout = millis(value, attribute::DETECTION_TIMEOUTS_MS)?
            }
            attribute::MACHINE_SPEECH_THRESHOLD => {
                detection.speech_threshold = millis(value, MachineDetection::SPEECH_THRESHOLDS_MS)?
            }
            attribute::MACHINE_SPEECH_END_THRESHOLD => {
                detection.speech_end_threshold =
                    millis(value, MachineDetection::SPEECH_END_THRESHOLDS_MS)?
            }
            attribute::MACHINE_SILENCE_TIMEOUT => {
                detection.silence_timeout = millis(value, MachineDetection::SILENCE_TIMEOUTS_MS)?
            }
            attribute::MACHINE_DELAY_SCRIPT => {
                self.delays_script = value.parse().map_err(|_| "write true or false")?
            }
            attribute::MACHINE_URL => self.url = Some(callback_url(value)?),
            attribute::MACHINE_METHOD => {
                required(attribute::MACHINE_URL, attributes)?;
                self.method = HttpMethod::parse(value)?;
            }
            _ => return Err(attribute::unknown_name(name)),
        }
        required(attribute::MACHINE_DETECTION, attributes).map(drop)
    }
}

impl MachineDetection {
    /// The range of [`Self::timeout`] in seconds.
    pub const TIMEOUTS_S: RangeInclusive<u64> = *attribute::DETECTION_TIMEOUTS_MS.start() / 1_000
        ..=*attribute::DETECTION_TIMEOUTS_MS.end() / 1_000;
    /// The range of [`Self::speech_threshold`].
    pub const SPEECH_THRESHOLDS_MS: RangeInclusive<u64> = attribute::SPEECH_THRESHOLDS_MS;
    /// The range of [`Self::speech_end_threshold`].
    pub const SPEECH_END_THRESHOLDS_MS: RangeInclusive<u64> = attribute::SPEECH_END_THRESHOLDS_MS;
    /// The range of [`Self::silence_timeout`].
    pub const SILENCE_TIMEOUTS_MS: RangeInclusive<u64> = attribute::SILENCE_TIMEOUTS_MS;

    /// The defaults for Twilio's `Enable` or `DetectMessageEnd`, in any case.
    #[must_use]
    pub fn of_twilio_mode(mode: &str) -> Option<Self> {
        [false, true]
            .into_iter()
            .map(|awaits_message_end| Self {
                awaits_message_end,
                ..Self::default()
            })
            .find(|detection| detection.twilio_mode().eq_ignore_ascii_case(mode))
    }

    /// The value of Twilio's field `MachineDetection`.
    #[must_use]
    pub fn twilio_mode(&self) -> &'static str {
        if self.awaits_message_end {
            "DetectMessageEnd"
        } else {
            "Enable"
        }
    }
}

impl Default for MachineDetection {
    fn default() -> Self {
        Self {
            awaits_message_end: false,
            timeout: Duration::from_secs(30),
            speech_threshold: Duration::from_millis(2_400),
            speech_end_threshold: Duration::from_millis(1_200),
            silence_timeout: Duration::from_secs(5),
        }
    }
}

impl AnsweredBy {
    /// Twilio's name.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Reads [`Self::as_str`].
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        text.parse().ok()
    }

    /// Whether it is known that no person has answered.
    #[must_use]
    pub fn is_machine(self) -> bool {
        !matches!(self, Self::Human | Self::Unknown)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(values: &[(&str, &str)]) -> Result<Option<MachinePolicy>, String> {
        let attribute =
            |(key, value): &(&str, &str)| (format!("tandem.machine.{key}").into(), (*value).into());
        MachinePolicy::of(&values.iter().map(attribute).collect())
            .map_err(|error| error.to_string())
    }

    #[test]
    fn attributes_round_trip() {
        let values = [
            ("detection", "message_end"),
            ("timeout", "9s"),
            ("speech_threshold", "1500ms"),
            ("url", "http://a.test/"),
            ("method", "GET"),
        ];
        let policy = read(&values).expect("valid").expect("set");

        let written = policy
            .to_attributes()
            .map(|(name, value)| (name.into(), value.into()));

        assert_eq!(
            policy.detection.speech_threshold,
            Duration::from_millis(1_500)
        );
        assert_eq!(MachinePolicy::of(&written.collect()), Ok(Some(policy)));
    }

    #[test]
    fn mistakes_name_their_remedy() {
        let error = |values| read(values).expect_err("invalid");

        assert!(error(&[("timeout", "9s")]).ends_with("set tandem.machine.detection, too"));
        assert!(
            error(&[("detection", "start"), ("silence_timeout", "1s")]).contains("from 2s to 10s")
        );
    }
}
