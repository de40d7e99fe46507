//! The allowed destinations and the quotas that apply to one call. They come from its trunk, and from its *owner*: the
//! API key or account that the call is placed for. Nothing is counted here, so the plan of a call and its gateway can
//! both ask.

mod lent_carrier;
mod operator_carrier;

use std::sync::Arc;

use tandem_catalog::ClusterCatalog;
use tandem_dispatch::destinations::host_and_port;
use tandem_model::{
    ACCOUNTS_TRUNK, Account, AllowedDestinations, ApiKey, CountryCode, DialledNumber, InboundTrunk,
    OutboundTrunk, PhoneNumber, Project, ProjectId, ProjectState, ReasonCode, Role, TrunkId,
    TrunkOptions, UsageLimits, international, international_prefix,
};
use tandem_sip_proto::NameAddr;
use tandem_sip_proto::locate::Destination;
use tandem_usage::{Budget, CallOwner, Denied};

pub use self::lent_carrier::takes_header;
pub use self::operator_carrier::OperatorCarrier;
use crate::{OutboundRequest, OwnAddresses};

/// The limits of a trunk and an owner together.
#[derive(Clone)]
pub struct TollPolicy<'a> {
    /// `None` for a trunk inside the request, and for a call without a trunk.
    trunk: Option<&'a TrunkId>,
    /// The route set that has chosen the trunk.
    route_set: Option<&'a TrunkId>,
    options: Option<&'a TrunkOptions>,
    owner: &'a CallOwner,
    /// The owner's account, as it is now.
    account: Option<Arc<Account>>,
    /// The owner's API key, as it is now; `None` unless the log has it.
    key: Option<Arc<ApiKey>>,
    /// The country of national numbers.
    home: Option<CountryCode>,
    /// The country of the calling number. Some providers read national numbers by it.
    caller_country: Option<CountryCode>,
    /// An emergency call is exempt from all lists of destinations and all quotas.
    is_emergency: bool,
    /// `None` for the default project.
    project: Option<Arc<Project>>,
    /// Why the call must not use its lent trunk.
    carrier_refusal: Option<Denied>,
    /// The stored trunks to the host that the request has chosen.
    same_carrier: Vec<Arc<OutboundTrunk>>,
}

impl<'a> TollPolicy<'a> {
    /// The limits of an outbound call.
    #[must_use]
    pub fn of_request(request: &'a OutboundRequest, cluster: &ClusterCatalog) -> Self {
        let catalog = &cluster.view_or_closed(request.call.project());
        let dial = &request.dial;
        let home = request.home_country(catalog);
        let caller_country = dial.from_number.country();
        Self {
            trunk: dial.trunk_id.as_ref(),
            route_set: dial.route.as_ref().map(|route| &route.set),
            options: dial.trunk.options.as_deref(),
            owner: &request.owner,
            account: request
                .owner
                .account
                .as_ref()
                .and_then(|id| catalog.accounts().by_id(id.as_str()).cloned()),
            key: key_of(&request.owner, cluster),
            home: home.or(caller_country),
            caller_country,
            is_emergency: request.is_emergency,
            project: catalog.project().cloned(),
            carrier_refusal: lent_carrier::check(request, catalog).err(),
            same_carrier: dial
                .same_carrier
                .iter()
                .filter_map(|id| catalog.outbound_trunk(id).cloned())
                .collect(),
        }
    }

    /// Checks a new call, in every field that a provider may route by, and returns its destinations.
    ///
    /// # Errors
    /// [`Denied`], for any reason but a quota.
    pub fn check_request(&self, request: &OutboundRequest) -> Result<Vec<String>, Denied> {
        let dial = &request.dial;
        let own = &dial.own;
        self.check_project()?;
        if dial.phones.is_some() {
            // Registered phones cost nothing, whatever their numbers.
            return self.check_key(&[Some(ACCOUNTS_TRUNK)]).map(|()| Vec::new());
        }
        self.check_trunk()?;
        check_host(request)?;
        // A dry run may name no callee.
        let number = Some(dial.number.as_str())
            .filter(|number| !number.is_empty() || *own != OwnAddresses::default());
        let custom_to = dial
            .trunk
            .headers
            .literal
            .iter()
            .filter(|(name, _)| name.eq_ignore_ascii_case("To"))
            .map(|(_, value)| value);
        let addresses = own.request_uri.iter().chain(&own.to).chain(custom_to);
        let destinations = number
            .into_iter()
            .chain(own.to_user.as_deref())
            .map(|number| self.check_number(number))
            .chain(addresses.map(|address| self.check_address(address.as_bytes())))
            .filter_map(Result::transpose)
            .collect::<Result<_, _>>()?;
        // Last, so that this reason says that the trunk would otherwise carry the call.
        match self.trunk {
            Some(id) if dial.trunk.is_paused() && !self.is_emergency => Err(Denied {
                reason: ReasonCode::TrunkPaused,
                text: format!("trunk {id} is paused"),
            }),
            Some(_) | None => Ok(destinations),
        }
    }

    /// The quotas that the call counts for.
    #[must_use]
    pub fn budgets(&self) -> Vec<Budget> {
        if self.is_emergency {
            return Vec::new();
        }
        let of_trunk = self.trunk.and_then(|id| Budget::of_trunk(id, self.options));
        let of_carrier = self
            .same_carrier
            .iter()
            .filter_map(|trunk| Budget::of_trunk(&trunk.id, trunk.spec.options.as_deref()));
        of_trunk
            .into_iter()
            .chain(of_carrier)
            .chain(Budget::of_key(&self.owner.key, self.key_limits().quota))
            .chain(self.account.as_deref().map(Budget::of_account))
            .chain(self.project.as_deref().map(Budget::of_project))
            .collect()
    }

    /// Checks that the project may place calls, and this one over its trunk. An emergency call passes a suspension.
    ///
    /// # Errors
    /// [`Denied`].
    pub fn check_project(&self) -> Result<(), Denied> {
        if let Some(project) = self.project.as_deref().filter(|_| !self.is_emergency) {
            check_active(project)?;
        }
        self.carrier_refusal.clone().map_or(Ok(()), Err)
    }

    /// Checks that the owner may use the trunk. A disabled or deleted account may use none.
    ///
    /// # Errors
    /// [`Denied`].
    pub fn check_trunk(&self) -> Result<(), Denied> {
        if let Some(id) = &self.owner.account
            && self
                .account
                .as_ref()
                .is_none_or(|account| account.spec.options().is_disabled)
        {
            return Err(Denied {
                reason: ReasonCode::AccountDisabled,
                text: format!("account {id} is disabled or deleted"),
            });
        }
        // An owner that may use a route set may use the trunks that the set chooses.
        self.check_key(&[self.route_set, self.trunk].map(|id| id.map(TrunkId::as_str)))
    }

    /// Checks that the owner's API key may still place calls, over one of these trunks.
    fn check_key(&self, trunks: &[Option<&str>]) -> Result<(), Denied> {
        if let Some(key) = &self.key
            && !self.is_emergency
        {
            if !key.may_act_as(Role::Application, tandem_telemetry::now()) {
                return Err(Denied {
                    reason: ReasonCode::KeyEnded,
                    text: format!("the API key {} may no longer place calls", key.id),
                });
            }
            check_trunks(&key.spec.limits.trunks, trunks)?;
        }
        check_trunks(&self.owner.trunks, trunks)
    }

    fn key_limits(&self) -> &UsageLimits {
        self.key
            .as_ref()
            .map_or(&self.owner.limits, |key| &key.spec.limits.usage)
    }

    /// Checks a number against every list, and returns its destination if it has one.
    fn check_number(&self, number: &str) -> Result<Option<String>, Denied> {
        for trunk in &self.same_carrier {
            let checked = self.over(trunk).check_number(number);
            checked.map_err(|Denied { reason, text }| Denied {
                reason,
                text: format!(
                    "the request calls the carrier of trunk {}, and {text}",
                    trunk.id
                ),
            })?;
        }
        let number = international(number, international_prefix(self.options));
        let dialled = DialledNumber::new(&number, self.home);
        self.check_lists(&dialled)?;
        // The provider may read a national number by the caller's country, where it may be a premium-rate number.
        if self
            .caller_country
            .is_some_and(|country| Some(country) != self.home)
            && let Err(denied) = self.check_lists(&DialledNumber::new(&number, self.caller_country))
            && denied.reason == ReasonCode::PremiumDestination
        {
            return Err(denied);
        }
        Ok(dialled.destination())
    }

    /// The same policy with the lists of another trunk, which also decides how a number is read.
    fn over<'t>(&self, trunk: &'t OutboundTrunk) -> TollPolicy<'t>
    where
        'a: 't,
    {
        TollPolicy {
            trunk: Some(&trunk.id),
            options: trunk.spec.options.as_deref(),
            home: trunk.spec.home_country().or(self.home),
            same_carrier: Vec::new(),
            ..self.clone()
        }
    }

    /// Checks the number in a URI, or in the value of a header such as To, against every list. Returns its destination if
    /// it has one.
    ///
    /// # Errors
    /// [`Denied`].
    pub fn check_address(&self, address: &[u8]) -> Result<Option<String>, Denied> {
        number_in(address).map_or(Ok(None), |number| self.check_number(&number))
    }

    fn check_lists(&self, dialled: &DialledNumber) -> Result<(), Denied> {
        if self.is_emergency {
            return Ok(());
        }
        let default = AllowedDestinations::default();
        let of_key = &self.key_limits().destinations;
        let of_trunk = self
            .options
            .map_or(&default, |options| &options.limits.destinations);
        // Each row has a name for the error, a list, and whether the list applies even if it is empty. An empty list
        // that applies still refuses premium-rate numbers.
        let caller = match (&self.owner.account, self.owner.key.is_empty()) {
            (Some(_), _) => "account",
            (None, true) => "inbound trunk",
            (None, false) => "token",
        };
        let lists = [
            // Without a stored trunk, only the key can allow premium-rate numbers.
            ("trunk", of_trunk, self.trunk.is_some()),
            ("API key", of_key, self.trunk.is_none()),
            (caller, &self.owner.narrowed, false),
            ("forwarded call", &self.owner.inherited, false),
        ];
        for (owner, list, applies_if_empty) in lists {
            if (applies_if_empty || !list.is_empty())
                && let Err(reason) = list.check(dialled)
            {
                let destination = dialled
                    .destination()
                    .unwrap_or_else(|| "extensions".to_owned());
                let text = format!(
                    "the allowed destinations of the {owner} do not include this number ({destination})"
                );
                return Err(Denied { reason, text });
            }
        }
        Ok(())
    }

    /// The policy for a transfer of a caller that has dialled `called` over this trunk.
    #[must_use]
    pub fn of_inbound(
        project: ProjectId,
        trunk: Option<&'a InboundTrunk>,
        called: &str,
        owner: &'a CallOwner,
        cluster: &ClusterCatalog,
    ) -> Self {
        Self {
            trunk: trunk.map(|trunk| &trunk.id),
            route_set: None,
            options: trunk.and_then(|trunk| trunk.spec.options.as_deref()),
            owner,
            key: key_of(owner, cluster),
            account: None,
            home: PhoneNumber::new(called).country(),
            caller_country: None,
            is_emergency: false,
            project: cluster.view_or_closed(project).project().cloned(),
            carrier_refusal: None,
            same_carrier: Vec::new(),
        }
    }

    /// The same policy with the limits of another owner, for a further call. That is no emergency call.
    #[must_use]
    pub fn with_owner(self, owner: &'a CallOwner, cluster: &ClusterCatalog) -> Self {
        Self {
            owner,
            key: key_of(owner, cluster),
            is_emergency: false,
            ..self
        }
    }
}

/// The quotas for which an inbound call counts: those of its trunk and of its project.
///
/// # Errors
/// [`Denied`] if the project is not active.
pub fn inbound_budgets(
    cluster: &ClusterCatalog,
    project: ProjectId,
    trunk: Option<&InboundTrunk>,
) -> Result<Vec<Budget>, Denied> {
    let project = cluster.projects().get(project);
    project.map_or(Ok(()), |project| check_active(project))?;
    let of_trunk =
        trunk.and_then(|trunk| Budget::of_trunk(&trunk.id, trunk.spec.options.as_deref()));
    let of_project = project.map(|project| Budget::of_project(project));
    Ok(of_trunk.into_iter().chain(of_project).collect())
}

/// The SIP status for a request that a limit refuses.
#[must_use]
pub fn status_of(denied: &Denied) -> u16 {
    let temporary = [
        (ReasonCode::CallsAtOnce, 486),
        (ReasonCode::CallsPerSecond, 503),
    ];
    temporary
        .iter()
        .find(|one| one.0 == denied.reason)
        .map_or(403, |one| one.1)
}

/// Checks that a project is neither suspended nor closed.
fn check_active(project: &Project) -> Result<(), Denied> {
    match project.spec.state {
        ProjectState::Active => Ok(()),
        state @ (ProjectState::Suspended | ProjectState::Closed) => Err(Denied {
            reason: ReasonCode::ProjectSuspended,
            text: format!("the project is {}", state.name()),
        }),
    }
}

/// Keeps an owner that is limited to some trunks from reaching another provider by the Request-URI.
fn check_host(request: &OutboundRequest) -> Result<(), Denied> {
    let uri = request.dial.own.request_uri.as_deref();
    let Some(uri) = uri.filter(|_| !request.owner.trunks.is_empty()) else {
        return Ok(());
    };
    let (host, port) = host_and_port(&request.dial.trunk.address);
    if Destination::of_uri(uri)
        .is_ok_and(|hop| hop.host.eq_ignore_ascii_case(host) && hop.port == port)
    {
        return Ok(());
    }
    Err(Denied {
        reason: ReasonCode::TrunkNotAllowed,
        text: "the API key or token is limited to trunks: write the trunk's address in the Request-URI".to_owned(),
    })
}

fn key_of(owner: &CallOwner, cluster: &ClusterCatalog) -> Option<Arc<ApiKey>> {
    cluster.api_keys().get(&owner.key).cloned()
}

/// Checks that a list has one of these ids. An empty list allows all.
fn check_trunks(allowed: &[String], ids: &[Option<&str>]) -> Result<(), Denied> {
    if allowed.is_empty() || allowed.iter().any(|id| ids.contains(&Some(id))) {
        return Ok(());
    }
    Err(Denied {
        reason: ReasonCode::TrunkNotAllowed,
        text: format!(
            "the API key or token may only use the trunks {}",
            allowed.join(", ")
        ),
    })
}

/// [`number_of`] a URI, or of the value of a header such as To.
fn number_in(address: &[u8]) -> Option<String> {
    let named = NameAddr::parse(address)
        .ok()
        .filter(|_| address.contains(&b'<'));
    let uri = String::from_utf8_lossy(named.map_or(address, |named| named.uri().raw()));
    number_of(&uri).map(str::to_owned)
}

/// The part of a URI that a peer may dial, with its parameters; `None` if the URI only names a host.
fn number_of(uri: &str) -> Option<&str> {
    let (scheme, rest) = uri.split_once(':').unwrap_or(("", uri));
    if let Some((user, _)) = rest.rsplit_once('@') {
        return Some(user);
    }
    if !["sip", "sips"]
        .iter()
        .any(|sip| scheme.eq_ignore_ascii_case(sip))
    {
        return Some(rest);
    }
    // Some exchanges dial a host that consists of digits.
    let host = rest
        .split([';', ':', '?'])
        .next()
        .filter(|host| !host.starts_with('['))?;
    PhoneNumber::new(host)
        .normalized()
        .starts_with('+')
        .then_some(host)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_in_uris() {
        for (uri, number) in [
            ("sip:+1555;npdi@host;user=phone", Some("+1555;npdi")),
            ("tel:555;phone-context=+1", Some("555;phone-context=+1")),
            ("SIP:15550100;user=phone", Some("15550100")),
            ("sip:192.0.2.1:5060", None),
            ("sip:[2001:db8::1]", None),
            ("sips:example.com", None),
        ] {
            assert_eq!(number_of(uri), number, "{uri}");
        }
    }
}
