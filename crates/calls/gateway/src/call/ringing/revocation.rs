//! Ends the calls of accounts that were disabled or deleted, and of API keys that were revoked with their calls.
//! Each SIP thread of each node does so for its own calls.

use std::time::{Duration, Instant};

use tandem_catalog::ClusterCatalog;
use tandem_dispatch::BuiltInRule;
use tandem_model::{AccountId, ProjectState, ReasonCode, Revision};

use crate::call::options::CallProfile;
use crate::call::{CallContext, Side};

/// How often a thread with calls looks for a new catalog. This also bounds the cost of a burst of changes.
const CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// Tells when the calls of a thread must be compared with the catalog.
pub(crate) struct Revocations {
    due_at: Instant,
    checked: Revision,
}

impl Revocations {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            due_at: now,
            checked: Revision::ZERO,
        }
    }

    pub(crate) fn due_at(&self) -> Instant {
        self.due_at
    }

    /// Makes the next check run even if the catalog is unchanged, because a call has come from another process.
    pub(crate) fn reset(&mut self) {
        self.checked = Revision::ZERO;
    }

    /// Whether a check is due with the catalog of this revision. If so, it counts as done.
    fn take_due(&mut self, revision: Revision, now: Instant) -> bool {
        if now < self.due_at {
            return false;
        }
        self.due_at = now + CHECK_INTERVAL;
        std::mem::replace(&mut self.checked, revision) != revision
    }
}

/// `Some` if the call's API key ends its calls, or if
/// the peer's account, or the account whose quota the call uses, is disabled or deleted. The latter covers a
/// call that a phone has transferred and left. An emergency call goes on.
fn reason_to_end(call: CallProfile<'_>, catalog: &ClusterCatalog) -> Option<ReasonCode> {
    let quota_owner = match call.side {
        Side::Inbound(_) if call.built_in_rule() == Some(BuiltInRule::Emergency) => return None,
        Side::Outbound(outbound) if outbound.request().is_emergency => return None,
        Side::Inbound(_) => None,
        Side::Outbound(outbound) => outbound.request().owner.account.as_ref(),
    };
    let project = catalog.projects().get(call.id.project());
    if project.is_some_and(|project| project.spec.state == ProjectState::Closed) {
        return Some(ReasonCode::ProjectSuspended);
    }
    if catalog.api_keys().ends_calls_of(call.api_key()) {
        return Some(ReasonCode::KeyEnded);
    }
    let is_blocked = |id: &AccountId| {
        let account = catalog
            .containing(id.as_str())
            .accounts()
            .by_id(id.as_str());
        account.is_none_or(|account| account.spec.options().is_disabled)
    };
    call.info
        .account_id()
        .into_iter()
        .chain(quota_owner)
        .any(is_blocked)
        .then_some(ReasonCode::AccountDisabled)
}

/// Compares the calls with the catalog, if that is due and the catalog has changed.
pub(crate) fn end_revoked(cx: &mut CallContext<'_>) {
    if !cx
        .revocations
        .take_due(cx.services.plane.revision(), cx.now)
    {
        return;
    }
    let catalog = cx.services.plane.cluster_catalog();
    let revoked: Vec<_> = cx
        .calls
        .iter()
        .filter(|call| call.closing.is_none())
        .filter_map(|call| Some((call.slot, reason_to_end(call.profile(), &catalog)?)))
        .collect();
    for (slot, reason) in revoked {
        cx.with_call(slot, |call, cx| call.end(reason, cx));
    }
}
