//! The sign-in with a browser on this machine, which is redirected to a port of the loopback (RFC 8252 §7.3).

use std::collections::BTreeMap;
use std::io;
use std::net::Ipv4Addr;
use std::process::{Command, Stdio};
use std::time::Duration;

use serde::Deserialize;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Builder;
use tokio::time::timeout;

use crate::CliError;
use crate::client::Client;
use crate::client::contexts::variable;
use crate::client::session::Issued;
use crate::output::table::plain;
use crate::style::Style;

/// How long the person may take.
const SIGN_IN_TIMEOUT: Duration = Duration::from_secs(600);
/// The time for one connection. Browsers open some in advance, and send nothing on them.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(2);
/// The longest head of a request, in octets. Cookies of other programs on this machine come with it.
const MAX_HEAD_LEN: u64 = 64 << 10;
const OPENER: &str = if cfg!(target_os = "macos") {
    "open"
} else {
    "xdg-open"
};

type Query = BTreeMap<String, String>;

#[derive(Deserialize)]
struct Authorization {
    url: String,
    state: String,
    attempt: Value,
}

pub(super) fn sign_in(node: &Client, port: u16, opens_browser: bool) -> Result<Issued, CliError> {
    let unusable = |error: io::Error| {
        CliError::new(
            format!("cannot wait for the browser at 127.0.0.1:{port}: {error}"),
            "end the other sign-in, choose another --port, or use --device",
        )
    };
    let runtime = Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(unusable)?;
    let listener = runtime.block_on(TcpListener::bind((Ipv4Addr::LOCALHOST, port)));
    let listener = listener.map_err(unusable)?;
    let address = listener.local_addr().map_err(unusable)?;

    let request = json!({ "redirect_uri": format!("http://{address}/callback") });
    let begun: Authorization = node.sign_in_step("begin", &request)?;
    Style::Bold.report("sign in at", plain(&begun.url));
    if !opens_browser || !open(&begun.url) {
        let text = "open it in a browser on this machine, or use --device";
        Style::Dim.report("waiting", text);
    }

    let waiting = async { timeout(SIGN_IN_TIMEOUT, redirection(&listener, &begun.state)).await };
    let query = runtime.block_on(waiting).map_err(|_| {
        let remedy = format!("check that the provider allows http://{address}/callback");
        CliError::new("the browser has not returned in 10 minutes", remedy)
    })?;
    let query = query.map_err(unusable)?;
    let code = query.get("code").ok_or_else(|| refusal(&query))?;
    let request = json!({"code": code, "attempt": begun.attempt});
    Ok(node.sign_in_step("finish", &request)?)
}

/// Returns whether a program was started. It may outlive this command.
fn open(url: &str) -> bool {
    // The opener would also run files and other handlers that a hostile node names.
    if !url.starts_with("https://") && !url.starts_with("http://") {
        return false;
    }
    let mut opener = Command::new(variable("BROWSER").as_deref().unwrap_or(OPENER));
    opener.arg(url).stdin(Stdio::null());
    opener.stdout(Stdio::null()).stderr(Stdio::null());
    opener.spawn().is_ok()
}

/// Waits for the request with this `state`. Any web page can send others to the port.
async fn redirection(listener: &TcpListener, state: &str) -> io::Result<Query> {
    loop {
        let (stream, _) = listener.accept().await?;
        if let Ok(Ok(Some(query))) = timeout(CONNECTION_TIMEOUT, answer(stream, state)).await {
            return Ok(query);
        }
    }
}

async fn answer(mut stream: TcpStream, state: &str) -> io::Result<Option<Query>> {
    let mut lines = BufReader::new((&mut stream).take(MAX_HEAD_LEN)).lines();
    let request_line = lines.next_line().await?.unwrap_or_default();
    // Closing with unread octets would reset the connection, and the browser would lose the answer.
    while matches!(lines.next_line().await, Ok(Some(line)) if !line.is_empty()) {}
    let query = query_of(&request_line, state);
    let (status, text) = match query {
        Some(_) => ("200 OK", "Close this tab, and return to the terminal."),
        None => ("404 Not Found", "This request belongs to no sign-in."),
    };
    let response = format!(
        "HTTP/1.1 {status}\r\nContent-Type: text/plain\r\nContent-Length: {}\r\nConnection: close\r\n\r\n{text}",
        text.len()
    );
    // The code is valid even if the browser has gone.
    let _ = stream.write_all(response.as_bytes()).await;
    Ok(query)
}

fn query_of(request_line: &str, state: &str) -> Option<Query> {
    let (query, _) = request_line
        .strip_prefix("GET /callback?")?
        .split_once(' ')?;
    let query: Query = form_urlencoded::parse(query.as_bytes())
        .into_owned()
        .collect();
    (query.get("state")? == state).then_some(query)
}

/// The error of a redirection (RFC 6749 §4.1.2.1).
fn refusal(query: &Query) -> CliError {
    let parts = ["error", "error_description"].map(|name| query.get(name).map(plain));
    let cause: Vec<_> = parts.into_iter().flatten().collect();
    CliError::new(
        format!("the identity provider refuses: {}", cause.join(": ")),
        "try again, or ask its admin for access to Tandem",
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_own_state_ends_the_wait() {
        let code = |line| query_of(line, "s1").map(|query| query["code"].clone());

        let own = code("GET /callback?code=a%2Fb&state=s1 HTTP/1.1");
        assert_eq!(own.as_deref(), Some("a/b"));
        for line in [
            "GET /callback?code=a&state=s2 HTTP/1.1",
            "GET /callback?code=a HTTP/1.1",
            "GET /favicon.ico HTTP/1.1",
            "",
        ] {
            assert_eq!(code(line), None, "{line}");
        }
    }
}
