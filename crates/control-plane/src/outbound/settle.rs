use std::time::Duration;

use tandem_consensus::NodeId;
use tandem_model::{CallId, ReasonCode};
use tandem_wire::internal as wire;
use tandem_wire::internal::calls_client::CallsClient;
use tokio::time::timeout;

use super::{PlacedCall, from_wire};
use crate::ControlPlane;

/// The timeout for another node's reply. A call that is connected enters its room in this time.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(5);

/// The decision on one of several calls that ring for one answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Settlement {
    /// The call was answered first, and enters the room.
    Connect,
    /// The call ends, whether it is answered or not.
    End(ReasonCode),
}

impl ControlPlane {
    /// Settles a call at its gateway. Returns the call if it is now answered and in its room.
    pub(super) async fn settle(
        &self,
        node: NodeId,
        call: &CallId,
        settlement: Settlement,
    ) -> Option<PlacedCall> {
        if node == self.node_id() {
            return self
                .pending_calls()
                .originate()?
                .settle(call, settlement)
                .await;
        }
        let request = self.to_node(wire::SettleRequest {
            call_id: call.to_string(),
            end_reason: match settlement {
                Settlement::Connect => String::new(),
                Settlement::End(reason) => reason.code().to_owned(),
            },
        });
        let mut client = CallsClient::new(self.channel_to(node)?);
        let reply = timeout(SETTLE_TIMEOUT, client.settle(request)).await;
        from_wire::placed(reply.ok()?.ok()?.into_inner().placed?)
    }
}
