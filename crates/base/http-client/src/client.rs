//! The HTTP client and its pool of idle connections.
//!
//! Each request says who has chosen its URL (`ChosenBy`). A URL from the operator's configuration may lead anywhere. A
//! URL from an API client may lead only to the allowed `Networks`, which prevents server-side request forgery.

use std::collections::VecDeque;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use bytes::Bytes;
use futures::future::BoxFuture;
use http::header::{HOST, LOCATION, RETRY_AFTER, SET_COOKIE};
use http::{Request, Response, StatusCode, Uri};
use rustls::ClientConfig;
use tandem_dns::last_silence;
use tandem_tasks::lock;
use tandem_tls::TrustedCas;

use crate::chosen_by::ChosenBy;
use crate::connection::{BodyLimit, BodyReader, Connection, Server, Upgrade};
use crate::{Networks, RequestError, Transport, add_user_agent};

/// How long an unused connection stays open.
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);
/// The most unused connections. The oldest is closed first.
const MAX_IDLE: usize = 256;
/// The most bytes of a response body that are read and ignored to keep the connection.
const MAX_IGNORED_BODY: usize = 64 << 10;

/// Sends HTTP/1.1 requests, and reuses their connections. The requester limits the time of a request.
pub struct HttpClient {
    networks: Networks,
    tls: Arc<ClientConfig>,
    /// With the time of their last use, oldest first.
    idle: Mutex<VecDeque<(Connection, Instant)>>,
}

impl HttpClient {
    /// `tls` has the CAs that sign the certificates of servers.
    #[must_use]
    pub fn new(networks: Networks, tls: Arc<ClientConfig>) -> Self {
        Self {
            networks,
            tls,
            idle: Mutex::default(),
        }
    }

    /// A client that trusts these CAs, and shows no certificate.
    #[must_use]
    pub fn trusting(networks: Networks, cas: &TrustedCas) -> Self {
        Self::new(networks, Arc::new(cas.client_config()))
    }

    /// Sends a request with an absolute URL, and ignores the body of the response.
    ///
    /// # Errors
    /// [`RequestError`].
    pub async fn send(
        &self,
        request: Request<Bytes>,
        chosen_by: ChosenBy,
    ) -> Result<StatusCode, RequestError> {
        let response = self
            .exchange(request, chosen_by, &mut |len, _| len <= MAX_IGNORED_BODY)
            .await?;
        Ok(response.status())
    }

    /// Like [`Self::send`], but returns a body of up to `max_body` bytes if the status is 2xx. Other responses have only
    /// their status and their `Retry-After`. A redirection has its `Location` and its cookies instead.
    ///
    /// # Errors
    /// [`RequestError`].
    pub async fn fetch(
        &self,
        request: Request<Bytes>,
        chosen_by: ChosenBy,
        max_body: usize,
    ) -> Result<Response<Bytes>, RequestError> {
        self.fetch_while(request, chosen_by, &mut |len| len <= max_body)
            .await
    }

    /// Like [`Self::fetch`], but asks `may_hold` for each length in bytes that the body reaches.
    ///
    /// # Errors
    /// [`RequestError`].
    pub async fn fetch_while(
        &self,
        request: Request<Bytes>,
        chosen_by: ChosenBy,
        may_hold: BodyLimit<'_>,
    ) -> Result<Response<Bytes>, RequestError> {
        let response = self
            .exchange(request, chosen_by, &mut |len, _| may_hold(len))
            .await?;
        let (head, body) = response.into_parts();
        if head.status.is_success() {
            return Ok(Response::from_parts(head, body.ok_or(RequestError::Body)?));
        }
        // Only the status is passed on, or a requester could read the error pages of other servers through this node.
        let mut failure = Response::default();
        *failure.status_mut() = head.status;
        let passed_on: &[_] = if head.status.is_redirection() {
            &[LOCATION, SET_COOKIE]
        } else {
            &[RETRY_AFTER]
        };
        let fields = head
            .headers
            .iter()
            .filter(|(name, _)| passed_on.contains(name))
            .map(|(name, value)| (name.clone(), value.clone()));
        failure.headers_mut().extend(fields);
        Ok(failure)
    }

    /// Like [`Self::fetch`] for a URL of the operator, but returns the body for every status, as OAuth has its errors there.
    ///
    /// # Errors
    /// [`RequestError`].
    pub async fn fetch_with_errors(
        &self,
        request: Request<Bytes>,
        max_body: usize,
    ) -> Result<Response<Bytes>, RequestError> {
        let response = self
            .exchange(request, ChosenBy::Operator, &mut |len, _| len <= max_body)
            .await?;
        let (head, body) = response.into_parts();
        Ok(Response::from_parts(head, body.ok_or(RequestError::Body)?))
    }

    /// Like [`Self::fetch`] for the application of a call, but also returns the page of an error, unless it is too long. A
    /// response without the extension [`PublicServer`](crate::PublicServer) may be a page of the operator's inner network.
    ///
    /// `on_data` sees the first `max_body` bytes as they arrive, so also those of a body that is too long or never ends.
    ///
    /// # Errors
    /// [`RequestError`].
    pub async fn fetch_page(
        &self,
        request: Request<Bytes>,
        max_body: usize,
        on_data: &mut (dyn FnMut(&[u8]) + Send),
    ) -> Result<Response<Bytes>, RequestError> {
        let mut may_hold = |len: usize, data: &[u8]| {
            on_data(&data[..data.len().saturating_sub(len.saturating_sub(max_body))]);
            len <= max_body
        };
        let response = self
            .exchange(request, ChosenBy::ApiClient, &mut may_hold)
            .await?;
        if response.status().is_success() && response.body().is_none() {
            return Err(RequestError::Body);
        }
        Ok(response.map(Option::unwrap_or_default))
    }

    /// Opens a connection to the server of an `http` or `https` URL for another protocol, such as WebSocket.
    ///
    /// With `ack_timeout`, the connection fails if the server's host leaves data unacknowledged for that long (RFC 5482).
    ///
    /// # Errors
    /// [`RequestError`].
    pub fn connect<'a>(
        &'a self,
        url: &'a Uri,
        chosen_by: ChosenBy,
        ack_timeout: Option<Duration>,
    ) -> BoxFuture<'a, Result<Box<dyn Transport>, RequestError>> {
        Box::pin(async move {
            let server = Server::of(url, chosen_by)?;
            server.open(&self.networks, &self.tls, ack_timeout).await
        })
    }

    /// Asks a server of the operator to switch protocols (RFC 9110 §7.8), on a new connection.
    ///
    /// # Errors
    /// [`RequestError`].
    pub fn upgrade(
        &self,
        mut request: Request<Bytes>,
        max_body: usize,
    ) -> BoxFuture<'_, Result<Upgrade, RequestError>> {
        Box::pin(async move {
            let server = Server::of(request.uri(), ChosenBy::Operator)?;
            complete(&mut request)?;
            let connection = Connection::open(server, &self.networks, &self.tls).await?;
            connection
                .upgrade(request, &mut |len, _| len <= max_body)
                .await
        })
    }

    /// Closes the connections that have been unused for 30 s. The owner calls this regularly.
    pub fn close_idle(&self, now: Instant) {
        self.idle()
            .retain(|(_, used_at)| now.saturating_duration_since(*used_at) < IDLE_TIMEOUT);
    }

    /// The future is boxed, or each crate that sends a request would compile HTTP and TLS again.
    fn exchange<'a>(
        &'a self,
        mut request: Request<Bytes>,
        chosen_by: ChosenBy,
        may_hold: BodyReader<'a>,
    ) -> BoxFuture<'a, Result<Response<Option<Bytes>>, RequestError>> {
        Box::pin(async move {
            let server = Server::of(request.uri(), chosen_by)?;
            complete(&mut request)?;
            // An idle connection may have been closed, or its host lost, so a failure there does not count.
            if let Some(mut idle) = self.take_idle(&server)
                && let Ok(response) = idle.send(request.clone(), may_hold).await
            {
                self.keep(idle);
                return Ok(response);
            }
            let mut connection = Connection::open(server, &self.networks, &self.tls).await?;
            let response = connection.send(request, may_hold).await?;
            self.keep(connection);
            Ok(response)
        })
    }

    fn take_idle(&self, server: &Server) -> Option<Connection> {
        let mut idle = self.idle();
        // The connection that was used last is the least likely to have been closed by its server.
        while let Some(position) = idle.iter().rposition(|(one, _)| one.server() == server) {
            let (connection, used_at) = idle.remove(position)?;
            // Otherwise each idle connection to a silent server would cost another request.
            if last_silence(connection.address()).is_none_or(|silent_at| silent_at < used_at) {
                return Some(connection);
            }
        }
        None
    }

    fn keep(&self, connection: Connection) {
        let mut idle = self.idle();
        if idle.len() == MAX_IDLE {
            idle.pop_front();
        }
        idle.push_back((connection, Instant::now()));
    }

    fn idle(&self) -> MutexGuard<'_, VecDeque<(Connection, Instant)>> {
        lock(&self.idle)
    }
}

/// Adds `User-Agent`, and moves the URL's authority to `Host` (RFC 9112 §3.2.1). Existing fields stay, because they may be signed.
fn complete(request: &mut Request<Bytes>) -> io::Result<()> {
    add_user_agent(request.headers_mut());
    let url = std::mem::take(request.uri_mut());
    if let Some(authority) = url.authority() {
        let host = authority.as_str().parse().map_err(io::Error::other)?;
        request.headers_mut().entry(HOST).or_insert(host);
    }
    *request.uri_mut() = url
        .path_and_query()
        .cloned()
        .map(Uri::from)
        .unwrap_or_default();
    Ok(())
}
