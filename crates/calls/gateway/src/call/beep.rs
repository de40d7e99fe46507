//! Reports the beep of an answering machine, after which an agent can leave its message.

use std::time::Duration;

use tandem_call_log::CallEvent;
use tandem_model::{CallId, attribute};

use super::Side;
use super::details::since_answer;
use super::media::CallMedia;
use super::options::CallProfile;
use super::room::RoomParticipant;
use crate::services::Services;

/// The time after the answer in which a beep counts. A greeting with the carrier's instructions may take a minute.
const WINDOW: Duration = Duration::from_secs(90);

/// Lets the media leg of an answered call listen for the rest of `WINDOW`, unless the call's record has a beep already,
/// as it may after a take-over. By default, only outbound calls over a trunk listen.
pub(super) fn listen(call: CallProfile<'_>, media: &CallMedia, services: &Services) {
    let is_over_trunk = matches!(call.side, Side::Outbound(_)) && call.info.account.is_none();
    if !call.media_options().beep_detection.unwrap_or(is_over_trunk) {
        return;
    }
    let age = services
        .plane
        .calls()
        .read_live(call.id, |record| {
            since_answer(record, tandem_telemetry::now()).filter(|_| record.details.beep.is_none())
        })
        .flatten();
    if let Some(rest) = age.and_then(|age| WINDOW.checked_sub(age)) {
        media.with_leg(services, |media, leg| media.await_beep(leg, rest));
    }
}

/// Shows a beep as an attribute, in the record and by webhook.
pub(super) fn report(call: &CallId, participant: &mut RoomParticipant, services: &Services) {
    tracing::debug!(%call, "an answering machine has beeped");
    participant.set_attributes(&[(attribute::BEEP, "true")], services);
    let calls = services.plane.calls();
    calls.update(call, |record| {
        record.details.beep = since_answer(record, tandem_telemetry::now());
    });
    calls.tell(call, CallEvent::Beep);
}
