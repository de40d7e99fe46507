use std::time::Duration;

use tandem_model::{CodecChoice, MediaConfig};

use crate::{Refusal, texts};

/// The longest media timeout of a trunk or rule.
const MAX_MEDIA_TIMEOUT: Duration = Duration::from_secs(10 * 60);

/// Checks media options. Unknown codecs are allowed beside known ones.
pub(crate) fn check(field: &'static str, media: Option<&MediaConfig>) -> Result<(), Refusal> {
    let Some(media) = media else {
        return Ok(());
    };
    for codec in &media.codecs {
        check_codec(codec).map_err(|text| Refusal::invalid(field, text))?;
    }
    if media
        .media_timeout
        .is_some_and(|timeout| timeout > MAX_MEDIA_TIMEOUT)
    {
        return Err(Refusal::invalid(field, texts::MEDIA_TIMEOUT_TOO_LONG));
    }
    // An empty list inherits the codecs of the settings that it is merged with.
    if media.codecs.is_empty() {
        return Ok(());
    }
    check_has_codec(field, media)
}

/// Checks that a call with these media options can offer a codec (RFC 8866 §5.14).
///
/// # Errors
/// [`Refusal::Invalid`], which names the field, the listed codecs and the supported ones.
pub fn check_has_codec(field: &'static str, media: &MediaConfig) -> Result<(), Refusal> {
    if media.has_codec() {
        return Ok(());
    }
    let listed: Vec<_> = media.codecs.iter().map(codec_name).collect();
    let fault = match listed.as_slice() {
        [] => "is empty".to_owned(),
        names => format!("lists only codecs that Tandem lacks ({})", names.join(", ")),
    };
    let supported = MediaConfig::SUPPORTED_CODECS.map(|(name, clock)| format!("{name}/{clock}"));
    let text = format!(
        "{field}.codecs {fault}: add one of {}, or turn off only_listed_codecs",
        supported.join(", ")
    );
    Err(Refusal::invalid(field, text))
}

fn codec_name(codec: &CodecChoice) -> String {
    match codec.rate {
        0 => codec.name.to_string(),
        rate => format!("{}/{rate}", codec.name),
    }
}

fn check_codec(codec: &CodecChoice) -> Result<(), &'static str> {
    if codec.name.is_empty() {
        return Err("missing codec name");
    }
    if codec.name.contains(char::is_whitespace) {
        return Err("invalid codec name");
    }
    if codec.name.contains('/') {
        return Err("codec name must not contain '/'");
    }
    Ok(())
}
