//! All methods of this node: the list of their rows, and the entry point for requests from other nodes.

use std::sync::{Arc, LazyLock};

use futures::future::BoxFuture;
use tandem_api_accounts::AccountMethods;
use tandem_api_admin::{AdminMethods, CallStreams, ClusterMethods, HealthChecks};
use tandem_api_base::ApiError;
use tandem_api_base::audit::AuditMethods;
use tandem_api_base::auth::Caller;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::forward::answer::{EventStream, Hop, LocalMethods};
use tandem_api_base::key_lookup::KeyLookup;
use tandem_api_base::keys::KeyRing;
use tandem_api_base::methods::dispatcher::Dispatcher;
use tandem_api_base::methods::{Method, Services as _};
use tandem_api_base::request::{MethodName, Reply, Request};
use tandem_api_livekit::LiveKitMethods;
use tandem_api_twilio::TwilioMethods;
use tandem_api_videosdk::{VideoSdkKeys, VideoSdkMethods};
use tandem_control_plane::ControlPlane;
use tandem_model::Role;
use tandem_signalling::{DispatchService, Signalling};
use tandem_wire::internal::signal_frame::Frame;
use tandem_wire::internal::{PeerCommand, SignalFrame};
use tokio::sync::mpsc;
use tonic::{Status, Streaming};

use crate::access::callers::Callers;

/// The rows of all APIs.
pub static METHODS: LazyLock<Vec<&'static Method>> = LazyLock::new(|| {
    [
        LiveKitMethods::methods(),
        DispatchService::methods(),
        AccountMethods::methods(),
        AdminMethods::methods(),
        ClusterMethods::methods(),
        HealthChecks::methods(),
        CallStreams::methods(),
        AuditMethods::methods(),
        VideoSdkMethods::methods(),
        TwilioMethods::methods(),
    ]
    .concat()
});

/// The service and the name of every method of Twirp and gRPC, with the internal ones.
pub fn rpc_names() -> impl Iterator<Item = MethodName<'static>> {
    METHODS
        .iter()
        .filter(|method| method.route.is_none())
        .map(|method| method.name)
}

/// The methods that other nodes can call on this one.
pub(crate) struct NodeMethods {
    pub(crate) key_ring: KeyRing,
    pub(crate) key_lookup: KeyLookup,
    pub(crate) dispatcher: Arc<Dispatcher>,
    pub(crate) signalling: Signalling,
    pub(crate) plane: ControlPlane,
    pub(crate) forwarder: Forwarder,
    pub(crate) callers: Callers,
    pub(crate) videosdk_keys: VideoSdkKeys,
}

impl NodeMethods {
    /// Lowers a role that a gateway only states.
    async fn check_stated_role(&self, caller: &mut Caller, hop: &Hop) {
        if caller.role() < Role::Editor || self.plane.is_trusted(hop.sender) {
            return;
        }
        if self.key_ring.is_at_gateway() {
            // A gateway gets no token to check. It decides no change, and an editor reads nothing here that the sender
            // could not have as a standby or a replica.
            return caller.limit_role(Role::Editor);
        }
        if caller.is_person() {
            self.callers.fetch_key_of("", &hop.token).await;
        }
        let verified = self
            .videosdk_keys
            .caller(&hop.token)
            .or_else(|_| self.callers.caller("", &hop.token));
        caller.limit_to(verified.ok().as_ref());
        tracing::debug!(node = hop.sender, role = %caller.role(), "the role that a gateway states was checked");
    }
}

impl LocalMethods for NodeMethods {
    fn call_locally<'a>(
        &'a self,
        service: &'a str,
        method: &'a str,
        mut request: Request,
        hop: Hop,
    ) -> BoxFuture<'a, Option<Result<Reply, ApiError>>> {
        Box::pin(async move {
            let caller = &request.context.caller;
            self.key_lookup.for_node(caller.key()).await;
            // The other node may be behind, and a revoked key must not write through it.
            if let Err(fault) = self.key_ring.check_accepted(caller.key(), caller.role()) {
                return Some(Err(fault.into()));
            }
            if caller.role() >= Role::Editor
                && let Err(fault) = self.key_ring.check_project(caller.key(), caller.project())
            {
                return Some(Err(fault.into()));
            }
            request.context.caller = request.context.caller.with_projects_of(&self.key_ring);
            self.check_stated_role(&mut request.context.caller, &hop)
                .await;
            if let Some(node) = hop.relay_to.filter(|_| !self.key_ring.is_at_gateway()) {
                return Some(
                    self.forwarder
                        .to_node(node, (service, method), &request)
                        .await,
                );
            }
            Some(
                self.dispatcher
                    .serve_for_node((service, method), request)?
                    .await,
            )
        })
    }

    fn serve_client(
        &self,
        sender: u64,
        first: Option<Frame>,
        from: Streaming<SignalFrame>,
        to: mpsc::Sender<Result<SignalFrame, Status>>,
    ) -> BoxFuture<'_, Result<(), Status>> {
        Box::pin(self.signalling.serve_for_node(sender, first, from, to))
    }

    fn serve_peer(
        &self,
        commands: Streaming<PeerCommand>,
    ) -> BoxFuture<'_, Result<EventStream, Status>> {
        Box::pin(self.signalling.serve_peer(commands))
    }

    fn key_rings(&self) -> [&KeyRing; 2] {
        [&self.key_ring, self.videosdk_keys.ring()]
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn each_method_is_in_one_part_of_the_table() {
        assert_eq!(BTreeSet::from_iter(rpc_names()).len(), rpc_names().count());
    }
}
