//! Round trips of the claims on registered trunks.

use std::collections::BTreeMap;

use tandem_membership::nodes::Incarnation;
use tandem_model::TrunkId;
use tandem_round_trip::{RoundTrips, Sampler, assert_same_fields, fill};

use super::claims::{Claim, ClaimStage, Claims};
use super::table::{Report, Sender};
use super::wire;

fn claim(s: &mut Sampler, stages: &[ClaimStage]) -> Claim {
    fill! { s, Claim { term, contact, stage: s.pick(stages) } }
}

#[test]
fn report() {
    use ClaimStage::{Failed, Registered, Released, Trying};
    RoundTrips::new("internal", "LineReport LineClaim").run(|s| {
        let report = fill! { s, Report {
            node, sender: fill!(s, Sender { incarnation: Incarnation(s.any()), version, is_leaving }),
            claims: s.list(|s| (s.any::<TrunkId>(), claim(s, &[Trying, Registered, Failed]))),
            released: s.list(|s| (s.any::<TrunkId>(), s.any::<u64>(), claim(s, &[Released]))),
        } };
        let read = wire::decode_report(report.node, s.send(&wire::encode_report(&report)));
        assert_same_fields!(read, report, Report { node, claims, released; sender });
        assert_same_fields! { read.sender, report.sender, Sender { incarnation, version, is_leaving } };
    });
}

#[test]
fn file() {
    RoundTrips::new("internal", "SavedLines").run(|s| {
        let mut lines = BTreeMap::<TrunkId, Claims>::new();
        for (line, node) in s.any::<Vec<_>>() {
            // A restarted gateway holds no registration, whatever its stage was.
            let claim = claim(s, &[ClaimStage::Released]);
            lines.entry(line).or_default().set(node, claim);
        }
        assert_eq!(
            wire::decode_saved(s.send(&wire::encode_saved(&lines))),
            lines
        );
    });
}
