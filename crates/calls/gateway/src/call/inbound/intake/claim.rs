//! Decides whether an INVITE whose From names an account comes from a phone of that account, or from a carrier that
//! shows the same number as the caller. A phone is asked for the account's password, which a carrier does not have.

use tandem_model::{AccountSpec, normalize};

/// Shorter numbers are extensions, which the public network does not show.
const MIN_PUBLIC_DIGITS: usize = 7;

/// The origin of an INVITE without credentials, whose From has the user or the number of an account.
#[derive(Clone, Copy, Default)]
pub(crate) struct SenderEvidence {
    /// A trunk lists the source, or asks it for its own password.
    pub(super) is_carrier: bool,
    /// From has the domain that the INVITE is sent to, as phones write it.
    pub(super) has_our_domain: bool,
    /// A phone of the account has registered from the source's address.
    pub(super) has_registered_address: bool,
    /// It has registered from the same port, too.
    pub(super) has_registered_flow: bool,
}

impl SenderEvidence {
    /// Whether the sender claims to be a phone of the account, and so is asked for its password.
    pub(super) fn claims(self, account: &AccountSpec, from_user: &str) -> bool {
        if self.has_registered_flow || (self.has_registered_address && !self.is_carrier) {
            return true;
        }
        if from_user != account.user {
            return false;
        }
        // The account's user name may also be its phone number. Only then can a carrier's call have it in From.
        let number = normalize(from_user);
        let is_its_number = number.starts_with('+') && number == normalize(account.caller_id());
        let is_extension = number.trim_start_matches('+').len() < MIN_PUBLIC_DIGITS;
        !is_its_number
            || (is_extension && (self.has_our_domain || !self.is_carrier))
            || (self.has_our_domain && !self.is_carrier)
    }
}

#[cfg(test)]
mod tests {
    use tandem_model::PhoneNumber;

    use super::*;

    #[test]
    fn users_are_claims_and_shown_numbers_are_not() {
        let stranger = SenderEvidence::default();
        let carrier = SenderEvidence {
            is_carrier: true,
            ..stranger
        };
        let at_our_domain = |origin| SenderEvidence {
            has_our_domain: true,
            ..origin
        };
        let beside_phone = SenderEvidence {
            has_registered_address: true,
            ..carrier
        };
        let registered = SenderEvidence {
            has_registered_flow: true,
            ..beside_phone
        };
        for (origin, user, number, from, is_claim) in [
            (carrier, "ann", "101", "ann", true),
            (carrier, "ann", "101", "101", false),
            (stranger, "ann", "+4930111222", "+4930111222", false),
            (beside_phone, "ann", "101", "101", false),
            (registered, "ann", "101", "101", true),
            (carrier, "7001", "101", "7001", true),
            (carrier, "101", "101", "101", false),
            (at_our_domain(carrier), "101", "101", "101", true),
            (stranger, "101", "101", "101", true),
            (stranger, "4930111222", "+4930111222", "4930111222", false),
            (
                at_our_domain(stranger),
                "4930111222",
                "+4930111222",
                "4930111222",
                true,
            ),
            (
                at_our_domain(carrier),
                "4930111222",
                "+4930111222",
                "4930111222",
                false,
            ),
        ] {
            let account = AccountSpec {
                user: user.into(),
                number: Some(PhoneNumber::new(number)),
                ..AccountSpec::default()
            };
            assert_eq!(
                origin.claims(&account, from),
                is_claim,
                "{user} {number} {from}"
            );
        }
    }
}
