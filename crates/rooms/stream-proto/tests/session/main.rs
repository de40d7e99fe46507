//! The messages and the playout of a session, as a bot and a caller see them.

mod commands;
mod messages;
mod playout;
mod watchdog;

use serde_json::Value;
use tandem_model::StreamFormat;
use tandem_stream_proto::{CallInfo, Message, Session, StreamInfo};

fn info(format: StreamFormat) -> StreamInfo {
    StreamInfo {
        sid: "MZ1".into(),
        account: "key".into(),
        format,
        listen: None,
        parameters: [("desk".into(), "a \"b\"".into())].into(),
        call: Some(CallInfo {
            id: "SCL_1".into(),
            from: "+15550111".into(),
            to: "+15550100".into(),
            is_outbound: false,
            is_continued: false,
        }),
    }
}

/// A session whose first messages have been sent.
fn running(info: StreamInfo) -> Session {
    let mut session = Session::new(info);
    session.begin();
    texts(&mut session);
    session
}

/// Takes all waiting messages, which must be text.
fn texts(session: &mut Session) -> Vec<Value> {
    let parse = |message| match message {
        Message::Text(text) => serde_json::from_str(&text).expect("JSON"),
        Message::Binary(_) => panic!("a binary message"),
    };
    std::iter::from_fn(|| session.poll_message())
        .map(parse)
        .collect()
}
