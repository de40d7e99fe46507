//! Inputs and outputs of the call state machines.
//!
//! The *peer* is the SIP party at the other end of the call. A *wait policy* sets the sounds, the timeout and the
//! fallback of a caller that waits for an agent or a person. A *script* is the TwiML and the media streams of a call,
//! and a *bot* is the server of such a stream. *Branches* are outbound calls that ring together for one answer; their
//! requester *settles* them by connecting the first that is answered and ending the others.

use tandem_model::{CallStatus, ReasonCode};

/// An event of a call. Inbound calls ignore events of outbound calls, and the reverse.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Input {
    /// The participant has joined the room.
    Entered {
        /// Whether the condition of `Heard` is already met.
        heard: bool,
    },
    /// The room has an audio track or another phone. With a wait policy, an agent or a person publishes audio.
    Heard,
    /// The caller's agent has left the room.
    Unattended,
    /// The peer is alone in its room, because its agent has failed for good (`agent-failed`), or no worker takes the job
    /// (`no-agent-worker`). May be repeated.
    Abandoned(ReasonCode),
    /// The room could not be joined.
    NotEntered(ReasonCode),
    /// In place of entering the room, the gateway asks a routing callback. No 180 is sent until [`Input::Routed`], because
    /// some carriers try no other route for a call that has rung.
    Routing,
    /// The routing policy of the rule has decided, after [`Output::Enter`].
    Routed(RouteOutcome),
    /// The call has left its rule for a target, and begins again there. It stays answered if it was.
    Continued {
        /// Whether the target has a PIN.
        asks_pin: bool,
    },
    /// CANCEL came.
    Cancelled,
    /// The ACK of the 200 came.
    Acked,
    /// The ACK of the 200 never came.
    AckTimedOut,
    /// BYE came.
    Bye,
    /// The INVITE transaction is gone without a final answer.
    TransportFailed,
    /// The peer sent a DTMF digit.
    Digit(char),
    /// A prompt has been played to its end.
    PromptPlayed(PinPrompt),
    /// The answer to [`Output::CheckPin`].
    PinChecked(PinCheck),
    /// The peer sends no RTP and did not answer a liveness check.
    MediaTimedOut,
    /// The participant was removed from the room, or the gateway ends the call.
    HangupRequested(ReasonCode),
    /// A participant wants the call to end, after a short delay in which its last audio reaches the peer. An inbound
    /// call that still rings gets this status, 400 to 699.
    EndRequested(u16),
    /// The callee is being alerted.
    Ringing,
    /// A provisional response brought a usable SDP answer.
    EarlyMedia,
    /// The callee answered with usable SDP.
    Answered,
    /// The callee answered, but its SDP is unusable for this reason.
    UnusableAnswer(ReasonCode),
    /// The INVITE was rejected, or got no response.
    Refused(ReasonCode),
    /// The DTMF digits of [`Output::SendDtmf`] were sent.
    DtmfSent,
    /// The peer was transferred.
    Transferred,
    /// This outbound call was answered before the other branches.
    Connect,
    /// The outcome of [`Output::RingCallees`].
    Rung(RingOutcome),
    /// The call's script needs an answered call.
    AnswerRequested,
    /// The call's script begins or ceases to ring a second party, or to speak with the peer. The timeout of a wait does not run
    /// meanwhile.
    SuspendWait(bool),
    /// The call's bot has failed. The fallback of the wait policy is used at once; without one, the call ends.
    BotFailed(ReasonCode),
    /// The agent has fallen silent, and the wait policy asks for its fallback then. Without one, the call goes on.
    AgentSilent,
    /// The call's script ends the call.
    End {
        /// For an inbound call that still rings; 400 to 699.
        status: u16,
        /// For the `Reason` header and the record.
        reason: ReasonCode,
    },
}

/// The result of ringing the callees of an inbound call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RingOutcome {
    /// A callee has answered, and is in the room.
    Answered,
    /// No callee has answered, and the caller waits for other participants.
    FellBack,
    /// No callee has answered, and the call ends with this status.
    Failed(u16, ReasonCode),
}

/// The decision of a routing callback, or of the rule in its place.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RouteOutcome {
    /// The call enters its room.
    Enter,
    /// The caller must dial a PIN first.
    AskPin,
    /// The call ends with this status.
    Refuse(u16, ReasonCode),
}

/// The result of a PIN check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PinCheck {
    /// The PIN opens a room.
    Opens,
    /// The PIN opens no room.
    Wrong,
    /// The PIN could not be checked.
    Failed(ReasonCode),
}

/// A prompt that is played to the caller.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PinPrompt {
    /// Asks for the PIN.
    EnterPin,
    /// Says that the PIN is wrong.
    WrongPin,
    /// Says that the caller is joining the room.
    Joining,
}

/// An action for the gateway. Actions are carried out in the order in which they are returned.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Output {
    /// Send 180.
    Ring,
    /// Join the room, then pass in [`Input::Entered`] or [`Input::NotEntered`].
    Enter,
    /// Send 200 with the session description and start the media.
    Answer,
    /// Send a final response other than 2xx.
    Refuse {
        /// 400 to 699.
        status: u16,
        /// For the `Reason` header and the record.
        reason: ReasonCode,
    },
    /// Send BYE.
    Hangup(ReasonCode),
    /// Play a prompt, then pass in [`Input::PromptPlayed`].
    Play(PinPrompt),
    /// Find the dispatch rule of this PIN, then pass in [`Input::PinChecked`]. `None` if only `#` was dialled.
    CheckPin(Option<String>),
    /// Play the sounds of the wait policy in place of the room, once the call is answered.
    BeginWait,
    /// Let the caller hear the room.
    EndWait,
    /// Try the fallback of the wait policy: another agent, a number or a room. The wait goes on.
    FallBack,
    /// Withdraw the agents of the room, and then do as for [`Self::FallBack`].
    AbandonAgent,
    /// Call the phones that the rule names, then pass in [`Input::Rung`].
    RingCallees,
    /// Stop these phones. No [`Input::Rung`] follows.
    StopCallees,
    /// Report the answer or the refusal of a branch to its requester, which then settles it.
    ReportOutcome,
    /// Send INVITE, then pass in its outcome.
    Invite,
    /// Send CANCEL.
    Cancel(ReasonCode),
    /// Play early media into the room.
    StartEarly,
    /// Start the media of an answered call.
    Start,
    /// Send the requested DTMF digits, then pass in [`Input::DtmfSent`].
    SendDtmf,
    /// Set the attribute `sip.callStatus`.
    Status(CallStatus),
    /// Leave the room, close the media, write the record: the call is over.
    Release(ReasonCode),
}
