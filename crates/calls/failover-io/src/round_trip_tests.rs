//! Round trips of the service `Standby`, of offers and of the journal. The simulation sends the same bytes, but sets few fields.

use std::net::SocketAddr;
use std::time::Instant;

use tandem_control_plane::Vault;
use tandem_failover::{
    Asker, Batch, CallCopy, Digest, FloatingPort, Notice, NoticeKind, PortState, Process, Report,
    Request, Saved, Survey,
};
use tandem_model::{AnchoredClock, CallId};
use tandem_round_trip::{RoundTrips, Sampler, fill, variant};
use tandem_wire::internal as wire;

use crate::to_wire::StandbyRequest;
use crate::{from_wire, to_wire};

fn process(s: &mut Sampler) -> Process {
    fill!(s, Process { node, incarnation })
}

/// In the order in which a message has them.
fn by_id<T>(s: &mut Sampler, mut make: impl FnMut(&mut Sampler) -> T) -> Vec<(CallId, T)> {
    let mut entries: Vec<_> = s.list(|s| (s.any::<CallId>(), make(s)));
    entries.sort_by_key(|(id, _)| id.to_string());
    entries.dedup_by(|one, other| one.0 == other.0);
    entries
}

fn copy(s: &mut Sampler, now: Instant) -> CallCopy {
    let port = |s: &mut Sampler| {
        fill!(
            s,
            FloatingPort {
                address: s.any::<SocketAddr>(),
                local_ip,
                state: variant!(
                    s,
                    PortState {
                        Ringing,
                        Active,
                        Stalled
                    }
                )
            }
        )
    };
    let saved = fill!(
        s,
        Saved {
            state,
            residency,
            outline,
            floating_port: s.maybe(port),
            clock: s.maybe(|s| AnchoredClock::new(s.any(), now)),
            is_ringing
        }
    );
    fill!(
        s,
        CallCopy {
            epoch,
            saved_epoch,
            saved: saved,
            parties,
            left_ip,
            is_bye
        }
    )
}

fn notices(s: &mut Sampler) -> Vec<Notice> {
    let mut notices: Vec<_> = by_id(s, |_| ())
        .into_iter()
        .map(|(id, ())| {
            fill!(
                s,
                Notice {
                    id: id,
                    epoch,
                    kind: variant!(s, NoticeKind { Moved, Lost, Tried })
                }
            )
        })
        .collect();
    notices.sort_by_key(|notice| notice.kind as u8);
    notices
}

fn batch(s: &mut Sampler, primary: Process, now: Instant) -> Batch {
    fill!(
        s,
        Batch {
            primary: primary,
            version,
            is_first,
            is_complete,
            line,
            held_ips,
            saved: by_id(s, |s| copy(s, now)),
            ended,
            outcomes: notices(s)
        }
    )
}

fn survey(s: &mut Sampler) -> Survey {
    // Only the reader of a message without a node sets `may_be_witness`.
    let asker = |s: &mut Sampler| {
        fill!(
            s,
            Asker {
                node,
                may_be_witness: false,
                rank,
                term,
                version,
                unable
            }
        )
    };
    fill!(
        s,
        Survey {
            primary: process(s),
            epochs: by_id(s, Sampler::any),
            asker: s.maybe(asker),
            probes
        }
    )
}

#[test]
fn requests() {
    let vault = Vault::from_key([1; 32]);
    let now = Instant::now();
    RoundTrips::new(
        "internal",
        "StoreCopiesRequest CopySource SurveyRequest SurveyAsker TakeOverNotices",
    )
    .run(|s| {
        let sender = process(s);
        let sent = variant!(s, Request {
            Store { term, refresh_interval, batch: batch(s, sender, now) },
            Release { primary: sender, term },
            Survey(survey(s)),
            Tell { from: sender.node, notices: notices(s) },
        });
        let message = match to_wire::request(sent.clone(), &vault, now) {
            StandbyRequest::Store(message) => StandbyRequest::Store(s.send(&message)),
            StandbyRequest::Release(message) => StandbyRequest::Release(s.send(&message)),
            StandbyRequest::Survey(message) => StandbyRequest::Survey(s.send(&message)),
            StandbyRequest::Tell(message) => StandbyRequest::Tell(s.send(&message)),
        };
        assert!(from_wire::request(sender.node, message, &vault, now) == Ok(sent));
    });
}

#[test]
fn replies() {
    RoundTrips::new("internal", "SurveyReply CopiesReply").run(|s| {
        let report = fill!(
            s,
            Report {
                is_alive,
                heard,
                superseded,
                lost,
                claimed,
                digest: None
            }
        );
        assert_eq!(from_wire::report(s.send(&to_wire::report(&report))), report);
        let report = Report {
            digest: s.maybe(|s| Digest(s.any())),
            ..Report::default()
        };
        assert_eq!(from_wire::reply(s.send(&to_wire::reply(&report))), report);
    });
}

#[test]
fn offers() {
    let vault = Vault::from_key([1; 32]);
    let now = Instant::now();
    RoundTrips::new("internal", "OfferRequest").run(|s| {
        let sent = (process(s), s.any::<CallId>(), copy(s, now));
        let (primary, id, copy) = sent.clone();
        let message = s.send(&to_wire::offer(primary, id, copy, &vault, now));
        assert!(from_wire::offer(primary.node, message, &vault, now) == Ok(sent));
    });
}

#[test]
fn journal() {
    let vault = Vault::from_key([1; 32]);
    let now = Instant::now();
    RoundTrips::new("internal", "CopyBatch BatchOrigin CallCopy HostUptime").run(|s| {
        let primary = process(s);
        let sent = batch(s, primary, now);
        let written_at: wire::HostUptime = s.filled();
        let frame = to_wire::frame(sent.clone(), &vault, Some(written_at.clone()), now);
        let message = s.send(&from_wire::open(frame.into(), &vault).expect("a frame"));
        assert_eq!(message.written_at, Some(written_at));
        assert!(from_wire::batch_made_at(message, now) == Ok(sent));
    });
}
