//! Produces 20 ms of audio for the *legs* (participants) of one *mix* (room). `Mixer::run` chooses the cheapest `Way`
//! anew for every frame; only the last one really adds samples up. A *phone* is any leg that hears the mix, unlike the
//! track of a WebRTC participant, which is only heard.

use std::collections::HashMap;
use std::time::Instant;

use tandem_audio::{Mix, PcmFrame, ROOM_RATE};

use crate::MixId;
use crate::audience::{Audience, MIN_PHONES};
use crate::direct::{self, Ends};
use crate::input::InputFrame;
use crate::leg::{Leg, Route};

/// Mixes the audio of legs. Its buffers are shared by all mixes of a thread.
#[derive(Default)]
pub(crate) struct Mixer {
    mix: Mix,
    audiences: HashMap<MixId, Audience>,
    voices: Vec<Option<PcmFrame>>,
}

/// How the legs of a mix hear each other.
#[derive(Clone, Copy)]
enum Way {
    /// The only leg has no listener and no track.
    Solo,
    /// Two phones with the same codec get each other's payloads, which keeps their quality.
    Forward,
    /// No phone has more than one speaker, so frames are sent as they arrive.
    Direct(Ends),
    /// All legs are decoded and added up, and each phone gets the sum without its own voice.
    Mix,
}

impl Way {
    fn of(legs: &[&mut Leg], now: Instant) -> Self {
        match legs {
            [only] if !only.has_track() => Self::Solo,
            [one, other] if one.can_forward_with(other) => Self::Forward,
            _ => Ends::among(legs, now).map_or(Self::Mix, Self::Direct),
        }
    }
}

/// The rate of a mix, in hertz: that of its phones if they agree, so that none of them needs a resampler.
fn mix_rate(legs: &[&mut Leg]) -> u32 {
    let phones = legs.iter().filter(|leg| leg.hears_mix());
    let mut rates = phones.map(|leg| leg.transcoder().rate());
    let first = rates.next();
    let common = first.filter(|first| rates.all(|rate| rate == *first));
    common.unwrap_or(ROOM_RATE)
}

impl Mixer {
    /// Processes a leg without partners: it hears its own echo or silence.
    pub(crate) fn solo(&mut self, leg: &mut Leg, now: Instant) {
        if let Route::Relayed(_) = leg.route() {
            leg.relay_signal(now);
            leg.relay_stream(now);
            leg.record_relayed(now);
            leg.end_frame();
            return;
        }
        if !matches!(leg.route(), Route::Alone) && leg.transcoder().is_recorded() {
            let input = leg.next_frame(now);
            return self.room(&mut [leg], &[input], now);
        }
        if matches!(leg.route(), Route::Echo) && !leg.transcoder().is_prompting() {
            return leg.echo(now);
        }
        // The frame has no listener, but taking it drains the jitter buffer and detects DTMF tones.
        let input = leg.next_frame(now);
        leg.transcoder_mut().decode_for_recording(&input);
        if !leg.transcoder().is_prompting() {
            leg.send_frame(None);
        }
    }

    /// Processes 20 ms of the legs of a mix, in the cheapest way that suits them.
    pub(crate) fn run(&mut self, legs: &mut [&mut Leg], now: Instant) {
        let way = Way::of(legs, now);
        if let Way::Direct(ends) = way {
            return direct::run(legs, ends, mix_rate(legs), now);
        }
        let is_refilling = direct::wind_down(legs, now);
        if is_refilling {
            return;
        }
        match (way, legs) {
            (Way::Solo, [only]) => self.solo(only, now),
            (Way::Forward, [one, other]) => {
                one.forward_to(other, now);
                other.forward_to(one, now);
            }
            (_, legs) => {
                let inputs: Vec<_> = legs
                    .iter_mut()
                    .map(|leg| leg.attribute(|leg| leg.next_frame(now)))
                    .collect();
                self.room(legs, &inputs, now);
            }
        }
    }

    /// Sends each leg the audio of all others, and its own if it hears its echo.
    pub(crate) fn room(&mut self, legs: &mut [&mut Leg], inputs: &[InputFrame], now: Instant) {
        let rate = mix_rate(legs);
        self.mix.begin(rate);
        self.voices.clear();
        for (leg, input) in legs.iter_mut().zip(inputs) {
            let voice = leg.attribute(|leg| leg.decode_voice(input, rate, now));
            if let Some(voice) = &voice {
                self.mix.add(voice);
            }
            self.voices.push(voice);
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
        let is_prompting = listener.transcoder().is_prompting();
        if is_prompting && !listener.awaits_sound() {
            return;
        }
        self.mix.begin(self.mix.rate());
        for (other, voice) in legs.iter().zip(&self.voices) {
            if let Some(voice) = voice
                && other.id() != listener.id()
                && !unheard.contains(&other.id())
            {
                self.mix.add(voice);
            }
        }
        let listener = &mut legs[index];
        if is_prompting {
            return listener.note_unsent_audio(&self.mix.minus(None));
        }
        if self.mix.voices() == 0 || listener.is_deaf() {
            return listener.send_frame(None);
        }
        listener.send_audio(self.mix.minus(None));
    }

    /// Frees the common encoders of a mix.
    pub(crate) fn forget(&mut self, mix: MixId) {
        self.audiences.remove(&mix);
    }

    fn send_mix(&mut self, legs: &mut [&mut Leg]) {
        let mut audience = &mut Audience::default();
        if legs.len() >= MIN_PHONES
            && let Some(mix) = legs[0].route().mix()
        {
            audience = self.audiences.entry(mix).or_default();
            for (leg, own) in legs.iter_mut().zip(&self.voices) {
                if leg.hears_mix() && leg.unheard().is_none() && !leg.is_stream() {
                    audience.add(leg.transcoder_mut(), own.as_deref());
                }
            }
            audience.encode(&self.mix);
        }
        for (leg, own) in legs.iter_mut().zip(&self.voices) {
            if !leg.hears_mix() || leg.unheard().is_some() {
                continue;
            }
            // The peer hears the prompt instead of the room.
            if leg.transcoder().is_prompting() {
                if leg.awaits_sound() {
                    leg.note_unsent_audio(&self.mix.minus(own.as_deref()));
                }
                continue;
            }
            // In the echo room, the peer's own voice stays in its mix.
            let own = own
                .as_deref()
                .filter(|_| !matches!(leg.route(), Route::Echo));
            let others = self.mix.voices() - usize::from(own.is_some());
            if others == 0 || leg.is_deaf() {
                leg.send_frame(None);
                continue;
            }
            leg.attribute(|leg| match audience.payload_for(leg.transcoder_mut()) {
                Some(payload) => leg.send_frame(Some(&payload)),
                None => leg.send_audio(self.mix.minus(own)),
            });
        }
    }
}
