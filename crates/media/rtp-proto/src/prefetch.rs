/// Octets of a cache line on x86-64 and most ARM servers.
const LINE: usize = 64;

/// Begins to load a value into the processor's cache, and does not wait for it.
///
/// A stream's state leaves the cache between two of its packets. Loading that of many streams at once overlaps the waits.
#[inline]
pub fn prefetch<T: ?Sized>(value: &T) {
    let start = std::ptr::from_ref(value).cast::<u8>();
    let size = size_of_val(value);
    // The last octet is named too, because a value that is not aligned reaches into one more line.
    for offset in (0..size).step_by(LINE).chain(size.checked_sub(1)) {
        branches::prefetch_read_data::<_, 0>(start.wrapping_add(offset));
    }
}
