//! The record of one account, and the rules by which a REGISTER, another node's copy and the passing of time change it.
//!
//! Removed bindings and ended dialogs stay until they expire, so that an older copy cannot bring them back. A *sweep*
//! is the periodic pass that drops expired entries.

use std::cmp::Reverse;
use std::time::Duration;

use tandem_model::{Revision, Timestamp};

use crate::time::{NEVER, after, next_version};
use crate::{AccountDialog, Binding, DialogState, MessageSummary, Presence, Refusal, Register};

/// The most removed bindings that an account keeps.
const MAX_REMOVED: usize = 8;
/// The most dialogs that an account keeps. Ended ones go first.
const MAX_DIALOGS: usize = 32;
/// A dialog lasts this long after its process has last confirmed it: three rounds of sweeps.
pub(crate) const DIALOG_LEASE: Duration = Duration::from_secs(12);

/// The soft state of one account, as nodes exchange it. The newest copy of each binding, of each dialog and of the
/// message counts wins, so records can be merged in any order.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Record {
    /// Includes removed bindings.
    pub bindings: Vec<Binding>,
    /// Boxed, because most accounts have none.
    pub activity: Option<Box<Activity>>,
    /// The latest revision that a writer had applied. An older catalog cannot judge this record.
    pub revision: Revision,
}

/// The calls and messages of an account.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Activity {
    /// Includes ended dialogs.
    pub dialogs: Vec<AccountDialog>,
    pub messages: MessageSummary,
    /// Zero if the counts were never set.
    pub messages_updated_at: Timestamp,
}

impl Record {
    pub(crate) fn presence(&self, now: Timestamp) -> Presence {
        let live = self.bindings.iter().filter(|binding| binding.is_live(now));
        let mut presence = Presence {
            bindings: live.cloned().collect(),
            ..Presence::default()
        };
        presence
            .bindings
            .sort_by_key(|binding| Reverse((binding.q, binding.updated_at)));
        if let Some(activity) = &self.activity {
            let is_live = |dialog: &&AccountDialog| {
                dialog.state != DialogState::Terminated && now < dialog.expires_at
            };
            presence
                .dialogs
                .extend(activity.dialogs.iter().filter(is_live));
            presence.messages = activity.messages;
        }
        presence
    }

    /// Applies all of a request or nothing (RFC 3261 §10.3, steps 6 and 7). `bindings` are those that it asks for.
    pub(crate) fn register(
        &mut self,
        request: &Register<'_>,
        bindings: Vec<Binding>,
        now: Timestamp,
    ) -> Result<(), Refusal> {
        let is_named = |old: &Binding| {
            // Some phones leave out `reg-id` when they unregister.
            let names =
                |new: &Binding| new.has_key_of(old) || (new.reg_id == 0 && new.uri() == old.uri());
            // A phone that unregisters its former contact must keep the new one.
            let succeeds = |new: &Binding| new.is_live(now) && new.succeeds(old);
            request.removes_all || bindings.iter().any(|new| names(new) || succeeds(new))
        };
        // An equal CSeq is accepted, against RFC 3261 §10.3: with fresh credentials it cannot be a delayed copy.
        let is_later = |old: &Binding| {
            old.is_live(now) && old.call_id_hash == request.call_id_hash && old.cseq > request.cseq
        };
        if self
            .bindings
            .iter()
            .any(|old| is_later(old) && is_named(old))
        {
            return Err(Refusal::OUT_OF_ORDER);
        }
        let latest = self.bindings.iter().map(|old| old.updated_at).max();
        let updated_at = next_version(latest.unwrap_or_default(), now);
        for old in self.bindings.iter_mut().filter(|old| is_named(old)) {
            old.is_removed = true;
            // A node that is away may have an earlier version, which lasts longer than the last one.
            old.expires_at = after(now, request.max_expiry);
        }
        for new in bindings.into_iter().filter(|new| new.is_live(now)) {
            self.merge_binding(Binding { updated_at, ..new });
        }
        // A phone that restarts leaves a binding behind, which must not lock it out.
        self.bindings
            .sort_by_key(|binding| Reverse(binding.updated_at));
        let live = self
            .bindings
            .iter_mut()
            .filter(|binding| binding.is_live(now));
        live.skip(request.max_contacts)
            .for_each(|binding| binding.is_removed = true);
        self.limit_removed();
        Ok(())
    }

    /// Takes the newer entries of another copy. Returns whether this record has changed.
    pub(crate) fn merge(&mut self, other: Self) -> bool {
        // The limits may drop an entry at once. If that counted as news, two nodes would exchange it for ever.
        let before = self.clone();
        for binding in other.bindings {
            self.merge_binding(binding);
        }
        self.limit_removed();
        if let Some(other) = other.activity {
            let own = self.activity.get_or_insert_default();
            if other.messages_updated_at > own.messages_updated_at {
                own.messages = other.messages;
                own.messages_updated_at = other.messages_updated_at;
            }
            other
                .dialogs
                .into_iter()
                .for_each(|dialog| own.merge_dialog(dialog));
        }
        *self != before
    }

    fn merge_binding(&mut self, new: Binding) {
        match self.bindings.iter_mut().find(|old| old.has_key_of(&new)) {
            Some(old) if old.version() >= new.version() => {}
            Some(old) => *old = new,
            None => {
                // `push` alone would make room for four.
                self.bindings.reserve_exact(1);
                self.bindings.push(new);
            }
        }
    }

    fn limit_removed(&mut self) {
        self.bindings
            .sort_by_key(|binding| Reverse((binding.updated_at, binding.key())));
        let mut removed = 0;
        self.bindings.retain(|binding| {
            removed += usize::from(binding.is_removed);
            !binding.is_removed || removed <= MAX_REMOVED
        });
    }

    /// Returns whether a binding was removed.
    pub(crate) fn remove_bindings(&mut self, is_over: impl Fn(&Binding) -> bool) -> bool {
        let mut has_changed = false;
        for binding in self
            .bindings
            .iter_mut()
            .filter(|binding| !binding.is_removed && is_over(binding))
        {
            binding.is_removed = true;
            has_changed = true;
        }
        has_changed
    }

    /// Extends the dialogs of this process, and drops expired entries. Returns whether anything has changed.
    pub(crate) fn sweep(&mut self, process: u64, now: Timestamp) -> bool {
        let count = self.bindings.len();
        self.bindings.retain(|binding| now < binding.expires_at);
        let mut has_changed = self.bindings.len() != count;
        if let Some(activity) = &mut self.activity {
            activity.dialogs.retain_mut(|dialog| {
                let is_own = dialog.process == process && dialog.state != DialogState::Terminated;
                if is_own {
                    // The smallest step, so that a gateway that has taken the call over keeps it.
                    dialog.updated_at = after(dialog.updated_at, Duration::from_nanos(1));
                    dialog.expires_at = after(now, DIALOG_LEASE);
                }
                has_changed |= is_own || now >= dialog.expires_at;
                now < dialog.expires_at
            });
        }
        self.activity
            .take_if(|activity| **activity == Activity::default());
        has_changed
    }

    /// The time from which a sweep has work to do.
    pub(crate) fn due_at(&self) -> Timestamp {
        let has_dialogs = self
            .activity
            .as_ref()
            .is_some_and(|activity| !activity.dialogs.is_empty());
        if has_dialogs || self.is_empty() {
            return Timestamp::default();
        }
        self.bindings
            .iter()
            .map(|binding| binding.expires_at)
            .min()
            .unwrap_or(NEVER)
    }

    pub(crate) fn bindings_at(&self, node: u64) -> usize {
        self.bindings
            .iter()
            .filter(|binding| binding.node == node && !binding.is_removed)
            .count()
    }

    /// Whether a phone of the account is registered at this node.
    pub(crate) fn is_registered_at(&self, node: u64) -> bool {
        self.bindings_at(node) > 0
    }

    /// Whether this process has a call with a phone of the account.
    pub(crate) fn has_call_at(&self, process: u64) -> bool {
        let mut dialogs = self.activity.iter().flat_map(|activity| &activity.dialogs);
        dialogs.any(|dialog| dialog.process == process)
    }

    /// Removes the bindings that needed a connection of an earlier process of this node. Returns whether there were any.
    pub(crate) fn remove_disconnected(&mut self, node: u64) -> bool {
        self.remove_bindings(|one| {
            one.node == node && one.flow.connection == 0 && one.needs_connection()
        })
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.bindings.is_empty() && self.activity.is_none()
    }
}

impl Activity {
    pub(crate) fn merge_dialog(&mut self, new: AccountDialog) {
        match self.dialogs.iter_mut().find(|old| old.id == new.id) {
            Some(old) if old.updated_at >= new.updated_at => {}
            Some(old) => *old = new,
            None => self.dialogs.push(new),
        }
        self.dialogs.sort_by_key(|dialog| {
            (
                dialog.state == DialogState::Terminated,
                Reverse(dialog.updated_at),
            )
        });
        self.dialogs.truncate(MAX_DIALOGS);
    }
}
