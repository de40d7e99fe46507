use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard};

use tandem_tasks::lock;

use super::route::Route;

/// The most octets that wait for a thread: as many as in the buffer of the socket.
const MAX_OCTETS: usize = 4 << 20;
/// The most datagrams that wait for a thread, which handles them all in one round.
const MAX_DATAGRAMS: usize = 8_192;

/// Datagrams on their way from the thread that reads the sockets to one WebRTC thread. They have a queue of their own,
/// so that a flood of them displaces no commands.
#[derive(Clone, Default)]
pub(super) struct Inbox(Arc<Mutex<Batch>>);

/// Datagrams in one buffer, so that none needs an allocation.
#[derive(Default)]
pub(super) struct Batch {
    octets: Vec<u8>,
    datagrams: Vec<(Range<usize>, Route)>,
}

impl Inbox {
    /// Adds a datagram, or drops it as a full socket would. Returns whether it is the first that waits.
    pub(super) fn push(&self, datagram: &[u8], route: Route) -> bool {
        let mut batch = self.locked();
        let start = batch.octets.len();
        let end = start + datagram.len();
        if end > MAX_OCTETS || batch.datagrams.len() == MAX_DATAGRAMS {
            return false;
        }
        batch.octets.extend_from_slice(datagram);
        batch.datagrams.push((start..end, route));
        batch.datagrams.len() == 1
    }

    /// Replaces the contents of `batch` by the waiting datagrams.
    pub(super) fn take(&self, batch: &mut Batch) {
        batch.octets.clear();
        batch.datagrams.clear();
        std::mem::swap(&mut *self.locked(), batch);
    }

    fn locked(&self) -> MutexGuard<'_, Batch> {
        lock(&self.0)
    }
}

impl Batch {
    pub(super) fn iter(&self) -> impl Iterator<Item = (&[u8], Route)> {
        self.datagrams
            .iter()
            .map(|(part, route)| (&self.octets[part.clone()], *route))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flood_is_bounded_and_wakes_once() {
        let inbox = Inbox::default();
        let route = Route::Udp(([127, 0, 0, 1], 40_000).into());
        let mut batch = Batch::default();
        for (length, kept) in [(0, MAX_DATAGRAMS), (1_024, MAX_OCTETS / 1_024)] {
            let datagram = vec![0; length];
            let firsts = (0..10_000).filter(|_| inbox.push(&datagram, route));
            assert_eq!(firsts.count(), 1);
            inbox.take(&mut batch);
            assert_eq!(batch.iter().count(), kept);
        }
    }
}
