use std::time::Duration;

use tandem_model::{HttpMethod, PhoneNumber, StreamSpec, WebhookUrl};

/// One instruction of a document.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verb {
    /// `<Connect><Stream>`: a bot talks with the caller. The next verb waits for its end.
    Connect {
        /// The bot.
        stream: StreamSpec,
        /// Is asked for the next document, which replaces the remaining verbs.
        action: Option<Target>,
    },
    /// `<Start><Stream>`: a stream runs beside the following verbs.
    Start(StreamSpec),
    /// `<Dial>`: a second party is called. The next verb waits for the end of that call.
    Dial(Dial),
    /// `<Pause>`. It does not answer a ringing call.
    Pause(Duration),
    /// `<Reject reason="busy">` is 486, and every other `<Reject>` 603.
    Reject(u16),
    /// `<Hangup>`.
    Hangup,
    /// `<Redirect>`: the document at this URL replaces the remaining verbs.
    Redirect(Target),
    /// Any other verb, such as `<Say>`. It is skipped.
    Unsupported,
}

/// A URL of an application, and the method by which it is asked.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Target {
    /// The absolute URL.
    pub url: WebhookUrl,
    /// POST by default.
    pub method: HttpMethod,
}

/// The settings of `<Dial>`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Dial {
    /// The party to call.
    pub callee: Callee,
    /// The number to show. The outbound trunk must list it.
    pub caller_id: Option<PhoneNumber>,
    /// How long the callee rings; 30 s by default.
    pub timeout: Duration,
    /// Is asked for the next document, which replaces the remaining verbs.
    pub action: Option<Target>,
}

/// The party of a `<Dial>`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Callee {
    /// A number, as text or in `<Number>`. It is called over an outbound trunk.
    Number(PhoneNumber),
    /// The phones of an account: `<Client>USER</Client>` or `<Sip>sip:USER@accounts</Sip>`.
    Account(Box<str>),
}

impl Verb {
    /// Whether the verb can give the caller somebody to talk with.
    pub(crate) fn can_connect(&self) -> bool {
        matches!(
            self,
            Self::Connect { .. } | Self::Dial(_) | Self::Redirect(_)
        )
    }
}
