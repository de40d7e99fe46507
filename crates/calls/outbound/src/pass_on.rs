//! Passes a call on to the gateway from which its next trunk must be called, or which repeats its unanswered INVITE.
//!
//! The first gateway becomes the requester of the next one. So its own requester, of whichever release, goes on with one
//! stream and one node, and learns nothing of the change.

use std::sync::Arc;

use futures::future::BoxFuture;
use tandem_consensus::NodeId;
use tandem_membership::nodes::Nodes;
use tandem_model::{CallId, EndCause, ReasonCode};

use crate::hand_over::{hand_over, settle_at};
use crate::{
    CallFailed, EarlierAttempts, NotTaken, OutboundRequest, PlaceError, PlacedCall, Refusals,
    Settlement, TrunkChooser,
};

/// A call whose next gateway has sent its INVITE.
pub struct PassedCall {
    /// Its participant and `Call-ID` there.
    pub placed: PlacedCall,
    /// See [`EarlierInvite::is_repeated`](crate::EarlierInvite::is_repeated).
    pub is_repeated: bool,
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
    pub async fn end(&mut self, reason: ReasonCode) {
        let end = Settlement::End(reason, EndCause::default());
        settle_at(&self.nodes, self.node, &self.id, end).await;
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
        tracing::debug!(call = %request.call, node, "a call is passed on to another gateway");
        request.earlier = Some(Box::new(earlier));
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
        self.passed.note(&request.call, node);
        Ok(Some(PassedCall {
            placed: ringing.call,
            is_repeated: request.repeats_invite(),
            id: request.call,
            node,
            nodes: Arc::clone(&self.nodes),
            answer: ringing.answer,
        }))
    }
}
