//! Phone numbers of trunks and rules.
//!
//! A number is not stored as an object: it exists as long as a gateway or a rule names it, and its ID consists of its
//! digits.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};
use tandem_control_plane::Vault;
use tandem_model::{Auth, InboundTrunkSpec, OutboundTrunkSpec, PhoneNumber, Stamps, TrunkId};
use tandem_provisioning::{Catalog, Command, InboundTrunkUpdate, OutboundTrunkUpdate};

use super::answer::time;
use super::fields::{Fields, object, parse_each, wrong};
use super::gateway_from_wire as from_wire;
use super::gateway_to_wire::GatewayWriter;
use super::gateways::{gateway_id, gateway_json, no_gateway};
use super::request::{Outcome, RestRequest};
use super::rule_from_wire::number;
use super::service::VideoSdk;
use crate::auth::Grant;
use crate::{ApiError, Code};

/// The prefix of phone number IDs.
const PREFIX: &str = "pn_";
/// Fields that only the outbound gateway of a number has.
const OUTBOUND_ONLY: [&str; 3] = ["address", "transport", "auth"];
/// Fields that cannot be changed through a number's gateway.
const REFUSED: [&str; 3] = ["phoneNumbers", "numbers", "isShared"];

impl VideoSdk {
    pub(super) async fn create_phone_numbers(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let object = object(request.body)?;
        let wanted = NewNumbers::read(&object)?;
        let catalog = self.base_of(request).await?;
        for number in &wanted.numbers {
            check_is_free(&catalog, number)?;
        }
        let commands = wanted.commands(&object, self.api.plane.vault())?;
        // If the catalog changes meanwhile, the client must retry, as in VideoSDK's reference.
        let mut context = request.context.clone();
        context.expected_revision.get_or_insert(catalog.revision());
        let receipt = self.api.execute(&context, Command::All(commands)).await;
        let is_unconditional = request.context.expected_revision.is_none();
        let receipt =
            receipt.map_err(
                |error| match is_unconditional && error.code == Code::Aborted {
                    true => ApiError::new(
                        Code::AlreadyExists,
                        "another change was made at the same time: try again",
                    ),
                    false => error,
                },
            )?;
        let now = self.api.plane.catalog();
        let writer = self.gateways();
        let numbers = wanted
            .numbers
            .iter()
            .map(|number| item(&writer, &now, number));
        let numbers: Vec<Value> = numbers.collect();
        let message = "Phone Number with SIP Configured successfully";
        let body = json!({"message": message, "data": numbers});
        Ok((body, Some(receipt.revision)))
    }

    pub(super) fn list_phone_numbers(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let page = request.query.page()?;
        let search = request.query.search();
        let (catalog, writer) = (self.api.plane.catalog(), self.gateways());
        let mut numbers = BTreeMap::new();
        let inbound = catalog
            .inbound_trunks()
            .flat_map(|trunk| &trunk.spec.numbers);
        let outbound = catalog
            .outbound_trunks()
            .flat_map(|trunk| &trunk.spec.numbers);
        let rules = catalog
            .dispatch_rules()
            .flat_map(|rule| &rule.spec.scope.numbers);
        for number in inbound.chain(outbound).chain(rules) {
            numbers
                .entry(number.normalized().into_owned())
                .or_insert(number);
        }
        let listed = numbers.iter().filter(|(normalized, _)| {
            search
                .as_ref()
                .is_none_or(|wanted| normalized.contains(wanted.as_str()))
        });
        let page = page.select(listed, |(_, number)| item(&writer, &catalog, number));
        Ok((page, Some(catalog.revision())))
    }

    pub(super) fn get_phone_number(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let catalog = self.api.plane.catalog();
        let number = number(request.id).map_err(|_| no_number())?;
        if !is_known(&catalog, &number) {
            return Err(no_number());
        }
        let item = item(&self.gateways(), &catalog, &number);
        Ok((item, Some(catalog.revision())))
    }

    pub(super) async fn detach_phone_number(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let object = object(request.body)?;
        let text = Fields::new(&object).required_text("phoneNumber")?;
        let number = number(text).map_err(|fault| wrong("phoneNumber", fault))?;
        let catalog = self.base_of(request).await?;
        if !is_known(&catalog, &number) {
            return Err(no_number());
        }
        let inbound = catalog.inbound_trunks_of_number(&number).next();
        let inbound = inbound.map(|trunk| trunk.id.clone());
        let outbound = catalog.outbound_trunks_of_number(&number).next();
        let outbound = outbound.map(|trunk| trunk.id.clone());
        if inbound.is_none() && outbound.is_none() {
            return Err(wrong(
                "phoneNumber",
                format!("{text} is not attached to a gateway"),
            ));
        }
        let info = info(&catalog, &number);
        let command = Command::DetachNumber(number);
        let receipt = self.api.execute(&request.context, command).await?;
        let body = json!({
            "message": "Phone number detached successfully",
            "phoneNumber": info,
            "inbound": inbound.as_ref().map(TrunkId::as_str),
            "outbound": outbound.as_ref().map(TrunkId::as_str),
        });
        Ok((body, Some(receipt.revision)))
    }

    pub(super) async fn release_phone_number(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let digits = request.id.strip_prefix(PREFIX).unwrap_or(request.id);
        let normalized = format!("+{}", digits.trim_start_matches('+'));
        let number = number(&normalized).map_err(|_| no_number())?;
        // Releasing an unused number succeeds, so that the request can be repeated.
        let command = Command::ReleaseNumber(number);
        let receipt = self.api.execute(&request.context, command).await?;
        let body = json!({
            "message": "Phone number released successfully",
            "phoneNumberId": id(&normalized),
            "e164": normalized,
        });
        Ok((body, Some(receipt.revision)))
    }

    pub(super) async fn update_number_gateway(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let gateway = gateway_id(request.id)?;
        let catalog = self.base_of(request).await?;
        let object = object(request.body)?;
        let fields = Fields::new(&object);
        if let Some(name) = REFUSED.into_iter().find(|name| fields.get(name).is_some()) {
            return Err(wrong(
                name,
                "cannot be changed here: use the gateway's own path",
            ));
        }
        let command = if let Some(trunk) = catalog.inbound_trunk(&gateway) {
            if let Some(name) = OUTBOUND_ONLY
                .into_iter()
                .find(|name| fields.get(name).is_some())
            {
                return Err(wrong(name, "is for outbound gateways only"));
            }
            let update = from_wire::inbound_change(&object, &trunk.spec, self.api.plane.vault())?;
            let mut kept = InboundTrunkUpdate::default();
            (kept.name, kept.media, kept.media_encryption) =
                (update.name, update.media, update.media_encryption);
            kept.options.geo_region = from_wire::region(&fields, "sipRegion")?.map(Into::into);
            Command::UpdateInboundTrunk(gateway.clone(), Box::new(kept))
        } else if let Some(trunk) = catalog.outbound_trunk(&gateway) {
            let update = from_wire::outbound_change(&object, &trunk.spec, self.api.plane.vault())?;
            let mut kept = OutboundTrunkUpdate {
                options: tandem_provisioning::TrunkOptionsUpdate::default(),
                numbers: None,
                metadata: None,
                ..update
            };
            kept.options.geo_region = from_wire::region(&fields, "sipRegion")?.map(Into::into);
            Command::UpdateOutboundTrunk(gateway.clone(), Box::new(kept))
        } else {
            return Err(no_gateway());
        };
        let receipt = self.api.execute(&request.context, command).await?;
        let now = self.api.plane.catalog();
        let body = json!({
            "message": "Gateway updated successfully",
            "data": gateway_json(&self.gateways(), &now, &gateway),
        });
        Ok((body, Some(receipt.revision)))
    }
}

/// A request to set up numbers with their gateways.
struct NewNumbers<'a> {
    name: &'a str,
    numbers: Vec<PhoneNumber>,
    is_shared: bool,
    inbound: &'a Map<String, Value>,
    outbound: &'a Map<String, Value>,
}

impl<'a> NewNumbers<'a> {
    fn read(object: &'a Map<String, Value>) -> Result<Self, ApiError> {
        let fields = Fields::new(object);
        let name = fields.required_text("name")?;
        let numbers = parse_each("phoneNumbers", fields.texts("phoneNumbers")?, number)?;
        let numbers = numbers.filter(|numbers| !numbers.is_empty());
        let required = |name: &'static str| wrong(name, "is required");
        // The example in VideoSDK's reference sends a string.
        let is_shared = match fields.get("isShared") {
            Some(Value::String(text)) if text == "true" => true,
            Some(Value::String(text)) if text == "false" => false,
            _ => fields.flag("isShared")?.unwrap_or(true),
        };
        Ok(Self {
            name,
            numbers: numbers.ok_or_else(|| required("phoneNumbers"))?,
            is_shared,
            inbound: fields
                .object("inbound")?
                .ok_or_else(|| required("inbound"))?,
            outbound: fields
                .object("outbound")?
                .ok_or_else(|| required("outbound"))?,
        })
    }

    /// Creates one pair of gateways for all numbers, or one for each.
    fn commands(
        &self,
        object: &Map<String, Value>,
        vault: &Vault,
    ) -> Result<Vec<Command>, ApiError> {
        let mut inbound = Map::new();
        let mut outbound = self.outbound.clone();
        for gateway in [&mut inbound, &mut outbound] {
            gateway.insert("name".to_owned(), self.name.into());
            gateway.insert("numbers".to_owned(), json!([]));
            if let Some(encryption) = object.get("mediaEncryption") {
                gateway.insert("mediaEncryption".to_owned(), encryption.clone());
            }
        }
        for (gateway, own) in [(&mut inbound, self.inbound), (&mut outbound, self.outbound)] {
            if let Some(region) = own.get("sipRegion") {
                gateway.insert("geoRegion".to_owned(), region.clone());
            }
        }
        let groups: Vec<Vec<&PhoneNumber>> = match self.is_shared {
            true => vec![self.numbers.iter().collect()],
            false => self.numbers.iter().map(|number| vec![number]).collect(),
        };
        let mut commands = Vec::new();
        for group in groups {
            let texts: Vec<&str> = group.iter().map(|number| number.as_str()).collect();
            for gateway in [&mut inbound, &mut outbound] {
                gateway.insert("numbers".to_owned(), json!(texts));
            }
            let spec: InboundTrunkSpec = from_wire::inbound(&inbound, vault)?;
            commands.push(Command::CreateInboundTrunk(Box::new(spec)));
            let spec: OutboundTrunkSpec = from_wire::outbound(&outbound, vault)?;
            commands.push(Command::CreateOutboundTrunk(Box::new(spec)));
        }
        Ok(commands)
    }
}

/// Refuses a number that already has a gateway.
fn check_is_free(catalog: &Catalog, number: &PhoneNumber) -> Result<(), ApiError> {
    let inbound = catalog
        .inbound_trunks_of_number(number)
        .next()
        .map(|trunk| &trunk.id);
    let outbound = catalog
        .outbound_trunks_of_number(number)
        .next()
        .map(|trunk| &trunk.id);
    let Some(gateway) = inbound.or(outbound) else {
        return Ok(());
    };
    let text = format!(
        "has {}, which belongs to gateway {gateway}: detach it first",
        number.as_str()
    );
    Err(wrong("phoneNumbers", text))
}

fn is_known(catalog: &Catalog, number: &PhoneNumber) -> bool {
    catalog.inbound_trunks_of_number(number).next().is_some()
        || catalog.outbound_trunks_of_number(number).next().is_some()
        || catalog.rules_of_number(number).next().is_some()
}

/// A number and its gateways.
fn item<F: Fn(&Auth) -> String>(
    writer: &GatewayWriter<F>,
    catalog: &Catalog,
    number: &PhoneNumber,
) -> Value {
    let inbound = catalog.inbound_trunks_of_number(number).next();
    let outbound = catalog.outbound_trunks_of_number(number).next();
    json!({
        "phoneNumber": info(catalog, number),
        "inbound": inbound.map(|trunk| writer.inbound(trunk)),
        "outbound": outbound.map(|trunk| writer.outbound(trunk)),
    })
}

fn info(catalog: &Catalog, number: &PhoneNumber) -> Value {
    let inbound = catalog.inbound_trunks_of_number(number).next();
    let outbound = catalog.outbound_trunks_of_number(number).next();
    let rule = catalog.rules_of_number(number).next();
    let name = inbound.map(|trunk| &trunk.spec.name);
    let name = name.or_else(|| outbound.map(|trunk| &trunk.spec.name));
    let stamps: Vec<Stamps> = inbound
        .map(|trunk| trunk.stamps)
        .into_iter()
        .chain(outbound.map(|trunk| trunk.stamps))
        .chain(rule.map(|rule| rule.stamps))
        .collect();
    let normalized = number.normalized();
    json!({
        "phoneNumberId": id(&normalized),
        "e164": normalized,
        "countryCode": null,
        "provider": "other",
        "origin": "SIP Configured",
        "status": "ACTIVE",
        "name": name,
        "createdAt": stamps.iter().map(|stamps| stamps.created_at).min().map(time),
        "updatedAt": stamps.iter().map(|stamps| stamps.updated_at).max().map(time),
    })
}

fn id(normalized: &str) -> String {
    [PREFIX, normalized.trim_start_matches('+')].concat()
}

fn no_number() -> ApiError {
    ApiError::new(Code::NotFound, "Phone number not found")
}
