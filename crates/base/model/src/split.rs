//! A *split* shares calls between rules or agents by weight, and is written as in `v1=9,v2=1`. `tandem-dispatch` chooses
//! the side of a call.

use std::fmt;

use crate::Region;

/// The shares of a split, in their written order. The default has none.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Split(Vec<Share>);

/// One part of a split: `NAME=WEIGHT`, or `NAME=WEIGHT@REGION`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Share {
    /// The name of an agent, or the name or id of a rule.
    pub name: Box<str>,
    /// The share gets this many callers of the sum of all weights.
    pub weight: u16,
    /// Limits the share to the gateways of this region, where it replaces an unlimited share with the same name.
    pub region: Option<Region>,
}

/// Why a text is not a split. The text tells the user what to write.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidSplit {
    /// A part lacks its name or its weight, or has a malformed weight or region.
    #[error(
        "write names with weights up to 65535, such as old=9,new=1, or old=9,new=1@eu for one region"
    )]
    Malformed,
    /// There are more than [`Split::MAX_SHARES`].
    #[error("write at most {} shares", Split::MAX_SHARES)]
    TooLong,
    /// The calls outside the named regions would have no side.
    #[error("give at least one share without a region a weight above 0")]
    NoWeight,
    /// The calls in this region would have no side.
    #[error("give at least one share in the region {0} a weight above 0")]
    NoWeightIn(Region),
    /// A target has this rule twice for the same calls.
    #[error("write {0:?} only once, or once for each region")]
    Repeated(Box<str>),
}

impl Split {
    /// Each share costs a call one hash.
    pub const MAX_SHARES: usize = 32;

    /// Reads shares that are separated by commas.
    ///
    /// # Errors
    /// [`InvalidSplit`].
    pub fn parse(text: &str) -> Result<Self, InvalidSplit> {
        let shares: Option<_> = text
            .split(',')
            .take(Self::MAX_SHARES + 1)
            .map(Share::parse)
            .collect();
        let split = Self(shares.ok_or(InvalidSplit::Malformed)?);
        if split.0.len() > Self::MAX_SHARES {
            return Err(InvalidSplit::TooLong);
        }
        if split.sum_in(None) == 0 {
            return Err(InvalidSplit::NoWeight);
        }
        let empty = split
            .regions()
            .into_iter()
            .find(|region| split.sum_in(Some(region)) == 0);
        empty.map_or(Ok(split), |region| Err(InvalidSplit::NoWeightIn(region)))
    }

    /// Reads the text after `rule:`. Unlike an agent, whose stored splits must stay valid, a rule cannot be repeated.
    ///
    /// # Errors
    /// [`InvalidSplit`], also for the name of a single rule.
    pub fn from_target(text: &str) -> Result<Self, InvalidSplit> {
        let split = Self::parse(text)?;
        for (index, share) in split.0.iter().enumerate() {
            let is_same = |other: &Share| other.name == share.name && other.region == share.region;
            if split.0[..index].iter().any(is_same) {
                return Err(InvalidSplit::Repeated(share.name.clone()));
            }
        }
        Ok(split)
    }

    /// All shares, of any region and weight.
    #[must_use]
    pub fn shares(&self) -> &[Share] {
        &self.0
    }

    /// The names of the shares, each once.
    #[must_use]
    pub fn names(&self) -> Vec<&str> {
        distinct(self.0.iter().map(|share| &*share.name))
    }

    /// The regions to which shares are limited, each once.
    #[must_use]
    pub fn regions(&self) -> Vec<Region> {
        distinct(self.0.iter().filter_map(|share| share.region.clone()))
    }

    /// The names and weights that apply at a gateway in this region. In a parsed split, one weight is above 0.
    #[must_use]
    pub fn weights_in(&self, region: Option<&Region>) -> Vec<(&str, u32)> {
        let is_local = |share: &Share| share.region.as_ref() == region;
        let is_replaced = |share: &Share| {
            self.0
                .iter()
                .any(|other| other.name == share.name && is_local(other))
        };
        self.0
            .iter()
            .filter(|share| is_local(share) || (share.region.is_none() && !is_replaced(share)))
            .map(|share| (&*share.name, share.weight.into()))
            .collect()
    }

    /// The callers that a name gets, in a few words, such as `100% of callers, 90% in eu`.
    #[must_use]
    pub fn describe_share(&self, name: &str) -> String {
        let general = self.basis_points(name, None);
        let mut parts: Vec<_> = self
            .regions()
            .iter()
            .map(|region| {
                (
                    self.basis_points(name, Some(region)),
                    format!(" in {region}"),
                )
            })
            .filter(|(points, _)| *points != general)
            .collect();
        if general > 0 || parts.is_empty() {
            parts.insert(0, (general, String::new()));
        }
        let texts = parts.iter().enumerate().map(|(index, (points, place))| {
            let unit = if index == 0 { " of callers" } else { "" };
            format!("{}%{unit}{place}", f64::from(*points) / 100.0)
        });
        Vec::from_iter(texts).join(", ")
    }

    /// The split with `new` in place of the name `old`.
    #[must_use]
    pub fn renamed(mut self, old: &str, new: &str) -> Self {
        for share in self.0.iter_mut().filter(|share| &*share.name == old) {
            share.name = new.into();
        }
        self
    }

    fn sum_in(&self, region: Option<&Region>) -> u32 {
        self.weights_in(region)
            .iter()
            .map(|(_, weight)| weight)
            .sum()
    }

    /// The part of a region's callers that a name gets, in hundredths of a percent.
    fn basis_points(&self, name: &str, region: Option<&Region>) -> u32 {
        let own: u32 = self
            .weights_in(region)
            .iter()
            .filter_map(|(other, weight)| (*other == name).then_some(weight))
            .sum();
        (f64::from(own) * 10_000.0 / f64::from(self.sum_in(region))).round() as u32
    }
}

impl Share {
    /// The region follows the weight, so that a name may contain `=` and `@`.
    fn parse(text: &str) -> Option<Self> {
        let (name, rest) = text.rsplit_once('=')?;
        let name = Some(name.trim()).filter(|name| !name.is_empty())?;
        let (weight, region) = match rest.split_once('@') {
            Some((weight, region)) => (weight, Some(Region::try_new(region.trim()).ok()?)),
            None => (rest, None),
        };
        Some(Self {
            name: name.into(),
            weight: weight.trim().parse().ok()?,
            region,
        })
    }
}

/// The form that [`Split::parse`] reads.
impl fmt::Display for Split {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, share) in self.0.iter().enumerate() {
            let separator = if index == 0 { "" } else { "," };
            write!(formatter, "{separator}{}={}", share.name, share.weight)?;
            if let Some(region) = &share.region {
                write!(formatter, "@{region}")?;
            }
        }
        Ok(())
    }
}

fn distinct<T: PartialEq>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut found = Vec::new();
    for item in items {
        if !found.contains(&item) {
            found.push(item);
        }
    }
    found
}
