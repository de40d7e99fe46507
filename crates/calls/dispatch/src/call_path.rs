//! Follows a call that is not live from the rule that matches it to its destination.
//!
//! The path of a call is the sequence of rules that it passes. At each of them, a live call meets the PIN, the opening
//! hours, the routing callback and then the destination, and this module keeps that order. It asks no callback, and runs
//! no TwiML.

use std::sync::Arc;

use tandem_catalog::ProjectCatalog;
use tandem_model::{
    CallId, DestinationKind, DispatchRule, Fallback, IdSuffix, InboundTrunk, PinInput, ReasonCode,
    Region, RoutingPolicy, RuleDestination, RuleExit, RuleHop, Timestamp, attribute,
};
use tandem_twiml::MENU_ATTEMPTS;

use crate::entry::asks_for_recording;
use crate::split::rule_shares;
use crate::{
    Attempt, Refusal, SplitCall, can_share_room, has_unique_room, next_rule, residency, room_name,
    with_chosen_agent,
};

/// The time by which the opening hours of rules are read.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum CallTime {
    /// Every rule is open.
    #[default]
    WhileOpen,
    /// Only the hours count, even if an operator has opened or closed a rule by hand.
    ByHours(Timestamp),
    /// A rule is open or closed as for a live call at this instant.
    At(Timestamp),
}

/// The facts that decide the path of a call, after a rule has matched it.
#[derive(Clone, Default, Debug)]
pub struct CallPathInput {
    time: CallTime,
    /// The exits that do not follow from the rules, in their order: the choices in menus, and the fallbacks.
    exits: Vec<RuleExit>,
    /// The region of the call's gateway.
    region: Option<Region>,
    /// Known only for a past call.
    call_id: Option<CallId>,
    /// The side that the call takes at each split where chance would decide. Later ones take their first side.
    sides: Vec<usize>,
}

/// The rules that a call passes, and what happens to it at the last one.
#[derive(Clone, Debug)]
pub struct CallPath {
    /// The call leaves each rule by the hop with the same index. The first one has matched the call.
    rules: Vec<Arc<DispatchRule>>,
    hops: Vec<RuleHop>,
    /// The target of the last hop, which unlike the hop has a phone number.
    last_target: Option<Fallback>,
    /// The rule that has named the call's room.
    room_rule: Option<Arc<DispatchRule>>,
    time: CallTime,
    region: Option<Region>,
    /// The number of sides of each split where chance would decide.
    side_counts: Vec<usize>,
    /// The one of the last rule's weighted agents that the call gets. Unknown if chance decides, and for a retraced call.
    chosen_agent: Option<Box<str>>,
    /// The keys that the caller has pressed in a menu that lacks them, each with the index of its rule.
    wrong_keys: Vec<(usize, char)>,
    stop: Option<Stop>,
}

/// Why a call enters no room at its last rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Stop {
    AsksPin,
    Rejection { status: u16, reason: ReasonCode },
}

/// Builds the path of one call.
pub(crate) struct CallPathFinder<'a> {
    catalog: &'a ProjectCatalog,
    trunk: Option<&'a InboundTrunk>,
    call: &'a Attempt<'a>,
    path: CallPath,
}

impl CallTime {
    pub(crate) fn instant(self) -> Option<Timestamp> {
        match self {
            Self::WhileOpen => None,
            Self::ByHours(at) | Self::At(at) => Some(at),
        }
    }

    pub(crate) fn is_closed(self, rule: &DispatchRule) -> bool {
        let Some(policy) = rule.spec.attributes.hours_policy() else {
            return false;
        };
        match self {
            Self::WhileOpen => false,
            Self::ByHours(at) => policy.hours().is_some_and(|hours| !hours.is_open(at)),
            Self::At(at) => !policy.is_open(at),
        }
    }
}

impl CallPathInput {
    /// A caller who presses these keys, one each time that a menu asks.
    #[must_use]
    pub fn from_keys(time: CallTime, keys: &str) -> Self {
        Self {
            time,
            exits: keys.chars().map(RuleExit::Key).collect(),
            ..Self::default()
        }
    }

    /// A past call, whose caller chooses and waits as in its record. The hops after a decision of an application are left
    /// out, because that application is not asked again.
    #[must_use]
    pub fn from_record(started: Timestamp, hops: &[RuleHop]) -> Self {
        let exits = hops
            .iter()
            .map(|hop| hop.exit)
            .take_while(|exit| !matches!(exit, RuleExit::Callback | RuleExit::Twiml))
            .filter(|exit| is_taken_in_room(*exit))
            .collect();
        Self {
            time: CallTime::At(started),
            exits,
            ..Self::default()
        }
    }

    /// The call arrives at a gateway in this region, which decides on the shares of splits.
    #[must_use]
    pub fn in_region(self, region: Option<Region>) -> Self {
        Self { region, ..self }
    }

    /// The id of a past call, which has chosen its sides if its number was withheld.
    #[must_use]
    pub fn with_call_id(self, id: CallId) -> Self {
        Self {
            call_id: Some(id),
            ..self
        }
    }

    /// The input for the next of all paths that chance could give the call. `path` is that of this input. `None` after
    /// the last one.
    pub(crate) fn next_sides(mut self, path: &CallPath) -> Option<Self> {
        self.sides.resize(path.side_counts.len(), 0);
        let last = self
            .sides
            .iter()
            .zip(&path.side_counts)
            .rposition(|(side, count)| side + 1 < *count)?;
        self.sides.truncate(last + 1);
        self.sides[last] += 1;
        Some(self)
    }

    fn split_call<'a>(&'a self, call: &Attempt<'a>) -> SplitCall<'a> {
        SplitCall {
            caller: call.caller,
            id: self.call_id.as_ref(),
            region: self.region.as_ref(),
        }
    }

    pub(crate) fn time(&self) -> CallTime {
        self.time
    }
}

impl CallPath {
    /// The steps from the rule that has matched the call, oldest first. In a dry run, all have the time of the call.
    #[must_use]
    pub fn hops(&self) -> &[RuleHop] {
        &self.hops
    }

    /// The rule at the end of the path, with the settings that it has inherited.
    #[must_use]
    pub fn last_rule(&self) -> &Arc<DispatchRule> {
        self.rules.last().expect("a path begins with a rule")
    }

    /// All rules of the path, each with the settings that it has inherited.
    #[must_use]
    pub fn rules(&self) -> &[Arc<DispatchRule>] {
        &self.rules
    }

    /// The destination of the last rule, with the agent that a split gives this caller. `None` if the call does not get there.
    #[must_use]
    pub fn destination(&self) -> Option<RuleDestination> {
        let is_reached = self.stop.is_none_or(|stop| {
            matches!(stop, Stop::Rejection { reason, .. } if reason == ReasonCode::RefusedByRule)
        });
        let of_rule = RuleDestination::from_rule(&self.last_rule().spec);
        let chosen = self
            .chosen_agent()
            .filter(|_| of_rule.kind() == DestinationKind::Agent)
            .map(|name| RuleDestination::new(DestinationKind::Agent, name));
        is_reached.then(|| chosen.unwrap_or(of_rule))
    }

    pub(crate) fn chosen_agent(&self) -> Option<&str> {
        self.chosen_agent.as_deref()
    }

    pub(crate) fn wrong_keys(&self) -> &[(usize, char)] {
        &self.wrong_keys
    }

    pub(crate) fn region(&self) -> Option<&Region> {
        self.region.as_ref()
    }

    /// The rule that has named the call's room. It is an earlier one than the last if the call has kept its room.
    #[must_use]
    pub fn room_rule(&self) -> Option<&DispatchRule> {
        self.room_rule.as_deref().filter(|_| self.stop.is_none())
    }

    /// The rule that the call leaves by the hop with this index; the last rule for the number of hops. `None` if a recorded
    /// call has continued at a rule that the catalog does not have.
    pub(crate) fn rule(&self, index: usize) -> Option<&DispatchRule> {
        self.rules.get(index).map(Arc::as_ref)
    }

    /// The last target in the form `rule:night`. A call without hops has its own rule.
    pub(crate) fn target(&self) -> Fallback {
        let of_rule = || Fallback::Rule(self.last_rule().target_name().into());
        self.last_target
            .clone()
            .filter(|target| target.rule().is_none())
            .unwrap_or_else(of_rule)
    }

    pub(crate) fn time(&self) -> CallTime {
        self.time
    }

    pub(crate) fn stop(&self) -> Option<Stop> {
        self.stop
    }
}

impl Stop {
    /// The statuses are those of a live call that has not been answered.
    fn from_reason(reason: ReasonCode) -> Self {
        let status = if reason == ReasonCode::OutsideRegions {
            503
        } else {
            480
        };
        Self::Rejection { status, reason }
    }
}

impl From<Refusal> for Stop {
    fn from(refusal: Refusal) -> Self {
        Self::Rejection {
            status: refusal.status(),
            reason: refusal.reason(),
        }
    }
}

impl<'a> CallPathFinder<'a> {
    /// `call.pin` is the caller's input if a target asks for a PIN.
    pub(crate) fn new(
        catalog: &'a ProjectCatalog,
        trunk: Option<&'a InboundTrunk>,
        call: &'a Attempt<'a>,
        first: &Arc<DispatchRule>,
        time: CallTime,
    ) -> Self {
        let path = CallPath {
            rules: vec![Arc::clone(first)],
            hops: Vec::new(),
            last_target: None,
            room_rule: None,
            time,
            region: None,
            side_counts: Vec::new(),
            chosen_agent: None,
            wrong_keys: Vec::new(),
            stop: None,
        };
        Self {
            catalog,
            trunk,
            call,
            path,
        }
    }

    /// The path that the rules give the call.
    pub(crate) fn follow(mut self, input: &CallPathInput) -> CallPath {
        self.path.region.clone_from(&input.region);
        self.path.stop = self.walk(input).and_then(|()| self.arrive()).err();
        if self.path.stop.is_none() {
            self.choose_agent(input);
        }
        self.path
    }

    /// The path that a call has taken. Its rules end where the catalog no longer has the next one.
    pub(crate) fn retrace(mut self, hops: &[RuleHop]) -> CallPath {
        let is_complete = hops.iter().all(|hop| {
            let target = match &hop.next_rule {
                Some(id) => Some(Fallback::Rule(id.as_str().into())),
                None => self.rule().spec.target(hop.exit).cloned(),
            };
            target.is_some_and(|target| self.leave(hop.exit, target).is_ok())
        });
        self.path.hops = hops.to_vec();
        if is_complete {
            self.path.stop = self.check_relay().and_then(|()| self.arrive()).err();
        }
        self.path
    }

    fn rule(&self) -> &Arc<DispatchRule> {
        self.path.last_rule()
    }

    fn walk(&mut self, input: &CallPathInput) -> Result<(), Stop> {
        self.check_relay()?;
        let mut pending = input.exits.iter().copied();
        while let Some(exit) = self.next_exit(&mut pending)?
            && let Some(target) = self.rule().spec.target(exit).cloned()
        {
            self.choose_target(target, input)
                .and_then(|target| self.leave(exit, target))
                .map_err(Stop::from_reason)?;
            self.check_pin()?;
        }
        Ok(())
    }

    /// Like [`choose_target`](crate::choose_target), but the input decides where chance would.
    fn choose_target(
        &mut self,
        target: Fallback,
        input: &CallPathInput,
    ) -> Result<Fallback, ReasonCode> {
        let call = input.split_call(self.call);
        let Some(shares) = rule_shares(self.catalog, &target, call.region)? else {
            return Ok(target);
        };
        let index = call.choose(self.rule(), &shares).unwrap_or_else(|| {
            let side = input.sides.get(self.path.side_counts.len());
            self.path.side_counts.push(shares.len());
            side.copied().unwrap_or_default()
        });
        let (id, _) = shares.get(index).ok_or(ReasonCode::UnknownTarget)?;
        Ok(Fallback::Rule((*id).into()))
    }

    fn choose_agent(&mut self, input: &CallPathInput) {
        let call = input.split_call(self.call);
        if let Some(rule) = self.path.rules.last_mut()
            && let Some(chosen) = with_chosen_agent(rule, call, None)
        {
            let first = chosen.spec.room.agent_names().into_iter().next();
            self.path.chosen_agent = first.map(Box::from);
            *rule = Arc::new(chosen);
        }
    }

    /// A live call is checked before its hours are, and no target can forward to the dialled number.
    fn check_relay(&self) -> Result<(), Stop> {
        let is_account = self.call.account.is_some();
        let spec = &self.rule().spec;
        if spec.is_open_relay_for(self.trunk, self.call.source, is_account) {
            let reason = ReasonCode::OpenRelay;
            return Err(Stop::Rejection {
                status: 403,
                reason,
            });
        }
        Ok(())
    }

    /// `None` if the call stays at its rule. Pending exits that the rule does not have are dropped.
    fn next_exit(
        &mut self,
        pending: &mut impl Iterator<Item = RuleExit>,
    ) -> Result<Option<RuleExit>, Stop> {
        let rule = Arc::clone(self.rule());
        let spec = &rule.spec;
        if self.path.time.is_closed(self.rule()) {
            return Ok(Some(RuleExit::Closed));
        }
        self.check_refusal()?;
        if spec.forwarding_to_rule().is_some() {
            return Ok(Some(RuleExit::Forward));
        }
        let mut wrong_keys = 0;
        for exit in pending {
            if spec.target(exit).is_some() {
                return Ok(Some(exit));
            }
            let is_choice = matches!(exit, RuleExit::Key(_) | RuleExit::Otherwise);
            let Some(menu) = spec.attributes.menu_policy().filter(|_| is_choice) else {
                continue;
            };
            if let RuleExit::Key(key) = exit {
                self.path.wrong_keys.push((self.path.hops.len(), key));
            }
            if menu.otherwise().is_some() {
                return Ok(Some(RuleExit::Otherwise));
            }
            wrong_keys += 1;
            if wrong_keys == MENU_ATTEMPTS {
                return Err(Stop::from_reason(ReasonCode::NoMenuChoice));
            }
        }
        Ok(None)
    }

    fn leave(&mut self, exit: RuleExit, target: Fallback) -> Result<(), ReasonCode> {
        if self.path.hops.len() >= RuleExit::MAX_PER_CALL {
            return Err(ReasonCode::TooManyRules);
        }
        let next = next_rule(self.catalog, self.rule(), &target)?;
        residency::of_inbound(self.trunk, Some(&next)).ok_or(ReasonCode::OutsideRegions)?;
        if is_taken_in_room(exit) {
            self.enter_room();
        }
        // A live call leaves its room, which would hear the PIN.
        if next.spec.pin.is_some() {
            self.path.room_rule = None;
        }
        let time = self.path.time.instant().unwrap_or_default();
        let hop = RuleHop::new(time, self.rule(), exit, &target, &next);
        self.path.hops.push(hop);
        self.path.rules.push(next);
        self.path.last_target = Some(target);
        Ok(())
    }

    fn check_pin(&self) -> Result<(), Stop> {
        let Some((last, earlier)) = self.path.rules.split_last() else {
            return Ok(());
        };
        let Some(pin) = &last.spec.pin else {
            return Ok(());
        };
        // A dry run has one PIN. If an earlier rule has taken it, the caller may well know another.
        let is_used = earlier.iter().any(|rule| rule.spec.pin.is_some());
        if self.call.pin == PinInput::Entered(pin.tag) {
            Ok(())
        } else if is_used || self.call.pin == PinInput::NotAsked {
            Err(Stop::AsksPin)
        } else {
            Err(Refusal::WrongPin.into())
        }
    }

    /// A rule with a callback counts as one that takes its calls.
    fn check_refusal(&self) -> Result<(), Stop> {
        let policy = self.rule().spec.attributes.routing_policy();
        match policy.and_then(RoutingPolicy::refuses_all) {
            Some(status) => Err(Stop::Rejection {
                status,
                reason: ReasonCode::RefusedByRule,
            }),
            None => Ok(()),
        }
    }

    /// Gives the call its room at the last rule.
    fn arrive(&mut self) -> Result<(), Stop> {
        self.check_refusal()?;
        room_pattern(self.rule(), self.call).ok_or(Stop::from_reason(ReasonCode::BadRoomName))?;
        self.enter_room();
        Ok(())
    }

    fn enter_room(&mut self) {
        let keeps_room = self.path.room_rule.as_ref().is_some_and(|former| {
            can_share_room(former, self.rule(), is_recorded(former, self.trunk))
        });
        if !keeps_room {
            self.path.room_rule = Some(Arc::clone(self.rule()));
        }
    }
}

/// Whether a call has entered the room of its rule before it takes this exit.
fn is_taken_in_room(exit: RuleExit) -> bool {
    !matches!(
        exit,
        RuleExit::Closed | RuleExit::Forward | RuleExit::Callback
    )
}

fn is_recorded(rule: &DispatchRule, trunk: Option<&InboundTrunk>) -> bool {
    let by_attribute = rule.spec.attributes.get(attribute::RECORDING);
    asks_for_recording(rule, trunk) || by_attribute.is_some_and(|value| &**value == "true")
}

/// The name of the room that a rule gives a call, with `*` in place of a random suffix. `None` if it is invalid.
pub(crate) fn room_pattern(rule: &DispatchRule, attempt: &Attempt<'_>) -> Option<String> {
    // A real suffix, because it counts towards the maximum length of the name.
    let suffix = IdSuffix::from_random(0);
    let room = room_name(rule, attempt, suffix).ok()?;
    let stem = room.as_str().strip_suffix(suffix.as_str());
    let stem = stem.filter(|_| has_unique_room(rule));
    Some(stem.map_or_else(|| room.as_str().to_owned(), |stem| format!("{stem}*")))
}
