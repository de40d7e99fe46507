//! Settings of the webhooks in LiveKit's form.

use tandem_model::WebhookUrl;

/// The receivers of webhooks in LiveKit's form. By default there are none.
#[derive(Clone, Default, Debug)]
pub struct LiveKitWebhooks {
    /// Each URL receives all selected events.
    pub urls: Vec<WebhookUrl>,
    /// The API key whose secret signs the requests; `None` for the default of [`tandem_signing::SigningKeys`].
    pub api_key: Option<String>,
    /// The selected names of [`Self::EVENTS`].
    pub events: Vec<&'static str>,
}

impl LiveKitWebhooks {
    /// The names of all events.
    pub const EVENTS: &[&str] = &[
        "room_started",
        "room_finished",
        "participant_joined",
        "participant_left",
        "participant_connection_aborted",
        "track_published",
        "track_unpublished",
        "egress_started",
        "egress_updated",
        "egress_ended",
        "agent_job_pending",
        "agent_job_started",
        "agent_job_ended",
        "new_destination",
        "call_started",
        "call_ringing",
        "call_answered",
        "call_dtmf",
        "call_beep",
        "call_answered_by",
        "call_agent_silent",
        "call_held",
        "call_unheld",
        "call_emergency",
        "call_transferred",
        "call_transfer_failed",
        "call_ended",
        "source_locked_out",
        "guard_ended",
    ];
}
