//! Takes a node out of service and back, without a restart. Neither needs a leader.

use tandem_api_base::call::{ADMIN_SERVICE, Call};
use tandem_api_base::context::Context;
use tandem_api_base::{ApiError, Code};
use tandem_control_plane::MembershipError;
use tandem_coordination::nodes::Admission;
use tandem_wire::admin as wire;

use super::{ClusterService, Outcome};

impl ClusterService {
    pub(crate) async fn drain(&self, context: &Context, request: wire::DrainRequest) -> Outcome {
        self.set_drained(context, request.node_id, true).await
    }

    pub(crate) async fn undrain(&self, context: &Context, request: wire::DrainRequest) -> Outcome {
        self.set_drained(context, request.node_id, false).await
    }

    async fn set_drained(&self, context: &Context, node: u64, is_drained: bool) -> Outcome {
        self.commands.check_operator(&context.caller)?;
        // Node 0 stands for the node that has received the request.
        if node != 0 && node != self.plane.node_id() {
            let method = if is_drained { "Drain" } else { "Undrain" };
            self.forward_drain(context, node, method).await?;
        } else if self.nodes.set_drained(is_drained) == Admission::ShuttingDown && !is_drained {
            let text = "the node is shutting down: start it again when it has stopped";
            return Err(ApiError::new(Code::FailedPrecondition, text));
        }
        Ok(self.status().into())
    }

    async fn forward_drain(
        &self,
        context: &Context,
        node_id: u64,
        method: &str,
    ) -> Result<(), ApiError> {
        let member = self.plane.status().members.remove(&node_id);
        // A forwarded request for another node has reached a reused address.
        let member = member.filter(|_| !context.is_forwarded);
        let address = member
            .ok_or(MembershipError::NoMember(node_id))?
            .member
            .address;
        let call = Call::protobuf(context, &wire::DrainRequest { node_id });
        let unconfirmed = |error: ApiError| {
            let text = format!(
                "node {node_id} did not confirm the request; check that it runs this release: {}",
                error.message
            );
            ApiError::new(error.code, text)
        };
        self.forwarder
            .to_node(&address, (ADMIN_SERVICE, method), &call)
            .await
            .map_err(unconfirmed)?;
        // The response shows the members' states, which would otherwise be those from before the change.
        self.nodes.fetch_heartbeats().await;
        Ok(())
    }
}
