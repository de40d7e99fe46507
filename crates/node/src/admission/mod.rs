//! Measures the threads that carry audio, and tells the gateway how many more calls they can take.
//! The engines get the loads too, and choose the threads of new rooms by them.
//!
//! `room` is the number of further calls with agents that the measured load allows. `Headroom` turns it into the
//! `vacancy`, the number that is admitted.

mod threads;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use tandem_limits::{CallCounts, Headroom};
use tandem_membership::nodes::Nodes;
use tandem_rooms::Rtc;
use tandem_rtp_io::Media;
use tandem_tasks::coarse_sleep;

use self::threads::{AudioThreads, MEDIA, WEBRTC};
use crate::periodic::PERIOD;

/// The time between two measurements while the node has calls. A higher load is noticed after three.
const INTERVAL: Duration = Duration::from_millis(250);
/// The value of `limits.thread_load` that refuses no call.
const NO_LIMIT: u8 = 100;

/// Keeps the node's capacity current.
pub(crate) struct Admission {
    pub(crate) nodes: Arc<Nodes>,
    pub(crate) media: Media,
    pub(crate) rtc: Option<Rtc>,
    pub(crate) cores: usize,
    /// The number of media and WebRTC threads.
    pub(crate) threads: usize,
    /// `limits.thread_load`.
    pub(crate) max_percent: u8,
}

impl Admission {
    /// Runs until it is dropped.
    pub(crate) async fn run(self) {
        let mut threads = self.find_threads().await;
        let mut headroom = Headroom::default();
        let capacity = self.nodes.capacity();
        loop {
            let now = Instant::now();
            threads.measure(now);
            let max_load = f64::from(self.max_percent) / 100.0;
            self.media.record_loads(&threads.loads(MEDIA), max_load);
            if let Some(rtc) = &self.rtc {
                rtc.record_loads(&threads.loads(WEBRTC), max_load);
            }
            let counts = self.counts();
            let room = threads.room(max_load);
            let vacancy = headroom.vacancy(room, counts, now);
            if self.max_percent < NO_LIMIT {
                if capacity.is_exhausted() != (vacancy == 0) {
                    tracing::debug!(room, vacancy, ?counts, "the admission of calls changes");
                }
                capacity.set_max_agent_calls(counts.agent_calls + vacancy);
                capacity.set_expects_agents(counts.has_mostly_agents());
            }
            let is_idle = counts.calls == 0;
            coarse_sleep(if is_idle { PERIOD } else { INTERVAL }).await;
        }
    }

    /// A thread sets its own name, so one that has not run yet is found only at the second attempt.
    async fn find_threads(&self) -> AudioThreads {
        let threads = AudioThreads::find(self.cores);
        if threads.len() >= self.threads {
            return threads;
        }
        tokio::time::sleep(PERIOD).await;
        let threads = AudioThreads::find(self.cores);
        if threads.len() < self.threads {
            tracing::warn!(
                "the load of the media threads cannot be read from /proc: set limits.calls to protect them"
            );
        }
        threads
    }

    fn counts(&self) -> CallCounts {
        let media = self.media.counters();
        CallCounts {
            calls: self.nodes.plane().calls().live() as u64,
            agent_calls: self.nodes.capacity().agent_calls(),
            tracks: media.tracks.load(Ordering::Relaxed),
            opened_tracks: media.opened_tracks.load(Ordering::Relaxed),
        }
    }
}
