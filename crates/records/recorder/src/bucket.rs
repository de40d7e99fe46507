//! Access to S3-compatible object stores, to which finished recordings are uploaded.

use std::io;
use std::ops::Range;

use object_store::aws::{AmazonS3, AmazonS3Builder};
use object_store::path::Path;
use object_store::{
    Attribute, Attributes, MultipartUpload, ObjectStore as _, ObjectStoreExt as _, RetryConfig,
};
use serde::{Deserialize, Serialize};
use tokio::fs::File;
use tokio::io::AsyncReadExt as _;

use crate::http_client::Transport;

/// The bytes of one request of an upload. S3 requires at least 5 MiB.
pub(crate) const PART_OCTETS: u64 = 8 << 20;
/// Immediate repetitions of a failed request. The archive repeats the whole upload later.
const MAX_RETRIES: usize = 2;

/// A bucket of an S3-compatible store.
#[derive(Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Bucket {
    pub name: String,
    /// The URL of the store, without the bucket; empty for Amazon S3.
    pub endpoint: String,
    /// Empty for `us-east-1`.
    pub region: String,
    /// Empty for the role of the EC2 instance.
    pub access_key: String,
    pub secret: String,
    /// Only for temporary credentials.
    pub session_token: String,
}

impl Bucket {
    /// Checks that the fields can be part of HTTP requests.
    ///
    /// # Errors
    /// The field as LiveKit names it, and the remedy.
    pub fn check(&self) -> Result<(), String> {
        let is_name = |text: &str| {
            text.bytes()
                .all(|octet| octet.is_ascii_alphanumeric() || b"-._".contains(&octet))
        };
        if self.name.is_empty() || !is_name(&self.name) {
            return Err(format!(
                "bucket {:?} is not a name: use letters, digits, dots and dashes",
                self.name
            ));
        }
        if !is_name(&self.region) {
            return Err(format!(
                "region {:?} is not a name: write one such as eu-central-1",
                self.region
            ));
        }
        let is_http = |url: url::Url| {
            matches!(url.scheme(), "http" | "https") && url.query().or(url.fragment()).is_none()
        };
        if !self.url().parse().is_ok_and(is_http) || self.url().parse::<http::Uri>().is_err() {
            return Err(format!(
                "endpoint {:?} is not a URL: write one such as https://s3.example.com",
                self.endpoint
            ));
        }
        let mut credentials = self.access_key.bytes().chain(self.session_token.bytes());
        if !credentials.all(|octet| octet.is_ascii_graphic()) {
            return Err(
                "access_key or session_token has blanks or unusual characters: copy it again"
                    .to_owned(),
            );
        }
        if self.access_key.is_empty() != self.secret.is_empty() {
            return Err("access_key and secret belong together: set both".to_owned());
        }
        Ok(())
    }

    /// The URL of the bucket.
    pub(crate) fn url(&self) -> String {
        format!("{}/{}", self.endpoint(), self.name)
    }

    /// Scheme, host and port in one spelling.
    pub(crate) fn origin(&self) -> String {
        let url = url::Url::parse(&self.endpoint());
        url.map(|url| url.origin().ascii_serialization())
            .unwrap_or_default()
    }

    pub(crate) fn connect(&self, transport: Transport) -> io::Result<OpenBucket> {
        let mut builder = AmazonS3Builder::new()
            .with_http_connector(transport.clone())
            .with_retry(RetryConfig {
                max_retries: MAX_RETRIES,
                ..RetryConfig::default()
            })
            .with_endpoint(self.endpoint())
            .with_allow_http(true)
            // Several stores lack DeleteObjects.
            .with_disable_bulk_delete(true)
            .with_region(self.region())
            .with_bucket_name(&self.name);
        if !self.access_key.is_empty() {
            builder = builder
                .with_access_key_id(&self.access_key)
                .with_secret_access_key(&self.secret);
        }
        if !self.session_token.is_empty() {
            builder = builder.with_token(&self.session_token);
        }
        Ok(OpenBucket {
            store: builder.build()?,
            transport,
        })
    }

    fn endpoint(&self) -> String {
        match self.endpoint.trim_end_matches('/') {
            "" => format!("https://s3.{}.amazonaws.com", self.region()),
            endpoint => endpoint.to_owned(),
        }
    }

    fn region(&self) -> &str {
        if self.region.is_empty() {
            "us-east-1"
        } else {
            &self.region
        }
    }
}

/// A bucket with its client. Errors contain nothing of the store's responses but their status.
pub(crate) struct OpenBucket {
    store: AmazonS3,
    transport: Transport,
}

impl OpenBucket {
    /// Whether an upload under this key could replace an object. Credentials that may only write can never rule that out.
    pub(crate) async fn may_contain(&self, key: &Path) -> io::Result<bool> {
        match self.store.head(key).await {
            Ok(_) | Err(object_store::Error::PermissionDenied { .. }) => Ok(true),
            Err(object_store::Error::NotFound { .. }) => Ok(false),
            Err(_) => Err(self.transport.fault()),
        }
    }

    pub(crate) async fn read(&self, key: &Path, range: Range<u64>) -> io::Result<Vec<u8>> {
        Ok(self.checked(self.store.get_range(key, range).await)?.into())
    }

    /// Deleting a missing object succeeds.
    pub(crate) async fn delete(&self, key: &Path) -> io::Result<()> {
        match self.store.delete(key).await {
            Err(object_store::Error::NotFound { .. }) => Ok(()),
            deleted => self.checked(deleted),
        }
    }

    /// Uploads a file, in parts if it is long.
    pub(crate) async fn upload(
        &self,
        key: &Path,
        mut file: File,
        content_type: String,
    ) -> io::Result<()> {
        let attributes = Attributes::from_iter([(Attribute::ContentType, content_type)]);
        if file.metadata().await?.len() <= PART_OCTETS {
            let whole = read_part(&mut file).await?.into();
            let put = self.store.put_opts(key, whole, attributes.into());
            return self.checked(put.await).map(drop);
        }
        let begun = self.store.put_multipart_opts(key, attributes.into());
        let mut upload = self.checked(begun.await)?;
        let uploaded = self.upload_parts(&mut *upload, &mut file).await;
        if uploaded.is_err() {
            // Stores charge for the parts of unfinished uploads. The first error is the one to report.
            let _ = upload.abort().await;
        }
        uploaded
    }

    async fn upload_parts(
        &self,
        upload: &mut dyn MultipartUpload,
        file: &mut File,
    ) -> io::Result<()> {
        loop {
            let part = read_part(file).await?;
            if part.is_empty() {
                return self.checked(upload.complete().await).map(drop);
            }
            self.checked(upload.put_part(part.into()).await)?;
        }
    }

    fn checked<T>(&self, result: object_store::Result<T>) -> io::Result<T> {
        result.map_err(|_| self.transport.fault())
    }
}

async fn read_part(file: &mut File) -> io::Result<Vec<u8>> {
    let mut part = Vec::new();
    file.take(PART_OCTETS).read_to_end(&mut part).await?;
    Ok(part)
}
