//! Finds out whether the audio of a call has followed it to its new gateway.

use std::time::Duration;

use tandem_consensus::NodeId;
use tandem_failover::MovedAudio;
use tandem_model::{CallId, ReasonCode};
use tandem_wire::internal as wire;
use tandem_wire::internal::successor_client::SuccessorClient;
use tokio::time::{sleep, timeout};
use tonic::Status;

use super::HandOver;
use crate::Replication;

/// Longer than a gateway waits for audio, with all of its further offers.
const VERDICT_TIMEOUT: Duration = Duration::from_secs(30);
/// The pause between two questions to the new gateway.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// How long the new gateway may take to answer one question.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

/// The report of a call's new gateway on the peer's audio.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AudioOutcome {
    /// It has arrived.
    Arrived {
        /// The offers from new ports that followed the first re-INVITE.
        further_offers: u32,
    },
    /// The call is on hold, or its peer was silent before the move.
    NotExpected,
    /// It has not arrived.
    Missing,
    /// The call has ended before there was a verdict. The reason is `None` if it belongs to a later release.
    CallEnded(Option<ReasonCode>),
    /// The gateway has given no verdict in time, or no longer knows the call.
    Unknown,
}

impl HandOver {
    /// Waits at most 30 s for the verdict of the gateway that a call has moved to.
    pub async fn await_audio(&self, call: &CallId, node: NodeId) -> AudioOutcome {
        await_audio(&self.replication, call, node).await
    }

    /// The new gateway's side of [`Self::await_audio`].
    pub(super) async fn check_audio(&self, call: &CallId) -> wire::CheckAudioReply {
        if let Some(calls) = self.calls.get()
            && let Some(audio) = calls.moved_audio(call).await
        {
            return live_reply(audio);
        }
        let plane = self.replication.plane().of_project(call.project());
        match plane.calls().get(call).map(|record| record.reason) {
            Some(Some(reason)) => ended_reply(reason),
            // The call is just ending, or its SIP thread is too busy to respond.
            Some(None) => reply(wire::AudioOutcome::Awaited),
            None => reply(wire::AudioOutcome::Unknown),
        }
    }
}

/// See [`HandOver::await_audio`].
pub(super) async fn await_audio(
    replication: &Replication,
    call: &CallId,
    node: NodeId,
) -> AudioOutcome {
    let polling = async {
        loop {
            if let Some(outcome) = verdict(ask_for_audio(replication, call, node).await) {
                return outcome;
            }
            sleep(POLL_INTERVAL).await;
        }
    };
    timeout(VERDICT_TIMEOUT, polling)
        .await
        .unwrap_or(AudioOutcome::Unknown)
}

async fn ask_for_audio(
    replication: &Replication,
    call: &CallId,
    node: NodeId,
) -> Result<wire::CheckAudioReply, Status> {
    let request = wire::CheckAudioRequest {
        call_id: call.to_string(),
    };
    let ask = |channel| async { SuccessorClient::new(channel).check_audio(request).await };
    let peers = replication.plane().peers();
    peers.call(node, REQUEST_TIMEOUT, ask).await
}

fn reply(outcome: wire::AudioOutcome) -> wire::CheckAudioReply {
    wire::CheckAudioReply {
        outcome: outcome.into(),
        ..wire::CheckAudioReply::default()
    }
}

pub(super) fn live_reply(audio: MovedAudio) -> wire::CheckAudioReply {
    match audio {
        MovedAudio::Awaited => reply(wire::AudioOutcome::Awaited),
        MovedAudio::Arrived { offers } => wire::CheckAudioReply {
            further_offers: offers.into(),
            ..reply(wire::AudioOutcome::Arrived)
        },
        MovedAudio::NotExpected => reply(wire::AudioOutcome::NotExpected),
        MovedAudio::Missing => reply(wire::AudioOutcome::Missing),
    }
}

pub(super) fn ended_reply(reason: ReasonCode) -> wire::CheckAudioReply {
    if reason == ReasonCode::AudioNotMoved {
        return reply(wire::AudioOutcome::Missing);
    }
    wire::CheckAudioReply {
        reason: reason.code().to_owned(),
        ..reply(wire::AudioOutcome::CallEnded)
    }
}

/// `None` if the gateway must be asked again.
pub(super) fn verdict(reply: Result<wire::CheckAudioReply, Status>) -> Option<AudioOutcome> {
    let reply = reply.ok()?;
    Some(match reply.outcome() {
        wire::AudioOutcome::Awaited => return None,
        wire::AudioOutcome::Arrived => AudioOutcome::Arrived {
            further_offers: reply.further_offers,
        },
        wire::AudioOutcome::NotExpected => AudioOutcome::NotExpected,
        wire::AudioOutcome::Missing => AudioOutcome::Missing,
        wire::AudioOutcome::CallEnded => {
            AudioOutcome::CallEnded(ReasonCode::of_code(&reply.reason))
        }
        wire::AudioOutcome::Unknown => AudioOutcome::Unknown,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ended_call_is_judged_by_its_reason() {
        let judged = |reason| verdict(Ok(ended_reply(reason)));
        assert_eq!(
            judged(ReasonCode::AudioNotMoved),
            Some(AudioOutcome::Missing)
        );
        assert_eq!(
            judged(ReasonCode::CallerHangup),
            Some(AudioOutcome::CallEnded(Some(ReasonCode::CallerHangup)))
        );
    }
}
