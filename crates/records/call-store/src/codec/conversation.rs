//! The stored form of a conversation, in whole milliseconds.

use std::time::Duration;

use tandem_model::{Conversation, Utterance};
use tandem_wire::internal as wire;

pub(super) fn encode(conversation: &Conversation) -> wire::StoredConversation {
    let millis = |time: Duration| u32::try_from(time.as_millis()).unwrap_or(u32::MAX);
    let utterance = |one: &Utterance| wire::StoredUtterance {
        is_agent: one.is_agent,
        offset: millis(one.offset),
        length: millis(one.length),
    };
    wire::StoredConversation {
        reply_times: conversation
            .reply_times
            .iter()
            .copied()
            .map(millis)
            .collect(),
        longest_wait: millis(conversation.longest_wait),
        peer_talk_time: millis(conversation.peer_talk_time),
        agent_talk_time: millis(conversation.agent_talk_time),
        ignored_interruptions: conversation.ignored_interruptions,
        utterances: conversation.utterances.iter().map(utterance).collect(),
    }
}

pub(super) fn decode(stored: &wire::StoredConversation) -> Box<Conversation> {
    let time = |millis: u32| Duration::from_millis(millis.into());
    let utterance = |one: &wire::StoredUtterance| Utterance {
        is_agent: one.is_agent,
        offset: time(one.offset),
        length: time(one.length),
    };
    Box::new(Conversation {
        reply_times: stored.reply_times.iter().copied().map(time).collect(),
        longest_wait: time(stored.longest_wait),
        peer_talk_time: time(stored.peer_talk_time),
        agent_talk_time: time(stored.agent_talk_time),
        ignored_interruptions: stored.ignored_interruptions,
        utterances: stored.utterances.iter().map(utterance).collect(),
    })
}
