//! The syntax of elements, and the list of those parts that nothing has read.

use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::{BTreeMap, HashSet};
use std::fmt::Display;
use std::ops::RangeInclusive;
use std::str::FromStr;
use std::time::Duration;

use roxmltree::{Node, NodeId};
use tandem_model::{CallbackUrl, HttpMethod, InvalidUrl, SocketUrl};
use url::Url;

use super::{InvalidTwiml, Skipped, count_line_breaks};
use crate::url_table::ExpandedUrls;
use crate::{StatusCallback, Target};

/// The most skipped parts that are listed for a document.
const MAX_SKIPPED: usize = 8;
/// The longest name of a skipped part, in letters.
const MAX_NAME_LEN: usize = 32;
/// The most keys and pauses that a verb sends: about a minute.
const MAX_KEYS: usize = 128;

/// The state of reading one document.
#[derive(Default)]
pub(super) struct Reader<'a> {
    base: Option<&'a CallbackUrl>,
    is_saved: bool,
    /// The lines before the text that the XML parser has got.
    pub(super) blank_lines: u32,
    /// The attributes that have been used, and with `None` the elements.
    used: RefCell<HashSet<(NodeId, Option<Cow<'static, str>>)>>,
    /// The attributes whose verbs cannot do their work.
    essential: RefCell<HashSet<(NodeId, &'static str)>>,
    /// Empty except in abbreviated saved verbs.
    urls: RefCell<ExpandedUrls>,
}

/// An element of a document. Reading an attribute marks it as used, unless its value is wrong.
#[derive(Clone, Copy)]
pub(super) struct Element<'a> {
    node: Node<'a, 'a>,
    reader: &'a Reader<'a>,
}

/// A child of an element that mixes text and elements.
pub(super) enum Content<'a> {
    Text(&'a str),
    Element(Element<'a>),
}

impl<'a> Reader<'a> {
    pub(super) fn new(base: Option<&'a CallbackUrl>, blank_lines: u32) -> Self {
        Self {
            base,
            blank_lines,
            ..Self::default()
        }
    }

    pub(super) fn of_saved() -> Self {
        Self {
            is_saved: true,
            ..Self::default()
        }
    }
}

/// Structure.
impl<'a> Element<'a> {
    pub(super) fn root(xml: &'a roxmltree::Document<'a>, reader: &'a Reader<'a>) -> Self {
        let node = xml.root_element();
        Self { node, reader }
    }

    pub(super) fn name(self) -> &'a str {
        self.node.tag_name().name()
    }

    pub(super) fn text(self) -> &'a str {
        self.node.text().unwrap_or_default().trim()
    }

    /// Whether a gateway has written the document.
    pub(super) fn is_saved(self) -> bool {
        self.reader.is_saved
    }

    /// Marks the element as one that has an effect.
    pub(super) fn accept(self) {
        self.reader.used.borrow_mut().insert((self.node.id(), None));
    }

    pub(super) fn children(self) -> impl Iterator<Item = Self> {
        let elements = self.node.children().filter(Node::is_element);
        elements.map(move |node| Self { node, ..self })
    }

    /// Finds and accepts the first child with this name.
    pub(super) fn child(self, name: &str) -> Option<Self> {
        self.children()
            .find(|child| child.name() == name)
            .inspect(|child| child.accept())
    }

    /// The texts and the child elements, in their order.
    pub(super) fn content(self) -> impl Iterator<Item = Content<'a>> {
        self.node.children().filter_map(move |node| {
            if node.is_element() {
                return Some(Content::Element(Self { node, ..self }));
            }
            node.text().filter(|_| node.is_text()).map(Content::Text)
        })
    }

    /// The parts below this element that have not been used.
    pub(super) fn skipped(self) -> Vec<Skipped> {
        let mut all = Vec::new();
        self.add_skipped(&mut all);
        // Those that decide whether a document is refused must not fall off the list.
        all.sort_by_key(|part| !part.is_essential);
        all.truncate(MAX_SKIPPED);
        all
    }

    fn add_skipped(self, all: &mut Vec<Skipped>) {
        for child in self.children() {
            let is_accepted = self.reader.used.borrow().contains(&(child.node.id(), None));
            let parts = if is_accepted {
                child.unused_attributes()
            } else {
                // The words inside unsupported SSML are still spoken.
                let is_ssml = self.node.ancestors().any(|node| node.has_tag_name("Say"));
                vec![child.as_skipped(None, !is_ssml)]
            };
            for part in parts {
                // The list stays short, because it is searched for each of thousands of parts.
                let mut alike = all
                    .iter()
                    .filter(|earlier| earlier.is_essential == part.is_essential);
                if alike.clone().count() < MAX_SKIPPED
                    && !alike.any(|earlier| part.repeats(earlier))
                {
                    let line = Some(child.line());
                    all.push(Skipped { line, ..part });
                }
            }
            if is_accepted {
                child.add_skipped(all);
            }
        }
    }

    fn unused_attributes(self) -> Vec<Skipped> {
        let id = self.node.id();
        let used = self.reader.used.borrow();
        let essential = self.reader.essential.borrow();
        let used: &HashSet<(NodeId, Option<Cow<'_, str>>)> = &used;
        let essential: &HashSet<(NodeId, &str)> = &essential;
        self.node
            .attributes()
            .map(|attribute| attribute.name())
            .filter(|name| !used.contains(&(id, Some(Cow::Borrowed(*name)))))
            .map(|name| self.as_skipped(Some(name), essential.contains(&(id, name))))
            .collect()
    }

    fn as_skipped(self, attribute: Option<&str>, is_essential: bool) -> Skipped {
        let letters = |name: &str| {
            let letters = name
                .chars()
                .filter(|letter| letter.is_ascii_alphabetic() || *letter == '-');
            letters.take(MAX_NAME_LEN).collect()
        };
        Skipped {
            element: letters(self.name()),
            attribute: attribute.map(letters),
            is_essential,
            line: None,
        }
    }

    pub(super) fn fault(self, remedy: impl Display) -> InvalidTwiml {
        InvalidTwiml::new(remedy, Some(self.line()), Some(self.name()))
    }

    fn line(self) -> u32 {
        let before = &self.node.document().input_text()[..self.node.range().start];
        self.reader.blank_lines + count_line_breaks(before) + 1
    }
}

/// Attributes.
impl<'a> Element<'a> {
    /// The value as it is written, which may be empty.
    pub(super) fn raw(self, name: &'static str) -> Option<&'a str> {
        let value = self.node.attribute(name)?;
        self.mark(name);
        Some(value)
    }

    /// `None` also for an empty value.
    pub(super) fn attribute(self, name: &'static str) -> Option<&'a str> {
        Some(self.raw(name)?.trim()).filter(|value| !value.is_empty())
    }

    /// `None` also if `parse` refuses the value. The attribute then counts as skipped.
    pub(super) fn value<T>(
        self,
        name: &'static str,
        parse: impl FnOnce(&'a str) -> Option<T>,
    ) -> Option<T> {
        let text = self.node.attribute(name)?.trim();
        let value = parse(text);
        if value.is_some() || text.is_empty() {
            self.mark(name);
        }
        value
    }

    /// Passes each name and value to `accepts`. An attribute that it refuses counts as skipped.
    pub(super) fn offer_attributes(self, mut accepts: impl FnMut(&str, &str) -> bool) {
        for attribute in self.node.attributes() {
            if accepts(attribute.name(), attribute.value()) {
                self.mark(attribute.name().to_owned());
            }
        }
    }

    /// Accepts attributes that need no action here. `docs/reference/twilio.md` lists them.
    pub(super) fn allow(self, names: &[&'static str]) {
        for &name in names {
            self.mark(name);
        }
    }

    /// Notes that the verb cannot do its work, because this attribute is skipped.
    pub(super) fn depends_on(self, name: &'static str) {
        let mut essential = self.reader.essential.borrow_mut();
        essential.insert((self.node.id(), name));
    }

    fn mark(self, name: impl Into<Cow<'static, str>>) {
        let mut used = self.reader.used.borrow_mut();
        used.insert((self.node.id(), Some(name.into())));
    }

    /// Templates in Python write `True`.
    pub(super) fn flag(self, name: &'static str) -> Option<bool> {
        self.value(name, |text| text.to_ascii_lowercase().parse().ok())
    }

    pub(super) fn number<T: FromStr + PartialOrd>(
        self,
        name: &'static str,
        range: RangeInclusive<T>,
    ) -> Option<T> {
        self.value(name, |text| {
            text.parse().ok().filter(|number| range.contains(number))
        })
    }

    pub(super) fn seconds(
        self,
        name: &'static str,
        range: RangeInclusive<u64>,
    ) -> Option<Duration> {
        self.number(name, range).map(Duration::from_secs)
    }

    /// Keys to send, with `w` for half a second. Twilio's `W` is a whole one.
    pub(super) fn keys(self, name: &'static str) -> Result<Box<str>, InvalidTwiml> {
        let text = self.attribute(name).unwrap_or_default();
        let keys = text.replace('W', "ww").replace(' ', "");
        if keys.len() > MAX_KEYS || !keys.chars().all(|key| "0123456789*#ABCDw".contains(key)) {
            return Err(self.fault(format!(
                "{name} is wrong: write at most {MAX_KEYS} of 0 to 9, A to D, *, #, w and W"
            )));
        }
        Ok(keys.into())
    }

    /// The names and values of the children `<Parameter>`.
    pub(super) fn parameters(self) -> Result<BTreeMap<Box<str>, Box<str>>, InvalidTwiml> {
        let mut parameters = BTreeMap::new();
        for parameter in self.children().filter(|child| child.name() == "Parameter") {
            parameter.accept();
            let name = parameter
                .raw("name")
                .ok_or_else(|| parameter.fault("add the attribute name"))?;
            let value = parameter.raw("value").unwrap_or_default();
            parameters.insert(name.into(), value.into());
        }
        Ok(parameters)
    }

    /// The keys that end a verb; empty for none.
    pub(super) fn finish_keys(self, default: &str) -> Box<str> {
        let is_key = |key| "0123456789*#".contains(key);
        let keys = self.value("finishOnKey", |keys| {
            keys.chars().all(is_key).then_some(keys)
        });
        keys.unwrap_or(default).into()
    }
}

/// URLs.
impl Element<'_> {
    pub(super) fn action(self) -> Result<Option<Target>, InvalidTwiml> {
        self.optional_target("action", "method")
    }

    /// The action, or else the URL of the document if it has one.
    pub(super) fn action_or_document(self) -> Result<Option<Target>, InvalidTwiml> {
        match self.action()? {
            None if self.reader.base.is_some() => self.target("", "method").map(Some),
            action => Ok(action),
        }
    }

    /// Takes the names of the attributes with the URL and its method.
    pub(super) fn optional_target(
        self,
        url: &'static str,
        method: &'static str,
    ) -> Result<Option<Target>, InvalidTwiml> {
        let Some(url) = self.attribute(url) else {
            self.allow(&[method]);
            return Ok(None);
        };
        self.target(url, method).map(Some)
    }

    /// `method` names the attribute with the method.
    pub(super) fn target(self, url: &str, method: &'static str) -> Result<Target, InvalidTwiml> {
        let method = self.value(method, |text| HttpMethod::parse(text).ok());
        Ok(Target {
            url: self.url(url)?,
            method: method.unwrap_or_default(),
        })
    }

    /// Takes the names of the attributes with the URL, its method and its events. An unknown event makes the last one
    /// count as skipped, and the known ones still apply.
    pub(super) fn status_callback<Event: Clone>(
        self,
        [url, method, events]: [&'static str; 3],
        parse: fn(&str) -> Option<Event>,
        default: &[Event],
    ) -> Result<Option<StatusCallback<Event>>, InvalidTwiml> {
        let text = self.node.attribute(events).unwrap_or_default();
        let mut names = text.split([' ', ',']).filter(|name| !name.is_empty());
        let mut chosen = Vec::from_iter(names.clone().filter_map(parse));
        if names.all(|name| parse(name).is_some()) {
            self.mark(events);
        }
        if chosen.is_empty() {
            chosen = default.to_vec();
        }
        let target = self.optional_target(url, method)?;
        Ok(target.map(|target| StatusCallback {
            target,
            events: chosen,
        }))
    }

    /// The attribute `url` of a WebSocket.
    pub(super) fn socket_url(self) -> Result<SocketUrl, InvalidTwiml> {
        SocketUrl::try_new(self.attribute("url").unwrap_or_default())
            .map_err(|fault| self.fault(format!("the url {fault}")))
    }

    /// Reads the attributes as the table of the URLs that the children refer to.
    pub(super) fn read_url_table(self) -> Result<(), InvalidTwiml> {
        let entries = self.node.attributes().map(|attribute| attribute.value());
        let urls =
            ExpandedUrls::from_entries(entries).ok_or_else(|| self.fault("a URL is damaged"))?;
        self.reader.urls.replace(urls);
        Ok(())
    }

    pub(super) fn url(self, text: &str) -> Result<CallbackUrl, InvalidTwiml> {
        if let Some(url) = self.reader.urls.borrow().get(text) {
            return Ok(url.clone());
        }
        let url = match self.reader.base {
            Some(base) => resolve(base, text),
            None => CallbackUrl::try_new(text),
        };
        url.map_err(|fault| self.fault(format!("the URL {fault}")))
    }
}

/// Reads a URL that may be relative to `base`. It then has the user and the password of that.
///
/// # Errors
/// [`InvalidUrl`].
pub fn resolve(base: &CallbackUrl, text: &str) -> Result<CallbackUrl, InvalidUrl> {
    // An absolute URL keeps its spelling, because signatures cover that.
    CallbackUrl::try_new(text).or_else(|fault| {
        let joined = Url::parse(&base.to_string()).and_then(|base| base.join(text));
        CallbackUrl::try_new(joined.map_err(|_| fault)?.as_str())
    })
}
