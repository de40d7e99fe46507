//! The size of messages between nodes.

use prost::Message;

/// The longest message between nodes, in bytes. Every generated client and server of `tandem.internal.v1` refuses to write
/// or read a longer one.
pub const MAX_MESSAGE_LEN: usize = 64 << 20;

/// The bytes after which a page of a list ends. It equals the flow-control window of a stream, so a page needs few round trips.
pub const PAGE_LEN: usize = 1 << 20;

/// The first items of a list.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Page<T> {
    /// In the order of the list.
    pub items: Vec<T>,
    /// Whether the list has further items.
    pub has_more: bool,
}

impl<T: Message> Page<T> {
    /// Takes items while they fit into `max_len` bytes as a repeated field. The first one is taken even if it is longer, so
    /// that a reader always advances.
    pub fn new(list: impl IntoIterator<Item = T>, max_len: usize) -> Self {
        let mut items = Vec::new();
        let mut len = 0;
        for item in list {
            len += prost::encoding::message::encoded_len(1, &item);
            if len > max_len && !items.is_empty() {
                return Self {
                    items,
                    has_more: true,
                };
            }
            items.push(item);
        }
        Self {
            items,
            has_more: false,
        }
    }
}
