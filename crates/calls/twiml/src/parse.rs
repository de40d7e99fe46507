//! Reads a TwiML document.

use std::ops::RangeInclusive;
use std::time::Duration;

use roxmltree::{Document, Node, ParsingOptions};
use tandem_model::{
    ACCOUNTS_TRUNK, HttpMethod, PhoneNumber, SocketUrl, StreamFormat, StreamSides, StreamSpec,
    VoicePolicy, WebhookUrl,
};
use url::Url;

use crate::{Callee, Dial, Target, Verb};

/// The longest document, in octets. Twilio has the same limit.
pub const MAX_DOCUMENT_LEN: usize = 64 << 10;
/// The most opening tags of a document. The XML parser recurses into each, and runs on threads with small stacks.
const MAX_TAGS: usize = 200;
/// The lengths of a pause, in seconds. No call lasts longer than a day.
const PAUSES_S: RangeInclusive<u64> = 0..=86_400;
const DEFAULT_PAUSE: Duration = Duration::from_secs(1);
/// How long the callee of a `<Dial>` may ring, in seconds.
const DIAL_TIMEOUTS_S: RangeInclusive<u64> = 1..=600;
const DEFAULT_DIAL_TIMEOUT: Duration = Duration::from_secs(30);

/// Why a text is not TwiML. The message names the element and the remedy, and has no number or URL of the document.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{0}")]
pub struct InvalidTwiml(String);

/// Reads the verbs of a document. Relative URLs are resolved against `base`, from which the document has come.
///
/// # Errors
/// [`InvalidTwiml`] if the document is too large, is malformed or has a DTD, or if a supported verb is incomplete.
pub fn parse(text: &str, base: Option<&WebhookUrl>) -> Result<Vec<Verb>, InvalidTwiml> {
    let tags = text.matches('<').count() - text.matches("</").count();
    if text.len() > MAX_DOCUMENT_LEN || tags > MAX_TAGS {
        return Err(InvalidTwiml(format!(
            "the document is too large: write at most {MAX_DOCUMENT_LEN} bytes and {MAX_TAGS} elements"
        )));
    }
    // Without a DTD there are no entities, which could name files or grow without end.
    let options = ParsingOptions {
        allow_dtd: false,
        ..ParsingOptions::default()
    };
    // Templates often begin with a line break, which XML forbids before its declaration.
    let document = Document::parse_with_options(text.trim_start(), options)
        .map_err(|fault| InvalidTwiml(format!("the document is not plain XML: {fault}")))?;
    let root = Element {
        node: document.root_element(),
        base,
    };
    if root.name() != "Response" {
        return Err(root.fault("the root must be <Response>"));
    }
    root.children().map(Element::verb).collect()
}

/// Checks the TwiML of the attribute `tandem.voice.twiml`, if the policy has any.
///
/// # Errors
/// A text that names the attribute and the remedy.
pub fn check_inline(policy: &VoicePolicy) -> Result<(), String> {
    let Some(text) = &policy.twiml else {
        return Ok(());
    };
    match parse(text, None) {
        Ok(_) => Ok(()),
        Err(fault) => Err(format!("attribute tandem.voice.twiml: {fault}")),
    }
}

#[derive(Clone, Copy)]
struct Element<'a> {
    node: Node<'a, 'a>,
    base: Option<&'a WebhookUrl>,
}

/// The meaning of elements.
impl Element<'_> {
    fn verb(self) -> Result<Verb, InvalidTwiml> {
        let stream = self.child("Stream");
        Ok(match (self.name(), stream) {
            ("Connect", Some(stream)) => Verb::Connect {
                stream: stream.stream()?,
                action: self.action()?,
            },
            ("Start", Some(stream)) => Verb::Start(stream.side_stream()?),
            ("Dial", _) => self.dial()?.map_or(Verb::Unsupported, Verb::Dial),
            ("Pause", _) => Verb::Pause(self.seconds("length", PAUSES_S)?.unwrap_or(DEFAULT_PAUSE)),
            ("Reject", _) if self.attribute("reason") == Some("busy") => Verb::Reject(486),
            ("Reject", _) => Verb::Reject(603),
            ("Hangup", _) => Verb::Hangup,
            ("Redirect", _) => Verb::Redirect(self.target(self.text())?),
            _ => Verb::Unsupported,
        })
    }

    fn stream(self) -> Result<StreamSpec, InvalidTwiml> {
        let url = SocketUrl::try_new(self.attribute("url").unwrap_or_default())
            .map_err(|fault| self.fault(format!("the url {fault}")))?;
        let mut stream = StreamSpec::new(url);
        stream.name = self.attribute("name").unwrap_or_default().into();
        StreamSpec::check_name(&stream.name)
            .map_err(|remedy| self.fault(format!("the name is too long: {remedy}")))?;
        // `format` is not Twilio's. Without it, `sampleRate` is ignored.
        if let Some(format) = self.attribute("format") {
            let rate = self.attribute("sampleRate").unwrap_or_default();
            stream.format =
                StreamFormat::parse(format, rate).map_err(|remedy| self.fault(remedy))?;
        }
        let status_url = self.attribute("statusCallback").map(|url| self.url(url));
        stream.status_url = status_url.transpose()?;
        // `addedBy` is not Twilio's either. It preserves `added_by` when a script is written as TwiML for failover. An
        // application that sets it can only make its own stream end earlier.
        stream.added_by = self.attribute("addedBy").map(Into::into);
        for parameter in self.children().filter(|child| child.name() == "Parameter") {
            let name = parameter.node.attribute("name");
            let name = name.ok_or_else(|| parameter.fault("add the attribute name"))?;
            let value = parameter.node.attribute("value").unwrap_or_default();
            stream.parameters.insert(name.into(), value.into());
        }
        Ok(stream)
    }

    /// The stream of a `<Start>`. It only listens, unless it has our attribute `bidirectional`.
    fn side_stream(self) -> Result<StreamSpec, InvalidTwiml> {
        let sides = match self.attribute("track") {
            None | Some("inbound_track") => StreamSides::Inbound,
            Some("outbound_track") => StreamSides::Outbound,
            Some("both_tracks") => StreamSides::Both,
            Some(_) => {
                return Err(
                    self.fault("write the track inbound_track, outbound_track or both_tracks")
                );
            }
        };
        let mut stream = self.stream()?;
        if self.attribute("bidirectional") != Some("true") {
            stream.listen = Some(sides);
        }
        Ok(stream)
    }

    /// `None` for a callee that is not supported, such as a conference.
    fn dial(self) -> Result<Option<Dial>, InvalidTwiml> {
        let Some(callee) = self.children().next().unwrap_or(self).callee()? else {
            return Ok(None);
        };
        let timeout = self.seconds("timeout", DIAL_TIMEOUTS_S)?;
        Ok(Some(Dial {
            callee,
            caller_id: self.attribute("callerId").map(PhoneNumber::new),
            timeout: timeout.unwrap_or(DEFAULT_DIAL_TIMEOUT),
            action: self.action()?,
        }))
    }

    fn callee(self) -> Result<Option<Callee>, InvalidTwiml> {
        let text = self.child("Identity").unwrap_or(self).text();
        Ok(match self.name() {
            "Dial" | "Number" => {
                let number = PhoneNumber::new(text);
                if text.is_empty() || number.check().is_err() {
                    return Err(self.fault("write a phone number, with + and its country code"));
                }
                Some(Callee::Number(number))
            }
            "Client" if text.is_empty() => return Err(self.fault("write the user of an account")),
            "Client" => Some(Callee::Account(text.into())),
            "Sip" => account_of(text).map(|user| Callee::Account(user.into())),
            _ => None,
        })
    }

    fn action(self) -> Result<Option<Target>, InvalidTwiml> {
        let action = self.attribute("action").map(|url| self.target(url));
        action.transpose()
    }

    fn target(self, url: &str) -> Result<Target, InvalidTwiml> {
        let method = self.attribute("method").map(HttpMethod::parse).transpose();
        let method = method.map_err(|remedy| self.fault(format!("wrong method: {remedy}")))?;
        Ok(Target {
            url: self.url(url)?,
            method: method.unwrap_or_default(),
        })
    }
}

/// The syntax of elements.
impl<'a> Element<'a> {
    fn name(self) -> &'a str {
        self.node.tag_name().name()
    }

    fn text(self) -> &'a str {
        self.node.text().unwrap_or_default().trim()
    }

    /// `None` also for an empty value.
    fn attribute(self, name: &str) -> Option<&'a str> {
        let value = self.node.attribute(name)?.trim();
        Some(value).filter(|value| !value.is_empty())
    }

    fn children(self) -> impl Iterator<Item = Self> {
        let elements = self.node.children().filter(Node::is_element);
        elements.map(move |node| Self { node, ..self })
    }

    fn child(self, name: &str) -> Option<Self> {
        self.children().find(|child| child.name() == name)
    }

    fn seconds(
        self,
        name: &str,
        range: RangeInclusive<u64>,
    ) -> Result<Option<Duration>, InvalidTwiml> {
        let Some(text) = self.attribute(name) else {
            return Ok(None);
        };
        match text.parse() {
            Ok(seconds) if range.contains(&seconds) => Ok(Some(Duration::from_secs(seconds))),
            Ok(_) | Err(_) => Err(self.fault(format!(
                "{name} is {text:.20?}: write whole seconds from {} to {}",
                range.start(),
                range.end()
            ))),
        }
    }

    fn url(self, text: &str) -> Result<WebhookUrl, InvalidTwiml> {
        // An absolute URL keeps its spelling, because signatures cover that.
        WebhookUrl::try_new(text)
            .or_else(|fault| WebhookUrl::try_new(self.resolve(text).ok_or(fault)?.as_str()))
            .map_err(|fault| self.fault(format!("the URL {fault}")))
    }

    fn resolve(self, relative: &str) -> Option<Url> {
        Url::parse(self.base?.as_str()).ok()?.join(relative).ok()
    }

    fn fault(self, remedy: impl std::fmt::Display) -> InvalidTwiml {
        InvalidTwiml(format!("<{:.40}>: {remedy}", self.name()))
    }
}

/// The user of `sip:USER@accounts`.
fn account_of(uri: &str) -> Option<&str> {
    let (user, host) = uri.strip_prefix("sip:")?.split_once('@')?;
    Some(user).filter(|user| !user.is_empty() && host == ACCOUNTS_TRUNK)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::write;

    fn verbs(body: &str) -> Result<Vec<Verb>, InvalidTwiml> {
        let base = WebhookUrl::try_new("https://bot.test/calls/voice?a=1").expect("a URL");
        let text =
            format!("\n<?xml version=\"1.0\" encoding=\"UTF-8\"?><Response>{body}</Response>");
        parse(&text, Some(&base))
    }

    #[test]
    fn document_of_a_tutorial() {
        let verbs = verbs(
            r#"<Say>Hello</Say>
               <Connect action="next"><Stream url="wss://bot.test/ws?a=1&amp;b=2">
                 <Parameter name="team" value=" R&amp;D" /></Stream></Connect>
               <Dial timeout="5"> +1 555 0100 </Dial>"#,
        );
        let verbs = verbs.expect("valid");

        let [
            Verb::Unsupported,
            Verb::Connect { stream, action },
            Verb::Dial(dial),
        ] = &*verbs
        else {
            panic!("{verbs:?}");
        };
        assert_eq!(stream.url.as_str(), "wss://bot.test/ws?a=1&b=2");
        assert_eq!(&*stream.parameters["team"], " R&D");
        let action = action.as_ref().map(|action| action.url.as_str());
        assert_eq!(action, Some("https://bot.test/calls/next"));
        assert_eq!(dial.callee, Callee::Number(PhoneNumber::new("+15550100")));
        assert_eq!(dial.timeout, Duration::from_secs(5));
    }

    #[test]
    fn written_verbs_are_read_again() {
        let verbs = verbs(
            r#"<Start><Stream url="ws://a.test" track="both_tracks" statusCallback="/s"/></Start>
               <Start><Stream url="ws://a.test" bidirectional="true" name="&lt;b&gt;"/></Start>
               <Connect action="/a" method="GET">
                 <Stream url="ws://a.test" format="pcm" sampleRate="24000">
                   <Parameter name="q" value="&quot;a&#10;b&quot;"/></Stream></Connect>
               <Dial callerId="+4930" action="/d"><Number>+4940</Number></Dial>
               <Dial><Sip>sip:ann@accounts</Sip></Dial><Dial><Conference>a</Conference></Dial>
               <Pause/><Reject reason="busy"/><Reject/><Redirect>?b=1&amp;c=2</Redirect><Hangup/>"#,
        );
        let verbs = verbs.expect("valid");

        assert_eq!(verbs.len(), 11);
        assert_eq!(parse(&write(&verbs), None), Ok(verbs));
    }

    #[test]
    fn errors_name_element_and_remedy() {
        for (body, remedy) in [
            ("<Connect><Stream/></Connect>", "<Stream>: the url must"),
            ("<Pause length='-1'/>", "<Pause>: length is \"-1\""),
            ("<Dial/>", "<Dial>: write a phone number"),
            ("<Redirect>ftp://a.test</Redirect>", "http:// or https://"),
            ("<Hangup>", "not plain XML"),
            (&"<Pause/>".repeat(MAX_TAGS), "too large"),
        ] {
            let text = verbs(body).expect_err(remedy).to_string();
            assert!(text.contains(remedy), "{text}");
        }
    }

    #[test]
    fn entities_are_refused() {
        let text = r#"<!DOCTYPE Response [<!ENTITY a "b">]><Response><Say>&a;</Say></Response>"#;
        let fault = parse(text, None).expect_err("a DTD");
        assert!(fault.to_string().contains("DTD"), "{fault}");
    }
}
