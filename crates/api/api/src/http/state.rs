use std::net::SocketAddr;
use std::sync::Arc;

use tandem_api_admin::{CallStreams, GatewayStreams, HealthChecks, Watchers};
use tandem_api_base::audit::Audit;
use tandem_api_base::commands::Commands;
use tandem_api_base::keys::KeyLeases;
use tandem_api_base::methods::dispatcher::Dispatcher;
use tandem_api_calls::EgressService;
use tandem_api_twilio::Twilio;
use tandem_api_videosdk::VideoSdk;
use tandem_call_store::RecordsBackup;
use tandem_control_plane::ControlPlane;
use tandem_telemetry::instruments::MetricsPage;

use crate::access::callers::Callers;
use crate::ready::Readiness;

/// The state of the HTTP server.
#[derive(Clone)]
pub(crate) struct Http {
    pub(crate) plane: ControlPlane,
    pub(crate) commands: Commands,
    pub(crate) audit: Audit,
    pub(crate) dispatcher: Arc<Dispatcher>,
    pub(crate) egress: EgressService,
    pub(crate) records_backup: RecordsBackup,
    pub(crate) videosdk: VideoSdk,
    pub(crate) twilio: Twilio,
    pub(crate) watchers: Watchers,
    pub(crate) call_streams: CallStreams,
    pub(crate) gateway_streams: GatewayStreams,
    pub(crate) callers: Callers,
    pub(crate) key_leases: KeyLeases,
    pub(crate) health: HealthChecks,
    pub(crate) metrics: MetricsPage,
    /// The longest body of a request, in bytes.
    pub(crate) max_body: usize,
    pub(crate) readiness: Readiness,
    /// The SIP address that the page for calls offers; `None` without the page.
    pub(crate) test_phone: Option<SocketAddr>,
}
