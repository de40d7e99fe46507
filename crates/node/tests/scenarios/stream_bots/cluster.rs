//! Streams whose room is on another node than their call.

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, Phone};

use super::{CALLER_TONE, expect_conversation, rule, talk_until_bye};
use crate::cluster::{Cluster, create_rule_everywhere};

#[test]
fn stream_follows_its_room_from_another_node() {
    let mut cluster = Cluster::start();
    let bot = Bot::start();
    create_rule_everywhere(
        &cluster,
        &rule("100", &json!({"tandem.stream.url": bot.url()})),
    );
    cluster.open_room(2, &json!({"name": "100"}));
    let mut phone = Phone::new(cluster.sip(1), "anna", "100", Codec::Pcmu, CALLER_TONE);
    phone.call();
    let stream = bot.stream();
    expect_conversation(&mut phone, &stream);
    phone.dial("1");
    assert_eq!(stream.expect("dtmf")["dtmf"]["digit"], "1");

    cluster.stop(2);
    expect_conversation(&mut phone, &stream);
    assert!(stream.events("stop").is_empty());
    stream.close(1000);
    talk_until_bye(&mut phone);
}

#[test]
fn stream_outlives_the_node_of_its_room() {
    let mut cluster = Cluster::start();
    let bot = Bot::start();
    let attributes = json!({"tandem.stream.url": bot.url()});
    create_rule_everywhere(&cluster, &rule("100", &attributes));
    cluster.open_room(2, &json!({"name": "100"}));
    let mut phone = Phone::new(cluster.sip(1), "anna", "100", Codec::Pcmu, CALLER_TONE);
    phone.call();
    let stream = bot.stream();
    expect_conversation(&mut phone, &stream);

    cluster.kill(2);
    expect_conversation(&mut phone, &stream);
    phone.bye();
    assert_eq!(stream.expect_close(), 1000);
}
