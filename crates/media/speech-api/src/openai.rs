//! OpenAI's own service, as its Python library 3.80 describes it. Other servers keep the names of its retired models.

/// The only transcription model that has no shutdown date.
pub const TRANSCRIPTION_MODEL: &str = "gpt-transcribe";
/// The shutdown date of all models of the speech endpoint. Their successor runs only on the Realtime API.
pub const SPEECH_SHUTDOWN: &str = "2027-01-06";

/// Whether this is the host of OpenAI's API, or of one of its regions, such as `eu.api.openai.com`.
#[must_use]
pub fn is_host(host: &str) -> bool {
    host.trim_end_matches('.')
        .to_ascii_lowercase()
        .strip_suffix("api.openai.com")
        .is_some_and(|region| region.is_empty() || region.ends_with('.'))
}

/// The shutdown date of a transcription model or of one of its snapshots, if OpenAI has announced one.
#[must_use]
pub fn transcription_shutdown(model: &str) -> Option<&'static str> {
    (model == "whisper-1" || model.starts_with("gpt-4o-")).then_some("2027-02-26")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn regions_are_hosts_of_openai() {
        for (host, expected) in [
            ("api.openai.com", true),
            ("API.OpenAI.com.", true),
            ("eu.api.openai.com", true),
            ("myapi.openai.com", false),
            ("api.openai.com.example.com", false),
            ("example.openai.azure.com", false),
        ] {
            assert_eq!(is_host(host), expected, "{host}");
        }
    }
}
