//! SIP accounts. The password is stored *sealed*: encrypted with the cluster's vault key. When that key is replaced,
//! the password is sealed again and its ciphertext changes.

use std::net::IpAddr;
use std::sync::LazyLock;

use smol_str::SmolStr;

use crate::{
    AccountId, AllowedAddress, AllowedDestinations, Attributes, EmergencyNumbers, MediaConfig,
    PhoneNumber, Quota, Region, Sealed, Stamps, TrunkId,
};

/// The credentials and settings with which phones register, call and are called.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Account {
    /// The id in the API.
    pub id: AccountId,
    /// When the account was created and last changed.
    pub stamps: Stamps,
    /// The settings that clients write.
    pub spec: AccountSpec,
}

/// The settings of an account that clients write.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct AccountSpec {
    /// The user of the address of record, and the digest username. Unique and case-sensitive (RFC 3261 §19.1.4); needs
    /// no escapes in a URI. Stored inline, because each step of a look-up reads it.
    pub user: SmolStr,
    /// The digest password. Always set in a stored account.
    pub password: Option<Sealed>,
    /// The display name; may be empty.
    pub name: Box<str>,
    /// The extension or phone number that reaches the account, and that its calls present. Unique.
    pub number: Option<PhoneNumber>,
    /// `None` if all options have their default, which keeps most accounts small. Read it with [`Self::options`].
    pub options: Option<Box<AccountOptions>>,
}

/// The settings that most accounts leave at their default.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct AccountOptions {
    /// The account cannot register, call or be called, and its calls end.
    pub is_disabled: bool,
    /// The participant's identity in rooms; empty derives it as for other calls.
    pub identity: Box<str>,
    /// Free text for programs.
    pub metadata: Box<str>,
    /// Added to the participant's attributes.
    pub attributes: Attributes,
    /// Source addresses that may register and call; empty accepts every source.
    pub allowed_addresses: Vec<AllowedAddress>,
    /// The outside numbers that the account may call, and transfer calls to.
    pub allowed_destinations: AllowedDestinations,
    /// Limits on calls to outside numbers. Here 0 stands for the default, see [`Self::effective_quota`].
    pub quota: Quota,
    /// The only region whose gateways accept the account's requests; `None` allows every region.
    pub region: Option<Region>,
    /// The trunk for calls to numbers outside the cluster.
    pub outbound_trunk: Option<TrunkId>,
    /// The numbers that reach that trunk before any rule, quota or list.
    pub emergency_numbers: EmergencyNumbers,
    /// Codecs, encryption and media timeout.
    pub media: Option<Box<MediaConfig>>,
}

impl Account {
    /// Whether the account may register and call from this address, at a gateway of this region. Credentials are not
    /// checked.
    #[must_use]
    pub fn admits(&self, source: IpAddr, region: Option<&Region>) -> bool {
        let options = self.spec.options();
        let networks = &options.allowed_addresses;
        !options.is_disabled
            && (networks.is_empty() || networks.iter().any(|network| network.contains(source)))
            && (options.region.is_none() || options.region.as_ref() == region)
    }
}

impl AccountSpec {
    /// Changes when the user is changed or the password is set, but not when the password is sealed with another key. All
    /// nodes and releases compute it alike, without the key.
    #[must_use]
    pub fn credentials_hash(&self) -> u64 {
        fnv(self.user.bytes()) ^ self.password_version()
    }

    /// The password's part of [`Self::credentials_hash`]. A password that is sealed again keeps this value as its
    /// [`Sealed::version`].
    #[must_use]
    pub fn password_version(&self) -> u64 {
        let password = self.password.as_ref();
        password.and_then(Sealed::version).unwrap_or_else(|| {
            let octets = password.into_iter().flat_map(Sealed::ciphertext).copied();
            fnv(self.user.bytes().chain(octets)) ^ fnv(self.user.bytes())
        })
    }

    /// The caller ID: the number, else the user.
    #[must_use]
    pub fn caller_id(&self) -> &str {
        self.number
            .as_ref()
            .map_or(&*self.user, PhoneNumber::as_str)
    }

    /// The stored options, or the defaults.
    #[must_use]
    pub fn options(&self) -> &AccountOptions {
        static DEFAULT: LazyLock<AccountOptions> = LazyLock::new(AccountOptions::default);
        self.options.as_deref().unwrap_or(&DEFAULT)
    }
}

impl AccountOptions {
    /// Enough for a busy desk phone, and low enough to limit the damage from a stolen password.
    pub const DEFAULT_QUOTA: Quota = Quota {
        calls_per_day: 100,
        minutes_per_day: 500,
        concurrent_calls: 5,
        calls_per_second: 5,
    };

    /// The account's own limits, and the defaults for the others. An account is never unlimited.
    #[must_use]
    pub fn effective_quota(&self) -> Quota {
        let or = |own: u32, default: u32| if own == 0 { default } else { own };
        Quota {
            calls_per_day: or(self.quota.calls_per_day, Self::DEFAULT_QUOTA.calls_per_day),
            minutes_per_day: or(
                self.quota.minutes_per_day,
                Self::DEFAULT_QUOTA.minutes_per_day,
            ),
            concurrent_calls: or(
                self.quota.concurrent_calls,
                Self::DEFAULT_QUOTA.concurrent_calls,
            ),
            calls_per_second: or(
                self.quota.calls_per_second,
                Self::DEFAULT_QUOTA.calls_per_second,
            ),
        }
    }

    /// The form that [`AccountSpec`] stores.
    #[must_use]
    pub fn boxed(self) -> Option<Box<Self>> {
        (self != Self::default()).then(|| Box::new(self))
    }
}

/// FNV-1a.
fn fnv(octets: impl Iterator<Item = u8>) -> u64 {
    octets.fold(0xcbf2_9ce4_8422_2325, |hash, octet| {
        (hash ^ u64::from(octet)).wrapping_mul(0x100_0000_01b3)
    })
}
