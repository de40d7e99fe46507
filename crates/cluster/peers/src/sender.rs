//! The node that has sent a request.

use std::sync::Arc;

use percent_encoding::{NON_ALPHANUMERIC, percent_decode, utf8_percent_encode};
use tandem_trust::check_sender;
use tonic::metadata::MetadataMap;
use tonic::{Request, Status};

use crate::NodeId;

/// The metadata key of the cluster's name. Its value is percent-encoded, because metadata must be ASCII.
const CLUSTER: &str = "tandem-cluster";
const NODE: &str = "tandem-node";

/// The sender of a request between nodes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Sender {
    /// The name of its cluster.
    pub cluster: Arc<str>,
    /// Its id.
    pub node: NodeId,
}

impl Sender {
    /// The sender that a request names. In a cluster with its own CA, the certificate of the connection confirms it.
    ///
    /// # Errors
    /// `PERMISSION_DENIED` if the request names none, or another node than its certificate.
    pub fn of<T>(request: &Request<T>) -> Result<Self, Status> {
        let sender = Self::read(request.metadata()).ok_or_else(|| {
            Status::permission_denied("the request does not name its cluster and its sender")
        })?;
        check_sender(request, sender.node)?;
        Ok(sender)
    }

    /// Whether a request claims to come from a member. A node that joins does not.
    pub(crate) fn is_named_in(metadata: &MetadataMap) -> bool {
        metadata.contains_key(CLUSTER) || metadata.contains_key(NODE)
    }

    fn read(metadata: &MetadataMap) -> Option<Self> {
        let cluster = percent_decode(metadata.get(CLUSTER)?.as_bytes())
            .decode_utf8()
            .ok()?;
        Some(Self {
            cluster: cluster.into(),
            node: metadata.get(NODE)?.to_str().ok()?.parse().ok()?,
        })
    }

    pub(crate) fn add_to(&self, metadata: &mut MetadataMap) {
        let cluster = utf8_percent_encode(&self.cluster, NON_ALPHANUMERIC).to_string();
        metadata.insert(CLUSTER, cluster.parse().expect("it is encoded as ASCII"));
        metadata.insert(NODE, self.node.into());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_name_of_a_cluster_survives() {
        let mut request = Request::new(());
        assert!(Sender::of(&request).is_err());
        let sender = Sender {
            cluster: "Zürich 100%".into(),
            node: 7,
        };
        sender.add_to(request.metadata_mut());
        assert_eq!(Sender::of(&request).ok(), Some(sender));
    }
}
