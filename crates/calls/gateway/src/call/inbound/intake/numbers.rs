//! The calling and the called number of an INVITE, as its header fields have them.
//!
//! The call may be routed with others, because the matcher may rewrite a number, or read the called one from the Request-URI or from
//! another header field.

use std::borrow::Cow;

use tandem_dispatch::emergency;
use tandem_model::Account;
use tandem_sip_proto::{HeaderError, NameAddr, Uri};

use super::Intake;
use crate::services::Services;
use crate::sip::evidence;

impl Intake<'_> {
    /// The user in From, which may be the user of an account or of a trunk.
    pub(super) fn written_caller(&self) -> Cow<'_, str> {
        user(self.invite.from())
    }

    /// The user in To, unless the Request-URI has an emergency number: a proxy that removes the prefix for outside calls
    /// leaves To unchanged. A service URN stands for the account's emergency number.
    pub(super) fn dialled_by(&self, account: &Account, services: &Services) -> Cow<'_, str> {
        let uri = Uri::parse(self.invite.request_uri());
        let requested = uri.map(|uri| uri.user_decoded()).unwrap_or_default();
        if emergency::number(
            &services.plane.catalog_of(self.project()),
            account,
            &requested,
        )
        .is_some()
        {
            return requested;
        }
        if evidence::service_urn(self.invite).is_some() {
            let number =
                emergency::general_number(&services.plane.catalog_of(self.project()), account);
            return number.to_owned().into();
        }
        user(self.invite.to())
    }
}

fn user(address: Result<NameAddr<'_>, HeaderError>) -> Cow<'_, str> {
    address
        .map(|address| address.uri().user_decoded())
        .unwrap_or_default()
}
