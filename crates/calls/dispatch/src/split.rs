//! Chooses the side of a call in a split: one of the rules of a target, or one of the agents of a rule.
//!
//! The choice is weighted rendezvous hashing. Each share gives the caller a score from a hash
//! and its own weight, and the best score wins. So a new weight moves callers only to or from its own share. The hash is
//! part of the contract between releases: another one would move callers at an upgrade.

use std::borrow::Cow;

use sha2::{Digest as _, Sha256};
use tandem_catalog::ProjectCatalog;
use tandem_model::list_entry::is_withheld;
use tandem_model::{
    AgentDispatch, AgentSplitTarget, CallId, DispatchRule, Fallback, ReasonCode, Region, Split,
    normalize,
};

/// The facts of a call that decide its side.
#[derive(Clone, Copy, Debug)]
pub struct SplitCall<'a> {
    /// The calling number or user, as the matcher has read it.
    pub caller: &'a str,
    /// Stands in for a withheld number. `None` for a call that is not made.
    pub id: Option<&'a CallId>,
    /// The region of the call's gateway.
    pub region: Option<&'a Region>,
}

impl<'a> SplitCall<'a> {
    /// `None` if the call could get any side.
    fn key(self) -> Option<Cow<'a, str>> {
        if is_withheld(self.caller) {
            self.id.map(|id| id.as_str().into())
        } else {
            Some(normalize(self.caller))
        }
    }

    /// The position of the call's share among these names and weights. `rule` has the split. `None` if no weight is above
    /// 0, or if the call could get any side.
    pub(crate) fn choose(self, rule: &DispatchRule, shares: &[(&str, u32)]) -> Option<usize> {
        let key = self.key()?;
        shares
            .iter()
            .enumerate()
            .filter(|(_, (_, weight))| *weight > 0)
            .map(|(index, &(name, weight))| {
                // One agent may have several shares, which differ in their metadata.
                let earlier = shares[..index].iter().filter(|(other, _)| *other == name);
                // With the rule in the hash, the second split on a path does not depend on the first.
                let draw = uniform(&[rule.id.as_str(), &key, name], earlier.count());
                (index, -draw.ln() / f64::from(weight))
            })
            .min_by(|(_, one), (_, other)| one.total_cmp(other))
            .map(|(index, _)| index)
    }
}

/// A number between 0 and 1, both excluded, that depends only on the arguments.
fn uniform(texts: &[&str], count: usize) -> f64 {
    let mut hash = Sha256::new();
    for text in texts {
        // No text in UTF-8 has this octet.
        hash.update(text.as_bytes());
        hash.update([0xff_u8]);
    }
    let digest = hash.chain_update((count as u64).to_be_bytes()).finalize();
    let bits = u64::from_be_bytes(std::array::from_fn(|index| digest[index])) >> 12;
    (bits as f64 + 0.5) / (1_u64 << 52) as f64
}

/// The ids and weights of the rules that can get a call in this region. `None` unless the target is a split.
///
/// Ids and not names are hashed, so that a new name moves no caller.
pub(crate) fn rule_shares<'a>(
    catalog: &'a ProjectCatalog,
    target: &Fallback,
    region: Option<&Region>,
) -> Result<Option<Vec<(&'a str, u32)>>, ReasonCode> {
    let Some(split) = target.rule().and_then(|text| catalog.target_split(text)) else {
        return Ok(None);
    };
    let shares: Option<Vec<_>> = split
        .weights_in(region)
        .into_iter()
        .filter(|(_, weight)| *weight > 0)
        .map(|(name, weight)| Some((catalog.target_rule(name).ok()?.id.as_str(), weight)))
        .collect();
    shares.map(Some).ok_or(ReasonCode::UnknownTarget)
}

/// The rule that a live call gets if `target` is a split, and else the target itself. `rule` is the one that the call leaves.
///
/// # Errors
/// [`ReasonCode::UnknownTarget`] if a rule of the split is gone.
pub fn choose_target<'a>(
    catalog: &ProjectCatalog,
    rule: &DispatchRule,
    target: &'a Fallback,
    call: SplitCall<'_>,
) -> Result<Cow<'a, Fallback>, ReasonCode> {
    let Some(shares) = rule_shares(catalog, target, call.region)? else {
        return Ok(Cow::Borrowed(target));
    };
    let index = call
        .choose(rule, &shares)
        .ok_or(ReasonCode::UnknownTarget)?;
    Ok(Cow::Owned(Fallback::Rule(shares[index].0.into())))
}

/// The rule with the one of its weighted agents that this call gets, which comes first. Agents without a weight stay.
/// `None` if the rule has no weighted agents, or if the call could get any.
///
/// `former` is the agent that another process has given the call. The call keeps that agent while the rule names it,
/// because the other process may have had other weights, another region or an earlier release.
#[must_use]
pub fn with_chosen_agent(
    rule: &DispatchRule,
    call: SplitCall<'_>,
    former: Option<&str>,
) -> Option<DispatchRule> {
    let agents = if rule.spec.room.agent_split.is_empty() {
        let split = &rule.spec.attributes.routing_policy()?.agents;
        agents_by_attribute(rule, split, call, former)?
    } else {
        vec![agent_by_field(rule, call, former)?.clone()]
    };
    let mut changed = rule.clone();
    changed.spec.room.config.get_or_insert_default().agents = agents;
    Some(changed)
}

fn agent_by_field<'a>(
    rule: &'a DispatchRule,
    call: SplitCall<'_>,
    former: Option<&str>,
) -> Option<&'a AgentDispatch> {
    let targets = &rule.spec.room.agent_split;
    let is_former = |target: &AgentSplitTarget| former == Some(&*target.agent.agent_name);
    let kept = targets.iter().position(is_former);
    let shares: Vec<_> = targets
        .iter()
        .map(|target| {
            let competes = kept.is_none() || is_former(target);
            let weight = if competes { target.weight } else { 0 };
            (&*target.agent.agent_name, weight)
        })
        .collect();
    Some(&targets[call.choose(rule, &shares).or(kept)?].agent)
}

fn agents_by_attribute(
    rule: &DispatchRule,
    split: &Split,
    call: SplitCall<'_>,
    former: Option<&str>,
) -> Option<Vec<AgentDispatch>> {
    let names = split.names();
    let name = former.filter(|name| names.contains(name)).or_else(|| {
        let shares = split.weights_in(call.region);
        Some(shares[call.choose(rule, &shares)?].0)
    })?;
    let listed = || rule.spec.room.config.iter().flat_map(|room| &room.agents);
    let chosen = listed()
        .find(|agent| &*agent.agent_name == name)
        .cloned()
        .unwrap_or_else(|| AgentDispatch {
            agent_name: name.into(),
            ..AgentDispatch::default()
        });
    let fixed = listed().filter(|agent| !names.contains(&&*agent.agent_name));
    Some([chosen].into_iter().chain(fixed.cloned()).collect())
}
