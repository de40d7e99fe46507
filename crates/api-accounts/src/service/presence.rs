//! The state of phones. Every node has a copy for the whole cluster, so no request goes to another node.

use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::messages::from_wire::account::wrong;
use tandem_api_base::messages::to_wire::account::number;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::{Answer, ApiError, Outcome};
use tandem_coordination::phones::{Binding, MessageSummary, Presence};
use tandem_model::Account;
use tandem_wire::admin as wire;

use super::AccountService;
use crate::selection::{Selection, take_page};

/// The values of `state` in a presence.
pub const STATES: [&str; 5] = ["offline", "available", "ringing", "busy", "disabled"];

impl AccountService {
    pub(crate) async fn list_sip_presence(
        &self,
        context: &Context,
        request: wire::ListSipPresenceRequest,
    ) -> Outcome<wire::ListSipPresenceResponse> {
        context.caller.check(Grant::SipRead)?;
        let has_state = state_filter(request.state)?;
        // A filter may read every account, which is too long for a thread of the runtime.
        on_blocking_thread(self, move |this| {
            let catalog = this.plane.catalog();
            let accounts = catalog.accounts();
            let page = request.page.unwrap_or_default();
            let selection = Selection::new(accounts, &request.account_ids, &request.search);
            let items = accounts
                .after_user(&page.after_id)
                .filter(|account| selection.contains(account))
                .map(|account| this.presence(account))
                .filter(has_state);
            let (items, next_page) = take_page(items, page.limit, |presence| &presence.user);
            Answer::at(
                catalog.revision(),
                wire::ListSipPresenceResponse { items, next_page },
            )
        })
        .await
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
        self.phones.set_messages(
            &account.id,
            MessageSummary {
                new,
                old,
                new_urgent,
                old_urgent,
            },
        );
        Ok(self.presence(&account).into())
    }

    /// The state of an account's phones in the whole cluster.
    pub fn presence(&self, account: &Account) -> wire::SipPresence {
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
