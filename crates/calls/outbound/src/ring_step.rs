//! The callees that ring together. They are chosen only when their step begins, because a SIP thread cannot wait for the
//! state of their phones.

use tandem_model::AccountId;
use tandem_registrar_io::phones::{Binding, PhoneRegistry};

use crate::OutboundRequest;

/// The next step begins when all calls of the one before have failed.
pub type RingSteps = Vec<RingStep>;

/// Calls that ring together.
pub enum RingStep {
    /// All of these calls.
    All(Vec<OutboundRequest>),
    /// One of these calls to accounts: the first that is registered and not busy, else registered, else any.
    One(Vec<OutboundRequest>),
    /// A call to an account, unless that is busy when the step begins.
    IfIdle(Box<OutboundRequest>),
    /// A call to the number that takes a call which no phone has answered.
    Fallback(Box<OutboundRequest>),
    /// A call to the one phone of an account that has this instance (RFC 5627 §6.1).
    Instance(Box<OutboundRequest>, Box<str>),
}

impl RingStep {
    /// The calls to place. Afterwards the registry has the current bindings of their accounts.
    pub(crate) async fn calls(self, registry: &PhoneRegistry) -> Vec<OutboundRequest> {
        let candidates = match &self {
            Self::All(calls) | Self::One(calls) => &calls[..],
            Self::IfIdle(call) | Self::Fallback(call) | Self::Instance(call, _) => {
                std::slice::from_ref(&**call)
            }
        };
        let accounts: Vec<_> = candidates.iter().filter_map(account_of).cloned().collect();
        // Without an answer, the phones that this node knows still ring.
        registry.look_up(&accounts).await;
        match self {
            Self::All(calls) => calls,
            Self::IfIdle(call)
                if account_of(&call)
                    .is_some_and(|account| registry.presence(account).is_busy()) =>
            {
                Vec::new()
            }
            Self::IfIdle(call) | Self::Fallback(call) => vec![*call],
            Self::One(calls) => {
                // `false` sorts first.
                let best = calls.into_iter().min_by_key(|call| {
                    let presence = account_of(call)
                        .map(|account| registry.presence(account))
                        .unwrap_or_default();
                    (!presence.is_registered(), presence.is_busy())
                });
                best.into_iter().collect()
            }
            Self::Instance(call, instance) => to_instance(*call, &instance, registry)
                .into_iter()
                .collect(),
        }
    }
}

fn account_of(call: &OutboundRequest) -> Option<&AccountId> {
    Some(&call.dial.phones.as_ref()?.account)
}

/// `None` if that phone is not registered.
fn to_instance(
    mut call: OutboundRequest,
    instance: &str,
    registry: &PhoneRegistry,
) -> Option<OutboundRequest> {
    if let Some(phones) = &mut call.dial.phones {
        let mut bindings = registry.bindings(&phones.account);
        bindings.retain(|binding| binding.instance().eq_ignore_ascii_case(instance));
        if bindings.is_empty() {
            return None;
        }
        phones.bindings = bindings.iter().map(Binding::key).collect();
    }
    Some(call)
}
