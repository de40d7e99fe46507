//! The numbers of threads that a node runs.

use std::num::NonZero;
use std::thread::available_parallelism;

use super::Config;

/// All media threads share one lock for their commands, so the default stops here.
const MAX_DEFAULT_MEDIA: usize = 16;
/// A call with an agent costs a WebRTC thread about half as much as a media thread.
const CORES_PER_WEBRTC_THREAD: usize = 2;
/// One thread reads the port for all of them.
const MAX_DEFAULT_WEBRTC: usize = 8;
/// With a second SIP thread, each call costs a sixth more. One thread sets up more calls than four cores can carry.
const CORES_PER_SIP_THREAD: usize = 4;
/// The first SIP thread reads for all, which is a fifth of the work.
const MAX_DEFAULT_SIP: usize = 4;

/// The threads of each kind: as configured, or else by the number of cores.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Threads {
    /// The cores that the process may use. Its affinity and the quota of its container count, rounded down.
    pub cores: usize,
    pub media: usize,
    pub webrtc: NonZero<usize>,
    pub sip: NonZero<usize>,
}

impl Threads {
    /// The threads of a node on this machine.
    #[must_use]
    pub fn of(config: &Config) -> Self {
        Self::on_cores(config, available_parallelism().map_or(1, NonZero::get))
    }

    fn on_cores(config: &Config, cores: usize) -> Self {
        let webrtc = one_for_every(CORES_PER_WEBRTC_THREAD, cores, MAX_DEFAULT_WEBRTC);
        let sip = one_for_every(CORES_PER_SIP_THREAD, cores, MAX_DEFAULT_SIP);
        Self {
            cores,
            media: config.rtp.threads.unwrap_or(cores.min(MAX_DEFAULT_MEDIA)),
            webrtc: config.webrtc.threads.unwrap_or(webrtc),
            sip: config.sip.threads.unwrap_or(sip),
        }
    }
}

fn one_for_every(cores_per_thread: usize, cores: usize, most: usize) -> NonZero<usize> {
    NonZero::new((cores / cores_per_thread).min(most)).unwrap_or(NonZero::<usize>::MIN)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn counts(config: &Config, cores: usize) -> [usize; 3] {
        let threads = Threads::on_cores(config, cores);
        [threads.media, threads.webrtc.get(), threads.sip.get()]
    }

    #[test]
    fn defaults_follow_the_cores() {
        let config = Config::default();
        assert_eq!(counts(&config, 1), [1, 1, 1]);
        assert_eq!(counts(&config, 2), [2, 1, 1]);
        assert_eq!(counts(&config, 8), [8, 4, 2]);
        assert_eq!(counts(&config, 96), [16, 8, 4]);
    }

    #[test]
    fn settings_replace_the_defaults() {
        let mut config = Config::default();
        config.rtp.threads = Some(40);
        config.webrtc.threads = NonZero::new(3);
        config.sip.threads = NonZero::new(1);
        assert_eq!(counts(&config, 8), [40, 3, 1]);
    }
}
