//! The state of one media stream, without I/O. The *bot* is the server at the other end of the stream's WebSocket.
//!
//! The call's audio and DTMF keys go in by `handle_frame` and `handle_key`, and come out of `poll_message` as messages
//! for the bot. The bot's messages go in by `handle_command`, and its audio comes out of `next_frame`. A *mark* is a
//! name that the bot puts between its audio, and gets back when the audio before it has been played.

use std::collections::VecDeque;
use std::time::Duration;

use tandem_model::{StreamFormat, StreamSides};

use crate::encoding::Encoding;
use crate::playout::Playout;
use crate::stereo::Stereo;
use crate::twilio::TwilioWriter;
use crate::{Command, Message, ProtocolError, StreamInfo, Track, jambonz};

/// The most messages that may wait for a bot, besides those in the socket: 40 s of two tracks.
pub const MAX_UNSENT_MESSAGES: usize = 4_000;

/// The exchange with one bot: the messages for it, and the audio from it.
///
/// Nothing is sent or played before [`Self::begin`], so that a greeting waits for the call to be answered.
pub struct Session {
    info: StreamInfo,
    phase: Phase,
    writer: Writer,
    playout: Playout,
    unsent: VecDeque<Message>,
    has_overflowed: bool,
    heard: Heard,
}

/// The best of the bot's messages so far.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Heard {
    Nothing,
    Unknown,
    Command,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    Waiting,
    Running,
    /// The bot gets no more messages. Its audio is still played.
    Ended,
}

enum Writer {
    Twilio(TwilioWriter),
    Jambonz { rate: u32, stereo: Option<Stereo> },
}

impl Session {
    /// A session that has not begun.
    #[must_use]
    pub fn new(info: StreamInfo) -> Self {
        let writer = match info.format {
            StreamFormat::Twilio => Writer::Twilio(TwilioWriter::new(&info.sid)),
            StreamFormat::Pcm(rate) => Writer::Jambonz {
                rate,
                stereo: (info.listen == Some(StreamSides::Both)).then(Stereo::default),
            },
        };
        Self {
            phase: Phase::Waiting,
            writer,
            playout: Playout::new(Encoding::of(info.format)),
            unsent: VecDeque::new(),
            has_overflowed: false,
            heard: Heard::Nothing,
            info,
        }
    }

    /// Queues the first messages. Does nothing the second time.
    pub fn begin(&mut self) {
        if self.phase != Phase::Waiting {
            return;
        }
        self.phase = Phase::Running;
        match &mut self.writer {
            Writer::Twilio(writer) => {
                // Pipecat reads two messages before it starts, so it would lose a frame without this one.
                self.unsent.push_back(TwilioWriter::connected());
                self.unsent.push_back(writer.start(&self.info));
            }
            Writer::Jambonz { rate, .. } => {
                self.unsent.push_back(jambonz::metadata(&self.info, *rate));
            }
        }
    }

    /// Queues 20 ms of the call's audio, in the encoding of the format.
    pub fn handle_frame(&mut self, track: Track, frame: &[u8]) {
        if self.phase != Phase::Running {
            return;
        }
        let message = match &mut self.writer {
            Writer::Twilio(writer) => Some(writer.media(track, frame)),
            Writer::Jambonz {
                stereo: Some(stereo),
                ..
            } => stereo.push(track, frame).map(Message::Binary),
            Writer::Jambonz { stereo: None, .. } => Some(Message::Binary(frame.to_vec())),
        };
        if let Some(message) = message {
            self.queue(message);
        }
    }

    /// Queues a key that the caller has pressed.
    pub fn handle_key(&mut self, key: char) {
        if self.phase != Phase::Running {
            return;
        }
        let message = match &mut self.writer {
            Writer::Twilio(writer) => writer.key(key),
            Writer::Jambonz { .. } => jambonz::key(key),
        };
        self.queue(message);
    }

    /// Applies a message of the bot to the queue of its audio. The audio of a bot that only listens is dropped.
    /// [`Command::Disconnect`] is left to the owner of the socket.
    ///
    /// # Errors
    /// [`ProtocolError`] if the message exceeds a limit of the queue.
    pub fn handle_command(&mut self, command: Command) -> Result<(), ProtocolError> {
        let heard = if command == Command::Unknown {
            Heard::Unknown
        } else {
            Heard::Command
        };
        self.heard = self.heard.max(heard);
        match command {
            Command::Audio(_) if self.info.listen.is_some() => {}
            Command::Audio(audio) => self.playout.push_audio(audio)?,
            Command::Mark(name) => self.playout.push_mark(name)?,
            Command::Clear => self.playout.clear(),
            Command::ClearMarks => self.playout.forget_marks(),
            Command::Disconnect | Command::Unknown => {}
        }
        Ok(())
    }

    /// Whether a bot that is meant to speak has sent messages, and none of them has had a meaning.
    #[must_use]
    pub fn has_only_unknown_messages(&self) -> bool {
        self.heard == Heard::Unknown && self.info.listen.is_none()
    }

    /// Fills `frame` with the bot's next 20 ms, and returns `false` if there is nothing to play. Call it every 20 ms.
    pub fn next_frame(&mut self, frame: &mut [u8]) -> bool {
        self.phase != Phase::Waiting && self.playout.next_frame(frame)
    }

    /// Whether [`Self::poll_message`] has a message.
    #[must_use]
    pub fn has_message(&self) -> bool {
        !self.unsent.is_empty()
            || (self.phase == Phase::Running && self.playout.has_returned_mark())
    }

    /// The next message for the bot.
    pub fn poll_message(&mut self) -> Option<Message> {
        if !self.unsent.is_empty() || self.phase != Phase::Running {
            return self.unsent.pop_front();
        }
        // A mark is written only now. So thousands may return at once, and the sequence numbers stay in order.
        let mark = self.playout.pop_returned_mark()?;
        Some(match &mut self.writer {
            Writer::Twilio(writer) => writer.mark(&mark.name),
            Writer::Jambonz { .. } => jambonz::mark(&mark),
        })
    }

    /// Whether a message was dropped because [`MAX_UNSENT_MESSAGES`] were waiting.
    #[must_use]
    pub fn has_overflowed(&self) -> bool {
        self.has_overflowed
    }

    /// Ends the stream from Tandem's side: drops the bot's audio, and queues the last message.
    pub fn stop(&mut self) {
        self.playout.clear();
        let phase = std::mem::replace(&mut self.phase, Phase::Ended);
        if let (Phase::Running, Writer::Twilio(writer)) = (phase, &mut self.writer) {
            self.unsent.push_back(writer.stop(&self.info));
        }
    }

    /// Ends the stream for a bot that has finished, and returns how long its last speech still plays. Silence after
    /// that speech does not count.
    pub fn finish(&mut self) -> Duration {
        self.phase = Phase::Ended;
        self.unsent.clear();
        self.playout.remaining_speech()
    }

    fn queue(&mut self, message: Message) {
        if self.unsent.len() < MAX_UNSENT_MESSAGES {
            self.unsent.push_back(message);
        } else {
            self.has_overflowed = true;
        }
    }
}
