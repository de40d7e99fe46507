//! Finds out whether an agent that seems silent is placing a transfer.
//!
//! The call for a warm transfer may be on any node, so the rooms in the caller's regions are asked. That only happens shortly
//! before an agent would be reported, and so costs a healthy call nothing.

use std::time::Duration;

use tandem_model::CallId;

use super::node::LocalNode;
use crate::callbacks::PendingCallback;
use crate::command::CallCommand;
use crate::slot::Slot;

/// The longest delay of a silent agent's notice. Without an answer by then, no transfer is assumed.
const CHECK_TIMEOUT: Duration = Duration::from_secs(3);

/// Begins a check. [`CallCommand::SilenceChecked`] follows, unless the result is dropped.
pub(super) fn begin(call: &CallId, slot: Slot, node: LocalNode<'_>) -> PendingCallback {
    let record = node.services.plane.calls().get(call);
    let caller = record
        .and_then(|record| Some((record.room?, record.times.started, record.details.residency)));
    let cluster = node.cluster.clone();
    let command_sender = node.command_sender.clone();
    node.services
        .callbacks
        .spawn("check of a silent agent", async move {
            let is_transferring = match caller {
                Some((room, since, residency)) => {
                    let check = cluster.is_placing_transfer(room, since, &residency);
                    tokio::time::timeout(CHECK_TIMEOUT, check)
                        .await
                        .unwrap_or(false)
                }
                None => false,
            };
            CallCommand::SilenceChecked { is_transferring }.post(slot, &command_sender);
        })
}
