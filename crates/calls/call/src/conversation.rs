//! Measures the conversation between a call's peer and an agent, and notices an agent that has fallen silent.
//!
//! A *turn* is the peer's speech up to a pause in which an agent could reply. Events come late and by different delays, so all
//! decisions go by the times in them, and not by their order.

#[cfg(test)]
mod tests;

use std::time::{Duration, Instant};

use tandem_model::{Conversation, Speaker, SpeechEvent, Utterance};

/// The pause that ends a turn. In a shorter one, a caller only draws breath.
const TURN_PAUSE: Duration = Duration::from_millis(1_500);
/// The shortest speech that asks an agent to stop. "Yes" and "okay" are shorter.
const MIN_INTERRUPTION: Duration = Duration::from_secs(1);

/// Follows the speech of one answered call.
pub struct ConversationMeter {
    answered_at: Instant,
    silence_timeout: Duration,
    peer_since: Option<Instant>,
    agent_since: Option<Instant>,
    is_other_speaking: bool,
    /// Whether the agent has spoken, and was the last party to do so besides the peer. One that only listens owes no answer.
    is_agent_engaged: bool,
    /// Whether the present silence has been reported.
    has_reported: bool,
    /// The time of the latest [`Self::handle_timeout`].
    checked_at: Instant,
    /// The ends of the first two turns without a reply.
    unanswered: [Option<Instant>; 2],
    /// The end of the peer's latest utterance, unless it has a reply or the peer goes on.
    question: Option<Instant>,
}

impl ConversationMeter {
    /// `so_far` is the part that another gateway has measured. `silence_timeout` is for [`Self::handle_timeout`].
    #[must_use]
    pub fn new(answered_at: Instant, silence_timeout: Duration, so_far: &Conversation) -> Self {
        Self {
            answered_at,
            silence_timeout,
            peer_since: None,
            agent_since: None,
            is_other_speaking: false,
            is_agent_engaged: !so_far.agent_talk_time.is_zero(),
            has_reported: false,
            checked_at: answered_at,
            unanswered: [None; 2],
            question: None,
        }
    }

    /// Adds an event to `conversation`. Returns the time of the reply that it has completed.
    pub fn handle_event(
        &mut self,
        event: SpeechEvent,
        conversation: &mut Conversation,
        now: Instant,
    ) -> Option<Duration> {
        let before = |age| now.checked_sub(age).unwrap_or(now).max(self.answered_at);
        match event {
            SpeechEvent::Began { speaker, age } => self.begin(speaker, before(age), conversation),
            SpeechEvent::Ended {
                speaker,
                age,
                length,
            } => self.end(speaker, before(age + length), before(age), conversation),
            SpeechEvent::AgentLeft => {
                self.finish(conversation, now);
                self.is_other_speaking = false;
                self.is_agent_engaged = false;
                None
            }
        }
    }

    /// The peer's speech so far needs no reply, as during a hold or after a key.
    pub fn excuse_agent(&mut self) {
        self.unanswered = [None; 2];
        self.question = None;
    }

    /// Adds the speech and the wait that the end of the call cuts short.
    pub fn finish(&mut self, conversation: &mut Conversation, now: Instant) {
        if self.is_agent_engaged && self.agent_since.is_none() {
            self.note_wait(now, conversation);
        }
        for (is_agent, since) in [
            (false, self.peer_since.take()),
            (true, self.agent_since.take()),
        ] {
            if let Some(since) = since {
                self.add_utterance(is_agent, since, now, conversation);
            }
        }
        self.excuse_agent();
    }

    /// The next time to look for a transfer that excuses the agent, and then to call [`Self::handle_timeout`].
    ///
    /// That is when the agent would count as silent, and a quarter of the timeout before. So an agent whose transfer has just
    /// failed has time to say so.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        let silent_at = self.silent_at()?;
        let early = silent_at - self.silence_timeout / 4;
        Some(if self.checked_at < early {
            early
        } else {
            silent_at
        })
    }

    /// The instant at which the agent counts as silent, unless somebody speaks before.
    ///
    /// That is when two turns have no reply, and the first has waited for the timeout. The second gets half of it, because the
    /// first may have needed no reply.
    fn silent_at(&self) -> Option<Instant> {
        if !self.is_agent_engaged
            || self.has_reported
            || self.agent_since.is_some()
            || self.is_other_speaking
        {
            return None;
        }
        let mut turns = self.turns();
        let first = turns.next()? + self.silence_timeout;
        let second = turns.next()? + self.silence_timeout / 2;
        Some(first.max(second))
    }

    /// Returns `true` when the agent has fallen silent, and then not again before it has spoken.
    pub fn handle_timeout(&mut self, conversation: &mut Conversation, now: Instant) -> bool {
        self.checked_at = now;
        let is_silent = self.silent_at().is_some_and(|at| at <= now);
        if is_silent {
            self.note_wait(now, conversation);
            self.has_reported = true;
        }
        is_silent
    }

    fn begin(
        &mut self,
        speaker: Speaker,
        at: Instant,
        conversation: &mut Conversation,
    ) -> Option<Duration> {
        match speaker {
            Speaker::Peer => {
                self.peer_since = Some(at);
                let turn = self.question.take().filter(|end| at - *end >= TURN_PAUSE);
                if let Some(free) = self.unanswered.iter_mut().find(|turn| turn.is_none()) {
                    *free = turn;
                }
                None
            }
            Speaker::Agent => {
                self.agent_since = Some(at);
                self.is_agent_engaged = true;
                self.has_reported = false;
                self.reply(at, conversation)
            }
            Speaker::Other => {
                self.is_other_speaking = true;
                self.excuse_agent();
                None
            }
        }
    }

    fn end(
        &mut self,
        speaker: Speaker,
        began: Instant,
        ended: Instant,
        conversation: &mut Conversation,
    ) -> Option<Duration> {
        match speaker {
            Speaker::Peer => {
                self.peer_since = None;
                self.question = Some(ended);
                self.add_utterance(false, began, ended, conversation);
                let agent_since = self.agent_since?;
                // A quick reply begins before the end of its question is certain.
                if agent_since >= ended {
                    return self.reply(agent_since, conversation);
                }
                let is_ignored = agent_since <= began && ended - began >= MIN_INTERRUPTION;
                conversation.ignored_interruptions += u32::from(is_ignored);
            }
            Speaker::Agent => {
                self.agent_since = None;
                self.add_utterance(true, began, ended, conversation);
                self.unanswered = [None; 2];
                // An agent that has stopped for the peer still owes its reply.
                self.question
                    .take_if(|question| ended - *question >= MIN_INTERRUPTION);
            }
            Speaker::Other => {
                self.is_other_speaking = false;
                self.is_agent_engaged = self.agent_since.is_some();
                self.excuse_agent();
            }
        }
        None
    }

    /// The agent has begun to speak.
    fn reply(&mut self, at: Instant, conversation: &mut Conversation) -> Option<Duration> {
        let question = self.question;
        self.note_wait(at, conversation);
        self.excuse_agent();
        let time = at.checked_duration_since(question?)?;
        if conversation.reply_times.len() < Conversation::MAX_REPLIES {
            conversation.reply_times.push(time);
        }
        Some(time)
    }

    fn note_wait(&self, until: Instant, conversation: &mut Conversation) {
        if let Some(since) = self.turns().next() {
            conversation.longest_wait = conversation.longest_wait.max(until - since);
        }
    }

    /// The ends of the turns without a reply, oldest first.
    fn turns(&self) -> impl Iterator<Item = Instant> {
        self.unanswered.into_iter().chain([self.question]).flatten()
    }

    fn add_utterance(
        &self,
        is_agent: bool,
        began: Instant,
        ended: Instant,
        conversation: &mut Conversation,
    ) {
        let length = ended - began;
        if is_agent {
            conversation.agent_talk_time += length;
        } else {
            conversation.peer_talk_time += length;
        }
        if conversation.utterances.len() < Conversation::MAX_UTTERANCES {
            let offset = began - self.answered_at;
            conversation.utterances.push(Utterance {
                is_agent,
                offset,
                length,
            });
        }
    }
}
