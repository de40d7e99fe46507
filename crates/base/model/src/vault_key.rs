//! A *vault key* encrypts the secrets that the cluster stores, such as passwords and PINs.

use std::fmt;
use std::str::FromStr;

/// Names a vault key, and reveals nothing about it. It is derived from the key, and written as 16 hexadecimal digits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct VaultKeyId(pub u64);

/// The error for a text that is not the id of a vault key.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the id of a vault key has 16 hexadecimal digits: `tandem vault status` lists the ids")]
pub struct InvalidVaultKeyId;

impl fmt::Display for VaultKeyId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:016x}", self.0)
    }
}

impl fmt::Debug for VaultKeyId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, formatter)
    }
}

impl FromStr for VaultKeyId {
    type Err = InvalidVaultKeyId;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        // The digits are checked here, because `from_str_radix` would also accept a leading `+`.
        if text.len() != 16 || !text.bytes().all(|digit| digit.is_ascii_hexdigit()) {
            return Err(InvalidVaultKeyId);
        }
        let number = u64::from_str_radix(text, 16).map_err(|_| InvalidVaultKeyId)?;
        Ok(Self(number))
    }
}
