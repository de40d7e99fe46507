use std::sync::Arc;

use tandem_catalog::ProjectCatalog;
use tandem_model::{DispatchRule, InboundTrunk, ReasonCode, RuleHop, Timestamp};

use crate::call_path::{CallPathFinder, Stop, room_pattern};
use crate::{
    Attempt, CallNumbers, CallPath, CallPathInput, CallTime, Decision, Matcher, PinInput, Verdict,
};

/// A catalog with its matcher, for calls that are not live: dry runs, replays and policy tests. Clones share both.
#[derive(Clone)]
pub struct Routing {
    catalog: Arc<ProjectCatalog>,
    matcher: Arc<Matcher>,
}

/// The matcher's last decision on a call, and the call's path from there.
#[derive(Clone, Debug)]
pub struct Routed {
    /// The matcher's decision.
    pub decision: Decision,
    /// The state of the PIN dialogue at that decision.
    pub pin: PinInput,
    /// The room at the end of the path, with `*` in place of a random suffix; `None` if the call enters none.
    pub room: Option<String>,
    /// `None` unless a rule has taken the call.
    path: Option<CallPath>,
}

impl Routing {
    /// Pairs a catalog with the matcher that indexes it.
    #[must_use]
    pub fn new(catalog: Arc<ProjectCatalog>, matcher: Arc<Matcher>) -> Self {
        Self { catalog, matcher }
    }

    /// The trunks and rules.
    #[must_use]
    pub fn catalog(&self) -> &ProjectCatalog {
        &self.catalog
    }

    /// The index of [`Self::catalog`].
    #[must_use]
    pub fn matcher(&self) -> &Matcher {
        &self.matcher
    }

    pub(crate) fn shared_catalog(&self) -> Arc<ProjectCatalog> {
        Arc::clone(&self.catalog)
    }

    pub(crate) fn shared_matcher(&self) -> Arc<Matcher> {
        Arc::clone(&self.matcher)
    }

    /// Reads the numbers of a call as a live gateway does: see [`Matcher::read_numbers`].
    #[must_use]
    pub fn read_numbers<'a>(&self, call: &Attempt<'a>, requested: &'a str) -> CallNumbers<'a> {
        self.matcher.read_numbers(call, requested)
    }

    /// The routing of this node with another catalog, such as a draft or a past revision. Only the differences are
    /// indexed.
    #[must_use]
    pub fn with_catalog(&self, catalog: impl Into<Arc<ProjectCatalog>>) -> Self {
        let catalog = catalog.into();
        let mut matcher = Matcher::clone(&self.matcher);
        matcher.apply(
            catalog.revision(),
            &self.catalog.inbound_changes_to(&catalog),
        );
        matcher.share_catalog(&catalog);
        Self::new(catalog, Arc::new(matcher))
    }

    /// Plays a call through the steps of a live one. The caller answers the challenge of a trunk that
    /// `has_credentials` accepts, and dials `call.pin` only if a rule asks for it.
    #[must_use]
    pub fn route(
        &self,
        call: &Attempt<'_>,
        input: &CallPathInput,
        has_credentials: impl Fn(&InboundTrunk) -> bool,
    ) -> Routed {
        let mut attempt = Attempt {
            pin: PinInput::NotAsked,
            ..*call
        };
        // As in a live call, the first decision only finds the trunk that challenges the caller.
        let trunk = self.matcher.evaluate(&attempt).trunk;
        attempt.authenticated = trunk
            .filter(|trunk| has_credentials(trunk))
            .map(|trunk| &trunk.id);
        if matches!(self.matcher.evaluate(&attempt).verdict, Verdict::AskPin(_)) {
            attempt.pin = call.pin;
        }
        let decision = self.matcher.evaluate(&attempt).cloned();
        let path = self
            .path_finder(&decision, call, input.time())
            .map(|finder| finder.follow(input));
        Routed::new(decision, &attempt, path)
    }

    /// Repeats the matcher's last decision on a past call, and follows the hops in its record.
    #[must_use]
    pub fn retrace(&self, attempt: &Attempt<'_>, started: Timestamp, hops: &[RuleHop]) -> Routed {
        let decision = self.matcher.evaluate(attempt).cloned();
        let path = self
            .path_finder(&decision, attempt, CallTime::At(started))
            .map(|finder| finder.retrace(hops));
        Routed::new(decision, attempt, path)
    }

    fn path_finder<'a>(
        &'a self,
        decision: &'a Decision,
        call: &'a Attempt<'a>,
        time: CallTime,
    ) -> Option<CallPathFinder<'a>> {
        let Verdict::Enter(rule) = &decision.verdict else {
            return None;
        };
        let trunk = decision.trunk.as_deref();
        Some(CallPathFinder::new(&self.catalog, trunk, call, rule, time))
    }
}

impl Routed {
    fn new(decision: Decision, attempt: &Attempt<'_>, path: Option<CallPath>) -> Self {
        let room = path
            .as_ref()
            .and_then(|path| room_pattern(path.room_rule()?, attempt));
        Self {
            decision,
            pin: attempt.pin,
            room,
            path,
        }
    }

    /// The trunk that admits the call.
    #[must_use]
    pub fn trunk(&self) -> Option<&InboundTrunk> {
        self.decision.trunk.as_deref()
    }

    /// The rule that matches the call or asks for the PIN. The call may continue at others.
    #[must_use]
    pub fn rule(&self) -> Option<&DispatchRule> {
        match &self.decision.verdict {
            Verdict::Enter(rule) | Verdict::AskPin(rule) => Some(rule),
            Verdict::Challenge | Verdict::Refuse(_) => None,
        }
    }

    /// The rule at the end of the call's path.
    #[must_use]
    pub fn last_rule(&self) -> Option<&DispatchRule> {
        self.path().map(|path| &**path.last_rule()).or(self.rule())
    }

    /// `None` unless a rule has taken the call.
    #[must_use]
    pub fn path(&self) -> Option<&CallPath> {
        self.path.as_ref()
    }

    /// The steps from [`Self::rule`] on.
    #[must_use]
    pub fn hops(&self) -> &[RuleHop] {
        self.path().map(CallPath::hops).unwrap_or_default()
    }

    /// The reason of a rejection, by the matcher or on the path.
    #[must_use]
    pub fn reason(&self) -> Option<ReasonCode> {
        match self.stop()? {
            Stop::Rejection { reason, .. } => Some(reason),
            Stop::AsksPin => None,
        }
    }

    /// The reason code of a rejection, or else the code of the verdict at the end of the path.
    #[must_use]
    pub fn outcome(&self) -> &'static str {
        match self.stop() {
            Some(Stop::Rejection { reason, .. }) => reason.code(),
            Some(Stop::AsksPin) => Verdict::AskPin(()).code(),
            None => self.decision.verdict.code(),
        }
    }

    /// The final SIP status, if nothing fails after routing. A live call that a menu or a PIN has answered gets BYE in
    /// place of a rejection.
    #[must_use]
    pub fn status(&self) -> u16 {
        match self.stop() {
            Some(Stop::Rejection { status, .. }) => status,
            None if self.decision.verdict == Verdict::Challenge => 407,
            Some(Stop::AsksPin) | None => 200,
        }
    }

    fn stop(&self) -> Option<Stop> {
        match &self.decision.verdict {
            Verdict::Refuse(refusal) => Some(Stop::from(*refusal)),
            Verdict::Enter(_) => self.path()?.stop(),
            Verdict::AskPin(_) => Some(Stop::AsksPin),
            Verdict::Challenge => None,
        }
    }
}
