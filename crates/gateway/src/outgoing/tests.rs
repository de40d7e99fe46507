use slotmap::SlotMap;

use super::*;
use crate::pending_byes::PendingByes;
use crate::trunk_monitor::TrunkMonitor;

#[test]
fn owners_of_reused_slots() {
    let mut calls = SlotMap::with_key();
    let first = calls.insert(());
    calls.remove(first);
    for _ in 0..10 {
        let slot = calls.insert(());
        let owner = owner(slot);
        assert_eq!(slot_of(owner), Some(slot));
        assert_ne!(slot_of(owner), Some(first));
        assert!(!TrunkMonitor::owns(owner) && !PendingByes::owns(owner));
        calls.remove(slot);
    }
    assert_eq!(slot_of(0), None);
}
