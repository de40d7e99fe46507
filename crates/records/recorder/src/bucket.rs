//! Access to S3-compatible object stores, to which finished recordings are uploaded.

use std::io;
use std::ops::Range;
use std::time::Duration;

use http::{Method, StatusCode};
use object_store::aws::{AmazonS3, AmazonS3Builder, AwsCredentialProvider, Checksum};
use object_store::multipart::MultipartStore as _;
use object_store::path::Path;
use object_store::signer::{SignedUrlOptions, Signer as _};
use object_store::{Attribute, Attributes, ObjectStore as _, ObjectStoreExt as _, RetryConfig};
use serde::{Deserialize, Serialize};
use tokio::fs::File;
use tokio::io::AsyncReadExt as _;

use crate::http_client::{Transport, Version};

/// The bytes of one request of an upload. S3 requires at least 5 MiB.
pub(crate) const PART_OCTETS: u64 = 8 << 20;
/// Immediate repetitions of a failed request. The archive repeats the whole upload later.
const MAX_RETRIES: usize = 2;
/// As long as S3 accepts a request's signature.
const SIGNATURE_LIFE: Duration = Duration::from_secs(900);

/// A bucket of an S3-compatible store.
#[derive(Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Bucket {
    pub name: String,
    /// The URL of the store, without the bucket; empty for Amazon S3.
    pub endpoint: String,
    /// Empty for `us-east-1`.
    pub region: String,
    /// Empty for the node's own credentials at AWS.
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

    /// The bucket with this URL, if the same credentials are meant for its store.
    pub(crate) fn beside(&self, url: &str) -> Option<Self> {
        let (endpoint, name) = url.rsplit_once('/')?;
        let mut other = Self {
            name: name.to_owned(),
            ..self.clone()
        };
        // Amazon S3 has an endpoint for each region.
        if let Some(host) = endpoint.strip_prefix("https://s3.")
            && let Some(region) = host.strip_suffix(".amazonaws.com")
            && self.endpoint.is_empty()
        {
            region.clone_into(&mut other.region);
        }
        (other.url() == url && other.check().is_ok()).then_some(other)
    }

    /// Lacks the credentials.
    pub(crate) fn builder(&self, transport: Transport) -> AmazonS3Builder {
        AmazonS3Builder::new()
            .with_http_connector(transport)
            .with_retry(RetryConfig {
                max_retries: MAX_RETRIES,
                ..RetryConfig::default()
            })
            .with_endpoint(self.endpoint())
            .with_allow_http(true)
            // Several stores lack DeleteObjects.
            .with_disable_bulk_delete(true)
            // A bucket with Object Lock refuses uploads without one.
            .with_checksum_algorithm(Checksum::SHA256)
            .with_region(self.region())
            .with_bucket_name(&self.name)
    }

    /// `credentials` take the place of the bucket's key.
    pub(crate) fn connect(
        &self,
        transport: Transport,
        credentials: Option<AwsCredentialProvider>,
    ) -> io::Result<OpenBucket> {
        let mut builder = self.builder(transport.clone());
        builder = match credentials {
            Some(credentials) => builder.with_credentials(credentials),
            None => builder
                .with_access_key_id(&self.access_key)
                .with_secret_access_key(&self.secret),
        };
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

/// The object under a key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Presence {
    Absent,
    /// In bytes.
    Size(u64),
    /// The credentials may not read.
    Unknown,
}

impl OpenBucket {
    pub(crate) async fn look_up(&self, key: &Path) -> io::Result<Presence> {
        match self.store.head(key).await {
            Ok(object) => Ok(Presence::Size(object.size)),
            Err(object_store::Error::PermissionDenied { .. }) => Ok(Presence::Unknown),
            Err(object_store::Error::NotFound { .. }) => Ok(Presence::Absent),
            Err(_) => Err(self.transport.fault()),
        }
    }

    pub(crate) async fn read(&self, key: &Path, range: Range<u64>) -> io::Result<Vec<u8>> {
        Ok(self.checked(self.store.get_range(key, range).await)?.into())
    }

    /// Deletes every version of an object, or only those of this `size`. `version` is one that is known. Deleting a missing object succeeds.
    pub(crate) async fn delete(
        &self,
        key: &Path,
        version: Option<&str>,
        size: Option<u64>,
    ) -> io::Result<()> {
        if let Some(version) = version {
            self.delete_version(key, version).await?;
        }
        let presence = self.look_up(key).await?;
        let has_versions = self.transport.version().is_some();
        match presence {
            Presence::Size(found) if size.is_some_and(|size| size != found) => {
                if !has_versions {
                    return Ok(());
                }
            }
            // Only another program can have added a version.
            Presence::Absent | Presence::Unknown if version.is_some() && !has_versions => {
                return Ok(());
            }
            Presence::Size(_) | Presence::Absent | Presence::Unknown => {
                self.unless_missing(self.store.delete(key).await)?;
                // A bucket with versions has only hidden the object behind a marker.
                let Some(Version::Marker(marker)) = self.transport.version() else {
                    return Ok(());
                };
                self.delete_version(key, &marker).await?;
            }
        }
        let query = [("versions", ""), ("prefix", key.as_ref())];
        let listing = self.send(Method::GET, &Path::default(), &query).await?;
        let versions = listing.and_then(|xml| versions_of(&xml, key.as_ref(), size));
        for version in versions.ok_or_else(|| self.transport.fault())? {
            self.delete_version(key, &version).await?;
        }
        Ok(())
    }

    async fn delete_version(&self, key: &Path, version: &str) -> io::Result<()> {
        let query = [("versionId", version)];
        self.send(Method::DELETE, key, &query).await.map(drop)
    }

    /// Sends a request about versions, which the library only signs. Returns the body, or `None` for 404.
    async fn send(
        &self,
        method: Method,
        key: &Path,
        query: &[(&str, &str)],
    ) -> io::Result<Option<String>> {
        let options = SignedUrlOptions::new().with_query(query.iter().copied());
        let signing = self
            .store
            .signed_url_opts(method.clone(), key, SIGNATURE_LIFE, &options);
        let url = self.checked(signing.await)?;
        match self.transport.send(method, url.as_str()).await {
            Some((status, body)) if status.is_success() => Ok(Some(body)),
            Some((StatusCode::NOT_FOUND, _)) => Ok(None),
            Some((status, _)) if status.is_client_error() => Err(io::Error::other(format!(
                "the store answers {status}, and keeps a version of the file: wait until its Object Lock ends, or allow s3:DeleteObjectVersion and s3:ListBucketVersions"
            ))),
            Some(_) | None => Err(self.transport.fault()),
        }
    }

    /// Uploads a file of at most [`PART_OCTETS`], and returns its version.
    pub(crate) async fn put(
        &self,
        key: &Path,
        mut file: File,
        content_type: String,
    ) -> io::Result<Option<String>> {
        let whole = read_part(&mut file).await?.into();
        let put = self
            .store
            .put_opts(key, whole, attributes(content_type).into());
        Ok(self.checked(put.await)?.version)
    }

    /// Returns the id of the upload.
    pub(crate) async fn begin_multipart(
        &self,
        key: &Path,
        content_type: String,
    ) -> io::Result<String> {
        let options = attributes(content_type).into();
        self.checked(self.store.create_multipart_opts(key, options).await)
    }

    /// Returns the version of the object.
    pub(crate) async fn put_parts(
        &self,
        key: &Path,
        id: &String,
        mut file: File,
    ) -> io::Result<Option<String>> {
        let mut parts = Vec::new();
        loop {
            let part = read_part(&mut file).await?;
            if part.is_empty() {
                let completion = self.store.complete_multipart(key, id, parts);
                return Ok(self.checked(completion.await)?.version);
            }
            let put = self.store.put_part(key, id, parts.len(), part.into());
            parts.push(self.checked(put.await)?);
        }
    }

    /// Aborting an upload that has ended succeeds.
    pub(crate) async fn abort_multipart(&self, key: &Path, id: &String) -> io::Result<()> {
        self.unless_missing(self.store.abort_multipart(key, id).await)
    }

    /// Whether any request has had an unknown outcome.
    pub(crate) fn has_failed(&self) -> bool {
        self.transport.has_failed()
    }

    /// Whether the store has certainly not carried out the last request, nor an earlier transmission of it.
    pub(crate) fn has_only_refused(&self) -> bool {
        self.transport.is_refused() && !self.has_failed()
    }

    fn unless_missing(&self, result: object_store::Result<()>) -> io::Result<()> {
        match result {
            Err(object_store::Error::NotFound { .. }) => Ok(()),
            result => self.checked(result),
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

fn attributes(content_type: String) -> Attributes {
    Attributes::from_iter([(Attribute::ContentType, content_type)])
}

/// The versions of a key, or those with this size, from the response to ListObjectVersions. `None` unless that is a complete list.
fn versions_of(xml: &str, key: &str, size: Option<u64>) -> Option<Vec<String>> {
    fn field<'a>(node: roxmltree::Node<'a, '_>, name: &str) -> Option<&'a str> {
        node.children()
            .find(|child| child.has_tag_name(name))?
            .text()
    }
    let document = roxmltree::Document::parse(xml).ok()?;
    let list = document.root_element();
    if !list.has_tag_name("ListVersionsResult") || field(list, "IsTruncated") == Some("true") {
        return None;
    }
    list.children()
        .filter(|one| one.has_tag_name("Version") && field(*one, "Key") == Some(key))
        // An earlier file may have had the same name.
        .filter(|one| {
            field(*one, "Size")
                .zip(size)
                .is_none_or(|(text, size)| text.parse() == Ok(size))
        })
        .map(|one| field(one, "VersionId").map(str::to_owned))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_versions_of_the_same_file_are_chosen() {
        let row = |kind, key, id, size| {
            format!(
                "<{kind}><Key>{key}</Key><VersionId>{id}</VersionId><Size>{size}</Size></{kind}>"
            )
        };
        let rows = [
            row("Version", "a&amp;b.wav", "v1", 7),
            row("Version", "a&amp;b.wav", "v2", 8),
            row("Version", "a&amp;b.wav.enc", "v3", 7),
            row("DeleteMarker", "a&amp;b.wav", "v4", 7),
            row("Version", "a&amp;b.wav", "null", 7),
        ]
        .concat();
        let versions = |is_truncated| {
            let xml = format!(
                r#"<ListVersionsResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><IsTruncated>{is_truncated}</IsTruncated>{rows}</ListVersionsResult>"#
            );
            versions_of(&xml, "a&b.wav", Some(7))
        };
        assert_eq!(versions(false), Some(vec!["v1".into(), "null".into()]));
        assert_eq!(versions(true), None);
        assert_eq!(versions_of("<ListBucketResult/>", "a", None), None);
    }

    #[test]
    fn credentials_stay_at_their_store() {
        let bucket = |endpoint: &str| Bucket {
            name: "new".into(),
            endpoint: endpoint.into(),
            ..Bucket::default()
        };
        for (endpoint, url, is_beside) in [
            (
                "https://s3.example.com/",
                "https://s3.example.com/old",
                true,
            ),
            ("https://s3.example.com", "https://example.com/old", false),
            ("", "https://s3.eu-west-1.amazonaws.com/old", true),
            ("", "https://s3.example.com/x.amazonaws.com/old", false),
            (
                "https://s3.example.com",
                "https://s3.eu-west-1.amazonaws.com/old",
                false,
            ),
        ] {
            let found = bucket(endpoint).beside(url).map(|other| other.url());
            assert_eq!(found.as_deref(), is_beside.then_some(url));
        }
    }
}
