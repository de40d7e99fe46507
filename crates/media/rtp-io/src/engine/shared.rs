//! Reads the *shared port*: one RTP port, and the RTCP port above it, for many calls, bound once on each local address.
//! One media thread (*shard*) reads it, and looks up the call (*leg*) of each packet in the port's `Directory`. A
//! packet for a leg of another shard is sent there as a command.

use std::sync::Arc;
use std::time::Instant;

use super::Engine;
use crate::batch::BATCH;
use crate::command::Command;
use crate::leg::Work;
use crate::port_table::Token;
use crate::shared_port::{Datagram, SharedPort};
use crate::{DropReason, LegId};

/// Batches read from a socket in a row, so that a flood leaves time for sending.
const MAX_BATCHES: usize = 8;

/// Reading shared ports.
impl Engine {
    /// Adds the port's sockets to this thread's epoll.
    pub(super) fn poll_shared(&mut self, shared: Arc<SharedPort>) {
        for (socket, is_rtcp) in [(&shared.rtp.udp, false), (&shared.rtcp, true)] {
            self.table.poll(
                socket,
                Token {
                    socket: Token::SHARED,
                    is_rtcp,
                },
            );
        }
        self.shared_ports.push(shared);
    }

    /// Returns whether more packets may be waiting.
    pub(super) fn read_shared(&mut self, is_rtcp: bool, now: Instant, is_punctual: bool) -> bool {
        let mut has_more = false;
        for port in self.shared_ports.clone() {
            has_more |= (0..MAX_BATCHES)
                .all(|_| self.read_batch(&port, is_rtcp, now, is_punctual) == BATCH);
        }
        self.handover.wake();
        has_more
    }

    /// Returns the number of packets.
    fn read_batch(
        &mut self,
        port: &SharedPort,
        is_rtcp: bool,
        now: Instant,
        is_punctual: bool,
    ) -> usize {
        let mut batch = std::mem::take(&mut self.received);
        let count = batch.receive(
            if is_rtcp { &port.rtcp } else { &port.rtp.udp },
            port.rtp.address.is_ipv4(),
        );
        // A packet must not overtake the command that announces its source.
        self.take_commands(now);
        // All legs are looked up first: that takes one lock for the batch, and a leg locks the directory itself when it
        // verifies a source.
        let mut legs = [Err(DropReason::ForeignSource); BATCH];
        let mut directory = port.directory();
        for (leg, (packet, source)) in legs.iter_mut().zip(batch.packets()) {
            *leg = if is_rtcp {
                directory
                    .find_rtcp(packet, source)
                    .ok_or(DropReason::ForeignSource)
            } else {
                directory.find_rtp(packet, source, now)
            };
        }
        drop(directory);
        let legs = legs.map(|leg| leg.map(|leg| (leg, self.index_by_leg.get(&leg).copied())));
        self.prefetch(
            legs[..count].iter().filter_map(|leg| leg.ok()?.1),
            Work::Receive,
        );
        for (leg, (packet, source)) in legs.into_iter().zip(batch.packets()) {
            match leg {
                Ok((_, Some(index))) => {
                    self.receive(index, packet, source, is_rtcp, now, is_punctual)
                }
                Ok((leg, None)) => {
                    let datagram = Datagram {
                        octets: packet.to_vec(),
                        source,
                        is_rtcp,
                        is_punctual,
                    };
                    let shard = port.directory().shard(leg);
                    if let Some(shard) = shard {
                        self.handover
                            .deliver(shard, Command::Datagram(leg, Box::new(datagram)));
                    }
                }
                Err(_) if is_rtcp => {}
                Err(reason) => self.counters.drop_one(reason),
            }
        }
        self.received = batch;
        count
    }

    /// Handles a packet that another shard has read.
    pub(super) fn receive_datagram(&mut self, leg: LegId, datagram: Datagram, now: Instant) {
        let Datagram {
            mut octets,
            source,
            is_rtcp,
            is_punctual,
        } = datagram;
        if let Some(&index) = self.index_by_leg.get(&leg) {
            self.receive(index, &mut octets, source, is_rtcp, now, is_punctual);
        }
    }
}
