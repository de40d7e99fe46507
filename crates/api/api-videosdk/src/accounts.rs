//! SIP accounts. Bodies are converted to the messages of the admin service, so that both APIs check the same.
//!
//! The admin service is `AccountService`. In a change, a field of type `Option<Option<_>>` is `None` if it is absent,
//! which keeps the stored value, and `Some(None)` if it is `null`, which removes the value.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use tandem_api_accounts::{AccountService, STATES, Selection};
use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::secrets::Secrets;
use tandem_api_base::{Answer, ApiError, Handles};
use tandem_catalog::Command;
use tandem_control_plane::ControlPlane;
use tandem_model::{AccountSpec, Revision};
use tandem_wire::admin as wire;
use tandem_wire::admin::update_sip_account_request::Action;
use tandem_wire::livekit::ListUpdate;
use tandem_wire::well_known::Timestamp;
use utoipa::ToSchema;
use utoipa::openapi::schema::{Object, Type};

use crate::answer::{Message, Time, time};
use crate::body::{Body, JsonObject, With};
use crate::page::Page;
use crate::request::{Outcome, RestRequest};
use crate::values::{metadata_text, non_empty};

/// The fields whose name differs: in the admin service, and here.
const RENAMED: [(&str, &str); 4] = [
    ("allowed_addresses", "allowedAddresses"),
    ("allowed_destinations", "allowedDestinations"),
    ("outbound_trunk_id", "gatewayId"),
    ("region", "geoRegion"),
];

/// The handlers of `sip/accounts`. Those that call a method of the admin service let that method check the grant.
#[derive(Clone)]
pub(crate) struct Accounts {
    plane: ControlPlane,
    secrets: Secrets,
    accounts: AccountService,
}

impl Accounts {
    pub(super) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            secrets: handles.secrets.clone(),
            accounts: AccountService::new(handles),
        }
    }

    pub(super) async fn create(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<NewAccount, AccountChange>>,
    ) -> Outcome<Account> {
        request.context.caller.check(Grant::SipAdmin)?;
        let change: AccountChange = body.object()?.read()?;
        let created = async {
            let fields = self.secrets.reader().account_update(change.into(), None)?;
            let spec = fields.applied_to(AccountSpec::default())?;
            let command = Command::CreateAccount(Box::new(spec));
            self.accounts
                .write_account(request.context, command, None)
                .await
        };
        let answer = created.await.map_err(with_own_field_name)?;
        Ok(at(answer.revision, Account::new(answer.message)))
    }

    pub(super) async fn list(&self, request: &RestRequest<'_>) -> Outcome<Page<Account>> {
        request.context.caller.check(Grant::SipRead)?;
        let page = request.query.page()?;
        let context = request.context.clone();
        let search = request.query.search().unwrap_or_default();
        // A search reads every account, which would hold up the other requests of this thread.
        let listed = on_blocking_thread(self, move |this| {
            let catalog = this.plane.catalog();
            let writer = this.secrets.writer_for(&context);
            let selection = Selection::new(catalog.accounts(), &[], &search);
            let found = catalog
                .accounts()
                .after_user("")
                .filter(|account| selection.contains(account));
            let total = search.is_empty().then(|| catalog.accounts().len());
            let page = page.select_of(total, found, |account| {
                Account::new(writer.account(account))
            });
            Answer::at(catalog.revision(), page)
        });
        listed.await
    }

    pub(super) async fn get(&self, request: &RestRequest<'_>) -> Outcome<Account> {
        let sip_account_id = request.id.to_string();
        let get = wire::GetSipAccountRequest { sip_account_id };
        let answer = self.accounts.get_sip_account(request.context, get).await?;
        let account = Account::new(answer.message.account.unwrap_or_default());
        Ok(at(answer.revision, account))
    }

    pub(super) async fn update(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, AccountChange>,
    ) -> Outcome<Account> {
        let update = wire::UpdateSipAccountRequest {
            sip_account_id: request.id.to_string(),
            action: Some(Action::Update(body.parse()?.into())),
        };
        let answer = self
            .accounts
            .update_sip_account(request.context, update)
            .await
            .map_err(with_own_field_name)?;
        Ok(at(answer.revision, Account::new(answer.message)))
    }

    pub(super) async fn delete(&self, request: &RestRequest<'_>) -> Outcome<Message> {
        let sip_account_id = request.id.to_string();
        let delete = wire::DeleteSipAccountRequest { sip_account_id };
        let answer = self
            .accounts
            .delete_sip_account(request.context, delete)
            .await?;
        let message = "Account deleted successfully";
        Ok(at(answer.revision, Message { message }))
    }

    pub(super) async fn presence(&self, request: &RestRequest<'_>) -> Outcome<Presence> {
        request.context.caller.check(Grant::SipRead)?;
        let account = self.accounts.named_account(&request.id)?;
        Ok(Presence::new(self.accounts.presence(&account).await?).into())
    }

    pub(super) async fn set_messages(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, MessageCounts>,
    ) -> Outcome<Presence> {
        let counts = body.parse()?;
        let set = wire::SetMessageWaitingRequest {
            sip_account_id: request.id.to_string(),
            messages: Some(wire::MessageCounts {
                new: counts.new.unwrap_or_default(),
                old: counts.old.unwrap_or_default(),
                new_urgent: counts.new_urgent.unwrap_or_default(),
                old_urgent: counts.old_urgent.unwrap_or_default(),
            }),
        };
        let answer = self
            .accounts
            .set_message_waiting(request.context, set)
            .await?;
        Ok(Presence::new(answer.message).into())
    }
}

/// An answer at the revision that the admin service has named.
fn at<T>(revision: Option<Revision>, message: T) -> Answer<T> {
    Answer {
        revision,
        ..Answer::from(message)
    }
}

/// Renames the field in an error of the admin service to the name that this API uses.
fn with_own_field_name(mut error: ApiError) -> ApiError {
    if let Some(field) = error.meta.get_mut("field")
        && let Some((other, own)) = RENAMED.into_iter().find(|(other, _)| other == field)
    {
        own.clone_into(field);
        error.message = error.message.replacen(other, own, 1);
    }
    error
}

#[derive(ToSchema)]
#[expect(
    dead_code,
    reason = "only describes the required fields, which the admin service checks"
)]
pub(crate) struct NewAccount {
    user: String,
    password: String,
}

/// The settings of an account. `null` removes a text, and a list replaces the stored one.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct AccountChange {
    #[schema(nullable = false, min_length = 1)]
    user: Option<Option<String>>,
    #[schema(nullable = false, min_length = 1)]
    password: Option<Option<String>>,
    name: Option<Option<String>>,
    number: Option<Option<String>>,
    identity: Option<Option<String>>,
    #[schema(nullable = false)]
    metadata: Option<BTreeMap<Box<str>, Box<str>>>,
    #[schema(nullable = false)]
    attributes: Option<BTreeMap<String, String>>,
    #[schema(nullable = false)]
    allowed_addresses: Option<Vec<String>>,
    #[schema(nullable = false)]
    allowed_destinations: Option<Vec<String>>,
    geo_region: Option<Option<String>>,
    gateway_id: Option<Option<String>>,
    #[schema(nullable = false)]
    calls_per_day: Option<u32>,
    #[schema(nullable = false)]
    minutes_per_day: Option<u32>,
    #[schema(nullable = false)]
    concurrent_calls: Option<u32>,
    #[schema(nullable = false)]
    calls_per_second: Option<u32>,
    #[schema(nullable = false)]
    disabled: Option<bool>,
}

impl From<AccountChange> for wire::SipAccountUpdate {
    fn from(change: AccountChange) -> Self {
        // The admin service removes a text that is set to the empty one.
        let text = |text: Option<Option<String>>| text.map(Option::unwrap_or_default);
        // An empty `set` counts as absent, so `[]` must become `clear`.
        let list = |texts: Vec<String>| ListUpdate {
            clear: texts.is_empty(),
            set: texts,
            ..ListUpdate::default()
        };
        Self {
            user: text(change.user),
            password: text(change.password),
            name: text(change.name),
            number: text(change.number),
            identity: text(change.identity),
            metadata: change.metadata.map(|map| metadata_text(&map).into()),
            attributes: change.attributes.unwrap_or_default(),
            allowed_addresses: change.allowed_addresses.map(list),
            allowed_destinations: change.allowed_destinations.map(list),
            region: text(change.geo_region),
            outbound_trunk_id: text(change.gateway_id),
            emergency_numbers: None,
            media: None,
            limits: Some(wire::SipAccountLimits {
                calls_per_day: change.calls_per_day,
                minutes_per_day: change.minutes_per_day,
                concurrent_calls: change.concurrent_calls,
                calls_per_second: change.calls_per_second,
            }),
            disabled: change.disabled,
        }
    }
}

/// An account with which a phone registers.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Account {
    id: String,
    #[schema(min_length = 1)]
    user: String,
    name: Option<String>,
    number: Option<String>,
    identity: Option<String>,
    metadata: JsonObject,
    attributes: BTreeMap<String, String>,
    allowed_addresses: Vec<String>,
    allowed_destinations: Vec<String>,
    geo_region: Option<String>,
    gateway_id: Option<String>,
    calls_per_day: u32,
    minutes_per_day: u32,
    concurrent_calls: u32,
    calls_per_second: u32,
    disabled: bool,
    #[schema(nullable = false)]
    created_at: Option<Time>,
    #[schema(nullable = false)]
    updated_at: Option<Time>,
}

impl Account {
    fn new(info: wire::SipAccountInfo) -> Self {
        let limits = info.limits.unwrap_or_default();
        Self {
            id: info.sip_account_id,
            user: info.user,
            name: non_empty(info.name),
            number: non_empty(info.number),
            identity: non_empty(info.identity),
            metadata: JsonObject::of_metadata(&info.metadata),
            attributes: info.attributes,
            allowed_addresses: info.allowed_addresses,
            allowed_destinations: info.allowed_destinations,
            geo_region: non_empty(info.region),
            gateway_id: non_empty(info.outbound_trunk_id),
            calls_per_day: limits.calls_per_day(),
            minutes_per_day: limits.minutes_per_day(),
            concurrent_calls: limits.concurrent_calls(),
            calls_per_second: limits.calls_per_second(),
            disabled: info.disabled,
            created_at: info.created_at.map(time_of),
            updated_at: info.updated_at.map(time_of),
        }
    }
}

/// The state of an account's phones.
#[derive(Serialize, ToSchema)]
pub(crate) struct Presence {
    id: String,
    user: String,
    #[schema(schema_with = state_schema)]
    state: String,
    registered: bool,
    busy: bool,
    contacts: Vec<Contact>,
    messages: MessageCounts,
}

impl Presence {
    fn new(presence: wire::SipPresence) -> Self {
        let messages = presence.messages.unwrap_or_default();
        Self {
            id: presence.sip_account_id,
            user: presence.user,
            state: presence.state,
            registered: presence.registered,
            busy: presence.busy,
            contacts: presence.contacts.into_iter().map(Contact::new).collect(),
            messages: MessageCounts {
                new: Some(messages.new),
                old: Some(messages.old),
                new_urgent: Some(messages.new_urgent),
                old_urgent: Some(messages.old_urgent),
            },
        }
    }
}

fn state_schema() -> Object {
    let text = Object::builder().schema_type(Type::String);
    text.enum_values(Some(STATES)).build()
}

/// The waiting voice messages that phones show (RFC 3842). An absent count is 0.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct MessageCounts {
    #[schema(nullable = false)]
    new: Option<u32>,
    #[schema(nullable = false)]
    old: Option<u32>,
    #[schema(nullable = false)]
    new_urgent: Option<u32>,
    #[schema(nullable = false)]
    old_urgent: Option<u32>,
}

/// A registered phone.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct Contact {
    uri: String,
    source: String,
    transport: String,
    user_agent: String,
    node_id: u64,
    #[schema(nullable = false)]
    refreshed_at: Option<Time>,
    #[schema(nullable = false)]
    expires_at: Option<Time>,
}

impl Contact {
    fn new(contact: wire::SipContact) -> Self {
        Self {
            uri: contact.uri,
            source: contact.source,
            transport: contact.transport.to_lowercase(),
            user_agent: contact.user_agent,
            node_id: contact.node_id,
            refreshed_at: contact.refreshed_at.map(time_of),
            expires_at: contact.expires_at.map(time_of),
        }
    }
}

fn time_of(at: Timestamp) -> Time {
    let unix_nanos = at.seconds.unsigned_abs() * 1_000_000_000 + u64::from(at.nanos.unsigned_abs());
    time(tandem_model::Timestamp { unix_nanos })
}
