//! Forwarding without mixing. A frame that is due but has not arrived is *late* on the receiving leg and *awaited* on
//! the sending leg. Waiting is only possible while both legs count the same number of such frames.

#[cfg(test)]
mod tests;

use std::time::Instant;

use crate::leg::Leg;

/// Forwards the payloads of one leg to another without mixing.
///
/// Nothing requires a packet every 20 ms, so a late frame is waited for. When it arrives, all frames that are due are
/// sent at once, in order and with the numbers and timestamps of a punctual stream. The peer's jitter buffer evens that
/// out.
pub(crate) fn forward(from: &mut Leg, to: &mut Leg, now: Instant) {
    let may_wait = from
        .late_frames()
        .is_some_and(|late| to.awaited_frames() == Some(late));
    if !may_wait {
        let input = from.next_frame(now);
        let payload = from.transcoder.forward(&input);
        to.transcoder.record_sent(payload.as_ref());
        return to.send_frame(payload.as_deref());
    }
    from.advance(now);
    while let Some(input) = from.next_due_frame(now) {
        let payload = from.transcoder.forward(&input);
        to.transcoder.record_sent(payload.as_ref());
        to.forward_frame(&input, payload.as_ref());
    }
    to.set_awaited(from.late_frames().unwrap_or(0));
}

/// Returns a leg's own payloads to it, in the same way.
pub(crate) fn echo(leg: &mut Leg, now: Instant) {
    let may_wait = !leg.transcoder.is_altered()
        && leg
            .late_frames()
            .is_some_and(|late| leg.awaited_frames() == Some(late));
    if !may_wait {
        let input = leg.next_frame(now);
        let payload = leg.transcoder.echo(&input);
        return leg.send_frame(payload.as_deref());
    }
    leg.advance(now);
    while let Some(input) = leg.next_due_frame(now) {
        let payload = leg.transcoder.echo(&input);
        leg.forward_frame(&input, payload.as_ref());
    }
    leg.set_awaited(leg.late_frames().unwrap_or(0));
}
