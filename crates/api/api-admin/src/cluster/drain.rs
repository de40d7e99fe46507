//! Takes a node out of service and back, without a restart. Neither needs a leader.

use tandem_api_base::context::Context;
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_base::{ApiError, Code};
use tandem_control_plane::MembershipError;
use tandem_membership::nodes::Admission;
use tandem_wire::admin as wire;

use super::{ClusterService, Outcome};

impl ClusterService {
    pub(crate) async fn drain(&self, context: &Context, request: wire::DrainRequest) -> Outcome {
        self.commands.check_operator(&context.caller)?;
        if self.is_for_other_node(request) {
            self.forward_drain(context, request, "Drain").await?;
            return Ok(self.status().into());
        }
        // A later Drain without `keep`, such as a hand-over, does not shorten a kept one.
        if request.keep {
            self.keep_drain(true).await?;
        }
        if request.hand_over {
            self.nodes.set_admission(Admission::HandingOver);
        } else {
            self.nodes.set_admission(Admission::Drained);
        }
        Ok(self.status().into())
    }

    pub(crate) async fn undrain(&self, context: &Context, request: wire::DrainRequest) -> Outcome {
        self.commands.check_operator(&context.caller)?;
        if request.hand_over {
            let text = "hand_over is true, but Undrain moves no calls: leave it out, or use Drain";
            return Err(ApiError::new(Code::InvalidArgument, text));
        }
        if request.keep {
            let text = "keep is true, but Undrain ends every drain: leave it out, or use Drain";
            return Err(ApiError::new(Code::InvalidArgument, text));
        }
        if self.is_for_other_node(request) {
            self.forward_drain(context, request, "Undrain").await?;
            return Ok(self.status().into());
        }
        self.keep_drain(false).await?;
        if self.nodes.set_admission(Admission::Open) == Admission::ShuttingDown {
            let text = "the node is shutting down: start it again when it has stopped";
            return Err(ApiError::new(Code::FailedPrecondition, text));
        }
        Ok(self.status().into())
    }

    async fn keep_drain(&self, is_kept: bool) -> Result<(), ApiError> {
        self.nodes.keep_drain(is_kept).await.map_err(|error| {
            let text = format!("the drain cannot be saved: {error}: check storage.dir");
            ApiError::not_applied(text)
        })
    }

    /// Node 0 stands for the node that has received the request.
    fn is_for_other_node(&self, request: wire::DrainRequest) -> bool {
        request.node_id != 0 && request.node_id != self.plane.node_id()
    }

    async fn forward_drain(
        &self,
        context: &Context,
        request: wire::DrainRequest,
        method: &str,
    ) -> Result<(), ApiError> {
        let node_id = request.node_id;
        // A forwarded request for another node has reached a reused address.
        if context.is_forwarded || self.plane.membership_with(node_id).is_none() {
            return Err(MembershipError::NoMember(node_id).into());
        }
        let asked = Request::protobuf(context, &request);
        let unconfirmed = |error: ApiError| {
            let text = format!(
                "node {node_id} did not confirm the request: {}",
                error.message
            );
            ApiError::new(error.code, text)
        };
        let reply = self
            .forwarder
            .to_node(node_id, (ADMIN_SERVICE, method), &asked)
            .await
            .map_err(unconfirmed)?;
        if request.keep && !reply.read::<wire::ClusterStatusResponse>()?.is_drain_kept {
            let text =
                format!("node {node_id} is drained only until its restart: upgrade it first");
            return Err(ApiError::new(Code::FailedPrecondition, text));
        }
        // The response shows the members' states, which would otherwise be those from before the change.
        self.nodes.fetch_heartbeats().await;
        Ok(())
    }
}
