use crate::cursor::HeaderError;
use crate::{HeaderName, Malformed, MalformedKind, Message, NameAddr, Uri};

/// Fields that identify a message. If one were repeated, parsers could disagree about the value (RFC 3261 §7.3.1).
const SINGLE: [HeaderName; 4] = [
    HeaderName::From,
    HeaderName::To,
    HeaderName::CallId,
    HeaderName::CSeq,
];

impl Message {
    /// Checks the fields that every receiver relies on (RFC 3261 §8.1.1). Fields that frame, identify or route the
    /// message must be valid and must not be repeated, and CSeq must match the method. [`Self::repair`] reports other
    /// faults.
    ///
    /// # Errors
    /// [`Malformed`]: answer a request with its status, ignore a response.
    pub fn validate(&self) -> Result<(), Malformed> {
        self.check()
            .map_err(|error| self.clone().refused(MalformedKind::HeaderField, error.0))
    }

    fn check(&self) -> Result<(), HeaderError> {
        if SINGLE.iter().any(|name| self.is_repeated(*name)) {
            return Err(HeaderError(
                "A header field that is allowed once is repeated",
            ));
        }
        self.top_via()?;
        for address in [self.from()?, self.to()?] {
            check_tag(&address)?;
        }
        check_name(self.call_id()?)?;
        let cseq = self.cseq()?;
        if !self.is_request() {
            return Ok(());
        }
        if cseq.method.as_bytes() != self.method().as_bytes() {
            return Err(HeaderError("CSeq has another method than the request"));
        }
        Uri::parse(self.request_uri())?;
        // Record-Route becomes the route set of the dialog. If a malformed value were skipped, requests would bypass
        // that proxy.
        for route in self.list(HeaderName::RecordRoute) {
            NameAddr::parse(route)?;
        }
        Ok(())
    }

    /// The first syntax error that was tolerated, as a text for the log.
    #[must_use]
    pub fn repair(&self) -> Option<&'static str> {
        let is_repaired = |value: Result<NameAddr<'_>, HeaderError>| {
            !value.is_ok_and(|value| !value.is_repaired())
        };
        let contacts = || self.list(HeaderName::Contact).enumerate();
        let parsed = |index, value| match &self.headers.contact {
            Some(first) if index == 0 => self.address(first),
            Some(_) | None => NameAddr::parse(value),
        };
        // `*` is no address, but is valid in a REGISTER that removes all bindings (RFC 3261 §10.2.2).
        let is_broken_contact =
            |(index, value)| value != b"*".as_slice() && is_repaired(parsed(index, value));
        let has_headers = |uri: &[u8]| {
            uri.contains(&b'?') && Uri::parse(uri).is_ok_and(|uri| !uri.headers().is_empty())
        };
        let date = self.header(HeaderName::Date);
        if self.repaired.is_some() {
            self.repaired
        } else if self.is_repeated(HeaderName::MaxForwards) {
            Some("Max-Forwards is repeated")
        } else if self.max_forwards().is_some_and(|hops| hops.is_err()) {
            Some("Max-Forwards is not 0 to 255")
        } else if self.is_repeated(HeaderName::ContentType) {
            Some("Content-Type is repeated")
        } else if is_repaired(self.from()) {
            Some("From is malformed")
        } else if is_repaired(self.to()) {
            Some("To is malformed")
        } else if contacts().any(is_broken_contact) {
            Some("Contact is malformed")
        } else if has_headers(self.request_uri()) {
            Some("the Request-URI has header fields")
        } else if date.is_some_and(|date| !date.ends_with(b"GMT")) {
            Some("Date is not in GMT")
        } else {
            None
        }
    }

    fn is_repeated(&self, name: HeaderName) -> bool {
        self.headers.is_repeated(name)
    }
}

/// The tag identifies the dialog: there must be at most one, and it must be possible to send it back unchanged.
fn check_tag(address: &NameAddr<'_>) -> Result<(), HeaderError> {
    if address.parts.tags > 1 {
        return Err(HeaderError("From or To has two tags"));
    }
    if address.parts.tags == 1 && address.tag().is_none() {
        return Err(HeaderError("the tag of From or To has no value"));
    }
    check_name(address.tag().unwrap_or_default())
}

/// Call-ID and tags are sent back unchanged, even if they are not valid UTF-8. White space and control characters would
/// not survive that.
fn check_name(name: &[u8]) -> Result<(), HeaderError> {
    let is_kept = |octet: u8| (octet > b' ') & (octet != 0x7f);
    // Without an early exit, so that the compiler vectorises it.
    if name.iter().fold(true, |all, octet| all & is_kept(*octet)) {
        Ok(())
    } else {
        Err(HeaderError(
            "Call-ID or a tag has white space or control characters",
        ))
    }
}

#[cfg(test)]
mod tests {
    use crate::{Limits, Malformed, Message};

    const START: &str = "INVITE sip:b@h SIP/2.0";
    const FIELDS: [&str; 6] = [
        "Via: SIP/2.0/UDP h;branch=z9hG4bK1",
        "From: <sip:a@h>;tag=1",
        "To: <sip:b@h>",
        "Call-ID: 1",
        "CSeq: 1 INVITE",
        "Max-Forwards: 70",
    ];

    fn read(text: &str) -> Result<Message, Malformed> {
        let message = Message::parse(text.to_owned().into(), &Limits::default())?;
        message.validate().map(|()| message)
    }

    /// An INVITE with these lines, which replace default lines of the same field.
    fn invite(start: &str, lines: &[&str]) -> String {
        let name = |line: &str| line.split(':').next().unwrap_or_default().to_owned();
        let own = FIELDS
            .iter()
            .filter(|own| !lines.iter().any(|line| name(line) == name(own)));
        let all: Vec<&str> = [start]
            .into_iter()
            .chain(own.copied())
            .chain(lines.iter().copied())
            .collect();
        format!("{}\r\n\r\n", all.join("\r\n"))
    }

    #[test]
    fn tolerated_errors_are_named() {
        for (start, lines, named) in [
            (START, &[][..], None),
            (
                START,
                &["Max-Forwards: 70", "Max-Forwards: 69"],
                Some("Max-Forwards"),
            ),
            (START, &["Max-Forwards: many"], Some("Max-Forwards")),
            (
                START,
                &["Date: Fri, 18 Dec 2026 01:00:00 +0100"],
                Some("Date"),
            ),
            (START, &["Date: yesterday", "Date: today"], Some("Date")),
            (START, &["From: Sales (EU) <sip:a@h>;tag=1"], Some("From")),
            (START, &["To: \"\"unknown\"\" <sip:b@h>"], Some("To")),
            (START, &["Contact: <sip:a@h>;"], Some("Contact")),
            (START, &["Contact: nobody"], Some("Contact")),
            (START, &["Contact: *"], None),
            (START, &["Route: ?"], None),
            (
                START,
                &["Content-Type: a/b", "Content-Type: c/d"],
                Some("Content-Type"),
            ),
            (START, &["no field"], Some("line")),
            (START, &["X Y: z"], Some("line")),
            (
                "INVITE sip:b@h?Replaces=x SIP/2.0",
                &[],
                Some("Request-URI"),
            ),
            ("INVITE  sip:b@h  SIP/2.0 ", &[], Some("request line")),
            ("INVITE <sip:b@h> SIP/2.0", &[], Some("request line")),
        ] {
            let text = invite(start, lines);
            let message = read(&text).expect(&text);
            let repair = message.repair();
            assert_eq!(repair.is_some(), named.is_some(), "{text}");
            assert!(
                repair
                    .unwrap_or_default()
                    .contains(named.unwrap_or_default()),
                "{text}"
            );
            assert!(message.request_uri().starts_with(b"sip:b@h"), "{text}");
        }
    }

    #[test]
    fn errors_in_essential_fields() {
        for lines in [
            &["CSeq: 1 INVITE", "CSeq: 1 INVITE"][..],
            &["CSeq: 1 BYE"],
            &["From: <sip:a@h>;tag=1", "From: <sip:a@h>;tag=1"],
            &["From: <sip:a@h>;tag=1;tag=2"],
            &["From: <sip:a@h>;tag=\"1 2\""],
            &["From: sip:c@h <sip:a@h>;tag=1"],
            &["To: \"B <sip:b@h>"],
            &["Call-ID: 1 2"],
            &["Via: SIP/2.0/UDP h;;branch=z9hG4bK1"],
            &["Record-Route: ?"],
            &["Content-Length: 0", "Content-Length: 0"],
            &["Content-Length 5"],
            &["\u{1}Content-Length: 5"],
            &["Content-Length\u{1}x: 5"],
            &["Subject: a\nVia: b"],
            &["Subject: a\nb"],
            &["Subject: a\0b"],
            &["Subject: \"a\0b\""],
            &["Subject: a\\\0b"],
            &["Subject: a\rb"],
        ] {
            let text = invite(START, lines);
            let error = read(&text).expect_err(&text);
            assert_eq!(error.kind.status(), Some(400), "{text}");
            assert!(error.message.is_some(), "it can be answered: {text}");
        }
        read(&invite(START, &["Subject: \"a\\\0b\""])).expect("an escaped NUL is in the grammar");
    }

    #[test]
    fn missing_empty_line_tolerated() {
        let whole = invite(START, &["Content-Length: 0"]);
        let unended = whole.strip_suffix("\r\n").expect("an empty line");
        for text in [unended, unended.trim_end()] {
            let message = read(text).expect(text);
            assert!(
                message
                    .repair()
                    .is_some_and(|repair| repair.contains("empty line")),
                "{text}"
            );
        }
        let longer = unended.replace("Content-Length: 0", "Content-Length: 12");
        let cut = invite(START, &["Subject: cut"]);
        for text in [&longer, cut.trim_end()] {
            assert!(read(text).is_err(), "{text}");
        }
        read(&whole.replace("\r\n", "\n")).expect("all lines end in LF");
    }
}
