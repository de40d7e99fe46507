//! SIP accounts. Bodies are converted to the messages of the admin service, so that both APIs check the same.

use serde_json::{Value, json};
use tandem_model::AccountSpec;
use tandem_provisioning::Command;
use tandem_wire::admin as wire;
use tandem_wire::admin::update_sip_account_request::Action;
use tandem_wire::livekit::ListUpdate;
use tandem_wire::well_known::Timestamp;

use super::answer::time;
use super::fields::{Fields, object};
use super::gateway_from_wire::metadata_json;
use super::request::{Outcome, RestRequest};
use super::rule_to_wire::metadata;
use super::service::VideoSdk;
use crate::accounts::selection::Selection;
use crate::auth::Grant;
use crate::livekit::to_wire::map;
use crate::{Answer, ApiError};

/// The fields whose name differs: in the admin service, and here.
const RENAMED: [(&str, &str); 4] = [
    ("allowed_addresses", "allowedAddresses"),
    ("allowed_destinations", "allowedDestinations"),
    ("outbound_trunk_id", "gatewayId"),
    ("region", "geoRegion"),
];

impl VideoSdk {
    pub(super) async fn create_account(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let created = async {
            let fields = self
                .api
                .reader()
                .account_update(update(request.body)?, None)?;
            let spec = fields.applied_to(AccountSpec::default())?;
            let command = Command::CreateAccount(Box::new(spec));
            self.api
                .write_account(&request.context, command, None)
                .await
        };
        written(created.await)
    }

    pub(super) async fn list_accounts(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipRead)?;
        let (page, context) = (request.query.page()?, request.context.clone());
        let search = request.query.search().unwrap_or_default();
        let listed = self.api.on_blocking_thread(move |api| {
            let (catalog, writer) = (api.plane.catalog(), api.writer_for(&context));
            let selection = Selection::new(catalog.accounts(), &[], &search);
            let found = catalog
                .accounts()
                .after_user("")
                .filter(|one| selection.contains(one));
            let page = page.select(found, |one| account(&writer.account(one)));
            (page, Some(catalog.revision()))
        });
        listed.await
    }

    pub(super) async fn get_account(&self, request: &RestRequest<'_>) -> Outcome {
        let sip_account_id = request.id.to_owned();
        let message = wire::GetSipAccountRequest { sip_account_id };
        let answer = self.api.get_sip_account(&request.context, message).await?;
        Ok((
            account(&answer.message.account.unwrap_or_default()),
            answer.revision,
        ))
    }

    pub(super) async fn update_account(&self, request: &RestRequest<'_>) -> Outcome {
        let message = wire::UpdateSipAccountRequest {
            sip_account_id: request.id.to_owned(),
            action: Some(Action::Update(update(request.body)?)),
        };
        written(self.api.update_sip_account(&request.context, message).await)
    }

    pub(super) async fn delete_account(&self, request: &RestRequest<'_>) -> Outcome {
        let sip_account_id = request.id.to_owned();
        let message = wire::DeleteSipAccountRequest { sip_account_id };
        let answer = self
            .api
            .delete_sip_account(&request.context, message)
            .await?;
        Ok((
            json!({"message": "Account deleted successfully"}),
            answer.revision,
        ))
    }

    pub(super) fn get_presence(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipRead)?;
        let account = self.api.named_account(request.id)?;
        Ok((presence(&self.api.presence(&account)), None))
    }

    pub(super) async fn set_messages(&self, request: &RestRequest<'_>) -> Outcome {
        let object = object(request.body)?;
        let count = |name| {
            let count = Fields::new(&object).number(name, u32::MAX.into())?;
            Ok::<_, ApiError>(u32::try_from(count.unwrap_or(0)).expect("the limit was checked"))
        };
        let message = wire::SetMessageWaitingRequest {
            sip_account_id: request.id.to_owned(),
            messages: Some(wire::MessageCounts {
                new: count("new")?,
                old: count("old")?,
                new_urgent: count("newUrgent")?,
                old_urgent: count("oldUrgent")?,
            }),
        };
        let answer = self
            .api
            .set_message_waiting(&request.context, message)
            .await?;
        Ok((presence(&answer.message), None))
    }
}

/// Reads the fields of a body. `null` removes a text, and a list replaces the stored one.
fn update(body: &[u8]) -> Result<wire::SipAccountUpdate, ApiError> {
    let object = object(body)?;
    let fields = Fields::new(&object);
    let text = |name| {
        let text = fields.nullable_text(name)?;
        Ok::<_, ApiError>(text.map(|text| text.unwrap_or_default().to_owned()))
    };
    let list = |texts: Vec<&str>| ListUpdate {
        clear: texts.is_empty(),
        set: texts.into_iter().map(Into::into).collect(),
        ..ListUpdate::default()
    };
    let limit = |name| {
        let limit = fields.number(name, u32::MAX.into())?;
        Ok::<_, ApiError>(limit.and_then(|limit| u32::try_from(limit).ok()))
    };
    Ok(wire::SipAccountUpdate {
        user: text("user")?,
        password: text("password")?,
        name: text("name")?,
        number: text("number")?,
        identity: text("identity")?,
        metadata: fields
            .map("metadata")?
            .map(|map| metadata_json(&map).into()),
        attributes: map(&fields.map("attributes")?.unwrap_or_default()),
        allowed_addresses: fields.texts("allowedAddresses")?.map(list),
        allowed_destinations: fields.texts("allowedDestinations")?.map(list),
        region: text("geoRegion")?,
        outbound_trunk_id: text("gatewayId")?,
        media: None,
        limits: Some(wire::SipAccountLimits {
            calls_per_day: limit("callsPerDay")?,
            minutes_per_day: limit("minutesPerDay")?,
            calls_at_once: limit("callsAtOnce")?,
            calls_per_second: limit("callsPerSecond")?,
        }),
        disabled: fields.flag("disabled")?,
    })
}

fn written(result: Result<Answer<wire::SipAccountInfo>, ApiError>) -> Outcome {
    let answer = result.map_err(with_own_field_name)?;
    Ok((account(&answer.message), answer.revision))
}

fn with_own_field_name(mut error: ApiError) -> ApiError {
    if let Some(field) = error.meta.get_mut("field")
        && let Some((other, own)) = RENAMED.into_iter().find(|(other, _)| other == field)
    {
        own.clone_into(field);
        error.message = error.message.replacen(other, own, 1);
    }
    error
}

fn account(info: &wire::SipAccountInfo) -> Value {
    let text = |text: &str| json!((!text.is_empty()).then_some(text));
    let limits = info.limits.unwrap_or_default();
    json!({
        "id": info.sip_account_id,
        "user": info.user,
        "name": text(&info.name),
        "number": text(&info.number),
        "identity": text(&info.identity),
        "metadata": metadata(&info.metadata),
        "attributes": info.attributes,
        "allowedAddresses": info.allowed_addresses,
        "allowedDestinations": info.allowed_destinations,
        "geoRegion": text(&info.region),
        "gatewayId": text(&info.outbound_trunk_id),
        "callsPerDay": limits.calls_per_day(),
        "minutesPerDay": limits.minutes_per_day(),
        "callsAtOnce": limits.calls_at_once(),
        "callsPerSecond": limits.calls_per_second(),
        "disabled": info.disabled,
        "createdAt": info.created_at.map(iso_time),
        "updatedAt": info.updated_at.map(iso_time),
    })
}

fn presence(presence: &wire::SipPresence) -> Value {
    let messages = presence.messages.unwrap_or_default();
    json!({
        "id": presence.sip_account_id,
        "user": presence.user,
        "state": presence.state,
        "registered": presence.registered,
        "busy": presence.busy,
        "contacts": presence.contacts.iter().map(contact).collect::<Value>(),
        "messages": {
            "new": messages.new, "old": messages.old, "newUrgent": messages.new_urgent, "oldUrgent": messages.old_urgent,
        },
    })
}

fn contact(contact: &wire::SipContact) -> Value {
    json!({
        "uri": contact.uri,
        "source": contact.source,
        "transport": contact.transport.to_lowercase(),
        "userAgent": contact.user_agent,
        "nodeId": contact.node_id,
        "refreshedAt": contact.refreshed_at.map(iso_time),
        "expiresAt": contact.expires_at.map(iso_time),
    })
}

fn iso_time(at: Timestamp) -> Value {
    let unix_nanos = at.seconds.unsigned_abs() * 1_000_000_000 + u64::from(at.nanos.unsigned_abs());
    time(tandem_model::Timestamp { unix_nanos })
}
