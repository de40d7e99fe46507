//! The credentials and errors of Twilio's API, as the dispatcher needs them.

use axum::response::Response;
use tandem_api_base::auth::{Caller, Keys};
use tandem_api_base::methods::rest::{Dialect, QueryPlace};
use tandem_api_base::{ApiError, Code};

use crate::auth;
use crate::endpoints::SERVICE;
use crate::error::failure;
use crate::path::{is_of_messages, project_of};

/// The [`Dialect`] of the paths under [`PATH_PREFIX`](crate::PATH_PREFIX).
#[derive(Clone)]
pub struct Twilio {
    keys: Keys,
}

impl Twilio {
    /// Twilio's API for the holders of these keys.
    #[must_use]
    pub fn new(keys: Keys) -> Self {
        Self { keys }
    }
}

impl Dialect for Twilio {
    fn service(&self) -> &'static str {
        SERVICE
    }

    fn query_place(&self) -> QueryPlace {
        QueryPlace::Body
    }

    fn authenticate(&self, authorization: &str, path: &str) -> Result<Caller, ApiError> {
        // The key of the main account acts in a subaccount by naming it in the path.
        auth::caller(&self.keys, authorization)?.in_project(&project_of(path))
    }

    fn no_route(&self, authorization: &str, path: &str) -> ApiError {
        if let Err(error) = self.authenticate(authorization, path) {
            return error;
        }
        // Not 404 with 20404, which tells a bot that its call has ended.
        let text = if is_of_messages(path) {
            "Tandem carries calls, and no SMS or MMS: send messages through a second client that keeps Twilio's URL and credentials, as docs/recipes/from-twilio.md shows"
        } else {
            "this request is not served: docs/reference/twilio.md lists those for Calls, Recordings (as WAV), IncomingPhoneNumbers, Accounts and Usage"
        };
        ApiError::new(Code::BadRoute, text)
    }

    fn respond(&self, served: Result<Response, ApiError>) -> Response {
        served.unwrap_or_else(|error| {
            // Only the code is logged, because the text may quote a phone number.
            tracing::debug!(
                code = error.code.name(),
                "a request of Twilio's API has failed"
            );
            failure(&error)
        })
    }
}
