//! The state that a stream's task shares with media threads, rooms and its handle.

use std::sync::{Arc, Mutex, MutexGuard};
use std::task::Waker;

use futures::task::AtomicWaker;
use tandem_rtp_io::{FrameSink, FrameSource};
use tandem_stream_proto::{Session, Track};
use tandem_tasks::lock;

/// The session of a stream, and the waker of the task that writes its messages.
///
/// A media thread waits for the lock, so it is never held while a message is parsed or written.
pub(crate) struct Pipe {
    session: Mutex<Session>,
    writer: AtomicWaker,
}

/// Passes the frames of one side of a call into a [`Pipe`].
pub(crate) struct TrackSink {
    pipe: Arc<Pipe>,
    track: Track,
}

impl Pipe {
    pub(crate) fn new(session: Session) -> Self {
        Self {
            session: Mutex::new(session),
            writer: AtomicWaker::new(),
        }
    }

    /// For the stream's own task, which needs no wake-up.
    pub(crate) fn session(&self) -> MutexGuard<'_, Session> {
        lock(&self.session)
    }

    /// Changes the session, and wakes the task if the bot has a message to get.
    pub(crate) fn update<T>(&self, change: impl FnOnce(&mut Session) -> T) -> T {
        let mut session = self.session();
        let result = change(&mut session);
        let has_message = session.has_message();
        drop(session);
        if has_message {
            self.writer.wake();
        }
        result
    }

    /// Must precede the task's look at the messages, or it could miss one.
    pub(crate) fn wake_for_messages(&self, waker: &Waker) {
        self.writer.register(waker);
    }

    pub(crate) fn sink(self: &Arc<Self>, track: Track) -> Arc<dyn FrameSink> {
        let pipe = Arc::clone(self);
        Arc::new(TrackSink { pipe, track })
    }
}

impl FrameSource for Pipe {
    fn next_frame(&self, audio: &mut [u8]) -> bool {
        self.update(|session| session.next_frame(audio))
    }
}

impl FrameSink for TrackSink {
    fn frame(&self, audio: &[u8]) {
        self.pipe
            .update(|session| session.handle_frame(self.track, audio));
    }
}
