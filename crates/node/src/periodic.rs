//! Work that is due once a second: metrics, expired rooms and call records, and changed certificates.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use tandem_call_log::trunks::{RegistrationStage, TargetHealth};
use tandem_membership::nodes::DiskUsage;
use tandem_membership::nodes::Nodes;
use tandem_node::certificates::Reloader;
use tandem_outbound::Carriers;
use tandem_registrar_io::phones::PhoneRegistry;
use tandem_rooms::Rooms;
use tandem_rtp_io::{DropReason, Media};
use tandem_sip_io::Snapshot;
use tandem_sip_trace::Capture;
use tandem_tasks::{coarse_interval, panic_count};
use tandem_telemetry::instruments::{self, MetricsPage};
use tandem_turn::{Refusal, Turn};
use tokio::runtime::Handle;

use crate::clock_alarm::ClockAlarm;
use crate::cpu::CpuMeter;
use crate::health;

/// How often the work is due.
pub(crate) const PERIOD: Duration = Duration::from_secs(1);

/// The parts of a node that the periodic work needs.
pub(crate) struct NodeParts {
    pub(crate) metrics: MetricsPage,
    pub(crate) rooms: Rooms,
    pub(crate) media: Media,
    pub(crate) nodes: Arc<Nodes>,
    pub(crate) phones: Arc<PhoneRegistry>,
    pub(crate) carriers: Arc<Carriers>,
    pub(crate) call_retention: Duration,
    pub(crate) data_dir: PathBuf,
    pub(crate) capture: Capture,
    pub(crate) reloader: Option<Reloader>,
    pub(crate) turn: Option<Turn>,
}

/// Does the periodic work, and keeps the state of phones and the health checks current, until aborted.
pub(crate) async fn run_periodic_tasks(parts: NodeParts, sip: impl Fn() -> Snapshot + Send + Sync) {
    let phones = Arc::clone(&parts.phones);
    let nodes = Arc::clone(&parts.nodes);
    let health = health::watch(&nodes, parts.data_dir.clone());
    tokio::join!(each_second(parts, sip), phones.maintain(), health);
}

/// Updates metrics, removes expired rooms and call records, and reloads changed certificates.
async fn each_second(parts: NodeParts, sip: impl Fn() -> Snapshot + Send + Sync) {
    let NodeParts {
        metrics,
        rooms,
        media,
        nodes,
        carriers,
        call_retention,
        data_dir,
        capture,
        mut reloader,
        turn,
        ..
    } = parts;
    let mut ticks = coarse_interval(PERIOD);
    let mut cpu = CpuMeter::new();
    let mut clock_alarm = ClockAlarm::new();
    loop {
        ticks.tick().await;
        // Observations take memory until they are sorted into buckets, and `/metrics` may never be requested.
        metrics.upkeep();
        instruments::tasks(Handle::current().metrics().num_alive_tasks());
        instruments::panics(panic_count());
        nodes.set_cpu(cpu.permille());
        measure_disk(&data_dir, &nodes);
        if let Some(reloader) = &mut reloader {
            reloader.check();
        }
        rooms.reap(Instant::now());
        let clock = nodes.peers().clock();
        let voters = nodes.plane().voters();
        let earliest = clock.earliest_time(|node| voters.contains_key(&node), Instant::now());
        tandem_telemetry::set_earliest_time(earliest);
        let confirmed = clock.confirmed_now();
        clock_alarm.report(confirmed.err());
        if let Ok(now) = confirmed {
            nodes.plane().calls().expire(now, call_retention);
        }
        let (count, people) = rooms.counts();
        instruments::rooms(count, people);
        update_rtp_metrics(&media);
        let kept = capture.counters();
        instruments::capture(kept.messages, kept.hep_dropped, kept.octets);
        update_trunk_metrics(&carriers);
        turn.iter().for_each(update_turn_metrics);
        update_sip_metrics(&sip());
    }
}

fn measure_disk(dir: &Path, nodes: &Nodes) {
    if let Ok(disk) = nix::sys::statvfs::statvfs(dir) {
        let usage = DiskUsage {
            free_bytes: disk.blocks_available().saturating_mul(disk.fragment_size()),
            total_bytes: disk.blocks().saturating_mul(disk.fragment_size()),
        };
        instruments::disk_free(usage.free_bytes);
        nodes.set_disk(usage);
    }
}

fn update_rtp_metrics(media: &Media) {
    let counters = media.counters();
    instruments::rtp_packets("received", counters.packets_in.load(Ordering::Relaxed));
    instruments::rtp_packets("sent", counters.packets_out.load(Ordering::Relaxed));
    instruments::rtp_packets("lost", counters.lost.load(Ordering::Relaxed));
    instruments::rtp_packets("concealed", counters.concealed.load(Ordering::Relaxed));
    instruments::rtp_packets("foreign", counters.foreign.load(Ordering::Relaxed));
    instruments::rtp_packets("after-end", counters.after_end.load(Ordering::Relaxed));
    for &reason in DropReason::ALL {
        instruments::rtp_dropped(reason.label(), counters.dropped.count(reason));
    }
    instruments::rtp_engine(
        counters.legs.load(Ordering::Relaxed),
        counters.stalls.load(Ordering::Relaxed),
    );
}

fn update_sip_metrics(sip: &Snapshot) {
    instruments::sip_transactions(sip.servers, sip.clients);
    instruments::sip_messages("request", sip.counters.server_transactions);
    instruments::sip_messages("retransmission-in", sip.counters.retransmissions_in);
    instruments::sip_messages("retransmission-out", sip.counters.retransmissions_out);
    instruments::sip_messages("merged", sip.counters.merged);
    instruments::sip_messages("malformed", sip.counters.malformed);
    instruments::sip_messages("overloaded", sip.counters.overloaded);
    instruments::sip_messages("unconfirmed", sip.counters.unconfirmed);
    instruments::sip_messages("limited", sip.limited_datagrams);
    instruments::sip_messages("connection-limited", sip.limited_connections);
}

fn update_trunk_metrics(carriers: &Carriers) {
    for health in TargetHealth::ALL {
        instruments::trunk_targets(health.as_str(), carriers.targets(health));
    }
    for stage in RegistrationStage::ALL {
        instruments::trunk_registrations(stage.as_str(), carriers.registrations(stage));
    }
}

fn update_turn_metrics(turn: &Turn) {
    instruments::turn_allocations(turn.allocations());
    for &refusal in Refusal::ALL {
        instruments::turn_refused(refusal.label(), turn.refusals(refusal));
    }
}
