//! This crate's part of the table of methods. [`method_table!`] explains the rows.

use tandem_api_base::{Handles, method_table};

use crate::servers::{ServerService, SipServers};
use crate::service::AccountService;

/// The methods of `tandem.admin.v1.Admin` for accounts and their phones.
pub struct AccountMethods {
    accounts: AccountService,
    servers: ServerService,
}

impl AccountMethods {
    /// `servers` may be filled later.
    #[must_use]
    pub fn new(handles: &Handles, servers: SipServers) -> Self {
        Self {
            accounts: AccountService::new(handles),
            servers: ServerService::new(handles, servers),
        }
    }
}

method_table! {
    AccountMethods;
    "tandem.admin.v1.Admin" {
        "CreateSIPAccount" => accounts.create_sip_account, Leader ChangesCatalog;
        "UpdateSIPAccount" => accounts.update_sip_account, Leader ChangesCatalog;
        "GetSIPAccount" => accounts.get_sip_account, AnyNode Reads;
        "ListSIPAccount" => accounts.list_sip_account, AnyNode Reads;
        "DeleteSIPAccount" => accounts.delete_sip_account, Leader ChangesCatalog;
        "ListSIPServer" => servers.list_sip_server, AnyNode Reads;
        "ListSIPPresence" => accounts.list_sip_presence, AnyNode Reads;
        "SetMessageWaiting" => accounts.set_message_waiting, AnyNode ChangesNodes;
    }
}
