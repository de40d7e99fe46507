//! The catalog's receivers of call events.

use tandem_model::WebhookId;
use tandem_provisioning::Command;
use tandem_wire::admin::{DeleteWebhookRequest, DeleteWebhookResponse};

use crate::auth::Grant;
use crate::context::Context;
use crate::{Answer, Api, ApiError};

impl Api {
    pub(crate) async fn delete_webhook(
        &self,
        context: &Context,
        request: DeleteWebhookRequest,
    ) -> Result<Answer<DeleteWebhookResponse>, ApiError> {
        context.caller.check(Grant::SipAdmin)?;
        let id = WebhookId::try_new(&request.id)
            .map_err(|error| ApiError::invalid(format!("id: {error}")).with("field", "id"))?;
        let receipt = self.execute(context, Command::DeleteWebhook(id)).await?;
        Ok(Answer {
            revision: Some(receipt.revision),
            ..DeleteWebhookResponse {}.into()
        })
    }
}
