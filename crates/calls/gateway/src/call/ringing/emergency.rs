//! Reports the emergency calls of phones and PBXs.

use tandem_call_log::CallEvent;
use tandem_health::{Check, Incident};
use tandem_model::{CallId, ReasonCode};
use tandem_telemetry::instruments;

use crate::services::Services;

/// Raises the webhook and the alert. This precedes the outbound call, so that they also come if that fails.
pub(in crate::call) fn report_dialled(call: &CallId, services: &Services) {
    tracing::warn!(%call, "a phone calls an emergency number");
    instruments::emergency_call("dialled");
    services.plane.calls().tell(call, CallEvent::Emergency);
}

/// Reports that the emergency service was not reached.
pub(in crate::call) fn report_failed(call: &CallId, reason: ReasonCode) {
    let incident = Incident::new(Check::EmergencyCallFailed, "").in_project(call.project());
    incident.raise(format_args!(
        "the emergency call {call} has failed with {reason}"
    ));
    tracing::error!(%call, %reason, check = incident.name(), "an emergency call has failed");
    instruments::emergency_call("failed");
}
