//! Calls the second party of a TwiML `<Dial>`.
//!
//! The callee rings like that of a rule, in a bridge with its caller. A *bridge* is a set of calls in one room that end
//! together: when all but one have left it, the room hangs up the last. This caller is marked to outlast the bridge,
//! because its TwiML goes on.

use std::time::{Duration, Instant};

use tandem_call::Input;
use tandem_call::ringing::Purpose;
use tandem_model::{Dialtone, ReasonCode, UsageLimits, attribute};
use tandem_outbound::{Branch, RingStep};
use tandem_rtp_io::Toward;
use tandem_twiml::{Address, Dial, Document, Refer, ScriptError, Verb};
use tandem_usage::CallOwner;

use super::bridge;
use super::callees::Callees;
use crate::call::media::CallMedia;
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::part::Part;
use crate::call::script::{self, CallScript};
use crate::call::{CallContext, LiveCall};
use crate::saved_call::SavedCall;
use crate::services::Services;
use crate::toll;

/// How long a `<Dial>` that a failover has interrupted waits before it rings again. A callee that has answered at another
/// gateway enters the room meanwhile.
const REDIAL_PAUSE: Duration = Duration::from_secs(3);

/// A `<Dial>` whose callees were ringing at the call's former gateway. It follows from the saved verbs.
#[derive(Default)]
pub(in crate::call) enum InterruptedDial {
    #[default]
    None,
    /// The saved verbs have not reached it yet.
    Expected,
    PausingUntil(Instant, Box<Dial>),
}

impl Part for InterruptedDial {
    fn poll_timeout(&self) -> Option<Instant> {
        match self {
            Self::PausingUntil(end, _) => Some(*end),
            Self::None | Self::Expected => None,
        }
    }

    fn restore(&mut self, saved: &SavedCall, _: Instant) {
        let is_unanswered = |verb: &Verb| matches!(verb, Verb::Dial(dial) if dial.answer.is_none());
        let first = saved.verbs().find(|verb| matches!(verb, Verb::Dial(_)));
        if first.is_some_and(is_unanswered) {
            *self = Self::Expected;
        }
    }
}

/// Ends the pause of an [`InterruptedDial`] when it is due. Returns the resulting input.
pub(super) fn advance(call: &mut LiveCall, cx: &mut CallContext<'_>) -> Option<Input> {
    let interrupted = &mut call.parts.dial;
    interrupted.poll_timeout().filter(|end| *end <= cx.now)?;
    let InterruptedDial::PausingUntil(_, dial) = std::mem::take(interrupted) else {
        return None;
    };
    let Some(callee) = bridge::other_party(&call.participant, cx.services) else {
        return begin(call, &dial, cx);
    };
    tracing::debug!(call = %call.id, %callee, "the callee of a former gateway has answered");
    script::dial::handle_answer(&mut call.script, callee, call.parts.details.now(), cx.now);
    Some(Input::SuspendWait(false))
}

/// Lets the callee ring. Returns the resulting input.
pub(in crate::call) fn begin(
    call: &mut LiveCall,
    dial: &Dial,
    cx: &mut CallContext<'_>,
) -> Option<Input> {
    // The attribute shows that this verb had begun.
    if matches!(
        std::mem::take(&mut call.parts.dial),
        InterruptedDial::Expected
    ) && call.participant.read_attributes(cx.services, |all| {
        all.contains_key(attribute::OUTLASTS_BRIDGE)
    }) {
        call.parts.dial =
            InterruptedDial::PausingUntil(cx.now + REDIAL_PAUSE, Box::new(dial.clone()));
        return Some(Input::SuspendWait(true));
    }
    if !dial
        .callees
        .iter()
        .all(|_| call.info.count_dial(cx.config.max_dials))
    {
        script::dial::handle_limit(&mut call.script);
        return None;
    }
    // Each callee has a bridge of its own, so that the late end of a former one does not concern this one.
    let id = format!("{}_{:08x}", call.id, rand::random::<u32>());
    call.participant
        .set_attributes(&[(attribute::OUTLASTS_BRIDGE, "true")], cx.services);
    bridge::join(&id, &mut call.participant, &mut call.info, cx.services);
    let owner = call.script.owner(call.profile());
    let mut requests = Callees::of(call.profile(), cx.node())
        .map(|callees| callees.dialled(dial, &owner))
        .unwrap_or_default();
    if requests.len() < dial.callees.len() {
        let is_alone = requests.is_empty();
        explain_missing_callee(call.profile(), &call.script, dial, is_alone, cx.node());
    }
    if requests.is_empty() {
        script::dial::handle_failure(&mut call.script, &call.id, ReasonCode::DialFailed, cx.now);
        return None;
    }
    // A callee's screening and status callbacks often carry the caller's words.
    if call.script.has_speech_input() {
        for request in &mut requests {
            request
                .participant
                .attributes
                .insert(attribute::AFTER_SPEECH.into(), "true".into());
        }
    }
    // The caller's recording will have the callee's voice.
    cx.services.plane.calls().update(&call.id, |record| {
        for request in &requests {
            let parties = &mut record.details.other_parties;
            parties.add(request.dial.number.as_str(), None, false);
        }
    });
    let steps = if dial.is_sequential {
        Vec::from_iter(
            requests
                .into_iter()
                .map(|request| RingStep::All(vec![request])),
        )
    } else {
        vec![RingStep::All(requests)]
    };
    if !super::start_unless_looping(call.profile(), steps, Purpose::Dial, cx) {
        cx.services.notice(&call.id, ReasonCode::LoopDetected);
        script::dial::handle_failure(&mut call.script, &call.id, ReasonCode::LoopDetected, cx.now);
        return None;
    }
    // Before the answer, the caller's own network plays the ringback, unless an earlier callee has sent early media.
    let needs_ringback = call.is_answered() || call.has_early_answer();
    set_ringback(&call.media, needs_ringback, cx.services);
    Some(Input::SuspendWait(true))
}

/// Records why a callee cannot be called. That fails the call only if the `<Dial>` has no other callee.
fn explain_missing_callee(
    call: CallProfile<'_>,
    script: &CallScript,
    dial: &Dial,
    is_alone: bool,
    node: LocalNode<'_>,
) {
    let missing = Callees::of(call, node).and_then(|callees| callees.first_missing(dial));
    let (reason, detail) = match missing {
        Some(Address::Account(name)) => (
            ReasonCode::AccountUnknown,
            format!("no account has the name {name:?}"),
        ),
        Some(Address::Sip {
            server, needs_tls, ..
        }) => {
            let tls = if *needs_tls { " and TLS" } else { "" };
            (
                ReasonCode::NoOutboundTrunk,
                format!("no outbound trunk that this call may use has the address {server:?}{tls}"),
            )
        }
        Some(Address::Number(_)) => (
            ReasonCode::NoOutboundTrunk,
            "the call has no outbound trunk that reaches the number".to_owned(),
        ),
        None => return,
    };
    let notice = if is_alone {
        reason
    } else {
        ReasonCode::DialFailed
    };
    node.services.notice(call.id, notice);
    script::dial::note_mistake(script, call, notice, &detail, node.services);
}

/// Refuses a transfer that cannot be made, before its verbs replace those that serve the caller now.
pub(in crate::call) fn check_document(
    call: CallProfile<'_>,
    document: &Document,
    owner: &CallOwner,
    node: LocalNode<'_>,
) -> Result<(), ScriptError> {
    let mut outcome = Ok(());
    for verb in &document.verbs {
        outcome = if let Verb::Dial(dial) = verb {
            check(call, dial, owner, node)
        } else if let Verb::Refer(refer) = verb {
            check_refer(call, refer, owner, node)
        } else if verb.rule().is_some() {
            check_continuation(call, owner, node.services).map_err(ScriptError::DialDenied)
        } else {
            continue;
        };
        // An earlier verb that fails leads to this one.
        if outcome.is_ok() {
            break;
        }
    }
    outcome
}

/// Checks that the author of a call's verbs may send it to a rule. The calls that a rule places count for no API key, so a
/// client with limits would escape them.
pub(in crate::call) fn check_continuation(
    call: CallProfile<'_>,
    owner: &CallOwner,
    services: &Services,
) -> Result<(), ReasonCode> {
    let unlimited = CallOwner {
        key: owner.key.clone(),
        ..call.call_owner()
    };
    let cluster = services.plane.cluster_catalog();
    let has_limited_key = cluster.api_keys().get(&owner.key).is_some_and(|key| {
        key.spec.limits.usage != UsageLimits::default() || !key.spec.limits.trunks.is_empty()
    });
    if *owner != unlimited || has_limited_key {
        return Err(ReasonCode::DestinationNotAllowed);
    }
    Ok(())
}

/// Checks that a `<Dial>` of this owner could call somebody.
fn check(
    call: CallProfile<'_>,
    dial: &Dial,
    owner: &CallOwner,
    node: LocalNode<'_>,
) -> Result<(), ScriptError> {
    let callees = Callees::of(call, node).ok_or(ScriptError::NotInProgress)?;
    let mut error = ScriptError::NoRoute;
    for request in callees.dialled(dial, owner) {
        match toll::check_destination(&node.services.plane, &request) {
            Ok(()) => return Ok(()),
            Err(denied) => error = ScriptError::DialDenied(denied.reason),
        }
    }
    Err(error)
}

/// Checks that the limits of this owner allow the target of a `<Refer>`.
fn check_refer(
    call: CallProfile<'_>,
    refer: &Refer,
    owner: &CallOwner,
    node: LocalNode<'_>,
) -> Result<(), ScriptError> {
    let request = script::refer::request(call.id, refer, owner.clone());
    if super::transfer::target_account(call, &request, node).is_some() {
        return Ok(());
    }
    let services = node.services;
    let policy = call.toll_policy(owner, services);
    let carrier = call.operator_carrier(services);
    services
        .guard
        .check_transfer(&request, call.flow.peer)
        .and_then(|()| toll::check_transfer(services, &policy, carrier.as_ref(), &request))
        .map(drop)
        .map_err(|denied| ScriptError::DialDenied(denied.reason))
}

/// Ends the callee's call: the ring if it is pending, and else through the room. Returns the resulting input.
pub(in crate::call) fn leave(call: &mut LiveCall, cx: &mut CallContext<'_>) -> Input {
    call.parts.dial = InterruptedDial::None;
    cx.ringing.rings.handle_dial_end(call.slot);
    super::carry_out(None, cx);
    set_ringback(&call.media, false, cx.services);
    bridge::leave(&mut call.sip(), false, None, cx.services);
    call.participant
        .set_attributes(&[(attribute::OUTLASTS_BRIDGE, "")], cx.services);
    Input::SuspendWait(false)
}

/// The callee has answered, or cannot be reached.
pub(super) fn handle_outcome(
    call: &mut LiveCall,
    result: Result<Branch, ReasonCode>,
    cx: &mut CallContext<'_>,
) {
    set_ringback(&call.media, false, cx.services);
    match result {
        Ok(branch) => script::dial::handle_answer(
            &mut call.script,
            branch.id,
            call.parts.details.now(),
            cx.now,
        ),
        Err(reason) => script::dial::handle_failure(&mut call.script, &call.id, reason, cx.now),
    }
    call.feed(Input::SuspendWait(false), cx);
}

pub(in crate::call) fn set_ringback(media: &CallMedia, rings: bool, services: &Services) {
    media.set_ringback(Toward::Peer, rings.then_some(Dialtone::Etsi), services);
}
