//! Logs the outcome of a command at debug level. Only the kinds of the command and of the refusal are logged, because
//! their content includes phone numbers.

use tandem_catalog::{Command, KeyCommand, Refusal};
use tandem_consensus::NotApplied;
use tandem_model::EventId;
use tracing::debug;

use super::{ExecuteError, Receipt};

pub(super) fn outcome(event: &EventId, kind: &str, outcome: &Result<Receipt, ExecuteError>) {
    match outcome {
        Ok(Receipt { revision, envelope }) if envelope.events.is_empty() => {
            debug!(%event, kind, %revision, "command changes nothing");
        }
        Ok(Receipt { revision, .. }) => debug!(%event, kind, %revision, "command recorded"),
        Err(ExecuteError::Refused(refusal)) => {
            debug!(%event, kind, refusal = kind_of_refusal(refusal), "command refused");
        }
        Err(ExecuteError::NameTaken(revision)) => {
            debug!(%event, kind, %revision, "event id belongs to another command");
        }
        Err(ExecuteError::ReceiptDropped(revision)) => {
            debug!(%event, kind, %revision, "event id belongs to a dropped revision");
        }
        // The API forwards the request next, with the same event id.
        Err(ExecuteError::NotApplied(NotApplied::NotLeader { leader })) => {
            debug!(%event, kind, leader, "command left to the leader");
        }
        Err(ExecuteError::NotApplied(cause)) => debug!(%event, kind, %cause, "command not applied"),
        Err(ExecuteError::Unknown(cause)) => {
            debug!(%event, kind, %cause, "command outcome unknown")
        }
    }
}

pub(super) fn kind_of(command: &Command) -> &'static str {
    match command {
        Command::CreateInboundTrunk(..) => "create-inbound-trunk",
        Command::ReplaceInboundTrunk(..) => "replace-inbound-trunk",
        Command::UpdateInboundTrunk(..) => "update-inbound-trunk",
        Command::CreateOutboundTrunk(..) => "create-outbound-trunk",
        Command::ReplaceOutboundTrunk(..) => "replace-outbound-trunk",
        Command::UpdateOutboundTrunk(..) => "update-outbound-trunk",
        Command::DeleteTrunk(..) => "delete-trunk",
        Command::CreateRouteSet(..) => "create-route-set",
        Command::ReplaceRouteSet(..) => "replace-route-set",
        Command::DeleteRouteSet(..) => "delete-route-set",
        Command::CreateDispatchRule(..) => "create-dispatch-rule",
        Command::ReplaceDispatchRule(..) => "replace-dispatch-rule",
        Command::UpdateDispatchRule(..) => "update-dispatch-rule",
        Command::DeleteDispatchRule(..) => "delete-dispatch-rule",
        Command::SetCountryRoute(..) => "set-country-route",
        Command::DeleteCountryRoute(..) => "delete-country-route",
        Command::CreateRoutingRule(..) => "create-routing-rule",
        Command::UpdateRoutingRule(..) => "update-routing-rule",
        Command::DetachNumber(..) => "detach-number",
        Command::ReleaseNumber(..) => "release-number",
        Command::SetPolicyTests(..) => "set-policy-tests",
        Command::CreateWebhook(..) => "create-webhook",
        Command::ReplaceWebhook(..) => "replace-webhook",
        Command::DeleteWebhook(..) => "delete-webhook",
        Command::Joining(..) => "joining",
        Command::Trust(..) => "trust",
        Command::CreateAccount(..) => "create-account",
        Command::ReplaceAccount(..) => "replace-account",
        Command::UpdateAccount(..) => "update-account",
        Command::DeleteAccount(..) => "delete-account",
        Command::Project(..) => "change project",
        Command::CompactHistory(..) => "compact history",
        Command::RevokeTokens(..) => "revoke tokens",
        Command::Audit(..) => "audit",
        Command::Vault(..) => "vault",
        Command::ApiKey(KeyCommand::Create(..)) => "create-key",
        Command::ApiKey(KeyCommand::Update(..)) => "update-key",
        Command::ApiKey(KeyCommand::Revoke(..)) => "revoke-key",
        Command::Apply(..) => "apply",
        Command::Rollback(..) => "rollback",
        Command::All(..) => "all",
        Command::Transaction(..) => "transaction",
    }
}

fn kind_of_refusal(refusal: &Refusal) -> &'static str {
    match refusal {
        Refusal::Invalid { .. } => "invalid",
        Refusal::NotFound { .. } => "not-found",
        Refusal::Conflict { .. } => "conflict",
        Refusal::ApiKeys { reason, .. } => reason,
        Refusal::LogBudget { .. } => "log-budget",
        Refusal::PolicyTests { .. } => "policy-tests",
        Refusal::RevisionMismatch { .. } => "revision-mismatch",
    }
}
