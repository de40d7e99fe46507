//! Finds the phone of a call again after it has registered over another flow (RFC 5626 §4.2, §7).

use std::net::SocketAddr;

use tandem_sip_proto::Flow;

use crate::{Binding, hash};

/// The marks by which any process recognises the bindings of one phone among those of its account.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct SavedPhone {
    /// The [`Binding::key`] of the phone; `None` if it has called without a registration.
    pub key: Option<u64>,
    /// A hash of its `+sip.instance`, if it has one.
    pub instance: Option<u64>,
    /// The keys of the bindings that the account had besides.
    pub others: Vec<u64>,
}

/// The phone of a call, and the binding whose flow the call has last adopted.
#[derive(Clone, Debug)]
pub struct CallPhone {
    marks: SavedPhone,
    /// The gateway and the source of that binding.
    followed: Option<(u64, SocketAddr)>,
}

impl CallPhone {
    /// The phone at the other end of a call's flow. `bindings` are those of the call's account.
    #[must_use]
    pub fn at(flow: Flow, bindings: &[Binding]) -> Self {
        let own = bindings.iter().find(|binding| {
            binding.flow.transport == flow.transport
                && (binding.flow.peer == flow.peer || binding.target() == flow.peer)
        });
        Self::with_binding(own, bindings)
    }

    /// The phone of a call that another process had. None of its bindings counts as followed.
    #[must_use]
    pub fn restore(marks: SavedPhone) -> Self {
        Self {
            marks,
            followed: None,
        }
    }

    /// The state from which another process continues.
    #[must_use]
    pub fn save(&self) -> SavedPhone {
        self.marks.clone()
    }

    /// Whether the phone's binding is gone, or has lost its connection to `own_node`.
    #[must_use]
    pub fn has_lost_flow(&self, own_node: u64, bindings: &[Binding]) -> bool {
        let is_closed = |binding: &Binding| {
            binding.node == own_node
                && binding.flow.transport.is_reliable()
                && binding.flow.connection == 0
        };
        self.marks.key.is_some_and(|key| {
            bindings
                .iter()
                .find(|binding| binding.key() == key)
                .is_none_or(is_closed)
        })
    }

    /// Returns the phone's newest usable binding, unless that was returned before. `flow` is the call's current one, and
    /// `is_lost` says that it no longer reaches the phone.
    ///
    /// The transport never changes, so that a call over TLS cannot continue in the clear.
    pub fn follow<'a>(
        &mut self,
        flow: Flow,
        is_lost: bool,
        bindings: &'a [Binding],
        is_usable: impl Fn(&Binding) -> bool,
    ) -> Option<&'a Binding> {
        let newest = bindings
            .iter()
            .filter(|binding| binding.flow.transport == flow.transport && binding.path().is_empty())
            .filter(|binding| self.recognises(binding, flow, is_lost) && is_usable(binding))
            .max_by_key(|binding| binding.updated_at)?;
        if self.followed == Some((newest.node, newest.flow.peer)) {
            return None;
        }
        *self = Self::with_binding(Some(newest), bindings);
        Some(newest)
    }

    /// Lets [`Self::follow`] return the last binding again.
    pub fn unfollow(&mut self) {
        self.followed = None;
    }

    fn with_binding(own: Option<&Binding>, bindings: &[Binding]) -> Self {
        let key = own.map(Binding::key);
        let keys = bindings.iter().map(Binding::key);
        Self {
            marks: SavedPhone {
                key,
                instance: own.and_then(instance_of),
                others: keys.filter(|other| Some(*other) != key).collect(),
            },
            followed: own.map(|binding| (binding.node, binding.flow.peer)),
        }
    }

    fn recognises(&self, binding: &Binding, flow: Flow, is_lost: bool) -> bool {
        let key = binding.key();
        if self.marks.key == Some(key) {
            return true;
        }
        let is_new = !self.marks.others.contains(&key);
        match self.marks.instance {
            // Another flow that the phone had all along is only a reserve.
            Some(instance) => instance_of(binding) == Some(instance) && (is_new || is_lost),
            // Many phones have no instance, and write the port of each new connection into their Contact. This guess could
            // hit a second phone of the account behind the same NAT, so it never replaces a flow that may still work.
            None => is_lost && is_new && binding.flow.peer.ip() == flow.peer.ip(),
        }
    }
}

fn instance_of(binding: &Binding) -> Option<u64> {
    let urn = Some(binding.instance()).filter(|urn| !urn.is_empty())?;
    Some(hash::of(
        urn.bytes().map(|octet| octet.to_ascii_lowercase()),
    ))
}
