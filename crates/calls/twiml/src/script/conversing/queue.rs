//! The texts, files and digits of an application that wait for their turn.
//!
//! A *reply* is one file, one string of digits, or the tokens up to one with `last`. An *item* is the part of a reply that is played
//! at once, such as a clause.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_model::CallbackUrl;

use crate::conversation::InputKinds;
use crate::conversation::clauses::{self, Clauses, Token};
use crate::{Conversation, Play, ReplyOptions};

/// The most items that may wait: about an hour of speech.
const MAX_ITEMS: usize = 1_024;
/// The wait for the next token, after which an unfinished clause is spoken. Some applications never send `last`.
const TOKEN_TIMEOUT: Duration = Duration::from_millis(300);
/// The same within SSML, which cannot be spoken in halves.
const MARKUP_TIMEOUT: Duration = Duration::from_secs(2);

pub(super) struct Queue {
    /// The first one may be playing.
    items: VecDeque<Item>,
    /// The reply that still gets tokens.
    open: Option<OpenReply>,
    /// The number of the newest reply.
    last_reply: u64,
    interrupted_by: InputKinds,
    is_preemptible: bool,
}

pub(super) struct Item {
    pub(super) content: Content,
    /// The number of its reply.
    pub(super) reply: u64,
    pub(super) interrupted_by: InputKinds,
    pub(super) is_preemptible: bool,
}

pub(super) enum Content {
    Clause {
        text: String,
        language: Option<Box<str>>,
    },
    File {
        source: CallbackUrl,
        times: u16,
        played: u16,
    },
    Digits(Box<str>),
}

struct OpenReply {
    clauses: Clauses,
    language: Option<Box<str>>,
    options: ReplyOptions,
    last_token_at: Instant,
}

impl Queue {
    pub(super) fn new(settings: &Conversation) -> Self {
        Self {
            items: VecDeque::new(),
            open: None,
            last_reply: 0,
            interrupted_by: settings.interrupted_by,
            is_preemptible: settings.is_preemptible,
        }
    }

    pub(super) fn get(&self, index: usize) -> Option<&Item> {
        self.items.get(index)
    }

    pub(super) fn last_reply(&self) -> u64 {
        self.last_reply
    }

    pub(super) fn has_open_reply(&self) -> bool {
        self.open.is_some()
    }

    pub(super) fn has_overflowed(&self) -> bool {
        self.items.len() > MAX_ITEMS
    }

    pub(super) fn is_empty(&self) -> bool {
        self.items.is_empty()
            && self
                .open
                .as_ref()
                .is_none_or(|open| open.clauses.is_blank())
    }

    pub(super) fn add_token(
        &mut self,
        token: &Token,
        language: Option<Box<str>>,
        options: ReplyOptions,
        now: Instant,
    ) {
        let mut open = self.open.take().unwrap_or_else(|| {
            self.last_reply += 1;
            OpenReply {
                clauses: Clauses::default(),
                language: language.clone(),
                options,
                last_token_at: now,
            }
        });
        if open.language != language && !clauses::is_blank(token.as_str()) {
            self.add_clause(open.clauses.take_rest(), &open);
            open.language = language;
        }
        open.options = options.or(open.options);
        open.last_token_at = now;
        for clause in open.clauses.push(token) {
            self.add_clause(clause, &open);
        }
        self.open = Some(open);
    }

    /// Adds a whole reply.
    pub(super) fn add_reply(&mut self, content: Content, options: ReplyOptions) {
        self.close_reply();
        self.last_reply += 1;
        self.add_item(content, options);
    }

    /// Makes an item of the unfinished clause.
    pub(super) fn flush(&mut self) {
        if let Some(mut open) = self.open.take_if(|open| !open.clauses.is_blank()) {
            self.add_clause(open.clauses.take_rest(), &open);
            self.open = Some(open);
        }
    }

    pub(super) fn close_reply(&mut self) {
        self.flush();
        self.open = None;
    }

    /// The time for [`Self::flush`].
    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        let open = self.open.as_ref().filter(|open| !open.clauses.is_blank())?;
        if open.clauses.is_within_markup() {
            return Some(open.last_token_at + MARKUP_TIMEOUT);
        }
        // Half a sentence can wait for its rest as long as the caller has something to hear.
        (self.items.is_empty() || open.clauses.is_sentence())
            .then(|| open.last_token_at + TOKEN_TIMEOUT)
    }

    /// Counts one playback of the first item. Returns whether it is to be played again.
    pub(super) fn count_playback(&mut self) -> bool {
        let first = self.items.front_mut().map(|item| &mut item.content);
        let Some(Content::File { times, played, .. }) = first else {
            return false;
        };
        *played += 1;
        played < times
    }

    pub(super) fn pop(&mut self) -> Option<Item> {
        self.items.pop_front()
    }

    pub(super) fn remove(&mut self, is_removed: impl Fn(&Item) -> bool) {
        self.items.retain(|item| !is_removed(item));
    }

    /// Removes the replies up to the one with this number.
    pub(super) fn remove_through(&mut self, reply: u64) {
        self.remove(|item| item.reply <= reply);
        if self.last_reply == reply {
            self.open = None;
        }
    }

    fn add_clause(&mut self, text: String, reply: &OpenReply) {
        if !clauses::is_blank(&text) {
            let language = reply.language.clone();
            self.add_item(Content::Clause { text, language }, reply.options);
        }
    }

    fn add_item(&mut self, content: Content, options: ReplyOptions) {
        self.items.push_back(Item {
            content,
            reply: self.last_reply,
            interrupted_by: options.interrupted_by.unwrap_or(self.interrupted_by),
            is_preemptible: options.is_preemptible.unwrap_or(self.is_preemptible),
        });
    }
}

impl Item {
    /// Whether it is a file that repeats until it is stopped, such as music.
    pub(super) fn is_endless(&self) -> bool {
        matches!(
            self.content,
            Content::File {
                times: Play::MAX_TIMES,
                ..
            }
        )
    }

    /// Empty for a file and for digits.
    pub(super) fn text(&self) -> &str {
        match &self.content {
            Content::Clause { text, .. } => text,
            Content::File { .. } | Content::Digits(_) => "",
        }
    }
}

impl Content {
    /// A `times` of zero stands for the most, as in `<Play>`.
    pub(super) fn file(source: CallbackUrl, times: u16) -> Self {
        let times = match times {
            1..Play::MAX_TIMES => times,
            _ => Play::MAX_TIMES,
        };
        Self::File {
            source,
            times,
            played: 0,
        }
    }
}
