//! One HTTP request of a *delivery*, which is one webhook event for one receiver.

use std::sync::Arc;

use bytes::Bytes;
use http::{Request, StatusCode};
use tandem_http_client::{HttpClient, RequestError};
use tandem_signing::UnsignedRequest;
use tandem_tasks::run_blocking;
use tokio::time::timeout;

use crate::shared::Shared;
use crate::{Delivery, Failure, Receivers, Target};

/// One attempt of a delivery.
pub(crate) struct Attempt {
    pub(crate) sequence: u64,
    /// 1 for the first attempt.
    pub(crate) number: u32,
    pub(crate) delivery: Delivery,
}

impl Attempt {
    /// Signs the request, sends it, and waits for the response.
    pub(crate) async fn run(
        &self,
        receivers: Arc<dyn Receivers>,
        http: &HttpClient,
        shared: &Shared,
    ) -> Result<(), Failure> {
        if self.delivery.callback.is_some() {
            return self.run_callback(shared).await;
        }
        let limit = shared.config.retries.timeout;
        let delivery = self.delivery.clone();
        // Each attempt is signed anew, because signatures expire.
        let signed = run_blocking(move || receivers.target(&delivery)).await;
        let target = signed
            .unwrap_or_else(|error| Err(error.to_string()))
            .map_err(Failure::NoTarget)?;
        let mut request = request(&target, self.delivery.body.clone())
            .map_err(|error| Failure::Permanent(format!("its URL is invalid: {error}")))?;
        if let Some(signer) = &target.signer {
            request = signer
                .sign_request(UnsignedRequest::livekit(request))
                .await
                .map_err(|error| Failure::Temporary(error.to_string()))?;
        }
        let response = timeout(limit, http.send(request, target.chosen_by)).await;
        match response
            .map_err(|_| Failure::Temporary(format!("it does not answer within {limit:?}")))?
        {
            Ok(status) if status.is_success() => Ok(()),
            Ok(status) if is_temporary(status) => {
                Err(Failure::Temporary(format!("it answers {status}")))
            }
            // Also for a redirection, which could lead into a network that is not allowed.
            Ok(status) => Err(Failure::Permanent(format!("it answers {status}"))),
            Err(error @ RequestError::Forbidden) => Err(Failure::Permanent(error.to_string())),
            Err(error @ (RequestError::Io(_) | RequestError::Http(_) | RequestError::Body)) => {
                Err(Failure::Temporary(error.to_string()))
            }
        }
    }

    async fn run_callback(&self, shared: &Shared) -> Result<(), Failure> {
        let mut senders = shared.callback_sender.subscribe();
        let sender = senders
            .wait_for(Option::is_some)
            .await
            .ok()
            .and_then(|sender| sender.as_ref()?.upgrade())
            .ok_or_else(|| Failure::Temporary("the node is shutting down".to_owned()))?;
        sender.attempt(&self.delivery, self.number).await
    }
}

fn request(target: &Target, body: Bytes) -> http::Result<Request<Bytes>> {
    let url = &target.url;
    let scheme = if url.is_secure() { "https" } else { "http" };
    let url = format!("{scheme}://{}{}", url.authority(), url.target());
    let mut request = Request::post(url).body(body)?;
    request.headers_mut().extend(target.headers.clone());
    Ok(request)
}

/// Whether a later attempt may get another status.
#[must_use]
pub fn is_temporary(status: StatusCode) -> bool {
    status.is_server_error()
        || matches!(
            status,
            StatusCode::REQUEST_TIMEOUT | StatusCode::TOO_EARLY | StatusCode::TOO_MANY_REQUESTS
        )
}
