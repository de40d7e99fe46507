//! The section `[siprec]`.

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};
use tandem_gateway::SiprecConfig;
use tandem_model::Region;
use tandem_sip_proto::locate::Destination;

use crate::config::syntax::{parse_text, region_name};

/// An external recorder that receives calls by SIPREC (RFC 7866).
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["uri"]))]
pub struct Siprec {
    /// The recorder's SIP URI.
    #[serde(deserialize_with = "sip_uri")]
    pub uri: String,
    /// Records every call, and not only those whose rule or trunk requests a recording.
    pub all_calls: bool,
    /// Requires SRTP for the streams.
    pub srtp: bool,
    /// Region of the recorder; by default `node.region`. Calls that are bound to other regions are not sent to it.
    #[serde(deserialize_with = "region_name")]
    pub region: Option<String>,
}

impl From<&Siprec> for SiprecConfig {
    fn from(siprec: &Siprec) -> Self {
        Self {
            uri: siprec.uri.clone(),
            records_all: siprec.all_calls,
            has_srtp: siprec.srtp,
            region: siprec
                .region
                .as_deref()
                .map(|name| Region::try_new(name).expect("checked when it was read")),
        }
    }
}

fn sip_uri<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    parse_text(deserializer, |uri| {
        let is_plain = uri
            .bytes()
            .all(|octet| octet.is_ascii_graphic() && !b"<>\"".contains(&octet));
        if is_plain && Destination::of_uri(uri).is_ok() {
            Ok(uri.to_owned())
        } else {
            Err(format!(
                "{uri:?} is not a SIP URI: write one such as \"sip:srs@recorder.example.com\""
            ))
        }
    })
}
