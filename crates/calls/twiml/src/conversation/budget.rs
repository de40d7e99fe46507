//! Limits the work that one application can cause on the SIP thread, which all calls share.

use std::time::Instant;

use tandem_limits::{Rate, TokenBucket};

use super::ConversationCommand;
use super::command::MAX_MESSAGE_LEN;

/// The bytes of text. Speech takes 15 to 50 a second, depending on its alphabet, and the rest is for markup and for replies that
/// the caller interrupts. The longest message fits into the burst.
const TEXT_RATE: Rate = Rate::per_second(1 << 10, MAX_MESSAGE_LEN as u32);
/// The least that a token counts for, in bytes, because each one wakes the call.
const MIN_TOKEN_COST: usize = 8;
/// The bytes that every other message counts for. It may start a request, or change the call's leg.
const COMMAND_COST: usize = 64;

/// The text that the `<ConversationRelay>` sessions of one call may still send: 64 KiB at once, and then 1 KiB a second.
#[derive(Default)]
pub struct ConversationBudget(TokenBucket);

impl ConversationBudget {
    /// Counts a message. `false` if it exceeds the budget, which must fail the session. `end` is free.
    pub fn take(&mut self, command: &ConversationCommand, now: Instant) -> bool {
        let cost = match command {
            ConversationCommand::Text { token, .. } => token.as_str().len().max(MIN_TOKEN_COST),
            ConversationCommand::Play { .. }
            | ConversationCommand::SendDigits(_)
            | ConversationCommand::Language { .. } => COMMAND_COST,
            ConversationCommand::End(_) => return true,
        };
        u32::try_from(cost).is_ok_and(|cost| self.0.take_many(cost, TEXT_RATE, now))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use serde_json::{Value, json};

    use super::*;

    /// How many of 10,000 equal messages are accepted in a row.
    fn accepted(message: &Value, interval: Duration) -> usize {
        let command = ConversationCommand::parse(&message.to_string()).expect("valid");
        let mut budget = ConversationBudget::default();
        let start = Instant::now();
        (0..10_000)
            .take_while(|number| budget.take(&command, start + interval * *number))
            .count()
    }

    #[test]
    fn floods_exceed_the_budget() {
        for (message, count) in [
            (json!({"type": "text", "token": "b. ".repeat(21_000)}), 1),
            (json!({"type": "text", "token": ""}), 8_192),
            (json!({"type": "language", "ttsLanguage": "de"}), 1_024),
        ] {
            assert_eq!(accepted(&message, Duration::ZERO), count);
        }
    }

    #[test]
    fn language_model_may_talk_without_pause() {
        let token = json!({"type": "text", "token": " word"});
        assert_eq!(accepted(&token, Duration::from_millis(10)), 10_000);
    }
}
