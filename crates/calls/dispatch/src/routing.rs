use std::sync::Arc;

use tandem_catalog::ProjectCatalog;
use tandem_model::{DispatchRule, IdSuffix, InboundTrunk, ReasonCode};

use crate::{
    Attempt, CallNumbers, Decision, Matcher, PinInput, Verdict, has_unique_room, room_name,
};

/// A catalog with its matcher, for calls that are not live: dry runs, replays and policy tests. Clones share both.
#[derive(Clone)]
pub struct Routing {
    catalog: Arc<ProjectCatalog>,
    matcher: Arc<Matcher>,
}

/// The last decision on a call.
#[derive(Clone, Debug)]
pub struct Routed {
    /// The matcher's decision.
    pub decision: Decision,
    /// The state of the PIN dialogue at that decision.
    pub pin: PinInput,
    /// The room, with `*` in place of a random suffix; `None` if the call enters none.
    pub room: Option<String>,
    /// The rule forwards to the dialled number, but the trunk has not identified the caller.
    is_open_relay: bool,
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
        self.decide(&attempt)
    }

    /// Decides one step of a call.
    #[must_use]
    pub fn decide(&self, attempt: &Attempt<'_>) -> Routed {
        let decision = self.matcher.evaluate(attempt).cloned();
        let is_open_relay = matches!(&decision.verdict, Verdict::Enter(rule)
            if rule.spec.is_open_relay_for(decision.trunk.as_deref(), attempt.source, attempt.account.is_some()));
        let room = match &decision.verdict {
            Verdict::Enter(rule) if is_open_relay || refusal_status(rule).is_some() => None,
            Verdict::Enter(rule) => room_pattern(rule, attempt),
            Verdict::AskPin(_) | Verdict::Challenge | Verdict::Refuse(_) => None,
        };
        Routed {
            decision,
            pin: attempt.pin,
            room,
            is_open_relay,
        }
    }
}

/// The status of a rule that refuses every call. A rule with a callback counts as one that takes its calls.
fn refusal_status(rule: &DispatchRule) -> Option<u16> {
    rule.spec.attributes.routing_policy()?.refuses_all()
}

fn room_pattern(rule: &DispatchRule, attempt: &Attempt<'_>) -> Option<String> {
    // A real suffix, because it counts towards the maximum length of the name.
    let suffix = IdSuffix::from_random(0);
    let room = room_name(rule, attempt, suffix).ok()?;
    let stem = room.as_str().strip_suffix(suffix.as_str());
    let stem = stem.filter(|_| has_unique_room(rule));
    Some(stem.map_or_else(|| room.as_str().to_owned(), |stem| format!("{stem}*")))
}

impl Routed {
    /// The trunk that admits the call.
    #[must_use]
    pub fn trunk(&self) -> Option<&InboundTrunk> {
        self.decision.trunk.as_deref()
    }

    /// The rule that takes the call or asks for the PIN.
    #[must_use]
    pub fn rule(&self) -> Option<&DispatchRule> {
        match &self.decision.verdict {
            Verdict::Enter(rule) | Verdict::AskPin(rule) => Some(rule),
            Verdict::Challenge | Verdict::Refuse(_) => None,
        }
    }

    /// The reason of a rejection.
    #[must_use]
    pub fn reason(&self) -> Option<ReasonCode> {
        match &self.decision.verdict {
            Verdict::Refuse(refusal) => Some(refusal.reason()),
            Verdict::Enter(rule) if refusal_status(rule).is_some() => {
                Some(ReasonCode::RefusedByRule)
            }
            Verdict::Enter(_) if self.is_open_relay => Some(ReasonCode::OpenRelay),
            Verdict::Enter(_) if self.room.is_none() => Some(ReasonCode::BadRoomName),
            Verdict::Enter(_) | Verdict::AskPin(_) | Verdict::Challenge => None,
        }
    }

    /// The reason code of a rejection, or else the code of the verdict.
    #[must_use]
    pub fn outcome(&self) -> &'static str {
        self.reason()
            .map_or(self.decision.verdict.code(), ReasonCode::code)
    }

    /// The final SIP status, if nothing fails after routing.
    #[must_use]
    pub fn status(&self) -> u16 {
        match &self.decision.verdict {
            Verdict::Refuse(refusal) => refusal.status(),
            Verdict::Challenge => 407,
            Verdict::Enter(_) if self.is_open_relay => 403,
            Verdict::Enter(rule) if self.room.is_none() => refusal_status(rule).unwrap_or(480),
            Verdict::Enter(_) | Verdict::AskPin(_) => 200,
        }
    }
}
