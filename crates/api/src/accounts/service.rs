//! The methods that read and write accounts.

use std::sync::Arc;

use tandem_model::{Account, AccountId};
use tandem_provisioning::{Command, Event, texts};
use tandem_wire::admin as wire;
use tandem_wire::admin::update_sip_account_request::Action;

use super::from_wire::wrong;
use super::references;
use super::selection::{Selection, take_page};
use crate::api::recorded_or_stored;
use crate::auth::Grant;
use crate::context::Context;
use crate::{Answer, Api, ApiError, Code};

type Outcome<T> = Result<Answer<T>, ApiError>;

impl Api {
    pub(crate) async fn create_sip_account(
        &self,
        context: &Context,
        request: wire::CreateSipAccountRequest,
    ) -> Outcome<wire::SipAccountInfo> {
        context.caller.check(Grant::SipAdmin)?;
        let missing = || wrong("account", "send an object with user and password");
        let info = request.account.ok_or_else(missing)?;
        if !info.sip_account_id.is_empty() {
            return Err(wrong("sip_account_id", "remove it from a new account"));
        }
        let spec = Box::new(self.reader().account(info, None)?);
        self.write_account(context, Command::CreateAccount(spec), None)
            .await
    }

    pub(crate) async fn update_sip_account(
        &self,
        context: &Context,
        request: wire::UpdateSipAccountRequest,
    ) -> Outcome<wire::SipAccountInfo> {
        context.caller.check(Grant::SipAdmin)?;
        let stored = self.named_account(&request.sip_account_id)?;
        let (id, reader) = (stored.id.clone(), self.reader());
        let command = match request.action {
            Some(Action::Replace(info)) => {
                if !["", id.as_str()].contains(&info.sip_account_id.as_str()) {
                    return Err(wrong(
                        "replace.sip_account_id",
                        format!("write {id}, or remove it"),
                    ));
                }
                Command::ReplaceAccount(id, Box::new(reader.account(info, Some(&stored))?))
            }
            Some(Action::Update(update)) => {
                Command::UpdateAccount(id, Box::new(reader.account_update(update, Some(&stored))?))
            }
            None => return Err(wrong("action", "send replace or update")),
        };
        self.write_account(context, command, Some(stored)).await
    }

    pub(crate) async fn get_sip_account(
        &self,
        context: &Context,
        request: wire::GetSipAccountRequest,
    ) -> Outcome<wire::GetSipAccountResponse> {
        context.caller.check(Grant::SipRead)?;
        let revision = self.plane.revision();
        let account = self.named_account(&request.sip_account_id)?;
        let message = wire::GetSipAccountResponse {
            account: Some(self.writer_for(context).account(&account)),
        };
        Ok(Answer::at(revision, message))
    }

    pub(crate) async fn list_sip_account(
        &self,
        context: &Context,
        request: wire::ListSipAccountRequest,
    ) -> Outcome<wire::ListSipAccountResponse> {
        context.caller.check(Grant::SipRead)?;
        let context = context.clone();
        self.on_blocking_thread(move |api| {
            let (catalog, writer) = (api.plane.catalog(), api.writer_for(&context));
            let (accounts, page) = (catalog.accounts(), request.page.unwrap_or_default());
            let selection = Selection::new(accounts, &request.account_ids, &request.search);
            let items = accounts
                .after_id(&page.after_id)
                .filter(|account| selection.contains(account))
                .map(|account| writer.account(account));
            let (items, next_page) = take_page(items, page.limit, |info| &info.sip_account_id);
            Answer::at(
                catalog.revision(),
                wire::ListSipAccountResponse { items, next_page },
            )
        })
        .await
    }

    pub(crate) async fn delete_sip_account(
        &self,
        context: &Context,
        request: wire::DeleteSipAccountRequest,
    ) -> Outcome<wire::SipAccountInfo> {
        context.caller.check(Grant::SipAdmin)?;
        let missing = match self.named_account(&request.sip_account_id) {
            Ok(stored) => {
                let command = Command::DeleteAccount(stored.id.clone());
                return self.write_account(context, command, Some(stored)).await;
            }
            Err(missing) => missing,
        };
        // The request may be a repeat, which the log answers with its first result.
        let id = AccountId::try_new(&request.sip_account_id).map_err(|_| missing)?;
        let receipt = self.execute(context, Command::DeleteAccount(id)).await?;
        let message = wire::SipAccountInfo {
            sip_account_id: request.sip_account_id,
            ..wire::SipAccountInfo::default()
        };
        Ok(Answer::at(receipt.revision, message))
    }

    /// The account with this id, user or number.
    pub(crate) fn named_account(&self, name: &str) -> Result<Arc<Account>, ApiError> {
        if name.is_empty() {
            return Err(wrong("sip_account_id", "send an id, a user or a number"));
        }
        self.plane
            .catalog()
            .accounts()
            .named(name)
            .cloned()
            .ok_or_else(no_account)
    }

    /// Executes a command, and answers with the recorded account or else with `stored`.
    pub(crate) async fn write_account(
        &self,
        context: &Context,
        command: Command,
        stored: Option<Arc<Account>>,
    ) -> Outcome<wire::SipAccountInfo> {
        let receipt = self.execute(context, command).await?;
        let account =
            recorded_or_stored(&receipt, Event::account, stored.clone()).ok_or_else(no_account)?;
        let mut answer = Answer::at(receipt.revision, self.writer_for(context).account(&account));
        if let Some(former) = stored {
            let search = move |api: &Self| references::to_former(&former, &api.plane.catalog());
            answer.warnings = self.on_blocking_thread(search).await?;
        }
        Ok(answer)
    }
}

fn no_account() -> ApiError {
    ApiError::new(Code::NotFound, texts::ACCOUNT_NOT_FOUND)
        .with("remedy", "find its user with `tandem account list`")
}
