//! Feeds a peer's packets, and the prompts that it is sent, to an `Endpointer`, which finds its utterances.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Instant;

use tandem_audio::{Endpointer, Endpointing, VoiceEvent};
use tandem_rtp_proto::{Codec, RtpPacket};

use crate::player::SoundFrame;
use crate::side_decoder::SideStream;

/// Recognisers work at this rate, in hertz.
const MAX_RATE: u32 = 16_000;
/// Lost frames in a row that are left out, so that they do not split a word. Further ones count as silence, because a sender
/// may stop its packets without notice.
const MAX_SKIPPED_FRAMES: u8 = 2;

/// Receives the utterances of a peer. Called on a media thread; it must not block.
pub trait UtteranceSink: Send + Sync + 'static {
    /// Takes the next step of an utterance.
    fn voice_event(&self, event: VoiceEvent);
}

/// The parameters of [`Media::listen`](crate::Media::listen).
pub(crate) struct ListenRequest {
    pub(crate) settings: Endpointing,
    pub(crate) sink: Arc<dyn UtteranceSink>,
}

/// Listens to one peer, at times.
#[derive(Default)]
pub(crate) struct Listener {
    /// The frames whose echo may still arrive, oldest first. They are always kept, because listening often begins as a prompt ends.
    prompts: VecDeque<Option<SoundFrame>>,
    /// Outlives a session, with its knowledge of the line.
    endpointer: Option<Box<Endpointer>>,
    session: Option<Box<Session>>,
}

struct Session {
    sink: Arc<dyn UtteranceSink>,
    stream: SideStream,
    lost_frames: u8,
}

impl Listener {
    /// Begins a session, in place of the present one.
    pub(crate) fn start(&mut self, request: ListenRequest, codec: Codec) {
        let ListenRequest { settings, sink } = request;
        let rate = codec.sample_rate().min(MAX_RATE);
        let endpointer = self
            .endpointer
            .get_or_insert_with(|| Box::new(Endpointer::new(settings, rate)));
        endpointer.restart(settings);
        for prompt in &self.prompts {
            endpointer.push_prompt(prompt.as_ref().map(SoundFrame::samples));
        }
        let stream = SideStream::new(codec, MAX_RATE);
        self.session = Some(Box::new(Session {
            sink,
            stream,
            lost_frames: 0,
        }));
    }

    pub(crate) fn stop(&mut self) {
        self.session = None;
        if let Some(endpointer) = &mut self.endpointer {
            endpointer.restart(Endpointing::default());
        }
    }

    /// Whether it has no state that is worth keeping.
    pub(crate) fn is_idle(&self) -> bool {
        self.endpointer.is_none() && self.prompts.iter().all(Option::is_none)
    }

    /// Discards the audio that has arrived so far.
    pub(crate) fn cancel(&mut self) {
        if let (Some(session), Some(endpointer)) = (&mut self.session, &mut self.endpointer) {
            session.stream.reset();
            session.report(endpointer.cancel());
        }
    }

    pub(crate) fn push(&mut self, codec: Codec, packet: &RtpPacket<'_>, now: Instant) {
        if let Some(session) = &mut self.session {
            session.stream.push(codec, packet, now);
        }
    }

    /// Processes 20 ms, in which the peer is sent `prompt`.
    pub(crate) fn tick(&mut self, prompt: Option<SoundFrame>, now: Instant) {
        if let (Some(session), Some(endpointer)) = (&mut self.session, &mut self.endpointer) {
            endpointer.push_prompt(prompt.as_ref().map(SoundFrame::samples));
            session.examine_frame(endpointer, now);
            if session.stream.is_behind(now) {
                session.examine_frame(endpointer, now);
            }
        }
        if self.prompts.len() == Endpointer::ECHO_FRAMES {
            self.prompts.pop_front();
        }
        self.prompts.push_back(prompt);
    }
}

impl Session {
    fn examine_frame(&mut self, endpointer: &mut Endpointer, now: Instant) {
        let frame = match self.stream.pop(now) {
            Some(frame) => {
                self.lost_frames = 0;
                frame
            }
            None if self.lost_frames < MAX_SKIPPED_FRAMES => {
                self.lost_frames += 1;
                return;
            }
            None => self.stream.silence(),
        };
        self.report(endpointer.push(frame));
    }

    fn report(&self, events: impl IntoIterator<Item = VoiceEvent>) {
        for event in events {
            self.sink.voice_event(event);
        }
    }
}
