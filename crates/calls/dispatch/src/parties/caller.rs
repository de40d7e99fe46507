//! Decides which number the callee sees, and which one is asserted to the carrier.
//!
//! A call is *forwarded* if it continues an earlier call. The trunk's `ForwardingStyle` says how the INVITE shows the
//! original caller. That caller is *passed on* if its number replaces the trunk's own calling number. A number is
//! *withheld* if the callee must not see it.

use std::ops::RangeInclusive;

use tandem_model::{
    Forwarded, ForwardingStyle, IdentityHeader, OutboundTrunkSpec, PhoneNumber, PrivacyStyle,
    TrunkProfile,
};

use super::OutboundCall;
use super::uris::{Uris, is_dialled};

const ANONYMOUS_NAME: &str = "Anonymous";
/// RFC 3323 §4.1.1.3.
const ANONYMOUS_URI: &str = "sip:anonymous@anonymous.invalid";
/// The lengths of a caller's number that is passed on. Shorter ones are extensions, which mean nothing outside.
const PUBLIC_LENGTHS: RangeInclusive<usize> = 7..=20;

pub(super) struct Caller<'a> {
    call: OutboundCall<'a>,
    profile: &'a TrunkProfile,
    /// The login at the provider, if the trunk writes that as the user in From in place of a number.
    account: Option<&'a str>,
    style: ForwardingStyle,
    /// Whether the trunk's own number is withheld.
    withholds_own: bool,
}

impl<'a> Caller<'a> {
    pub(super) fn new(
        call: OutboundCall<'a>,
        trunk: &'a OutboundTrunkSpec,
        profile: &'a TrunkProfile,
    ) -> Self {
        Self {
            call,
            profile,
            account: trunk.fixed_from_user(),
            style: profile.forwarding.unwrap_or_default(),
            withholds_own: (call.origin.is_withheld || profile.always_withhold)
                && !call.is_emergency,
        }
    }

    /// The earlier call that this one forwards, if the INVITE may reveal it.
    pub(super) fn forwarded(&self) -> Option<&'a Forwarded> {
        if self.withholds_own || self.call.is_emergency || self.style == ForwardingStyle::Off {
            return None;
        }
        let is_public = |number: &PhoneNumber| {
            is_dialled(number.as_str()) && PUBLIC_LENGTHS.contains(&number.as_str().len())
        };
        self.call
            .origin
            .forwarded
            .as_ref()
            .filter(|call| call.caller.as_ref().is_none_or(is_public))
    }

    /// The forwarded call whose caller takes the place of the trunk's number.
    pub(super) fn passed_on(&self) -> Option<&'a Forwarded> {
        self.forwarded()
            .filter(|_| self.style != ForwardingStyle::DisplayName)
    }

    pub(super) fn is_withheld(&self) -> bool {
        self.withholds_own || self.passed_on().is_some_and(|call| call.caller.is_none())
    }

    /// The number that the callee sees, unless it is withheld.
    fn shown_number(&self) -> &'a PhoneNumber {
        let caller = self.passed_on().and_then(|call| call.caller.as_ref());
        caller.unwrap_or(self.call.calling)
    }

    /// The value of From.
    pub(super) fn address(&self, uris: &Uris<'_>) -> String {
        let is_anonymous = self.is_withheld()
            && self.profile.privacy.unwrap_or_default() == PrivacyStyle::Anonymous;
        let uri = match self.account {
            // The peer finds the account by this user, also in a withheld call.
            Some(account) => uris.of_account(account),
            None if is_anonymous => ANONYMOUS_URI.to_owned(),
            None => uris.calling(self.shown_number()),
        };
        match self.display_name(uris).as_str() {
            "" => format!("<{uri}>"),
            name => format!("\"{}\" <{uri}>", quoted(name)),
        }
    }

    fn display_name(&self, uris: &Uris<'_>) -> String {
        if self.is_withheld() {
            return ANONYMOUS_NAME.to_owned();
        }
        let caller = self.forwarded().and_then(|call| call.caller.as_ref());
        let number = uris.calling_number(caller.unwrap_or(self.call.calling));
        // In this style From has the trunk's own number, so only the display name can show the original caller's.
        let is_only_place = caller.is_some() && self.style == ForwardingStyle::DisplayName;
        // The name of a forwarded call is that of its first caller.
        if self.style == ForwardingStyle::Off && self.call.origin.forwarded.is_some() {
            return number;
        }
        match self.call.display_name {
            Some(name) if is_only_place && !name.contains(&number) => {
                format!("{name} {number}").trim_start().to_owned()
            }
            Some(name) => name.to_owned(),
            None => number,
        }
    }

    /// P-Asserted-Identity or P-Preferred-Identity (RFC 3325 §9).
    pub(super) fn identity_field(&self, uris: &Uris<'_>) -> Option<(&'static str, String)> {
        // In this style From has the original caller, and no Diversion is added. This field is then needed to show the
        // carrier a number of its own customer.
        let is_only_proof = self.passed_on().is_some() && self.style == ForwardingStyle::From;
        let is_needed = self.account.is_some() || self.is_withheld() || is_only_proof;
        let name = match self.profile.identity_header.unwrap_or_default() {
            IdentityHeader::Auto if is_needed => "P-Asserted-Identity",
            IdentityHeader::Asserted => "P-Asserted-Identity",
            IdentityHeader::Preferred => "P-Preferred-Identity",
            IdentityHeader::Auto | IdentityHeader::Off => return None,
        };
        // With an account in From, this is the only field from which the peer can take the number to show.
        let number = if self.account.is_some() && !is_only_proof {
            self.shown_number()
        } else {
            self.call.calling
        };
        Some((name, format!("<{}>", uris.calling(number))))
    }
}

/// Escapes the inside of a quoted string.
fn quoted(name: &str) -> String {
    name.replace('\\', "\\\\").replace('"', "\\\"")
}
