//! The methods that read and write accounts.
//!
//! An *account* is a SIP user with a password, under which phones register. Accounts are stored in the catalog, so a
//! write is a `Command` for the replicated log.

pub(crate) mod presence;

use std::sync::Arc;

use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::commands::{Commands, created};
use tandem_api_base::context::Context;
use tandem_api_base::messages::from_wire::account::wrong;
use tandem_api_base::secrets::Secrets;
use tandem_api_base::{Answer, ApiError, Code, Handles, Outcome};
use tandem_catalog::{Command, Event, ObjectId, texts};
use tandem_control_plane::ControlPlane;
use tandem_model::Account;
use tandem_registrar_io::phones::PhoneRegistry;
use tandem_wire::admin as wire;
use tandem_wire::admin::update_sip_account_request::Action;

use crate::selection::{AccountPaging, Selection};

/// The methods that read and write accounts, and show the state of their phones.
#[derive(Clone)]
pub struct AccountService {
    plane: ControlPlane,
    phones: Arc<PhoneRegistry>,
    commands: Commands,
    secrets: Secrets,
}

impl AccountService {
    /// Clones the handles that it needs.
    #[must_use]
    pub fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            phones: handles.phones.clone(),
            commands: handles.commands.clone(),
            secrets: handles.secrets.clone(),
        }
    }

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
        let spec = Box::new(self.secrets.reader().account(info, None)?);
        self.write_account(context, Command::CreateAccount(spec), None)
            .await
    }

    /// `UpdateSIPAccount`: replaces an account, or changes some of its fields.
    pub async fn update_sip_account(
        &self,
        context: &Context,
        request: wire::UpdateSipAccountRequest,
    ) -> Outcome<wire::SipAccountInfo> {
        context.caller.check(Grant::SipAdmin)?;
        let stored = self
            .account_to_change(context, &request.sip_account_id)
            .await?;
        let id = stored.id.clone();
        let reader = self.secrets.reader();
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

    /// `GetSIPAccount`, by id, user or number.
    pub async fn get_sip_account(
        &self,
        context: &Context,
        request: wire::GetSipAccountRequest,
    ) -> Outcome<wire::GetSipAccountResponse> {
        context.caller.check(Grant::SipRead)?;
        let revision = self.plane.revision();
        let account = self.named_account(&request.sip_account_id)?;
        let message = wire::GetSipAccountResponse {
            account: Some(self.secrets.writer_for(context).account(&account)),
        };
        Ok(Answer::at(revision, message))
    }

    pub(crate) async fn list_sip_account(
        &self,
        context: &Context,
        request: wire::ListSipAccountRequest,
    ) -> Outcome<wire::ListSipAccountResponse> {
        context.caller.check(Grant::SipRead)?;
        let paging =
            AccountPaging::read(context, request.page, request.limit, &request.page_token)?;
        let context = context.clone();
        // A search may read every account, which is too long for a thread of the runtime.
        on_blocking_thread(self, move |this| {
            let catalog = this.plane.catalog();
            let writer = this.secrets.writer_for(&context);
            let accounts = catalog.accounts();
            let selection = Selection::new(accounts, &request.account_ids, &request.search);
            let items = selection
                .after_id(accounts, paging.after())
                .map(|account| writer.account(account));
            let (page, next_page) = paging.take(items, |info| &info.sip_account_id);
            let response = wire::ListSipAccountResponse {
                items: page.items,
                next_page,
                next_page_token: page.next_token,
            };
            Answer::at(catalog.revision(), response)
        })
        .await
    }

    /// `DeleteSIPAccount`: warns about the rules that still name the account.
    pub async fn delete_sip_account(
        &self,
        context: &Context,
        request: wire::DeleteSipAccountRequest,
    ) -> Outcome<wire::SipAccountInfo> {
        context.caller.check(Grant::SipAdmin)?;
        let stored = self
            .account_to_change(context, &request.sip_account_id)
            .await?;
        let command = Command::DeleteAccount(stored.id.clone());
        self.write_account(context, command, Some(stored)).await
    }

    /// Like [`Self::named_account`], but the repeat of a write finds the account of its first attempt.
    async fn account_to_change(
        &self,
        context: &Context,
        name: &str,
    ) -> Result<Arc<Account>, ApiError> {
        let before = self.commands.catalog_before(context).await?;
        match before.accounts().named(name) {
            Some(account) => Ok(Arc::clone(account)),
            // Another request with a used key may name a newer account. The log then says that the key is used.
            None => self.named_account(name),
        }
    }

    /// The account with this id, user or number.
    pub fn named_account(&self, name: &str) -> Result<Arc<Account>, ApiError> {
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

    /// Executes a command, and answers with the account that it creates, or with the new state of `stored`.
    pub async fn write_account(
        &self,
        context: &Context,
        command: Command,
        stored: Option<Arc<Account>>,
    ) -> Outcome<wire::SipAccountInfo> {
        let receipt = self.commands.execute(context, command).await?;
        let account = match stored {
            Some(stored) => {
                let id = ObjectId::Account(stored.id.clone());
                let updated = self.commands.updated(context, &receipt, id, Event::account);
                updated.await?.unwrap_or(stored)
            }
            None => created(&receipt, Event::account).ok_or_else(no_account)?,
        };
        Ok(Answer::at(
            receipt.revision,
            self.secrets.writer_for(context).account(&account),
        ))
    }
}

fn no_account() -> ApiError {
    ApiError::new(Code::NotFound, texts::ACCOUNT_NOT_FOUND)
        .with("remedy", "find its user with `tandem account list`")
}
