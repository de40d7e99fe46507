//! Authentication by token, and the grants of a caller.
//!
//! [`Keys`] verifies a token and returns its [`Caller`]. Each method asks the caller for a [`Grant`], which the token must
//! have and the role of its key must allow.

mod caller;
mod grant;

mod keys;

pub use crate::jwt::unverified;
pub use caller::Caller;
pub use grant::{Grant, MISSING_GRANT, REQUIRED_ROLE, check_role};
pub use keys::Keys;
pub use tandem_model::PERSON_PREFIX;
