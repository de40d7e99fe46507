//! Generated code for the messages and services of `proto/`. The code is checked in, and a test checks that it is
//! current.
//!
//! Only the modules `from_wire.rs` and `to_wire.rs` of other crates use these types. The code for the events of the log
//! is in `tandem-consensus`.

mod bounded;
mod canonical;
pub mod document;
mod dtmf;
mod escape;
pub mod hash_chain;
mod json;
pub mod message_size;
pub mod request_lists;
pub mod well_known;
mod without_json;

pub use bounded::{Bounded, Undecoded};
pub use canonical::canonical_json;
pub use escape::escape_controls;

#[rustfmt::skip]
#[allow(missing_docs, clippy::all, clippy::pedantic, unused_qualifications, unreachable_pub, clippy::wildcard_enum_match_arm, clippy::unwrap_used, rust_2018_idioms)]
pub mod livekit {
    include!("generated/livekit.rs");
    include!("generated/livekit.serde.rs");
}

/// Signalling over WebSockets, and data channels.
#[rustfmt::skip]
#[allow(missing_docs, clippy::all, clippy::pedantic, unused_qualifications, unreachable_pub, clippy::wildcard_enum_match_arm, clippy::unwrap_used, rust_2018_idioms)]
pub mod livekit_rtc {
    include!("generated/livekit_rtc.rs");
}

// Modules are nested like the packages, because the generated code refers to others by relative paths.
#[rustfmt::skip]
#[allow(missing_docs, clippy::all, clippy::pedantic, unused_qualifications, unreachable_pub, clippy::wildcard_enum_match_arm, clippy::unwrap_used, rust_2018_idioms)]
mod tandem {
    pub mod admin {
        pub mod v1 {
            include!("generated/tandem.admin.v1.rs");
            include!("generated/tandem.admin.v1.serde.rs");
        }
    }
    pub mod internal {
        pub mod v1 {
            include!("generated/tandem.internal.v1.rs");
        }
    }
}

#[rustfmt::skip]
#[allow(missing_docs, clippy::all, clippy::pedantic, unused_qualifications, unreachable_pub, rust_2018_idioms)]
pub mod google_rpc {
    include!("generated/google.rpc.rs");
}

pub use tandem::admin::v1 as admin;
pub use tandem::internal::v1 as internal;

/// The descriptors of all proto files, for gRPC reflection.
pub const DESCRIPTORS: &[u8] = include_bytes!("generated/descriptors.bin");
