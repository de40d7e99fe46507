//! Creates, changes and revokes the API keys that are stored in the replicated log. The keys in a node's configuration
//! cannot be changed here.

use std::sync::Arc;

use tandem_api_base::auth::Caller;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::keys::{KeyRing, LimitsByKey};
use tandem_api_base::{Answer, ApiError, Code, Handles, Outcome};
use tandem_catalog::{Command, Event, KeyCommand, OperatorKey, RunningCalls};
use tandem_control_plane::{ControlPlane, ExecuteError, Receipt, StoredKeys, Vault};
use tandem_model::{ApiKey, ApiKeyForm, ApiKeyId, Role};
use tandem_wire::admin as wire;

use super::{from_wire, to_wire, trunks};

/// The methods that the leader serves.
#[derive(Clone)]
pub(crate) struct KeyService {
    plane: ControlPlane,
    commands: Commands,
    ring: KeyRing,
    limits: LimitsByKey,
}

impl KeyService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            ring: handles.key_ring.clone(),
            limits: handles.key_limits.clone(),
        }
    }

    pub(crate) async fn create_key(
        &self,
        context: &Context,
        request: wire::CreateKeyRequest,
    ) -> Outcome<wire::CreateKeyResponse> {
        context.caller.check_manages_keys(&self.plane.catalog())?;
        self.commands.check_key_may_change(&context.caller)?;
        let form = if request.twilio_form {
            ApiKeyForm::Twilio
        } else {
            ApiKeyForm::LiveKit
        };
        let mut spec = Box::new(from_wire::spec(request)?);
        let catalog = self.commands.catalog_before(context).await?;
        trunks::resolve(&catalog, &mut spec.limits.trunks)?;
        let drawn = StoredKeys::new_secret(form);
        let sealed = self.plane.vault().seal_api_secret(&drawn, spec.role);
        let command = KeyCommand::Create(spec, sealed, form);
        let receipt = self.execute(context, command).await?;
        let key = self.key_after(&receipt, None)?;
        // An earlier attempt may have been recorded, whose answer was lost between two nodes.
        let recorded = self.plane.stored_keys().open(&key);
        let recorded = recorded.ok_or_else(|| secret_not_shown(&key.id))?;
        // A client that repeats its request may have the secret already. It is not shown again, because anybody who has
        // learned the request could repeat it too.
        if context.may_be_replayed() && recorded.secret() != drawn {
            return Err(secret_not_shown(&key.id));
        }
        let message = wire::CreateKeyResponse {
            key: Some(to_wire::stored(&key, tandem_telemetry::now())),
            secret: recorded.secret().to_owned(),
        };
        Ok(Answer::at(receipt.revision, message))
    }

    pub(crate) async fn update_key(
        &self,
        context: &Context,
        request: wire::UpdateKeyRequest,
    ) -> Outcome<wire::Key> {
        self.commands.check_operator(&context.caller)?;
        let id = self.id_of_log(&request.id)?;
        let mut update = Box::new(from_wire::update(request)?);
        if let Some(texts) = &mut update.limits.trunks {
            let catalog = self.commands.catalog_before(context).await?;
            trunks::resolve(&catalog, texts)?;
        }
        if let Some(role) = update.role {
            self.check_promotion(&id, role)?;
        }
        let command = KeyCommand::Update(id.clone(), update, self.operator_key(&context.caller));
        self.change(context, &id, command).await
    }

    pub(crate) async fn revoke_key(
        &self,
        context: &Context,
        request: wire::RevokeKeyRequest,
    ) -> Outcome<wire::Key> {
        context.caller.check_manages_keys(&self.plane.catalog())?;
        self.commands.check_key_may_change(&context.caller)?;
        let id = self.id_of_log(&request.id)?;
        let calls = if request.end_calls {
            RunningCalls::End
        } else {
            RunningCalls::Keep
        };
        let command = KeyCommand::Revoke(id.clone(), calls, self.operator_key(&context.caller));
        self.change(context, &id, command).await
    }

    /// Tells a node that lacks a key which revision has all acknowledged changes.
    pub(crate) async fn get_leader_revision(
        &self,
        _: &Context,
        _: wire::GetLeaderRevisionRequest,
    ) -> Outcome<wire::GetLeaderRevisionResponse> {
        self.plane.lead().await.map_err(ExecuteError::NotApplied)?;
        let revision = self.plane.revision().0;
        Ok(wire::GetLeaderRevisionResponse { revision }.into())
    }

    async fn change(
        &self,
        context: &Context,
        id: &ApiKeyId,
        command: KeyCommand,
    ) -> Outcome<wire::Key> {
        let receipt = self.execute(context, command).await?;
        let key = self.key_after(&receipt, Some(id))?;
        Ok(Answer::at(
            receipt.revision,
            to_wire::stored(&key, tandem_telemetry::now()),
        ))
    }

    async fn execute(&self, context: &Context, command: KeyCommand) -> Result<Receipt, ApiError> {
        self.commands
            .execute(context, Command::ApiKey(command))
            .await
    }

    /// The key that a command has recorded, or the one with this id if the command has changed nothing.
    fn key_after(&self, receipt: &Receipt, id: Option<&ApiKeyId>) -> Result<Arc<ApiKey>, ApiError> {
        receipt
            .envelope
            .events
            .iter()
            .filter_map(key_of)
            .rfind(|key| id.is_none_or(|id| key.id == *id))
            .cloned()
            .or_else(|| self.plane.stored_keys().get(id?.as_str()))
            .ok_or_else(|| ApiError::new(Code::Internal, "the command has recorded no API key"))
    }

    /// Refuses the name of a configured key.
    fn id_of_log(&self, text: &str) -> Result<ApiKeyId, ApiError> {
        if self.plane.project().is_default()
            && self.limits.configured().contains_key(text)
            && self.plane.stored_keys().get(text).is_none()
        {
            let text = format!(
                "the API key {text} is in the configuration: change or remove it in the file of each node, and restart them"
            );
            return Err(
                ApiError::new(Code::FailedPrecondition, text).with("reason", "configured-key")
            );
        }
        from_wire::id(text)
    }

    /// Refuses to make an editor or admin of a key whose secret the gateways know.
    fn check_promotion(&self, id: &ApiKeyId, role: Role) -> Result<(), ApiError> {
        let is_exposed = self
            .plane
            .stored_keys()
            .get(id.as_str())
            .is_some_and(|key| {
                id.project() == self.plane.project()
                    && key.spec.role < role
                    && !key.secret.as_ref().is_none_or(Vault::is_sealed_for_voters)
            });
        if role >= Role::Editor && is_exposed && self.plane.vault().key().is_for_voters() {
            let text = format!(
                "role is {role}, but the gateways know the secret of {id}: create a new key with `tandem key create --role {role}`"
            );
            return Err(ApiError::new(Code::FailedPrecondition, text).with("field", "role"));
        }
        Ok(())
    }

    /// Whether a key in a configuration still gives admin access, so that the last admin key of the log may end. A
    /// person who has signed in does not count, because the identity provider may be away or may remove them.
    fn operator_key(&self, caller: &Caller) -> OperatorKey {
        let stored = self.plane.stored_keys();
        let is_operators =
            |name: &str| stored.get(name).is_none() && !self.limits.of(name).denies_changes;
        let is_here = self.ring.configured().any(|key| is_operators(key.name()));
        // The requester may use a key that only its own node has in the configuration.
        let is_requesters = !caller.is_person() && is_operators(caller.key());
        if is_here || is_requesters {
            return OperatorKey::Exists;
        }
        let all = stored.all();
        let lost = all
            .iter()
            .filter(|key| !key.is_revoked() && stored.open(key).is_none());
        OperatorKey::Unknown {
            lost: lost.map(|key| key.id.clone()).collect(),
        }
    }
}

fn key_of(event: &Event) -> Option<&Arc<ApiKey>> {
    let Event::ApiKey(event) = event else {
        return None;
    };
    Some(event.key())
}

fn secret_not_shown(id: &ApiKeyId) -> ApiError {
    let text = format!(
        "an earlier attempt of this request has created the API key {id}, whose secret is not shown again: if you lack \
         the secret, revoke the key and create another one"
    );
    ApiError::new(Code::AlreadyExists, text).with("key", id.to_string())
}
