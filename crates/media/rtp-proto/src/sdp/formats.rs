use smallvec::SmallVec;

use super::description::{Attribute, Media, split};
use crate::{COMFORT_NOISE, Codec};

/// The number of RTP payload types, which have seven bits (RFC 3550 §5.1).
pub(super) const PAYLOAD_TYPES: usize = 128;
/// The first dynamic payload type (RFC 3551 §3).
const FIRST_DYNAMIC: u8 = 96;
/// The clock of telephone events for G.711, which peers with Opus usually offer as well.
const USUAL_CLOCK: u32 = 8_000;
/// The payload type that most peers use for telephone events.
const USUAL_EVENTS: u8 = 101;

/// The meaning of a payload type, if we support it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    Audio(Codec),
    /// Telephone events (RFC 4733) with this clock.
    Events(u32),
    /// Comfort noise (RFC 3389) with a clock of 8 kHz and its static payload type.
    ComfortNoise,
}

impl Kind {
    /// Writes the text after the payload type in `rtpmap`.
    pub(super) fn write_rtpmap(self, text: &mut String) {
        let (name, clock, channels) = match self {
            Self::Audio(codec) => (codec.name(), codec.clock(), codec.channels()),
            Self::Events(clock) => ("telephone-event", clock, 1),
            Self::ComfortNoise => ("CN", USUAL_CLOCK, 1),
        };
        text.extend([name, "/", itoa::Buffer::new().format(clock)]);
        if channels > 1 {
            text.extend(["/", itoa::Buffer::new().format(channels)]);
        }
    }

    /// Parses `NAME/CLOCK[/CHANNELS]` in any case. Accepts common mistakes: no clock, the sampling rate of G.722 as its
    /// clock, and Opus without its two channels.
    fn from_rtpmap(map: &str) -> Option<Self> {
        let mut parts = split(map, |octet| octet == b'/').map(str::trim_ascii);
        let name = parts.next()?;
        let clock: Option<u32> = parts.next().and_then(|clock| clock.parse().ok());
        let channels = parts.next().unwrap_or("1");
        if name.eq_ignore_ascii_case("telephone-event") {
            return Some(Self::Events(clock.unwrap_or(USUAL_CLOCK)));
        }
        let codec = Codec::by_name(name)?;
        let clock = clock.unwrap_or(codec.clock());
        let fits = match codec {
            Codec::Opus => clock == codec.clock(),
            Codec::G722 => clock == codec.clock() || clock == codec.sample_rate(),
            Codec::Pcmu | Codec::Pcma => clock == codec.clock() && channels == "1",
        };
        fits.then_some(Self::Audio(codec))
    }

    fn from_static(payload_type: u8) -> Option<Self> {
        if payload_type == COMFORT_NOISE {
            return Some(Self::ComfortNoise);
        }
        // Opus has only a usual number, which means nothing without an `rtpmap`.
        let mut all = Codec::ALL
            .into_iter()
            .filter(|_| payload_type < FIRST_DYNAMIC);
        let codec = all.find(|codec| codec.payload_type() == payload_type)?;
        Some(Self::Audio(codec))
    }
}

/// A payload type and its meaning.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Format {
    pub(super) payload_type: u8,
    pub(super) kind: Kind,
}

/// Needs no allocation for our usual formats.
pub(super) type FormatList = SmallVec<[Format; 4]>;

/// The supported formats of a section, in its order.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Formats(pub(super) FormatList);

impl Formats {
    /// Reads the supported formats of a section.
    pub(super) fn read(media: &Media<'_>) -> Self {
        let maps = maps_by_payload_type(media.attributes.iter());
        let numbers = media.formats.clone();
        let numbers = numbers.filter_map(|number| number.parse::<u8>().ok());
        let known = numbers.filter_map(|payload_type| {
            let map = *maps.get(usize::from(payload_type))?;
            // A static payload type identifies its codec even if the `rtpmap` is wrong (RFC 3551 §6).
            let kind = map
                .and_then(Kind::from_rtpmap)
                .or(Kind::from_static(payload_type));
            Some(Format {
                payload_type,
                kind: kind?,
            })
        });
        Self(known.collect())
    }

    /// The formats of our first offer, with our own payload types.
    pub(super) fn ours(codecs: &[Codec]) -> Self {
        let mut formats = Self(FormatList::new());
        for codec in codecs {
            formats.add(Kind::Audio(*codec), codec.payload_type());
        }
        let mut clocks: SmallVec<[u32; 4]> = codecs.iter().map(|codec| codec.clock()).collect();
        clocks.sort_unstable();
        for clock in clocks {
            formats.add(Kind::Events(clock), USUAL_EVENTS);
        }
        formats
    }

    /// The codecs, in their order.
    pub(super) fn codecs(&self) -> impl Iterator<Item = Codec> + Clone {
        self.0.iter().filter_map(|format| match format.kind {
            Kind::Audio(codec) => Some(codec),
            Kind::Events(_) | Kind::ComfortNoise => None,
        })
    }

    /// Moves a codec to the front, if it is among the formats.
    pub(super) fn put_first(&mut self, codec: Codec) {
        self.0
            .sort_by_key(|format| format.kind != Kind::Audio(codec));
    }

    /// The first format for telephone events, whatever its clock. A peer that lists no other accepts it with each
    /// codec.
    fn any_events(&self) -> Option<Format> {
        let mut formats = self.0.iter().copied();
        formats.find(|format| matches!(format.kind, Kind::Events(_)))
    }

    /// The telephone events for a codec: those with its clock, else with the usual clock, else the first.
    pub(super) fn events_for(&self, codec: Codec) -> Option<Format> {
        let of_clock = |clock| {
            let kind = Kind::Events(clock);
            let payload_type = self.payload_type(kind)?;
            Some(Format { payload_type, kind })
        };
        of_clock(codec.clock())
            .or_else(|| of_clock(USUAL_CLOCK))
            .or_else(|| self.any_events())
    }

    /// The first payload type of a kind.
    pub(super) fn payload_type(&self, kind: Kind) -> Option<u8> {
        let found = self.0.iter().find(|format| format.kind == kind)?;
        Some(found.payload_type)
    }

    /// Adopts the peer's payload types, as an answer and each later offer must (RFC 3264 §8.3.2). A format of ours
    /// whose number the peer uses for something else gets a free one.
    pub(super) fn adopt(&mut self, theirs: &Self) {
        for format in &mut self.0 {
            if let Some(payload_type) = theirs.payload_type(format.kind) {
                format.payload_type = payload_type;
            }
        }
        for index in 0..self.0.len() {
            let Format { payload_type, kind } = self.0[index];
            let is_theirs = theirs.payload_type(kind).is_some();
            let mut others = self.0.iter().chain(&theirs.0);
            let is_shared = others.any(|one| one.payload_type == payload_type && one.kind != kind);
            if !is_theirs && is_shared {
                self.0[index].payload_type = self.free_payload_type(theirs).unwrap_or(payload_type);
            }
        }
    }

    fn add(&mut self, kind: Kind, payload_type: u8) {
        if self.payload_type(kind).is_some() {
            return;
        }
        let is_taken = self.0.iter().any(|one| one.payload_type == payload_type);
        let payload_type = if is_taken {
            self.free_payload_type(&Self(FormatList::new()))
                .unwrap_or(payload_type)
        } else {
            payload_type
        };
        self.0.push(Format { payload_type, kind });
    }

    /// A dynamic payload type that neither side uses.
    fn free_payload_type(&self, theirs: &Self) -> Option<u8> {
        let most = u8::try_from(PAYLOAD_TYPES).ok()?;
        let is_taken = |number: &u8| {
            let mut all = self.0.iter().chain(&theirs.0);
            all.any(|format| format.payload_type == *number)
        };
        (FIRST_DYNAMIC..most).find(|number| !is_taken(number))
    }
}

/// The `rtpmap` of each payload type, read in one pass. The first one counts if there are several.
fn maps_by_payload_type<'a>(
    attributes: impl Iterator<Item = &'a Attribute<'a>>,
) -> [Option<&'a str>; PAYLOAD_TYPES] {
    let mut maps = [None; PAYLOAD_TYPES];
    for attribute in attributes.filter(|attribute| attribute.name == "rtpmap") {
        let value = attribute.value;
        let Some((number, map)) = value.and_then(|value| value.split_once([' ', '\t'])) else {
            continue;
        };
        let number = number.parse().ok();
        if let Some(slot) = number.and_then(|number: usize| maps.get_mut(number)) {
            slot.get_or_insert(map.trim());
        }
    }
    maps
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[test]
    fn rtpmaps_are_read_in_one_pass() {
        let values: Vec<_> = (0..512)
            .map(|number| format!("{} PCMU/8000", number % PAYLOAD_TYPES))
            .collect();
        let attributes: Vec<_> = values
            .iter()
            .map(|value| Attribute {
                name: "rtpmap".into(),
                value: Some(value),
            })
            .collect();
        let looks = Cell::new(0);
        let maps = maps_by_payload_type(attributes.iter().inspect(|_| looks.set(looks.get() + 1)));
        assert_eq!(looks.get(), attributes.len());
        assert_eq!(maps, [Some("PCMU/8000"); PAYLOAD_TYPES]);
    }

    #[test]
    fn adopted_payload_types_are_unique() {
        let format = |payload_type, kind| Format { payload_type, kind };
        let mut ours = Formats::ours(&Codec::ALL);
        let theirs = Formats(smallvec::smallvec![
            format(101, Kind::Audio(Codec::G722)),
            format(96, Kind::Audio(Codec::Pcma)),
        ]);
        ours.adopt(&theirs);
        assert_eq!(ours.payload_type(Kind::Audio(Codec::G722)), Some(101));
        assert_eq!(ours.payload_type(Kind::Audio(Codec::Pcmu)), Some(0));
        assert_eq!(ours.payload_type(Kind::Audio(Codec::Pcma)), Some(96));
        assert_eq!(ours.payload_type(Kind::Events(8000)), Some(97));
    }
}
