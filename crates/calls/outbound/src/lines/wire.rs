//! Reports and the saved claims as protobuf. Malformed claims are left out.
//!
//! A *claim* says that a node registers a *line*, an outbound trunk, at its provider. A *report* has all claims of one
//! node.

use std::collections::BTreeMap;

use tandem_consensus::NodeId;
use tandem_membership::nodes::Incarnation;
use tandem_model::TrunkId;
use tandem_wire::internal::{LineClaim, LineReport, LineStage, SavedLines};

use super::claims::{Claim, ClaimStage, Claims};
use super::table::{Report, Sender};

pub(super) fn encode_report(report: &Report) -> LineReport {
    let claims = report.claims.iter();
    let released = report.released.iter();
    LineReport {
        incarnation: report.sender.incarnation.0,
        version: report.sender.version,
        is_leaving: report.sender.is_leaving,
        claims: claims
            .map(|(line, claim)| encode_claim(line, report.node, claim))
            .chain(released.map(|(line, node, claim)| encode_claim(line, *node, claim)))
            .collect(),
    }
}

pub(super) fn decode_report(sender: NodeId, report: LineReport) -> Report {
    let mut claims = BTreeMap::new();
    let mut released = Vec::new();
    for claim in report.claims {
        let node = claim.node;
        match decode_claim(claim) {
            Some((line, claim)) if claim.stage == ClaimStage::Released => {
                released.push((line, node, claim))
            }
            Some((line, claim)) => drop(claims.insert(line, claim)),
            None => {}
        }
    }
    Report {
        node: sender,
        sender: Sender {
            incarnation: Incarnation(report.incarnation),
            version: report.version,
            is_leaving: report.is_leaving,
        },
        claims,
        released,
    }
}

/// All claims are saved as released, because the next process learns the present ones from their nodes.
pub(super) fn encode_saved(lines: &BTreeMap<TrunkId, Claims>) -> SavedLines {
    let claims = lines.iter().flat_map(|(line, claims)| {
        claims.iter().map(move |(node, claim)| LineClaim {
            stage: LineStage::Unspecified.into(),
            ..encode_claim(line, node, claim)
        })
    });
    SavedLines {
        claims: claims.collect(),
    }
}

pub(super) fn decode_saved(saved: SavedLines) -> BTreeMap<TrunkId, Claims> {
    let mut lines: BTreeMap<TrunkId, Claims> = BTreeMap::new();
    for claim in saved.claims {
        let node = claim.node;
        if let Some((line, claim)) = decode_claim(claim) {
            lines.entry(line).or_default().set(node, claim);
        }
    }
    lines
}

fn encode_claim(line: &TrunkId, node: NodeId, claim: &Claim) -> LineClaim {
    let stage = match claim.stage {
        ClaimStage::Trying => LineStage::Trying,
        ClaimStage::Registered => LineStage::Registered,
        ClaimStage::Failed => LineStage::Failed,
        ClaimStage::Released => LineStage::Unspecified,
    };
    LineClaim {
        trunk_id: line.to_string(),
        node,
        term: claim.term,
        contact: claim.contact.clone(),
        stage: stage.into(),
    }
}

fn decode_claim(claim: LineClaim) -> Option<(TrunkId, Claim)> {
    let line = TrunkId::try_new(claim.trunk_id.as_str()).ok()?;
    let stage = match claim.stage() {
        LineStage::Trying => ClaimStage::Trying,
        LineStage::Registered => ClaimStage::Registered,
        LineStage::Failed => ClaimStage::Failed,
        LineStage::Unspecified => ClaimStage::Released,
    };
    let claim = Claim {
        term: claim.term,
        contact: claim.contact,
        stage,
    };
    Some((line, claim))
}
