//! Responses about phone numbers.

use serde::Serialize;
use tandem_catalog::ProjectCatalog;
use tandem_model::{PhoneNumber, Stamps};
use utoipa::ToSchema;

use super::number_id;
use crate::answer::{Time, time};
use crate::gateways::to_wire::{Gateway, GatewayWriter};

/// A number and its gateways.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(as = PhoneNumber)]
pub(crate) struct NumberEntry {
    phone_number: NumberInfo,
    #[schema(required)]
    inbound: Option<Gateway>,
    #[schema(required)]
    outbound: Option<Gateway>,
}

impl NumberEntry {
    pub(super) fn new(
        number: &PhoneNumber,
        catalog: &ProjectCatalog,
        writer: &GatewayWriter<'_>,
    ) -> Self {
        let inbound = catalog.inbound_trunks_of_number(number).next();
        let outbound = catalog.outbound_trunks_of_number(number).next();
        Self {
            phone_number: NumberInfo::new(number, catalog),
            inbound: inbound.map(|trunk| writer.inbound(trunk)),
            outbound: outbound.map(|trunk| writer.outbound(trunk)),
        }
    }
}

/// Name and times are those of the number's gateways and rule.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct NumberInfo {
    phone_number_id: String,
    e164: String,
    /// Always `null`.
    country_code: Option<String>,
    provider: &'static str,
    origin: &'static str,
    status: &'static str,
    name: Option<Box<str>>,
    created_at: Option<Time>,
    updated_at: Option<Time>,
}

impl NumberInfo {
    pub(super) fn new(number: &PhoneNumber, catalog: &ProjectCatalog) -> Self {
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
        Self {
            phone_number_id: number_id(&normalized),
            e164: normalized.into_owned(),
            country_code: None,
            provider: "other",
            origin: "SIP Configured",
            status: "ACTIVE",
            name: name.cloned(),
            created_at: stamps
                .iter()
                .map(|stamps| stamps.created_at)
                .min()
                .map(time),
            updated_at: stamps
                .iter()
                .map(|stamps| stamps.updated_at)
                .max()
                .map(time),
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(crate) struct CreatedNumbers {
    pub(super) message: &'static str,
    pub(super) data: Vec<NumberEntry>,
}

#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct DetachedNumber {
    pub(super) message: &'static str,
    pub(super) phone_number: NumberInfo,
    /// The id of the inbound gateway that had the number.
    pub(super) inbound: Option<String>,
    /// The id of the outbound gateway that had the number.
    pub(super) outbound: Option<String>,
}

#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ReleasedNumber {
    pub(super) message: &'static str,
    pub(super) phone_number_id: String,
    pub(super) e164: String,
}

#[derive(Serialize, ToSchema)]
pub(crate) struct ChangedGateway {
    pub(super) message: &'static str,
    /// `null` if the gateway has been deleted since.
    pub(super) data: Option<Gateway>,
}
