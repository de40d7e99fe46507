//! The time at which input has entered its socket.

use std::io::{self, IoSliceMut, Read};
use std::net::TcpStream;
use std::os::fd::AsRawFd as _;
use std::time::{Duration, Instant};

use nix::sys::socket::{ControlMessageOwned, MsgFlags, recvmsg};
use nix::time::ClockId;

/// Room for the control message with one stamp.
const CONTROL_OCTETS: usize = 64;

/// One reading of both clocks. The kernel stamps input with the wall clock, and timers need an `Instant`.
#[derive(Clone, Copy)]
pub(crate) struct Clocks {
    wall: Duration,
    pub(crate) now: Instant,
}

impl Clocks {
    pub(crate) fn read() -> Self {
        let wall = ClockId::CLOCK_REALTIME.now();
        Self {
            wall: wall.map_or(Duration::ZERO, Duration::from),
            now: Instant::now(),
        }
    }

    /// `None` if the control message is no stamp.
    pub(crate) fn arrival(self, message: &ControlMessageOwned) -> Option<Instant> {
        let ControlMessageOwned::ScmTimestampns(stamp) = message else {
            return None;
        };
        self.now
            .checked_sub(self.wall.saturating_sub((*stamp).into()))
    }
}

/// Reads a connection, and notes when the last octet of each read has arrived.
///
/// The kernel joins a few segments that wait, and keeps the latest of their stamps. So octets may be older than their stamp.
pub(crate) struct StampedReader<'a> {
    pub(crate) stream: &'a TcpStream,
    pub(crate) arrived_at: &'a mut Instant,
}

impl Read for StampedReader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        // Control messages must be aligned like their header.
        #[repr(align(8))]
        struct Control([u8; CONTROL_OCTETS]);
        let mut control = Control([0; CONTROL_OCTETS]);
        let mut slices = [IoSliceMut::new(buffer)];
        let socket = self.stream.as_raw_fd();
        let received = recvmsg::<()>(socket, &mut slices, Some(&mut control.0), MsgFlags::empty())?;
        let clocks = Clocks::read();
        let mut messages = received.cmsgs().into_iter().flatten();
        let arrival = messages.find_map(|message| clocks.arrival(&message));
        *self.arrived_at = arrival.unwrap_or(clocks.now);
        Ok(received.bytes)
    }
}
