//! Decides calls from accounts, and calls to the numbers of accounts. An *account* is a login with which SIP phones
//! register and call.
//!
//! A call from a disabled account, or from an address that the account does not allow, is refused. Otherwise the first
//! of these cases that applies decides:
//!
//! 1. The phone has dialled an emergency number: the built-in emergency rule takes the call.
//! 2. The best stored rule lists the called number, or the caller has been asked for a PIN: the stored rules decide.
//! 3. The phone has dialled the user name or the number of an account: that account rings.
//! 4. The phone has dialled an outside number (see `dials_out`) that no inbound trunk lists: the call leaves over the
//!    account's outbound trunk.
//! 5. A stored rule that lists no called numbers takes the call. Without such a rule, the call is refused.

use std::sync::Arc;

use tandem_catalog::{Accounts, ProjectCatalog};
use tandem_model::{ACCOUNTS_TRUNK, Account, AccountId, DispatchRule, normalize};

use super::Matcher;
use crate::considered::Recorder;
use crate::formats::NormalizedNumbers;
use crate::trunk_entry::TrunkMatch;
use crate::{Attempt, BuiltInRule, Decision, Match, PinInput, Refusal, Verdict, emergency};

/// The fewest digits of an outside number, if a rule without called numbers would also take the call. Shorter numbers
/// count as extensions, and go to that rule.
const MIN_OUTSIDE_DIGITS: usize = 7;

impl Matcher {
    /// Adopts the parts of a catalog that [`Self::apply`] leaves out: the accounts, which are indexed already, and the lent trunks.
    pub fn share_catalog(&mut self, catalog: &ProjectCatalog) {
        self.adopt_lent_trunks(catalog);
        self.catalog = catalog.clone();
    }

    /// The accounts at the revision of the index.
    #[must_use]
    pub fn accounts(&self) -> &Accounts {
        self.catalog.accounts()
    }

    /// Decides a call from an account, in the order that the top of this file lists. The account's password admits the
    /// call, so it needs no inbound trunk.
    pub(super) fn decide_for_account<R: Recorder>(
        &self,
        account: &AccountId,
        attempt: &Attempt<'_>,
        numbers: &NormalizedNumbers<'_>,
        recorder: &mut R,
    ) -> Match<'_> {
        let decision = |verdict, trunk| Decision {
            verdict,
            trunk,
            revision: self.revision,
        };
        let account = self.accounts().by_id(account.as_str());
        let Some(account) = account.filter(|account| !account.spec.options().is_disabled) else {
            return decision(Verdict::Refuse(Refusal::CallerNotAllowed), None);
        };
        // An account may be bound to a region. The matcher does not know the gateway's region, so it passes the
        // account's own, which always fits. The gateway has checked the region when it authenticated the phone.
        if !account.admits(attempt.source, account.spec.options().region.as_ref()) {
            return decision(Verdict::Refuse(Refusal::SourceNotAllowed), None);
        }
        if emergency::number(&self.catalog, account, attempt.called).is_some() {
            return decision(Verdict::Enter(BuiltInRule::Emergency.rule()), None);
        }
        let (verdict, trunk) = self.stored_rule(attempt, numbers, recorder);
        let trunk = trunk.map(TrunkMatch::trunk);
        let rule = match verdict {
            Verdict::Enter(rule) | Verdict::AskPin(rule) => Some(rule),
            Verdict::Challenge | Verdict::Refuse(_) => None,
        };
        // A rule that names the called number comes before the built-in rules, and so does one that has asked for a
        // PIN.
        if attempt.pin != PinInput::NotAsked
            || rule.is_some_and(|rule| !rule.spec.scope.numbers.is_empty())
        {
            return decision(verdict, trunk);
        }
        // A number that an inbound trunk lists is served here, and is not called over the provider.
        let is_own_number = trunk.is_some_and(|trunk| !trunk.spec.numbers.is_empty());
        if self.accounts().dialled(attempt.called).is_some() {
            decision(Verdict::Enter(BuiltInRule::Account.rule()), None)
        } else if !is_own_number && dials_out(account, attempt.called, rule.is_some()) {
            decision(Verdict::Enter(BuiltInRule::DialOut.rule()), None)
        } else {
            decision(verdict, trunk)
        }
    }

    /// The verdict of the stored rules on an account's call, and the inbound trunk if one was used. Rules that list
    /// [`ACCOUNTS_TRUNK`], the trunk id that stands for all accounts, come first. Then trunk and rule are searched as
    /// for a call from outside.
    fn stored_rule<R: Recorder>(
        &self,
        attempt: &Attempt<'_>,
        numbers: &NormalizedNumbers<'_>,
        recorder: &mut R,
    ) -> (Verdict<&Arc<DispatchRule>>, Option<TrunkMatch<'_>>) {
        let (call, caller) = self.keys(numbers, attempt.source);
        let pin = attempt.pin;
        let query = self.rule_query(call, &numbers.called, caller, pin);
        let accounts = Some(self.hasher.id(ACCOUNTS_TRUNK));
        if let Some(found) = self.best_rule(accounts, &query, &mut None) {
            let found = self.or_blocklist(found, || accounts, &query);
            // `true` is `has_trunk`, here and below. The account stands in for a trunk, so a call without a rule is
            // refused with `NoRule` and not with `NoTrunk`.
            return (self.verdict(Ok(Some(found)), true, pin), None);
        }
        let trunk = self
            .find_trunk(call, &numbers.called, caller, recorder)
            .ok()
            .flatten();
        // The account's password does not replace that of a trunk, so a trunk with a password is ignored.
        let trunk = trunk.filter(|trunk| !trunk.needs_credentials(None));
        let rule = self.find_rule(trunk, &query, recorder);
        (self.verdict(rule, true, pin), trunk)
    }

    /// Direct inward dialling: rings the account with the called number, if a trunk admits the call and no rule takes
    /// it. Only the numbers of accounts count here and not their user names, or outside callers could find out which
    /// names exist.
    pub(super) fn or_direct_inward<'m>(
        &self,
        verdict: Verdict<&'m Arc<DispatchRule>>,
        called: &str,
    ) -> Verdict<&'m Arc<DispatchRule>> {
        let lacks_rule = matches!(verdict, Verdict::Refuse(Refusal::NoRule));
        if lacks_rule && self.accounts().by_number(called).is_some() {
            Verdict::Enter(BuiltInRule::Account.rule())
        } else {
            verdict
        }
    }
}

/// Whether a call leaves over the account's outbound trunk: the account has such a trunk, and `called` consists of
/// enough digits. `has_rule` says that a rule without called numbers would take the call otherwise.
fn dials_out(account: &Account, called: &str, has_rule: bool) -> bool {
    let number = normalize(called);
    // `normalize` puts `+` before every number. User names and short codes with `*` or `#` get none, and so have no
    // digits here.
    let digits = number.strip_prefix('+').unwrap_or_default();
    account.spec.options().outbound_trunk.is_some()
        && digits.bytes().all(|octet| octet.is_ascii_digit())
        && digits.len() >= if has_rule { MIN_OUTSIDE_DIGITS } else { 1 }
}
