//! Sheds the delay that a stall of the connection leaves in the queue of a bot that sends in real time.
//!
//! During a stall the queue runs empty. Then the late audio arrives at once, and from then on everything is played that
//! much later. So each empty frame is counted as *delay*. After each *window* of one second in which audio arrived in
//! real time, the part of the delay that the queue never needed is *surplus*. It is shed by leaving out frames in
//! pauses of the speech.
//!
//! A bot that sends faster has a long queue on purpose, and its pauses keep their length.

use std::ops::RangeInclusive;
use std::time::Duration;

use tandem_audio::SpeechDetector;

/// The frames for which the pace of a bot is measured: 1 s.
const WINDOW: usize = 50;
/// The frames that a bot in real time sends in a window. The range is wide, because one message may hold 200 ms of
/// audio.
const REAL_TIME: RangeInclusive<usize> = 40..=60;
/// A queue that was empty for more frames has not stalled: its bot had nothing to say. 3 s.
const MAX_STALL: usize = 150;
/// Frames that stay in the queue against jitter.
const RESERVE: usize = 2;
/// One frame may be shed in this many windows without any stall, for a clock that is 0.2 % fast.
const WINDOWS_PER_DRIFT_FRAME: usize = 10;
/// Pauses are not made shorter than this.
const MIN_PAUSE: Duration = Duration::from_millis(200);

/// Decides which frames of a bot are left out. All counts are in frames of 20 ms.
#[derive(Default)]
pub(crate) struct CatchUp {
    detector: SpeechDetector,
    /// For how long the queue has been empty.
    gap: usize,
    /// The delay that stalls have added, and that has not been shed.
    delay: usize,
    /// The part of it that the last window has not needed.
    surplus: usize,
    window: Option<Window>,
    windows_in_real_time: usize,
}

struct Window {
    played: usize,
    /// The frames that had arrived at its start.
    arrived_before: usize,
    shortest_queue: usize,
}

impl CatchUp {
    /// Notes 20 ms in which nothing was played.
    pub(crate) fn note_gap(&mut self) {
        self.gap = self.gap.saturating_add(1);
        self.surplus = 0;
        self.window = None;
    }

    /// Notes 20 ms that were played. `arrived` counts the frames since the start of the stream, and `queued` those that
    /// wait.
    pub(crate) fn note_played(&mut self, arrived: usize, queued: usize) {
        self.delay = match std::mem::take(&mut self.gap) {
            gap @ ..=MAX_STALL => MAX_STALL.min(self.delay + gap),
            _ => 0,
        };
        let window = self.window.get_or_insert(Window {
            played: 0,
            arrived_before: arrived,
            shortest_queue: queued,
        });
        window.played += 1;
        window.shortest_queue = window.shortest_queue.min(queued);
        let Some(window) = self.window.take_if(|window| window.played > WINDOW) else {
            return;
        };
        self.surplus = 0;
        if REAL_TIME.contains(&(arrived - window.arrived_before)) {
            self.windows_in_real_time += 1;
            let has_drifted = self
                .windows_in_real_time
                .is_multiple_of(WINDOWS_PER_DRIFT_FRAME);
            self.delay += usize::from(has_drifted);
            self.surplus = self
                .delay
                .min(window.shortest_queue.saturating_sub(RESERVE));
        }
    }

    /// Takes the level of the next frame, in dB below full scale, and returns whether the frame is left out.
    pub(crate) fn skips(&mut self, level_below: u8, queued: usize) -> bool {
        self.detector.push(level_below);
        let is_pause = self.detector.is_pause() && self.detector.silence() > MIN_PAUSE;
        let skips = is_pause && self.surplus > 0 && queued > RESERVE;
        self.surplus -= usize::from(skips);
        self.delay = self.delay.saturating_sub(skips.into());
        skips
    }
}
