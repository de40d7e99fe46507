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
/// How long the room's node may fail to answer. By then the calls of that room have found another node, or have ended.
const UNREACHABLE_TIMEOUT: Duration = Duration::from_secs(30);

impl LiveCall {
    /// Goes on with the transfers of a call whose peer has accepted this gateway. [`LiveCall::drive`] must be running.
    pub(in crate::call) fn resume_transfers(&mut self, cx: &mut CallContext<'_>) {
        self.parts.transfer.resume(cx.now);
        if self.referral.is_pending() {
            watch_target(self, cx);
        } else if !self.parts.transfer.is_active() {
            cx.services.fail_open_transfers(&self.id);
        }
        if let Some(step) = self.referral.unfinished_step() {
            let input = super::carry_out_referral_step(self, step, cx);
            self.handle_inputs(input, cx.now);
        }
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
        let mut absent_since = None;
        while last_seen.elapsed() < UNREACHABLE_TIMEOUT
            && absent_since.is_none_or(|since: Instant| since.elapsed() < ABSENCE_TIMEOUT)
        {
            let listed = self.cluster.list_participants(&self.room).await;
            // A node that does not answer says nothing about the target.
            absent_since = listed
                .is_ok()
                .then(|| absent_since.unwrap_or_else(Instant::now));
            for target in listed.iter().flatten().filter(|one| self.is_target(one)) {
                if CallStatus::of(&target.attributes).is_some_and(CallStatus::is_answered) {
                    return ReferOutcome::ANSWERED;
                }
                last_seen = Instant::now();
                absent_since = None;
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
