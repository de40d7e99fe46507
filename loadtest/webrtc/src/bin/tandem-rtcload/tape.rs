//! The packets of one caller or participant, kept for an analysis after the measurement.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::SystemTime;

use rtc::rtp::Packet;
use tandem_rtp_proto::Codec;

use crate::observer::Observer;

/// Clones share their content. Keeps the times of all sent frames, but received packets only while it records.
#[derive(Clone, Default)]
pub struct Tape(Arc<Mutex<Content>>);

#[derive(Default)]
pub struct Content {
    pub sent: Vec<Sent>,
    pub received: Vec<Received>,
    is_recording: bool,
}

#[derive(Clone, Copy)]
pub struct Sent {
    pub at: SystemTime,
    /// The index in [`crate::speech::FRAMES`].
    pub frame: usize,
}

pub struct Received {
    pub at: SystemTime,
    pub sequence: u16,
    pub codec: Codec,
    pub payload: Box<[u8]>,
}

impl Tape {
    pub fn set_recording(&self, is_recording: bool) {
        self.content().is_recording = is_recording;
    }

    pub fn content(&self) -> MutexGuard<'_, Content> {
        self.0.lock().expect("recording does not panic")
    }
}

impl Observer for Tape {
    #[expect(
        clippy::disallowed_methods,
        reason = "the kernel stamps arrivals with this clock"
    )]
    fn sending(&mut self, frame: usize) {
        let at = SystemTime::now();
        self.content().sent.push(Sent { at, frame });
    }

    fn received(&mut self, codec: Codec, packet: &Packet, arrived_at: SystemTime) {
        let mut content = self.content();
        if content.is_recording {
            content.received.push(Received {
                at: arrived_at,
                sequence: packet.header.sequence_number,
                codec,
                payload: packet.payload[..].into(),
            });
        }
    }
}
