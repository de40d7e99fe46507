use tandem_model::CallId;

use crate::ControlPlane;

/// The gateway's queue of commands is full, or the gateway has stopped.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the gateway is too busy to end the call")]
pub struct GatewayBusy;

impl ControlPlane {
    /// Asks this node's gateway to end a call in any state. Ignored if the call is not live here.
    ///
    /// # Errors
    /// [`GatewayBusy`]; the call then continues.
    pub fn hang_up(&self, call: &CallId) -> Result<(), GatewayBusy> {
        self.pending_calls()
            .originate()
            .map_or(Ok(()), |gateway| gateway.hang_up(call))
    }
}
