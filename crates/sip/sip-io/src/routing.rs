use std::num::NonZero;

use ahash::RandomState;
use tandem_sip_proto::{Endpoint, Message, Replaces};

/// The share of reading and parsing in the cost of a call, in percent. The first thread does that for all threads, so it
/// gets fewer calls.
const READING_PERCENT: usize = 20;

/// Only the part of our tag before this character chooses the thread. The rest may be a secret, which the senders of
/// commands need not know.
pub const TAG_SEPARATOR: char = '.';

/// Chooses the thread of a message, without a table of calls.
///
/// A new call goes by the hash of its `Call-ID`. Later requests go by our tag, because an INVITE with Replaces moves a
/// call to another `Call-ID`. Responses go by our branch.
pub(crate) struct Routing {
    threads: usize,
    first_seed: u64,
    hasher: RandomState,
}

impl Routing {
    pub(crate) fn new(threads: NonZero<usize>, first_seed: u64) -> Self {
        Self {
            threads: threads.get(),
            first_seed,
            hasher: RandomState::new(),
        }
    }

    pub(crate) fn threads(&self) -> usize {
        self.threads
    }

    /// The seed of a thread's endpoint, which its branches contain.
    pub(crate) fn seed(&self, thread: usize) -> u64 {
        self.first_seed.wrapping_add(thread as u64)
    }

    pub(crate) fn of_message(&self, message: &Message) -> usize {
        if self.threads == 1 {
            return 0;
        }
        if !message.is_request() {
            return self.requester_of(message).unwrap_or(0);
        }
        if let Some(tag) = message.to().ok().and_then(|to| to.tag()) {
            return self.of_tag(tag);
        }
        match message.header_by_text(b"Replaces").map(Replaces::parse) {
            Some(Ok(replaces)) => self.of_tag(&replaces.to_tag),
            Some(Err(_)) | None => self.of_new_call(message.call_id().unwrap_or_default()),
        }
    }

    /// The thread whose request a response answers; `None` if the request was not of this process.
    pub(crate) fn requester_of(&self, response: &Message) -> Option<usize> {
        let seed = Endpoint::seed_of(response)?;
        (0..self.threads).find(|thread| self.seed(*thread) == seed)
    }

    pub(crate) fn of_tag(&self, local_tag: &[u8]) -> usize {
        if self.threads == 1 {
            return 0;
        }
        let mut parts = local_tag.split(|octet| char::from(*octet) == TAG_SEPARATOR);
        self.hasher.hash_one(parts.next()) as usize % self.threads
    }

    fn of_new_call(&self, call_id: &[u8]) -> usize {
        // Each thread can do 100 parts of work. The first spends `READING_PERCENT` of them on reading for each thread,
        // and gets new calls only for the rest.
        let of_first = 100_usize.saturating_sub(READING_PERCENT * self.threads);
        let part = self.hasher.hash_one(call_id) as usize % (of_first + 100 * (self.threads - 1));
        part.checked_sub(of_first).map_or(0, |part| 1 + part / 100)
    }
}

#[cfg(test)]
mod tests {
    use tandem_sip_proto::Limits;

    use super::*;

    fn routing(threads: usize) -> Routing {
        Routing::new(NonZero::new(threads).expect("positive"), u64::MAX)
    }

    #[test]
    fn first_thread_gets_fewer_calls() {
        for (threads, first_percent) in [(2, 33..42), (4, 4..9), (8, 0..1)] {
            let routing = routing(threads);
            let mut counts = vec![0; threads];
            for call in 0..100_000 {
                counts[routing.of_new_call(format!("{call}@example.test").as_bytes())] += 1;
            }
            assert!(first_percent.contains(&(counts[0] / 1000)), "{counts:?}");
            assert!(
                counts[1..].iter().all(|count| *count > 100_000 / threads),
                "{counts:?}"
            );
        }
    }

    #[test]
    fn messages_of_a_call_reach_its_thread() {
        let routing = routing(4);
        let thread_of = |text: String| {
            routing.of_message(&Message::parse(text.into(), &Limits::default()).expect("a message"))
        };
        for tag in (0..50).map(|number| format!("t{number}")) {
            let thread = routing.of_tag(tag.as_bytes());
            let seed = routing.seed(thread);
            let messages = [
                format!("BYE sip:a@h SIP/2.0\nTo: <sip:a@h>;tag={tag}.secret\ni: 1\n\n"),
                format!("INVITE sip:a@h SIP/2.0\nReplaces: 1;to-tag={tag};from-tag=f\ni: 2\n\n"),
                format!("SIP/2.0 200 OK\nVia: SIP/2.0/UDP h;branch=z9hG4bK{seed:x}-7\n\n"),
            ];
            assert_eq!(messages.map(thread_of), [thread; 3]);
        }
    }
}
