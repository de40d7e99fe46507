//! Abbreviates the URLs of saved verbs.
//!
//! Each relative URL of a document repeats most of the document's own URL, so 200 short verbs could fill 800 kB. An abbreviated URL
//! is written as `#3`, the index of an entry in a table. The entry `2 4032 next` stands for the first 4,032 bytes of entry 2, and
//! then `next` (front coding).

use std::collections::BTreeMap;
use std::ops::Bound::{Included, Unbounded};

use tandem_model::CallbackUrl;

/// The most bytes that the URLs of one script repeat of each other before they are abbreviated. Usual documents stay far below this.
const MAX_REPEATED_LEN: usize = 16 << 10;
/// URLs are compared in blocks of this many bytes, which is much faster than byte by byte.
const BLOCK_LEN: usize = 64;

/// Chooses the text for each URL of a document that is being written.
pub(crate) enum UrlTable {
    /// Never abbreviates.
    Off,
    /// Writes whole URLs, until they repeat too much.
    Counting { earlier: Index, repeated_len: usize },
    Abbreviating {
        earlier: Index,
        entries: Vec<String>,
    },
}

/// URLs, each with its number in the order of their arrival.
#[derive(Default)]
pub(crate) struct Index(BTreeMap<String, usize>);

/// The beginning of an earlier URL.
#[derive(Default)]
struct Prefix {
    entry: usize,
    len: usize,
}

/// The URLs of a table that has been read.
#[derive(Default)]
pub(crate) struct ExpandedUrls(Vec<CallbackUrl>);

impl UrlTable {
    pub(crate) fn new() -> Self {
        Self::Counting {
            earlier: Index::default(),
            repeated_len: 0,
        }
    }

    /// The whole URL, or its abbreviation.
    pub(crate) fn text(&mut self, url: &CallbackUrl) -> String {
        let whole = url.to_string();
        match self {
            Self::Off => whole,
            Self::Counting {
                earlier,
                repeated_len,
            } => {
                *repeated_len += earlier.longest_prefix(&whole).len;
                if *repeated_len <= MAX_REPEATED_LEN {
                    earlier.insert(whole.clone());
                    return whole;
                }
                *self = Self::Abbreviating {
                    earlier: Index::default(),
                    entries: Vec::new(),
                };
                self.text(url)
            }
            Self::Abbreviating { earlier, entries } => {
                if !earlier.0.contains_key(&whole) {
                    let Prefix { entry, len } = earlier.longest_prefix(&whole);
                    entries.push(format!("{entry} {len} {}", &whole[len..]));
                }
                format!("#{}", earlier.insert(whole))
            }
        }
    }

    /// Empty until a URL has been abbreviated.
    pub(crate) fn entries(&self) -> &[String] {
        match self {
            Self::Off | Self::Counting { .. } => &[],
            Self::Abbreviating { entries, .. } => entries,
        }
    }
}

impl Index {
    /// Returns the number of the URL.
    fn insert(&mut self, url: String) -> usize {
        let next = self.0.len();
        *self.0.entry(url).or_insert(next)
    }

    /// In sorted order, the longest common prefix is that with a neighbour.
    fn longest_prefix(&self, url: &str) -> Prefix {
        let before = self
            .0
            .range::<str, _>((Unbounded, Included(url)))
            .next_back();
        let after = self.0.range::<str, _>((Included(url), Unbounded)).next();
        before
            .into_iter()
            .chain(after)
            .map(|(other, &entry)| Prefix {
                entry,
                len: common_len(url, other),
            })
            .max_by_key(|prefix| prefix.len)
            .unwrap_or_default()
    }
}

impl ExpandedUrls {
    /// Reads [`UrlTable::entries`]. `None` if one is malformed.
    pub(crate) fn from_entries<'a>(entries: impl Iterator<Item = &'a str>) -> Option<Self> {
        let mut texts: Vec<String> = Vec::new();
        let mut urls = Vec::new();
        for entry in entries {
            let (earlier, rest) = entry.split_once(' ')?;
            let (len, suffix) = rest.split_once(' ')?;
            let earlier = texts
                .get(earlier.parse::<usize>().ok()?)
                .map_or("", String::as_str);
            let text = [earlier.get(..len.parse::<usize>().ok()?)?, suffix].concat();
            urls.push(CallbackUrl::try_new(&text).ok()?);
            texts.push(text);
        }
        Some(Self(urls))
    }

    /// `None` for a text that is no abbreviation.
    pub(crate) fn get(&self, text: &str) -> Option<&CallbackUrl> {
        self.0.get(text.strip_prefix('#')?.parse::<usize>().ok()?)
    }
}

fn common_len(url: &str, other: &str) -> usize {
    let len = url
        .as_bytes()
        .chunks(BLOCK_LEN)
        .zip(other.as_bytes().chunks(BLOCK_LEN))
        .take_while(|(own, other)| own == other)
        .map(|(block, _)| block.len())
        .sum();
    url.floor_char_boundary(len)
}
