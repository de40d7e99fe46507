//! Decides which calls are emergency calls. There are two kinds, and no others:
//!
//! - The phone of an account dials one of the account's emergency numbers: [`number`].
//! - A PBX that its trunk identifies dials an emergency number of the outbound trunk's country, and a rule that forwards
//!   to the dialled number accepts the call: [`is_from_pbx`].

use std::net::IpAddr;

use tandem_catalog::ProjectCatalog;
use tandem_model::{
    Account, CountryCode, DispatchRule, EmergencyNumbers, InboundTrunk, PhoneNumber, TrunkId,
};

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
    if options.outbound_trunk.is_none() || !is_short(dialled) {
        return None;
    }
    let is_extension = catalog.accounts().dialled(dialled).is_some() || has_rule(catalog, dialled);
    options
        .emergency_numbers
        .find(dialled, &homes(catalog, account), is_extension)
}

/// Whether a text is short enough for an emergency number.
#[must_use]
pub fn is_short(dialled: &str) -> bool {
    dialled.bytes().filter(u8::is_ascii_digit).count() <= MAX_DIALLED_DIGITS
}

/// Whether a call from `source`, which `trunk` has admitted and `rule` has accepted, is the emergency call of a PBX.
#[must_use]
pub fn is_from_pbx(
    catalog: &ProjectCatalog,
    trunk: Option<&InboundTrunk>,
    rule: &DispatchRule,
    source: IpAddr,
    dialled: &str,
) -> bool {
    rule.spec.dial_out_trunk().is_some_and(|outbound| {
        number_at_trunk(catalog, outbound, dialled).is_some()
            && !rule.spec.is_open_relay_for(trunk, source, false)
    })
}

/// The built-in emergency number of an outbound trunk's country that is meant by `dialled`, as the carrier expects it.
#[must_use]
pub fn number_at_trunk(
    catalog: &ProjectCatalog,
    trunk: &TrunkId,
    dialled: &str,
) -> Option<PhoneNumber> {
    if !is_short(dialled) {
        return None;
    }
    let home = catalog.first_trunk(trunk)?.spec.home_country();
    EmergencyNumbers::default()
        .find(dialled, home.as_slice(), false)
        .map(PhoneNumber::new)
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
    let of_trunk = id.and_then(|id| catalog.first_trunk(id)?.spec.home_country());
    public
        .and_then(PhoneNumber::country)
        .into_iter()
        .chain(of_trunk)
        .collect()
}
