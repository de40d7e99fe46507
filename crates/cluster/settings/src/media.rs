//! The codecs and the encryption of a trunk, a rule or an account.

use tandem_catalog::texts;
use tandem_model::{CodecChoice, MediaConfig, MediaEncryption};
use tandem_wire::livekit::{SipCodec, SipMediaConfig, SipMediaEncryption};

use crate::values::{read_duration, write_duration};
use crate::{FieldError, Result};

/// Reads the field `media`.
///
/// # Errors
/// Its timeout is negative.
pub fn read_media(media: &SipMediaConfig) -> Result<MediaConfig> {
    let field = "media.media_timeout";
    let media_timeout = read_duration(field, media.media_timeout)
        .map_err(|_| FieldError::new(field, texts::MEDIA_TIMEOUT_NEGATIVE))?;
    let codecs = media.codecs.iter().map(|codec| CodecChoice {
        name: codec.name.as_str().into(),
        rate: codec.rate,
    });
    Ok(MediaConfig {
        only_listed_codecs: media.only_listed_codecs,
        codecs: codecs.collect(),
        encryption: media.encryption.map(read_encryption),
        media_timeout,
        inband_dtmf: media.inband_dtmf,
        drop_audio_during_dtmf: media.drop_audio_during_dtmf,
        dtls_srtp: media.dtls_srtp,
        beep_detection: media.beep_detection,
        prefer_wideband: media.prefer_wideband,
    })
}

pub(crate) fn write_media(media: &MediaConfig) -> SipMediaConfig {
    let codecs = media.codecs.iter().map(|codec| SipCodec {
        name: codec.name.to_string(),
        rate: codec.rate,
    });
    SipMediaConfig {
        only_listed_codecs: media.only_listed_codecs,
        codecs: codecs.collect(),
        encryption: media.encryption.map(write_encryption),
        media_timeout: media.media_timeout.map(write_duration),
        inband_dtmf: media.inband_dtmf,
        drop_audio_during_dtmf: media.drop_audio_during_dtmf,
        dtls_srtp: media.dtls_srtp,
        beep_detection: media.beep_detection,
        prefer_wideband: media.prefer_wideband,
    }
}

/// Reads the number of a `SIPMediaEncryption`. An unknown one is the default, as in LiveKit.
#[must_use]
pub fn read_encryption(number: i32) -> MediaEncryption {
    match SipMediaEncryption::try_from(number) {
        Ok(SipMediaEncryption::SipMediaEncryptAllow) => MediaEncryption::Allow,
        Ok(SipMediaEncryption::SipMediaEncryptRequire) => MediaEncryption::Require,
        Ok(SipMediaEncryption::SipMediaEncryptDisable) | Err(_) => MediaEncryption::Disable,
    }
}

pub(crate) fn write_encryption(encryption: MediaEncryption) -> i32 {
    match encryption {
        MediaEncryption::Disable => SipMediaEncryption::SipMediaEncryptDisable.into(),
        MediaEncryption::Allow => SipMediaEncryption::SipMediaEncryptAllow.into(),
        MediaEncryption::Require => SipMediaEncryption::SipMediaEncryptRequire.into(),
    }
}
