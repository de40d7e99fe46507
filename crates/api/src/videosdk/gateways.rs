//! Gateways: inbound and outbound trunks.

use serde_json::{Value, json};
use tandem_model::{Auth, TrunkId};
use tandem_provisioning::{Catalog, Command, Event};

use super::fields::{object, wrong};
use super::gateway_from_wire as from_wire;
use super::gateway_to_wire::GatewayWriter;
use super::page::Query;
use super::request::{Outcome, RestRequest};
use super::service::VideoSdk;
use crate::api::recorded_or_stored;
use crate::auth::Grant;
use crate::{ApiError, Code};

impl VideoSdk {
    pub(super) async fn create_inbound_gateway(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let spec = from_wire::inbound(&object(request.body)?, self.api.plane.vault())?;
        check_name(&*self.base_of(request).await?, &spec.name)?;
        let command = Command::CreateInboundTrunk(Box::new(spec));
        let receipt = self.api.execute(&request.context, command).await?;
        let trunk =
            recorded_or_stored(&receipt, Event::inbound_trunk, None).ok_or_else(no_gateway)?;
        Ok((self.gateways().inbound(&trunk), Some(receipt.revision)))
    }

    pub(super) async fn create_outbound_gateway(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let spec = from_wire::outbound(&object(request.body)?, self.api.plane.vault())?;
        let command = Command::CreateOutboundTrunk(Box::new(spec));
        let receipt = self.api.execute(&request.context, command).await?;
        let trunk =
            recorded_or_stored(&receipt, Event::outbound_trunk, None).ok_or_else(no_gateway)?;
        Ok((self.gateways().outbound(&trunk), Some(receipt.revision)))
    }

    pub(super) fn list_inbound_gateways(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let page = request.query.page()?;
        let (filter, writer) = (Filter::read(&request.query), self.gateways());
        let catalog = self.api.plane.catalog();
        let trunks = catalog.inbound_trunks();
        let trunks = trunks.filter(|trunk| filter.matches(&trunk.id, &trunk.spec.name));
        let page = page.select(trunks, |trunk| writer.inbound(trunk));
        Ok((page, Some(catalog.revision())))
    }

    pub(super) fn list_outbound_gateways(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let page = request.query.page()?;
        let (filter, writer) = (Filter::read(&request.query), self.gateways());
        let catalog = self.api.plane.catalog();
        let trunks = catalog.outbound_trunks();
        let trunks = trunks.filter(|trunk| filter.matches(&trunk.id, &trunk.spec.name));
        let page = page.select(trunks, |trunk| writer.outbound(trunk));
        Ok((page, Some(catalog.revision())))
    }

    pub(super) fn get_inbound_gateway(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let catalog = self.api.plane.catalog();
        let trunk = catalog
            .inbound_trunk(&gateway_id(request.id)?)
            .ok_or_else(no_gateway)?;
        Ok((self.gateways().inbound(trunk), Some(catalog.revision())))
    }

    pub(super) fn get_outbound_gateway(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let catalog = self.api.plane.catalog();
        let trunk = catalog
            .outbound_trunk(&gateway_id(request.id)?)
            .ok_or_else(no_gateway)?;
        Ok((self.gateways().outbound(trunk), Some(catalog.revision())))
    }

    pub(super) async fn update_inbound_gateway(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let id = gateway_id(request.id)?;
        let catalog = self.base_of(request).await?;
        let stored = catalog.inbound_trunk(&id).cloned();
        let stored = stored.ok_or_else(no_gateway)?;
        let update = from_wire::inbound_change(
            &object(request.body)?,
            &stored.spec,
            self.api.plane.vault(),
        )?;
        if let Some(name) = update
            .name
            .as_deref()
            .filter(|name| **name != *stored.spec.name)
        {
            check_name(&catalog, name)?;
        }
        let command = Command::UpdateInboundTrunk(id.clone(), Box::new(update));
        let receipt = self.api.execute(&request.context, command).await?;
        let now = self.api.plane.catalog().inbound_trunk(&id).cloned();
        let trunk =
            recorded_or_stored(&receipt, Event::inbound_trunk, now).ok_or_else(no_gateway)?;
        Ok((self.gateways().inbound(&trunk), Some(receipt.revision)))
    }

    pub(super) async fn update_outbound_gateway(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let id = gateway_id(request.id)?;
        let stored = self.base_of(request).await?.outbound_trunk(&id).cloned();
        let stored = stored.ok_or_else(no_gateway)?;
        let update = from_wire::outbound_change(
            &object(request.body)?,
            &stored.spec,
            self.api.plane.vault(),
        )?;
        let command = Command::UpdateOutboundTrunk(id.clone(), Box::new(update));
        let receipt = self.api.execute(&request.context, command).await?;
        let now = self.api.plane.catalog().outbound_trunk(&id).cloned();
        let trunk =
            recorded_or_stored(&receipt, Event::outbound_trunk, now).ok_or_else(no_gateway)?;
        Ok((self.gateways().outbound(&trunk), Some(receipt.revision)))
    }

    pub(super) async fn delete_inbound_gateway(&self, request: &RestRequest<'_>) -> Outcome {
        let id = gateway_id(request.id)?;
        let is_there = self.base_of(request).await?.inbound_trunk(&id).is_some();
        self.delete_gateway(request, id, is_there).await
    }

    pub(super) async fn delete_outbound_gateway(&self, request: &RestRequest<'_>) -> Outcome {
        let id = gateway_id(request.id)?;
        let is_there = self.base_of(request).await?.outbound_trunk(&id).is_some();
        self.delete_gateway(request, id, is_there).await
    }

    async fn delete_gateway(
        &self,
        request: &RestRequest<'_>,
        id: TrunkId,
        is_there: bool,
    ) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        if !is_there {
            return Err(no_gateway());
        }
        let receipt = self
            .api
            .execute(&request.context, Command::DeleteTrunk(id))
            .await?;
        let message = json!({"message": "Gateway deleted successfully"});
        Ok((message, Some(receipt.revision)))
    }

    /// Shows passwords under the same condition as LiveKit's API.
    pub(super) fn gateways(&self) -> GatewayWriter<impl Fn(&Auth) -> String> {
        let reveal = |auth: &Auth| {
            let sealed = auth.password.as_ref().filter(|_| self.api.reveal_secrets);
            let opened = sealed.and_then(|sealed| self.api.plane.vault().open(sealed).ok());
            opened.unwrap_or_default()
        };
        GatewayWriter(reveal)
    }
}

/// Filters a list of gateways.
struct Filter<'a> {
    search: Option<String>,
    ids: Vec<&'a str>,
}

impl<'a> Filter<'a> {
    fn read(query: &'a Query) -> Self {
        Self {
            search: query.search(),
            ids: query.words("id"),
        }
    }

    fn matches(&self, id: &TrunkId, name: &str) -> bool {
        let search = self.search.as_deref();
        (self.ids.is_empty() || self.ids.contains(&id.as_str()))
            && search.is_none_or(|wanted| name.to_lowercase().contains(wanted))
    }
}

/// Checks that no other inbound gateway has this name. Two simultaneous requests can still use the same one.
fn check_name(catalog: &Catalog, name: &str) -> Result<(), ApiError> {
    let other = catalog
        .inbound_trunks()
        .find(|trunk| &*trunk.spec.name == name);
    other.map_or(Ok(()), |other| {
        Err(wrong(
            "name",
            format!(
                "{name:?} is already the name of gateway {}: choose another",
                other.id
            ),
        ))
    })
}

pub(super) fn gateway_id(text: &str) -> Result<TrunkId, ApiError> {
    TrunkId::try_new(text).map_err(|_| no_gateway())
}

pub(super) fn no_gateway() -> ApiError {
    ApiError::new(Code::NotFound, "Gateway not found")
}

/// The current state of a gateway of either direction.
pub(super) fn gateway_json<F: Fn(&Auth) -> String>(
    writer: &GatewayWriter<F>,
    catalog: &Catalog,
    id: &TrunkId,
) -> Option<Value> {
    let inbound = catalog.inbound_trunk(id).map(|trunk| writer.inbound(trunk));
    inbound.or_else(|| {
        catalog
            .outbound_trunk(id)
            .map(|trunk| writer.outbound(trunk))
    })
}
