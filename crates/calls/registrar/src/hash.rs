//! Hashes that all nodes and releases compute alike. They only compare values within one account, so a peer gains nothing
//! from a collision.

/// FNV-1a.
pub(crate) fn of(octets: impl IntoIterator<Item = u8>) -> u64 {
    octets
        .into_iter()
        .fold(0xcbf2_9ce4_8422_2325, |hash, octet| {
            (hash ^ u64::from(octet)).wrapping_mul(0x100_0000_01b3)
        })
}

/// The weight of a node for a shard, for rendezvous hashing. This is the finaliser of `SplitMix64`: with FNV, nodes
/// with neighbouring ids would get very unequal shares.
pub(crate) fn weight(node: u64, shard: usize) -> u64 {
    let mut mixed = node.wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ shard as u64;
    mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    mixed ^ (mixed >> 31)
}

/// Ignores the order of parameters, and the case of everything after the user (RFC 3261 §19.1.4).
pub(crate) fn of_uri(uri: &str) -> u64 {
    let (user, rest) = uri.split_once('@').unwrap_or(("", uri));
    rest.split(';')
        .map(|part| of(part.bytes().map(|octet| octet.to_ascii_lowercase())))
        // A sum does not depend on the order of its parts.
        .fold(of(user.bytes()), u64::wrapping_add)
}
