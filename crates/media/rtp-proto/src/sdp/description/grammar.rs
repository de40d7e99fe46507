use super::split;

/// The line types of a session, one letter each (`v` for `v=`), in the order of RFC 8866 §5.
const SESSION: &str = "vosiuepcbtrzka";
/// The line types of a media section, in order.
const MEDIA: &str = "micbka";
/// Line types that may be repeated within the session or a section.
const REPEATED: &str = "epbtrza";
/// Line types that every session must have.
const REQUIRED: &str = "vost";

/// Checks whether a description follows RFC 8866. The call continues if it does not, with a notice in its record.
pub(super) struct Grammar {
    /// The line types that may follow, from that of the last line on.
    may_follow: &'static str,
    /// The required line types that have not been seen, in their order.
    missing: &'static str,
    is_followed: bool,
}

impl Grammar {
    /// Checks the encoding and the line ends, each of which must be CRLF.
    pub(super) fn new(text: &str) -> Self {
        let octets = text.as_bytes();
        let pairs = octets.iter().zip(octets.get(1..).unwrap_or_default());
        let has_half_end = pairs.fold(text.starts_with('\n'), |found, (octet, next)| {
            found | ((*octet == b'\r') != (*next == b'\n'))
        });
        let is_utf8 = text.is_ascii() || !text.contains(char::REPLACEMENT_CHARACTER);
        Self {
            may_follow: SESSION,
            missing: REQUIRED,
            is_followed: octets.ends_with(b"\r\n") && !has_half_end && is_utf8,
        }
    }

    /// Takes the next line, without its end, and its type and value.
    pub(super) fn read(&mut self, line: &str, field: Option<(char, &str)>) {
        let is_followed = field.is_some_and(|(kind, value)| {
            let has_exact_prefix = line.starts_with(kind) && line[1..].starts_with('=');
            has_exact_prefix && self.is_in_order(kind) && is_valid_value(kind, value, &line[2..])
        });
        self.is_followed &= is_followed;
    }

    /// Whether all lines follow the grammar, and no required line is missing.
    pub(super) fn is_followed(&self) -> bool {
        self.is_followed && self.missing.is_empty()
    }

    /// Whether a line of this type may come next. If so, advances past it.
    fn is_in_order(&mut self, kind: char) -> bool {
        if kind == 'm' {
            self.may_follow = &MEDIA[1..];
            return true;
        }
        let Some(place) = self
            .may_follow
            .bytes()
            .position(|other| char::from(other) == kind)
        else {
            return false;
        };
        // A line type that must not be repeated is no longer allowed.
        let used = usize::from(!REPEATED.bytes().any(|other| char::from(other) == kind));
        self.may_follow = &self.may_follow[place + used..];
        self.missing = self.missing.strip_prefix(kind).unwrap_or(self.missing);
        true
    }
}

/// Whether a value has the form of its line type. `raw` includes the blanks around it.
fn is_valid_value(kind: char, value: &str, raw: &str) -> bool {
    // Text may have blanks around it: a session without a name usually has `s= `.
    let is_text = matches!(kind, 's' | 'i' | 'u' | 'e' | 'p');
    (is_text || raw.len() == value.len())
        && match kind {
            'v' => value == "0",
            'o' | 't' | 'b' | 'c' | 'm' => has_valid_words(kind, value),
            _ => true,
        }
}

fn has_valid_words(kind: char, value: &str) -> bool {
    // One more than the longest form below.
    let mut words = [""; 7];
    let mut count = 0;
    for (place, word) in words.iter_mut().zip(split(value, |octet| octet == b' ')) {
        *place = word;
        count += 1;
    }
    let is_number = |word: &str| word.parse::<u64>().is_ok();
    match (kind, &words[..count]) {
        ('o', [_, id, version, "IN", "IP4" | "IP6", _]) => is_number(id) && is_number(version),
        ('t', [start, stop]) => is_number(start) && is_number(stop),
        ('b', [rate]) => rate
            .split_once(':')
            .is_some_and(|(_, rate)| is_number(rate)),
        ('c', ["IN", "IP4" | "IP6", _]) => true,
        ('m', [_, port, _, _, ..]) => port.split('/').all(|number| number.parse::<u16>().is_ok()),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::super::Description;

    const USUAL: &str = "v=0\r\no=- 1 1 IN IP4 192.0.2.1\r\ns= \r\nc=IN IP4 192.0.2.1\r\nt=0 0\r\na=x\r\nm=audio 4000 RTP/AVP 0\r\nb=AS:64\r\na=y\r\na=z\r\n";

    #[test]
    fn departures_from_the_grammar() {
        let is_regular = |text: &str| {
            let read = Description::parse(text);
            read.expect("it has a media section").is_regular
        };
        assert!(is_regular(USUAL));
        for (usual, odd) in [
            ("v=0\r\n", ""),
            ("v=0", "v=1"),
            ("o=- 1", "o=Front Desk 1"),
            ("o=- 1 1", "o=- 1 19599440071187478913"),
            ("s= \r\n", ""),
            ("s= \r\n", "s= \r\ns= \r\n"),
            ("t=0 0", "t=0"),
            ("t=0 0", "t=0 0 "),
            ("AS:64", "AS:64 "),
            ("AS:64", "AS"),
            ("a=y", "a =y"),
            ("a=y", "nonsense"),
            ("a=y\r\n", "a=y\n"),
            ("a=z\r\n", "a=z"),
            ("RTP/AVP 0", "RTP/AVP"),
            (
                "c=IN IP4 192.0.2.1\r\nt=0 0\r\n",
                "t=0 0\r\nc=IN IP4 192.0.2.1\r\n",
            ),
        ] {
            assert!(USUAL.contains(usual), "{usual}");
            assert!(!is_regular(&USUAL.replacen(usual, odd, 1)), "{odd:?}");
        }
    }
}
