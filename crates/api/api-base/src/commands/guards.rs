//! The guard that a write starts or ends.

use tandem_catalog::{Event, GuardEvent, GuardTerms};
use tandem_control_plane::Receipt;

use super::Commands;
use crate::auth::Caller;
use crate::context::{Context, GUARD};
use crate::{ApiError, Code};

impl Commands {
    /// For a dry run: checks that the request's guard, if it asks for one, could watch these events.
    ///
    /// # Errors
    /// As for the write itself.
    pub fn check_guard(&self, context: &Context, events: &[Event]) -> Result<(), ApiError> {
        if self.guard_event(context)?.is_none() {
            return Ok(());
        }
        let cluster = self.plane.cluster_catalog();
        Ok(cluster.guards().check_start(context.project(), events)?)
    }

    /// Checks that this node knows the key of a guard's author. Otherwise it could not tell whether that key is still valid.
    ///
    /// # Errors
    /// `permission_denied` for a key that is neither in the log nor in this node's configuration.
    pub fn check_knows_author(&self, caller: &Caller) -> Result<(), ApiError> {
        let key = caller.key();
        if caller.is_person() || self.key_limits.read(key, |_| ()).is_some() {
            return Ok(());
        }
        let text = format!(
            "the leader does not have the API key {key}, whose rights a guard needs: use a key of `tandem key create`, or configure this one at all voters"
        );
        Err(ApiError::new(Code::PermissionDenied, text).with("field", GUARD))
    }

    pub(super) fn guard_event(&self, context: &Context) -> Result<Option<GuardEvent>, ApiError> {
        if let Some((revision, verdict)) = context.ended_guard.as_deref() {
            return Ok(Some(GuardEvent::Ended(*revision, verdict.clone())));
        }
        let Some(duration) = context.guard else {
            return Ok(None);
        };
        self.check_knows_author(&context.caller)?;
        let role = context.caller.role();
        Ok(Some(GuardEvent::Started(GuardTerms { duration, role })))
    }
}

/// Tells a client that has asked for a guard whether it runs.
pub(super) fn report(context: &Context, receipt: &Receipt) {
    if context.guard.is_none() {
        return;
    }
    if receipt.envelope.guard_event().is_some() {
        context.guarded_revision.get_or_init(|| receipt.revision);
    } else {
        let text = "nothing has changed, so no guard runs";
        context.warnings.add(&[text.to_owned()]);
    }
}
