//! How far the first SIP thread has read its input, so that no timer blames a peer whose message waits in this node.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use tandem_limits::Source;
use tandem_sip_proto::InputLag;

/// A shorter lag delays no timer. Otherwise each timer would need another look at the sockets.
const TOLERANCE: Duration = Duration::from_millis(20);

/// All input that has arrived before these times has been passed to the inboxes. See [`InputLag`] for the fields.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct ReadUntil {
    of_sockets: Instant,
    of_peers: Instant,
}

/// A place where input waits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    /// A UDP socket or a connection, by its epoll token.
    Socket(u64),
    /// The datagrams of a known source in the queue of strangers.
    Queue(Source),
}

/// The places that still had input after their last turn.
pub(crate) struct Unread {
    /// All other places were empty then.
    polled_at: Instant,
    /// `polled_at` and the thread's sleep after it, during which no input has waited.
    busy_since: Instant,
    /// The earliest arrival among the input of the sockets that the current poll has reported.
    oldest_of_poll: Option<Instant>,
    backlogs: BTreeMap<Place, Backlog>,
}

#[derive(Clone, Copy)]
struct Backlog {
    /// The waiting input has arrived after this time; `None` if it is not served promptly.
    of_socket: Option<Instant>,
    /// The peer has sent it after this time.
    of_peer: Instant,
    /// Whether it waits with the strangers, so that epoll does not report it.
    is_queued: bool,
    /// Whether it was noted since the last poll. A read that uses up its budget may also have emptied its socket, and only
    /// the next poll shows that.
    is_fresh: bool,
}

impl Backlog {
    fn new(of_socket: Option<Instant>, of_peer: Instant, is_queued: bool) -> Self {
        Self {
            of_socket,
            of_peer,
            is_queued,
            is_fresh: true,
        }
    }
}

impl ReadUntil {
    pub(crate) fn new(time: Instant) -> Self {
        Self {
            of_sockets: time,
            of_peers: time,
        }
    }

    /// `in_inbox` is the earliest arrival among the messages that wait for this thread.
    pub(crate) fn lag(self, in_inbox: Option<Instant>, now: Instant) -> InputLag {
        let lag = |until: Instant| {
            let until = until.min(in_inbox.unwrap_or(now));
            now.saturating_duration_since(until + TOLERANCE)
        };
        InputLag {
            of_sockets: lag(self.of_sockets),
            of_peers: lag(self.of_peers),
        }
    }
}

impl Unread {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            polled_at: now,
            busy_since: now,
            oldest_of_poll: None,
            backlogs: BTreeMap::new(),
        }
    }

    /// Call it before the sockets of a poll have their turn.
    pub(crate) fn begin_poll(&mut self, slept: Duration) {
        self.busy_since = self.polled_at + slept;
    }

    /// The earliest time at which a connection may have had input to read. Its stamps can be older, because a segment
    /// keeps its stamp while it waits for a lost one.
    pub(crate) fn readable_since(&self, id: u64) -> Instant {
        self.unread_since(id).unwrap_or(self.busy_since)
    }

    pub(crate) fn note_arrival(&mut self, arrived_at: Instant) {
        let oldest = self.oldest_of_poll.get_or_insert(arrived_at);
        *oldest = arrived_at.min(*oldest);
    }

    /// Call it when the sockets of a poll have had their turn. If the poll could not report all, the others have waited
    /// for less time than these, because epoll takes turns.
    pub(crate) fn end_poll(&mut self, polled_at: Instant, has_reported_all: bool) {
        let oldest = self.oldest_of_poll.take().filter(|_| !has_reported_all);
        self.polled_at = oldest.unwrap_or(polled_at).min(polled_at);
        self.backlogs
            .retain(|_, backlog| backlog.is_queued || std::mem::take(&mut backlog.is_fresh));
    }

    /// Notes the datagrams that are left in a UDP socket, which have arrived after this time.
    pub(crate) fn set_socket(&mut self, token: u64, after: Option<Instant>) {
        let backlog = after.map(|after| Backlog::new(Some(after), after, false));
        self.set(Place::Socket(token), backlog);
    }

    /// Notes the oldest datagram of a known source in the queue of strangers.
    pub(crate) fn set_queue(&mut self, source: Source, arrived_at: Option<Instant>) {
        let backlog = arrived_at.map(|of_peer| Backlog::new(None, of_peer, true));
        self.set(Place::Queue(source), backlog);
    }

    /// Notes that a connection has octets left. `after` is the arrival of the last ones that were read; `None` if the
    /// connection is read only in the turns of the strangers.
    ///
    /// A full socket makes the peer hold its messages back, and their stamps do not show that. So the time of the peer
    /// stays until the socket is empty.
    pub(crate) fn keep_connection(&mut self, id: u64, after: Option<Instant>) {
        let of_peer = self.unread_since(id).or(after).unwrap_or(self.polled_at);
        self.set(Place::Socket(id), Some(Backlog::new(after, of_peer, false)));
    }

    /// Notes that the connection of a known peer waits with the strangers.
    pub(crate) fn queue_connection(&mut self, id: u64) {
        let of_peer = self.unread_since(id).unwrap_or(self.polled_at);
        self.set(Place::Socket(id), Some(Backlog::new(None, of_peer, true)));
    }

    /// Whether a socket may have input left, so that the next poll must not wait.
    pub(crate) fn needs_poll(&self) -> bool {
        self.backlogs.values().any(|backlog| !backlog.is_queued)
    }

    /// Notes that a connection is empty or closed.
    pub(crate) fn clear_connection(&mut self, id: u64) {
        self.set(Place::Socket(id), None);
    }

    /// Since when a connection has had unread octets without a break.
    pub(crate) fn unread_since(&self, id: u64) -> Option<Instant> {
        Some(self.backlogs.get(&Place::Socket(id))?.of_peer)
    }

    pub(crate) fn has_queue(&self, source: Source) -> bool {
        self.backlogs.contains_key(&Place::Queue(source))
    }

    pub(crate) fn read_until(&self) -> ReadUntil {
        let mut until = ReadUntil::new(self.polled_at);
        for backlog in self.backlogs.values() {
            until.of_sockets = until
                .of_sockets
                .min(backlog.of_socket.unwrap_or(self.polled_at));
            until.of_peers = until.of_peers.min(backlog.of_peer);
        }
        until
    }

    fn set(&mut self, place: Place, backlog: Option<Backlog>) {
        match backlog {
            Some(backlog) => self.backlogs.insert(place, backlog),
            None => self.backlogs.remove(&place),
        };
    }
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;

    use super::*;

    struct Reader {
        unread: Unread,
        start: Instant,
    }

    impl Reader {
        fn new() -> Self {
            let start = Instant::now();
            Self {
                unread: Unread::new(start),
                start,
            }
        }

        fn at(&self, millis: u64) -> Instant {
            self.start + Duration::from_millis(millis)
        }

        /// Both lags in ms, directly after a poll.
        fn poll(&mut self, millis: u64) -> [u128; 2] {
            self.unread.end_poll(self.at(millis), true);
            let lag = self.unread.read_until().lag(None, self.at(millis));
            [lag.of_sockets, lag.of_peers].map(|lag| lag.as_millis())
        }
    }

    #[test]
    fn stall_counts_until_the_next_poll() {
        let mut reader = Reader::new();
        let lag = reader.unread.read_until().lag(None, reader.at(5020));
        assert_eq!(lag.of_sockets, Duration::from_secs(5));
        assert_eq!(reader.poll(5020), [0, 0]);
    }

    #[test]
    fn connection_was_not_readable_while_the_thread_slept() {
        let mut reader = Reader::new();
        reader.poll(100);
        reader.unread.begin_poll(Duration::from_millis(550));
        assert_eq!(reader.unread.readable_since(7), reader.at(650));
    }

    #[test]
    fn peer_of_a_connection_lags_until_its_socket_is_empty() {
        let mut reader = Reader::new();
        for arrived in [100, 900] {
            reader.unread.keep_connection(7, Some(reader.at(arrived)));
        }
        assert_eq!(reader.poll(1020), [100, 900]);
        reader.unread.clear_connection(7);
        assert_eq!(reader.poll(1021), [0, 0]);
    }

    #[test]
    fn socket_that_a_poll_does_not_report_is_empty() {
        let mut reader = Reader::new();
        reader.unread.set_socket(0, Some(reader.at(0)));
        reader.unread.keep_connection(7, Some(reader.at(0)));
        assert_eq!(reader.poll(120), [100, 100]);
        assert!(reader.unread.needs_poll());
        assert_eq!(reader.poll(121), [0, 0]);
        assert!(!reader.unread.needs_poll());
    }

    #[test]
    fn flood_of_a_known_source_delays_no_timer_of_others() {
        let mut reader = Reader::new();
        let source = IpAddr::from([192, 0, 2, 1]).into();
        reader.unread.set_queue(source, Some(reader.at(0)));
        reader.unread.queue_connection(7);
        assert_eq!(reader.poll(3020), [0, 3000]);
    }

    #[test]
    fn unreported_sockets_and_inbox_count() {
        let mut reader = Reader::new();
        reader.unread.note_arrival(reader.at(700));
        reader.unread.end_poll(reader.at(1020), false);
        let lag = |inbox| reader.unread.read_until().lag(inbox, reader.at(1020));
        assert_eq!(lag(None).of_sockets.as_millis(), 300);
        assert_eq!(lag(Some(reader.at(100))).of_sockets.as_millis(), 900);
    }
}
