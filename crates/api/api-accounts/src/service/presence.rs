//! The state of phones. Each region has a copy for the whole cluster, so no request waits for another region.
//!
//! The *presence* of an account is its registered phones, whether they ring or are in a call, and its counts of waiting
//! messages. `look_up` fetches it from the nodes that keep it, and `known_presence` then reads what this node knows.

use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::messages::from_wire::account::wrong;
use tandem_api_base::messages::to_wire::number;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::{Answer, ApiError, Code, Outcome};
use tandem_model::{Account, AccountId};
use tandem_registrar_io::phones::{Binding, MessageSummary, Presence};
use tandem_wire::admin as wire;
use tokio::runtime::Handle;

use super::AccountService;
use crate::selection::{AccountPaging, Selection};

/// The values of `state` in a presence.
pub const STATES: [&str; 5] = ["offline", "available", "ringing", "busy", "disabled"];

/// How many accounts a list looks up at a time.
const LOOKUP_CHUNK: usize = 256;

impl AccountService {
    pub(crate) async fn list_sip_presence(
        &self,
        context: &Context,
        request: wire::ListSipPresenceRequest,
    ) -> Outcome<wire::ListSipPresenceResponse> {
        context.caller.check(Grant::SipRead)?;
        let has_state = state_filter(request.state)?;
        let paging =
            AccountPaging::read(context, request.page, request.limit, &request.page_token)?;
        // A filter may read every account, which is too long for a thread of the runtime.
        on_blocking_thread(self, move |this| {
            let catalog = this.plane.catalog();
            let accounts = catalog.accounts();
            let selection = Selection::new(accounts, &request.account_ids, &request.search);
            let mut selected = selection.after_user(accounts, paging.after());
            let mut outcome = Ok(());
            // Chunk by chunk, so that a page asks other nodes for few more accounts than it shows.
            let chunks = std::iter::from_fn(|| {
                let chunk: Vec<_> = selected.by_ref().take(LOOKUP_CHUNK).collect();
                let ids: Vec<_> = chunk.iter().map(|account| account.id.clone()).collect();
                outcome = Handle::current().block_on(this.look_up(&ids));
                (outcome.is_ok() && !chunk.is_empty()).then_some(chunk)
            });
            let items = chunks
                .flatten()
                .map(|account| this.known_presence(account))
                .filter(has_state);
            let (page, next_page) = paging.take(items, |presence| &presence.user);
            let response = wire::ListSipPresenceResponse {
                items: page.items,
                next_page,
                next_page_token: page.next_token,
            };
            outcome.map(|()| Answer::at(catalog.revision(), response))
        })
        .await?
    }

    /// `SetMessageWaiting`: sets the counts of messages that the account's phones show.
    pub async fn set_message_waiting(
        &self,
        context: &Context,
        request: wire::SetMessageWaitingRequest,
    ) -> Outcome<wire::SipPresence> {
        context.caller.check(Grant::SipAdmin)?;
        let account = self.named_account(&request.sip_account_id)?;
        let missing = || wrong("messages", "send an object with the counts new and old");
        let wire::MessageCounts {
            new,
            old,
            new_urgent,
            old_urgent,
        } = request.messages.ok_or_else(missing)?;
        if new_urgent > new || old_urgent > old {
            return Err(wrong(
                "messages",
                "count the urgent messages in new and old too",
            ));
        }
        self.phones
            .set_messages(
                &account.id,
                MessageSummary {
                    new,
                    old,
                    new_urgent,
                    old_urgent,
                },
            )
            .await;
        Ok(self.known_presence(&account).into())
    }

    /// The state of an account's phones in the whole cluster.
    ///
    /// # Errors
    /// `unavailable` if no node that keeps it answers.
    pub async fn presence(&self, account: &Account) -> Result<wire::SipPresence, ApiError> {
        self.look_up(std::slice::from_ref(&account.id)).await?;
        Ok(self.known_presence(account))
    }

    async fn look_up(&self, accounts: &[AccountId]) -> Result<(), ApiError> {
        if self.phones.look_up(accounts).await {
            return Ok(());
        }
        let text = "the nodes that keep the state of these phones do not answer: try again in a few seconds";
        Err(ApiError::new(Code::Unavailable, text))
    }

    fn known_presence(&self, account: &Account) -> wire::SipPresence {
        let presence = self.phones.presence(&account.id);
        wire::SipPresence {
            sip_account_id: account.id.to_string(),
            user: account.spec.user.to_string(),
            name: account.spec.name.to_string(),
            number: number(account).into(),
            state: state(account, &presence).into(),
            registered: presence.is_registered(),
            busy: presence.is_busy(),
            contacts: presence.bindings.iter().map(contact).collect(),
            messages: Some(wire::MessageCounts {
                new: presence.messages.new,
                old: presence.messages.old,
                new_urgent: presence.messages.new_urgent,
                old_urgent: presence.messages.old_urgent,
            }),
        }
    }
}

fn state_filter(wanted: String) -> Result<impl Fn(&wire::SipPresence) -> bool, ApiError> {
    if !matches!(&*wanted, "" | "registered") && !STATES.contains(&&*wanted) {
        let text = format!(
            "{wanted:?} is unknown: write {} or registered",
            STATES.join(", ")
        );
        return Err(wrong("state", text));
    }
    Ok(move |presence: &wire::SipPresence| match &*wanted {
        "" => true,
        "registered" => presence.registered,
        state => presence.state == state,
    })
}

fn state(account: &Account, presence: &Presence) -> &'static str {
    if account.spec.options().is_disabled {
        "disabled"
    } else if presence.is_ringing() {
        "ringing"
    } else if presence.is_busy() {
        "busy"
    } else if presence.is_registered() {
        "available"
    } else {
        "offline"
    }
}

fn contact(binding: &Binding) -> wire::SipContact {
    wire::SipContact {
        uri: binding.uri().into(),
        source: binding.flow.peer.to_string(),
        transport: binding.flow.transport.as_str().into(),
        user_agent: binding.user_agent().into(),
        node_id: binding.node,
        refreshed_at: Some(timestamp(binding.updated_at)),
        expires_at: Some(timestamp(binding.expires_at)),
    }
}
