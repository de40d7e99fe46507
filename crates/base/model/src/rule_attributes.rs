use std::collections::BTreeMap;
use std::fmt;
use std::ops::Deref;

use crate::{
    AgentPolicy, Attributes, HeaderPolicy, HoursPolicy, InvalidAttribute, MenuPolicy, RingPolicy,
    RoutingPolicy, Sealed, StreamSpec, UrlAttribute, VoicePolicy, WaitPolicy,
};

/// The attributes of a dispatch rule, with the policies that they set.
///
/// The policies are parsed once, when the value is made. The attributes cannot be changed in place, so the two never
/// disagree. Only the attributes are stored and sent.
///
/// Making the value never fails, because a stored rule must always load. Commands refuse malformed policies;
/// in a rule that was stored nevertheless, a malformed policy has no effect.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct RuleAttributes {
    attributes: Attributes,
    /// `None` for a rule without policies, which keeps most rules small.
    policies: Option<Box<Policies>>,
}

/// The complete values of the attributes that have `***` in place of tokens.
pub type SealedUrls = BTreeMap<UrlAttribute, Sealed>;

#[derive(Clone, PartialEq, Eq, Default)]
struct Policies {
    agent: Option<Result<AgentPolicy, InvalidAttribute>>,
    headers: Option<Result<HeaderPolicy, InvalidAttribute>>,
    hours: Option<Result<HoursPolicy, InvalidAttribute>>,
    menu: Option<Result<MenuPolicy, InvalidAttribute>>,
    wait: Option<Result<WaitPolicy, InvalidAttribute>>,
    ring: Option<Result<RingPolicy, InvalidAttribute>>,
    routing: Option<Result<RoutingPolicy, InvalidAttribute>>,
    stream: Option<Result<StreamSpec, InvalidAttribute>>,
    voice: Option<Result<VoicePolicy, InvalidAttribute>>,
    sealed_urls: SealedUrls,
}

impl RuleAttributes {
    /// The policy of `tandem.headers.*`; `None` if there is none, or if it is malformed.
    #[must_use]
    pub fn header_policy(&self) -> Option<&HeaderPolicy> {
        self.policies.as_ref()?.headers.as_ref()?.as_ref().ok()
    }

    /// The policy of `tandem.hours.*`; `None` if there is none, or if it is malformed.
    #[must_use]
    pub fn hours_policy(&self) -> Option<&HoursPolicy> {
        self.policies.as_ref()?.hours.as_ref()?.as_ref().ok()
    }

    /// The policy of `tandem.menu.*`; `None` if there is none, or if it is malformed.
    #[must_use]
    pub fn menu_policy(&self) -> Option<&MenuPolicy> {
        self.policies.as_ref()?.menu.as_ref()?.as_ref().ok()
    }

    /// The policy of `tandem.wait.*`; `None` if there is none, or if it is malformed.
    #[must_use]
    pub fn wait_policy(&self) -> Option<&WaitPolicy> {
        self.policies.as_ref()?.wait.as_ref()?.as_ref().ok()
    }

    /// The policy of `tandem.ring.*` or `tandem.route.forward`; `None` if there is none, or if it is malformed.
    #[must_use]
    pub fn ring_policy(&self) -> Option<&RingPolicy> {
        self.policies.as_ref()?.ring.as_ref()?.as_ref().ok()
    }

    /// The policy of `tandem.route.*`; `None` if there is none, or if it is malformed.
    #[must_use]
    pub fn routing_policy(&self) -> Option<&RoutingPolicy> {
        self.policies.as_ref()?.routing.as_ref()?.as_ref().ok()
    }

    /// The stream of `tandem.stream.*`; `None` if there is none, or if it is malformed.
    #[must_use]
    pub fn stream(&self) -> Option<&StreamSpec> {
        self.policies.as_ref()?.stream.as_ref()?.as_ref().ok()
    }

    /// The policy of `tandem.voice.*`; `None` if there is none, or if it is malformed.
    #[must_use]
    pub fn voice_policy(&self) -> Option<&VoicePolicy> {
        self.policies.as_ref()?.voice.as_ref()?.as_ref().ok()
    }

    /// Checks that all policies are well-formed.
    ///
    /// # Errors
    /// [`InvalidAttribute`] for the first wrong attribute.
    pub fn check(&self) -> Result<(), &InvalidAttribute> {
        let Some(policies) = &self.policies else {
            return Ok(());
        };
        well_formed(policies.agent.as_ref())?;
        well_formed(policies.headers.as_ref())?;
        well_formed(policies.hours.as_ref())?;
        well_formed(policies.menu.as_ref())?;
        well_formed(policies.wait.as_ref())?;
        well_formed(policies.ring.as_ref())?;
        well_formed(policies.routing.as_ref())?;
        well_formed(policies.stream.as_ref())?;
        well_formed(policies.voice.as_ref())
    }

    /// A copy of the attributes, to change them or to give them to a participant.
    #[must_use]
    pub fn to_map(&self) -> Attributes {
        self.attributes.clone()
    }

    /// Adds the complete values of URLs.
    #[must_use]
    pub fn with_sealed_urls(mut self, urls: SealedUrls) -> Self {
        if !urls.is_empty() {
            self.policies.get_or_insert_default().sealed_urls = urls;
        }
        self
    }

    /// The complete values of the URLs that have tokens.
    #[must_use]
    pub fn sealed_urls(&self) -> &SealedUrls {
        static NONE: SealedUrls = SealedUrls::new();
        self.policies
            .as_ref()
            .map_or(&NONE, |policies| &policies.sealed_urls)
    }

    /// One of them, to seal it again.
    pub fn sealed_url_mut(&mut self, attribute: UrlAttribute) -> Option<&mut Sealed> {
        self.policies.as_mut()?.sealed_urls.get_mut(&attribute)
    }
}

fn well_formed<Policy>(
    policy: Option<&Result<Policy, InvalidAttribute>>,
) -> Result<(), &InvalidAttribute> {
    match policy {
        Some(Err(fault)) => Err(fault),
        Some(Ok(_)) | None => Ok(()),
    }
}

impl From<Attributes> for RuleAttributes {
    fn from(attributes: Attributes) -> Self {
        let routing = RoutingPolicy::of(&attributes).transpose();
        let forwarding = || routing.as_ref()?.as_ref().ok()?.ring_policy().map(Ok);
        let policies = Policies {
            agent: AgentPolicy::of(&attributes).transpose(),
            headers: HeaderPolicy::of(&attributes).transpose(),
            hours: HoursPolicy::from_attributes(&attributes).transpose(),
            menu: MenuPolicy::from_attributes(&attributes).transpose(),
            wait: WaitPolicy::of(&attributes).transpose(),
            ring: RingPolicy::of(&attributes).transpose().or_else(forwarding),
            routing,
            stream: StreamSpec::of(&attributes).transpose(),
            voice: VoicePolicy::of(&attributes).transpose(),
            sealed_urls: SealedUrls::new(),
        };
        let has_policy = policies != Policies::default();
        Self {
            attributes,
            policies: has_policy.then(|| Box::new(policies)),
        }
    }
}

impl Deref for RuleAttributes {
    type Target = Attributes;

    fn deref(&self) -> &Attributes {
        &self.attributes
    }
}

impl fmt::Debug for RuleAttributes {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.attributes.fmt(formatter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn attributes(pairs: &[(&str, &str)]) -> RuleAttributes {
        pairs
            .iter()
            .map(|&(name, value)| (name.into(), value.into()))
            .collect::<Attributes>()
            .into()
    }

    #[test]
    fn other_attributes_set_no_policy() {
        let attributes = attributes(&[("team", "sales")]);

        assert_eq!(attributes.check(), Ok(()));
        assert_eq!(attributes.wait_policy(), None);
        assert_eq!(attributes.ring_policy(), None);
    }

    #[test]
    fn bandwidth_of_agents_is_checked() {
        let check = |name, value| attributes(&[(name, value)]).check().is_ok();

        assert!(check("tandem.agent.bandwidth", "full"));
        assert!(check("tandem.agent.bandwidth", "caller"));
        assert!(!check("tandem.agent.bandwidth", "48000"));
        assert!(!check("tandem.agent.bandwith", "full"));
    }

    #[test]
    fn malformed_policy_is_kept_without_effect() {
        let attributes = attributes(&[
            ("tandem.wait.timeout", "soon"),
            ("tandem.ring.accounts", "ann"),
        ]);

        let fault = attributes.check().expect_err("the timeout is malformed");
        assert!(fault.to_string().contains("tandem.wait.timeout"), "{fault}");
        assert_eq!(attributes.len(), 2);
        assert_eq!(attributes.wait_policy(), None);
        assert_eq!(
            attributes.ring_policy().expect("well-formed").accounts,
            ["ann".into()]
        );
    }
}
