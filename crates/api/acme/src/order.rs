//! Orders a certificate from the CA (RFC 8555 §7.4).

use std::time::Duration;

use anyhow::anyhow;
use instant_acme::{
    Account, AuthorizationStatus, CertificateIdentifier, ChallengeType, Error, Identifier,
    NewAccount, NewOrder, Order, OrderStatus, Problem, RetryPolicy,
};

use crate::config::AcmeConfig;
use crate::sharing::Sharing;
use crate::store::Certificate;
use crate::transport::Transport;

/// How long the CA may take to validate the domain, and again to issue the certificate.
const POLLING: RetryPolicy = RetryPolicy::new().timeout(Duration::from_secs(90));

/// The client of the CA.
pub(crate) struct Orderer {
    config: AcmeConfig,
    http: Transport,
}

/// Why an order has brought no certificate.
pub(crate) struct OrderFailure {
    /// Names the remedy.
    pub(crate) error: anyhow::Error,
    /// The pause that the CA has asked for, or zero. `None` if the CA was out of reach, so that none of its limits was used.
    pub(crate) retry_after: Option<Duration>,
}

impl Orderer {
    pub(crate) fn new(config: AcmeConfig, http: Transport) -> Self {
        Self { config, http }
    }

    /// Orders a certificate with a new key. Let's Encrypt exempts an order from its limits if it `replaces` one as advised.
    pub(crate) async fn order(
        &self,
        sharing: &Sharing,
        replaces: Option<&CertificateIdentifier<'static>>,
    ) -> Result<Certificate, OrderFailure> {
        let mut placed = self.place(replaces).await;
        // Staging and test CAs delete their accounts now and then.
        if matches!(&placed, Err(Error::Api(problem)) if kind(problem) == "accountDoesNotExist")
            && self.config.store.forget_account().is_ok()
        {
            placed = self.place(replaces).await;
        }
        let order = placed.map_err(|error| {
            let is_refusal =
                matches!(&error, Error::Api(problem) if kind(problem) != "serverInternal");
            self.failure(self.explain(&error), is_refusal)
        })?;
        complete(order, sharing)
            .await
            .map_err(|error| self.explain(&error))
            .and_then(|pem| Certificate::parse(pem, &self.config.domain))
            .map_err(|error| self.failure(error, true))
    }

    fn failure(&self, error: anyhow::Error, is_counted: bool) -> OrderFailure {
        let asked = self.http.take_retry_after();
        OrderFailure {
            error,
            retry_after: asked.or(is_counted.then_some(Duration::ZERO)),
        }
    }

    async fn place(
        &self,
        replaces: Option<&CertificateIdentifier<'static>>,
    ) -> Result<Order, Error> {
        self.http.take_retry_after();
        let names = [Identifier::Dns(self.config.domain.clone())];
        let account = self.account().await?;
        if let Some(former) = replaces {
            let order = NewOrder::new(&names).replaces(former.clone());
            match account.new_order(&order).await {
                Err(Error::Api(problem)) if kind(&problem) == "rateLimited" => {
                    return Err(Error::Api(problem));
                }
                // Another node's account may have ordered the former one, or an earlier order has claimed it (RFC 9773 §5).
                Err(error) => tracing::debug!(%error, "the CA takes no order as a replacement"),
                Ok(order) => return Ok(order),
            }
        }
        account.new_order(&NewOrder::new(&names)).await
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

/// Returns the chain and its key in PEM.
async fn complete(mut order: Order, sharing: &Sharing) -> Result<String, Error> {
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
