//! The default of an account's allowed destinations.

use tandem_model::{AccountSpec, AllowedDestinations, PhoneNumber};

use crate::ProjectCatalog;

/// Gives an account that may dial out, and lists no destinations, the country of its trunk. A stolen password then
/// buys no calls abroad. An account that is `stored` with a trunk and without a list has always called anywhere, and stays so.
pub(crate) fn limit_to_home(
    spec: &mut AccountSpec,
    stored: Option<&AccountSpec>,
    catalog: &ProjectCatalog,
) {
    let calls_anywhere = |spec: &AccountSpec| {
        let options = spec.options();
        options.outbound_trunk.is_some() && options.allowed_destinations.is_empty()
    };
    if !calls_anywhere(spec) || stored.is_some_and(calls_anywhere) {
        return;
    }
    let id = spec.options().outbound_trunk.as_ref();
    let of_trunk = id.and_then(|id| catalog.first_trunk(id)?.spec.home_country());
    let home = of_trunk.or_else(|| spec.number.as_ref().and_then(PhoneNumber::country));
    spec.options.get_or_insert_default().allowed_destinations =
        AllowedDestinations::from_country(home);
}
