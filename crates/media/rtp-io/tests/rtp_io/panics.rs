//! Legs that panic.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use tandem_rtp_io::{FrameSink, FrameSource, MediaEvent, StreamAudio};

use crate::support::{Events, engine};

/// A program that panics whenever it is asked for audio.
#[derive(Default)]
struct Broken {
    panics: AtomicUsize,
}

impl FrameSink for Broken {
    fn frame(&self, _: &[u8]) {}
}

impl FrameSource for Broken {
    fn next_frame(&self, _: &mut [u8]) -> bool {
        self.panics.fetch_add(1, Ordering::Relaxed);
        panic!("a broken stream");
    }
}

#[test]
fn stream_fails_at_its_second_panic() {
    let (media, owner, call_events) = engine(|_| {});
    let broken = Arc::new(Broken::default());
    let events = Arc::new(Events::default());
    let is_failure = |event: &(u64, MediaEvent)| event.1 == MediaEvent::Failed;

    let _leg = media.open_stream(
        StreamAudio::Pcmu,
        broken.clone(),
        broken.clone(),
        events.clone(),
    );

    events.wait(is_failure);
    owner.shutdown();
    assert_eq!(broken.panics.load(Ordering::Relaxed), 2);
    assert_eq!(call_events.count(is_failure), 0);
}
