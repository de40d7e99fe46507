//! Orders a certificate from the CA (RFC 8555 §7.4).

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Result, anyhow};
use bytes::Bytes;
use futures::future::BoxFuture;
use http::header::USER_AGENT;
use http::{HeaderValue, Request};
use http_body_util::{BodyExt as _, Full};
use instant_acme::{
    Account, AuthorizationStatus, BodyWrapper, BytesResponse, ChallengeType, Error, Identifier,
    NewAccount, NewOrder, Order, OrderStatus, Problem, RetryPolicy,
};
use tandem_http_client::HttpClient;
use tokio::time::{Instant, timeout};

use crate::config::AcmeConfig;
use crate::sharing::Sharing;
use crate::store::Certificate;

/// The time limit of each request to the CA.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);
/// The longest response, in bytes. A chain has about 4 kB.
const MAX_RESPONSE_LEN: usize = 256 << 10;
/// How long the CA may take to validate the domain, and again to issue the certificate.
const POLLING: RetryPolicy = RetryPolicy::new().timeout(Duration::from_secs(90));

/// The client of the CA.
pub(crate) struct Orderer {
    config: AcmeConfig,
    http: Transport,
    /// The last certificate, and when it was issued.
    last: Option<(Certificate, Instant)>,
}

impl Orderer {
    pub(crate) fn new(config: AcmeConfig, http: HttpClient) -> Self {
        Self {
            config,
            http: Transport(Arc::new(http)),
            last: None,
        }
    }

    /// Orders a certificate with a new key. The error names the remedy.
    pub(crate) async fn order(&mut self, sharing: &Sharing) -> Result<Certificate> {
        // Let's Encrypt issues five a week for a name. A full disk or a wrong clock must not use them up.
        if let Some((last, issued_at)) = &self.last
            && issued_at.elapsed() < last.lifetime() / 3
        {
            return Ok(last.clone());
        }
        let mut ordered = self.try_order(sharing).await;
        // Staging and test CAs delete their accounts now and then.
        if matches!(&ordered, Err(Error::Api(problem)) if kind(problem) == "accountDoesNotExist") {
            self.config.store.forget_account()?;
            ordered = self.try_order(sharing).await;
        }
        let certificate = Certificate::parse(
            ordered.map_err(|error| self.explain(&error))?,
            &self.config.domain,
        )?;
        self.last = Some((certificate.clone(), Instant::now()));
        Ok(certificate)
    }

    async fn try_order(&self, sharing: &Sharing) -> Result<String, Error> {
        let names = [Identifier::Dns(self.config.domain.clone())];
        let mut order = self
            .account()
            .await?
            .new_order(&NewOrder::new(&names))
            .await?;
        accept_challenges(&mut order, sharing).await?;
        if order.poll_ready(&POLLING).await? != OrderStatus::Ready {
            return Err(failed_challenge(&mut order)
                .await
                .map_or(Error::Str("the order is invalid"), Error::Api));
        }
        let key = order.finalize().await?;
        let chain = order.poll_certificate(&POLLING).await?;
        Ok(format!("{chain}\n{key}"))
    }

    async fn account(&self) -> Result<Account, Error> {
        let builder = Account::builder_with_http(Box::new(self.http.clone()));
        if let Some(credentials) = self.config.store.account() {
            return builder.from_credentials(credentials).await;
        }
        let contact = self
            .config
            .email
            .as_ref()
            .map(|email| format!("mailto:{email}"));
        let request = NewAccount {
            contact: &Vec::from_iter(contact.as_deref()),
            terms_of_service_agreed: true,
            only_return_existing: false,
        };
        let (account, credentials) = builder
            .create(&request, self.config.directory.clone(), None)
            .await?;
        self.config
            .store
            .save_account(&credentials)
            .map_err(|error| Error::Other(error.into()))?;
        Ok(account)
    }

    fn explain(&self, error: &Error) -> anyhow::Error {
        let AcmeConfig {
            domain, directory, ..
        } = &self.config;
        let Error::Api(problem) = error else {
            return anyhow!(
                "the CA at {directory}: {error}: let this host reach that URL; check --acme-directory, and --acme-ca for a private CA"
            );
        };
        let remedy = match kind(problem) {
            "dns" => "create a DNS record with this host's public address",
            "connection" | "unauthorized" | "incorrectResponse" => {
                "point its A and AAAA records to this host only, and open TCP port 80"
            }
            "rateLimited" => "wait, as the node keeps trying",
            "invalidContact" => "correct --acme-email",
            "caa" => "allow the CA in the domain's CAA record",
            _ => "check --domain",
        };
        let detail = problem.detail.as_deref().unwrap_or(kind(problem));
        anyhow!("the CA refuses {domain} ({detail}): {remedy}")
    }
}

async fn accept_challenges(order: &mut Order, sharing: &Sharing) -> Result<(), Error> {
    let mut authorizations = order.authorizations();
    while let Some(mut authorization) = authorizations.next().await.transpose()? {
        // The CA may remember an earlier validation.
        if authorization.status == AuthorizationStatus::Pending {
            let mut challenge = authorization
                .challenge(ChallengeType::Http01)
                .ok_or(Error::Str("it offers no HTTP challenge"))?;
            sharing
                .publish(challenge.key_authorization().as_str())
                .await;
            challenge.set_ready().await?;
        }
    }
    Ok(())
}

/// An invalid order need not say why it is. Its challenge does.
async fn failed_challenge(order: &mut Order) -> Option<Problem> {
    let mut authorizations = order.authorizations();
    let mut authorization = authorizations.next().await?.ok()?;
    authorization
        .refresh()
        .await
        .ok()?
        .challenges
        .iter()
        .find_map(|challenge| challenge.error.clone())
}

/// The last part of a problem's type, such as `dns` (RFC 8555 §6.7).
fn kind(problem: &Problem) -> &str {
    problem
        .r#type
        .as_deref()
        .and_then(|urn| urn.rsplit(':').next())
        .unwrap_or_default()
}

/// Sends the library's requests with the node's HTTP client.
#[derive(Clone)]
struct Transport(Arc<HttpClient>);

impl Transport {
    async fn send(self, request: Request<BodyWrapper<Bytes>>) -> Result<BytesResponse> {
        let (mut head, body) = request.into_parts();
        // Required by RFC 8555 §6.1.
        head.headers.insert(
            USER_AGENT,
            HeaderValue::from_static(concat!("tandem/", env!("CARGO_PKG_VERSION"))),
        );
        let request = Request::from_parts(head, body.collect().await?.to_bytes());
        let response = timeout(
            REQUEST_TIMEOUT,
            self.0.fetch_with_errors(request, MAX_RESPONSE_LEN),
        )
        .await??;
        Ok(response.map(Full::new).into())
    }
}

impl instant_acme::HttpClient for Transport {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> BoxFuture<'static, Result<BytesResponse, Error>> {
        let sending = self.clone().send(request);
        Box::pin(async { sending.await.map_err(|error| Error::Other(error.into())) })
    }
}
