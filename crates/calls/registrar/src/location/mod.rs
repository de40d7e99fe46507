//! This node's table of *records*, each with the bindings, calls and waiting messages of one account.
//!
//! The table is split into *shards* by a hash of the account's id. Each change gets a number, by which the disk and
//! subscribers find it. A change that this node has made itself is also noted for the exchange with other nodes.

mod changes;
mod copies;
mod flows;

use std::collections::{BTreeSet, HashMap};

use ahash::RandomState;
use tandem_model::{Account, AccountId, CallId, Revision, Timestamp};
use tandem_sip_proto::RefusedNetworks;

pub use changes::Cursor;

use crate::binding::still_admits;
use crate::binding_flow::Listeners;
use crate::record::DIALOG_LEASE;
use crate::time::{NEVER, after, next_version};
use crate::{
    AccountDialog, Binding, DialogRole, DialogState, MessageSummary, Presence, Record, Refusal,
    Register, hash,
};
use flows::FlowIndex;

/// The number of parts of the table. Sweeps, keep-alives and copies go part by part, so that no request waits for long.
pub const SHARDS: usize = 256;

/// The accounts of one revision of the catalog.
pub trait Directory {
    fn revision(&self) -> Revision;
    fn account(&self, id: &AccountId) -> Option<&Account>;
}

/// The records that one node has (RFC 3261 §10.1). The [`Exchange`](crate::Exchange) decides which these are.
pub struct LocationService {
    node: u64,
    /// Differs after each start of the node.
    process: u64,
    shards: Vec<Shard>,
    /// The number of the last change.
    changes: u64,
    /// The accounts that this node has changed itself, until the exchange takes them.
    written: BTreeSet<AccountId>,
    flows: FlowIndex,
    listeners: Listeners,
}

#[derive(Default)]
struct Shard {
    entries: HashMap<AccountId, Entry, RandomState>,
    /// The number of the last change of any entry.
    changed: u64,
    /// The revision that the last sweep has compared the entries with.
    checked: Revision,
    /// No entry needs a sweep before this time, unless the catalog changes.
    due_at: Timestamp,
    /// The bindings whose flow this node holds.
    own_bindings: usize,
}

#[derive(Default)]
struct Entry {
    record: Record,
    /// The number of its last change.
    changed: u64,
}

impl LocationService {
    /// `process` must be random.
    #[must_use]
    pub fn new(node: u64, process: u64) -> Self {
        let shards = (0..SHARDS).map(|_| Shard::default()).collect();
        Self {
            node,
            process,
            shards,
            changes: 0,
            written: BTreeSet::new(),
            flows: FlowIndex::default(),
            listeners: Listeners::default(),
        }
    }

    /// Applies a request that has authenticated as the account of this revision. Returns the current bindings.
    ///
    /// # Errors
    /// [`Refusal::OUT_OF_ORDER`].
    pub fn register(
        &mut self,
        account: &Account,
        revision: Revision,
        request: &Register<'_>,
        refused: &RefusedNetworks,
        now: Timestamp,
    ) -> Result<Vec<Binding>, Refusal> {
        let bindings = request.bindings(account, self.node, refused, now);
        self.flows
            .watch_connection(request.flow.connection, &account.id);
        let mut outcome = Ok(());
        let record = self.change(&account.id, revision, |record| {
            revoke(record, Some(account), revision);
            outcome = record.register(request, bindings, now);
            true
        });
        outcome.map(|()| record.presence(now).bindings)
    }

    /// Whether a request would only extend bindings that its flow already has at this node.
    #[must_use]
    pub fn is_refresh(&self, account: &AccountId, request: &Register<'_>, now: Timestamp) -> bool {
        let bindings = self
            .record(account)
            .map_or(&[][..], |record| &record.bindings);
        request.only_extends(|texts| {
            bindings.iter().any(|old| {
                old.is_live(now)
                    && old.node == self.node
                    && old.flow.peer == request.flow.peer
                    && old.texts == *texts
            })
        })
    }

    /// The state of an account. Bindings that the account no longer allows are removed first.
    pub fn presence(
        &mut self,
        id: &AccountId,
        directory: &impl Directory,
        now: Timestamp,
    ) -> Presence {
        // `change` would create an entry.
        if !self.shards[shard_of(id)].entries.contains_key(id) {
            return Presence::default();
        }
        let check =
            |record: &mut Record| revoke(record, directory.account(id), directory.revision());
        self.change(id, Revision::ZERO, check).presence(now)
    }

    /// Records the state of a call that this process has with a phone of the account.
    pub fn set_dialog(
        &mut self,
        account: &AccountId,
        revision: Revision,
        call: &CallId,
        role: DialogRole,
        state: DialogState,
        now: Timestamp,
    ) {
        let id = hash::of(call.as_str().bytes());
        let process = self.process;
        self.change(account, revision, |record| {
            let activity = record.activity.get_or_insert_default();
            let old = activity.dialogs.iter().find(|dialog| dialog.id == id);
            // A gateway that resumes after a pause drops the calls that another one has taken over.
            let is_taken_over =
                |old: &AccountDialog| old.process != process && state == DialogState::Terminated;
            if old.is_some_and(|old| {
                (old.process, old.state) == (process, state) || is_taken_over(old)
            }) {
                return false;
            }
            let updated_at = old.map_or(now, |old| next_version(old.updated_at, now));
            let expires_at = after(now, DIALOG_LEASE);
            activity.merge_dialog(AccountDialog {
                id,
                process,
                role,
                state,
                updated_at,
                expires_at,
            });
            true
        });
    }

    /// Replaces the counts of an account's voice messages.
    pub fn set_messages(
        &mut self,
        account: &AccountId,
        revision: Revision,
        messages: MessageSummary,
        now: Timestamp,
    ) {
        self.change(account, revision, |record| {
            let activity = record.activity.get_or_insert_default();
            activity.messages = messages;
            activity.messages_updated_at = next_version(activity.messages_updated_at, now);
            true
        });
    }

    /// Drops expired and revoked state, and extends the dialogs of this process. Call it every 4 s for each shard below
    /// [`SHARDS`].
    pub fn sweep(&mut self, shard: usize, directory: &impl Directory, now: Timestamp) {
        let shard = &mut self.shards[shard];
        let revision = directory.revision();
        let is_checked = std::mem::replace(&mut shard.checked, revision) == revision;
        if is_checked && now < shard.due_at {
            return;
        }
        shard.own_bindings = 0;
        shard.due_at = NEVER;
        shard.entries.retain(|id, Entry { record, changed }| {
            // An emptied record has stayed for one round, so that subscribers have seen the change.
            if record.is_empty() {
                return false;
            }
            let is_revoked = !is_checked && revoke(record, directory.account(id), revision);
            if record.sweep(self.process, now) || is_revoked {
                self.changes += 1;
                *changed = self.changes;
                shard.changed = self.changes;
            }
            // The other nodes revoke and expire by themselves, but only this one can extend its dialogs.
            if record.has_call_at(self.process) {
                self.written.insert(id.clone());
            }
            shard.own_bindings += record.bindings_at(self.node);
            shard.due_at = shard.due_at.min(record.due_at());
            true
        });
    }

    /// The number of bindings whose flow this node holds. Expired ones count until their sweep.
    #[must_use]
    pub fn own_bindings(&self) -> usize {
        self.shards.iter().map(|shard| shard.own_bindings).sum()
    }

    /// Edits a record at the request of a phone, a call or a client, so that other nodes must learn of it.
    fn change(
        &mut self,
        id: &AccountId,
        revision: Revision,
        edit: impl FnOnce(&mut Record) -> bool,
    ) -> &Record {
        if self.edit(id, revision, edit) {
            self.written.insert(id.clone());
        }
        &self.shards[shard_of(id)].entries[id].record
    }

    /// Edits a record, which is created if needed. `edit` and this method return whether it has changed.
    fn edit(
        &mut self,
        id: &AccountId,
        revision: Revision,
        edit: impl FnOnce(&mut Record) -> bool,
    ) -> bool {
        let shard = &mut self.shards[shard_of(id)];
        let entry = shard.entries.entry(id.clone()).or_default();
        entry.record.revision = entry.record.revision.max(revision);
        shard.own_bindings -= entry.record.bindings_at(self.node);
        let has_changed = edit(&mut entry.record);
        if has_changed {
            for binding in &mut entry.record.bindings {
                self.listeners.share(&mut binding.flow);
            }
            self.changes += 1;
            entry.changed = self.changes;
            shard.changed = self.changes;
            // The writer may not have known of a change of the account.
            shard.checked = shard.checked.min(revision);
        }
        shard.own_bindings += entry.record.bindings_at(self.node);
        shard.due_at = shard.due_at.min(entry.record.due_at());
        has_changed
    }
}

pub(crate) fn shard_of(id: &AccountId) -> usize {
    hash::of(id.as_str().bytes()) as usize % SHARDS
}

/// Removes the state that the account of this revision does not allow. Returns whether there was any.
fn revoke(record: &mut Record, account: Option<&Account>, revision: Revision) -> bool {
    match account {
        // The record's writer had a newer catalog, so this one may lack the account or its new password.
        _ if revision < record.revision => false,
        Some(account) => record.remove_bindings(|binding| {
            !still_admits(account, binding.credentials_hash, binding.flow.peer.ip())
        }),
        None => !std::mem::take(record).is_empty(),
    }
}
