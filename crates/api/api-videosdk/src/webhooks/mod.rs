//! Webhooks: HTTP endpoints that receive call events.

pub(crate) mod payload;
pub(crate) mod receivers;

use serde::{Deserialize, Serialize};
use tandem_api_base::auth::Grant;
use tandem_api_base::commands::{Commands, created};
use tandem_api_base::messages::webhook::webhook_spec;
use tandem_api_base::signer::SigningKeyGenerator;
use tandem_api_base::{Answer, ApiError, Code, Handles};
use tandem_catalog::{Command, Event, ObjectId, texts};
use tandem_control_plane::{ControlPlane, Vault};
use tandem_model::{WebhookEvent, WebhookId, WebhookSpec, WebhookUrl};
use utoipa::openapi::RefOr;
use utoipa::openapi::schema::{Array, Object, Schema, SchemaFormat, Type};
use utoipa::{PartialSchema, ToSchema};

use crate::answer::{Message, Time, time};
use crate::body::{Body, wrong};
use crate::page::{Page, Search};
use crate::request::{Outcome, RestRequest};
use crate::values::parse_each;

/// The handlers of `sip/webhooks`.
pub(crate) struct Webhooks {
    plane: ControlPlane,
    commands: Commands,
    signing_keys: SigningKeyGenerator,
}

impl Webhooks {
    pub(super) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            signing_keys: handles.signing_keys.clone(),
        }
    }

    /// The first webhook also creates the cluster's signing keys.
    pub(super) async fn create(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, WebhookSettings>,
    ) -> Outcome<Webhook> {
        request.context.caller.check(Grant::SipAdmin)?;
        let vault = self.plane.vault();
        let spec = body.parse()?.into_spec(vault)?;
        let key = match self.plane.catalog().webhook_key() {
            Some(_) => None,
            None => Some(Box::new(self.signing_keys.key(vault).await?)),
        };
        let command = Command::CreateWebhook(Box::new(spec), key);
        let receipt = self.commands.execute(request.context, command).await?;
        let webhook = created(&receipt, Event::webhook).ok_or_else(no_webhook)?;
        Ok(Answer::at(receipt.revision, Webhook::new(&webhook)))
    }

    pub(super) async fn list(&self, request: &RestRequest<'_>) -> Outcome<Page<Webhook>> {
        request.context.caller.check(Grant::SipRead)?;
        let page = request.query.page()?;
        let search = Search::read(&request.query);
        let catalog = self.plane.catalog();
        // The secret tokens in a URL are not searched, or repeated searches would reveal them letter by letter.
        let found = catalog
            .webhooks()
            .filter(|webhook| search.matches(webhook.spec.url.without_tokens().as_str()));
        let page = page.select(found, |webhook| Webhook::new(webhook));
        Ok(Answer::at(catalog.revision(), page))
    }

    pub(super) async fn get(&self, request: &RestRequest<'_>) -> Outcome<Webhook> {
        request.context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let webhook = catalog
            .webhook(&webhook_id(&request.id)?)
            .ok_or_else(no_webhook)?;
        Ok(Answer::at(catalog.revision(), Webhook::new(webhook)))
    }

    /// Replaces both URL and events.
    pub(super) async fn update(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, WebhookSettings>,
    ) -> Outcome<Webhook> {
        request.context.caller.check(Grant::SipAdmin)?;
        let id = webhook_id(&request.id)?;
        request
            .base(&self.plane)
            .await?
            .webhook(&id)
            .ok_or_else(no_webhook)?;
        let spec = body.parse()?.into_spec(self.plane.vault())?;
        let command = Command::ReplaceWebhook(id.clone(), Box::new(spec));
        let receipt = self.commands.execute(request.context, command).await?;
        let webhook = self
            .commands
            .updated(
                request.context,
                &receipt,
                ObjectId::Webhook(id),
                Event::webhook,
            )
            .await?
            .ok_or_else(no_webhook)?;
        Ok(Answer::at(receipt.revision, Webhook::new(&webhook)))
    }

    pub(super) async fn delete(&self, request: &RestRequest<'_>) -> Outcome<Message> {
        request.context.caller.check(Grant::SipAdmin)?;
        let command = Command::DeleteWebhook(webhook_id(&request.id)?);
        let receipt = self.commands.execute(request.context, command).await?;
        let message = "Webhook deleted successfully";
        Ok(Answer::at(receipt.revision, Message { message }))
    }

    pub(super) fn public_key(&self) -> Outcome<PublicKey> {
        let catalog = self.plane.catalog();
        let key = catalog.webhook_key().ok_or_else(|| {
            let text = "no signing key exists yet: it is created with the first webhook";
            ApiError::new(Code::NotFound, text)
        })?;
        let public_key = key.public.clone();
        Ok(Answer::at(catalog.revision(), PublicKey { public_key }))
    }
}

/// The address of a webhook, and the events that it receives.
#[derive(Deserialize, ToSchema)]
pub(crate) struct WebhookSettings {
    url: Url,
    #[schema(required, nullable = false)]
    events: Option<Events>,
}

impl WebhookSettings {
    fn into_spec(self, vault: &Vault) -> Result<WebhookSpec, ApiError> {
        let Some(Events(events)) = self.events else {
            return Err(wrong("events", "is required: send an array of event names"));
        };
        Ok(webhook_spec(vault, &self.url.0, events))
    }
}

#[derive(Deserialize)]
#[serde(try_from = "String")]
struct Url(WebhookUrl);

impl TryFrom<String> for Url {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        WebhookUrl::try_new(&text)
            .map(Self)
            .map_err(|error| error.to_string())
    }
}

impl PartialSchema for Url {
    fn schema() -> RefOr<Schema> {
        Object::builder()
            .schema_type(Type::String)
            .format(Some(SchemaFormat::Custom("uri".to_owned())))
            .max_length(Some(WebhookUrl::MAX_BYTES))
            .into()
    }
}

impl ToSchema for Url {}

#[derive(Deserialize)]
#[serde(try_from = "Vec<String>")]
struct Events(Vec<WebhookEvent>);

impl TryFrom<Vec<String>> for Events {
    type Error = String;

    fn try_from(names: Vec<String>) -> Result<Self, String> {
        parse_each(&names, WebhookEvent::try_new).map(Self)
    }
}

impl PartialSchema for Events {
    fn schema() -> RefOr<Schema> {
        Array::builder()
            .items(EventName::schema())
            .min_items(Some(1))
            .unique_items(true)
            .into()
    }
}

impl ToSchema for Events {}

#[derive(Serialize)]
struct EventName(&'static str);

impl PartialSchema for EventName {
    fn schema() -> RefOr<Schema> {
        let names = WebhookEvent::ALL.iter().map(|event| event.as_str());
        let text = Object::builder().schema_type(Type::String);
        text.enum_values(Some(names)).into()
    }
}

impl ToSchema for EventName {}

/// An HTTP endpoint that receives call events.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Webhook {
    id: String,
    /// The same as `id`. VideoSDK's lists use this name, and its other responses `id`.
    webhook_id: String,
    /// Has `***` in place of tokens.
    #[schema(value_type = Url)]
    url: String,
    #[schema(value_type = Events)]
    events: Vec<EventName>,
    created_at: Time,
    updated_at: Time,
}

impl Webhook {
    fn new(webhook: &tandem_model::Webhook) -> Self {
        let events = webhook.spec.events.iter();
        Self {
            id: webhook.id.to_string(),
            webhook_id: webhook.id.to_string(),
            url: webhook.spec.url.without_tokens().as_str().to_owned(),
            events: events.map(|event| EventName(event.as_str())).collect(),
            created_at: time(webhook.stamps.created_at),
            updated_at: time(webhook.stamps.updated_at),
        }
    }
}

/// The key that verifies the signatures of webhook requests.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct PublicKey {
    /// An RSA key in PEM.
    public_key: Box<str>,
}

fn webhook_id(text: &str) -> Result<WebhookId, ApiError> {
    WebhookId::try_new(text).map_err(|_| no_webhook())
}

fn no_webhook() -> ApiError {
    ApiError::new(Code::NotFound, texts::WEBHOOK_NOT_FOUND)
}
