//! Every message between nodes or on disk has a round trip.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use tandem_round_trip::{DESCRIPTORS, RoundTrips};
use tandem_wire::internal;

/// `codec/delta/tests.rs` in `consensus` makes these from seeded changes, applies their bytes, and compares the objects.
const DELTAS: &str = "Delta MessageEdit ListEdit Piece KeptValues EditedValue";

macro_rules! without_conversion {
    ($($message:ident)+) => {
        const WITHOUT_CONVERSION: &str = concat!($(stringify!($message), " "),+);

        #[test]
        fn messages_without_a_conversion() {
            RoundTrips::new("internal", WITHOUT_CONVERSION).seeds(200).run(|s| {
                $(s.send_as_is::<internal::$message>();)+
            });
        }
    };
}

// No pair of functions converts these: the sender fills the generated type, and the receiver reads it or stores it.
// A message that gets a Rust type of its own does not belong here.
without_conversion! {
    GetDomainCertificateRequest GetDomainCertificateResponse PutChallengeRequest PutChallengeResponse

    PlaceWord Go PlacedWord Ready Answered HasPlacedRequest HasPlacedReply SettleRequest SettleReply
    TakeTurnRequest TakeTurnReply EndTurnRequest EndTurnReply ListCountsRequest ListCountsResponse

    RenewRequest RenewResponse StoreAuthorityKeyRequest StoreAuthorityKeyResponse
    FindLeaderRequest FindLeaderReply ProveSecretRequest ProveSecretReply EnrolRequest RelayedEnrolRequest EnrolReply
    AnnounceRequest AnnounceReply LeaveClusterRequest LeaveClusterReply
    StoreVaultKeyRequest StoreVaultKeyResponse SendVaultKeyRequest SendVaultKeyResponse DescribeVaultKeysRequest
    DescribeVaultKeysResponse FormerVaultKey

    SignalFrame WorkerJoin SignalJoin MediaNode CallBatch NumberedCall AnswerBatch NumberedAnswer
    VerifyProofRequest VerifyProofResponse SignRequest SignResponse

    VacancyRequest VacancyReply FlushRequest EndMovedRequest EndMovedReply CheckAudioRequest

    Done LeaveBridgeRequest LeaveRequest CanAdoptRequest RoomNotice Packet SendPacketRequest Entered Elsewhere Full Heard
    SetAttributesRequest SendKeyRequest ReplaceAgentsRequest CreateRoomRequest ListRoomsRequest
    ConsultationQuery ConsultationCount RoomList ParticipantQuery ParticipantList

    ReplicaReports ReportReply HandOverRequest ListReportsRequest ReplicaReport
    FindCallRequest RelayReply
    StoreWebhooksRequest StoreWebhooksReply ReleaseWebhooksRequest ReleaseWebhooksReply

    CopyRecordsRequest CopyRecordsReply RecordingPart KnownCalls RecordKey RecordEntry RecordWriter StoredTrace StoredPeak
    StoredRecording StoredStats StoredStatsRow CopiedStatsRequest StatsRequest StatsReply StatsRow
    FeedChangesRequest FeedChangesReply FeedListing FeedChange FeedVersionsReply FeedVersion
    RecordAuditRequest RecordAuditReply CopyAuditRequest CopyAuditReply
    FindRecordingsRequest FindRecordingsReply RecordingRow RecordingIds RecordedCall RecordedCalls
}

#[test]
fn every_message_has_a_round_trip() {
    let mut covered = BTreeSet::new();
    covered.extend(full_names("internal", WITHOUT_CONVERSION));
    covered.extend(full_names("events", DELTAS));
    add_tested(
        &Path::new(env!("CARGO_MANIFEST_DIR")).join(".."),
        &mut covered,
    );

    let missing: Vec<_> = DESCRIPTORS
        .files()
        .filter(|file| {
            file.name().starts_with("tandem/") && !file.name().starts_with("tandem/admin/")
        })
        .flat_map(|file| Vec::from_iter(file.messages()))
        .map(|message| message.full_name().to_owned())
        .filter(|name| !covered.contains(name))
        .collect();

    assert!(
        missing.is_empty(),
        "name these in a `RoundTrips::new`, in a round_trip_tests.rs beside their conversions: {missing:#?}"
    );
}

fn full_names(package: &str, names: &str) -> Vec<String> {
    let full_name = |name| format!("tandem.{package}.v1.{name}");
    names.split_whitespace().map(full_name).collect()
}

/// Adds the messages that the tests below `folder` name. Each of those checks by itself that it sets all their fields.
fn add_tested(folder: &Path, names: &mut BTreeSet<String>) {
    let read = |file: &Path| fs::read_to_string(file).unwrap_or_default();
    let tests = read(&folder.join("round_trip_tests.rs"));
    let parents = ["lib.rs", "main.rs", "mod.rs"].map(|name| folder.join(name));
    let mut parents = parents.into_iter().chain([folder.with_extension("rs")]);
    assert!(
        tests.is_empty() || parents.any(|file| read(&file).contains("mod round_trip_tests;")),
        "no `mod` declares round_trip_tests.rs in {}",
        folder.display()
    );
    for arguments in tests.split("RoundTrips::new(").skip(1) {
        let mut literals = arguments.split('"').skip(1).step_by(2);
        let package = literals.next().expect("a package");
        names.extend(full_names(package, literals.next().expect("messages")));
    }
    for entry in fs::read_dir(folder).expect("a folder") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            add_tested(&path, names);
        }
    }
}
