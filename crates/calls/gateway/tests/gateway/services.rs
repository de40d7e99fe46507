//! The services of a gateway under test.

use std::path::Path;
use std::sync::Arc;

use tandem_control_plane::ControlPlane;
use tandem_failover_io::Replication;
use tandem_gateway::{Callbacks, DestinationGuard, Services};
use tandem_http_client::Networks;
use tandem_membership::nodes::Nodes;
use tandem_outbound::{Outbound, Ringer};
use tandem_registrar_io::phones::PhoneRegistry;
use tandem_registrar_io::sip_relay::SipRelay;
use tandem_rooms::{Cluster, Rooms};
use tandem_rtp_io::Media;
use tandem_signing::SigningKeys;
use tandem_sip_proto::RefusedNetworks;
use tandem_streams::{StreamLimits, Streams};
use tandem_tasks::TaskGroup;
use tandem_usage::Usage;
use tokio::runtime::Runtime;

/// Starts the services that tests do not set up by themselves. Their files go into `dir`.
pub(crate) fn start(
    plane: &ControlPlane,
    rooms: &Rooms,
    cluster: &Cluster,
    media: &Media,
    dir: &Path,
    runtime: &Runtime,
    tasks: &TaskGroup,
) -> Services {
    let http = || {
        let http = tandem_webhooks::http_client(Networks::public_and(Vec::new()), None);
        http.expect("the public authorities")
    };
    let streams = Streams::new(
        StreamLimits::default(),
        http(),
        SigningKeys::default(),
        cluster.clone(),
        media.clone(),
        tasks,
    );
    let callbacks = Callbacks::start(http(), SigningKeys::default(), tasks);
    let nodes = Nodes::start(plane.clone(), tasks);
    let usage = runtime.block_on(Usage::start(Arc::clone(&nodes), dir, tasks));
    let phones = runtime.block_on(PhoneRegistry::start(Arc::clone(&nodes), dir, tasks));
    let outbound = runtime.block_on(Outbound::start(
        Arc::clone(&nodes),
        &usage,
        dir,
        Arc::new(()),
        tasks,
    ));
    Services {
        guard: DestinationGuard::new(plane.clone(), RefusedNetworks::default(), Vec::new()),
        prompts: tandem_prompts::Prompts::new(
            callbacks.http().clone(),
            tandem_prompts::Voices::default(),
            1,
            tasks,
        ),
        transcriber: tandem_transcriber::Transcriber::default(),
        recordings: None,
        callbacks,
        streams,
        capture: tandem_sip_trace::Capture::new(tandem_sip_trace::Bounds::default()),
        plane: plane.clone(),
        sip_relay: Arc::new(SipRelay::new(Arc::clone(&nodes), tasks)),
        ringer: Arc::new(Ringer::new(
            Arc::clone(&outbound),
            Arc::clone(&phones),
            tasks,
        )),
        replication: Arc::new(Replication::new(Arc::clone(&nodes), &outbound)),
        nodes,
        usage,
        phones,
        outbound,
        rooms: rooms.clone(),
        media: media.clone(),
        refused: RefusedNetworks::default(),
    }
}
