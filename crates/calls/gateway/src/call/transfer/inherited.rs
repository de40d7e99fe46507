//! Brings the transfers of a call to their end after a failover.
//!
//! The outcome of our REFER comes in the dialog, and so reaches this gateway. The target of the peer's REFER would report to
//! the former process, so it is watched in the room. The phones of an account have stopped ringing with that process.

use std::time::Duration;

use tandem_call_log::{CallLog, CallState};
use tandem_model::{CallId, CallStatus, ReasonCode, RoomName, attribute};
use tandem_rooms::{Cluster, ParticipantInfo, ParticipantKind};
use tokio::time::{Instant, sleep};

use crate::call::{CallContext, LiveCall};
use crate::command::ReferOutcome;

const WATCH_INTERVAL: Duration = Duration::from_millis(500);
/// How long the room may lack the target. One that has answered may be taken over itself, or follow the room to another node.
const ABSENCE_TIMEOUT: Duration = Duration::from_secs(5);

/// Goes on with the transfers of a call whose peer has accepted this gateway. [`LiveCall::drive`] must be running.
pub(in crate::call) fn resume(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    call.parts.transfer.resume(cx.now);
    if call.referral.is_pending() {
        watch_target(call, cx);
    } else if !call.parts.transfer.is_active() {
        cx.services.fail_open_transfers(&call.id);
    }
    if let Some(step) = call.referral.unfinished_step() {
        let input = super::carry_out_referral_step(call, step, cx);
        call.handle_inputs(input, cx.now);
    }
}

fn watch_target(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    let Some(room) = cx.services.room_of(&call.id) else {
        return;
    };
    let node = cx.node();
    let referrer = cx.transfers.add(call.profile(), room.clone(), None, node);
    let watch = TargetWatch {
        referrer: call.id.clone(),
        room,
        cluster: cx.cluster.clone(),
        calls: cx.services.plane.calls().clone(),
    };
    let sender = cx.command_sender.clone();
    cx.services
        .ringer
        .spawn_for_call(async move { watch.outcome().await.post(referrer, &sender) });
}

struct TargetWatch {
    referrer: CallId,
    room: RoomName,
    cluster: Cluster,
    calls: CallLog,
}

impl TargetWatch {
    /// The ringing timeout of the target bounds the wait.
    async fn outcome(self) -> ReferOutcome {
        let mut last_seen = Instant::now();
        while last_seen.elapsed() < ABSENCE_TIMEOUT {
            let listed = self.cluster.list_participants(&self.room).await;
            for target in listed.iter().flatten().filter(|one| self.is_target(one)) {
                if CallStatus::of(&target.attributes).is_some_and(CallStatus::is_answered) {
                    return ReferOutcome::ANSWERED;
                }
                last_seen = Instant::now();
            }
            sleep(WATCH_INTERVAL).await;
        }
        ReferOutcome::failed(503, ReasonCode::NodeLost)
    }

    /// A room keeps the participants of a failed gateway for a while, also those whose calls this one has cancelled.
    fn is_target(&self, participant: &ParticipantInfo) -> bool {
        let attribute = |name: &str| participant.attributes.get(name).map(|value| &**value);
        let has_ended = || {
            attribute(attribute::CALL_ID)
                .and_then(|id| self.calls.get(&CallId::try_new(id).ok()?))
                .is_some_and(|record| record.state == CallState::Ended)
        };
        // Clients may set their own attributes.
        participant.kind == ParticipantKind::Sip
            && attribute(attribute::REFERRER_CALL_ID) == Some(self.referrer.as_str())
            && !has_ended()
    }
}
