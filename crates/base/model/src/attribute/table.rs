//! The rows. After a change, `cargo xtask generate` renews the reference and the console's suggestions.

use std::ops::RangeInclusive;

use super::definition::Access::{self, Reported, Reserved, Setting, Shared};
use super::definition::Definition;
use super::definition::Place::{Account, Call, Callback, FromHeader, Participant, Rule};
use super::value::Value::{
    self, Choice, ContentTypes, Method, Millis, SwitchOrSound, Text, Timeout, Trunk,
};

/// All names that begin with this belong to Tandem, so an unknown one is a mistake.
pub const TANDEM_PREFIX: &str = "tandem.";
/// Begins the names of a call's times.
pub const LK_SIP_PREFIX: &str = "lk.sip.";
/// The topic of the data packets that carry a peer's INFO. It is not an attribute, but no attribute should get its name.
pub const INFO_TOPIC: &str = "lk.sip.info";
/// Begins the names that [`AgentPolicy`](crate::AgentPolicy) reads.
pub const AGENT_PREFIX: &str = "tandem.agent.";
/// Begins the names that [`HeaderPolicy`](crate::HeaderPolicy) reads.
pub const HEADERS_PREFIX: &str = "tandem.headers.";
/// Begins the names that [`HoursPolicy`](crate::HoursPolicy) reads.
pub const HOURS_PREFIX: &str = "tandem.hours.";
/// Begins the names that [`MenuPolicy`](crate::MenuPolicy) reads.
pub const MENU_PREFIX: &str = "tandem.menu.";
/// Begins the names that [`WaitPolicy`](crate::WaitPolicy) reads.
pub const WAIT_PREFIX: &str = "tandem.wait.";
/// Begins the names that [`RingPolicy`](crate::RingPolicy) reads.
pub const RING_PREFIX: &str = "tandem.ring.";
/// Begins the names that [`RoutingPolicy`](crate::RoutingPolicy) reads.
pub const ROUTE_PREFIX: &str = "tandem.route.";
/// Begins the names that [`StreamSpec`](crate::StreamSpec) reads.
pub const STREAM_PREFIX: &str = "tandem.stream.";
/// Begins the names that [`VoicePolicy`](crate::VoicePolicy) reads.
pub const VOICE_PREFIX: &str = "tandem.voice.";
/// Begins the names that [`MachinePolicy`](crate::MachinePolicy) reads.
pub const MACHINE_PREFIX: &str = "tandem.machine.";

/// The caller hears nothing while a routing callback is asked.
pub(crate) const ROUTE_TIMEOUTS_MS: RangeInclusive<u64> = 100..=10_000;
pub(crate) const DETECTION_TIMEOUTS_MS: RangeInclusive<u64> = 1_000..=120_000;
pub(crate) const SPEECH_THRESHOLDS_MS: RangeInclusive<u64> = 1_000..=6_000;
pub(crate) const SPEECH_END_THRESHOLDS_MS: RangeInclusive<u64> = 500..=5_000;
pub(crate) const SILENCE_TIMEOUTS_MS: RangeInclusive<u64> = 2_000..=10_000;

const BOOLEAN: Value = Choice(&["true", "false"]);
/// Is absent unless it is true.
const FLAG: Value = Choice(&["true"]);
const HTTP_URL: Value = Text("an `http` or `https` URL");
const FALLBACK: Value =
    Text("`rule:NAME`, `agent:NAME`, `account:USER`, `number:NUMBER` or `room:NAME`");
const TEXT: Value = Text("text");
const ID: Value = Text("an id");
const NUMBER: Value = Text("a phone number");
const INSTANT: Value = Text("milliseconds since 1970");

const RULES: Access = Setting(&[Rule]);
const INBOUND: Access = Setting(&[Rule, Callback]);
const OUTBOUND: Access = Setting(&[Call, Account]);
/// The gateway reads these once, from the rule or the request.
const AT_START: Access = Setting(&[Rule, Callback, Call, Account]);
/// A callback that could choose a trunk would also choose its limits.
const WITH_TRUNKS: Access = Setting(&[Rule, Call, Account]);
/// The room reads these from the participant.
const ANY_TIME: Access = Setting(&[Rule, Callback, Call, Account, Participant, FromHeader]);

macro_rules! attributes {
    ($($constant:ident = $name:literal, $value:expr, $access:expr, $meaning:literal;)*) => {
        $(
            #[doc = $meaning]
            pub const $constant: &str = $name;
        )*

        /// All rows, in the order of the reference.
        pub static ALL: &[Definition] = &[
            $(Definition { name: $name, value: $value, access: $access, meaning: $meaning },)*
        ];
    };
}

attributes! {
    RECORDING = "sip.recording", BOOLEAN, ANY_TIME, "Records the call. The default is `false`.";
    HOLD = "tandem.hold", SwitchOrSound, ANY_TIME, "Puts the call on hold, with the built-in music or with that sound.";
    AGENT_BANDWIDTH = "tandem.agent.bandwidth", Choice(&["caller", "full"]), ANY_TIME,
        "Whether the agent sends only the frequencies that the caller's codec carries (the default), or all.";

    INFO_TYPES = "tandem.info.types", ContentTypes, AT_START,
        "The data that the call exchanges by SIP INFO, in place of the trunk's `info_types`. The default is `application/json`.";

    TARGET_ONLY = "tandem.target_only", BOOLEAN, RULES,
        "The rule matches no call by itself, and only gets those that continue at it. The default is `false`.";

    HOURS_OPEN = "tandem.hours.open", Text("opening hours, such as `Mo-Fr 09:00-17:00; Dec 25 off`"), RULES,
        "The times at which the rule takes its calls, in the syntax of OpenStreetMap.";
    HOURS_TIME_ZONE = "tandem.hours.time_zone", Text("a time zone, such as `Europe/Berlin`"), RULES, "Is required for opening hours.";
    HOURS_CLOSED = "tandem.hours.closed", FALLBACK, RULES, "Takes the calls while the rule is closed.";
    HOURS_OVERRIDE = "tandem.hours.override", Choice(&["open", "closed"]), RULES,
        "Opens or closes the rule by hand, whatever its hours say.";

    MENU_PROMPT = "tandem.menu.prompt", Text("a text to speak, or the URL of a WAV or MP3 file"), RULES,
        "Makes the rule a phone menu (IVR) that asks this.";
    MENU_KEY = "tandem.menu.key.", FALLBACK, RULES, "Takes the call after this key: `0` to `9`, `*` or `#`.";
    MENU_OTHERWISE = "tandem.menu.otherwise", FALLBACK, RULES,
        "Takes the call after silence or another key. Without it, the menu asks three times, and then hangs up.";
    MENU_TIMEOUT = "tandem.menu.timeout", Timeout, RULES, "The time for a key after the prompt. The default is `5s`.";
    MENU_LANGUAGE = "tandem.menu.language", Text("a language, such as `de-DE`"), RULES, "Chooses the voice of the prompt.";

    WAIT_ANNOUNCEMENT = "tandem.wait.announcement", Text("the name of a sound, or `say:TEXT`"), AT_START,
        "Is played once. The sound `default` asks the caller to hold the line.";
    WAIT_MUSIC = "tandem.wait.music", Text("the name of a sound"), AT_START,
        "Is repeated in place of ringing. The sound `default` is built in.";
    WAIT_TIMEOUT = "tandem.wait.timeout", Timeout, AT_START,
        "The time until the fallback. Phones without `tandem.ring.fallback` ring again until then. Without it, the call's usual limits apply.";
    WAIT_SILENCE = "tandem.wait.silence", Timeout, AT_START,
        "The fallback also begins when the agent falls silent for this time.";
    WAIT_FALLBACK = "tandem.wait.fallback", FALLBACK, AT_START,
        "Takes the call at the timeout. Without it, the call ends then.";
    WAIT_TRUNK = "tandem.wait.trunk", Trunk, WITH_TRUNKS, "Is required for a fallback to a number.";

    RING_ACCOUNTS = "tandem.ring.accounts", Text("up to 32 users, numbers or ids, separated by commas"), INBOUND,
        "The accounts whose phones ring.";
    RING_STRATEGY = "tandem.ring.strategy", Choice(&["all", "in-order", "one"]), INBOUND,
        "Rings all at once (the default), one after the other, or the first registered account without a call.";
    RING_TIMEOUT = "tandem.ring.timeout", Timeout, INBOUND, "How long each account rings. The default is `30s`.";
    RING_FALLBACK = "tandem.ring.fallback", FALLBACK, INBOUND,
        "Takes the call if nobody answers. Without it, the call is rejected, unless it has `tandem.wait.timeout`.";
    RING_TRUNK = "tandem.ring.trunk", Trunk, RULES, "Is required for a fallback to a number.";

    ROUTE_URL = "tandem.route.url", HTTP_URL, RULES, "Your server, which is asked what to do with each call.";
    ROUTE_TIMEOUT = "tandem.route.timeout", Millis(ROUTE_TIMEOUTS_MS), RULES, "The time for the answer. The default is `2s`.";
    ROUTE_TRUNK = "tandem.route.trunk", Trunk, RULES, "Is required for forwarding to a number, also from a menu or after hours.";
    ROUTE_REFUSE = "tandem.route.refuse", Text("a SIP status from 400 to 699"), RULES,
        "Rejects calls. 401, 405, 407 and 420 to 423 are not allowed, because they need further headers.";
    ROUTE_FORWARD = "tandem.route.forward", Text("`rule:NAME`, `account:USER`, `number:NUMBER` or `number:dialled`"), RULES,
        "Forwards calls. Like every target, `rule:v1=9,v2=1` splits them between rules. With `number:dialled`, the rule must name inbound trunks that have addresses or a password.";
    ROUTE_AGENTS = "tandem.route.agents", Text("up to 32 agents with weights from 0 to 65,535"), RULES,
        "Splits the callers between agents, as in `old=9,new=1`, or `old=9,new=1@eu` for one region.";

    HEADERS_PASS = "tandem.headers.pass", Text("up to 32 header names, separated by commas"), INBOUND,
        "The headers of the caller's INVITE that its callees get, such as `User-to-User,X-*`. By default they get none.";
    HEADERS_ADD = "tandem.headers.add.", TEXT, INBOUND, "A header that the callees get, in place of the caller's header with that name.";

    STREAM_URL = "tandem.stream.url", Text("a `ws` or `wss` URL"), AT_START, "The bot that gets the call's audio.";
    STREAM_FORMAT = "tandem.stream.format", Choice(&["twilio", "pcm"]), AT_START,
        "The form of the messages. The default is `twilio`.";
    STREAM_SAMPLE_RATE = "tandem.stream.sample_rate", Choice(&["8000", "16000", "24000"]), AT_START,
        "The sample rate of `pcm` in Hz. The default is `8000`.";
    STREAM_LISTEN = "tandem.stream.listen", Choice(&["inbound", "outbound", "both"]), AT_START,
        "The audio for a bot that only listens. Without it, the bot talks.";
    STREAM_PARAMETER = "tandem.stream.parameter.", TEXT, AT_START, "Is passed to the bot in the first message.";
    STREAM_NAME = "tandem.stream.name", Text("up to 64 bytes"), AT_START,
        "Tells the streams of a call apart, and names the bot in statistics.";
    STREAM_STATUS_URL = "tandem.stream.status_url", HTTP_URL, AT_START,
        "Gets a form whose `StreamEvent` is `stream-started`, `stream-stopped` or `stream-error`.";

    VOICE_URL = "tandem.voice.url", HTTP_URL, AT_START, "The voice URL, which responds with TwiML.";
    VOICE_METHOD = "tandem.voice.method", Method, AT_START, "The method for the voice URL. The default is `POST`.";
    VOICE_TWIML = "tandem.voice.twiml", Text("a TwiML document"), AT_START, "Runs in place of a voice URL.";
    VOICE_FALLBACK_URL = "tandem.voice.fallback_url", HTTP_URL, AT_START,
        "Is asked in place of a URL that fails, with `ErrorCode` and `ErrorUrl`.";
    VOICE_FALLBACK_METHOD = "tandem.voice.fallback_method", Method, AT_START,
        "The method for the fallback URL. The default is `POST`.";
    VOICE_TRUNK = "tandem.voice.trunk", Trunk, WITH_TRUNKS, "Carries the calls of `<Dial>`.";
    VOICE_STATUS_URL = "tandem.voice.status_url", HTTP_URL, AT_START, "Gets Twilio's status callbacks.";
    VOICE_STATUS_METHOD = "tandem.voice.status_method", Method, AT_START,
        "The method for status callbacks. The default is `POST`.";
    VOICE_STATUS_EVENTS = "tandem.voice.status_events", Text("any of `initiated`, `ringing`, `answered` and `completed`, separated by commas"), AT_START,
        "The events of status callbacks. The default is `completed`.";

    MACHINE_DETECTION = "tandem.machine.detection", Choice(&["start", "message_end"]), OUTBOUND,
        "Detects answering machines, and reports one at once or at the end of its greeting.";
    MACHINE_SPEECH_THRESHOLD = "tandem.machine.speech_threshold", Millis(SPEECH_THRESHOLDS_MS), OUTBOUND,
        "Longer speech is a machine's. The default is `2400ms`.";
    MACHINE_SPEECH_END_THRESHOLD = "tandem.machine.speech_end_threshold", Millis(SPEECH_END_THRESHOLDS_MS), OUTBOUND,
        "The silence that ends speech. The default is `1200ms`.";
    MACHINE_SILENCE_TIMEOUT = "tandem.machine.silence_timeout", Millis(SILENCE_TIMEOUTS_MS), OUTBOUND,
        "The silence from the answer on that gives `unknown`. The default is `5s`.";
    MACHINE_TIMEOUT = "tandem.machine.timeout", Millis(DETECTION_TIMEOUTS_MS), OUTBOUND,
        "The time after which Tandem gives up. The default is `30s`.";
    MACHINE_URL = "tandem.machine.url", HTTP_URL, OUTBOUND,
        "Gets the result as a form, like Twilio's `AsyncAmdStatusCallback`.";
    MACHINE_METHOD = "tandem.machine.method", Method, OUTBOUND, "The method for the result. The default is `POST`.";
    MACHINE_DELAY_SCRIPT = "tandem.machine.delay_script", BOOLEAN, OUTBOUND,
        "Whether the call's TwiML waits for the result. The default is `false`.";

    CALL_STATUS = "sip.callStatus", Choice(&["dialing", "ringing", "automation", "active", "hangup"]), Reported,
        "Is `automation` while DTMF digits are dialled, and `active` once audio reaches the phone.";
    PHONE_NUMBER = "sip.phoneNumber", NUMBER, Reported, "The number of the phone, unless it is hidden.";
    TRUNK_PHONE_NUMBER = "sip.trunkPhoneNumber", NUMBER, Reported, "Your own number in the call.";
    HOSTNAME = "sip.hostname", TEXT, Reported, "The host of the caller, or the address of the outbound trunk.";
    TRUNK_ID = "sip.trunkID", ID, Reported, "The trunk of the call.";
    RULE_ID = "sip.ruleID", ID, Reported, "The rule of the call. It changes when the call continues at another rule.";
    CALL_ID_FULL = "sip.callIDFull", TEXT, Reported, "The SIP Call-ID.";
    CALL_TAG = "sip.callTag", TEXT, Reported, "The peer's tag in the SIP dialog.";
    PEER_HOLD = "sip.hold", FLAG, Reported, "The peer has put the call on hold.";
    SEND_ONLY = "sip.sendOnly", FLAG, Reported,
        "The call is `sendonly` from its start, as from a pager. It is not on hold, and the room hears it.";
    SAMPLE_RATE = "sip.sampleRate", Text("Hz"), Reported, "The sample rate of the phone's codec.";
    ANNOUNCEMENT_PENDING = "sip.announcementPending", FLAG, Reported,
        "The announcement of a recording may still come or play. Greetings wait for its end.";
    AGENT_DIALLED = "sip.agentDialled", FLAG, Reported,
        "An agent of the room has placed a call, and so is not requested again after a restart.";
    BEEP = "sip.beep", FLAG, Reported, "An answering machine has beeped.";
    TRACEPARENT = "sip.traceparent", TEXT, Reported,
        "The W3C trace context of the call, if Tandem exports its spans. The jobs of the room's agents get it too.";
    STATUS_CODE = "sip.statusCode", Text("a SIP status"), Reported,
        "At the end: the final response to the INVITE, such as `486`.";
    STATUS_PHRASE = "sip.status", TEXT, Reported, "At the end: the phrase of that response, such as `Busy Here`.";
    END_REASON = "sip.endReason", Text("a reason code"), Reported, "At the end: why the call has ended.";
    HEADER = "sip.h.", TEXT, Reported, "A SIP header that `include_headers` selects, with its name in lower case.";
    BYE_HEADER = "sip.bye.", TEXT, Reported, "At the end: a header of the peer's BYE that the trunk or rule selects, with its name in lower case.";
    TWILIO_ACCOUNT_SID = "sip.twilio.accountSid", TEXT, Reported, "The header `X-Twilio-AccountSid`.";
    TWILIO_CALL_SID = "sip.twilio.callSid", TEXT, Reported, "The header `X-Twilio-CallSid`.";
    TELNYX_CALL_LEG_ID = "sip.telnyx.callLegID", TEXT, Reported, "The header `X-call_leg_id`.";
    TELNYX_CALL_SESSION_ID = "sip.telnyx.callSessionID", TEXT, Reported, "The header `X-call_session_id`.";
    AMAZON_CONTACT_ID = "sip.amazon.contactId", TEXT, Reported, "The header `X-Amzn-ConnectContactId`.";
    AMAZON_INITIAL_CONTACT_ID = "sip.amazon.initialContactId", TEXT, Reported, "The header `X-Amzn-ConnectInitialContactId`.";
    AMAZON_SOURCE_ACCOUNT = "sip.amazon.sourceAccount", TEXT, Reported, "The header `X-Amzn-SourceAccount`.";
    AMAZON_SOURCE_ARN = "sip.amazon.sourceArn", TEXT, Reported, "The header `X-Amzn-SourceArn`.";
    AMAZON_TARGET_ARN = "sip.amazon.targetArn", TEXT, Reported, "The header `X-Amzn-TargetArn`.";
    INVITE_TIME = "lk.sip.inviteTime", INSTANT, Reported, "When an inbound INVITE came.";
    PIN_ENTERED_TIME = "lk.sip.pinEnteredTime", INSTANT, Reported, "When the caller's PIN was complete.";
    ANSWER_TIME = "lk.sip.answerTime", INSTANT, Reported, "When a callee answered.";

    CALL_ID = "sip.callID", ID, Reserved, "The call, as the API and call records name it.";
    ACCOUNT_ID = "sip.accountID", ID, Reserved, "The SIP account of the phone.";
    ACCOUNT_USER = "sip.accountUser", TEXT, Reserved, "The user of that account.";
    ASSERTED_NUMBER = "sip.assertedNumber", NUMBER, Reserved, "The caller's number in P-Asserted-Identity (RFC 3325).";
    ASSERTED_NAME = "sip.assertedName", TEXT, Reserved, "The display name in P-Asserted-Identity.";
    FORWARDED_FROM = "sip.forwardedFrom", NUMBER, Reserved, "The number that has last forwarded the call (RFC 5806, RFC 7044).";
    FORWARD_REASON = "sip.forwardReason", TEXT, Reserved, "The reason of that forwarding, such as `no-answer`.";
    VERSTAT = "sip.verstat", TEXT, Reserved, "The result of the carrier's STIR/SHAKEN verification.";
    ANSWERED_BY = "sip.answeredBy", TEXT, Reserved, "The result of machine detection, such as `human` or `machine_start`.";
    SENSITIVE_INPUT = "sip.sensitiveInput", FLAG, Reserved, "The caller's voice and digits are being kept from the room.";
    RECORDING_PAUSED = "sip.recordingPaused", FLAG, Reserved,
        "A recording of the call is paused. Until that is resumed, no recording in any room gets the caller's voice.";
    RECORDING_STOPPED = "sip.recordingStopped", FLAG, Reserved,
        "The automatic recording of the call was stopped, and begins in no other room. A change of `sip.recording` ends this.";
    BRIDGE_ID = "sip.bridgeID", ID, Reserved,
        "Calls with the same value form a bridge: when all but one have left it, the last one is hung up.";
    BRIDGED_CALL_ID = "sip.bridgedCallID", ID, Reserved,
        "The other party of the bridge. The call ends if its room lacks that party for too long.";
    BRIDGE_WAIT_SECONDS = "sip.bridgeWaitSeconds", Text("seconds"), Reserved,
        "How long the call has waited for that party, so that the wait does not begin again in a new room.";
    Q850_CAUSE = "sip.q850Cause", Text("1 to 127"), Reserved,
        "At the end of a call in a bridge: the Q.850 cause that its peer has sent, which the other party gets too.";
    OUTLASTS_BRIDGE = "sip.outlastsBridge", FLAG, Reserved,
        "The call stays when it is the last one of its bridge, because its TwiML goes on.";
    REFERRER_CALL_ID = "sip.referrerCallID", ID, Reserved,
        "On a transfer target: the call of the referrer. The two count as one party of the bridge.";
    EARLY_MEDIA_FOR = "sip.earlyMediaFor", ID, Reserved,
        "On a callee that sends early media: the bridge that it joins when it answers.";
    ACCEPTED = "sip.accepted", FLAG, Reserved, "The callee of a `<Dial>` has passed its screening, or needs none.";
    AFTER_SPEECH = "sip.afterSpeech", FLAG, Reserved, "The caller of this `<Dial>` has given speech input, so the callee's timeline omits documents too.";
    CONFERENCE = "sip.conference", TEXT, Reserved, "The role of the call in its `<Conference>`.";
    CONFERENCE_STATUS = "sip.conferenceStatus", TEXT, Reserved,
        "The state, size and first call of that conference, and this call's duties.";
    CONFERENCE_EVENTS = "sip.conferenceEvents", TEXT, Reserved, "The latest events of that conference.";
    VOICE_PARENT = "tandem.voice.parent", ID, Reserved,
        "The call whose `<Dial>` has placed this one. Participants do not see it.";

    STREAM_SID = "stream.sid", ID, Shared, "On a bot: its stream.";
    STREAM_CALL_ID = "stream.callID", ID, Shared, "On a bot: the call of its stream.";
    STREAM_LISTENS = "stream.listens", FLAG, Shared, "On a bot: it only listens.";
    AGENT_NAME = "lk.agent_name", TEXT, Shared, "On an agent: its name.";
    AGENT_NAME_DOTTED = "lk.agent.name", TEXT, Shared,
        "On an agent at an external LiveKit server: another spelling of `lk.agent_name`.";
    LKTEST_ID = "lktest.id", TEXT, Shared, "On a phone: the header `X-Lk-Test-Id`.";
}

pub(super) fn find(name: &str) -> Option<&'static Definition> {
    ALL.iter().find(|row| row.matches(name))
}

/// Whether no request and no mapping of headers may set the attribute.
#[must_use]
pub fn is_reserved(name: &str) -> bool {
    find(name).is_some_and(|row| row.access == Reserved)
}

/// Whether the value is the id of an outbound trunk or a route set.
#[must_use]
pub fn names_trunk(name: &str) -> bool {
    find(name).is_some_and(|row| row.value == Trunk)
}

/// Whether applications take the attribute for a statement of the gateway, even if the table does not have it.
#[must_use]
pub fn describes_phone(name: &str) -> bool {
    name.starts_with("sip.") || name.starts_with(LK_SIP_PREFIX)
}

/// Whether an attribute of a rule or a request is kept from the participant. These attributes have URLs or headers, which often
/// contain tokens, and all guests of a room read the attributes of its participants.
#[must_use]
pub fn is_private(name: &str) -> bool {
    [
        STREAM_PREFIX,
        VOICE_PREFIX,
        ROUTE_PREFIX,
        MACHINE_PREFIX,
        HEADERS_PREFIX,
        HOURS_PREFIX,
        MENU_PREFIX,
        TARGET_ONLY,
    ]
    .iter()
    .any(|prefix| name.starts_with(prefix))
}
