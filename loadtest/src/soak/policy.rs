use std::time::Duration;

use crate::sip::Incoming;

/// Refusals of a session refresh after which another one must follow (RFC 3261 §14.1, RFC 4028 §10).
const REFUSALS: [(&str, &str); 3] = [
    ("491 Request Pending", ""),
    ("500 Server Internal Error", "Retry-After: 1\r\n"),
    ("503 Service Unavailable", "Retry-After: 2\r\n"),
];
/// Refusals of an UPDATE after which a re-INVITE must follow.
const UPDATE_REFUSALS: [(&str, &str); 2] = [
    ("405 Method Not Allowed", "Allow: INVITE, ACK, BYE\r\n"),
    ("501 Not Implemented", ""),
];
const CHALLENGE: &str = "Digest realm=\"soak\", nonce=\"n1\", algorithm=MD5, qop=\"auth\"";

/// The responses of a phone to the node's requests.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct PhonePolicy {
    /// Makes the node refresh the session, and refuses every second refresh.
    pub(super) refuses_refreshes: bool,
    /// Requests credentials before it accepts an INVITE or a BYE.
    pub(super) challenges: bool,
    /// Whether the node has a reason to end the call.
    pub(super) expects_bye: bool,
    /// The number of refreshes so far. The initial value selects the first refusal.
    pub(super) refreshes: usize,
}

impl PhonePolicy {
    /// The shortest session interval (RFC 4028 §4).
    pub(super) const SESSION: Duration = Duration::from_secs(90);

    /// Header lines for the session timer in the phone's requests.
    pub(super) fn session_lines(&self) -> String {
        if self.refuses_refreshes {
            format!(
                "Supported: timer\r\nSession-Expires: {};refresher=uas\r\n",
                Self::SESSION.as_secs()
            )
        } else {
            String::new()
        }
    }

    /// Header lines that accept the session interval of the node's request.
    pub(super) fn session_answer(request: &Incoming<'_>) -> String {
        match request.header("Session-Expires", "x") {
            Some(value) => format!("Require: timer\r\nSession-Expires: {value}\r\n"),
            None => String::new(),
        }
    }

    /// The status line and headers of a refusal; `None` if the request is accepted.
    pub(super) fn refusal(
        &mut self,
        request: &Incoming<'_>,
        method: &str,
    ) -> Option<(&'static str, String)> {
        let has_credentials = request.header("Authorization", "").is_some();
        if self.challenges && matches!(method, "INVITE" | "BYE") && !has_credentials {
            let field = format!("WWW-Authenticate: {CHALLENGE}\r\n");
            return Some(("401 Unauthorized", field));
        }
        if !self.refuses_refreshes || !matches!(method, "INVITE" | "UPDATE") {
            return None;
        }
        self.refreshes += 1;
        if self.refreshes.is_multiple_of(2) {
            return None;
        }
        let count = match method {
            "UPDATE" => REFUSALS.len() + UPDATE_REFUSALS.len(),
            _ => REFUSALS.len(),
        };
        let mut refusals = REFUSALS.iter().chain(&UPDATE_REFUSALS);
        let (status, lines) = refusals.nth(self.refreshes / 2 % count)?;
        Some((status, (*lines).to_owned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(method: &str, lines: &str) -> String {
        format!("{method} sip:phone@a SIP/2.0\r\nCSeq: 1 {method}\r\n{lines}\r\n")
    }

    #[test]
    fn every_second_refresh_is_refused() {
        let update = request("UPDATE", "Session-Expires: 90;refresher=uac\r\n");
        let update = Incoming::parse(update.as_bytes()).expect("a message");
        let mut policy = PhonePolicy {
            refuses_refreshes: true,
            ..PhonePolicy::default()
        };
        let statuses: Vec<_> = (0..10)
            .map(|_| policy.refusal(&update, "UPDATE"))
            .map(|refusal| refusal.map_or("200", |(status, _)| &status[..3]))
            .collect();
        let expected = [
            "491", "200", "500", "200", "503", "200", "405", "200", "501", "200",
        ];
        assert_eq!(statuses, expected);
    }

    #[test]
    fn credentials_satisfy_a_challenge() {
        let mut policy = PhonePolicy {
            challenges: true,
            ..PhonePolicy::default()
        };
        for (lines, expected) in [
            ("", Some("401 Unauthorized")),
            ("Authorization: Digest a=b\r\n", None),
        ] {
            let bye = request("BYE", lines);
            let bye = Incoming::parse(bye.as_bytes()).expect("a message");
            let refusal = policy.refusal(&bye, "BYE");
            assert_eq!(refusal.map(|(status, _)| status), expected);
        }
    }
}
