//! The ready gateways with their SIP addresses, as a list and as a stream, and the holders of floating addresses.
//!
//! All of it comes from heartbeats, so it needs neither a leader nor a quorum.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

use futures::StreamExt as _;
use futures::stream::{BoxStream, unfold};
use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::projects::check_default;
use tandem_api_base::{Answer, ApiError, Handles};
use tandem_dispatch::placement::GatewayState;
use tandem_membership::nodes::{HEARTBEAT_INTERVAL, Nodes};
use tandem_model::Region;
use tandem_tasks::{CancellationToken, coarse_sleep};
use tandem_wire::admin as wire;

use crate::readers::{Reader, Readers, WatchBounds};

/// The responses for one reader. An error is the last item.
pub type GatewayStream = BoxStream<'static, Result<wire::ListGatewaysResponse, ApiError>>;

/// The method `ListGateways`, and the addresses in `ClusterStatus`.
#[derive(Clone)]
pub(crate) struct GatewayService {
    nodes: Arc<Nodes>,
}

impl GatewayService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            nodes: Arc::clone(&handles.membership.nodes),
        }
    }

    pub(crate) async fn list_gateways(
        &self,
        context: &Context,
        request: wire::ListGatewaysRequest,
    ) -> Result<Answer<wire::ListGatewaysResponse>, ApiError> {
        context.caller.check(Grant::SipRead)?;
        let region = region_filter(&request.region)?;
        let token = &request.page_token;
        if !token.is_empty() {
            let text = format!("page_token is {token:?}, but this list has one page: omit it");
            return Err(ApiError::invalid(text).with("field", "page_token"));
        }
        Ok(self.list(region.as_ref()).into())
    }

    /// The SIP addresses that a node has last reported.
    pub(crate) fn sip_addresses_of(&self, node: u64) -> Vec<wire::GatewayAddress> {
        let Some((heartbeat, _)) = self.nodes.heartbeat_of(node) else {
            return Vec::new();
        };
        heartbeat
            .current_sip_addresses()
            .map(|sip| wire::GatewayAddress {
                transport: sip.transport.as_str().to_owned(),
                ip: sip.address.ip().to_string(),
                port: sip.address.port().into(),
                is_floating: sip.floating_ip.is_some(),
            })
            .collect()
    }

    /// The floating addresses of these members. Those of a member that is away count too, since they may lack a holder.
    pub(crate) fn floating_ips(&self, members: impl Iterator<Item = u64>) -> Vec<wire::FloatingIp> {
        let mut candidates: BTreeMap<IpAddr, Vec<u64>> = BTreeMap::new();
        for node in members {
            let Some((heartbeat, _)) = self.nodes.heartbeat_of(node) else {
                continue;
            };
            for ip in heartbeat.facts.public_floating_ips() {
                candidates.entry(ip).or_default().push(node);
            }
        }
        candidates
            .into_iter()
            .map(|(ip, candidate_ids)| wire::FloatingIp {
                ip: ip.to_string(),
                holder_ids: self.nodes.holders_of(ip),
                candidate_ids,
            })
            .collect()
    }

    fn list(&self, region: Option<&Region>) -> wire::ListGatewaysResponse {
        let mut gateways = self.nodes.running_gateways();
        gateways.retain(|gateway| region.is_none() || gateway.region.as_ref() == region);
        gateways.sort_by_cached_key(|gateway| (gateway.region.clone(), gateway.node));
        let mut list = wire::ListGatewaysResponse::default();
        for gateway in gateways {
            match gateway.state {
                // A full gateway stays: its load changes faster than DNS caches expire, and it answers 503 at once.
                GatewayState::Ready(_) => list.gateways.push(wire::Gateway {
                    node_id: gateway.node,
                    region: gateway
                        .region
                        .as_ref()
                        .map(Region::to_string)
                        .unwrap_or_default(),
                    sip_addresses: self.sip_addresses_of(gateway.node),
                }),
                GatewayState::Away => list.away_node_ids.push(gateway.node),
                GatewayState::Starting | GatewayState::Draining => {}
            }
        }
        list
    }
}

/// The method `WatchGateways`.
#[derive(Clone)]
pub struct GatewayStreams {
    gateways: GatewayService,
    readers: Readers,
}

impl GatewayStreams {
    /// All streams end when `stopping` is cancelled.
    #[must_use]
    pub fn new(handles: &Handles, bounds: WatchBounds, stopping: CancellationToken) -> Self {
        Self {
            gateways: GatewayService::new(handles),
            readers: Readers::new(bounds, handles.key_leases.clone(), stopping),
        }
    }

    /// Begins with the present list. An empty `region` selects all regions.
    ///
    /// # Errors
    /// A missing grant, a caller in another project than the default one, an invalid region, or too many readers.
    pub fn open(&self, context: &Context, region: &str) -> Result<GatewayStream, ApiError> {
        context.caller.check(Grant::SipRead)?;
        check_default(&context.caller)?;
        let subscription = Subscription {
            gateways: self.gateways.clone(),
            region: region_filter(region)?,
            reader: self.readers.admit(context)?,
            sent: None,
        };
        let responses = unfold(Some(subscription), async |open| {
            let mut subscription = open?;
            let response = subscription.next().await;
            let open = response.is_ok().then_some(subscription);
            Some((response, open))
        });
        Ok(responses.boxed())
    }
}

/// The state of one stream.
struct Subscription {
    gateways: GatewayService,
    region: Option<Region>,
    reader: Reader,
    sent: Option<wire::ListGatewaysResponse>,
}

impl Subscription {
    async fn next(&mut self) -> Result<wire::ListGatewaysResponse, ApiError> {
        // A late reader may go on, because each response replaces all earlier ones.
        self.reader.begin_wait();
        let list = tokio::select! {
            biased;
            ending = self.reader.ending() => return Err(ApiError::new(ending.code, ending.text)),
            list = self.changed_list() => list,
            () = self.reader.heartbeat() => self.gateways.list(self.region.as_ref()),
        };
        self.reader.end_wait();
        self.sent = Some(list.clone());
        Ok(list)
    }

    /// Polls, because a heartbeat expires without any event.
    async fn changed_list(&self) -> wire::ListGatewaysResponse {
        loop {
            let list = self.gateways.list(self.region.as_ref());
            if self.sent.as_ref() != Some(&list) {
                return list;
            }
            coarse_sleep(HEARTBEAT_INTERVAL).await;
        }
    }
}

fn region_filter(name: &str) -> Result<Option<Region>, ApiError> {
    (!name.is_empty())
        .then(|| Region::try_new(name))
        .transpose()
        .map_err(|error| ApiError::invalid(format!("region: {error}")).with("field", "region"))
}
