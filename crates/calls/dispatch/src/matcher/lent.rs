//! Matches calls to the inbound trunks that the operator has lent to the project.
//!
//! Each lent trunk serves all reserved numbers, which the project's own trunks may list too. The few lent trunks are kept in a
//! list beside the index, which would need an entry for each of these numbers.

use std::sync::Arc;

use tandem_catalog::ProjectCatalog;
use tandem_model::{InboundTrunk, OwnTrunks, PhoneNumber};

use super::Matcher;
use crate::considered::Recorder;
use crate::key::Numbers;
use crate::options::Caller;
use crate::trunk_entry::{EntryBase, TrunkEntry, TrunkFilter, TrunkMatch};
use crate::{Outcome, Refusal};

impl Matcher {
    /// Finds the trunk that admits a call. A lent one comes first, or a project could escape its limits and its bill.
    /// `Ok(None)` means that no trunk serves the called number, and `Err` that its trunks refuse this source or caller.
    pub(super) fn find_trunk<R: Recorder>(
        &self,
        call: Numbers,
        called: &str,
        caller: Caller<'_>,
        recorder: &mut R,
    ) -> Result<Option<TrunkMatch<'_>>, Refusal> {
        if self.lent_trunks.is_empty()
            || !self.catalog.has_reserved(&PhoneNumber::new(called))
            || self.prefers_own_trunk(call, called, caller)
        {
            return self.find_own_trunk(call, called, caller, recorder);
        }
        match self.find_lent_trunk(caller, recorder) {
            Ok(lent) => Ok(Some(lent)),
            Err(refusal) => self
                .find_own_trunk(call, called, caller, recorder)?
                .ok_or(refusal)
                .map(Some),
        }
    }

    /// A lent trunk for any source cannot tell its carrier from the project's own, so it yields to a trunk that lists the number.
    fn prefers_own_trunk(&self, call: Numbers, called: &str, caller: Caller<'_>) -> bool {
        let may_have_carrier = self
            .catalog
            .project()
            .is_some_and(|project| project.spec.own_trunks != OwnTrunks::Forbidden);
        may_have_carrier
            && self
                .find_lent_trunk(caller, &mut ())
                .is_ok_and(|lent| lent.trunk().spec.allowed_addresses.is_empty())
            && self
                .find_own_trunk(call, called, caller, &mut ())
                .is_ok_and(|own| own.is_some_and(|own| !own.trunk().spec.numbers.is_empty()))
    }

    fn find_lent_trunk<R: Recorder>(
        &self,
        caller: Caller<'_>,
        recorder: &mut R,
    ) -> Result<TrunkMatch<'_>, Refusal> {
        let mut refusal = Refusal::SourceNotAllowed;
        for lent in self.lent_trunks.iter().map(TrunkEntry::as_match) {
            let outcome = outcome(lent, caller);
            recorder.trunk(&lent.trunk().id, outcome);
            if outcome == Outcome::Chosen {
                return Ok(lent);
            }
            if outcome == Outcome::CallerNotAllowed {
                refusal = Refusal::CallerNotAllowed;
            }
        }
        Err(refusal)
    }

    /// Replaces the lent trunks by those of `catalog`.
    pub(super) fn adopt_lent_trunks(&mut self, catalog: &ProjectCatalog) {
        for old in std::mem::take(&mut self.lent_trunks) {
            self.count_settings(old.as_match().trunk(), false);
        }
        let mut trunks: Vec<&Arc<InboundTrunk>> = catalog.lent_inbound_trunks().collect();
        // A trunk for any source or caller must not hide one that lists them.
        trunks.sort_by_key(|trunk| {
            (
                trunk.spec.allowed_addresses.is_empty(),
                trunk.spec.allowed_numbers.is_empty(),
            )
        });
        for trunk in trunks {
            self.count_settings(trunk, true);
            let key = self.hasher.id(trunk.id.as_str());
            let filter = Arc::new(TrunkFilter::new(trunk, key));
            self.lent_trunks
                .push(TrunkEntry::new(EntryBase::new(key, &filter, None, None)));
        }
    }
}

fn outcome(lent: TrunkMatch<'_>, caller: Caller<'_>) -> Outcome {
    match lent.rejection(caller) {
        Some(rejection) => rejection,
        None if caller.passes(&lent.trunk().spec.allowed_numbers) => Outcome::Chosen,
        None => Outcome::CallerNotAllowed,
    }
}
