//! Round trips of an entry of the index, and of the bucket that a request has named.

use tandem_model::ProjectId;
use tandem_round_trip::{RoundTrips, samples};

use crate::index::Index;
use crate::recording::{Attempt, Store};
use crate::replica::{Origin, Replica, Replication};
use crate::{Bucket, Format, Labels, Recording, RecordingId, Status};

samples! { s,
    struct Recording {
        id, project: s.any::<ProjectId>().to_field(), room, labels, status, started_at, ended_at, format, stem,
        is_encrypted, store, is_streamed, location, size, error, regions, is_foreign, replication,
        has_all_voices, voices, version, attempts,
    }
    struct Attempt { bucket, key, multipart }
    type RecordingId = Self::new(s.within(0..1 << 62), &s.any::<String>());
    struct Labels { room_sid, identity, track, call, number, notices }
    enum Status { Starting, Active, Paused, Uploading, Complete, Failed }
    struct Replication { origin, replica }
    struct Origin { node, location }
    struct Replica { node, database }
    enum Format { Wav, Ogg }
    enum Store { Directory, NodeBucket, RequestedBucket(s.any()) }
    struct Bucket { name, endpoint, region, access_key, secret, session_token }
}

#[test]
fn index_entries() {
    let dir = tempfile::tempdir().expect("a directory");
    let index = Index::new(dir.path().join("index"));
    RoundTrips::without_messages().seeds(24).run(|s| {
        let mut recording: Recording = s.any();
        if s.any() {
            recording.location = dir.path().join(&recording.stem).display().to_string();
        }
        index.write(&recording).expect("written");
        assert!(index.get(recording.id) == Some(recording));
    });
}

#[test]
fn buckets() {
    RoundTrips::without_messages().run(|s| {
        let bucket: Bucket = s.any();
        let json = serde_json::to_vec(&bucket).expect("JSON");
        assert!(serde_json::from_slice::<Bucket>(&json).expect("valid") == bucket);
    });
}
