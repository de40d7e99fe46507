use super::*;
use crate::{CountryCode, ReasonCode};

/// Checks numbers that blanks separate.
#[track_caller]
fn assert_all(list: &[&str], home: &str, numbers: &str, expected: Result<(), ReasonCode>) {
    let allowed = AllowedDestinations::try_new(list).expect("valid entries");
    for number in numbers.split_whitespace() {
        let dialled = DialledNumber::new(number, CountryCode::try_new(home).ok());
        assert_eq!(allowed.check(&dialled), expected, "{number} from {home}");
    }
}

const PREMIUM: Result<(), ReasonCode> = Err(ReasonCode::PremiumDestination);
const NOT_LISTED: Result<(), ReasonCode> = Err(ReasonCode::DestinationNotAllowed);

#[test]
fn surcharged_numbers_in_any_spelling() {
    let anywhere = "+19005550123 19005550123 0019005550123 01119005550123 +1(900)555-0123 %2B1%39005550123 \
        +1900555012399 +4409098790123 +00449098790123 1234#19005550123 77*+449098790123 *6719005550123 \
        901119005550123 9990119005550123 1-900-FLOWERS 1900*5550123 +19005550123;npdi 9005550123;phone-context=+1 \
        +870773111632 +8821612345678 881612345678 +979123456789 +19005550123#+15550100 x19005550123";
    for home in ["", "US", "DE", "GB"] {
        assert_all(&[], home, anywhere, PREMIUM);
    }
    assert_all(&[], "US", "9005550123", PREMIUM);
    assert_all(&[], "DE", "09001234567", PREMIUM);
    assert_all(&[], "RU", "810881612345678 88091234567", PREMIUM);
}

#[test]
fn ordinary_numbers_by_default() {
    let numbers = "+15550100 +15550002004 15550002004 5550123 1900 900 8816 112 alice 1000-desk *31# 192.0.2.7 \
        +4930123456 004930123456 030123456 +18005550123 +442079460123 1234#14155550100 9990114155550100";
    for home in ["", "US", "DE"] {
        assert_all(&[], home, numbers, Ok(()));
    }
    assert_all(&[], "US", "8705550123 9795550123 1234#393123456789", Ok(()));
}

#[test]
fn countries_and_prefixes() {
    let list = ["us", "+49 30"];
    let allowed =
        "+14155550100 4155550100 14155550100 +15550100 0114930123456 911 12345678*14155550100";
    assert_all(&list, "US", allowed, Ok(()));
    let others = "+18765550100 +14165550100 +4940123456 4940123456789 12344940123456 +4940123456#14155550100 +999123";
    assert_all(&list, "US", others, NOT_LISTED);
    assert_all(&list, "DE", "030123456", Ok(()));
    assert_all(&list, "DE", "040123456 1000 alice", NOT_LISTED);
    assert_all(&["extensions"], "DE", "1000 alice", Ok(()));
    assert_all(&["GB"], "GB", "01134960123", Ok(()));
    assert_all(&["DE"], "DE", "011442079460123 442079460123", NOT_LISTED);
}

#[test]
fn surcharges_need_their_own_entry() {
    assert_all(
        &["*", "US", "+1", "+8"],
        "US",
        "+19005550123 +881612345678",
        PREMIUM,
    );
    assert_all(
        &["+1900555", "satellite"],
        "US",
        "+19005550123 +881612345678",
        Ok(()),
    );
    assert_all(&["+1900555", "satellite"], "US", "+19005560123", PREMIUM);
    assert_all(&["premium-rate"], "US", "+14155550100", NOT_LISTED);
}

#[test]
fn parameters_and_pieces_hide_no_number() {
    let premium =
        "19005550123;phone-context=+49 +14155550100;rn=+19005550123;npdi 1900w555w0123wwww";
    assert_all(&[], "US", premium, PREMIUM);
    let abroad = "8765550100;phone-context=+49 +14155550100;rn=8765550100 +1#876#555#0100 1876*5550100 011p53p5234p5678";
    assert_all(&["US", "DE"], "US", abroad, NOT_LISTED);
    let ordinary =
        "4155550100;phone-context=+1 +14155550100;rn=+12125550100 +14155550100#123 99#4155550100";
    assert_all(&["US"], "US", ordinary, Ok(()));
}

#[test]
fn entries_of_other_lists() {
    let list = ["+4940*", "0043 1", "+4930123400..+4930123449"];
    assert_all(&list, "DE", "040123456 +4311234567 030123449", Ok(()));
    assert_all(&list, "DE", "030123450", NOT_LISTED);
    assert_all(&["none"], "DE", "030123456 1000 none", NOT_LISTED);
}

#[test]
fn invalid_entries() {
    for entry in ["", "+", "49", "+0049", "XX", "Germany", "+49; +43"] {
        assert!(AllowedDestinations::try_new(&[entry]).is_err(), "{entry}");
    }
}
