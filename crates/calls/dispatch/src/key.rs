//! Hashed keys of the matcher's index.
//!
//! Trunks and rules are stored under pairs of a caller and a called number, either of which may be a wildcard. The four
//! combinations are the *shapes* of a key, so a call is found with at most four look-ups in a map.
//!
//! The maps are hash tries (`trie.rs`). A prefix or range of called numbers is indexed by its *stems*, the leading
//! digits that its numbers share. The matcher repeats the look-ups with stems in place of the called number.

use ahash::RandomState;
use tandem_model::Combinations;

/// 128 bits of keyed hashes. Collisions do not happen in practice, so equal keys mean equal values.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Key(pub(crate) u64, pub(crate) u64);

/// Makes keys. The seeds are random for each process, so that no caller can construct numbers that collide.
pub(crate) struct Hasher(RandomState, RandomState);

/// The hashes of a call's two numbers, or of a pair that a trunk or rule names.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Numbers {
    caller: u64,
    called: u64,
}

/// Stands for any number.
const ANY: u64 = 0;

/// The odd multiplier of Fibonacci hashing: 2⁶⁴ divided by the golden ratio.
const MIX: u64 = 0x9e37_79b9_7f4a_7c15;

impl Key {
    /// The bits that select the branches of a trie, lowest first.
    pub(crate) fn path(self) -> u64 {
        self.0 ^ (self.0 >> 32)
    }

    /// Combines a trunk's key (`self`) with a called number. The result is the key of the trunk's rules for that number.
    pub(crate) fn with_called(self, numbers: Numbers) -> Self {
        let called = numbers.called;
        Self(self.0 ^ called, self.1 ^ called.rotate_left(32))
    }

    /// Combines the key of a pair of numbers (`self`) with that of one of its several trunks.
    pub(crate) fn with_trunk(self, trunk: Self) -> Self {
        Self(self.0 ^ trunk.0, self.1 ^ trunk.1)
    }

    /// Eight bits that distinguish most keys in one leaf of a trie.
    pub(crate) fn tag(self) -> u8 {
        let [.., tag] = self.0.to_le_bytes();
        tag
    }
}

impl Hasher {
    pub(crate) fn new() -> Self {
        Self(RandomState::new(), RandomState::new())
    }

    /// The key of an identifier.
    pub(crate) fn id(&self, id: &str) -> Key {
        Key(self.0.hash_one(id), self.1.hash_one(id))
    }

    /// Hashes normalised numbers; `None` stands for any number.
    pub(crate) fn numbers(&self, caller: Option<&str>, called: Option<&str>) -> Numbers {
        // No number may have the hash of the wildcard.
        let hash = |number: &str| self.0.hash_one(number).max(ANY + 1);
        Numbers {
            caller: caller.map_or(ANY, hash),
            called: called.map_or(ANY, hash),
        }
    }

    /// The numbers of a call with another called number, such as a stem of the real one.
    pub(crate) fn with_called(&self, call: Numbers, called: &str) -> Numbers {
        Numbers {
            caller: call.caller,
            ..self.numbers(None, Some(called))
        }
    }

    /// The numbers of a call with another caller, such as a stem of the real one.
    pub(crate) fn with_caller(&self, call: Numbers, caller: &str) -> Numbers {
        Numbers {
            called: call.called,
            ..self.numbers(Some(caller), None)
        }
    }

    /// Hashes each pair of a caller and a called number. The trunks are ignored.
    pub(crate) fn pairs(&self, parts: &[Combinations<'_>]) -> Vec<Numbers> {
        let mut pairs = Vec::new();
        for part in parts {
            for called in &part.called {
                pairs.extend(
                    part.callers
                        .iter()
                        .map(|caller| self.numbers(caller.as_deref(), called.as_deref())),
                );
            }
        }
        pairs
    }
}

/// The numbers that a key specifies, most specific first. An unspecified number is a wildcard.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Shape {
    Both,
    Called,
    Caller,
    Neither,
}

/// Counts the keys of each shape, so that shapes without keys are not looked up.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Shapes([u32; 4]);

impl Numbers {
    /// The key of these numbers in a map, with a wildcard for each number that the shape does not specify.
    pub(crate) fn key(self, shape: Shape) -> Key {
        let (caller, called) = match shape {
            Shape::Both => (self.caller, self.called),
            Shape::Called => (ANY, self.called),
            Shape::Caller => (self.caller, ANY),
            Shape::Neither => (ANY, ANY),
        };
        // `path`, `tag` and `digest` read only the first half, so it must depend on both numbers.
        Key(caller.wrapping_mul(MIX).wrapping_add(called), caller)
    }

    /// The key of these numbers in their own shape.
    pub(crate) fn own_key(self) -> Key {
        self.key(self.shape())
    }

    /// The numbers of a rule as one hash. For each call that the rule admits, the key of the same shape has this hash,
    /// too.
    pub(crate) fn digest(self) -> u64 {
        self.own_key().0
    }

    /// Whether a rule's numbers (`self`) match those of a call.
    pub(crate) fn admit(self, call: Self) -> bool {
        (self.caller == ANY || self.caller == call.caller)
            && (self.called == ANY || self.called == call.called)
    }

    /// This called number, with the caller of `other`.
    pub(crate) fn with_caller_of(self, other: Self) -> Self {
        Self {
            caller: other.caller,
            ..self
        }
    }

    /// Whether the called number is specified.
    pub(crate) fn names_called(self) -> bool {
        self.called != ANY
    }

    /// Which of the two numbers are specified.
    pub(crate) fn shape(self) -> Shape {
        match (self.caller == ANY, self.called == ANY) {
            (false, false) => Shape::Both,
            (true, false) => Shape::Called,
            (false, true) => Shape::Caller,
            (true, true) => Shape::Neither,
        }
    }
}

impl Shape {
    pub(crate) const ALL: [Self; 4] = [Self::Both, Self::Called, Self::Caller, Self::Neither];

    /// Whether the shape specifies the called number.
    pub(crate) fn names_called(self) -> bool {
        matches!(self, Self::Both | Self::Called)
    }

    /// Whether the shape specifies the caller.
    pub(crate) fn names_caller(self) -> bool {
        matches!(self, Self::Both | Self::Caller)
    }

    /// The number of wildcards. Each adds 1,000 to a rule's priority value in LiveKit, where lower wins.
    pub(crate) fn wildcard_count(self) -> u8 {
        match self {
            Self::Both => 0,
            Self::Called | Self::Caller => 1,
            Self::Neither => 2,
        }
    }
}

impl Shapes {
    /// The shapes that have keys, most specific first.
    pub(crate) fn present(self) -> impl Iterator<Item = Shape> {
        Shape::ALL
            .into_iter()
            .filter(move |shape| self.0[*shape as usize] > 0)
    }

    pub(crate) fn update_count(&mut self, shape: Shape, is_added: bool) {
        let count = &mut self.0[shape as usize];
        *count = if is_added {
            *count + 1
        } else {
            count.saturating_sub(1)
        };
    }
}
