//! Sorted rows of a fixed size, in memory or in a file that never changes.
//!
//! Rows are read in *pages* of 128. The first row of each page stays in memory, so a search reads only the pages that
//! can contain its keys.
//!
//! ```text
//! file  = "TNDMIDX3", number of rows (u32), a block with the first row of each page, a block for each page
//! block = rows, their CRC-32; big-endian
//! ```

use std::fs::File;
use std::io::{self, Read as _, Write as _};
use std::ops::RangeInclusive;
use std::os::unix::fs::FileExt as _;
use std::path::Path;

const MAGIC: [u8; 8] = *b"TNDMIDX3";
const HEAD_BYTES: usize = MAGIC.len() + 4;
const CHECKSUM_BYTES: usize = 4;

/// Rows that are read together: 4 to 7 KiB. One of them stays in memory.
const PAGE_ROWS: usize = 128;

pub(super) trait Row: Copy {
    const BYTES: usize;

    /// Takes a row from at least [`Self::BYTES`] bytes.
    fn read(bytes: &mut &[u8]) -> Self;
    fn write(&self, bytes: &mut Vec<u8>);
}

pub(super) struct Table<R> {
    count: usize,
    /// The first row of each page.
    firsts: Vec<R>,
    pages: Pages<R>,
}

enum Pages<R> {
    Memory(Vec<R>),
    File(File),
}

impl<R: Row> Table<R> {
    pub(super) fn new(sorted: Vec<R>) -> Self {
        Self {
            count: sorted.len(),
            firsts: sorted.iter().step_by(PAGE_ROWS).copied().collect(),
            pages: Pages::Memory(sorted),
        }
    }

    pub(super) fn open(path: &Path) -> io::Result<Self> {
        let mut file = File::open(path)?;
        let mut head = [0; HEAD_BYTES];
        file.read_exact(&mut head)?;
        let count = head.strip_prefix(&MAGIC).and_then(<[u8]>::first_chunk);
        let count = u32::from_be_bytes(*count.ok_or_else(corrupt)?) as usize;
        let pages = count.div_ceil(PAGE_ROWS);
        let length =
            HEAD_BYTES + block_bytes::<R>(pages) + count * R::BYTES + pages * CHECKSUM_BYTES;
        // The count has no checksum, so it is checked against the file before memory is allocated for it.
        if file.metadata()?.len() != length as u64 {
            return Err(corrupt());
        }
        Ok(Self {
            count,
            firsts: read_block(&file, HEAD_BYTES, pages)?,
            pages: Pages::File(file),
        })
    }

    /// After a power cut, the file is complete or absent.
    pub(super) fn write(&self, path: &Path) -> io::Result<()> {
        let count = u32::try_from(self.count).map_err(io::Error::other)?;
        let mut bytes = [&MAGIC[..], &count.to_be_bytes()].concat();
        write_block(&mut bytes, &self.firsts);
        for page in 0..self.firsts.len() {
            write_block(&mut bytes, &self.page(page)?);
        }
        let next = path.with_file_name("table.new");
        tandem_disk::replace_via(path, &next, |file| file.write_all(&bytes))?;
        Ok(())
    }

    pub(super) fn count(&self) -> usize {
        self.count
    }

    pub(super) fn to_vec(&self) -> io::Result<Vec<R>> {
        let mut rows = Vec::with_capacity(self.count);
        for page in 0..self.firsts.len() {
            rows.extend(self.page(page)?);
        }
        Ok(rows)
    }

    /// The rows whose `key` is in a range; they must be sorted by it. Pages are read when the iterator reaches them.
    pub(super) fn range<K: Ord>(
        &self,
        key: fn(&R) -> K,
        keys: RangeInclusive<K>,
    ) -> impl DoubleEndedIterator<Item = io::Result<R>> {
        let (low, high) = keys.into_inner();
        let within = move |rows: &[R]| {
            let end = rows.partition_point(|row| key(row) <= high);
            rows[..end].partition_point(|row| key(row) < low)..end
        };
        let pages = within(&self.firsts);
        // The previous page begins before the range, but may reach into it.
        (pages.start.saturating_sub(1)..pages.end).flat_map(move |page| match self.page(page) {
            Ok(rows) => rows[within(&rows)].iter().copied().map(Ok).collect(),
            Err(error) => vec![Err(error)],
        })
    }

    fn page(&self, page: usize) -> io::Result<Vec<R>> {
        let rows = page * PAGE_ROWS..self.count.min((page + 1) * PAGE_ROWS);
        match &self.pages {
            Pages::Memory(all) => Ok(all[rows].to_vec()),
            Pages::File(file) => {
                let start = HEAD_BYTES + block_bytes::<R>(self.firsts.len());
                read_block(file, start + page * block_bytes::<R>(PAGE_ROWS), rows.len())
            }
        }
    }
}

fn block_bytes<R: Row>(rows: usize) -> usize {
    rows * R::BYTES + CHECKSUM_BYTES
}

fn write_block<R: Row>(bytes: &mut Vec<u8>, rows: &[R]) {
    let start = bytes.len();
    for row in rows {
        row.write(bytes);
    }
    let checksum = crc32fast::hash(&bytes[start..]);
    bytes.extend(checksum.to_be_bytes());
}

fn read_block<R: Row>(file: &File, offset: usize, count: usize) -> io::Result<Vec<R>> {
    let mut block = vec![0; block_bytes::<R>(count)];
    file.read_exact_at(&mut block, offset as u64)?;
    let (rows, checksum) = block.split_at(count * R::BYTES);
    if crc32fast::hash(rows).to_be_bytes() != checksum {
        return Err(corrupt());
    }
    let rows = rows.chunks_exact(R::BYTES);
    Ok(rows.map(|mut row| R::read(&mut row)).collect())
}

pub(super) fn corrupt() -> io::Error {
    let text = "its index is corrupt: delete the files *.revisions and *.versions in the folder `journal`, and restart the node";
    io::Error::new(io::ErrorKind::InvalidData, text)
}
