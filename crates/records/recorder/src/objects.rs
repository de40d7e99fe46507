//! Uploads, reads and deletes the *objects* of a recording: the copies of its file in buckets.
//!
//! The entry names each place before any audio goes there, so a deletion finds all of them. A finished upload is in
//! `location` and `version`, and every other one is an [`Attempt`].

use std::io;
use std::ops::Range;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use object_store::path::Path as Key;
use tandem_http_client::ChosenBy;
use tokio::fs::File;

use crate::bucket::{OpenBucket, PART_OCTETS, Presence};
use crate::cipher::{RecordingKeys, decrypt};
use crate::connections::Connections;
use crate::recording::{Attempt, Store};
use crate::{Bucket, RecorderConfig, Recording};

pub(crate) struct Objects<'a> {
    pub(crate) config: &'a RecorderConfig,
    pub(crate) keys: &'a RecordingKeys,
    pub(crate) connections: &'a Connections,
}

impl Objects<'_> {
    /// Returns the URL of the object. `save` makes a change of the entry durable.
    pub(crate) async fn upload<F: Future<Output = ()>>(
        &self,
        recording: &mut Recording,
        save: impl Fn(Recording) -> F,
    ) -> io::Result<String> {
        let bucket = self.bucket(recording)?;
        let store = self.open(recording, &bucket).await?;
        let is_here = |attempt: &Attempt, recording: &Recording| {
            attempt.bucket == bucket.url() && attempt.key == recording.file_name()
        };
        let find = |recording: &Recording| {
            let mut attempts = recording.attempts.iter();
            attempts.position(|attempt| is_here(attempt, recording))
        };
        let presence = store.look_up(&key(&recording.file_name())?).await?;
        let has_arrived = find(recording).is_some() && presence == Presence::Size(recording.size);
        if !has_arrived && presence != Presence::Absent {
            recording.make_name_unique();
        }
        let earlier = find(recording);
        let index = earlier.unwrap_or(recording.attempts.len());
        match earlier {
            Some(index) => abort_multipart(&store, &recording.attempts[index]).await?,
            None => recording.attempts.push(Attempt {
                bucket: bucket.url(),
                key: recording.file_name(),
                multipart: None,
            }),
        }
        if !has_arrived {
            match put(&store, recording, index, &save).await {
                // A request that has failed may have left another version.
                Ok(version) => {
                    recording.version =
                        version.filter(|_| earlier.is_none() && !store.has_failed());
                }
                Err(error) => {
                    let is_short = recording.attempts[index].multipart.is_none();
                    // Otherwise a misspelt bucket could keep the recording from being deleted.
                    if earlier.is_none() && is_short && store.has_only_refused() {
                        recording.attempts.remove(index);
                        save(recording.clone()).await;
                    }
                    return Err(error);
                }
            }
        }
        let attempt = recording.attempts.remove(index);
        Ok(format!("{}/{}", attempt.bucket, attempt.key))
    }

    pub(crate) async fn read(
        &self,
        recording: &Recording,
        range: Range<u64>,
    ) -> io::Result<Vec<u8>> {
        let key = key(&recording.file_name())?;
        let present = self.bucket(recording)?;
        if let Some(former) = former_url(recording, &present).and_then(|url| present.beside(url)) {
            let store = self.open(recording, &former).await?;
            if let Ok(data) = store.read(&key, range.clone()).await {
                return Ok(data);
            }
        }
        // The operator may have moved the objects along.
        self.open(recording, &present)
            .await?
            .read(&key, range)
            .await
    }

    /// Deleting a missing object succeeds.
    pub(crate) async fn delete(&self, recording: &Recording) -> io::Result<()> {
        for attempt in &recording.attempts {
            self.delete_attempt(recording, attempt).await?;
        }
        if !recording.is_in_bucket() {
            return Ok(());
        }
        let key = key(&recording.file_name())?;
        let mut bucket = self.bucket(recording)?;
        if let Some(url) = former_url(recording, &bucket) {
            let store = self.open(recording, &bucket).await?;
            let is_moved = store.look_up(&key).await? == Presence::Size(recording.size);
            if is_moved {
                store.delete(&key, None, Some(recording.size)).await?;
            }
            match bucket.beside(url) {
                Some(former) => bucket = former,
                // The same bucket has the same file, so the store has only got another address.
                None if is_moved && url.rsplit('/').next() == Some(&bucket.name) => return Ok(()),
                None => return Err(out_of_reach(url)),
            }
        }
        let store = self.open(recording, &bucket).await?;
        let version = recording.version.as_deref();
        store.delete(&key, version, recording.telling_size()).await
    }

    async fn delete_attempt(&self, recording: &Recording, attempt: &Attempt) -> io::Result<()> {
        let bucket = self.bucket(recording)?.beside(&attempt.bucket);
        let bucket = bucket.ok_or_else(|| out_of_reach(&attempt.bucket))?;
        let store = self.open(recording, &bucket).await?;
        abort_multipart(&store, attempt).await?;
        // The name may have got its id only after this attempt.
        let is_present_name = attempt.key == recording.file_name();
        let size = if is_present_name {
            recording.telling_size()
        } else {
            Some(recording.size)
        };
        store.delete(&key(&attempt.key)?, None, size).await
    }

    /// The bucket that a request has named, or else the one in the node's present settings.
    pub(crate) fn bucket(&self, recording: &Recording) -> io::Result<Bucket> {
        let Store::RequestedBucket(sealed) = &recording.store else {
            return self.node_bucket(recording);
        };
        let sealed = BASE64_STANDARD.decode(sealed).map_err(io::Error::other)?;
        let mut json = Vec::new();
        decrypt(self.keys, &mut sealed.as_slice(), &mut json)?;
        Ok(serde_json::from_slice(&json)?)
    }

    fn node_bucket(&self, recording: &Recording) -> io::Result<Bucket> {
        let bucket = self.config.bucket.clone();
        let has_file = |bucket: &Bucket| former_url(recording, bucket).is_none();
        // The nodes of other regions have buckets of their own, and their own credentials.
        if recording.is_foreign && !bucket.as_ref().is_some_and(has_file) {
            return Err(io::Error::other(
                "the file is not in this node's bucket: ask a node whose `[recordings.s3]` names the bucket in the recording's location",
            ));
        }
        bucket.ok_or_else(|| {
            io::Error::other("the node no longer has a bucket: set `[recordings.s3]` again")
        })
    }

    async fn open(&self, recording: &Recording, bucket: &Bucket) -> io::Result<OpenBucket> {
        let chosen_by = match recording.store {
            Store::RequestedBucket(_) => ChosenBy::ApiClient,
            Store::NodeBucket | Store::Directory => ChosenBy::Operator,
        };
        self.connections.open(bucket, chosen_by).await
    }
}

/// Sends the file for the attempt with this index, and returns the version of the object.
async fn put<F: Future<Output = ()>>(
    store: &OpenBucket,
    recording: &mut Recording,
    index: usize,
    save: impl Fn(Recording) -> F,
) -> io::Result<Option<String>> {
    let key = key(&recording.attempts[index].key)?;
    let file = File::open(&recording.location).await?;
    let content_type = if recording.is_encrypted {
        "application/octet-stream".to_owned()
    } else {
        format!("audio/{}", recording.format.extension())
    };
    if recording.size <= PART_OCTETS {
        save(recording.clone()).await;
        return store.put(&key, file, content_type).await;
    }
    let id = store.begin_multipart(&key, content_type).await?;
    recording.attempts[index].multipart = Some(id.clone());
    save(recording.clone()).await;
    let uploaded = store.put_parts(&key, &id, file).await;
    if uploaded.is_err() {
        // Stores charge for the parts. The first error is the one to report, and the next attempt aborts again.
        let _ = store.abort_multipart(&key, &id).await;
    }
    uploaded
}

async fn abort_multipart(store: &OpenBucket, attempt: &Attempt) -> io::Result<()> {
    match &attempt.multipart {
        Some(id) => store.abort_multipart(&key(&attempt.key)?, id).await,
        None => Ok(()),
    }
}

/// The URL of the bucket that a file was uploaded to, unless that is `present`.
fn former_url<'a>(recording: &'a Recording, present: &Bucket) -> Option<&'a str> {
    let name = format!("/{}", recording.file_name());
    let url = recording.location.strip_suffix(&name)?;
    (recording.is_in_bucket() && url != present.url()).then_some(url)
}

fn out_of_reach(url: &str) -> io::Error {
    io::Error::other(format!(
        "the file is in {url}, for which the node has no credentials: name that store in `[recordings.s3]` again"
    ))
}

fn key(name: &str) -> io::Result<Key> {
    Key::parse(name).map_err(io::Error::other)
}
