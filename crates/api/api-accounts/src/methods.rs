//! This crate's part of the table of methods.
//!
//! A row names the node that serves a method, the method, and the field and function that handle it. `AnyNode` is the
//! node that the client has asked, and `Leader` is the Raft leader, which decides all writes to the catalog.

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
        Leader "CreateSIPAccount" => accounts.create_sip_account,
        Leader "UpdateSIPAccount" => accounts.update_sip_account,
        AnyNode "GetSIPAccount" => accounts.get_sip_account,
        AnyNode "ListSIPAccount" => accounts.list_sip_account,
        Leader "DeleteSIPAccount" => accounts.delete_sip_account,
        AnyNode "ListSIPServer" => servers.list_sip_server,
        AnyNode "ListSIPPresence" => accounts.list_sip_presence,
        AnyNode "SetMessageWaiting" => accounts.set_message_waiting,
    }
}
