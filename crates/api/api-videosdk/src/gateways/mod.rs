//! Gateways: VideoSDK's name for inbound and outbound trunks.

pub(crate) mod from_wire;
pub(crate) mod to_wire;

use std::collections::BTreeSet;

use self::from_wire::{
    GatewaySettings, InboundGatewayChange, NewInboundGateway, NewOutboundGateway,
    OutboundGatewayChange,
};
use self::to_wire::{Gateway, GatewayWriter};
use serde::{Deserialize, Serialize};
use tandem_api_base::auth::Grant;
use tandem_api_base::commands::{Commands, created};
use tandem_api_base::messages::to_wire::ShownSecrets;
use tandem_api_base::secrets::Secrets;
use tandem_api_base::{Answer, ApiError, Code, Handles};
use tandem_catalog::{Command, Event, NamedKind, ObjectId, ProjectCatalog};
use tandem_control_plane::ControlPlane;
use tandem_model::TrunkId;
use utoipa::{IntoParams, ToSchema};

use crate::answer::Message;
use crate::body::{Body, With, wrong};
use crate::page::{Page, Query};
use crate::request::{Outcome, RestRequest};

/// The handlers of `sip/inbound-gateways` and `sip/outbound-gateways`.
pub(crate) struct Gateways {
    plane: ControlPlane,
    commands: Commands,
    secrets: Secrets,
}

impl Gateways {
    pub(super) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            secrets: handles.secrets.clone(),
        }
    }

    pub(super) async fn create_inbound(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<NewInboundGateway, GatewaySettings>>,
    ) -> Outcome<Gateway> {
        request.context.caller.check(Grant::SipAdmin)?;
        let With(new, settings) = body.parse()?;
        let spec = new.into_spec(settings, self.plane.vault())?;
        check_name(&*request.base(&self.plane).await?, &spec.name)?;
        let command = Command::CreateInboundTrunk(Box::new(spec));
        let receipt = self.commands.execute(request.context, command).await?;
        let trunk = created(&receipt, Event::inbound_trunk).ok_or_else(no_gateway)?;
        Ok(Answer::at(
            receipt.revision,
            self.writer(request).inbound(&trunk),
        ))
    }

    pub(super) async fn list_inbound(&self, request: &RestRequest<'_>) -> Outcome<Page<Gateway>> {
        request.context.caller.check(Grant::SipRead)?;
        let page = request.query.page()?;
        let filter = GatewayFilter::read(&request.query);
        let catalog = self.plane.catalog();
        let total =
            filter.total(catalog.inbound_trunks().len() + catalog.lent_inbound_trunks().count());
        let trunks = filter
            .candidates(catalog.inbound_trunks(), |id| {
                catalog.inbound_trunk(id).filter(|_| !catalog.is_lent(id))
            })
            .chain(catalog.lent_inbound_trunks())
            .filter(|trunk| filter.matches(&trunk.id, &trunk.spec.name));
        let page = page.select_of(total, trunks, |trunk| self.writer(request).inbound(trunk));
        Ok(Answer::at(catalog.revision(), page))
    }

    pub(super) async fn get_inbound(&self, request: &RestRequest<'_>) -> Outcome<Gateway> {
        request.context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let trunk = catalog
            .inbound_trunk(&gateway_id(&request.id)?)
            .ok_or_else(no_gateway)?;
        Ok(Answer::at(
            catalog.revision(),
            self.writer(request).inbound(trunk),
        ))
    }

    pub(super) async fn update_inbound(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<InboundGatewayChange, GatewaySettings>>,
    ) -> Outcome<Gateway> {
        request.context.caller.check(Grant::SipAdmin)?;
        let id = gateway_id(&request.id)?;
        let base = request.base(&self.plane).await?;
        let stored = base.inbound_trunk(&id).ok_or_else(no_gateway)?;
        let With(change, settings) = body.parse()?;
        let update = change.into_update(settings, &stored.spec, self.plane.vault());
        // The gateway's own name would count as taken, so only a new name is checked.
        if let Some(name) = &update.name
            && *name != stored.spec.name
        {
            check_name(&base, name)?;
        }
        let command = Command::UpdateInboundTrunk(id.clone(), Box::new(update));
        let receipt = self.commands.execute(request.context, command).await?;
        let trunk = self
            .commands
            .updated(
                request.context,
                &receipt,
                ObjectId::InboundTrunk(id),
                Event::inbound_trunk,
            )
            .await?
            .ok_or_else(no_gateway)?;
        Ok(Answer::at(
            receipt.revision,
            self.writer(request).inbound(&trunk),
        ))
    }

    pub(super) async fn delete_inbound(&self, request: &RestRequest<'_>) -> Outcome<Message> {
        let id = gateway_id(&request.id)?;
        let exists = request
            .base(&self.plane)
            .await?
            .inbound_trunk(&id)
            .is_some();
        self.delete(request, id, exists).await
    }

    pub(super) async fn create_outbound(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<NewOutboundGateway, GatewaySettings>>,
    ) -> Outcome<Gateway> {
        request.context.caller.check(Grant::SipAdmin)?;
        let With(new, settings) = body.parse()?;
        let spec = new.into_spec(settings, self.plane.vault())?;
        let command = Command::CreateOutboundTrunk(Box::new(spec));
        let receipt = self.commands.execute(request.context, command).await?;
        let trunk = created(&receipt, Event::outbound_trunk).ok_or_else(no_gateway)?;
        Ok(Answer::at(
            receipt.revision,
            self.writer(request).outbound(&trunk),
        ))
    }

    pub(super) async fn list_outbound(&self, request: &RestRequest<'_>) -> Outcome<Page<Gateway>> {
        request.context.caller.check(Grant::SipRead)?;
        let page = request.query.page()?;
        let filter = GatewayFilter::read(&request.query);
        let catalog = self.plane.catalog();
        let total = filter.total(catalog.outbound_trunks().len() + catalog.lent_trunks().count());
        let trunks = filter
            .candidates(catalog.outbound_trunks(), |id| {
                catalog.outbound_trunk(id).filter(|_| !catalog.is_lent(id))
            })
            .chain(catalog.lent_trunks())
            .filter(|trunk| filter.matches(&trunk.id, &trunk.spec.name));
        let page = page.select_of(total, trunks, |trunk| self.writer(request).outbound(trunk));
        Ok(Answer::at(catalog.revision(), page))
    }

    pub(super) async fn get_outbound(&self, request: &RestRequest<'_>) -> Outcome<Gateway> {
        request.context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let trunk = catalog
            .outbound_trunk(&gateway_id(&request.id)?)
            .ok_or_else(no_gateway)?;
        Ok(Answer::at(
            catalog.revision(),
            self.writer(request).outbound(trunk),
        ))
    }

    pub(super) async fn update_outbound(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<OutboundGatewayChange, GatewaySettings>>,
    ) -> Outcome<Gateway> {
        request.context.caller.check(Grant::SipAdmin)?;
        let id = gateway_id(&request.id)?;
        let base = request.base(&self.plane).await?;
        let stored = base.outbound_trunk(&id).ok_or_else(no_gateway)?;
        let With(change, settings) = body.parse()?;
        let update = change.into_update(settings, &stored.spec, self.plane.vault());
        let command = Command::UpdateOutboundTrunk(id.clone(), Box::new(update));
        let receipt = self.commands.execute(request.context, command).await?;
        let trunk = self
            .commands
            .updated(
                request.context,
                &receipt,
                ObjectId::OutboundTrunk(id),
                Event::outbound_trunk,
            )
            .await?
            .ok_or_else(no_gateway)?;
        Ok(Answer::at(
            receipt.revision,
            self.writer(request).outbound(&trunk),
        ))
    }

    pub(super) async fn delete_outbound(&self, request: &RestRequest<'_>) -> Outcome<Message> {
        let id = gateway_id(&request.id)?;
        let exists = request
            .base(&self.plane)
            .await?
            .outbound_trunk(&id)
            .is_some();
        self.delete(request, id, exists).await
    }

    /// `exists` says whether `id` names a trunk of the direction that the request's path is for.
    async fn delete(
        &self,
        request: &RestRequest<'_>,
        id: TrunkId,
        exists: bool,
    ) -> Outcome<Message> {
        request.context.caller.check(Grant::SipAdmin)?;
        // The command succeeds for a missing trunk, and would delete one of the other direction.
        if !exists {
            return Err(no_gateway());
        }
        let command = Command::DeleteTrunk(id);
        let receipt = self.commands.execute(request.context, command).await?;
        let message = "Gateway deleted successfully";
        Ok(Answer::at(receipt.revision, Message { message }))
    }

    fn writer(&self, request: &RestRequest<'_>) -> GatewayWriter<'_> {
        let writer = self.secrets.writer_for(request.context);
        GatewayWriter::new(writer.vault, writer.shows == ShownSecrets::All)
    }
}

/// The transport of SIP messages to a gateway.
#[derive(Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Transport {
    Tls,
    Udp,
    Tcp,
}

#[derive(IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct GatewayFilter<'a> {
    /// A part of the name, in any case.
    search: Option<String>,
    /// Separated by commas.
    #[param(rename = "id", value_type = Option<String>)]
    ids: Vec<&'a str>,
}

impl<'a> GatewayFilter<'a> {
    fn read(query: &'a Query) -> Self {
        Self {
            search: query.search(),
            ids: query.words("id"),
        }
    }

    /// The number of matches among `count` trunks, if it is known without reading them.
    fn total(&self, count: usize) -> Option<usize> {
        (self.search.is_none() && self.ids.is_empty()).then_some(count)
    }

    /// The trunks with the filter's IDs, in ascending order, or `all` without any.
    fn candidates<T>(
        &self,
        all: impl Iterator<Item = T>,
        get: impl Fn(&TrunkId) -> Option<T>,
    ) -> impl Iterator<Item = T> {
        let named = BTreeSet::from_iter(&self.ids)
            .into_iter()
            .filter_map(move |id| get(&TrunkId::try_new(*id).ok()?));
        self.ids
            .is_empty()
            .then_some(all)
            .into_iter()
            .flatten()
            .chain(named)
    }

    fn matches(&self, id: &TrunkId, name: &str) -> bool {
        let search = self.search.as_deref();
        (self.ids.is_empty() || self.ids.contains(&id.as_str()))
            && search.is_none_or(|wanted| name.to_lowercase().contains(wanted))
    }
}

/// Checks that no other inbound gateway has this name. Two simultaneous requests can still use the same one.
fn check_name(catalog: &ProjectCatalog, name: &str) -> Result<(), ApiError> {
    let other = catalog.named(NamedKind::InboundTrunk, name).next();
    other.map_or(Ok(()), |other| {
        Err(wrong(
            "name",
            format!(
                "{name:?} is already the name of gateway {}: choose another",
                other.id().as_str()
            ),
        ))
    })
}

pub(crate) fn gateway_id(text: &str) -> Result<TrunkId, ApiError> {
    TrunkId::try_new(text).map_err(|_| no_gateway())
}

pub(crate) fn no_gateway() -> ApiError {
    ApiError::new(Code::NotFound, "Gateway not found")
}
