//! The status codes of Admin over gRPC.

use tandem_api_base::auth::{Caller, MISSING_GRANT};
use tandem_api_base::{ApiError, Code};
use tonic::Status;

const ADMIN: &str = "tandem.admin.v1.Admin/";

/// Turns the errors of one request into statuses.
///
/// All methods report errors with LiveKit's codes, which its clients, Twirp and the other nodes rely on. Two of them
/// would mislead a gRPC client of Admin: it would renew a token that is valid, or take a conflict for a wrong request.
#[derive(Clone, Copy)]
pub(super) struct Codes {
    is_admin: bool,
    conflict_code: Code,
    has_valid_token: bool,
}

impl Codes {
    /// `route` is `SERVICE/METHOD`.
    pub(super) fn new(route: &str, caller: &Caller) -> Self {
        Self {
            is_admin: route.starts_with(ADMIN),
            conflict_code: Code::AlreadyExists,
            has_valid_token: caller.is_known(),
        }
    }

    pub(super) fn with_conflict_code(self, conflict_code: Code) -> Self {
        Self {
            conflict_code,
            ..self
        }
    }

    pub(super) fn status(self, mut error: ApiError) -> Status {
        error.code = self.code(&error);
        error.into()
    }

    fn code(self, error: &ApiError) -> Code {
        if !self.is_admin {
            return error.code;
        }
        let lacks_grant = error.code == Code::Unauthenticated && error.message == MISSING_GRANT;
        if lacks_grant && self.has_valid_token {
            return Code::PermissionDenied;
        }
        let reason = error.meta.get("reason").map(String::as_str);
        if error.code != Code::InvalidArgument || reason != Some("conflict") {
            return error.code;
        }
        self.conflict_code
    }
}
