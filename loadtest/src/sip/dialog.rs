use std::net::SocketAddr;

use anyhow::Context as _;

use super::Incoming;

/// The parts of the node's response that a phone needs.
pub(crate) struct Response {
    pub(crate) status: u16,
    pub(crate) body: String,
    pub(crate) challenge: String,
    /// Number and method of the request.
    cseq: String,
    to: String,
    contact: Option<String>,
}

impl Response {
    pub(crate) fn of(message: &Incoming<'_>, status: u16) -> Self {
        let field = |name, compact| message.header(name, compact).unwrap_or_default().to_owned();
        Self {
            status,
            body: message.body().to_owned(),
            challenge: field("WWW-Authenticate", ""),
            cseq: field("CSeq", "CSeq"),
            to: field("To", "t"),
            contact: message.contact().map(str::to_owned),
        }
    }
}

/// The dialog of a phone's call (RFC 3261 §12).
pub(crate) struct Dialog {
    own: SocketAddr,
    /// Makes the branches of this dialog unique.
    id: u64,
    call_id: String,
    /// From and To of the phone's requests.
    from: String,
    to: String,
    /// The Request-URI.
    target: String,
    cseq: u32,
    /// The version of the phone's session descriptions.
    version: u32,
    is_confirmed: bool,
    /// The ACK of the last INVITE, under the CSeq of its response.
    last_ack: Option<(String, String)>,
}

impl Dialog {
    /// The tag of the phone.
    pub(crate) const TAG: &str = "phone";

    pub(crate) fn new(own: SocketAddr) -> Self {
        Self {
            own,
            id: rand::random(),
            call_id: String::new(),
            from: String::new(),
            to: String::new(),
            target: String::new(),
            cseq: 0,
            version: 0,
            is_confirmed: false,
            last_ack: None,
        }
    }

    /// Begins a call from a user to a number of the node.
    pub(crate) fn call(&mut self, call_id: String, user: &str, number: &str, node: SocketAddr) {
        self.target = format!("sip:{number}@{node}");
        self.call_id = call_id;
        self.from = format!("<sip:{user}@{}>;tag={}", self.own, Self::TAG);
        self.to = format!("<{}>", self.target);
    }

    pub(crate) fn target(&self) -> &str {
        &self.target
    }

    /// Begins with an INVITE from the node, which is being answered with 200.
    pub(crate) fn accept(&mut self, invite: &Incoming<'_>) -> anyhow::Result<()> {
        let field = |name, compact| invite.header(name, compact).context("an incomplete INVITE");
        self.call_id = field("Call-ID", "i")?.to_owned();
        self.from = format!("{};tag={}", field("To", "t")?, Self::TAG);
        self.to = field("From", "f")?.to_owned();
        self.target = invite.contact().context("no Contact")?.to_owned();
        Ok(())
    }

    /// Takes the Contact of a re-INVITE as the target of further requests (RFC 3261 §12.2.2).
    pub(crate) fn follow(&mut self, invite: &Incoming<'_>) {
        if let Some(contact) = invite.contact() {
            contact.clone_into(&mut self.target);
        }
    }

    /// The Contact header, with its line end.
    pub(crate) fn contact_line(&self) -> String {
        format!("Contact: <sip:phone@{}>\r\n", self.own)
    }

    pub(crate) fn is_begun(&self) -> bool {
        !self.call_id.is_empty()
    }

    /// Whether the 200 to the node's INVITE was followed by an ACK.
    pub(crate) fn is_confirmed(&self) -> bool {
        self.is_confirmed
    }

    /// Handles an ACK. If the call has begun, the ACK belongs to its 200.
    pub(crate) fn confirmed(&mut self) {
        self.is_confirmed = self.is_begun();
    }

    /// Whether a message belongs to this call, or may begin it.
    pub(crate) fn is_of_call(&self, message: &Incoming<'_>) -> bool {
        !self.is_begun() || message.header("Call-ID", "i") == Some(&self.call_id)
    }

    pub(crate) fn next_version(&mut self) -> u32 {
        self.version += 1;
        self.version
    }

    /// The next request.
    pub(crate) fn request(
        &mut self,
        method: &str,
        lines: &str,
        content_type: &str,
        body: &str,
    ) -> String {
        self.cseq += 1;
        let content = match content_type {
            "" => String::new(),
            kind => format!("Content-Type: {kind}\r\n"),
        };
        let lines = format!("{}{lines}{content}", self.contact_line());
        self.text(method, method, &lines, body)
    }

    /// Whether this is a response to the last request, which has this method.
    pub(crate) fn is_answer(&self, response: &Response, method: &str) -> bool {
        response.cseq == format!("{} {method}", self.cseq)
    }

    /// Handles a response. Returns the ACK for each copy of a final response to an INVITE.
    pub(crate) fn take(&mut self, response: &Response) -> Option<String> {
        if response.status < 200 {
            return None;
        }
        let is_known = matches!(&self.last_ack, Some((cseq, _)) if *cseq == response.cseq);
        if self.is_answer(response, "INVITE") && !is_known {
            self.last_ack = Some((response.cseq.clone(), self.answered(response)));
        }
        let (cseq, ack) = self.last_ack.as_ref()?;
        (*cseq == response.cseq).then(|| ack.clone())
    }

    /// Handles the final response to an INVITE, and returns its ACK.
    fn answered(&mut self, response: &Response) -> String {
        if response.status >= 300 {
            // The ACK of a refusal belongs to the transaction (RFC 3261 §17.1.1.3).
            return self.ack("INVITE", &response.to);
        }
        self.to.clone_from(&response.to);
        if let Some(contact) = &response.contact {
            self.target.clone_from(contact);
        }
        self.ack("ACK", &response.to)
    }

    fn ack(&self, branch: &str, to: &str) -> String {
        let text = self.text("ACK", branch, "", "");
        text.replacen(&format!("To: {}", self.to), &format!("To: {to}"), 1)
    }

    /// Formats a request with the last CSeq number, and with the branch of the given method.
    fn text(&self, method: &str, branch: &str, lines: &str, body: &str) -> String {
        let Self {
            own,
            id,
            call_id,
            from,
            to,
            target,
            cseq,
            ..
        } = self;
        let length = body.len();
        format!(
            "{method} {target} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{cseq}{branch}{id:x};rport\r\n\
             Max-Forwards: 70\r\nFrom: {from}\r\nTo: {to}\r\nCall-ID: {call_id}\r\nCSeq: {cseq} {method}\r\n\
             {lines}Content-Length: {length}\r\n\r\n{body}"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_final_response_is_acknowledged() {
        let own = SocketAddr::from(([127, 0, 0, 1], 4000));
        let mut dialog = Dialog::new(own);
        dialog.call(
            "1".to_owned(),
            "ann",
            "+1900",
            SocketAddr::from(([127, 0, 0, 1], 5060)),
        );
        let invite = dialog.request("INVITE", "", "", "");
        assert!(invite.starts_with("INVITE sip:+1900@127.0.0.1:5060 SIP/2.0\r\n"));
        let mut response = Response {
            status: 200,
            body: String::new(),
            challenge: String::new(),
            cseq: "1 INVITE".to_owned(),
            to: "<sip:+1900@127.0.0.1:5060>;tag=n".to_owned(),
            contact: Some("sip:n@127.0.0.1".to_owned()),
        };
        let ack = dialog.take(&response).expect("an ACK");
        assert!(ack.starts_with("ACK sip:n@127.0.0.1 SIP/2.0\r\n"), "{ack}");
        assert!(
            ack.contains(";tag=n\r\n") && ack.contains("CSeq: 1 ACK"),
            "{ack}"
        );
        let bye = dialog.request("BYE", "", "", "");
        assert!(bye.contains("CSeq: 2 BYE"), "{bye}");
        assert_eq!(dialog.take(&response), Some(ack));
        response.cseq = "2 BYE".to_owned();
        assert_eq!(dialog.take(&response), None);
    }
}
