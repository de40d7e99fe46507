//! The list of all messages, the round trips that need no private code, and tests of the checks themselves.

mod all_messages;
mod checks;
mod round_trip_tests;
