//! The settings and the messages of `<ConversationRelay>`.
//!
//! In a *conversation*, an application talks with the caller in text over a WebSocket. The node recognises the caller's speech,
//! and speaks the replies. `script/conversing` decides whose turn it is.

mod budget;
pub(crate) mod clauses;
mod command;
mod report;
mod settings;

pub use self::budget::ConversationBudget;
pub use self::clauses::Token;
pub use self::command::{ConversationCommand, InvalidCommand, ReplyOptions};
pub(crate) use self::report::SessionEnd;
pub use self::report::{ConversationOutcome, ConversationReport};
pub use self::settings::Conversation;
pub(crate) use self::settings::InputKinds;
