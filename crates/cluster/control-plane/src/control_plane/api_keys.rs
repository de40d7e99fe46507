//! Reads and creates the API keys of the log.

use std::sync::Arc;

use tandem_catalog::{Actor, Command, Event, KeyCommand};
use tandem_model::{ApiKeyForm, ApiKeySpec, SigningKey};

use super::voters::Voters;
use super::{ControlPlane, ExecuteError};
use crate::StoredKeys;

impl ControlPlane {
    /// A handle to the API keys, which follows the log.
    #[must_use]
    pub fn stored_keys(&self) -> StoredKeys {
        StoredKeys::new(
            self.inner.view.api_keys(),
            self.vault().clone(),
            Arc::new(Voters::of(self)),
        )
    }

    /// Creates an API key on behalf of this node, which must lead, and returns it with its secret.
    ///
    /// # Errors
    /// As [`Self::execute`].
    pub async fn create_api_key(
        &self,
        actor: Actor,
        spec: ApiKeySpec,
    ) -> Result<SigningKey, ExecuteError> {
        let form = ApiKeyForm::default();
        let secret = StoredKeys::new_secret(form);
        let sealed = self.vault().seal_api_secret(&secret, spec.role);
        let command = KeyCommand::Create(Box::new(spec), sealed, form);
        let receipt = self.execute(actor, Command::ApiKey(command)).await?;
        let Some(Event::ApiKey(created)) = receipt.envelope.events.first() else {
            unreachable!("an accepted creation records its key");
        };
        Ok(SigningKey::new(created.key().id.as_str(), &secret))
    }
}
