//! Decides for each kind of event whether an undo takes it back.

use tandem_api_base::ApiError;
use tandem_catalog::{Event, GuardEvent, GuardOutcome, ProjectEvent};
use tandem_control_plane::history::Entry;
use tandem_model::{ProjectState, Revision};

/// The `reason` of the error for a revision that cannot be undone.
const IRREVERSIBLE: &str = "irreversible";

/// Refuses a revision that an undo would leave as it is, wholly or in part. "No changes" would let a script believe that it
/// has undone it.
pub(super) fn check_reversible(revision: Revision, entry: &Entry) -> Result<(), ApiError> {
    let Some(obstacle) = entry.envelope.events.iter().find_map(obstacle) else {
        return Ok(());
    };
    Err(ApiError::invalid(format!("revision {revision} {obstacle}"))
        .with("field", "undo")
        .with("reason", IRREVERSIBLE))
}

/// Why an event is never undone, and the remedy; `None` if it can be.
fn obstacle(event: &Event) -> Option<&'static str> {
    Some(match event {
        Event::Project(ProjectEvent::Set(project))
            if project.spec.state == ProjectState::Closed =>
        {
            "closes a project, which cannot be undone: create a new project, and see its former objects with `tandem history get --at`"
        }
        Event::Project(ProjectEvent::Set(project))
            if project.stamps.created_at == project.stamps.updated_at =>
        {
            "creates a project, and a rollback never closes one: use `tandem project close`"
        }
        Event::ApiKey(_) => "changes an API key, which a rollback never does: use `tandem key`",
        Event::Joining(_) | Event::Trust(_) => {
            "changes a member, a join token or a certificate, which a rollback never does: use `tandem cluster`"
        }
        Event::Vault(_) => {
            "is a step of a rotation of the vault key, which cannot be undone: rotate it again with `tandem vault rotate`"
        }
        Event::TokensRevoked(_) => {
            "revokes the tokens of a participant, which cannot be undone: give that participant a new token"
        }
        Event::Audited(_) => {
            "is a download or an erasure, which cannot be undone: find the change with `tandem history`"
        }
        Event::HistoryCompacted(_) => {
            "is a compaction, which cannot be undone: find the change with `tandem history`"
        }
        Event::Guard(event) => match &**event {
            GuardEvent::Ended(_, verdict) if verdict.outcome != GuardOutcome::Undone => {
                "only ends a guard, which cannot be undone: find the guarded revision with `tandem guard list`"
            }
            // The other events of the revision are undone, and its guard stays as it is.
            GuardEvent::Started(_) | GuardEvent::Ended(..) | GuardEvent::Restored(_) => {
                return None;
            }
        },
        Event::InProject(_, local) => return obstacle(local),
        // It comes with the first webhook, and stays for the next one: receivers have its public key.
        Event::WebhookKeySet(_) => return None,
        Event::Project(ProjectEvent::Set(_) | ProjectEvent::ReservationsRequired(_))
        | Event::PolicyTestsSet(_)
        | Event::InboundTrunkCreated(_)
        | Event::InboundTrunkUpdated(_)
        | Event::InboundTrunkDeleted(_)
        | Event::OutboundTrunkCreated(_)
        | Event::OutboundTrunkUpdated(_)
        | Event::OutboundTrunkDeleted(_)
        | Event::RouteSetCreated(_)
        | Event::RouteSetUpdated(_)
        | Event::RouteSetDeleted(_)
        | Event::DispatchRuleCreated(_)
        | Event::DispatchRuleUpdated(_)
        | Event::DispatchRuleDeleted(_)
        | Event::WebhookCreated(_)
        | Event::WebhookUpdated(_)
        | Event::WebhookDeleted(_)
        | Event::AccountCreated(_)
        | Event::AccountUpdated(_)
        | Event::AccountDeleted(_)
        | Event::CountryRouteSet(_)
        | Event::CountryRouteDeleted(_) => return None,
    })
}
