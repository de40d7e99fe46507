//! Round trips of the events, of Raft's messages, and of the head of a snapshot.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use openraft::EntryPayload;
use openraft::raft::{
    AppendEntriesRequest, StreamAppendError, TransferLeaderRequest, VoteRequest, VoteResponse,
};
use tandem_catalog::{ClusterCatalog, DailyWrites, Envelope};
use tandem_model::{EventId, ProjectId};
use tandem_round_trip::{RoundTrips, Sampler, assert_same_fields, fill, samples, variant};

use crate::generated::{events, raft as wire};
use crate::pace::{Distance, Pace};
use crate::raft_codec::*;
use crate::repair::Repair;
use crate::snapshot::{KnownRequests, SnapshotDir};
use crate::store::record_file::Reader;
use crate::types::{
    DiskId, Entry, Group, LogId, Membership, RaftId, Record, SnapshotMeta, StoredMembership,
    TypeConfig, Vote,
};
use crate::{Member, Roles, UnchangedRequest, decode, encode};

samples! { s,
    type DiskId = Self(s.any());
    struct RaftId { node, disk }
    struct Member { address, http, region, roles }
    struct Roles { voter, gateway, rooms }
    struct UnchangedRequest { event_id, revision, tag }
}

pub(crate) fn log_id(s: &mut Sampler) -> LogId {
    crate::types::log_id(s.any(), s.any())
}

pub(crate) fn vote(s: &mut Sampler) -> Vote {
    if s.any() {
        Vote::new_committed(s.any(), s.any())
    } else {
        Vote::new(s.any(), s.any())
    }
}

fn membership(s: &mut Sampler) -> Membership {
    let nodes: BTreeMap<RaftId, Member> = (1..5)
        .map(|node| (RaftId { node, ..s.any() }, s.any()))
        .collect();
    let mut voters = || BTreeSet::from_iter(nodes.keys().copied().skip(s.within(0..4)));
    Membership::new(vec![voters(), voters()], nodes).expect("valid")
}

fn entry(s: &mut Sampler) -> Entry {
    let group = |s: &mut Sampler| match s.any() {
        Some(request) => Group::from_unchanged(request),
        None => Group::new(s.list(|s| Record::new(s.any()))),
    };
    let payload = variant!(s, EntryPayload { Blank, Normal(group(s)), Membership(membership(s)) });
    let log_id = log_id(s);
    Entry { log_id, payload }
}

type GroupContent<'a> = (Vec<&'a Envelope>, Option<&'a UnchangedRequest>);

/// A form of an entry that can be compared.
fn content(entry: &Entry) -> (LogId, Option<GroupContent<'_>>, Option<&Membership>) {
    let Entry { log_id, payload } = entry;
    match payload {
        EntryPayload::Blank => (*log_id, None, None),
        EntryPayload::Normal(group) => {
            let envelopes = group.records().iter().map(|record| &**record.partial());
            (
                *log_id,
                Some((envelopes.collect(), group.unchanged())),
                None,
            )
        }
        EntryPayload::Membership(membership) => (*log_id, None, Some(membership)),
    }
}

#[test]
fn envelopes() {
    RoundTrips::new(
        "events",
        "Envelope Actor Event HistoryCompacted ExportHead TokensRevoked ApiKeyEvent ApiKeyUpdate ApiKey ApiKeySpec
         AuditEntry JoinEvent JoinToken Enrolment InboundTrunk OutboundTrunk DispatchRule Account RouteSet Stamps SealedPin
         CountryRoute Webhook WebhookKey PolicyTests PolicyTest SealedUrl ProjectEvent Project TrustEvent Authorities
         Authority PinnedKey VaultEvent VaultKeyRotated RulePinTag SecretsResealed ResealedSecret GuardEvent GuardTerms GuardEnd
         GuardVerdict Guard GuardConclusion",
    )
    // See `codec/delta/tests.rs`.
    .except("Event.delta")
    .seeds(3_000)
    .run(|s| {
        let envelope: Envelope = s.any();
        let bytes = encode(&envelope);
        s.receive::<events::Envelope>(&bytes);
        assert_eq!(decode(bytes), Ok(envelope));
    });
}

#[test]
fn replication() {
    RoundTrips::new(
        "raft",
        "AppendRequest AppendReply Entry LogId Vote Membership Node UnchangedRequest",
    )
    .seeds(200)
    .run(|s| {
        let request: AppendEntriesRequest<TypeConfig> = fill!(s, AppendEntriesRequest {
            vote: vote(s), prev_log_id: s.maybe(log_id), entries: s.list(entry), leader_commit: s.maybe(log_id),
        });
        let pace = Pace::new(s.pick(&[Distance::Local, Distance::Regions]));
        let silence_ms: u32 = s.any();
        let silence = Duration::from_millis(silence_ms.into());
        let message = s.send(&append_to_wire(&request, &pace, silence));
        assert_eq!(message.quorum_silence_ms, silence_ms);
        assert_eq!(message.slow, pace.is_slow_for_followers());
        let read = append_from_wire(message).expect("valid");
        assert_same_fields!(read, request, AppendEntriesRequest { vote, prev_log_id, leader_commit; entries });
        assert_eq!(
            Vec::from_iter(read.entries.iter().map(content)),
            Vec::from_iter(request.entries.iter().map(content))
        );

        let error = variant!(s, StreamAppendError { Conflict(log_id(s)), HigherVote(vote(s)) });
        for answer in [Ok(s.maybe(log_id)), Err(error)] {
            let read = append_reply_from_wire(s.send(&append_reply_to_wire(&answer)));
            assert_eq!(read.expect("valid"), answer);
        }
    });
}

#[test]
fn elections_and_repairs() {
    RoundTrips::new(
        "raft",
        "VoteRequest VoteReply TransferLeaderRequest RepairRequest",
    )
    .run(|s| {
        let request = fill! { s, VoteRequest { vote: vote(s), last_log_id: s.maybe(log_id), leadership_transfer } };
        let is_pre_vote = s.any();
        let message = s.send(&vote_request_to_wire(&request, is_pre_vote));
        assert_eq!(message.pre_vote, is_pre_vote);
        assert_eq!(vote_request_from_wire(message).expect("valid"), request);

        let reply = fill! { s, VoteResponse { vote: vote(s), vote_granted, last_log_id: s.maybe(log_id) } };
        let read = vote_reply_from_wire(s.send(&vote_reply_to_wire(&reply)));
        assert_eq!(read.expect("valid"), reply);

        let transfer = TransferLeaderRequest::new(vote(s), s.any(), s.maybe(log_id));
        let read = transfer_from_wire(s.send(&transfer_to_wire(&transfer)));
        assert_eq!(read.expect("valid"), transfer);

        let repair = s.maybe(|s| variant!(s, Repair { Discard, Found(membership(s)) }));
        let read = Repair::from_wire(s.send(&Repair::to_wire(repair.as_ref())));
        assert_eq!(format!("{:?}", read.expect("valid")), format!("{repair:?}"));
    });
}

#[test]
fn snapshot_head() {
    RoundTrips::new("raft", "SnapshotHead ProjectWrites DeltaChain")
        // Only the base of a journal has it, as a `BaseHead`.
        .except("SnapshotHead.base")
        .seeds(12)
        .run(|s| {
            let meta: SnapshotMeta = fill! { s, SnapshotMeta {
                last_log_id: s.maybe(log_id), last_membership: StoredMembership::new(s.maybe(log_id), membership(s)),
            } };
            let mut catalog =
                ClusterCatalog::restored(s.any(), []).with_revisions_since_change(s.any());
            let project = ProjectId::from_random(s.within(1..u128::MAX));
            let writes: DailyWrites = s.any();
            catalog.log_usage_mut().restore(project, writes);
            let chains: BTreeMap<u32, u32> = s.any();
            *catalog.delta_chains_mut() = chains.clone().into_iter().collect();
            let event_ids: Vec<EventId> = s.any();
            let dir = tempfile::tempdir().expect("a directory");
            let snapshots = SnapshotDir::open(dir.path().to_owned()).expect("opened");

            let unchanged: Vec<UnchangedRequest> = s.any();
            let requests = KnownRequests {
                event_ids: event_ids.iter().map(ToString::to_string).collect(),
                unchanged: unchanged.clone(),
            };
            let file = snapshots.write(&meta, &catalog, requests).expect("written");

            let mut reader = Reader::open(&dir.path().join("catalog")).expect("opened");
            s.send(&reader.head().expect("a head"));
            let read = file.read().expect("valid");
            assert_eq!((read.meta, read.event_ids), (meta, event_ids));
            assert_eq!(read.unchanged, unchanged);
            assert_eq!(read.catalog.revision(), catalog.revision());
            assert_eq!(
                read.catalog.default_project().revisions_since_change(),
                catalog.default_project().revisions_since_change()
            );
            assert!(read.catalog.log_usage().iter().eq([(project, writes)]));
            assert_eq!(
                BTreeMap::from_iter(read.catalog.delta_chains().iter()),
                chains
            );
        });
}

#[test]
fn messages_without_a_conversion() {
    RoundTrips::new(
        "raft",
        "BaseHead TransferLeaderReply SnapshotChunk SnapshotOffer SnapshotReply JournalRequest JournalChunk BaseRequest
         BaseChunk DescribeRequest LeaderReport Finding JournalHash Description RepairReply",
    )
    .seeds(50)
    .run(|s| {
        s.send_as_is::<wire::BaseHead>();
        s.send_as_is::<wire::TransferLeaderReply>();
        s.send_as_is::<wire::SnapshotChunk>();
        s.send_as_is::<wire::SnapshotReply>();
        s.send_as_is::<wire::JournalRequest>();
        s.send_as_is::<wire::JournalChunk>();
        s.send_as_is::<wire::BaseRequest>();
        s.send_as_is::<wire::BaseChunk>();
        s.send_as_is::<wire::DescribeRequest>();
        s.send_as_is::<wire::Description>();
        s.send_as_is::<wire::RepairReply>();
    });
}
