//! Validates SIP accounts. The *user* of an account is the user part of its SIP address.

use std::sync::Arc;

use tandem_model::{Account, AccountSpec, PhoneNumber};

use super::{check_lines, check_media};
use crate::accounts::without_plus;
use crate::{Accounts, Refusal};

/// Characters of a user beside letters and digits. None needs an escape in a URI, a quoted string or XML.
const USER_MARKS: &str = "-_.+~";
/// The longest user or number, in bytes.
const MAX_USER_BYTES: usize = 64;
/// The longest name or identity, in bytes, as for other participants.
const MAX_NAME_BYTES: usize = 256;
/// The most bytes of metadata, and of attributes. Each call copies them.
const MAX_DATA_BYTES: usize = 64 << 10;
/// The most networks. Each request of a phone is compared with all of them.
const MAX_ADDRESSES: usize = 256;

/// Checks the fields of an account, and that its user and number reach no other account.
pub(crate) fn check(accounts: &Accounts, account: &Account) -> Result<(), Refusal> {
    let spec = &account.spec;
    check_sizes(spec)?;
    check_user(&spec.user)?;
    if spec.password.is_none() {
        let text = "password is empty: set one, as anyone could otherwise call from this account";
        return Err(Refusal::invalid("password", text));
    }
    check_lines("name", &[&spec.name])?;
    check_lines("identity", &[&spec.options().identity])?;
    check_media("media", spec.options().media.as_deref())?;
    // Users and numbers share one name space, because a phone dials either.
    let owners = [accounts.by_user(&spec.user), accounts.by_number(&spec.user)];
    check_is_free(account, "user", &spec.user, &owners)?;
    let Some(number) = &spec.number else {
        return Ok(());
    };
    check_number(number.as_str())?;
    let owners = [
        accounts.by_number(number.as_str()),
        // Users are compared exactly, so the number is looked up with and without its `+`.
        accounts.by_user(&number.normalized()),
        accounts.by_user(without_plus(number.as_str())),
    ];
    check_is_free(account, "number", number.as_str(), &owners)
}

fn check_sizes(spec: &AccountSpec) -> Result<(), Refusal> {
    let options = spec.options();
    let number = spec.number.as_ref().map_or("", PhoneNumber::as_str);
    let attributes = options
        .attributes
        .iter()
        .map(|(key, value)| key.len() + value.len());
    let addresses = options.allowed_addresses.len();
    for (field, size, unit, max) in [
        ("user", spec.user.len(), "bytes", MAX_USER_BYTES),
        ("number", number.len(), "bytes", MAX_USER_BYTES),
        ("name", spec.name.len(), "bytes", MAX_NAME_BYTES),
        ("identity", options.identity.len(), "bytes", MAX_NAME_BYTES),
        ("metadata", options.metadata.len(), "bytes", MAX_DATA_BYTES),
        ("attributes", attributes.sum(), "bytes", MAX_DATA_BYTES),
        ("allowed_addresses", addresses, "entries", MAX_ADDRESSES),
    ] {
        if size > max {
            let text = format!("{field} has {size} {unit}: shorten it to at most {max}");
            return Err(Refusal::invalid(field, text));
        }
    }
    Ok(())
}

fn check_user(user: &str) -> Result<(), Refusal> {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric();
    if user.contains(is_plain)
        && user
            .chars()
            .all(|letter| is_plain(letter) || USER_MARKS.contains(letter))
    {
        return Ok(());
    }
    let text = format!(
        "user is {user:?}: write the part before the @, with ASCII letters, digits and {USER_MARKS}"
    );
    Err(Refusal::invalid("user", text))
}

fn check_number(number: &str) -> Result<(), Refusal> {
    let digits = without_plus(number);
    if !digits.is_empty() && digits.bytes().all(|octet| octet.is_ascii_digit()) {
        return Ok(());
    }
    let text = format!("number is {number:?}: write digits, such as 101 or +14155550100");
    Err(Refusal::invalid("number", text))
}

fn check_is_free(
    account: &Account,
    field: &str,
    value: &str,
    owners: &[Option<&Arc<Account>>],
) -> Result<(), Refusal> {
    let Some(other) = owners.iter().flatten().find(|other| other.id != account.id) else {
        return Ok(());
    };
    let id = &other.id;
    let user = &other.spec.user;
    Err(Refusal::Conflict {
        other: id.to_string(),
        text: format!(
            "{field} {value:?} already reaches account {id} ({user}): choose another {field}"
        ),
    })
}
