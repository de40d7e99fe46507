//! The transport of generated clients.

use std::sync::{Arc, OnceLock};
use std::task::{Context, Poll};

use tandem_telemetry::spans;
use tonic::body::Body;
use tonic::codegen::http::{Request, Uri};
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use tower::Service;

use crate::Sender;

/// A connection to one node. It adds the [`Sender`] and the trace of the current span to each request.
#[derive(Clone, Debug)]
pub struct PeerChannel {
    channel: Channel,
    sender: Sender,
    /// The URI of the first request, for the log and the metrics.
    method: Arc<OnceLock<Uri>>,
}

impl PeerChannel {
    pub(crate) fn new(channel: Channel, sender: Sender) -> Self {
        Self {
            channel,
            sender,
            method: Arc::default(),
        }
    }

    /// The method of the first request on this channel or its clones, such as `Usage/Exchange`.
    pub(crate) fn method(&self) -> &str {
        let path = self.method.get().map_or("", Uri::path);
        path.rsplit_once('.').map_or(path, |(_, method)| method)
    }
}

impl Service<Request<Body>> for PeerChannel {
    type Response = <Channel as Service<Request<Body>>>::Response;
    type Error = <Channel as Service<Request<Body>>>::Error;
    type Future = <Channel as Service<Request<Body>>>::Future;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        self.channel.poll_ready(context)
    }

    fn call(&mut self, mut request: Request<Body>) -> Self::Future {
        self.method.get_or_init(|| request.uri().clone());
        let mut metadata = MetadataMap::from_headers(std::mem::take(request.headers_mut()));
        self.sender.add_to(&mut metadata);
        spans::add_to(&mut metadata);
        *request.headers_mut() = metadata.into_headers();
        self.channel.call(request)
    }
}
