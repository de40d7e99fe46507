//! Serves the API over gRPC. Unary requests go, still encoded, to the `Dispatcher`, whose table maps the name of each
//! method to its handler. Only the streaming methods are handled here.

use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use bytes::Bytes;
use futures::stream::BoxStream;
use futures::{FutureExt as _, StreamExt as _};
use prost::Message as _;
use tandem_api_admin::{CallStreams, GatewayStreams, Step, Steps, Watchers};
use tandem_api_base::context::{Context, GUARD, NO_TEXT};
use tandem_api_base::http_request::{MAX_ANONYMOUS_BODY_LEN, client_address};
use tandem_api_base::methods::dispatcher::{Dispatcher, Entry, RequestHead};
use tandem_api_base::request::{Encoding, Reply, WARNING};
use tandem_api_base::{ApiError, Code};
use tandem_telemetry::spans;
use tandem_wire::admin as admin_wire;
use tonic::codec::CompressionEncoding::Gzip;
use tonic::{Response, Status};
use tower::service_fn;

use super::codec::RawCodec;
use super::codes::Codes;
use crate::access::callers::Callers;
use crate::access::middleware::Authenticated;

// The methods with a stream of responses.
const WATCH: &str = "tandem.admin.v1.Admin/Watch";
const WATCH_CALLS: &str = "tandem.admin.v1.Admin/WatchCalls";
const WATCH_GATEWAYS: &str = "tandem.admin.v1.Admin/WatchGateways";

/// The most bytes of the items in a page. Clients accept messages of 4 MiB by default.
const MAX_PAGE_LEN: usize = 3 << 20;

/// The shortest response that is compressed, in bytes. Some libraries always accept gzip, and a shorter response fits
/// into one packet in any case.
const MIN_COMPRESSED_LEN: usize = 1 << 10;

/// Implements the gRPC services.
#[derive(Clone)]
pub(crate) struct Grpc {
    pub(crate) dispatcher: Arc<Dispatcher>,
    pub(crate) watchers: Watchers,
    pub(crate) call_streams: CallStreams,
    pub(crate) gateway_streams: GatewayStreams,
    pub(crate) callers: Callers,
    /// The longest request, in bytes.
    pub(crate) max_message: usize,
}

/// Serves all methods by the table that Twirp uses. Generated servers would compile tonic again for each method.
pub(crate) async fn serve(
    State(grpc): State<Arc<Grpc>>,
    request: axum::extract::Request,
) -> http::Response<tonic::body::Body> {
    let uri = request.uri().clone();
    let route = uri.path().trim_start_matches('/');
    // A request without a valid token is refused in any case, so it must not make this node buffer much.
    let longest = match request.extensions().get::<Authenticated>() {
        Some(_) => grpc.max_message,
        None => grpc.max_message.min(MAX_ANONYMOUS_BODY_LEN),
    };
    // tonic applies the limit to the decompressed message too.
    let mut server = tonic::server::Grpc::new(RawCodec)
        .max_decoding_message_size(longest)
        .accept_compressed(Gzip)
        .send_compressed(Gzip);
    if route == WATCH {
        return server
            .server_streaming(service_fn(|request| ready(grpc.watch(request))), request)
            .await;
    }
    if route == WATCH_CALLS {
        let watch = service_fn(|request| ready(grpc.watch_calls(request)));
        return server.server_streaming(watch, request).await;
    }
    if route == WATCH_GATEWAYS {
        let watch = service_fn(|request| ready(grpc.watch_gateways(request)));
        return server.server_streaming(watch, request).await;
    }
    let Some(entry) = route
        .split_once('/')
        .and_then(|name| grpc.dispatcher.find_rpc(name))
    else {
        return Status::unimplemented("no such method").into_http();
    };
    server
        .unary(
            service_fn(|request| grpc.unary(entry, route, request).boxed()),
            request,
        )
        .await
}

impl Grpc {
    /// Reads the caller and the metadata of a request.
    fn context<T>(&self, request: &tonic::Request<T>, route: &str) -> Result<Context, Status> {
        let metadata = request.metadata();
        let text = |name: &'static str| {
            metadata
                .get(name)
                .map(|value| value.to_str().unwrap_or(NO_TEXT))
                .unwrap_or_default()
        };
        let caller = self
            .callers
            .caller(text("authorization"), "")
            .map_err(|text| Status::from(ApiError::new(Code::Unauthenticated, text)))?;
        let client = client_address(request.extensions());
        Ok(Context {
            max_page_len: Some(MAX_PAGE_LEN),
            ..Context::read(
                caller,
                self.dispatcher.cluster_catalog().projects(),
                client,
                route,
                text,
            )?
        })
    }

    /// Streams bypass the dispatcher, which refuses a guard for all other reads.
    fn stream_context<T>(
        &self,
        request: &tonic::Request<T>,
        route: &str,
    ) -> Result<Context, Status> {
        let context = self.context(request, route)?;
        if context.guard.is_some() {
            let text = format!(
                "a stream changes no routing, so it cannot have a guard: leave out {GUARD}"
            );
            return Err(ApiError::invalid(text).with("field", GUARD).into());
        }
        Ok(context)
    }

    async fn unary(
        &self,
        entry: Entry,
        route: &str,
        request: tonic::Request<Bytes>,
    ) -> Result<Response<Bytes>, Status> {
        let context = self.context(&request, route)?;
        let codes =
            Codes::new(route, &context.caller).with_conflict_code(entry.method().conflict_code);
        let (metadata, _, body) = request.into_parts();
        let head = RequestHead {
            name: entry.method().name.1,
            context,
            encoding: Ok(Encoding::Protobuf),
            timeout: metadata
                .get("grpc-timeout")
                .and_then(|value| client_timeout(value.to_str().ok()?)),
            traceparent: spans::sent_with(&metadata),
        };
        self.dispatcher
            .serve(entry, head, Box::pin(ready(Ok(body))))
            .await
            .map(answered)
            .map_err(|error| codes.status(error))
    }

    fn watch(&self, request: tonic::Request<Bytes>) -> Result<Response<Changes>, Status> {
        let context = self.stream_context(&request, WATCH)?;
        let request = admin_wire::WatchRequest::decode(request.into_inner())
            .map_err(|error| ApiError::new(Code::Malformed, error.to_string()))?;
        let codes = Codes::new(WATCH, &context.caller);
        let watch = self.watchers.watch(&context, request);
        let watch = watch.map_err(|error| codes.status(error))?;
        Ok(Response::new(watch.into_stream(response)))
    }

    fn watch_calls(&self, request: tonic::Request<Bytes>) -> Result<Response<Messages>, Status> {
        let context = self.stream_context(&request, WATCH_CALLS)?;
        let request = admin_wire::WatchCallsRequest::decode(request.into_inner())
            .map_err(|error| ApiError::new(Code::Malformed, error.to_string()))?;
        let codes = Codes::new(WATCH_CALLS, &context.caller);
        let responses = self.call_streams.open(&context, &request);
        let responses = responses.map_err(|error| codes.status(error))?;
        let encoded = responses.map(|response| Ok(response?.encode_to_vec().into()));
        Ok(Response::new(encoded.boxed()))
    }

    fn watch_gateways(&self, request: tonic::Request<Bytes>) -> Result<Response<Messages>, Status> {
        let context = self.stream_context(&request, WATCH_GATEWAYS)?;
        let request = admin_wire::WatchGatewaysRequest::decode(request.into_inner())
            .map_err(|error| ApiError::new(Code::Malformed, error.to_string()))?;
        let codes = Codes::new(WATCH_GATEWAYS, &context.caller);
        let encoded = self
            .gateway_streams
            .open(&context, &request.region)
            .map_err(|error| codes.status(error))?
            .map(|list| Ok(list?.encode_to_vec().into()));
        Ok(Response::new(encoded.boxed()))
    }
}

/// The client's `grpc-timeout`, for example `30S` or `500m`. `None` for any other text.
fn client_timeout(text: &str) -> Option<Duration> {
    let (count, unit) = text.split_at_checked(text.len().checked_sub(1)?)?;
    let count: u32 = count.parse().ok()?;
    let unit = match unit {
        "H" => Duration::from_secs(3600),
        "M" => Duration::from_secs(60),
        "S" => Duration::from_secs(1),
        "m" => Duration::from_millis(1),
        "u" => Duration::from_micros(1),
        "n" => Duration::from_nanos(1),
        _ => return None,
    };
    unit.checked_mul(count)
}

fn answered(answer: Reply) -> Response<Bytes> {
    let mut response = Response::new(answer.body);
    if response.get_ref().len() < MIN_COMPRESSED_LEN {
        response.disable_compression();
    }
    for warning in answer.warnings.iter().filter_map(|text| text.parse().ok()) {
        response.metadata_mut().append(WARNING, warning);
    }
    if let Some(revision) = answer.revision {
        response
            .metadata_mut()
            .insert("tandem-revision", revision.0.into());
    }
    if let Some(guarded) = answer.guard {
        response.metadata_mut().insert(GUARD, guarded.0.into());
    }
    response
}

/// The responses of `WatchCalls` or `WatchGateways`.
type Messages = BoxStream<'static, Result<Bytes, Status>>;

/// The responses of a watch.
type Changes = Steps<fn(Step) -> Result<Bytes, Status>>;

fn response(step: Step) -> Result<Bytes, Status> {
    let response = match step {
        Step::Change(change) => admin_wire::WatchResponse {
            revision: change.revision,
            change: Some(*change),
        },
        Step::Heartbeat(revision) => admin_wire::WatchResponse {
            revision: revision.0,
            change: None,
        },
        Step::End(error) => return Err(error.into()),
    };
    Ok(response.encode_to_vec().into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn client_timeouts() {
        for (text, timeout) in [
            ("80S", Some(Duration::from_secs(80))),
            ("500m", Some(Duration::from_millis(500))),
            ("2M", Some(Duration::from_secs(120))),
            ("99999999H", Some(Duration::from_secs(99_999_999 * 3600))),
            ("", None),
            ("S", None),
            ("10", None),
            ("-1S", None),
            ("1\u{fffd}", None),
        ] {
            assert_eq!(client_timeout(text), timeout, "{text:?}");
        }
    }
}
