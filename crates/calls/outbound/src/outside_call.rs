//! The outbound call that an inbound call leads to: a phone's or a PBX's call to an outside number, or a forwarded one.
//!
//! The gateway and the dry run both take its trunk, its number and its limits from here.

use tandem_catalog::ProjectCatalog;
use tandem_dispatch::emergency;
use tandem_model::{Account, AllowedDestinations, CountryCode, PhoneNumber, TrunkId};

use crate::{Dial, NamedTrunk, OutboundRequest, TrunkRouter};

/// A call over a trunk, on behalf of an inbound call.
pub struct OutsideCall<'a> {
    trunk: &'a TrunkId,
    number: PhoneNumber,
    kind: Kind,
    /// The account whose number the callee sees, in place of the trunk's.
    shown: Option<&'a Account>,
}

enum Kind {
    /// With the destinations that the caller may reach.
    Ordinary(AllowedDestinations),
    /// With the caller's country.
    Emergency(Option<CountryCode>),
}

impl<'a> OutsideCall<'a> {
    /// The call to a number that a rule or a script has chosen.
    #[must_use]
    pub fn forwarded(trunk: &'a TrunkId, number: &PhoneNumber) -> Self {
        Self {
            trunk,
            number: number.clone(),
            kind: Kind::Ordinary(AllowedDestinations::default()),
            shown: None,
        }
    }

    /// The call to a number that a PBX has dialled, within the `allowed` destinations of its trunk. `None` if that is no number.
    #[must_use]
    pub fn dialled(
        trunk: &'a TrunkId,
        dialled: &str,
        allowed: AllowedDestinations,
    ) -> Option<Self> {
        let number = PhoneNumber::new(dialled);
        let is_valid = number.check().is_ok() && !number.as_str().is_empty();
        is_valid.then(|| Self {
            kind: Kind::Ordinary(allowed),
            ..Self::forwarded(trunk, &number)
        })
    }

    /// The call to a number that a phone has dialled. `None` if its account may not dial out.
    #[must_use]
    pub fn dialled_by_account(
        account: &'a Account,
        dialled: &str,
        hides_number: bool,
    ) -> Option<Self> {
        let options = Some(account.spec.options()).filter(|options| !options.is_disabled)?;
        let allowed = options.allowed_destinations.clone();
        Some(Self {
            shown: (!hides_number).then_some(account),
            ..Self::dialled(options.outbound_trunk.as_ref()?, dialled, allowed)?
        })
    }

    /// `None` unless `dialled` is an emergency number of the account.
    #[must_use]
    pub fn emergency_of_account(
        catalog: &ProjectCatalog,
        account: &'a Account,
        dialled: &str,
    ) -> Option<Self> {
        Some(Self {
            trunk: account.spec.options().outbound_trunk.as_ref()?,
            number: PhoneNumber::new(emergency::number(catalog, account, dialled)?),
            kind: Kind::Emergency(emergency::homes(catalog, account).first().copied()),
            shown: Some(account),
        })
    }

    /// `None` unless `dialled` is an emergency number of the trunk's country. The caller must have passed
    /// [`emergency::is_from_pbx`].
    #[must_use]
    pub fn emergency_of_pbx(
        catalog: &ProjectCatalog,
        trunk: &'a TrunkId,
        dialled: &str,
    ) -> Option<Self> {
        Some(Self {
            trunk,
            number: emergency::number_at_trunk(catalog, trunk, dialled)?,
            kind: Kind::Emergency(catalog.first_trunk(trunk)?.spec.home_country()),
            shown: None,
        })
    }

    /// Whether the call, and the inbound one that leads to it, pass all quotas.
    #[must_use]
    pub fn is_emergency(&self) -> bool {
        matches!(self.kind, Kind::Emergency(_))
    }

    /// Completes the request that `begin` makes for the number. The call takes its turn among the weights of a route set.
    /// `None` if the trunk is gone, has no route for the number, or has no number to show.
    pub fn request(
        self,
        catalog: &ProjectCatalog,
        router: &TrunkRouter,
        begin: impl FnOnce(PhoneNumber) -> OutboundRequest,
    ) -> Option<OutboundRequest> {
        self.complete(catalog, router, TrunkRouter::resolve, begin)
    }

    /// Like [`Self::request`], for a dry run, which takes no turn.
    pub fn preview(
        self,
        catalog: &ProjectCatalog,
        router: &TrunkRouter,
        begin: impl FnOnce(PhoneNumber) -> OutboundRequest,
    ) -> Option<OutboundRequest> {
        self.complete(catalog, router, TrunkRouter::preview, begin)
    }

    fn complete(
        self,
        catalog: &ProjectCatalog,
        router: &TrunkRouter,
        resolve: fn(&TrunkRouter, &ProjectCatalog, &TrunkId, &PhoneNumber) -> Option<NamedTrunk>,
        begin: impl FnOnce(PhoneNumber) -> OutboundRequest,
    ) -> Option<OutboundRequest> {
        let named = match self.kind {
            Kind::Ordinary(_) => resolve(router, catalog, self.trunk, &self.number),
            Kind::Emergency(home) => {
                router.resolve_emergency(catalog, self.trunk, &self.number, home)
            }
        }?;
        let mut request = begin(named.number.clone());
        request.dial.use_trunk(named.with_first_number())?;
        match self.kind {
            Kind::Ordinary(allowed) => request.owner.narrowed = allowed,
            Kind::Emergency(_) => request.is_emergency = true,
        }
        // An emergency call must not fail for its calling number.
        if let Some(account) = self.shown
            && (!request.is_emergency || may_show_number_of(account, &request.dial, catalog))
        {
            request.dial.show_number_of(account);
        }
        Some(request)
    }
}

/// Whether every trunk that a call may try accepts the account's number. A lent one refuses a number that is not reserved.
fn may_show_number_of(account: &Account, dial: &Dial, catalog: &ProjectCatalog) -> bool {
    let may_use_lent_trunk = dial
        .route
        .iter()
        .flat_map(|route| &route.untried)
        .chain(&dial.trunk_id)
        .any(|id| catalog.is_lent(id));
    let number = account.spec.number.as_ref();
    !may_use_lent_trunk || number.is_some_and(|number| catalog.has_reserved(number))
}
