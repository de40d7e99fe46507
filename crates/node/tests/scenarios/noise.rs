//! Noise suppression, with the room at any node.

use serde_json::json;
use tandem_audio::ComfortNoise;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, talk_until};

use crate::cluster::{Cluster, call_one_room, create_rule_everywhere, wait_until_rooms_close};

/// Minimum effect of the noise suppression in decibels.
const MIN_SUPPRESSION_DB: u8 = 6;

/// Waits until a listener at another node hears the caller's noise within these levels, in decibels below the maximum.
/// Returns the level.
fn measure_noise(cluster: &Cluster, speaker: usize, number: &str, below: [u8; 2]) -> u8 {
    let mut phones = call_one_room(cluster, || {
        let call = |node: usize, name: &str| {
            Phone::new(cluster.sip(node), name, number, Codec::G722, 1000.0)
        };
        let mut noisy = call(speaker, "noisy");
        // The loudest noise that is allowed: 30 dB below the maximum.
        noisy.noise = Some(ComfortNoise::new(&[30]));
        vec![noisy, call((speaker + 1) % 3, "listener")]
    });
    let [noisy, listener] = &mut phones[..] else {
        panic!("two phones")
    };
    let condition = format!("a caller of node {speaker} who called {number}");
    let [least, most] = below;
    talk_until(&condition, &mut [noisy, listener], |phones| {
        (least..=most).contains(&phones[1].level_below_max())
    });
    let level = listener.level_below_max();
    phones.iter().for_each(Phone::bye);
    wait_until_rooms_close(cluster);
    level
}

#[test]
fn noise_suppression_across_nodes() {
    let cluster = Cluster::start();
    for (number, krisp) in [("100", false), ("200", true)] {
        create_rule_everywhere(
            &cluster,
            &json!({"dispatch_rule": {"name": number, "numbers": [number], "krisp_enabled": krisp,
                "rule": {"dispatchRuleDirect": {"roomName": "meeting"}}}}),
        );
    }
    // One of the three nodes has the room, so two of the callers are at another node.
    for speaker in 0..3 {
        let below = measure_noise(&cluster, speaker, "100", [0, 40]);
        measure_noise(
            &cluster,
            speaker,
            "200",
            [below + MIN_SUPPRESSION_DB, u8::MAX],
        );
    }
}
