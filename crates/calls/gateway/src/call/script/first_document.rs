//! Gets the first verbs of a call from its rule or its request, without keeping the SIP thread busy.

use tandem_model::{DispatchRuleId, VoicePolicy};
use tandem_twiml::{Document, Target, Verb};

use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::callbacks::PendingCallback;
use crate::command::ScriptEvent;

/// The longest inline TwiML that is parsed on the SIP thread, in bytes. A task would cost that thread about as much.
const MAX_SHORT_LEN: usize = 1 << 10;

/// How far a call is with the verbs of its rule or its request.
#[derive(Default)]
pub(super) enum FirstDocument {
    #[default]
    Unread,
    /// [`ScriptEvent::Parsed`] follows.
    Parsing { _task: PendingCallback },
    /// `None` for a call without TwiML.
    Ready(Option<Box<Document>>),
    /// The script has begun.
    Taken,
}

impl FirstDocument {
    pub(super) fn read(call: CallProfile<'_>, node: LocalNode<'_>) -> Self {
        if let Some(menu) = call
            .side
            .rule()
            .and_then(|rule| rule.spec.attributes.menu_policy())
        {
            return Self::Ready(Some(Box::new(menu.into())));
        }
        let text = match call.voice_policy() {
            Some(VoicePolicy {
                twiml: Some(text), ..
            }) if text.len() > MAX_SHORT_LEN => text,
            policy => return Self::Ready(policy.and_then(document).map(Box::new)),
        };
        let rule = rule_with_document(call);
        let callbacks = node.services.callbacks.clone();
        if let Some(rule) = &rule
            && let Some(document) = callbacks.rule_documents().get(rule, &text)
        {
            return Self::Ready(Some(Box::new(Document::clone(&document))));
        }
        tracing::debug!(call = %call.id, len = text.len(), "a task parses the inline TwiML of a call");
        let slot = call.slot;
        let sender = node.command_sender.clone();
        let task = async move {
            let document = parse(&text);
            if let Some(rule) = rule {
                callbacks
                    .rule_documents()
                    .insert(rule, text, document.clone());
            }
            ScriptEvent::Parsed(document).post(slot, &sender);
        };
        Self::Parsing {
            _task: node.services.callbacks.spawn("inline TwiML", task),
        }
    }

    /// Parses a document of any length on this thread.
    pub(super) fn read_now(call: CallProfile<'_>) -> Self {
        Self::Ready(call.voice_policy().and_then(document).map(Box::new))
    }

    pub(super) fn is_parsing(&self) -> bool {
        matches!(self, Self::Parsing { .. })
    }

    pub(super) fn is_taken(&self) -> bool {
        matches!(self, Self::Taken)
    }
}

/// `None` if the document may be that of this call alone, as from a request or a routing callback.
fn rule_with_document(call: CallProfile<'_>) -> Option<DispatchRuleId> {
    let rule = call.side.rule()?;
    call.info.route_answer.is_empty().then(|| rule.id.clone())
}

/// `None` if the policy only asks for status callbacks.
fn document(policy: VoicePolicy) -> Option<Document> {
    let Some(url) = policy.url else {
        return policy.twiml.as_deref().map(parse);
    };
    let method = policy.method;
    let mut verbs = Vec::from_iter(policy.parent.map(|_| Verb::Screen));
    verbs.push(Verb::Redirect(Target { url, method }));
    Some(verbs.into())
}

fn parse(text: &str) -> Document {
    // Rules and requests with malformed TwiML have been refused.
    tandem_twiml::parse(text, None).unwrap_or_default()
}
