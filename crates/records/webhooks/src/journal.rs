use std::fs::{self, File};
use std::io::{self, BufReader, Read, Write as _};
use std::path::{Path, PathBuf};

use prost::Message as _;

use crate::record::{Batch, Record};

/// A frame begins with the length and the CRC-32 of its batch, both in network byte order.
const HEADER_OCTETS: usize = 8;
/// Records in each frame of a snapshot, so that a snapshot is never in memory twice.
const SNAPSHOT_BATCH: usize = 256;

/// The file with the records of the outbox. All methods block.
pub(crate) struct Journal {
    path: PathBuf,
    file: File,
    octets: usize,
}

impl Journal {
    /// Opens or creates the file, and passes its records to `replay`. Skips damaged frames, and removes an incomplete one
    /// at the end.
    pub(crate) fn open(path: &Path, mut replay: impl FnMut(Record)) -> io::Result<Self> {
        let file = File::options()
            .read(true)
            .append(true)
            .create(true)
            .open(path)?;
        let mut reader = BufReader::new(&file);
        let mut octets = 0;
        while let Some((checksum, payload)) = read_frame(&mut reader)? {
            match Batch::decode(&*payload) {
                Ok(batch) if crc32fast::hash(&payload) == checksum => {
                    batch.records.into_iter().for_each(&mut replay)
                }
                Ok(_) | Err(_) => tracing::error!(
                    offset = octets,
                    "damaged webhook events were skipped: check the disk"
                ),
            }
            octets += HEADER_OCTETS + payload.len();
        }
        if file.metadata()?.len() > octets as u64 {
            tracing::warn!(
                offset = octets,
                "an incomplete write of webhook events was discarded"
            );
            file.set_len(octets as u64)?;
        }
        Ok(Self {
            path: path.to_owned(),
            file,
            octets,
        })
    }

    /// The length of the file.
    pub(crate) fn octets(&self) -> usize {
        self.octets
    }

    /// Appends records as one frame. After an error, the next write must be [`Self::replace`].
    pub(crate) fn append(&mut self, records: Vec<Record>) -> io::Result<()> {
        self.octets += write_frame(&self.file, records)?;
        Ok(())
    }

    /// Replaces all records atomically.
    pub(crate) fn replace(&mut self, records: &[Record]) -> io::Result<()> {
        let temporary = self.path.with_extension("new");
        let replaced = self.replace_by(&temporary, records);
        if replaced.is_err() {
            // The disk may be full. If the file stays, the next attempt truncates it.
            let _ = fs::remove_file(&temporary);
        }
        replaced
    }

    fn replace_by(&mut self, temporary: &Path, records: &[Record]) -> io::Result<()> {
        let mut octets = 0;
        self.file = tandem_disk::replace_via(&self.path, temporary, |file| {
            for batch in records.chunks(SNAPSHOT_BATCH) {
                octets += write_frame(file, batch.to_vec())?;
            }
            Ok(())
        })?;
        self.octets = octets;
        Ok(())
    }

    /// Makes the journal at `path` and its name survive a power failure. Writes may continue meanwhile.
    pub(crate) fn sync(path: &Path) -> io::Result<()> {
        File::open(path)?.sync_data()?;
        File::open(path.with_file_name("."))?.sync_all()
    }
}

/// Returns the length of the frame.
fn write_frame(mut file: &File, records: Vec<Record>) -> io::Result<usize> {
    let payload = Batch { records }.encode_to_vec();
    let length = u32::try_from(payload.len()).map_err(io::Error::other)?;
    let header = [length, crc32fast::hash(&payload)].map(u32::to_be_bytes);
    file.write_all(&[header.as_flattened(), &payload].concat())?;
    Ok(HEADER_OCTETS + payload.len())
}

/// Returns the checksum and the payload; `None` if no complete frame follows.
fn read_frame(reader: &mut impl Read) -> io::Result<Option<(u32, Vec<u8>)>> {
    let mut header = [[0; 4]; 2];
    match reader.read_exact(header.as_flattened_mut()) {
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(None),
        read => read?,
    }
    let [length, checksum] = header.map(u32::from_be_bytes);
    // The length may be damaged, so memory is not reserved in advance.
    let mut payload = Vec::new();
    let read = reader.take(length.into()).read_to_end(&mut payload)?;
    Ok((read == length as usize).then_some((checksum, payload)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::Change;

    fn open(path: &Path) -> (Journal, Vec<u64>) {
        let mut sequences = Vec::new();
        let journal = Journal::open(path, |record| sequences.push(record.sequence));
        (journal.expect("opened"), sequences)
    }

    #[test]
    fn torn_and_damaged_frames() {
        let record = |sequence| Record::new(sequence, Change::Removed(()));
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join("journal");
        let (mut journal, _) = open(&path);
        journal.append(vec![record(9)]).expect("written");
        journal.replace(&[record(1)]).expect("written");
        let first = journal.octets();
        journal.append(vec![record(2), record(3)]).expect("written");
        let mut whole = fs::read(&path).expect("read");
        for length in first..whole.len() {
            fs::write(&path, &whole[..length]).expect("written");
            open(&path).0.append(vec![record(4)]).expect("written");
            assert_eq!(open(&path).1, [1, 4], "{length}");
        }
        // The sequence number of the first record.
        whole[HEADER_OCTETS + 3] = 7;
        fs::write(&path, &whole).expect("written");
        assert_eq!(open(&path).1, [2, 3]);
    }
}
