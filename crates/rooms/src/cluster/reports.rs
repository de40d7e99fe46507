//! Reports of rooms that run in place of an earlier node in their order.
//!
//! Of two nodes that host the same room, the later one thus reports to the earlier one. The younger room then yields.

use std::collections::BTreeMap;
use std::time::Instant;

use tandem_wire::internal as wire;
use tokio::task::JoinSet;
use tonic::Status;

use super::view::RoomNode;
use super::{Cluster, LocalNode, REPORT_VALIDITY, from_wire};
use crate::Rooms;

impl Cluster {
    /// Reports the rooms that this node hosts in place of another, merges those that exist twice, and deletes expired
    /// reports of others. Call it once a second, and when a node returns.
    pub async fn report_rooms(&self) {
        let Some(local) = &self.local else { return };
        local
            .reported_hosts()
            .retain(|_, (_, reported_at)| reported_at.elapsed() < REPORT_VALIDITY);
        let mut reports = JoinSet::new();
        for (node, report) in local.reports(&self.rooms).into_values() {
            let local = local.clone();
            reports.spawn(async move {
                local
                    .ask(&node, report, |mut client, request| async move {
                        client.held(request).await
                    })
                    .await
            });
        }
        while let Some(reply) = reports.join_next().await {
            // A node that is away receives the next report after its return.
            let Ok(Ok(reply)) = reply else { continue };
            for room in reply
                .superseded
                .iter()
                .flat_map(|name| from_wire::name(name))
            {
                self.rooms.evacuate(&room);
            }
        }
    }
}

impl LocalNode {
    /// The report for each reachable node that precedes this one in the order of a room here.
    fn reports(&self, rooms: &Rooms) -> BTreeMap<u64, (RoomNode, wire::HeldRequest)> {
        let mut reports = BTreeMap::new();
        let view = self.view();
        if view.nodes().len() < 2 {
            return reports;
        }
        for info in rooms.list_rooms(&[]) {
            let order = view.order(info.name.as_str());
            let earlier = order.into_iter().take_while(|node| node.id != self.id);
            for node in earlier.filter(|node| node.is_reachable) {
                let empty = wire::HeldRequest {
                    from: self.id,
                    ..wire::HeldRequest::default()
                };
                let (_, report) = reports.entry(node.id).or_insert((node, empty));
                report.rooms.push(info.name.as_str().to_owned());
                report.created_unix_nanos.push(info.created_at.unix_nanos);
            }
        }
        reports
    }

    /// Remembers the rooms of another node, and decides between them and rooms of the same name here.
    pub(super) fn accept_report(
        &self,
        rooms: &Rooms,
        report: wire::HeldRequest,
    ) -> Result<wire::HeldReply, Status> {
        let mut superseded = Vec::new();
        let mut creation_times = report.created_unix_nanos.into_iter();
        for name in report.rooms {
            let room = from_wire::name(&name)?;
            let own = rooms.room(&room).map(|own| own.created_at.unix_nanos);
            match own.zip(creation_times.next()) {
                Some((own, other)) if own <= other => superseded.push(name),
                Some(_) => {
                    // First, or the participants would create the room here again.
                    self.remember_host(room.clone(), report.from, Instant::now());
                    rooms.evacuate(&room);
                }
                None => self.remember_host(room, report.from, Instant::now()),
            }
        }
        Ok(wire::HeldReply { superseded })
    }
}
