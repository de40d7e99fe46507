//! Serves the phones of accounts: REGISTER, SUBSCRIBE and keep-alives.

mod keep_alive;
pub(crate) mod lookups;
mod register;
mod retransmissions;
mod subscribe;
mod unstored;

use std::sync::Arc;
use std::time::Instant;

use tandem_registrar::{Package, Refusal};
use tandem_sip_io::CommandSender;
use tandem_sip_proto::{Endpoint, ServerTx};

use self::keep_alive::KeepAliveRound;
use self::retransmissions::AcceptedRequests;
use self::subscribe::Subscriptions;
use self::unstored::UnstoredResponses;
use crate::auth::accounts::respond_once;
use crate::command::GatewayCommand;
use crate::config::GatewayConfig;
use crate::services::Services;

/// The state that one SIP thread keeps for phones. Bindings are in `tandem-registrar-io`.
pub(crate) struct Phones {
    config: Arc<GatewayConfig>,
    services: Services,
    command_sender: CommandSender<GatewayCommand>,
    accepted: AcceptedRequests,
    unstored: UnstoredResponses,
    subscriptions: Subscriptions,
    /// Only on the first thread.
    keep_alives: Option<KeepAliveRound>,
    is_draining: bool,
}

impl Phones {
    pub(crate) fn new(
        config: Arc<GatewayConfig>,
        services: Services,
        command_sender: CommandSender<GatewayCommand>,
    ) -> Self {
        let sends_keep_alives =
            command_sender.thread() == 0 && !config.registrar.keep_alive.is_zero();
        Self {
            config,
            services,
            command_sender,
            accepted: AcceptedRequests::default(),
            unstored: UnstoredResponses::default(),
            subscriptions: Subscriptions::default(),
            keep_alives: sends_keep_alives.then(KeepAliveRound::new),
            is_draining: false,
        }
    }

    /// A draining gateway takes no new bindings, and sends its subscribers to other gateways.
    pub(crate) fn set_draining(&mut self, is_draining: bool) {
        self.is_draining = is_draining;
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        let keep_alive = self.keep_alives.as_ref().map(|round| round.due_at);
        keep_alive
            .into_iter()
            .chain(self.subscriptions.due_at)
            .chain(self.unstored.poll_timeout())
            .min()
    }

    pub(crate) fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        self.keep_alives_due(endpoint, now);
        self.subscriptions_due(endpoint, now);
        self.unstored
            .handle_timeout(&self.services.phones, endpoint, now);
    }

    fn refuse_phone(&self, tx: ServerTx, refusal: Refusal, endpoint: &mut Endpoint, now: Instant) {
        let header = match refusal {
            Refusal::TOO_BRIEF => Some((
                "Min-Expires",
                self.config
                    .registrar
                    .policy
                    .min_expiry
                    .as_secs()
                    .to_string(),
            )),
            Refusal::BAD_EVENT => Some(("Allow-Events", Package::ALLOWED.to_owned())),
            Refusal::UNAVAILABLE => Some(("Retry-After", self.config.retry_after_s.to_string())),
            _ => None,
        };
        respond_once(tx, refusal.reply(), header.as_slice(), endpoint, now);
    }
}
