use std::net::SocketAddr;

use tandem_telemetry::instruments::MetricsPage;

use crate::Api;
use crate::admin::ready::Readiness;
use crate::admin::watch::Watchers;
use crate::auth::Keys;
use crate::request::RequestLimits;
use crate::signal::Signal;
use crate::videosdk::VideoSdk;

/// The state of the HTTP server.
#[derive(Clone)]
pub(crate) struct Http {
    pub(crate) api: Api,
    pub(crate) videosdk: VideoSdk,
    pub(crate) watchers: Watchers,
    pub(crate) keys: Keys,
    pub(crate) metrics: MetricsPage,
    pub(crate) limits: RequestLimits,
    pub(crate) readiness: Readiness,
    /// The SIP address that the page for calls offers; `None` without the page.
    pub(crate) test_phone: Option<SocketAddr>,
    pub(crate) signal: Signal,
}
