//! Tells the operator what the result of a move means, and what to do about it.

use tandem_api_base::{ApiError, Code};
use tandem_failover_io::{AudioOutcome, MoveAttempt, MoveObstacle, OfferOutcome};
use tandem_model::ReasonCode;
use tandem_wire::admin::MoveCallResponse;

const SEE_STATUS: &str = "`tandem cluster status` shows the gateways and their states";

/// The result for a peer that has accepted the re-INVITE of the gateway `to`.
pub(super) fn moved(audio: AudioOutcome, to: u64) -> MoveCallResponse {
    let accepted = |audio: &str, summary: String, remedy: &str| MoveCallResponse {
        signalling: "accepted".to_owned(),
        audio: audio.to_owned(),
        summary,
        remedy: remedy.to_owned(),
        ..MoveCallResponse::default()
    };
    match audio {
        AudioOutcome::Arrived { further_offers: 0 } => MoveCallResponse {
            followed: true,
            ..accepted(
                "arrived",
                format!(
                    "The peer followed the call to node {to} with its signalling and its audio."
                ),
                "",
            )
        },
        AudioOutcome::Arrived { further_offers } => MoveCallResponse {
            followed: true,
            further_offers,
            ..accepted(
                "arrived",
                format!(
                    "The peer followed the call to node {to}, but its audio came only after a further offer from a new port, so there was a gap of seconds."
                ),
                "To avoid the gap, ask the carrier to follow the media address of a re-INVITE at once.",
            )
        },
        AudioOutcome::Missing => accepted(
            "missing",
            format!(
                "The peer accepted the re-INVITE, but its audio did not reach node {to}. Its calls will not survive a failure or an upgrade of their gateway."
            ),
            ReasonCode::AudioNotMoved.remedy(),
        ),
        AudioOutcome::NotExpected => accepted(
            "not-expected",
            format!(
                "The call moved to node {to}, but it is on hold or its peer was silent at times before, so this test says nothing about audio."
            ),
            "Move a call that is not on hold, and whose peer has sent audio without a pause, such as music.",
        ),
        AudioOutcome::CallEnded(reason) => accepted(
            "call-ended",
            format!(
                "The call moved to node {to}, but ended ({}) before its audio could be checked.",
                reason.map_or("unknown reason", ReasonCode::code)
            ),
            "`tandem call trace` shows whether the move ended the call. If it did not, try another call.",
        ),
        AudioOutcome::Unknown => accepted(
            "unknown",
            format!(
                "The call moved to node {to}, which did not report whether the audio followed."
            ),
            "`tandem call show` shows where the call is now, and how it ended if it is over.",
        ),
    }
}

/// The result for a call that the gateway `from` has kept.
pub(super) fn not_moved(attempt: MoveAttempt, from: u64) -> MoveCallResponse {
    let to = attempt.node;
    let kept = |signalling: &str, cause: String, remedy: &str| MoveCallResponse {
        signalling: signalling.to_owned(),
        summary: format!("{cause} The call stays at node {from}."),
        remedy: remedy.to_owned(),
        ..MoveCallResponse::default()
    };
    match attempt.outcome {
        OfferOutcome::Refused => kept(
            "refused",
            format!("The peer refused the re-INVITE of node {to}."),
            "Ask the carrier to accept re-INVITEs from the addresses of all your gateways. Until then, its calls end when their gateway fails.",
        ),
        OfferOutcome::Busy => kept(
            "busy",
            format!("The peer asked node {to} to send its re-INVITE later."),
            "Try again in a few seconds.",
        ),
        OfferOutcome::Unreachable => kept(
            "no-response",
            format!("The re-INVITE of node {to} did not reach the peer, or got no response."),
            "Check that the carrier and the firewalls let SIP from that node pass. Over TLS, set tls_name of the inbound trunk to the name in the carrier's certificate. A phone behind NAT can only be reached from its own gateway.",
        ),
        OfferOutcome::Unknown | OfferOutcome::Declined | OfferOutcome::Moved => MoveCallResponse {
            signalling: "unknown".to_owned(),
            summary: format!("Node {to} did not report the peer's response, so the call may be at either node."),
            remedy: "`tandem call show` shows where the call is, and `tandem cluster status` whether both nodes run.".to_owned(),
            ..MoveCallResponse::default()
        },
    }
}

/// The error for a call at the gateway `from` that was to move to `target`, or to any other gateway.
pub(super) fn obstacle(obstacle: MoveObstacle, from: u64, target: Option<u64>) -> ApiError {
    let candidates = target.map_or_else(
        || "every other gateway".to_owned(),
        |node| format!("node {node}"),
    );
    match obstacle {
        MoveObstacle::FailoverDisabled => cannot_move(
            "failover-disabled",
            &format!("its gateway, node {from}, takes no part in failover"),
            "set failover.enabled = true on every gateway",
        ),
        MoveObstacle::Stopping => cannot_move(
            "stopping",
            &format!("node {from} is stopping, and hands its calls over by itself"),
            "try a call at another gateway",
        ),
        MoveObstacle::Overloaded => cannot_move(
            "overloaded",
            &format!("node {from} is too busy"),
            "try again in a few seconds, and move fewer calls at once",
        ),
        MoveObstacle::CallGone => cannot_move(
            "call-gone",
            "it has ended, or has just left its gateway",
            "choose a call from `tandem call list --state active`",
        ),
        MoveObstacle::Unanswered => cannot_move(
            "unanswered",
            "it still rings, or its answer is not confirmed yet",
            "try again when the call is answered",
        ),
        MoveObstacle::Busy => cannot_move(
            "call-busy",
            "it is in the middle of a PIN, a transfer, a re-INVITE or another move",
            "try again in a few seconds",
        ),
        MoveObstacle::Bound => cannot_move(
            "websocket",
            "its phone is connected by WebSocket, which only the phone can open",
            "try a call over UDP, TCP or TLS",
        ),
        MoveObstacle::NoGateway => match target {
            Some(node) => cannot_move(
                "no-gateway",
                &format!("to_node_id is {node}, which is not a gateway of this cluster"),
                SEE_STATUS,
            ),
            None => cannot_move(
                "no-gateway",
                &format!("node {from} is the only gateway"),
                "add a second gateway to the cluster",
            ),
        },
        MoveObstacle::OutsideRegions => cannot_move(
            "outside-regions",
            &format!("{candidates} is outside the regions that the call never leaves"),
            "choose or add a gateway in the regions of its trunk, rule or country route",
        ),
        MoveObstacle::NoVacancy => cannot_move(
            "no-vacancy",
            &format!("{candidates} is full, drained, unreachable, or without failover.enabled"),
            SEE_STATUS,
        ),
        MoveObstacle::Declined => cannot_move(
            "declined",
            &format!("{candidates} has declined it"),
            "check that the gateways listen on the call's transport and IP family, and have free RTP ports",
        ),
    }
}

pub(super) fn same_gateway(node: u64) -> ApiError {
    cannot_move(
        "same-gateway",
        &format!("to_node_id is {node}, which has the call already"),
        "name another gateway, or none",
    )
}

/// Converts the error of a request to the call's gateway.
pub(super) fn forwarding_error(error: ApiError, gateway: u64) -> ApiError {
    if !error.meta.contains_key("applied") {
        return error;
    }
    // An undecided error would make this node repeat the request, and so move the call twice.
    let text = format!(
        "the call's gateway, node {gateway}, did not report a result: {}",
        error.message
    );
    ApiError::new(error.code, text).with("remedy", "`tandem call show` shows where the call is")
}

fn cannot_move(reason: &'static str, cause: &str, remedy: &'static str) -> ApiError {
    let text = format!("the call cannot move: {cause}");
    ApiError::new(Code::FailedPrecondition, text)
        .with("reason", reason)
        .with("remedy", remedy)
}
