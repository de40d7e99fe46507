//! The parts of a path that are read before a request has its row.

use tandem_model::ApiKeyId;

/// The beginning of all paths.
pub const PATH_PREFIX: &str = "/2010-04-01/";

/// The sid of the recording whose file a path after [`PATH_PREFIX`] names. That is its `RecordingUrl`, with or without `.wav`.
#[must_use]
pub fn recording_file(path: &str) -> Option<&str> {
    let ["Recordings", name] = below_account(path)[..] else {
        return None;
    };
    Some(name.strip_suffix(".wav").unwrap_or(name)).filter(|sid| !sid.contains('.'))
}

/// Whether a path belongs to Twilio's API for text messages.
pub(crate) fn is_of_messages(path: &str) -> bool {
    matches!(
        below_account(path)[..],
        ["Messages.json" | "Messages" | "SMS", ..]
    )
}

/// The project that a path below an account names; empty for the account itself, and for a key of the default project.
pub(crate) fn project_of(path: &str) -> String {
    if below_account(path).is_empty() {
        return String::new();
    }
    ApiKeyId::project_of(account_of(path)).to_field()
}

fn account_of(path: &str) -> &str {
    let rest = path.strip_prefix("Accounts/").unwrap_or_default();
    rest.split('/').next().unwrap_or_default()
}

/// The account is ignored, because Twilio's client for Node.js only takes names that begin with `AC`.
fn below_account(path: &str) -> Vec<&str> {
    let segments = path
        .strip_prefix("Accounts/")
        .into_iter()
        .flat_map(|rest| rest.split('/'));
    segments.skip(1).collect()
}
