//! Certificates for TLS between nodes, for operators without an authority of their own.

use std::fs::OpenOptions;
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use clap::Subcommand;
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose,
};
use serde_json::json;
use tandem_user_files::Pem;

use crate::CliError;
use crate::output::table::record;
use crate::output::{Output, show};

/// Name in every node's certificate. Nodes verify the authority, not the host.
const NODE_NAME: &str = "tandem-node";
/// Common name of the authority.
const AUTHORITY: &str = "Tandem cluster authority";
/// File name of the authority's certificate and key, without extension.
const CA: &str = "ca";

/// Commands for certificates.
#[derive(Debug, Subcommand)]
pub enum CertCommand {
    /// Create a certificate authority (CA): ca.pem and ca.key
    Ca {
        /// Directory for the files
        #[arg(long, value_name = "DIR", default_value = ".")]
        dir: PathBuf,
        /// Output options.
        #[command(flatten)]
        output: Output,
    },
    /// Create a certificate and key for a node, signed by the CA in --dir
    Node {
        /// Name of the node; the files are NAME.pem and NAME.key
        #[arg(value_name = "NAME")]
        name: String,
        /// Directory of the CA and of the new files
        #[arg(long, value_name = "DIR", default_value = ".")]
        dir: PathBuf,
        /// Host name or address to add to the certificate, for other tools; nodes do not check it
        #[arg(long, value_name = "HOST")]
        host: Vec<String>,
        /// Output options.
        #[command(flatten)]
        output: Output,
    },
}

pub(super) fn run(command: &CertCommand, out: &mut dyn Write) -> Result<(), CliError> {
    let (CertCommand::Ca { dir, output } | CertCommand::Node { dir, output, .. }) = command;
    let (name, cert, key) = match command {
        CertCommand::Ca { .. } => {
            let key = KeyPair::generate().map_err(creation_fault)?;
            let cert = authority().self_signed(&key).map_err(creation_fault)?;
            (CA, cert.pem(), key.serialize_pem())
        }
        CertCommand::Node { name, host, .. } => {
            let (cert, key) = node(dir, name, host)?;
            (name.as_str(), cert, key)
        }
    };
    let key = write_new(&dir.join(format!("{name}.key")), &key, 0o600)?;
    let cert = write_new(&dir.join(format!("{name}.pem")), &cert, 0o644)?;
    let files = json!({"certificate": cert.to_string_lossy(), "key": key.to_string_lossy()});
    show(output, &files, out, record)
}

fn authority() -> CertificateParams {
    let mut params = CertificateParams::default();
    params
        .distinguished_name
        .push(DnType::CommonName, AUTHORITY);
    // A path length of 0 allows no intermediate authorities (RFC 5280 §4.2.1.9).
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    params
}

/// Creates a node's certificate and key, signed by the CA in `dir`.
fn node(dir: &Path, name: &str, hosts: &[String]) -> Result<(String, String), CliError> {
    if name == CA {
        let text = format!("{name:?} is reserved for the CA: choose another name for the node");
        return Err(CliError::Input(text));
    }
    let file = dir.join(format!("{CA}.key"));
    let pem = std::fs::read(&file).map_err(|error| {
        let file = file.display();
        let dir = dir.display();
        CliError::Input(format!(
            "{file}: {error}: create the CA first, with `tandem cluster cert ca --dir {dir}`"
        ))
    })?;
    let unusable = |cause: String| CliError::Input(format!("{}: {cause}", file.display()));
    let ca = Pem::new(&pem)
        .private_key()
        .map_err(|error| unusable(error.to_string()))?;
    let ca = KeyPair::try_from(&ca).map_err(|error| {
        unusable(format!(
            "{error}: use the key that `tandem cluster cert ca` has created"
        ))
    })?;
    let names = std::iter::once(NODE_NAME.to_owned()).chain(hosts.iter().cloned());
    let mut params = CertificateParams::new(names.collect::<Vec<_>>()).map_err(|error| {
        CliError::Input(format!(
            "--host: {error}: write host names and IP addresses"
        ))
    })?;
    params.distinguished_name.push(DnType::CommonName, name);
    params.use_authority_key_identifier_extension = true;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    // A node shows the same certificate as a server and as a client of other nodes.
    params.extended_key_usages = vec![
        ExtendedKeyUsagePurpose::ServerAuth,
        ExtendedKeyUsagePurpose::ClientAuth,
    ];
    let key = KeyPair::generate().map_err(creation_fault)?;
    // `ca.pem` is not read: the authority's parameters are always the same, so its key is enough.
    let cert = params
        .signed_by(&key, &Issuer::new(authority(), ca))
        .map_err(creation_fault)?;
    Ok((cert.pem(), key.serialize_pem()))
}

/// Writes a new file; an existing one is an error.
fn write_new(path: &Path, text: &str, mode: u32) -> Result<PathBuf, CliError> {
    let write_fault = |error: io::Error| {
        let remedy = if error.kind() == io::ErrorKind::AlreadyExists {
            "move the file away first; nodes may still use it"
        } else {
            "set --dir to an existing directory in which you may create files"
        };
        CliError::Input(format!("{}: {error}: {remedy}", path.display()))
    };
    let mut options = OpenOptions::new();
    options.write(true).create_new(true).mode(mode);
    let mut file = options.open(path).map_err(write_fault)?;
    file.write_all(text.as_bytes()).map_err(write_fault)?;
    Ok(path.to_owned())
}

#[expect(
    clippy::needless_pass_by_value,
    reason = "`map_err` passes the error by value"
)]
fn creation_fault(error: rcgen::Error) -> CliError {
    CliError::Input(format!("the certificate could not be created: {error}"))
}
