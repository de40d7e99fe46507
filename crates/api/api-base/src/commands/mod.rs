//! Writes to the catalog.
//!
//! The *catalog* is the replicated configuration, such as trunks and rules, and its *revision* grows with each recorded
//! write. The Raft leader *decides* a write: it records or refuses it.

mod destinations;
mod guards;
mod repeats;
mod results;
pub mod targets;

use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use tandem_catalog::{Command, Event, ObjectId};
use tandem_control_plane::{ControlPlane, ExecuteError, Leader, Receipt, Request};
use tandem_sip_proto::RefusedNetworks;
use tandem_telemetry::instruments;

use crate::auth::{Caller, Grant};
use crate::context::Context;
use crate::endpoints::Endpoints;
use crate::keys::LimitsByKey;
use crate::request::Reply;
use crate::warnings::Warnings;
use crate::{ApiError, Code};

pub use results::created;

/// The default of how long a request waits for the revision in `Tandem-Wait-Revision`.
pub const WAIT_TIMEOUT: Duration = Duration::from_secs(5);

/// Checks the commands of all protocols, and submits them to the replicated log.
#[derive(Clone)]
pub struct Commands {
    plane: ControlPlane,
    key_limits: LimitsByKey,
    /// Addresses that outbound trunks must not have.
    refused: RefusedNetworks,
    endpoints: Endpoints,
    warnings: Warnings,
    wait_timeout: Duration,
}

impl Commands {
    pub(crate) fn with_plane(&self, plane: ControlPlane) -> Self {
        Self {
            plane,
            ..self.clone()
        }
    }

    /// `wait_timeout` is how long a request waits for the revision in `Tandem-Wait-Revision`.
    #[must_use]
    pub fn new(
        plane: ControlPlane,
        key_limits: LimitsByKey,
        refused: RefusedNetworks,
        endpoints: Endpoints,
        warnings: Warnings,
        wait_timeout: Duration,
    ) -> Self {
        Self {
            plane,
            key_limits,
            refused,
            endpoints,
            warnings,
            wait_timeout,
        }
    }

    /// Checks that a caller may change the cluster, its keys and its records, or take a copy of them.
    ///
    /// # Errors
    /// `unauthenticated` without `sip.admin`. `permission_denied` without the role admin, and for a key with
    /// `deny_changes`.
    pub fn check_operator(&self, caller: &Caller) -> Result<(), ApiError> {
        caller.check(Grant::Operate)?;
        self.check_key_may_change(caller)
    }

    /// Checks that a caller may create and change projects.
    ///
    /// # Errors
    /// As [`Self::check_operator`], but an editor of all projects passes.
    pub fn check_manages_projects(&self, caller: &Caller) -> Result<(), ApiError> {
        caller.check_manages_projects()?;
        self.check_key_may_change(caller)
    }

    /// # Errors
    /// `permission_denied` for a key with `deny_changes`.
    pub fn check_key_may_change(&self, caller: &Caller) -> Result<(), ApiError> {
        let key = caller.key();
        if !caller.limits(&self.key_limits).denies_changes {
            return Ok(());
        }
        let text = if self.key_limits.configured().contains_key(key) {
            format!("api.key_limits.{key}.deny_changes is set: use another API key")
        } else {
            format!("deny_changes is set for the API key {key}: use another one")
        };
        Err(ApiError::new(Code::PermissionDenied, text))
    }

    /// Checks a command, and has it decided and recorded. The response gets the warnings about its result.
    pub async fn execute(&self, context: &Context, command: Command) -> Result<Receipt, ApiError> {
        let before = self.plane.catalog();
        let updated = updated_rule(&command);
        let receipt = self.execute_without_warnings(context, command).await?;
        let after = self.plane.catalog();
        let events = &receipt.envelope.events;
        context
            .warnings
            .add(&self.warnings.about_write(events, &before, &after));
        // An update that changes nothing has no event, but its rule works no better than before.
        if events.is_empty()
            && let Some(rule) = updated.and_then(|id| after.object(&id))
        {
            context.warnings.add(&self.warnings.about(&rule, &after));
        }
        if let Some(rule) = events.first().and_then(Event::dispatch_rule) {
            self.warnings.log(rule, self.plane.project());
        }
        Ok(receipt)
    }

    /// Like [`Self::execute`], for a method with a dry run, which takes the warnings from its plan.
    pub async fn execute_without_warnings(
        &self,
        context: &Context,
        command: Command,
    ) -> Result<Receipt, ApiError> {
        self.check_key_may_change(&context.caller)?;
        self.check_addresses(&command, &self.plane)?;
        let begun = Instant::now();
        let request = Request {
            actor: context.actor(),
            command,
            comment: context.comment.clone(),
            expected_revision: context.expected_revision,
            event_id: context.event_id.clone(),
            guard: self.guard_event(context)?,
        };
        let receipt = match context.digest.get() {
            // Boxed, because every method that writes contains this future.
            Some(digest) => Box::pin(self.plane.request_once(request, digest)).await,
            None => self.plane.request(request).await,
        };
        let outcome = match &receipt {
            Ok(_) => "recorded",
            Err(
                ExecuteError::Refused(_)
                | ExecuteError::NameTaken(_)
                | ExecuteError::ReceiptDropped(_),
            ) => "refused",
            Err(ExecuteError::NotApplied(_)) => "not-applied",
            Err(ExecuteError::Unknown(_)) => "unknown",
        };
        instruments::command_answered(outcome, begun.elapsed());
        // Tells `decide_here` that the answer comes from the log, and needs no confirmation.
        if !matches!(
            receipt,
            Err(ExecuteError::NotApplied(_) | ExecuteError::Unknown(_))
        ) {
            context.is_decided.store(true, Ordering::Relaxed);
        }
        let receipt = receipt?;
        guards::report(context, &receipt);
        Ok(receipt)
    }

    /// Checks the servers that a command names, in the project of `plane`.
    fn check_addresses(&self, command: &Command, plane: &ControlPlane) -> Result<(), ApiError> {
        if let Command::Transaction(transaction) = command {
            for (project, part) in &transaction.parts {
                self.check_addresses(part, &plane.of_project(*project))?;
            }
            return self.check_addresses(&transaction.own, plane);
        }
        targets::check(command, &plane.catalog(), &self.refused)?;
        destinations::check(command, plane, &self.refused)?;
        self.endpoints.check_command(command, &plane.catalog())
    }

    /// Serves a write on this node, if it can decide it.
    ///
    /// Methods also answer from this node's catalog without a command, for example that an object does not exist. Such an
    /// answer is only given when a majority has confirmed that the catalog is the cluster's.
    ///
    /// # Errors
    /// The errors of `write` and of `check_can_decide`; an *undecided* error, after which the request is tried again,
    /// if the answer cannot be confirmed.
    pub async fn decide_here(
        &self,
        context: &Context,
        write: impl Future<Output = Result<Reply, ApiError>>,
    ) -> Result<Reply, ApiError> {
        self.check_can_decide(context)?;
        // The leadership term is noted before the method reads the catalog, so that the confirmation covers that read.
        // An error here counts only if a confirmation is needed.
        let lead = self.plane.lead().await;
        let served = write.await;
        let is_from_catalog = match &served {
            Ok(reply) => reply.revision.is_some(),
            Err(error) => error.may_depend_on_catalog(),
        };
        // A decision of the log needs no confirmation. Confirming every write would double its time between regions.
        if is_from_catalog && !context.is_trial && !context.is_decided.load(Ordering::Relaxed) {
            let confirmed = async { lead?.confirm().await };
            confirmed.await.map_err(ExecuteError::NotApplied)?;
        }
        served
    }

    /// Fails if another node must decide a write. This runs before the body is parsed, so that only the leader parses
    /// it.
    ///
    /// # Errors
    /// `unauthenticated` without the grant that all writes need, so that such requests do not reach the leader. Otherwise
    /// an undecided error, with which the caller forwards the request.
    fn check_can_decide(&self, context: &Context) -> Result<(), ApiError> {
        let is_repeat = context
            .event_id
            .as_ref()
            .is_some_and(|id| self.plane.has_recorded(id));
        // A repeat of an applied write is answered without a leader, and a trial (see `Context::is_trial`) is meant to
        // run on a follower.
        if is_repeat || context.is_trial || !matches!(self.plane.leader(), Leader::At { .. }) {
            return Ok(());
        }
        context.caller.check_claim(Grant::SipAdmin)?;
        // The method refuses such a role by itself, and knows which one it needs.
        if context.caller.role() < Grant::SipAdmin.least_role() {
            return Ok(());
        }
        Err(ApiError::not_applied("another node leads"))
    }

    /// Waits until this node has applied the revision that the request names.
    ///
    /// # Errors
    /// `unavailable` with both revisions: after the time limit, or at once if this node is isolated.
    pub async fn wait_for_revision(&self, context: &Context) -> Result<(), ApiError> {
        // Anonymous requests are refused anyway, so they need not wait.
        let wanted = context.wait_revision.filter(|_| context.caller.is_known());
        let Some(wanted) = wanted else {
            return Ok(());
        };
        let max_wait = if self.plane.is_isolated() {
            Duration::ZERO
        } else {
            self.wait_timeout
        };
        let Err(behind) = self.plane.wait_for(wanted, max_wait).await else {
            return Ok(());
        };
        let mut error = ApiError::new(Code::Unavailable, behind.to_string())
            .with("reason", "behind")
            .with("wait_revision", behind.wanted.to_string())
            .with("revision", behind.at.to_string());
        if self.plane.is_isolated() {
            error.message += ", and hears no leader that has a majority of the voters";
            error = error.with("isolated", "true");
        }
        Err(error)
    }
}

fn updated_rule(command: &Command) -> Option<ObjectId> {
    let (Command::ReplaceDispatchRule(id, _) | Command::UpdateDispatchRule(id, _)) = command else {
        return None;
    };
    Some(ObjectId::DispatchRule(id.clone()))
}
