use futures::future::BoxFuture;
use http::HeaderMap;
use tandem_http_client::ChosenBy;
use tandem_model::WebhookUrl;
use tandem_signing::Signer;

use crate::{Delivery, Failure};

/// Finds the URLs of receivers and signs their requests, so that the journal contains no credentials.
pub trait Receivers: Send + Sync + 'static {
    /// Called before each attempt, because signatures expire. Runs on a thread that may block.
    ///
    /// # Errors
    /// A text for the operator. The attempt counts as failed, and is repeated.
    fn target(&self, delivery: &Delivery) -> Result<Target, String>;

    /// The URL without its tokens; `None` if the receiver is no longer configured. An implementation must not block.
    fn shown_url(&self, delivery: &Delivery) -> Option<WebhookUrl> {
        Some(self.target(delivery).ok()?.url.without_tokens())
    }
}

/// Makes the attempts of deliveries that are status callbacks. These have Twilio's form, timeouts and redirections.
pub trait CallbackSender: Send + Sync {
    /// Signs and sends the callback once, within a time limit of its own. `number` is 1 for the first attempt.
    fn attempt<'a>(
        &'a self,
        delivery: &'a Delivery,
        number: u32,
    ) -> BoxFuture<'a, Result<(), Failure>>;
}

/// The destination of one attempt.
pub struct Target {
    /// The URL with its tokens.
    pub url: WebhookUrl,
    /// The content type and the signatures.
    pub headers: HeaderMap,
    /// Decides which networks the URL may lead to.
    pub chosen_by: ChosenBy,
    /// Signs the request in LiveKit's form; `None` if `headers` has the signature.
    pub signer: Option<Signer>,
}
