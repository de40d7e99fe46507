//! The queue of a bot's audio and marks.
//!
//! A bot may send its audio faster than real time, and one *frame* of 20 ms is taken from the queue at a time. A *mark*
//! is a name that the bot puts between its audio. It is *returned*, that is, sent back to the bot, once the audio
//! before it has been played or dropped.

use std::collections::VecDeque;
use std::time::Duration;

use crate::ProtocolError;
use crate::catch_up::CatchUp;
use crate::encoding::Encoding;

/// The most audio that may wait to be played. Some bots send a whole answer at once.
pub const MAX_QUEUED_AUDIO: Duration = Duration::from_secs(300);
/// The most marks that may wait to be returned: one for each frame of a full queue.
pub const MAX_MARKS: usize = 15_000;
/// The longest name of a mark, in bytes.
pub const MAX_MARK_LEN: usize = 512;

/// With this many frames in the queue, playing starts without a wait. Pipecat sends two at a time, and none ahead.
const FRAMES_TO_START: usize = 3;
/// Audio is appended to a chunk that is shorter than this, in bytes, so that tiny messages do not multiply its memory.
const MIN_CHUNK_LEN: usize = 128;
/// The search for the last speech ends after this much silence. Pipecat ends with 2 s.
const MAX_SKIPPED_SILENCE: Duration = Duration::from_secs(10);

/// Plays a bot's audio frame by frame, and returns each mark when the audio before it has been played.
///
/// Positions count the bytes since the start of the stream.
pub(crate) struct Playout {
    encoding: Encoding,
    /// Chunks, and not one ring: a media thread waits for this queue, and growing a ring would copy megabytes.
    chunks: VecDeque<Vec<u8>>,
    /// The bytes of the first chunk that have been played.
    offset: usize,
    played: u64,
    /// The position after the last whole sample.
    end: u64,
    /// The first half of a 16-bit sample whose second half comes with the next message.
    split_sample: Option<u8>,
    /// Each with the position at which it is due.
    marks: VecDeque<(u64, Box<str>)>,
    returned: VecDeque<ReturnedMark>,
    /// Whether the last frame was full, or the wait after an empty queue is over.
    is_playing: bool,
    catch_up: CatchUp,
}

/// A mark on its way back to the bot.
pub(crate) struct ReturnedMark {
    pub(crate) name: Box<str>,
    /// Whether audio before it was dropped.
    pub(crate) is_cleared: bool,
}

impl Playout {
    pub(crate) fn new(encoding: Encoding) -> Self {
        Self {
            encoding,
            chunks: VecDeque::new(),
            offset: 0,
            played: 0,
            end: 0,
            split_sample: None,
            marks: VecDeque::new(),
            returned: VecDeque::new(),
            is_playing: false,
            catch_up: CatchUp::default(),
        }
    }

    pub(crate) fn push_audio(&mut self, mut audio: Vec<u8>) -> Result<(), ProtocolError> {
        if self.encoding.duration(self.queued() + audio.len()) > MAX_QUEUED_AUDIO {
            return Err(ProtocolError::TooMuchAudio);
        }
        if let Some(first_half) = self.split_sample.take() {
            audio.insert(0, first_half);
        }
        if !audio.len().is_multiple_of(self.encoding.sample_len()) {
            self.split_sample = audio.pop();
        }
        self.end += audio.len() as u64;
        match self.chunks.back_mut() {
            _ if audio.is_empty() => {}
            Some(last) if last.len() < MIN_CHUNK_LEN => last.extend_from_slice(&audio),
            Some(_) | None => self.chunks.push_back(audio),
        }
        Ok(())
    }

    pub(crate) fn push_mark(&mut self, name: Box<str>) -> Result<(), ProtocolError> {
        if name.len() > MAX_MARK_LEN {
            return Err(ProtocolError::MarkName);
        }
        if self.marks.len() + self.returned.len() >= MAX_MARKS {
            return Err(ProtocolError::TooManyMarks);
        }
        self.marks.push_back((self.end, name));
        self.return_played_marks();
        Ok(())
    }

    /// Drops all audio, and returns all marks.
    pub(crate) fn clear(&mut self) {
        self.chunks.clear();
        self.offset = 0;
        self.played = self.end;
        self.split_sample = None;
        self.is_playing = false;
        self.catch_up = CatchUp::default();
        for (_, name) in self.marks.drain(..) {
            self.returned.push_back(ReturnedMark {
                name,
                is_cleared: true,
            });
        }
    }

    pub(crate) fn forget_marks(&mut self) {
        self.marks.clear();
    }

    /// Fills a frame, and returns `false` if there is nothing to play.
    pub(crate) fn next_frame(&mut self, frame: &mut [u8]) -> bool {
        if self.queued() == 0 {
            self.is_playing = false;
            self.catch_up.note_gap();
            return false;
        }
        // Skipping one frame is a wait of 20 to 40 ms. Without it, any jitter would empty the queue again.
        if !self.is_playing && self.queued() < FRAMES_TO_START * frame.len() {
            self.is_playing = true;
            return false;
        }
        let mut filled = self.take(frame);
        while filled == frame.len() && self.is_left_out(frame) {
            filled = self.take(frame);
        }
        let arrived = self.end as usize / frame.len();
        self.catch_up
            .note_played(arrived, self.queued() / frame.len());
        frame[filled..].fill(self.encoding.silence());
        self.is_playing = filled == frame.len();
        self.return_played_marks();
        true
    }

    pub(crate) fn has_returned_mark(&self) -> bool {
        !self.returned.is_empty()
    }

    pub(crate) fn pop_returned_mark(&mut self) -> Option<ReturnedMark> {
        self.returned.pop_front()
    }

    /// The time until the last audible sample has been played.
    pub(crate) fn remaining_speech(&self) -> Duration {
        let mut silent = 0;
        for chunk in self.chunks.iter().rev() {
            let audible = self.encoding.audible_len(chunk);
            silent += chunk.len() - audible;
            // A media thread waits during this search, so longer silence is played.
            if audible > 0 || self.encoding.duration(silent) > MAX_SKIPPED_SILENCE {
                break;
            }
        }
        self.encoding.duration(self.queued().saturating_sub(silent))
    }

    fn queued(&self) -> usize {
        (self.end - self.played) as usize
    }

    /// Whether a frame that has been taken belongs to a pause that is shortened. Its marks count as played.
    fn is_left_out(&mut self, frame: &[u8]) -> bool {
        let level_below = self.encoding.level_below(frame);
        self.catch_up
            .skips(level_below, self.queued() / frame.len())
    }

    /// Moves audio into `frame`, and returns its length.
    fn take(&mut self, frame: &mut [u8]) -> usize {
        let mut filled = 0;
        while let Some(chunk) = self.chunks.front()
            && filled < frame.len()
        {
            let len = (chunk.len() - self.offset).min(frame.len() - filled);
            frame[filled..][..len].copy_from_slice(&chunk[self.offset..][..len]);
            filled += len;
            self.offset += len;
            if self.offset == chunk.len() {
                self.chunks.pop_front();
                self.offset = 0;
            }
        }
        self.played += filled as u64;
        filled
    }

    fn return_played_marks(&mut self) {
        let played = self.played;
        while let Some((_, name)) = self.marks.pop_front_if(|(due, _)| *due <= played) {
            self.returned.push_back(ReturnedMark {
                name,
                is_cleared: false,
            });
        }
    }
}
