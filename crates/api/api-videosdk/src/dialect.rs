//! The credentials and errors of VideoSDK's API, as the dispatcher needs them.

use axum::response::Response;
use tandem_api_base::auth::Caller;
use tandem_api_base::methods::rest::{Dialect, QueryPlace};
use tandem_api_base::{ApiError, Code};
use tandem_model::IdSuffix;

use crate::answer;
use crate::auth::VideoSdkKeys;
use crate::endpoints::{SERVICE, routes};

/// The [`Dialect`] of the paths under `/v2/`.
#[derive(Clone)]
pub struct VideoSdk {
    keys: VideoSdkKeys,
}

impl VideoSdk {
    /// VideoSDK's API for tokens of these keys.
    #[must_use]
    pub fn new(keys: VideoSdkKeys) -> Self {
        Self { keys }
    }
}

impl Dialect for VideoSdk {
    fn service(&self) -> &'static str {
        SERVICE
    }

    fn query_place(&self) -> QueryPlace {
        QueryPlace::Name
    }

    fn authenticate(&self, authorization: &str, _path: &str) -> Result<Caller, ApiError> {
        self.keys.caller(authorization)
    }

    fn no_route(&self, _authorization: &str, path: &str) -> ApiError {
        if routes().any(|(_, route)| route.has_path(path)) {
            return ApiError::new(Code::BadRoute, "this path does not support this method");
        }
        ApiError::new(
            Code::NotFound,
            "unknown path: /v2/openapi.json lists all paths",
        )
    }

    fn respond(&self, served: Result<Response, ApiError>) -> Response {
        let suffix = IdSuffix::from_random(rand::random());
        let request_id = suffix.as_str();
        match served {
            Ok(response) => answer::with_request_id(response, request_id),
            Err(error) => {
                // Only the code is logged, because the text may quote a phone number.
                tracing::debug!(
                    request = request_id,
                    code = error.code.name(),
                    "request failed"
                );
                answer::failure(&error, request_id)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_by_method_and_path() {
        let dialect = VideoSdk::new(VideoSdkKeys::new([]));
        for (verb, path, expected) in [
            ("POST", "sip/routing-rule", Ok(("CreateRule", ""))),
            ("GET", "sip/routing-rule/", Ok(("ListRules", ""))),
            ("PATCH", "sip/routing-rule/a%2Bb", Ok(("UpdateRule", "a+b"))),
            ("PUT", "sip/routing-rules/a", Ok(("UpdateRule", "a"))),
            ("PUT", "sip/routing-rule/a", Err(Code::BadRoute)),
            ("GET", "sip/routing-rule/a/b", Err(Code::NotFound)),
            ("GET", "sip", Err(Code::NotFound)),
            ("GET", "", Err(Code::NotFound)),
        ] {
            let found = routes()
                .find(|(_, route)| route.verb == verb && route.has_path(path))
                .map(|(name, route)| (name, route.capture(path, "id").unwrap_or_default()))
                .ok_or_else(|| dialect.no_route("", path).code);
            assert_eq!(
                found,
                expected.map(|(name, id)| (name, id.into())),
                "{verb} {path}"
            );
        }
    }
}
