//! Recognises the emergency calls of accounts.

use tandem_catalog::ProjectCatalog;
use tandem_model::{Account, CountryCode, PhoneNumber};

use crate::route_sets::first_trunk;

/// A longer text is no emergency number, even with a calling code. Most calls thus need no look-up.
const MAX_DIALLED_DIGITS: usize = 9;

/// The emergency number that a phone of the account has dialled, written as the carrier expects it. `None` if `dialled`
/// is another number, or if the account has no outbound trunk.
#[must_use]
pub fn number<'a>(
    catalog: &ProjectCatalog,
    account: &'a Account,
    dialled: &str,
) -> Option<&'a str> {
    let options = account.spec.options();
    let digits = dialled.bytes().filter(u8::is_ascii_digit).count();
    if options.outbound_trunk.is_none() || digits > MAX_DIALLED_DIGITS {
        return None;
    }
    let is_extension = catalog.accounts().dialled(dialled).is_some() || has_rule(catalog, dialled);
    options
        .emergency_numbers
        .find(dialled, &homes(catalog, account), is_extension)
}

/// The emergency number to call when a phone of the account dials a service URN such as `urn:service:sos`.
#[must_use]
pub fn general_number<'a>(catalog: &ProjectCatalog, account: &'a Account) -> &'a str {
    let numbers = &account.spec.options().emergency_numbers;
    numbers.general(&homes(catalog, account))
}

/// Whether a rule names these digits, as the extension of a room or a group.
fn has_rule(catalog: &ProjectCatalog, dialled: &str) -> bool {
    let number = PhoneNumber::new(dialled);
    !dialled.starts_with('+') && catalog.rules_of_number(&number).next().is_some()
}

/// The account's *home* countries, whose emergency numbers apply: that of its own number, then that of its outbound
/// trunk.
///
/// Of a route set only the first trunk counts. The others may serve calls abroad, where ordinary extensions such as 101 are
/// emergency numbers.
#[must_use]
pub fn homes(catalog: &ProjectCatalog, account: &Account) -> Vec<CountryCode> {
    // An extension that begins with the digits of a calling code names no country.
    let public = account
        .spec
        .number
        .as_ref()
        .filter(|number| number.as_str().starts_with('+'));
    let id = account.spec.options().outbound_trunk.as_ref();
    let of_trunk = id.and_then(|id| first_trunk(catalog, id)?.spec.home_country());
    public
        .and_then(PhoneNumber::country)
        .into_iter()
        .chain(of_trunk)
        .collect()
}
