//! The services of a gateway under test.

use std::path::Path;
use std::sync::Arc;

use tandem_control_plane::ControlPlane;
use tandem_failover_io::Replication;
use tandem_gateway::{Callbacks, DestinationGuard, FinalCallbacks, Services};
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
use tandem_webhooks::{Delivery, Receivers, Target, Webhooks, WebhooksConfig};
use tokio::runtime::Runtime;

struct NoReceivers;

impl Receivers for NoReceivers {
    fn target(&self, _: &Delivery) -> Result<Target, String> {
        Err("these tests have no webhooks".to_owned())
    }
}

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
        tandem_http_client::HttpClient::trusting(
            Networks::public_and(Vec::new()),
            &tandem_tls::TrustedCas::none(),
        )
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
    let capture = tandem_sip_trace::Capture::new(tandem_sip_trace::Bounds::default());
    let webhooks = runtime.block_on(async {
        let networks = Networks::public_and(Vec::new());
        let config = WebhooksConfig::new(
            dir.join("webhooks"),
            networks,
            &tandem_tls::TrustedCas::none(),
        );
        let opened = Webhooks::open(config, Arc::new(NoReceivers)).await;
        opened.expect("a journal").0
    });
    Services {
        final_callbacks: FinalCallbacks::start(
            webhooks,
            callbacks.clone(),
            plane.clone(),
            capture.clone(),
        ),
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
        capture,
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
