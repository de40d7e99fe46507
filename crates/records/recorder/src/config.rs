use std::path::PathBuf;
use std::time::Duration;

use tandem_http_client::Networks;
use tandem_model::Region;
use tandem_tls::TrustedCas;

use crate::{AwsEnvironment, Bucket, SampleRate};

/// The most recordings in progress on a node.
pub(crate) const MAX_RECORDINGS: usize = 4_096;

/// Settings of the recorder.
#[derive(Clone)]
pub struct RecorderConfig {
    /// The directory of the audio files. Files for a bucket stay here until they are uploaded.
    pub dir: PathBuf,
    /// The folder of the index, which has a small file for each recording. Its parent is the node's data directory.
    pub index_dir: PathBuf,
    /// The store for recordings that name none; `None` keeps them in `dir`.
    pub bucket: Option<Bucket>,
    /// Leads to the credentials for `bucket`, unless that has a key.
    pub aws: AwsEnvironment,
    /// The region that `bucket` is in; `None` if it is unknown.
    pub bucket_location: Option<Region>,
    /// The networks that the buckets of requests may be in. `bucket` may be in any.
    pub networks: Networks,
    /// The CAs that may sign the certificates of stores, and of the WebSockets that receive tracks.
    pub cas: TrustedCas,
    /// The rate of the recordings of calls; `None` for [`SampleRate::for_call`]. `Egress` requests have their own.
    pub sample_rate: Option<SampleRate>,
    /// Whether new files are encrypted.
    pub encrypts: bool,
    /// Recordings are deleted this long after their end; `None` keeps them.
    pub retention: Option<Duration>,
    pub pause_keys: PauseKeys,
}

impl RecorderConfig {
    /// The rate for the recording of a call whose codec has this rate in hertz, if that is known.
    #[must_use]
    pub fn call_rate(&self, codec_rate: Option<u32>) -> SampleRate {
        self.sample_rate
            .unwrap_or_else(|| SampleRate::for_call(codec_rate))
    }

    /// Whether a requested bucket is the node's own, which all projects share.
    pub(crate) fn is_own(&self, requested: &Bucket) -> bool {
        self.bucket
            .as_ref()
            .is_some_and(|own| own.name == requested.name && own.origin() == requested.origin())
    }

    /// The region of a requested bucket, or else of the node's own. Only the operator can say where a store is, so the
    /// region of a requested bucket is unknown unless it is at the store of the node's own bucket.
    pub(crate) fn location_of(&self, requested: Option<&Bucket>) -> Option<&Region> {
        let own = self.bucket.as_ref()?;
        let bucket = requested.unwrap_or(own);
        let is_same_store = bucket.endpoint == own.endpoint && bucket.region == own.region;
        self.bucket_location.as_ref().filter(|_| is_same_store)
    }
}

/// Sequences of DTMF digits that control all recordings of a room. An empty one is never recognised; equal ones toggle.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct PauseKeys {
    pub pause: String,
    pub resume: String,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bucket(name: &str, region: &str) -> Bucket {
        Bucket {
            name: name.to_owned(),
            endpoint: String::new(),
            region: region.to_owned(),
            access_key: String::new(),
            secret: String::new(),
            session_token: String::new(),
        }
    }

    #[test]
    fn only_the_nodes_own_store_has_a_known_location() {
        let eu = Region::try_new("eu").ok();
        let mut config = RecorderConfig {
            dir: PathBuf::new(),
            index_dir: PathBuf::new(),
            bucket: Some(bucket("calls", "eu-central-1")),
            aws: AwsEnvironment::default(),
            bucket_location: eu.clone(),
            networks: Networks::public_and(Vec::new()),
            cas: TrustedCas::none(),
            sample_rate: None,
            encrypts: false,
            retention: None,
            pause_keys: PauseKeys::default(),
        };
        let beside_own = bucket("other", "eu-central-1");
        assert_eq!(config.location_of(None), eu.as_ref());
        assert_eq!(config.location_of(Some(&beside_own)), eu.as_ref());
        assert_eq!(
            config.location_of(Some(&bucket("calls", "us-east-1"))),
            None
        );
        config.bucket = None;
        assert_eq!(config.location_of(Some(&beside_own)), None);
    }
}
