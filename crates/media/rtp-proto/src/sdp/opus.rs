use super::description::Media;

/// The peer's preferences for the Opus that it receives (RFC 7587 §6.1).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct OpusPreferences {
    /// The highest sampling rate that the peer plays, 8,000 to 48,000; 48,000 by default. A higher one wastes
    /// bandwidth.
    pub max_playback_rate: u16,
    /// The highest bit rate in units of 100 bit/s, for 6,000 to 510,000 bit/s; `None` if the peer does not limit it.
    pub max_average_bitrate_100: Option<u16>,
    /// Each packet should also have the previous frame, in case that was lost (in-band FEC); `false` by default.
    pub has_inband_fec: bool,
    /// Frames must be 10 ms long, not 20, because the packet time is an odd multiple of 10 ms.
    pub has_short_frames: bool,
}

impl Default for OpusPreferences {
    fn default() -> Self {
        Self {
            max_playback_rate: 48_000,
            max_average_bitrate_100: None,
            has_inband_fec: false,
            has_short_frames: false,
        }
    }
}

impl OpusPreferences {
    /// Reads the `fmtp` of a payload type. Unknown parameters are ignored, and rates are clamped to their range.
    /// `ptime_ms` is the packet time.
    pub(super) fn of(media: &Media<'_>, payload_type: u8, ptime_ms: u8) -> Self {
        let parameters = media.attributes.iter().find_map(|attribute| {
            let value = attribute.value.filter(|_| attribute.name == "fmtp")?;
            let (number, parameters) = value.trim_start().split_once(' ')?;
            (number.parse() == Ok(payload_type)).then_some(parameters)
        });
        let mut preferences = Self {
            has_short_frames: !ptime_ms.is_multiple_of(20),
            ..Self::default()
        };
        for parameter in parameters.unwrap_or_default().split(';') {
            let (name, value) = parameter.split_once('=').unwrap_or((parameter, ""));
            let Ok(value) = value.trim().parse::<u32>() else {
                continue;
            };
            match name.trim().to_ascii_lowercase().as_str() {
                "maxplaybackrate" => {
                    let rate = value.clamp(8_000, 48_000);
                    preferences.max_playback_rate = u16::try_from(rate).unwrap_or(48_000);
                }
                "maxaveragebitrate" => {
                    let rate = value.clamp(6_000, 510_000) / 100;
                    preferences.max_average_bitrate_100 = u16::try_from(rate).ok();
                }
                "useinbandfec" => preferences.has_inband_fec = value == 1,
                _ => {}
            }
        }
        preferences
    }
}
