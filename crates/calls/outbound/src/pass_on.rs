//! Passes a call of a route set on to the gateway from which its next trunk must be called.
//!
//! The first gateway becomes the requester of the next one. So its own requester, of whichever release, goes on with one
//! stream and one node, and learns nothing of the change.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::future::BoxFuture;
use tandem_call_log::DialAttempt;
use tandem_consensus::NodeId;
use tandem_limits::RecentMap;
use tandem_membership::nodes::Nodes;
use tandem_model::{CallId, EndCause, ReasonCode, Timestamp};
use tandem_tasks::lock;

use crate::hand_over::{hand_over, settle_at};
use crate::{
    CallFailed, NotTaken, OutboundRequest, PlaceError, PlacedCall, Refusals, Settlement,
    TrunkChooser,
};

/// The most calls whose next gateway is remembered. It is only needed while they ring.
const MAX_PASSED_CALLS: usize = 65_536;

/// What a call brings from the gateway that passes it on.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct EarlierAttempts {
    /// For the call's record, oldest first.
    pub attempts: Vec<DialAttempt>,
    /// `None` if the call has not begun.
    pub invite: Option<EarlierInvite>,
}

/// The state of a call that has sent an INVITE. Its next gateway continues its record and its `Call-ID`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EarlierInvite {
    /// The start in the call's record.
    pub started: Timestamp,
    /// The time since then, which counts against the call's timeouts.
    pub elapsed: Duration,
    /// The `Call-ID` header.
    pub sip_call_id: Box<str>,
    /// The last `CSeq` number.
    pub sequence: u32,
}

/// A call whose next gateway has sent its INVITE.
pub struct PassedCall {
    /// Its participant and `Call-ID` there.
    pub placed: PlacedCall,
    id: CallId,
    node: NodeId,
    nodes: Arc<Nodes>,
    answer: BoxFuture<'static, Result<(), PlaceError>>,
}

impl PassedCall {
    /// Waits for the answer. Dropping the future tells the gateway that the requester is gone.
    ///
    /// # Errors
    /// [`CallFailed`], also if the connection to that gateway is lost.
    pub async fn answer(self) -> Result<(), CallFailed> {
        self.answer.await.map_err(|error| match error {
            PlaceError::Failed(failed) => failed,
            PlaceError::Unplaced(_) | PlaceError::Unknown { .. } => {
                CallFailed::without_status(ReasonCode::NodeLost)
            }
        })
    }

    /// Ends the call at its next gateway, because it has ended here meanwhile.
    pub async fn cancel(self) {
        let end = Settlement::End(ReasonCode::Cancelled, EndCause::default());
        settle_at(&self.nodes, self.node, &self.id, end).await;
    }
}

/// The next gateways of the calls that this one has passed on, to which their settlements must follow.
pub(crate) struct PassedCalls(Mutex<RecentMap<CallId, NodeId>>);

impl Default for PassedCalls {
    fn default() -> Self {
        Self(Mutex::new(RecentMap::new(MAX_PASSED_CALLS)))
    }
}

impl PassedCalls {
    pub(crate) fn gateway_of(&self, call: &CallId) -> Option<NodeId> {
        lock(&self.0).get(call).copied()
    }

    pub(crate) fn forget(&self, call: &CallId) {
        lock(&self.0).remove(call);
    }
}

impl TrunkChooser {
    /// Has the gateway `node` go on with a call. `None` if it has not taken the call and another one might, which `refusals`
    /// then shows. The future must not be dropped, because the callee might ring for nobody.
    ///
    /// # Errors
    /// The refusal of the call's trunk; or [`ReasonCode::NodeLost`] if an INVITE may have been sent.
    pub async fn pass_on(
        &self,
        node: NodeId,
        mut request: OutboundRequest,
        earlier: EarlierAttempts,
        refusals: &mut Refusals,
    ) -> Result<Option<PassedCall>, NotTaken> {
        tracing::debug!(call = %request.call, node, "a call is passed on to the gateway of its next trunk");
        if let Some(route) = &mut request.dial.route {
            route.earlier = Some(earlier);
        }
        // A repeated request may ask this gateway for the answer, even if the first one has not.
        request.ends_with_asker &= request.wait_until_answered;
        request.wait_until_answered = true;
        let handed_over = hand_over(&self.nodes, node, &request).await;
        let unknown = |error: PlaceError| NotTaken::new(ReasonCode::NodeLost, error.to_string());
        let ringing = match handed_over.map_err(unknown)? {
            Ok(ringing) => ringing,
            Err(why) if self.note_refusal(node, &request, &why, refusals) => return Ok(None),
            Err(why) => return Err(why),
        };
        *lock(&self.passed.0).entry(request.call.clone()) = node;
        Ok(Some(PassedCall {
            placed: ringing.call,
            id: request.call,
            node,
            nodes: Arc::clone(&self.nodes),
            answer: ringing.answer,
        }))
    }
}
