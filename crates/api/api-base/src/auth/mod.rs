//! Authentication by token, and the grants of a caller.
//!
//! [`Keys`] verifies a token and returns its [`Caller`]. Each method asks the caller for a [`Grant`], which the token must
//! have and the role of its key must allow.

mod caller;
mod grant;
mod jwt;
mod keys;

pub use caller::{Caller, PERSON_PREFIX};
pub use grant::{Grant, MISSING_GRANT, REQUIRED_ROLE, check_role};
pub use jwt::{is_signed_by, unverified, verified};
pub use keys::Keys;
