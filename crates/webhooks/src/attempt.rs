use std::io;
use std::sync::Arc;

use bytes::Bytes;
use http::header::{HOST, HeaderValue, USER_AGENT};
use http::{Method, Request, StatusCode};
use http_body_util::Full;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use crate::connection::{Connection, RequestError};
use crate::{Delivery, Receivers, Target, WebhooksConfig};

/// One attempt of a delivery.
pub(crate) struct Attempt {
    pub(crate) sequence: u64,
    /// 1 for the first attempt.
    pub(crate) number: u32,
    pub(crate) delivery: Delivery,
    /// A connection that can be reused, before and after the attempt.
    pub(crate) connection: Option<Connection>,
}

/// Why an attempt failed, with a text for the operator.
pub(crate) enum Failure {
    /// A later attempt may succeed.
    Temporary(String),
    /// Further attempts cannot succeed.
    Permanent(String),
}

impl Attempt {
    /// Signs the request, sends it, and waits for the response.
    pub(crate) async fn run(
        &mut self,
        receivers: Arc<dyn Receivers>,
        config: &WebhooksConfig,
    ) -> Result<(), Failure> {
        let delivery = self.delivery.clone();
        let signed = spawn_blocking(move || receivers.target(&delivery)).await;
        let target = signed
            .unwrap_or_else(|error| Err(error.to_string()))
            .map_err(Failure::Temporary)?;
        let limit = config.retries.timeout;
        let response = timeout(limit, self.send(&target, config)).await;
        match response
            .map_err(|_| Failure::Temporary(format!("it does not answer within {limit:?}")))?
        {
            Ok(status) if status.is_success() => Ok(()),
            Ok(status) if is_temporary(status) => {
                Err(Failure::Temporary(format!("it answers {status}")))
            }
            Ok(status) => Err(Failure::Permanent(format!("it answers {status}"))),
            Err(error @ RequestError::Refused) => Err(Failure::Permanent(error.to_string())),
            Err(error @ (RequestError::Io(_) | RequestError::Http(_))) => {
                Err(Failure::Temporary(error.to_string()))
            }
        }
    }

    async fn send(
        &mut self,
        target: &Target,
        config: &WebhooksConfig,
    ) -> Result<StatusCode, RequestError> {
        // The receiver may have closed an idle connection, so a failure there does not count.
        if let Some(idle) = self
            .connection
            .take()
            .filter(|idle| idle.connects_to(&target.url))
            && let Ok(status) = self.send_over(idle, target).await
        {
            return Ok(status);
        }
        self.send_over(Connection::open(target, config).await?, target)
            .await
    }

    /// Keeps the connection only after a response.
    async fn send_over(
        &mut self,
        mut connection: Connection,
        target: &Target,
    ) -> Result<StatusCode, RequestError> {
        let status = connection
            .send(request(target, self.delivery.body.clone())?)
            .await?;
        self.connection = Some(connection);
        Ok(status)
    }
}

fn request(target: &Target, body: Bytes) -> Result<Request<Full<Bytes>>, RequestError> {
    let mut request = Request::new(Full::new(body));
    *request.method_mut() = Method::POST;
    *request.uri_mut() = target.url.target().parse().map_err(io::Error::other)?;
    let headers = request.headers_mut();
    headers.extend(target.headers.clone());
    let agent = concat!("tandem/", env!("CARGO_PKG_VERSION"));
    headers.insert(USER_AGENT, HeaderValue::from_static(agent));
    if let Ok(host) = HeaderValue::try_from(target.url.authority()) {
        headers.insert(HOST, host);
    }
    Ok(request)
}

/// Whether a later attempt may get another status.
fn is_temporary(status: StatusCode) -> bool {
    status.is_server_error()
        || matches!(
            status,
            StatusCode::REQUEST_TIMEOUT | StatusCode::TOO_EARLY | StatusCode::TOO_MANY_REQUESTS
        )
}
