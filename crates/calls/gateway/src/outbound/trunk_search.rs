//! Finds the trunk and the addresses for an attempt of a call over a route set.
//!
//! A *route set* is an ordered choice of outbound trunks, and an *attempt* is the try of one of them. The request
//! carries the trunks that are still untried. A trunk whose address cannot be looked up counts as a failed attempt, and
//! the search goes on with the next. If the plan names another gateway for a trunk, the call is passed on to that one.

use std::future::pending;
use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use tandem_call_log::DialAttempt;
use tandem_control_plane::ControlPlane;
use tandem_dispatch::AttemptOutcome;
use tandem_model::{OutboundTrunk, ReasonCode};
use tandem_outbound::plan::Stage;
use tandem_outbound::{
    ChosenTrunk, EarlierAttempts, EarlierInvite, NotTaken, OutboundRequest, PassedCall, Refusals,
    TrunkChooser, TrunkFailure,
};
use tandem_sip_io::{LookupError, Resolver};
use tandem_sip_proto::Flow;
use tandem_usage::Usage;
use tokio::sync::oneshot;

use crate::command::orders::FoundTrunk;
use crate::guard::DestinationGuard;
use crate::outbound::silent_invite::SilentInvite;
use crate::record::steps;
use crate::services::Services;
use crate::sip::next_hop::{MAX_TARGETS, next_hop};
use crate::stats::count_failed_attempt;
use crate::toll;

/// A caller notices a failure that takes longer than this.
const NOTICEABLE_DELAY: Duration = Duration::from_secs(1);
/// The status of an attempt at a trunk without an address, as for any server that cannot be reached (RFC 3261 §8.1.3.1).
const UNRESOLVED_STATUS: u16 = 503;

/// The next attempt of a call.
pub(crate) enum Found {
    /// This gateway has yet to make it.
    Here(Box<FoundTrunk>),
    /// Another gateway has made it.
    Elsewhere(PassedCall),
}

/// One search for the next attempt of a call.
struct Search<'a> {
    stage: Stage,
    /// The last `CSeq` number of a call that has begun here.
    sequence: Option<u32>,
    refusals: Refusals,
    /// The attempts at trunks without an address.
    unresolved: &'a mut Vec<DialAttempt>,
}

/// Searches the trunks that a call has not tried.
#[derive(Clone)]
pub(crate) struct TrunkSearch {
    plane: ControlPlane,
    usage: Arc<Usage>,
    chooser: Arc<TrunkChooser>,
    guard: DestinationGuard,
    resolver: Resolver,
}

impl TrunkSearch {
    pub(crate) fn new(services: &Services, resolver: Resolver) -> Self {
        Self {
            plane: services.plane.clone(),
            usage: Arc::clone(&services.usage),
            chooser: Arc::clone(services.outbound.trunk_chooser()),
            guard: services.guard.clone(),
            resolver,
        }
    }

    /// Finds the first trunk of a call, and counts the call against its quotas in the whole cluster. A refusal is
    /// recorded. Trunks without an address are added to `unresolved`.
    pub(crate) async fn first(
        &self,
        mut request: OutboundRequest,
        unresolved: &mut Vec<DialAttempt>,
    ) -> Result<Found, NotTaken> {
        let stage = request
            .earlier
            .as_ref()
            .map_or(Stage::FirstAttempt, |_| Stage::Arrival);
        let mut search = Search {
            stage,
            sequence: None,
            refusals: Refusals::default(),
            unresolved,
        };
        loop {
            let found = match self.find(request, &mut search, pending::<()>()).await? {
                Found::Here(found) => found,
                passed @ Found::Elsewhere(_) => return Ok(passed),
            };
            // Another call may have used up a quota of the trunk since it was chosen. The next choice then skips the
            // trunk.
            let Err(denied) = toll::reserve_attempt(&self.plane, &self.usage, &found.request).await
            else {
                return Ok(Found::Here(found));
            };
            request = found.request;
            if !has_untried(&request) {
                toll::record_refusal(&self.plane, &request, &denied);
                return Err(denied.into());
            }
        }
    }

    /// Finds a gateway that repeats a `silent` INVITE, or else the next trunk of the call, unless that has `ended` before.
    /// `sequence` is the `CSeq` number of its last INVITE. The call is not counted for a trunk that this gateway is to call.
    pub(crate) async fn next(
        &self,
        mut request: OutboundRequest,
        silent: Option<SilentInvite>,
        sequence: u32,
        ended: oneshot::Receiver<()>,
    ) -> Option<Found> {
        let ended = ended.shared();
        let call = request.call.clone();
        // The room may have narrowed the regions of the call, or given it another identity.
        self.plane.calls().read_live(&call, |record| {
            request.residency = record.details.residency.clone();
            if let Some(identity) = &record.identity {
                request.participant.identity.clone_from(identity);
            }
        })?;
        if let Some(silent) = silent
            && let Some(passed) = self
                .detour(&request, &silent, sequence, ended.clone())
                .await
                .ok()?
        {
            return Some(Found::Elsewhere(passed));
        }
        if !has_untried(&request) {
            return None;
        }
        let mut unresolved = Vec::new();
        let mut search = Search {
            stage: Stage::Failover,
            sequence: Some(sequence),
            refusals: Refusals::default(),
            unresolved: &mut unresolved,
        };
        let found = self.find(request, &mut search, ended).await;
        let calls = self.plane.calls();
        calls.update(&call, |record| steps::add_attempts(record, unresolved));
        found.ok()
    }

    /// Passes a call on to a gateway that repeats its INVITE. `None` if there is none, or if the call has `ended` before.
    ///
    /// # Errors
    /// [`ReasonCode::NodeLost`] if the other gateway may have sent its INVITE.
    async fn detour(
        &self,
        request: &OutboundRequest,
        silent: &SilentInvite,
        sequence: u32,
        ended: impl Future,
    ) -> Result<Option<PassedCall>, NotTaken> {
        let mut ended = pin!(ended);
        let mut refusals = Refusals::default();
        // A call that has another trunk does better to try that at once.
        let awaits_verdict = !has_untried(request);
        loop {
            let node = tokio::select! {
                biased;
                _ = &mut ended => None,
                node = async {
                    if awaits_verdict {
                        silent.await_verdicts(self.chooser.carriers()).await;
                    }
                    silent.gateway_with_path(request, &self.chooser, &mut refusals).await
                } => node,
            };
            let Some((node, mut earlier)) = node.zip(self.earlier_attempts(request, sequence))
            else {
                return Ok(None);
            };
            if let Some(invite) = &mut earlier.invite {
                invite.is_repeated = true;
            }
            let request = with_present_trunk(request.clone());
            match self
                .chooser
                .pass_on(node, request, earlier, &mut refusals)
                .await
            {
                Ok(None) => {}
                Err(error) if error.reason != ReasonCode::NodeLost => return Ok(None),
                passed => return passed,
            }
        }
    }

    /// Whether a call has another trunk that is neither failing nor at a limit.
    pub(crate) fn has_working_trunk(&self, request: &OutboundRequest) -> bool {
        self.chooser.has_working_trunk(request)
    }

    /// Whether the trunk of a call is known to fail, and the call has another one that is not at a limit.
    pub(crate) fn can_leave_failing_trunk(&self, request: &OutboundRequest) -> bool {
        self.chooser.can_leave_failing_trunk(request)
    }

    /// Tells the circuit breaker of a call's trunk that the call has reached its callee.
    pub(crate) fn report_served(&self, request: &OutboundRequest) {
        if let Some(trunk) = self.called_trunk(request) {
            self.chooser.carriers().note_served(&trunk.id);
        }
    }

    /// Tells the circuit breaker of a call's trunk that the call has failed there.
    pub(crate) fn report_failure(&self, request: &OutboundRequest, failure: TrunkFailure) {
        if let Some(trunk) = self.called_trunk(request) {
            let carriers = self.chooser.carriers();
            carriers.note_failure(&trunk, failure, Instant::now());
        }
    }

    fn called_trunk(&self, request: &OutboundRequest) -> Option<Arc<OutboundTrunk>> {
        let id = request.dial.trunk_id.as_ref();
        // A transfer may name another host than the trunk's.
        let id = id.filter(|_| request.dial.own.request_uri.is_none())?;
        self.plane
            .catalog_of(request.call.project())
            .outbound_trunk(id)
            .cloned()
    }

    async fn allowed_targets(&self, request: &mut OutboundRequest) -> Result<Vec<Flow>, NotTaken> {
        let mut targets = look_up_targets(request, &self.resolver).await?;
        self.guard.wait_for_carriers(request, &self.resolver).await;
        self.guard.admit_call(request, None, &mut targets)?;
        Ok(targets)
    }

    /// Chooses trunks until one has an address, or another gateway has called it. The loop ends, because each round removes
    /// one trunk from the untried ones, or one gateway from the ready ones.
    async fn find(
        &self,
        mut request: OutboundRequest,
        search: &mut Search<'_>,
        ended: impl Future,
    ) -> Result<Found, NotTaken> {
        let mut ended = pin!(ended);
        loop {
            let chosen = tokio::select! {
                biased;
                _ = &mut ended => return Err(has_ended()),
                chosen = self.chooser.choose(&request, search.stage, &search.refusals) => chosen,
            };
            let mut chosen = chosen.inspect_err(|denied| {
                if search.stage == Stage::FirstAttempt {
                    toll::record_refusal(&self.plane, &request, denied);
                }
            })?;
            let started = tandem_telemetry::now();
            let error = match chosen.elsewhere {
                Some(node) => match self.pass_on(node, &chosen, search).await {
                    Ok(Some(passed)) => return Ok(Found::Elsewhere(passed)),
                    Ok(None) => {
                        chosen.give_back();
                        continue;
                    }
                    // The callee may ring.
                    Err(error) if error.reason == ReasonCode::NodeLost => return Err(error),
                    Err(error) => error,
                },
                None => match tokio::select! {
                    biased;
                    _ = &mut ended => return Err(has_ended()),
                    targets = self.targets(&mut chosen.request) => targets,
                } {
                    Ok(targets) => {
                        return Ok(Found::Here(Box::new(FoundTrunk {
                            request: without_present_trunk(chosen.request),
                            targets,
                            permit: chosen.turn,
                        })));
                    }
                    Err(error) => error,
                },
            };
            request = without_present_trunk(chosen.request);
            let is_last = !has_untried(&request);
            // The other gateway may also have refused the call for a limit, which is no attempt.
            if chosen.elsewhere.is_none() || error.reason == ReasonCode::TrunkUnresolved {
                let trunk = request.dial.trunk_id.clone();
                // The last trunk of a first search is counted with the record, or by the gateway that has passed the call on.
                if !is_last || search.stage == Stage::Failover {
                    count_failed_attempt(&request, error.reason, self.plane.calls());
                }
                search.unresolved.push(DialAttempt {
                    started,
                    trunk,
                    target: request.dial.trunk.address.clone(),
                    status: Some(UNRESOLVED_STATUS),
                });
            }
            if !is_last {
                continue;
            }
            if search.stage == Stage::FirstAttempt {
                let attempts = std::mem::take(search.unresolved);
                toll::record_unplaced(&self.plane, &request, error.reason, attempts);
            }
            return Err(error);
        }
    }

    /// The addresses of a call's trunk. A failure is reported to the trunk's circuit breaker.
    async fn targets(&self, request: &mut OutboundRequest) -> Result<Vec<Flow>, NotTaken> {
        let began = Instant::now();
        let targets = self.allowed_targets(request).await;
        // A number that this call must not show says nothing about the trunk, which other projects may use too.
        if let Err(error) = &targets
            && error.reason != ReasonCode::CarrierRestricted
        {
            let failure = TrunkFailure {
                outcome: failure_after(began.elapsed()),
                reason: error.reason,
                status: None,
            };
            self.report_failure(request, failure);
        }
        targets
    }

    async fn pass_on(
        &self,
        node: u64,
        chosen: &ChosenTrunk,
        search: &mut Search<'_>,
    ) -> Result<Option<PassedCall>, NotTaken> {
        let request = chosen.request.clone();
        let mut earlier = match search.sequence {
            Some(sequence) => self
                .earlier_attempts(&request, sequence)
                .ok_or_else(has_ended)?,
            None => EarlierAttempts::default(),
        };
        earlier.attempts.extend_from_slice(search.unresolved);
        self.chooser
            .pass_on(node, request, earlier, &mut search.refusals)
            .await
    }

    /// `None` if the call has ended.
    fn earlier_attempts(
        &self,
        request: &OutboundRequest,
        sequence: u32,
    ) -> Option<EarlierAttempts> {
        self.plane.calls().read_live(&request.call, |record| {
            let started = record.times.started;
            let now = record.time_at(tandem_telemetry::now());
            EarlierAttempts {
                attempts: record.details.attempts.clone(),
                invite: Some(EarlierInvite {
                    started,
                    elapsed: Duration::from_nanos(
                        now.unix_nanos.saturating_sub(started.unix_nanos),
                    ),
                    sip_call_id: record.sip_call_id.clone(),
                    sequence,
                    is_repeated: false,
                }),
            }
        })
    }
}

fn has_ended() -> NotTaken {
    NotTaken::new(ReasonCode::Cancelled, "the call has ended")
}

/// Takes the present trunk of a call out of its untried ones.
fn without_present_trunk(mut request: OutboundRequest) -> OutboundRequest {
    let dial = &mut request.dial;
    if let Some(route) = &mut dial.route {
        route
            .untried
            .retain(|id| Some(id) != dial.trunk_id.as_ref());
    }
    request
}

/// Makes the present trunk of a call the first of its untried ones again.
fn with_present_trunk(mut request: OutboundRequest) -> OutboundRequest {
    let dial = &mut request.dial;
    if let (Some(route), Some(trunk)) = (&mut dial.route, &dial.trunk_id) {
        route.untried.insert(0, trunk.clone());
    }
    request
}

/// Whether the route set of a call has further trunks.
pub(crate) fn has_untried(request: &OutboundRequest) -> bool {
    let route = request.dial.route.as_ref();
    route.is_some_and(|route| !route.untried.is_empty())
}

/// The outcome of an attempt that has failed after this time.
pub(crate) fn failure_after(delay: Duration) -> AttemptOutcome {
    if delay > NOTICEABLE_DELAY {
        AttemptOutcome::Silent
    } else {
        AttemptOutcome::Refused
    }
}

/// Looks up the targets of the INVITE, in order of preference.
pub(crate) async fn look_up_targets(
    request: &OutboundRequest,
    resolver: &Resolver,
) -> Result<Vec<Flow>, NotTaken> {
    let unresolved = |text: String| NotTaken::new(ReasonCode::TrunkUnresolved, text);
    let hop = next_hop(request).map_err(unresolved)?;
    let host = hop.host.clone();
    let (reply, found) = oneshot::channel();
    let dial = &request.dial;
    let may_choose_host = dial.trunk_id.is_none() || dial.trunk.custom_route().is_some();
    let key: &str = &request.owner.key;
    let owner = (may_choose_host && !key.is_empty()).then_some(key);
    let resolver = resolver.with_source(request.source_ip());
    resolver.look_up_for(request.call.project(), owner, hop, |targets| {
        // The requester may have disconnected.
        let _ = reply.send(targets);
    });
    let stopped = |_| NotTaken::new(ReasonCode::GatewaysDraining, "the gateway is shutting down");
    let found = found.await.map_err(stopped)?;
    let mut targets = found.map_err(|error| {
        let reason = match error {
            LookupError::Refused | LookupError::Restricted | LookupError::Own => {
                ReasonCode::AddressRefused
            }
            LookupError::NoAddress
            | LookupError::NoListener(_)
            | LookupError::Unanswered
            | LookupError::Busy => ReasonCode::TrunkUnresolved,
        };
        NotTaken::new(reason, format!("trunk.address is {host:?}: {error}"))
    })?;
    targets.truncate(MAX_TARGETS);
    Ok(targets)
}
