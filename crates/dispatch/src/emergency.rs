//! Recognises the emergency calls of accounts.

use tandem_model::{Account, CountryCode, PhoneNumber, TrunkId};
use tandem_provisioning::Catalog;

/// A longer text is no emergency number, even with a calling code and separators. Most calls thus need no look-up.
const MAX_DIALLED_DIGITS: usize = 9;
/// The most route sets and trunks that are searched for countries.
const MAX_SEARCHED: usize = 256;

/// The emergency number that a phone of the account means by `dialled`, as its carrier expects it. `None` for other numbers,
/// and for an account without an outbound trunk.
#[must_use]
pub fn number<'a>(catalog: &Catalog, account: &'a Account, dialled: &str) -> Option<&'a str> {
    let options = account.spec.options();
    let trunk = options.outbound_trunk.as_ref()?;
    if dialled.bytes().filter(u8::is_ascii_digit).count() > MAX_DIALLED_DIGITS {
        return None;
    }
    let mut homes = countries_of(catalog, trunk);
    // An extension that begins with the digits of a calling code names no country.
    let public = account.spec.number.iter();
    let public = public.filter(|number| number.as_str().starts_with('+'));
    homes.extend(public.filter_map(PhoneNumber::country));
    let is_extension = catalog.accounts().dialled(dialled).is_some();
    options
        .emergency_numbers
        .find(dialled, &homes, is_extension)
}

/// The home countries of a trunk, or of the trunks of a route set.
fn countries_of(catalog: &Catalog, id: &TrunkId) -> Vec<CountryCode> {
    let mut countries = Vec::new();
    let mut pending = vec![id];
    for _ in 0..MAX_SEARCHED {
        let Some(id) = pending.pop() else { break };
        let trunk = catalog.outbound_trunk(id);
        countries.extend(trunk.and_then(|trunk| trunk.spec.home_country()));
        let routes = catalog
            .route_set(id)
            .into_iter()
            .flat_map(|set| &set.spec.routes);
        pending.extend(
            routes
                .flat_map(|route| &route.targets)
                .map(|target| &target.id),
        );
    }
    countries
}
