use std::collections::HashMap;
use std::time::Instant;

use tandem_audio::{Mix, ROOM_FRAME};

use crate::MixId;
use crate::audience::{Audience, MIN_PHONES};
use crate::input::InputFrame;
use crate::leg::{Leg, Place};

/// Mixes the audio of legs. Its buffers are shared by all mixes of a thread.
#[derive(Default)]
pub(crate) struct Mixer {
    mix: Mix,
    audiences: HashMap<MixId, Audience>,
    voices: Vec<Option<[i16; ROOM_FRAME]>>,
}

impl Mixer {
    /// Processes a leg without partners: it hears its own echo or silence.
    pub(crate) fn solo(&mut self, leg: &mut Leg, now: Instant) {
        if leg.place() == Place::Relayed {
            leg.relay_signal(now);
            leg.end_frame();
            return;
        }
        if leg.place() != Place::Alone && leg.transcoder().is_recorded() {
            let input = leg.next_frame(now);
            return self.room(&mut [leg], &[input], now);
        }
        if leg.place() == Place::Echo && !leg.transcoder().is_prompting() {
            return leg.echo(now);
        }
        // The frame has no listener, but taking it drains the jitter buffer and detects DTMF tones.
        leg.next_frame(now);
        if !leg.transcoder().is_prompting() {
            leg.send_frame(None);
        }
    }

    /// Connects two legs.
    ///
    /// Payloads of the same codec are forwarded without decoding, which keeps their quality.
    pub(crate) fn pair(&mut self, legs: [&mut Leg; 2], now: Instant) {
        let [one, other] = legs;
        if !one.can_forward_with(other) {
            let inputs = [one.next_frame(now), other.next_frame(now)];
            return self.room(&mut [one, other], &inputs, now);
        }
        one.forward_to(other, now);
        other.forward_to(one, now);
    }

    /// Sends each leg the audio of all others, and its own if it hears its echo.
    pub(crate) fn room(&mut self, legs: &mut [&mut Leg], inputs: &[InputFrame], now: Instant) {
        self.mix.clear();
        self.voices.clear();
        for (leg, input) in legs.iter_mut().zip(inputs) {
            let mut voice = [0; ROOM_FRAME];
            let speaks = leg.decode_voice(input, &mut voice, now);
            if speaks {
                self.mix.add(&voice);
            }
            self.voices.push(speaks.then_some(voice));
        }
        self.send_mix(legs);
        // These come last, because each of them overwrites the common mix.
        for index in 0..legs.len() {
            self.send_own_mix(legs, index);
        }
    }

    /// Mixes anew for a peer that does not hear all other legs.
    fn send_own_mix(&mut self, legs: &mut [&mut Leg], index: usize) {
        let listener = &legs[index];
        let Some(unheard) = listener.unheard() else {
            return;
        };
        if listener.transcoder().is_prompting() {
            return;
        }
        self.mix.clear();
        for (other, voice) in legs.iter().zip(&self.voices) {
            if let Some(voice) = voice
                && other.id() != listener.id()
                && !unheard.contains(&other.id())
            {
                self.mix.add(voice);
            }
        }
        let listener = &mut legs[index];
        if self.mix.voices() == 0 || listener.is_deaf() {
            return listener.send_frame(None);
        }
        let mut hears = [0; ROOM_FRAME];
        self.mix.minus(None, &mut hears);
        let payload = listener.transcoder_mut().encode_for_peer(&hears);
        listener.send_frame(Some(&payload));
    }

    /// Frees the common encoders of a mix.
    pub(crate) fn forget(&mut self, mix: MixId) {
        self.audiences.remove(&mix);
    }

    fn send_mix(&mut self, legs: &mut [&mut Leg]) {
        let mut audience = &mut Audience::default();
        if legs.len() >= MIN_PHONES
            && let Place::Mix(mix) = legs[0].place()
        {
            audience = self.audiences.entry(mix).or_default();
            for (leg, own) in legs.iter_mut().zip(&self.voices) {
                if leg.hears_mix() && leg.unheard().is_none() {
                    audience.add(leg.transcoder_mut(), own.as_ref());
                }
            }
            audience.encode(&self.mix);
        }
        for (leg, own) in legs.iter_mut().zip(&self.voices) {
            // The peer hears the prompt instead of the room.
            if leg.transcoder().is_prompting() || !leg.hears_mix() || leg.unheard().is_some() {
                continue;
            }
            // In the echo room, the peer's own voice stays in its mix.
            let own = own.as_ref().filter(|_| leg.place() != Place::Echo);
            let others = self.mix.voices() - usize::from(own.is_some());
            if others == 0 || leg.is_deaf() {
                leg.send_frame(None);
                continue;
            }
            let payload = audience
                .payload_for(leg.transcoder_mut())
                .unwrap_or_else(|| {
                    let mut hears = [0; ROOM_FRAME];
                    self.mix.minus(own, &mut hears);
                    leg.transcoder_mut().encode_for_peer(&hears)
                });
            leg.send_frame(Some(&payload));
        }
    }
}
