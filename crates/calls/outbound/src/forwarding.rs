//! The call that follows when a phone forwards its call with a 3xx (RFC 3261 §8.1.3.4).
//!
//! A *branch* is one of the calls that ring for one caller. A forwarded branch is replaced by a call to another
//! account, or to a number over the trunk of the account that forwards.

use std::collections::{HashMap, HashSet};

use tandem_catalog::ProjectCatalog;
use tandem_dispatch::{account_attributes, emergency};
use tandem_model::{
    Account, AccountId, CallId, Forwarded, ForwardingReason, InheritedFields, PhoneNumber,
    normalize,
};

use crate::{OutboundRequest, OwnAddresses, TrunkRouter};

/// The most forwardings that are followed for one caller.
const MAX_FORWARDINGS: usize = 5;

/// The forwardings of one caller's callees.
#[derive(Default)]
pub(crate) struct Forwardings {
    /// The calls to phones, by their ids.
    placed: HashMap<CallId, OutboundRequest>,
    /// No account rings twice because of a forwarding, so a loop ends.
    rung: HashSet<AccountId>,
    /// The accounts that a forwarding has reached. They do not ring again in a later step of the ringing.
    reached: HashSet<AccountId>,
    /// Several phones of an account may forward the same call.
    forwarders: HashSet<AccountId>,
}

impl Forwardings {
    /// Remembers a branch that is placed.
    pub(crate) fn note(&mut self, request: &OutboundRequest) {
        if let Some(phones) = &request.dial.phones {
            self.rung.insert(phones.account.clone());
            self.placed.insert(request.call.clone(), request.clone());
        }
    }

    /// The call to the target that a branch was forwarded to; `None` if it is not followed.
    pub(crate) fn follow(
        &mut self,
        branch: &CallId,
        target: &str,
        catalog: &ProjectCatalog,
        router: &TrunkRouter,
    ) -> Option<OutboundRequest> {
        let original = self.placed.remove(branch)?;
        let mut request = forwarded(&original, target, catalog, router)?;
        let phones = request.dial.phones.as_ref();
        if phones.is_some_and(|phones| self.rung.contains(&phones.account))
            || self.forwarders.len() >= MAX_FORWARDINGS
        {
            return None;
        }
        // Derived, so that a repeated request finds the same call.
        request.call = CallId::try_new(format!("{branch}-f")).ok()?;
        let is_first = self.forwarders.insert(original.dial.phones?.account);
        if !is_first {
            return None;
        }
        let phones = request.dial.phones.as_ref();
        self.reached
            .extend(phones.map(|phones| phones.account.clone()));
        Some(request)
    }

    /// Whether a forwarding has already rung the account of this call.
    pub(crate) fn has_reached(&self, request: &OutboundRequest) -> bool {
        let phones = request.dial.phones.as_ref();
        phones.is_some_and(|phones| self.reached.contains(&phones.account))
    }
}

/// The call to the user or number `target`, to which a phone has forwarded `original`. It keeps the id of `original`.
///
/// `None` if the target is the caller, the account itself or an emergency number, or if the account has no trunk for it.
#[must_use]
pub fn forwarded(
    original: &OutboundRequest,
    target: &str,
    catalog: &ProjectCatalog,
    router: &TrunkRouter,
) -> Option<OutboundRequest> {
    let accounts = catalog.accounts();
    let forwarder = accounts.by_id(original.dial.phones.as_ref()?.account.as_str())?;
    let callee = accounts.dialled(target);
    let reached = callee.map_or(target, |callee| callee.spec.caller_id());
    let is_loop = [
        original.dial.from_number.as_str(),
        forwarder.spec.caller_id(),
    ]
    .iter()
    .any(|party| normalize(party) == normalize(reached));
    // Every caller of the phone could otherwise raise false alarms.
    if is_loop || emergency::number(catalog, forwarder, target).is_some() {
        return None;
    }
    let mut request = without_account(original.clone(), forwarder);
    request.limits.max_forwards = match original.limits.max_forwards {
        Some(hops) => Some(hops.checked_sub(1)?),
        None => None,
    };
    // The requester of such a call knows its participant by the identity.
    let keeps_identity = request.participant.may_replace;
    match callee {
        Some(callee) => Some(request.to_account(callee, keeps_identity)),
        None => to_number(request, forwarder, target, catalog, router),
    }
}

/// Removes the settings that [`OutboundRequest::to_account`] has taken from the account.
fn without_account(mut request: OutboundRequest, account: &Account) -> OutboundRequest {
    let options = account.spec.options();
    let of_account = account_attributes(account);
    let participant = &mut request.participant;
    participant
        .attributes
        .retain(|name, value| of_account.get(name) != Some(value));
    for (field, value) in [
        (&mut participant.name, &account.spec.name),
        (&mut participant.metadata, &options.metadata),
    ] {
        if field == value {
            *field = Box::default();
        }
    }
    let media = options.media.as_deref().cloned().unwrap_or_default();
    request.dial.trunk.media.take_if(|used| *used == media);
    request.dial.own = OwnAddresses::default();
    request.dial.phones = None;
    // The lead, the branch that represents all others in the room, stays there until the ringing ends. So this call
    // must not be another lead.
    request.role = None;
    request
}

/// The call over the trunk of the forwarding account, which pays for it. The limits of the requester apply too.
fn to_number(
    mut request: OutboundRequest,
    forwarder: &Account,
    target: &str,
    catalog: &ProjectCatalog,
    router: &TrunkRouter,
) -> Option<OutboundRequest> {
    let options = forwarder.spec.options();
    let number = PhoneNumber::new(target);
    let trunk = router.resolve(catalog, options.outbound_trunk.as_ref()?, &number)?;
    let owner = &mut request.owner;
    // `CallOwner` can inherit only one list of allowed destinations, and dropping one would lift a restriction.
    if number.check().is_err() || target.is_empty() || !owner.inherited.is_empty() {
        return None;
    }
    owner.account = Some(forwarder.id.clone());
    owner.inherited = std::mem::replace(&mut owner.narrowed, options.allowed_destinations.clone());
    // The settings of the trunk are about to replace the request's own fields.
    request.inheritance.fields = fields_to_pass_on(&request);
    let dial = &mut request.dial;
    let caller = dial.from_number.clone();
    dial.use_trunk(trunk.with_first_number())?;
    dial.show_number_of(forwarder);
    dial.origin.forwarded = Some(Forwarded {
        caller: Some(caller).filter(|caller| {
            caller
                .as_str()
                .starts_with(|first: char| first == '+' || first.is_ascii_digit())
        }),
        called: dial.from_number.clone(),
        reason: ForwardingReason::Deflection,
    });
    if !request.participant.may_replace && !request.participant.hide_phone_number {
        request.participant.identity = format!("sip_{}", dial.number.as_str()).into();
    }
    Some(request)
}

/// The own fields of a call to a phone, such as those of a Refer-To, and then its inherited ones. As inherited fields they
/// yield to those of a trunk, and a lent trunk can leave them out.
fn fields_to_pass_on(request: &OutboundRequest) -> InheritedFields {
    let own = &request.dial.trunk.headers.literal;
    let inherited = request
        .inheritance
        .fields
        .iter()
        .filter(|(name, _)| !own.keys().any(|other| other.eq_ignore_ascii_case(name)));
    let mut fields = InheritedFields::default();
    for (name, value) in own
        .iter()
        .map(|(name, value)| (&**name, &**value))
        .chain(inherited)
    {
        if let Err(why) = fields.push(name, value) {
            tracing::debug!(call = %request.call, ?why, "a forwarded call leaves out a header field");
        }
    }
    fields
}
