//! The rules for the passwords of accounts. They are checked here because the log only has sealed passwords.

use tandem_model::{AccountSpec, PhoneNumber};

use super::wrong;
use crate::ApiError;

/// The shortest new password, in characters. Scanners guess at every SIP port on the internet.
const MIN_PASSWORD_CHARS: usize = 10;
/// The longest password, in bytes. Every registration opens and hashes it.
const MAX_PASSWORD_BYTES: usize = 256;

/// Checks the length of a new password. Errors never show the password.
pub(super) fn check_length(password: &str) -> Result<(), ApiError> {
    if password.len() > MAX_PASSWORD_BYTES {
        let text = format!("shorten it to {MAX_PASSWORD_BYTES} bytes");
        return Err(wrong("password", text));
    }
    if password.chars().count() < MIN_PASSWORD_CHARS {
        let text =
            format!("it is too short: choose one of at least {MIN_PASSWORD_CHARS} characters");
        return Err(wrong("password", text));
    }
    Ok(())
}

/// Checks that a password is neither the user nor the number of its account, which everybody knows.
pub(super) fn check_differs(password: &str, account: &AccountSpec) -> Result<(), ApiError> {
    let plain = |text: &str| PhoneNumber::new(text).normalized().to_lowercase();
    for (field, known) in [("user", &*account.user), ("number", account.caller_id())] {
        if plain(password) == plain(known) {
            let text = format!("it equals the account's {field}: choose another one");
            return Err(wrong("password", text));
        }
    }
    Ok(())
}
