/// The Call-ID, addresses and tags of a dialog. They never change, and share one allocation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct DialogNames {
    octets: Box<[u8]>,
    /// The ends of all values but the last, in the order of the accessors.
    ends: [usize; 4],
}

impl DialogNames {
    /// The pieces of `local` are concatenated, so that a UAS can append its tag to the To value without another allocation.
    pub(super) fn new(
        call_id: &[u8],
        local: &[&[u8]],
        local_tag: &[u8],
        remote: &[u8],
        remote_tag: &[u8],
    ) -> Self {
        let values = [call_id, local_tag, remote_tag, remote];
        let mut octets =
            Vec::with_capacity(values.iter().chain(local).map(|piece| piece.len()).sum());
        let ends = values.map(|value| {
            octets.extend_from_slice(value);
            octets.len()
        });
        for piece in local {
            octets.extend_from_slice(piece);
        }
        let octets = octets.into();
        Self { octets, ends }
    }

    pub(super) fn call_id(&self) -> &[u8] {
        &self.octets[..self.ends[0]]
    }

    pub(super) fn local_tag(&self) -> &[u8] {
        &self.octets[self.ends[0]..self.ends[1]]
    }

    pub(super) fn remote_tag(&self) -> &[u8] {
        &self.octets[self.ends[1]..self.ends[2]]
    }

    /// The remote URI with the peer's tag: To in our requests.
    pub(super) fn remote(&self) -> &[u8] {
        &self.octets[self.ends[2]..self.ends[3]]
    }

    /// The local URI with our tag: From in our requests.
    pub(super) fn local(&self) -> &[u8] {
        &self.octets[self.ends[3]..]
    }
}
