use super::PendingStep::{CallBack, Notify, Redial};
use super::*;

type Name = &'static str;

const BUSY: Option<ReasonCode> = Some(ReasonCode::Busy);
const UNKNOWN: Option<ReasonCode> = Some(ReasonCode::ReplacesUnknown);

#[test]
fn answer_needs_no_further_call() {
    assert_eq!(
        attended().handle_outcome(200, None, true),
        Some(Notify(None))
    );
    assert_eq!(attended().handle_outcome(200, None, false), None);
}

#[test]
fn referrer_that_has_stayed_keeps_its_party() {
    let step = blind().handle_outcome(486, BUSY, true);
    assert_eq!(step, Some(Notify(Some(party()))));
}

#[test]
fn referrer_that_has_hung_up_is_called_back() {
    for transfer in [blind(), attended()] {
        let step = transfer.handle_outcome(486, BUSY, false);
        assert_eq!(step, Some(CallBack(party())));
    }
}

#[test]
fn ended_conversation_calls_nobody_back() {
    for reason in [
        ReasonCode::OtherPartyHangup,
        ReasonCode::Removed,
        ReasonCode::RoomDeleted,
    ] {
        let party = TransferredParty {
            call_back: None,
            ..party()
        };
        let step = blind().handle_outcome(503, Some(reason), false);
        assert_eq!(step, Some(CallBack(party)), "{reason}");
    }
}

#[test]
fn referrer_without_a_bridge_leaves_nobody_behind() {
    let transfer = PendingTransfer::<Name, Name>::new(None, None);
    assert_eq!(transfer.handle_outcome(486, BUSY, false), None);
}

#[test]
fn cancelled_consultation_is_dialled_again_once() {
    for has_referrer in [true, false] {
        let step = attended().handle_outcome(481, UNKNOWN, has_referrer);
        assert_eq!(step, Some(Redial("target", blind())));
    }
    let step = blind().handle_outcome(481, UNKNOWN, false);
    assert_eq!(step, Some(CallBack(party())));
}

fn party() -> TransferredParty<Name, Name> {
    TransferredParty {
        bridge: "bridge",
        call_back: Some("phone"),
    }
}

fn blind() -> PendingTransfer<Name, Name> {
    PendingTransfer::new(None, Some(party()))
}

fn attended() -> PendingTransfer<Name, Name> {
    PendingTransfer::new(Some("target"), Some(party()))
}
