//! Stored envelopes, whose deltas are applied to a catalog with one trunk.

use bytes::Bytes;
use tandem_catalog::ClusterCatalog;
use tandem_consensus::{decode, decode_after};

const TRUNK: &[u8] =
    include_bytes!("../../../../crates/cluster/consensus/tests/fixtures/delta_former.bin");

pub(super) fn run(octets: &[u8]) {
    let mut catalog = ClusterCatalog::default();
    catalog.apply(&decode(Bytes::from_static(TRUNK)).expect("an envelope"));
    let _ = decode_after(&catalog, Bytes::copy_from_slice(octets));
}
