//! Values from a seed, and the record of the fields that they have set.

use std::any::type_name;
use std::collections::HashSet;

use prost::Message;
use prost_reflect::{DynamicMessage, FieldDescriptor, Kind, MessageDescriptor, Value};
use rand::distr::uniform::{SampleRange, SampleUniform};
use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};

use crate::descriptors;

/// Some messages contain themselves.
const MAX_DEPTH: usize = 5;

/// A type of which [`Sampler::any`] makes values.
pub trait Sample: Sized {
    /// A valid value, in which each field depends on the seed.
    fn sample(s: &mut Sampler) -> Self;
}

/// The source of all samples of one test.
pub struct Sampler {
    random: StdRng,
    package: &'static str,
    sent_fields: HashSet<String>,
}

impl Sampler {
    pub(crate) fn new(package: &'static str) -> Self {
        Self {
            random: StdRng::seed_from_u64(0),
            package,
            sent_fields: HashSet::new(),
        }
    }

    pub(crate) fn reseed(&mut self, seed: u64) {
        self.random = StdRng::seed_from_u64(seed);
    }

    pub(crate) fn has_sent(&self, field: &str) -> bool {
        self.sent_fields.contains(field)
    }

    /// A sample of the type.
    pub fn any<T: Sample>(&mut self) -> T {
        T::sample(self)
    }

    /// A number in the range.
    pub fn within<T: SampleUniform>(&mut self, range: impl SampleRange<T>) -> T {
        self.random.random_range(range)
    }

    /// One of the values.
    pub fn pick<T: Clone>(&mut self, values: &[T]) -> T {
        values[self.within(0..values.len())].clone()
    }

    /// A value in three of four cases.
    pub fn maybe<T>(&mut self, make: impl FnOnce(&mut Self) -> T) -> Option<T> {
        (self.within(0..4) > 0).then(|| make(self))
    }

    /// Up to three values.
    pub fn list<T, List: FromIterator<T>>(&mut self, mut make: impl FnMut(&mut Self) -> T) -> List {
        (0..self.within(0..=3)).map(|_| make(self)).collect()
    }

    /// Two equal values of a type without `Clone`.
    pub fn twice<T>(&mut self, make: impl Fn(&mut Self) -> T) -> (T, T) {
        let before = self.random.clone();
        let first = make(self);
        self.random = before;
        (first, make(self))
    }

    /// Passes a message through its bytes, and notes the fields that it has set.
    pub fn send<M: Message + Default>(&mut self, message: &M) -> M {
        self.receive(&message.encode_to_vec())
    }

    /// Like [`Self::send`], for a conversion that encodes its message itself.
    pub fn receive<M: Message + Default>(&mut self, bytes: &[u8]) -> M {
        self.note_fields(&DynamicMessage::decode(self.descriptor::<M>(), bytes).expect("valid"));
        M::decode(bytes).expect("valid")
    }

    /// A message with all its fields, and with one of each `oneof`. Its texts have no special form.
    pub fn filled<M: Message + Default>(&mut self) -> M {
        let message = self.message(&self.descriptor::<M>(), 0);
        message.transcode_to().expect("its type")
    }

    /// The round trip of a message that has no Rust type of its own: its sender and its receiver use the generated one.
    pub fn send_as_is<M: Message + Default>(&mut self) {
        let descriptor = self.descriptor::<M>();
        let sent = self.message(&descriptor, 0).encode_to_vec();
        let read = self.receive::<M>(&sent).encode_to_vec();
        let decode = |bytes: &[u8]| DynamicMessage::decode(descriptor.clone(), bytes);
        assert_eq!(decode(&read), decode(&sent));
    }

    fn descriptor<M>(&self) -> MessageDescriptor {
        let name = type_name::<M>().rsplit("::").next().expect("a name");
        descriptors::message(self.package, name)
    }

    fn note_fields(&mut self, message: &DynamicMessage) {
        for (field, value) in message.fields() {
            self.sent_fields.insert(field.full_name().to_owned());
            let in_map = value.as_map().into_iter().flat_map(|map| map.values());
            let in_list = value.as_list().unwrap_or_default();
            let values = in_map.chain(in_list).chain([value]);
            for inner in values.filter_map(Value::as_message) {
                self.note_fields(inner);
            }
        }
    }

    fn message(&mut self, descriptor: &MessageDescriptor, depth: usize) -> DynamicMessage {
        let mut message = DynamicMessage::new(descriptor.clone());
        if depth > MAX_DEPTH {
            return message;
        }
        let mut fields: Vec<_> = descriptor
            .fields()
            .filter(|field| field.containing_oneof().is_none())
            .collect();
        for oneof in descriptor.oneofs() {
            fields.push(self.pick(&Vec::from_iter(oneof.fields())));
        }
        for field in fields {
            message.set_field(&field, self.field(&field, depth));
        }
        message
    }

    fn field(&mut self, field: &FieldDescriptor, depth: usize) -> Value {
        let kind = field.kind();
        if let Some(entry) = kind.as_message().filter(|_| field.is_map()) {
            let key = self.value(entry.map_entry_key_field().kind(), depth);
            let value = self.value(entry.map_entry_value_field().kind(), depth);
            return Value::Map([(key.into_map_key().expect("a key"), value)].into());
        }
        let value = self.value(kind, depth);
        if field.is_list() {
            Value::List(vec![value])
        } else {
            value
        }
    }

    fn value(&mut self, kind: Kind, depth: usize) -> Value {
        match kind {
            Kind::Bool => Value::Bool(self.any()),
            Kind::Uint32 | Kind::Fixed32 => Value::U32(self.any()),
            Kind::Uint64 | Kind::Fixed64 => Value::U64(self.any()),
            Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => Value::I32(self.any()),
            Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => Value::I64(self.any()),
            Kind::Float => Value::F32(self.any()),
            Kind::Double => Value::F64(self.any::<f32>().into()),
            Kind::String => Value::String(self.any()),
            Kind::Bytes => Value::Bytes(self.any()),
            Kind::Enum(all) => Value::EnumNumber(self.pick(&Vec::from_iter(all.values())).number()),
            Kind::Message(inner) => Value::Message(self.message(&inner, depth + 1)),
        }
    }
}
