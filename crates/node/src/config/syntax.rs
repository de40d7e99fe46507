//! Functions for `#[serde(deserialize_with)]`. Unlike the messages of serde, theirs name the value and the remedy.
//!
//! A function that returns any `T: From<X>` serves fields of the types `X` and `Option<X>`.

use std::net::{IpAddr, SocketAddr};
use std::str::FromStr;

use serde::de::{DeserializeOwned, Error as _, IntoDeserializer as _};
use serde::{Deserialize, Deserializer};
use tandem_model::Region;

const SOCKET_EXAMPLE: &str = "127.0.0.1:5060";

/// Reads a string and converts it.
pub(super) fn parse_text<'de, D: Deserializer<'de>, T>(
    deserializer: D,
    parse: impl FnOnce(&str) -> Result<T, String>,
) -> Result<T, D::Error> {
    parse(&String::deserialize(deserializer)?).map_err(D::Error::custom)
}

/// Reads a list of strings, and refuses two that mean the same.
pub(super) fn distinct<'de, D: Deserializer<'de>, T: DeserializeOwned + PartialEq>(
    deserializer: D,
) -> Result<Vec<T>, D::Error> {
    let mut items = Vec::new();
    for text in Vec::<String>::deserialize(deserializer)? {
        let item = T::deserialize(text.as_str().into_deserializer())?;
        if items.contains(&item) {
            return Err(D::Error::custom(format!(
                "{text:?} is listed twice: remove one of them"
            )));
        }
        items.push(item);
    }
    Ok(items)
}

/// Reads the name of a region.
pub(super) fn region_name<'de, D: Deserializer<'de>, T: From<String>>(
    deserializer: D,
) -> Result<T, D::Error> {
    let region = Region::try_new(&String::deserialize(deserializer)?).map_err(D::Error::custom)?;
    Ok(region.as_str().to_owned().into())
}

/// Reads `host:port`, where the host may be a name.
pub(super) fn host_and_port<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<String>, D::Error> {
    let is_port = |text: &str| text.parse::<u16>().is_ok_and(|port| port > 0);
    parse_text(deserializer, |text| match text.rsplit_once(':') {
        Some((host, port)) if !host.is_empty() && is_port(port) => Ok(Some(text.to_owned())),
        Some(_) | None => Err(format!(
            "{text:?} is not a host with a port: write one such as \"node-1.example.com:7883\""
        )),
    })
}

/// Reads an IP address without a port.
pub(super) fn ip_address<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<IpAddr>, D::Error> {
    address_like("203.0.113.7", deserializer).map(Some)
}

/// Reads a list of the addresses of single hosts, each at most once.
pub(super) fn ip_addresses<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<IpAddr>, D::Error> {
    distinct::<D, String>(deserializer)?
        .iter()
        .map(|text| {
            text.parse()
                .ok()
                .filter(|ip: &IpAddr| !ip.is_unspecified() && !ip.is_multicast())
                .ok_or_else(|| {
                    D::Error::custom(format!(
                        "{text:?} is not the address of a host: write one such as \"203.0.113.7\""
                    ))
                })
        })
        .collect()
}

/// Reads an IP address with a port.
pub(super) fn socket_address<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<SocketAddr, D::Error> {
    address_like(SOCKET_EXAMPLE, deserializer)
}

/// Reads one IP address with a port, or a list of them.
pub(super) fn socket_addresses<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<SocketAddr>, D::Error> {
    #[derive(Deserialize)]
    #[serde(untagged)]
    enum OneOrMany {
        One(String),
        Many(Vec<String>),
    }

    let texts = match OneOrMany::deserialize(deserializer)? {
        OneOrMany::One(text) => vec![text],
        OneOrMany::Many(texts) => texts,
    };
    texts
        .into_iter()
        .map(|text| socket_address(text.into_deserializer()))
        .collect()
}

/// Reads an address. The error message shows `example`.
pub(super) fn address_like<'de, D: Deserializer<'de>, T: FromStr>(
    example: &str,
    deserializer: D,
) -> Result<T, D::Error> {
    parse_text(deserializer, |text| {
        text.parse()
            .map_err(|_| format!("{text:?} is not an address: write one such as {example:?}"))
    })
}
