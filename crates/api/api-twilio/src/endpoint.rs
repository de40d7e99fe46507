//! The methods and paths that are served.

use http::StatusCode;
use tandem_api_base::{ApiError, Code};
use tandem_model::ApiKeyId;

/// The beginning of all paths.
pub const PATH_PREFIX: &str = "/2010-04-01/";

/// A kind of request, with the sids in its path.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Endpoint<'a> {
    CreateCall,
    UpdateCall(&'a str),
    FetchCall(&'a str),
    /// The call, and the name or sid of its stream.
    StopStream(&'a str, &'a str),
    StartRecording(&'a str),
    /// The call, and the sid of its recording or `Twilio.CURRENT`.
    UpdateRecording(&'a str, &'a str),
    /// The call, unless the query names it.
    ListRecordings(Option<&'a str>),
    FetchRecording(&'a str),
    DeleteRecording(&'a str),
    ListNumbers,
    FetchNumber(&'a str),
    UpdateNumber(&'a str),
    CreateAccount,
    ListAccounts,
    FetchAccount(&'a str),
    UpdateAccount(&'a str),
    ListUsage(&'a str),
}

impl<'a> Endpoint<'a> {
    /// Reads the name of a request: its method, a blank, and its path after [`PATH_PREFIX`].
    pub(crate) fn find(name: &'a str) -> Result<Self, ApiError> {
        let (method, path) = name.split_once(' ').unwrap_or_default();
        let path = path.strip_suffix(".json").unwrap_or_default();
        let account = account_of(path);
        Ok(match (method, &below_account(path)[..]) {
            ("POST", []) if path == "Accounts" => Self::CreateAccount,
            ("GET", []) if path == "Accounts" => Self::ListAccounts,
            ("GET", []) if !account.is_empty() => Self::FetchAccount(account),
            ("POST", []) if !account.is_empty() => Self::UpdateAccount(account),
            ("GET", ["Usage", "Records"]) => Self::ListUsage(account),
            ("POST", ["Calls"]) => Self::CreateCall,
            ("POST", ["Calls", call]) => Self::UpdateCall(call),
            ("GET", ["Calls", call]) => Self::FetchCall(call),
            ("POST", ["Calls", call, "Streams", stream]) => Self::StopStream(call, stream),
            ("POST", ["Calls", call, "Recordings"]) => Self::StartRecording(call),
            ("POST", ["Calls", call, "Recordings", sid]) => Self::UpdateRecording(call, sid),
            ("GET", ["Calls", call, "Recordings"]) => Self::ListRecordings(Some(call)),
            ("GET", ["Recordings"]) => Self::ListRecordings(None),
            ("GET", ["Recordings", sid] | ["Calls", _, "Recordings", sid]) => {
                Self::FetchRecording(sid)
            }
            ("DELETE", ["Recordings", sid] | ["Calls", _, "Recordings", sid]) => {
                Self::DeleteRecording(sid)
            }
            ("GET", ["IncomingPhoneNumbers"]) => Self::ListNumbers,
            ("GET", ["IncomingPhoneNumbers", sid]) => Self::FetchNumber(sid),
            ("POST", ["IncomingPhoneNumbers", sid]) => Self::UpdateNumber(sid),
            // Not 404 with 20404, which tells a bot that its call has ended.
            _ => {
                let text = "this request is not served: docs/twilio.md lists those for Calls, Recordings (as WAV), IncomingPhoneNumbers, Accounts and Usage";
                return Err(ApiError::new(Code::BadRoute, text));
            }
        })
    }

    /// The name in metrics and spans.
    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::CreateCall => "CreateCall",
            Self::UpdateCall(_) => "UpdateCall",
            Self::FetchCall(_) => "FetchCall",
            Self::StopStream(..) => "UpdateStream",
            Self::StartRecording(_) => "CreateCallRecording",
            Self::UpdateRecording(..) => "UpdateCallRecording",
            Self::ListRecordings(_) => "ListRecording",
            Self::FetchRecording(_) => "FetchRecording",
            Self::DeleteRecording(_) => "DeleteRecording",
            Self::ListNumbers => "ListIncomingPhoneNumber",
            Self::CreateAccount => "CreateAccount",
            Self::ListAccounts => "ListAccount",
            Self::FetchAccount(_) => "FetchAccount",
            Self::UpdateAccount(_) => "UpdateAccount",
            Self::ListUsage(_) => "ListUsageRecord",
            Self::FetchNumber(_) => "FetchIncomingPhoneNumber",
            Self::UpdateNumber(_) => "UpdateIncomingPhoneNumber",
        }
    }

    /// The status of a success.
    pub(crate) fn status(self) -> StatusCode {
        if matches!(
            self,
            Self::CreateCall | Self::StartRecording(_) | Self::CreateAccount
        ) {
            StatusCode::CREATED
        } else if matches!(self, Self::DeleteRecording(_)) {
            StatusCode::NO_CONTENT
        } else {
            StatusCode::OK
        }
    }
}

/// The sid of the recording whose file a path after [`PATH_PREFIX`] names. That is its `RecordingUrl`, with or without `.wav`.
#[must_use]
pub fn recording_file(path: &str) -> Option<&str> {
    let ["Recordings", name] = below_account(path)[..] else {
        return None;
    };
    Some(name.strip_suffix(".wav").unwrap_or(name)).filter(|sid| !sid.contains('.'))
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
