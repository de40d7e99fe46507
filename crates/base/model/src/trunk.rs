use std::borrow::Cow;
use std::net::IpAddr;
use std::net::Ipv6Addr;
use std::time::Duration;

use crate::{
    AllowedAddress, CountryCode, HeaderRules, MediaConfig, MediaEncryption, PhoneNumber, Residency,
    Sealed, Stamps, TrunkId, TrunkOptions, TrunkProfile,
};

/// A trunk that accepts incoming calls.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InboundTrunk {
    /// The id in the API.
    pub id: TrunkId,
    /// When the trunk was created and last changed.
    pub stamps: Stamps,
    /// The settings that clients write.
    pub spec: InboundTrunkSpec,
}

impl InboundTrunk {
    /// The regions that the trunk's calls never leave.
    #[must_use]
    pub fn residency(&self) -> Residency {
        let options = self.spec.options.as_ref();
        options.map_or(Residency::ANYWHERE, |options| options.residency.clone())
    }

    /// Whether the trunk knows the peer of a call that it has admitted, by password or by address. A trunk that is open to
    /// every address does not.
    #[must_use]
    pub fn identifies(&self, source: IpAddr) -> bool {
        let lists = |address: &AllowedAddress| {
            address.network().prefix_len() > 0 && address.contains(source)
        };
        self.spec.auth.password.is_some() || self.spec.allowed_addresses.iter().any(lists)
    }
}

/// The settings of an inbound trunk that clients write.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct InboundTrunkSpec {
    /// A label for people.
    pub name: Box<str>,
    /// Free text for programs.
    pub metadata: Box<str>,
    /// Called numbers that the trunk accepts, each a single one or a [`NumberBlock`](crate::NumberBlock); empty accepts every number.
    pub numbers: Vec<PhoneNumber>,
    /// Source addresses that the trunk accepts; empty accepts every source.
    pub allowed_addresses: Vec<AllowedAddress>,
    /// Calling numbers that the trunk accepts; empty accepts every caller.
    pub allowed_numbers: Vec<PhoneNumber>,
    /// Digest credentials that callers must present.
    pub auth: Auth,
    /// How headers and attributes map.
    pub headers: HeaderRules,
    /// Time limits of the trunk's calls.
    pub limits: CallLimits,
    /// Requests noise suppression.
    pub krisp_enabled: bool,
    /// The deprecated field for `media.encryption`; both have the same value.
    pub media_encryption: MediaEncryption,
    /// Codecs, encryption and media timeout.
    pub media: Option<MediaConfig>,
    /// Settings that LiveKit's API does not have.
    pub options: Option<Box<TrunkOptions>>,
}

/// A trunk that places outgoing calls.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OutboundTrunk {
    /// The id in the API.
    pub id: TrunkId,
    /// When the trunk was created and last changed.
    pub stamps: Stamps,
    /// The settings that clients write.
    pub spec: OutboundTrunkSpec,
    /// Whether the trunk must stay out of inner networks and away from the operator's carriers. It is set when a project
    /// other than the default one writes a destination, so the trunks that release 0.2.0 has stored keep working.
    pub is_guarded: bool,
}

/// The settings of an outbound trunk that clients write.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct OutboundTrunkSpec {
    /// A label for people.
    pub name: Box<str>,
    /// Free text for programs.
    pub metadata: Box<str>,
    /// The destination of INVITEs: host or IP address, with an optional port.
    pub address: Box<str>,
    /// The transport of INVITEs.
    pub transport: SipTransport,
    /// Calling numbers to present; one is chosen at random.
    pub numbers: Vec<PhoneNumber>,
    /// Digest credentials for the provider.
    pub auth: Auth,
    /// How headers and attributes map.
    pub headers: HeaderRules,
    /// The deprecated field for `media.encryption`; both have the same value.
    pub media_encryption: MediaEncryption,
    /// The country that the trunk's calls go to; selects the region that they leave from.
    pub destination_country: Option<CountryCode>,
    /// The host in `From`; empty uses the gateway's.
    pub from_host: Box<str>,
    /// Codecs, encryption and media timeout.
    pub media: Option<MediaConfig>,
    /// Settings that LiveKit's API does not have.
    pub options: Option<Box<TrunkOptions>>,
}

impl OutboundTrunkSpec {
    /// The country of national numbers that are dialled over this trunk: its destination country, or else that of its
    /// first international number.
    #[must_use]
    pub fn home_country(&self) -> Option<CountryCode> {
        let of_numbers = || self.numbers.iter().find_map(PhoneNumber::country);
        self.destination_country.or_else(of_numbers)
    }

    /// The trunk's profile, completed by that of its preset.
    #[must_use]
    pub fn profile(&self) -> TrunkProfile {
        self.own_profile()
            .map(TrunkProfile::completed)
            .unwrap_or_default()
    }

    /// The host and optional port of the outbound proxy.
    #[must_use]
    pub fn outbound_proxy(&self) -> Option<&str> {
        let proxy = &*self.own_profile()?.outbound_proxy;
        Some(proxy).filter(|proxy| !proxy.is_empty())
    }

    /// The value of a custom Route field, which leads INVITEs to another server than `address`.
    #[must_use]
    pub fn custom_route(&self) -> Option<&str> {
        self.headers
            .literal
            .iter()
            .find(|(name, _)| name.eq_ignore_ascii_case("Route"))
            .map(|(_, value)| &**value)
    }

    /// Whether the requests of both trunks go to the same servers.
    #[must_use]
    pub fn has_same_destination(&self, other: &Self) -> bool {
        self.address == other.address
            && self.transport == other.transport
            && self.outbound_proxy() == other.outbound_proxy()
            && self.registrar().unwrap_or(&self.address)
                == other.registrar().unwrap_or(&other.address)
            && self.custom_route() == other.custom_route()
    }

    /// The user in From; `None` if that is the calling number.
    #[must_use]
    pub fn fixed_from_user(&self) -> Option<&str> {
        let options = self.options.as_deref()?;
        let registration = options.registration.as_ref();
        let account = registration
            .map(|registration| &*registration.user)
            .filter(|user| !user.is_empty())
            .unwrap_or(&self.auth.username);
        match self.own_profile().map_or("", |profile| &profile.from_user) {
            "" => registration.and(Some(account)),
            TrunkProfile::NUMBER => None,
            TrunkProfile::ACCOUNT => Some(account),
            user => Some(user),
        }
    }

    /// Whether the trunk is taken out for maintenance.
    #[must_use]
    pub fn is_paused(&self) -> bool {
        self.options
            .as_ref()
            .is_some_and(|options| options.is_paused)
    }

    /// Whether the trunk registers at its provider. Such a trunk is called a *line*.
    #[must_use]
    pub fn is_line(&self) -> bool {
        self.registrar().is_some()
    }

    /// The user that the trunk registers, which is also that of its Contact; `None` if it does not register.
    #[must_use]
    pub fn registered_user(&self) -> Option<&str> {
        let registration = self.options.as_ref()?.registration.as_ref()?;
        Some(match &*registration.user {
            "" => &*self.auth.username,
            user => user,
        })
    }

    /// The address from which the trunk's requests must leave; `None` for any.
    #[must_use]
    pub fn source_ip(&self) -> Option<IpAddr> {
        self.options.as_ref()?.source_ip
    }

    /// The host and port of the registrar; `None` unless the trunk registers.
    #[must_use]
    pub fn registrar(&self) -> Option<&str> {
        let registration = self.options.as_ref()?.registration.as_ref()?;
        Some(match &*registration.registrar {
            "" => &self.address,
            own => own,
        })
    }

    /// The host in From: `from_host`, or else the registrar's, because a provider finds the line by its address-of-record.
    /// `None` leaves it to the gateway.
    #[must_use]
    pub fn from_domain(&self) -> Option<Cow<'_, str>> {
        if !self.from_host.is_empty() {
            return Some(Cow::Borrowed(&self.from_host));
        }
        let registrar = self.registrar()?;
        if registrar.parse::<Ipv6Addr>().is_ok() {
            return Some(format!("[{registrar}]").into());
        }
        let with_port = registrar.rsplit_once(':');
        let with_port = with_port.filter(|(_, port)| port.parse::<u16>().is_ok());
        Some(with_port.map_or(registrar, |(host, _)| host).into())
    }

    fn own_profile(&self) -> Option<&TrunkProfile> {
        self.options.as_ref()?.profile.as_deref()
    }
}

/// Digest credentials.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Auth {
    /// Empty requires no credentials.
    pub username: Box<str>,
    /// In a stored trunk, set exactly when `username` is not empty.
    pub password: Option<Sealed>,
    /// The digest realm; empty uses the server's.
    pub realm: Box<str>,
}

/// Time limits of a trunk's calls; `None` uses the server's default.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct CallLimits {
    /// Maximum ringing time; 3 minutes by default.
    pub ringing_timeout: Option<Duration>,
    /// The SIP status for a call that rings until its timeout, 400 to 699; 480 by default.
    pub ringing_timeout_status: Option<u16>,
    /// Maximum duration of a call; 24 hours by default and at most.
    pub max_call_duration: Option<Duration>,
}

/// The transport of an outbound trunk's SIP messages.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum SipTransport {
    /// Chosen by DNS records, else UDP.
    #[default]
    Auto,
    /// UDP.
    Udp,
    /// TCP.
    Tcp,
    /// TLS.
    Tls,
}

impl SipTransport {
    /// The `transport` parameter of a SIP URI (RFC 3261 §19.1.1); `None` for [`Self::Auto`].
    #[must_use]
    pub fn parameter(self) -> Option<&'static str> {
        match self {
            Self::Auto => None,
            Self::Udp => Some("udp"),
            Self::Tcp => Some("tcp"),
            Self::Tls => Some("tls"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn encrypted(encryption: Option<MediaEncryption>) -> MediaConfig {
        MediaConfig {
            encryption,
            ..MediaConfig::default()
        }
    }

    #[test]
    fn override_cannot_disable_encryption() {
        use MediaEncryption::{Allow, Disable, Require};
        for (under, over, expected) in [
            (Some(Require), None, Some(Require)),
            (Some(Require), Some(Disable), Some(Require)),
            (Some(Require), Some(Allow), Some(Allow)),
            (None, Some(Disable), None),
            (None, Some(Require), Some(Require)),
        ] {
            let merged = encrypted(under).overlaid(encrypted(over));
            assert_eq!(merged.encryption, expected, "{under:?} {over:?}");
        }
    }

    #[test]
    fn deprecated_encryption_is_fallback() {
        use MediaEncryption::{Allow, Disable, Require};
        for (own, legacy, expected) in [
            (None, Disable, None),
            (None, Require, Some(Require)),
            (Some(Disable), Require, Some(Disable)),
            (Some(Allow), Disable, Some(Allow)),
        ] {
            let own = encrypted(own);
            let read = MediaConfig::with_legacy(Some(&own), legacy);
            assert_eq!(read.encryption, expected, "{own:?} {legacy:?}");
        }
    }
}
