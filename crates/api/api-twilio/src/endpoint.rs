//! The methods and paths that are served.

use tandem_api_base::{ApiError, Code};

/// The beginning of all paths.
pub const PATH_PREFIX: &str = "/2010-04-01/";

/// A kind of request, with the `CallSid` in its path.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Endpoint<'a> {
    Create,
    Update(&'a str),
    Fetch(&'a str),
}

impl<'a> Endpoint<'a> {
    /// Reads the name of a request: its method, a blank, and its path after [`PATH_PREFIX`].
    pub(crate) fn find(name: &'a str) -> Result<Self, ApiError> {
        let (method, path) = name.split_once(' ').unwrap_or_default();
        let path = path.strip_suffix(".json").unwrap_or_default();
        // The account is ignored, because Twilio's client for Node.js only takes names that begin with `AC`.
        match (method, &Vec::from_iter(path.split('/'))[..]) {
            ("POST", ["Accounts", _, "Calls"]) => Ok(Self::Create),
            ("POST", ["Accounts", _, "Calls", sid]) => Ok(Self::Update(sid)),
            ("GET", ["Accounts", _, "Calls", sid]) => Ok(Self::Fetch(sid)),
            // Not 404 with 20404, which tells a bot that its call has ended.
            _ => Err(ApiError::new(
                Code::BadRoute,
                "only POST Calls.json, POST Calls/{sid}.json and GET Calls/{sid}.json are served",
            )),
        }
    }

    /// The name in metrics and spans.
    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::Create => "CreateCall",
            Self::Update(_) => "UpdateCall",
            Self::Fetch(_) => "FetchCall",
        }
    }
}
