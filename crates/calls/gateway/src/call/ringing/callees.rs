//! Builds the outbound calls that ring for a caller.
//!
//! The *callees* are accounts or numbers: those of the call's rule, of a TwiML `<Dial>`, or the target of a transfer.
//! This file only builds their requests, and `tandem-outbound` rings them, one `RingStep` after the other. The *peer*
//! is always that of the call on whose behalf they ring. A *bridge* is a set of calls in one room that end together:
//! when all but one have left it, the room hangs up the last.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::ProjectCatalog;
use tandem_dispatch::BuiltInRule;
use tandem_dispatch::parties::escaped;
use tandem_model::{
    Account, CallOrigin, Fallback, ForwardingReason, PhoneNumber, RingPolicy, RingStrategy,
    RoomName, TrunkId, international, international_prefix,
};
use tandem_outbound::{Dial, OutboundRequest, OutsideCall, RingStep, RingSteps};

use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::second_leg::{self, EarlyMedia};
use crate::call::{Side, origin};

/// The longest display name that is passed on, in characters. The INVITE should fit into one datagram.
const MAX_NAME: usize = 64;

/// Builds calls on behalf of one call.
pub(super) struct Callees<'a> {
    pub(super) node: LocalNode<'a>,
    pub(super) call: CallProfile<'a>,
    pub(super) catalog: Arc<ProjectCatalog>,
    /// The identity of the call's participant.
    identity: Box<str>,
    /// The codec of the call; `None` while its offer has no answer.
    codec: Option<&'static str>,
    /// The room and the bridge of the callees; those of the call by default.
    pub(super) room: RoomName,
    pub(super) bridge: Option<Box<str>>,
    /// How long each callee rings; the gateway's ringing timeout by default.
    pub(super) timeout: Option<Duration>,
    /// Not for the caller by default.
    pub(super) early_media: EarlyMedia,
}

impl<'a> Callees<'a> {
    /// `None` unless the call is in a room.
    pub(super) fn of(call: CallProfile<'a>, node: LocalNode<'a>) -> Option<Self> {
        let plane = &node.services.plane;
        let catalog = plane.catalog_of(call.id.project());
        plane.calls().read_live(call.id, |record| {
            Some(Self {
                node,
                call,
                catalog,
                identity: record.identity.clone()?,
                codec: record.codec,
                room: record.room.clone()?,
                bridge: call.info.bridge.clone(),
                timeout: None,
                early_media: EarlyMedia::NotToCaller,
            })
        })?
    }
}

impl Callees<'_> {
    /// The callees of the call's rule. `None` if the dialled account or the caller's trunk no longer exists.
    pub(super) fn of_rule(mut self) -> Option<RingSteps> {
        self.early_media = EarlyMedia::ToCaller;
        let called = &self.call.info.called;
        let request = match self.call.built_in_rule() {
            Some(BuiltInRule::Account) => {
                let accounts = self.catalog.accounts();
                let spelled = international(called, international_prefix(self.call.options()));
                self.account(
                    accounts
                        .dialled(called)
                        .or_else(|| accounts.by_number(&spelled))?,
                )
            }
            Some(BuiltInRule::DialOut) => self.outside(called)?,
            Some(BuiltInRule::Emergency) => self.emergency(called)?,
            None => {
                return self.call.ring_policy().map(|policy| self.of_policy(policy));
            }
        };
        // The caller may have dialled one phone by its GRUU.
        Some(vec![match self.call.info.instance.as_deref() {
            Some(instance) => RingStep::Instance(Box::new(request), instance.into()),
            None => RingStep::All(vec![request]),
        }])
    }

    fn of_policy(mut self, policy: &RingPolicy) -> RingSteps {
        let alone = |call| RingStep::All(vec![call]);
        let outside = |call| RingStep::Fallback(Box::new(call));
        let fallback = match &policy.fallback {
            Some(Fallback::Account(name)) => self.named(name).map(alone),
            Some(Fallback::Number(number, trunk)) => {
                self.fallback_number(number, trunk, policy).map(outside)
            }
            Some(Fallback::Dialled(trunk)) => self.dialled_number(trunk).map(outside),
            Some(Fallback::Agent(_) | Fallback::Room(_) | Fallback::Rule(_)) | None => None,
        };
        if policy.accounts.len() > 1 {
            self.early_media = EarlyMedia::NotToCaller;
        }
        self.timeout = Some(policy.timeout.unwrap_or(RingPolicy::DEFAULT_TIMEOUT));
        // A member that calls its own group does not ring.
        let mut seen: HashSet<_> = self.call.info.account_id().into_iter().collect();
        let calls = policy
            .accounts
            .iter()
            .filter_map(|name| self.catalog.accounts().named(name))
            .filter(|account| seen.insert(&account.id))
            .map(|account| self.account(account));
        let mut steps: RingSteps = match policy.strategy {
            RingStrategy::All => vec![RingStep::All(calls.collect())],
            RingStrategy::InOrder => calls.map(alone).collect(),
            // Otherwise each ring of a waiting caller would choose the same account, even if that never answers.
            RingStrategy::One if self.call.rings_again() => {
                calls.map(|call| RingStep::IfIdle(Box::new(call))).collect()
            }
            RingStrategy::One => vec![RingStep::One(calls.collect())],
        };
        steps.extend(fallback);
        steps
    }

    fn fallback_number(
        &self,
        number: &PhoneNumber,
        trunk: &TrunkId,
        policy: &RingPolicy,
    ) -> Option<OutboundRequest> {
        let reason = if policy.accounts.is_empty() {
            ForwardingReason::Unconditional
        } else {
            ForwardingReason::NoAnswer
        };
        let mut request = self.number(number, trunk)?;
        request.dial.origin.forwarded = origin::forwarding(self.call, reason);
        Some(request)
    }

    /// The call to the number that a PBX has dialled, within the destinations of the PBX's trunk. It is the PBX's own
    /// call, so the carrier is told of no forwarding.
    fn dialled_number(&self, trunk: &TrunkId) -> Option<OutboundRequest> {
        if let Some(request) = self.emergency_of_pbx(trunk) {
            return Some(request);
        }
        let owner = self.call.call_owner();
        let call = OutsideCall::dialled(trunk, &self.call.info.called, owner.narrowed.clone())?;
        let mut request = self.over_trunk(call)?;
        request.owner = owner;
        request.dial.origin = CallOrigin {
            is_withheld: self.call.info.is_private,
            ..CallOrigin::default()
        };
        self.show_first_allowed(
            [&PhoneNumber::new(&self.call.info.caller)],
            &mut request.dial,
        );
        Some(request)
    }

    /// The call to the number or user that the peer's phone has dialled.
    pub(super) fn dialled_by_phone(&self, dialled: &str) -> Option<OutboundRequest> {
        let account = || Some(self.account(self.catalog.accounts().dialled(dialled)?));
        self.emergency(dialled)
            .or_else(account)
            .or_else(|| self.outside(dialled))
    }

    /// The call to the account with this id, user or number.
    pub(super) fn named(&self, name: &str) -> Option<OutboundRequest> {
        Some(self.account(self.catalog.accounts().named(name)?))
    }

    pub(super) fn account(&self, account: &Account) -> OutboundRequest {
        let request = self.request(PhoneNumber::new(account.spec.caller_id()));
        self.with_own_identity(request.to_account(account, false))
    }

    /// The call to a number over the trunk of the peer's account, within the account's destinations and quota.
    fn outside(&self, dialled: &str) -> Option<OutboundRequest> {
        let hides_number = self.call.hides_number();
        self.over_trunk(OutsideCall::dialled_by_account(
            self.own_account()?,
            dialled,
            hides_number,
        )?)
    }

    /// The call to an emergency number of the peer's account; `None` for other numbers.
    fn emergency(&self, dialled: &str) -> Option<OutboundRequest> {
        let account = self.own_account()?;
        let mut request = self.over_trunk(OutsideCall::emergency_of_account(
            &self.catalog,
            account,
            dialled,
        )?)?;
        request.dial.display_name = Some(account.spec.name.clone()).filter(|name| !name.is_empty());
        Some(request)
    }

    /// The present settings of the peer's account.
    fn own_account(&self) -> Option<&Account> {
        let id = self.call.info.account_id()?;
        self.catalog.accounts().by_id(id.as_str()).map(Arc::as_ref)
    }

    /// `None` unless the intake has admitted the call as the emergency call of a PBX.
    fn emergency_of_pbx(&self, trunk: &TrunkId) -> Option<OutboundRequest> {
        let info = self.call.info;
        let (Side::Inbound(inbound), Some(_)) = (self.call.side, &info.emergency) else {
            return None;
        };
        // A routing callback may have named another trunk since.
        let mut request = self.over_trunk(OutsideCall::emergency_of_pbx(
            &self.catalog,
            trunk,
            &info.called,
        )?)?;
        request.inheritance.pbx = inbound.trunk.as_ref().map(|pbx| pbx.id.clone());
        self.show_first_allowed([&PhoneNumber::new(&info.caller)], &mut request.dial);
        request
            .dial
            .display_name
            .take_if(|_| self.call.hides_number());
        Some(request)
    }

    /// The call to a number over a trunk.
    pub(super) fn number(&self, number: &PhoneNumber, trunk: &TrunkId) -> Option<OutboundRequest> {
        self.over_trunk(OutsideCall::forwarded(trunk, number))
    }

    /// The peer's account pays for the call, also if a rule has chosen the number.
    fn over_trunk(&self, call: OutsideCall<'_>) -> Option<OutboundRequest> {
        let router = self.node.services.outbound.router();
        let mut request = call.request(&self.catalog, router, |number| self.request(number))?;
        request.owner.account = self.call.info.account_id().cloned();
        if request.is_emergency {
            // The emergency service finds the caller's address by its number, and calls it back, so it is never withheld.
            let evidence = self.call.info.emergency.as_deref();
            request.dial.origin = CallOrigin {
                evidence: evidence.cloned().unwrap_or_default(),
                ..CallOrigin::default()
            };
        } else {
            request.dial.origin.is_withheld = origin::is_withheld(self.call);
        }
        Some(self.with_own_identity(request))
    }

    /// A call without a destination, which shows the peer as the caller.
    pub(super) fn request(&self, number: PhoneNumber) -> OutboundRequest {
        let (from_number, display_name) = caller_id(self.call);
        let dial = Dial {
            display_name: display_name.filter(|name| !name.is_empty()),
            // A phone that rings may forward the call.
            origin: CallOrigin {
                evidence: origin::evidence_of(self.call),
                ..CallOrigin::default()
            },
            ..Dial::new(number, PhoneNumber::new(from_number))
        };
        let mut request = second_leg::request(
            self.call,
            dial,
            self.room.clone(),
            false,
            self.early_media,
            self.node,
        );
        request.limits.ringing_timeout = self.timeout;
        request.limits.max_forwards = self.call.info.hops_left;
        request.ends_with_asker = true;
        request.participant.caller_codec = self.codec.map(Box::from);
        request.participant.dialtone = None;
        if let Some(bridge) = &self.bridge {
            let attributes = super::bridge::attributes_of_callee(bridge, self.call.id);
            request.participant.attributes.extend(attributes);
        }
        request
    }

    /// Makes the target of a transfer see the transferred party as its caller, in place of the phone that transfers.
    /// That party must have called the phone, or be an account that the phone has called. Any other dialled number is
    /// the phone's own choice, so the phone's account is shown then.
    pub(super) fn show_other_party(&self, dial: &mut Dial) {
        if self.call.info.account.is_none() {
            return;
        }
        if dial.phones.is_none() {
            if let Side::Outbound(outbound) = self.call.side {
                let to_phone = &outbound.request().dial;
                dial.origin.forwarded = Some(origin::deflected(to_phone, &dial.from_number));
                dial.display_name.clone_from(&to_phone.display_name);
            }
            return;
        }
        if let Side::Outbound(outbound) = self.call.side {
            dial.from_number = outbound.request().dial.from_number.clone();
            dial.display_name
                .clone_from(&outbound.request().dial.display_name);
        } else if self.call.built_in_rule() == Some(BuiltInRule::Account)
            && let Some(called) = self.catalog.accounts().dialled(&self.call.info.called)
        {
            dial.from_number = PhoneNumber::new(called.spec.caller_id());
            dial.display_name = Some(called.spec.name.clone()).filter(|name| !name.is_empty());
        }
    }

    /// The Referred-By of a transfer by the peer (RFC 3892). Phones display it, so that of an account names the account.
    pub(super) fn referred_by(&self, written: &[u8]) -> Vec<u8> {
        if self.call.info.account.is_none() {
            return written.to_vec();
        }
        let (number, _) = caller_id(self.call);
        format!("<sip:{}@{}>", escaped(number), self.call.flow.advertised).into_bytes()
    }

    /// Changes the identity of a callee if it equals the caller's, because it would replace the caller in the room.
    pub(super) fn with_own_identity(&self, mut request: OutboundRequest) -> OutboundRequest {
        if request.participant.identity == self.identity {
            request.participant.identity = format!("{}_{}", self.identity, request.call).into();
        }
        request
    }
}

/// The number and the display name of a call's peer.
fn caller_id(call: CallProfile<'_>) -> (&str, Option<Box<str>>) {
    if call.hides_number() || call.info.caller.is_empty() {
        return (origin::ANONYMOUS, Some("Anonymous".into()));
    }
    match (&call.info.account, call.side) {
        (Some(account), _) => (account.spec.caller_id(), Some(account.spec.name.clone())),
        (None, Side::Outbound(_)) => (&call.info.called, None),
        (None, Side::Inbound(inbound)) => {
            let name = inbound.dialog.remote_address().map(|from| {
                let name = from.display_text();
                name.chars()
                    .filter(|letter| !letter.is_control())
                    .take(MAX_NAME)
                    .collect()
            });
            (&call.info.caller, name)
        }
    }
}
