use std::fs;

use tandem_control_plane::Vault;
use tandem_failover::{Batch, CallCopy, Process};
use tandem_model::{Region, Residency};

use crate::journal::CallFile;
use crate::*;

const PRIMARY: Process = Process {
    node: 1,
    incarnation: 7,
};

fn id(number: usize) -> CallId {
    CallId::from_random(number as u128)
}

fn saved(residency: Residency) -> Saved {
    Saved {
        floating_port: None,
        state: "an SRTP key".into(),
        residency,
        outline: "an outline".into(),
    }
}

#[test]
fn outline_survives_its_encoding() {
    let vault = Vault::from_key([1; 32]);
    let eu = Residency::within([Region::try_new("eu").expect("a region")]);
    let mut outlined = CallCopy {
        saved: saved(eu),
        ..CallCopy::default()
    };
    outlined.saved.state.clear();
    let batch = Batch {
        saved: vec![(id(1), outlined.clone())],
        ..Batch::default()
    };
    let sealed = to_wire::batch(batch, &vault);
    let read = from_wire::batch(sealed, &vault).expect("a batch");
    assert!(read.saved[0].1.saved == outlined.saved);
}

#[test]
fn journal_is_encrypted_and_survives_torn_writes() {
    let dir = tempfile::tempdir().expect("a directory");
    let (path, vault) = (dir.path().join("calls"), Vault::from_key([1; 32]));
    let mut journal = CallFile::new(path.clone(), vault.clone());
    let copies = CallCopies::new(PRIMARY);
    let [first, mut whole] = [1, 2].map(|call| {
        copies.end(&id(call - 1));
        copies.save(&id(call), saved(Residency::ANYWHERE));
        journal.write(&copies).expect("written");
        fs::read(&path).expect("read")
    });
    let read = |octets: &[u8]| {
        fs::write(&path, octets).expect("written");
        CallFile::read(&path, &vault)
            .ok()
            .map(|recovered| recovered.copies().keys().cloned().collect())
    };
    assert!(!String::from_utf8_lossy(&whole).contains("SRTP"));
    assert_eq!(read(&whole), Some(vec![id(2)]));
    for length in first.len()..whole.len() {
        assert_eq!(read(&whole[..length]), Some(vec![id(1)]));
    }
    whole[first.len() + 20] ^= 1;
    assert_eq!(read(&whole), None);
}
