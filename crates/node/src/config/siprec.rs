use serde::Serialize;
use tandem_gateway::SiprecConfig;
use tandem_sip_proto::locate::Destination;

use super::reader::{Section, boolean, text};

/// An external recorder that receives calls by SIPREC (RFC 7866).
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize)]
pub struct Siprec {
    /// The recorder's SIP URI; required.
    pub uri: String,
    /// Records every call; by default only those whose rule or trunk requests a recording.
    pub all_calls: bool,
    /// Requires SRTP for the streams; off by default.
    pub srtp: bool,
}

impl From<&Siprec> for SiprecConfig {
    fn from(siprec: &Siprec) -> Self {
        Self {
            uri: siprec.uri.clone(),
            records_all: siprec.all_calls,
            has_srtp: siprec.srtp,
        }
    }
}

pub(super) fn siprec(mut section: Section<'_>) -> Siprec {
    let mut siprec = Siprec::default();
    section.require("uri");
    section.set("uri", &mut siprec.uri, |value| {
        let uri = text(value)?;
        let is_plain = uri
            .bytes()
            .all(|octet| octet.is_ascii_graphic() && !b"<>\"".contains(&octet));
        match is_plain && Destination::of_uri(&uri).is_ok() {
            true => Ok(uri),
            false => Err(format!(
                "{uri:?} is not a SIP URI: write one such as \"sip:srs@recorder.example.com\""
            )),
        }
    });
    section.set("all_calls", &mut siprec.all_calls, boolean);
    section.set("srtp", &mut siprec.srtp, boolean);
    section.finish();
    siprec
}
