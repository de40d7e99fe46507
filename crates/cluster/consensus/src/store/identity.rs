//! The identity file, which names the owner of a data directory.
//!
//! ```text
//! "tandem node 1 " node id, then the lines "cluster " and its name, and "disk " and its id
//! ```

use std::fs;
use std::io;
use std::path::Path;

use super::replace_file;
use crate::types::RaftId;

const FILE: &str = "identity";
const HEADER: &str = "tandem node 1 ";
const CLUSTER: &str = "cluster ";
const DISK: &str = "disk ";

/// The owner of a directory.
pub(crate) struct Identity {
    pub(crate) id: RaftId,
    pub(crate) cluster: String,
}

impl Identity {
    /// Reads the owner of a directory; `None` if it has none.
    pub(crate) fn read(dir: &Path) -> io::Result<Option<Self>> {
        let text = match fs::read_to_string(dir.join(FILE)) {
            Ok(text) => text,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(error),
        };
        let broken = || io::Error::new(io::ErrorKind::InvalidData, "the file is malformed");
        parse(&text).map(Some).ok_or_else(broken)
    }

    /// Writes the file. The file is durable when this returns.
    pub(crate) fn write(dir: &Path, id: RaftId, cluster: &str) -> io::Result<()> {
        let RaftId { node, disk } = id;
        let text = format!("{HEADER}{node}\n{CLUSTER}{cluster}\n{DISK}{disk}\n");
        replace_file(&dir.join(FILE), text.as_bytes())
    }
}

fn parse(text: &str) -> Option<Identity> {
    let mut lines = text.lines();
    let node = lines.next()?.strip_prefix(HEADER)?.trim().parse().ok()?;
    let cluster = lines.next()?.strip_prefix(CLUSTER)?.to_owned();
    let disk = lines.next()?.strip_prefix(DISK)?.parse().ok()?;
    let id = RaftId { node, disk };
    Some(Identity { id, cluster })
}
