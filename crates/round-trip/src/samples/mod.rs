//! Samples of the standard library's types, and of those of the cores.

mod call_log;
mod catalog;
mod model;
mod registrar;
mod room;
mod twiml;

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use tandem_sip_proto::locate::Target;
use tandem_sip_proto::{Flow, SavedDialog, Transport};

use crate::{Sample, Sampler, samples};

samples! { s,
    type bool = s.within(0..2) == 1;
    // Protobuf omits a zero, and a narrower field would cut the largest number.
    type u8, u16, u32, u64, u128, i32, i64 = match s.within(0..8) {
        0 => 0,
        1 => Self::MAX,
        _ => s.within(Self::MIN..Self::MAX),
    };
    type f32 = s.within(0.001..1_000.0);
    // Never empty, because most messages write an absent text that way.
    type String = format!("{:x} <&\"ü+{}", s.within(0..u32::MAX), s.within(0..100));
    type Box<str> = s.any::<String>().into();
    type Bytes = s.any::<[u8; 9]>().to_vec().into();
    type Box<[u8]> = s.any::<String>().into_bytes().into();
    // Messages have milliseconds.
    type Duration = Self::from_millis(s.any::<u32>().into());
    type IpAddr = if s.any() {
        [192, 0, 2, s.any::<u8>()].into()
    } else {
        [0x2001, 0xdb8, 0, 0, 0, 0, s.any::<u16>(), 1].into()
    };
    type SocketAddr = Self::new(s.any(), s.any());

    enum Transport { Udp, Tcp, Tls, Ws, Wss }
    struct Target { transport, address }
    // The numbers of the connection and of the TLS name have a meaning only in their process.
    type Flow = Self { advertised: s.any(), ..Self::new(s.any(), s.any(), s.any()) };
    struct SavedDialog {
        call_id, local, remote, local_tag, remote_tag, remote_target, route_set, local_sequence, remote_sequence,
        via_addresses, is_secure, is_caller, transport, peer,
    }
}

macro_rules! generic_samples {
    ($s:ident, $(<$($parameter:ident $(: $bound:ident)?),+> $name:ty = $value:expr;)+) => {$(
        impl<$($parameter: Sample $(+ $bound)?),+> Sample for $name {
            fn sample($s: &mut Sampler) -> Self {
                $value
            }
        }
    )+};
}

generic_samples! { s,
    <T> Option<T> = s.maybe(T::sample);
    <T> Box<T> = Self::new(s.any());
    <T> Arc<T> = Self::new(s.any());
    <T> Vec<T> = s.list(T::sample);
    <T: Ord> BTreeSet<T> = s.list(T::sample);
    <K: Ord, V> BTreeMap<K, V> = s.list(<(K, V)>::sample);
    <A, B> (A, B) = (s.any(), s.any());
    <A, B, C> (A, B, C) = (s.any(), s.any(), s.any());
}

impl<T: Sample, const N: usize> Sample for [T; N] {
    fn sample(s: &mut Sampler) -> Self {
        std::array::from_fn(|_| s.any())
    }
}

/// The status of a SIP or HTTP response.
fn status(s: &mut Sampler) -> Option<u16> {
    s.maybe(|s| s.within(100..700))
}

/// Pairs that a message keeps in a map.
fn sorted_pairs(s: &mut Sampler) -> Vec<(Box<str>, Box<str>)> {
    Vec::from_iter(s.any::<BTreeMap<_, _>>())
}
