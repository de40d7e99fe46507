//! Decides calls from accounts, and calls to the numbers of accounts.

use std::sync::Arc;

use tandem_catalog::{Accounts, Catalog};
use tandem_model::{ACCOUNTS_TRUNK, Account, AccountId, DispatchRule, normalize};

use super::{Matcher, verdict};
use crate::considered::Recorder;
use crate::formats::NormalizedNumbers;
use crate::rule_set::best_admitting;
use crate::trunk_entry::TrunkMatch;
use crate::{Attempt, BuiltInRule, Decision, Match, PinInput, Refusal, Verdict, emergency};

/// Shorter numbers are taken for extensions, which a rule for all numbers may take.
const MIN_OUTSIDE_DIGITS: usize = 7;

impl Matcher {
    /// Adopts the accounts of a catalog, and their trunks. They are indexed already, so this copies none of them.
    pub fn share_accounts(&mut self, catalog: &Catalog) {
        self.catalog = catalog.clone();
    }

    /// The accounts at the revision of the index.
    #[must_use]
    pub fn accounts(&self) -> &Accounts {
        self.catalog.accounts()
    }

    /// Decides the call of an account. Its credentials admit it, so it needs no trunk. They do not replace the
    /// credentials of a trunk.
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
        // Only the gateway knows its region, and checks it with the credentials.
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

    /// The best rule for an account's call: one for [`ACCOUNTS_TRUNK`], else as for other calls.
    fn stored_rule<R: Recorder>(
        &self,
        attempt: &Attempt<'_>,
        numbers: &NormalizedNumbers<'_>,
        recorder: &mut R,
    ) -> (Verdict<&Arc<DispatchRule>>, Option<TrunkMatch<'_>>) {
        let (call, caller) = self.keys(numbers, attempt.source);
        let pin = attempt.pin;
        let of_accounts = self.rules.of_call(self.hasher.id(ACCOUNTS_TRUNK), call);
        if let Some(found) = best_admitting(of_accounts, call, caller, pin, &mut None) {
            return (verdict(Ok(Some(found)), true, pin), None);
        }
        let trunk = self
            .find_trunk(call, &numbers.called, caller, recorder)
            .ok()
            .flatten();
        let trunk = trunk.filter(|trunk| !trunk.needs_credentials(None));
        let rule = self.find_rule(trunk, call, caller, pin, recorder);
        (verdict(rule, true, pin), trunk)
    }

    /// Rings the account with the called number, if a trunk admits the call and no rule takes it. Users cannot be
    /// dialled this way, or outside callers could try out names.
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

/// Whether a call leaves over the account's outbound trunk. `has_rule` if a rule for all numbers would take it.
fn dials_out(account: &Account, called: &str, has_rule: bool) -> bool {
    let number = normalize(called);
    let digits = number.strip_prefix('+').unwrap_or_default();
    account.spec.options().outbound_trunk.is_some()
        && digits.bytes().all(|octet| octet.is_ascii_digit())
        && digits.len() >= if has_rule { MIN_OUTSIDE_DIGITS } else { 1 }
}
