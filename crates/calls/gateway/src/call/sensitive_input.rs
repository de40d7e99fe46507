//! Keeps a call's voice and keys from everybody while its peer enters a secret, such as the number of a card.
//!
//! Both are stopped where they enter the gateway: the audio in the media leg, and the keys in `media_events.rs`. So no room, move
//! or later listener can undo it. The inputs are in the `CallInfo`, and a leg that is opened after a take-over follows them
//! before its first packet.

use tandem_model::attribute;
use tandem_outbound::{SensitiveInputChange, SensitiveInputError, SensitiveInputOutcome};

use super::{CallContext, LiveCall};

/// Applies the change of an API client, if it has one.
pub(super) fn change(
    call: &mut LiveCall,
    change: Option<&SensitiveInputChange>,
    cx: &mut CallContext<'_>,
) -> SensitiveInputOutcome {
    if call.closing.is_some() {
        return Err(SensitiveInputError::UnknownCall);
    }
    let Some(change) = change else {
        return Ok(call.info.sensitive_inputs.clone());
    };
    if !call.is_answered() {
        return Err(SensitiveInputError::NotAnswered);
    }
    // A frozen call goes on at another gateway, with the state that it was saved with.
    if call.failover.is_frozen() || call.failover.is_resuming() {
        return Err(SensitiveInputError::Busy);
    }
    if !call.participant.exists() {
        return Err(SensitiveInputError::UnknownCall);
    }
    call.info.sensitive_inputs.apply(change, rand::random())?;
    call.script.handle_secret();
    let is_active = call.info.sensitive_inputs.is_active();
    tracing::debug!(call = %call.id, ?change, is_active, "the sensitive inputs of a call have changed");
    call.media.with_leg(cx.services, |media, leg| {
        media.set_sensitive(leg, is_active)
    });
    if !is_active {
        call.dtmf.end_sensitive_input(cx.now);
    }
    let shown = if is_active { "true" } else { "" };
    call.participant
        .set_attributes(&[(attribute::SENSITIVE_INPUT, shown)], cx.services);
    call.drive(cx);
    Ok(call.info.sensitive_inputs.clone())
}
