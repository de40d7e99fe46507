//! The *direct path*: audio that is sent as it arrives, without the delay of a jitter buffer. A room can use it while
//! nothing has to be mixed, because no phone hears more than one speaker. A *leg* is the audio of one participant, and
//! a *mix* is the legs of a room. A *phone* is any leg that hears the mix; a *track* comes from a WebRTC client, and is
//! only heard.
//!
//! Each frame is decoded and encoded as in a mix, with the same state. So a change between the direct path and mixing
//! moves the time at which packets leave, and leaves their audio continuous.

#[cfg(test)]
mod tests;

use std::time::Instant;

use crate::leg::Leg;

/// The two legs that hear each other, as indexes into the legs of their mix.
#[derive(Clone, Copy)]
pub(crate) struct Ends {
    phone: usize,
    /// A track or a second phone; `None` if the first hears only silence.
    other: Option<usize>,
}

impl Ends {
    /// `None` if the legs need the mixer.
    pub(crate) fn among(legs: &[&mut Leg], now: Instant) -> Option<Self> {
        let phone = legs.iter().position(|leg| leg.hears_mix())?;
        // A lone track counts even while it is idle, so that its next packet need not wait.
        let takes_part = |leg: &Leg| legs.len() == 2 || leg.hears_mix() || leg.is_speaker(now);
        let mut others = (0..legs.len()).filter(|at| *at != phone && takes_part(legs[*at]));
        let other = others.next();
        // A tone for the room, such as ringback, plays in the gaps of its leg's audio. Only a jitter buffer can find
        // those.
        let has_signal = || legs.iter().any(|leg| leg.transcoder().signals_room());
        (others.next().is_none() && !has_signal()).then_some(Self { phone, other })
    }
}

/// Processes 20 ms: sends the frames that have become overdue, and silence in pauses.
pub(crate) fn run(legs: &mut [&mut Leg], ends: Ends, rate: u32, now: Instant) {
    for (at, leg) in legs.iter_mut().enumerate() {
        if at != ends.phone && Some(at) != ends.other {
            leg.end_direct();
        }
    }
    let Some(other) = ends.other else {
        let phone = &mut legs[ends.phone];
        phone.tick_direct(None, rate, now);
        return phone.fill_with_silence();
    };
    let Ok([phone, other]) = legs.get_disjoint_mut([ends.phone, other]) else {
        return;
    };
    other.tick_direct(Some(phone), rate, now);
    let listener = other.hears_mix().then_some(&mut **other);
    phone.tick_direct(listener, rate, now);
}

/// Ends the direct paths of a mix that can no longer use them. Returns `true` if a speaker's jitter buffer is still
/// filling: these 20 ms have then been handled, and must not be mixed.
///
/// A speaker's jitter buffer is empty at first. Mixing before it has filled would leave a hole in the middle of a word.
pub(crate) fn wind_down(legs: &mut [&mut Leg], now: Instant) -> bool {
    let mut is_refilling = false;
    for leg in legs.iter_mut() {
        is_refilling |= leg.refill_after_direct(now);
    }
    for leg in legs {
        if is_refilling {
            leg.wait_for_refill();
        } else {
            leg.end_direct();
        }
    }
    is_refilling
}
