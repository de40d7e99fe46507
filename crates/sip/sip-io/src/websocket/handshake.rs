//! The opening handshake (RFC 6455 §4.2, RFC 7118 §4.1).

use std::io::{self, Write as _};
use std::sync::Arc;

use tandem_limits::{ForeignSite, LocalSites};
use tungstenite::handshake::machine::TryParse as _;
use tungstenite::handshake::server::{Request, Response, create_response, write_response};
use tungstenite::http::header::{HOST, ORIGIN, SEC_WEBSOCKET_PROTOCOL};
use tungstenite::http::{HeaderValue, StatusCode};

const SUBPROTOCOL: &str = "sip";

/// The web pages that may connect.
pub(crate) struct AllowedPages {
    /// Empty for all.
    pub(crate) origins: Arc<[String]>,
    /// Set by `tandem dev`, whose keys are well known, to keep out foreign pages in the developer's browser.
    pub(crate) local_sites: Option<Arc<LocalSites>>,
}

/// Why a handshake is refused. The text is the body of the response.
#[derive(Clone, Copy, Debug, thiserror::Error)]
enum Refusal {
    #[error("This port serves SIP over WebSocket (RFC 7118).")]
    NoUpgrade,
    #[error("Sec-WebSocket-Protocol must list \"sip\".")]
    Subprotocol,
    #[error("The origin of this page is not in sip.websocket_origins.")]
    Origin,
    #[error("{}", .0.remedy())]
    Foreign(ForeignSite),
}

/// Writes the response to a complete HTTP request head. An error means that the connection is not upgraded.
pub(super) fn respond(head: &[u8], pages: &AllowedPages, reply: &mut Vec<u8>) -> io::Result<()> {
    let refusal = match accept(head, pages) {
        Ok(response) => return write_response(reply, &response).map_err(io::Error::other),
        Err(refusal) => refusal,
    };
    let status = match refusal {
        Refusal::NoUpgrade | Refusal::Subprotocol => StatusCode::BAD_REQUEST,
        Refusal::Origin | Refusal::Foreign(_) => StatusCode::FORBIDDEN,
    };
    write!(
        reply,
        "HTTP/1.1 {status}\r\nConnection: close\r\nSec-WebSocket-Version: 13\r\n\r\n{refusal}\n"
    )?;
    Err(io::Error::other(refusal))
}

fn accept(head: &[u8], pages: &AllowedPages) -> Result<Response, Refusal> {
    let (_, request) = Request::try_parse(head)
        .ok()
        .flatten()
        .ok_or(Refusal::NoUpgrade)?;
    let mut response = create_response(&request).map_err(|_| Refusal::NoUpgrade)?;
    let lists = request.headers().get_all(SEC_WEBSOCKET_PROTOCOL);
    let mut offered = lists
        .iter()
        .flat_map(|list| list.to_str().unwrap_or_default().split(','));
    if !offered.any(|name| name.trim() == SUBPROTOCOL) {
        return Err(Refusal::Subprotocol);
    }
    if let Some(sites) = &pages.local_sites {
        let text = |name| Some(request.headers().get(name)?.to_str().unwrap_or_default());
        sites
            .check(text(HOST), text(ORIGIN))
            .map_err(Refusal::Foreign)?;
    }
    // Browsers always name the origin. Other programs could name any, so they need none (RFC 6455 §10.2).
    if let Some(origin) = request.headers().get(ORIGIN)
        && !pages.origins.is_empty()
        && !pages
            .origins
            .iter()
            .any(|allowed| origin.as_bytes().eq_ignore_ascii_case(allowed.as_bytes()))
    {
        return Err(Refusal::Origin);
    }
    response.headers_mut().insert(
        SEC_WEBSOCKET_PROTOCOL,
        HeaderValue::from_static(SUBPROTOCOL),
    );
    Ok(response)
}
