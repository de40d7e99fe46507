//! Sends DTMF keys to the peer, as telephone events (RFC 4733) or as tones.

use tandem_rtp_proto::{DialString, DtmfSender, DtmfTick};

use super::{Leg, Peer};

/// The keys that wait to be sent. Created with the first key, because most calls have none.
#[derive(Default)]
pub(super) struct Dialler {
    keys: DtmfSender,
    /// A key replaces the audio of the current 20 ms.
    is_sounding: bool,
}

impl Dialler {
    /// Advances by 20 ms, unless the keys must wait. With `mutes_for_events`, every event replaces the audio.
    fn tick(&mut self, may_play: bool, mutes_for_events: bool) -> Option<DtmfTick> {
        let tick = may_play.then(|| self.keys.tick()).flatten();
        self.is_sounding =
            tick.is_some_and(|tick| tick.is_sounding || (tick.event.is_some() && mutes_for_events));
        if tick.is_some_and(|tick| tick.is_last) {
            self.keys = DtmfSender::default();
        }
        tick
    }
}

impl Leg {
    /// Adds keys to those that are waiting to be sent.
    pub(crate) fn queue_keys(&mut self, digits: &DialString) {
        self.dialler.get_or_insert_default().keys.queue(digits);
    }

    /// Whether a key replaces the audio of the current 20 ms.
    pub(super) fn is_key_sounding(&self) -> bool {
        self.dialler
            .as_ref()
            .is_some_and(|dialler| dialler.is_sounding)
    }

    /// Sends 20 ms of the queued keys. Returns whether they were the last.
    pub(crate) fn dial(&mut self) -> bool {
        let may_play = self.may_play();
        let mutes_for_events =
            self.stream.sends.dtmf.is_some() && self.sending.drops_audio_during_dtmf;
        let Some(tick) = self
            .dialler
            .as_mut()
            .and_then(|dialler| dialler.tick(may_play, mutes_for_events))
        else {
            return false;
        };
        let is_sounding = self.is_key_sounding();
        if is_sounding {
            self.sending.skip_awaited();
        }
        match (tick.event, self.stream.sends.dtmf, &self.peer) {
            (Some(event), Some(payload_type), Peer::Phone(_)) => {
                if self.stream.direction.sends() {
                    self.send(|sender, to| sender.event(to, payload_type, &event));
                }
                if is_sounding {
                    self.sending.rtp.skip();
                    self.sending.mark_prompted();
                }
            }
            // Without telephone events, or on the room's node, the key is sent as a tone in the audio.
            (Some(event), _, _) if tick.is_sounding => {
                let payload = self.transcoder.key(event.key(), event.is_first);
                self.send_prompt(&payload);
            }
            (Some(_) | None, _, _) => {}
        }
        tick.is_last
    }
}
