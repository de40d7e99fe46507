//! Reads the sockets of a media thread, gives each packet to its call (*leg*), and reports the events that follow.
//! `index` is the leg's position in `Engine::legs`. `is_punctual` says that the thread is on schedule, so that `now` is
//! close to the packet's time of arrival.

use std::net::SocketAddr;
use std::os::fd::RawFd;
use std::time::Instant;

use nix::sys::epoll::{EpollEvent, EpollTimeout};
use tandem_rtp_proto::RtpPacket;
use tandem_tasks::fail_point;

use super::Engine;
use crate::dropped::DropReason;
use crate::event::MediaEvent;
use crate::leg::{Received, Work};
use crate::port_table::Token;
use crate::rtp_socket::MAX_PACKET_LEN;

/// Calls of `epoll_wait` in one slot at most.
const MAX_POLLS: usize = 4;
/// Sockets whose legs are prefetched together. The system calls for more would push the first out of the cache again.
const PREFETCHED_SOCKETS: usize = 32;
/// Packets discarded from an unused port at once: about as many as the kernel buffers.
const MAX_DISCARDED: usize = 512;

/// Reading sockets.
impl Engine {
    /// Reads one packet from each ready socket, and repeats that up to [`MAX_POLLS`] times.
    pub(super) fn read(&mut self, ready: &mut [EpollEvent], is_punctual: bool) {
        let now = Instant::now();
        for _ in 0..MAX_POLLS {
            let Ok(count @ 1..) = self.table.epoll.wait(ready, EpollTimeout::ZERO) else {
                return;
            };
            self.activity.note_packets(self.awake_legs(), now);
            // A packet must not overtake the command that opens its leg.
            self.take_commands(now);
            let mut has_more = false;
            for ready in ready[..count].chunks(PREFETCHED_SOCKETS) {
                has_more |= self.read_sockets(ready, now, is_punctual);
            }
            if !has_more {
                break;
            }
        }
    }

    /// Returns whether more packets may be waiting.
    fn read_sockets(&mut self, ready: &[EpollEvent], now: Instant, is_punctual: bool) -> bool {
        let mut buffer = [0; MAX_PACKET_LEN];
        let tokens = ready.iter().map(Token::of);
        let legs = tokens
            .clone()
            .filter_map(|token| self.table.leg(token.socket));
        self.prefetch(legs, Work::Receive);
        let mut has_more = false;
        for token in tokens {
            if token.socket == Token::SHARED {
                has_more |= self.read_shared(token.is_rtcp, now, is_punctual);
                continue;
            }
            // Only one packet is read from this socket, so it may have another.
            has_more = true;
            let Some(index) = self.table.leg(token.socket) else {
                self.discard(token.socket, &mut buffer, now);
                continue;
            };
            let sockets = self.legs[index].as_ref().and_then(|leg| leg.sockets());
            let Some((count, source)) =
                sockets.and_then(|sockets| sockets.receive(token.is_rtcp, &mut buffer))
            else {
                continue;
            };
            let octets = &mut buffer[..count];
            self.receive(index, octets, source, token.is_rtcp, now, is_punctual);
        }
        has_more
    }

    /// Empties the socket of an ended call, so that the next call finds nothing in it.
    fn discard(&mut self, id: RawFd, buffer: &mut [u8], now: Instant) {
        let Some(socket) = self.table.socket(id) else {
            return;
        };
        for _ in 0..MAX_DISCARDED {
            let Some((count, source)) = socket.receive(buffer) else {
                return;
            };
            // Keep-alives do not count as late media.
            if RtpPacket::parse(&buffer[..count]).is_ok() {
                self.table.count_late(id, source, now);
            }
        }
    }

    /// Gives a datagram to its leg.
    pub(super) fn receive(
        &mut self,
        index: usize,
        octets: &mut [u8],
        source: SocketAddr,
        is_rtcp: bool,
        now: Instant,
        is_punctual: bool,
    ) {
        self.wake_leg(index);
        self.for_leg(index, |engine| {
            fail_point("rtp-packet", source.port());
            if is_rtcp {
                engine.receive_rtcp(index, octets, source, now);
            } else {
                engine.receive_rtp(index, octets, source, now, is_punctual);
            }
        });
    }

    fn receive_rtcp(&mut self, index: usize, octets: &mut [u8], source: SocketAddr, now: Instant) {
        let Some(leg) = self.legs[index].as_mut() else {
            return;
        };
        leg.receive_rtcp(octets, source, now);
        if leg.take_return() {
            self.events.media_event(leg.cookie(), MediaEvent::Returned);
        }
    }

    fn receive_rtp(
        &mut self,
        index: usize,
        octets: &mut [u8],
        source: SocketAddr,
        now: Instant,
        is_punctual: bool,
    ) {
        let Some(leg) = self.legs[index].as_mut() else {
            return;
        };
        let received = leg.receive(octets, source, now, is_punctual);
        if leg.take_return() {
            let back = MediaEvent::Returned;
            self.events.media_event(leg.cookie(), back);
        }
        match received {
            Received::KeepAlive => return,
            Received::Dropped(reason) => return self.counters.drop_one(reason),
            Received::OtherPayloadType(number) => {
                let event = MediaEvent::OtherPayloadType(number);
                self.events.media_event(leg.cookie(), event);
                return self.counters.drop_one(DropReason::PayloadType);
            }
            Received::FirstForeign => {
                let event = MediaEvent::Foreign(source);
                self.events.media_event(leg.cookie(), event);
                return self.counters.drop_one(DropReason::ForeignSource);
            }
            Received::Audio => {}
            Received::NotReceiving => self.counters.dropped.add(DropReason::NotReceiving, 1),
            Received::Digit(digit) => self
                .events
                .media_event(leg.cookie(), MediaEvent::Digit(digit)),
        }
        if let Some(source) = leg.take_new_source() {
            let latched = MediaEvent::Latched(source);
            self.events.media_event(leg.cookie(), latched);
        }
        self.unreported.packets_in += 1;
        self.open_rtcp(index, now);
        // A late thread goes by its schedule, or it would conceal the frames that still wait in the socket.
        let played_at = if is_punctual { now } else { self.slot_due };
        self.pass_on(index, played_at);
    }
}
