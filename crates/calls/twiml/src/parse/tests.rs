use tandem_model::PhoneNumber;

use super::*;
use crate::{Address, Cue, Play, Prompt, write, write_saved};

fn document(body: &str) -> Result<Document, InvalidTwiml> {
    let base = CallbackUrl::try_new("https://bot.test/calls/voice?a=1").expect("a URL");
    let text = format!("\n<?xml version=\"1.0\" encoding=\"UTF-8\"?><Response>{body}</Response>");
    parse(&text, Some(&base))
}

fn verbs(body: &str) -> Vec<Verb> {
    let document = document(body).expect("valid");
    assert_eq!(document.skipped, []);
    document.verbs
}

fn say(text: &str, times: u16) -> Play {
    let prompt = Prompt::Text(crate::SpokenText::from_markup(text, None, None));
    Play { prompt, times }
}

#[test]
fn document_of_a_tutorial() {
    let verbs = verbs(
        r#"<Say voice="alice" language="en-GB">Hello</Say>
           <Connect action="next"><Stream url="wss://bot.test/ws?a=1&amp;b=2">
             <Parameter name="team" value=" R&amp;D" /></Stream></Connect>
           <Dial timeout="5"> +1 555 0100 </Dial>"#,
    );

    let [
        Verb::Play(hello),
        Verb::Connect { stream, action },
        Verb::Dial(dial),
    ] = &*verbs
    else {
        panic!("{verbs:?}");
    };
    assert_eq!(
        *hello,
        say("<voice lang='en-GB' name='alice'>Hello</voice>", 1)
    );
    assert_eq!(stream.url.as_str(), "wss://bot.test/ws?a=1&b=2");
    assert_eq!(&*stream.parameters["team"], " R&D");
    let action = action.as_ref().map(|action| action.url.to_string());
    assert_eq!(action.as_deref(), Some("https://bot.test/calls/next"));
    assert_eq!(
        dial.callees[0].address,
        Address::Number(PhoneNumber::new("+15550100"))
    );
    assert_eq!(dial.timeout, Duration::from_secs(5));
}

#[test]
fn ssml_survives_saving() {
    let verbs = verbs(
        r#"<Say voice="Polly.Vicki"><break time="1s"/><p>Am <say-as interpret-as="date" format="dm">3.4.</say-as></p>
           <lang xml:lang="fr-FR"><emphasis>A &amp; <sub alias="B">b</sub></emphasis></lang><break/><break/></Say>"#,
    );

    assert_eq!(parse_saved(&write(&verbs)), Some(verbs));
}

#[test]
fn unsupported_ssml_is_listed_and_its_words_are_kept() {
    let body = r#"<Say><amazon:effect name="whispered">A</amazon:effect> <prosody pitch="high">B</prosody></Say>"#;

    let document = document(body).expect("valid");

    let skipped = Vec::from_iter(document.skipped.iter().map(ToString::to_string));
    assert_eq!(skipped, ["<amazon-effect>", "<prosody pitch>"]);
    assert_eq!(document.verbs, [Verb::Play(say("A B", 1))]);
    assert!(document.is_complete());
}

#[test]
fn menu_returns_to_its_own_url() {
    let verbs = verbs(
        r#"<Gather><Say loop="3">Press <say-as interpret-as="digits">12</say-as><break/>now</Say></Gather><Redirect/>"#,
    );

    let [Verb::Gather(gather), Verb::Redirect(again)] = &*verbs else {
        panic!("{verbs:?}");
    };
    assert_eq!(
        gather.cues,
        [Cue::Play(say(
            "Press <say-as interpret-as='digits'>12</say-as><break/>now",
            3
        ))]
    );
    assert_eq!(again.url.to_string(), "https://bot.test/calls/voice?a=1");
    assert_eq!(gather.action.as_ref(), Some(again));
}

#[test]
fn written_verbs_are_read_again() {
    let mut verbs = verbs(
        r#"<Start><Stream url="ws://a.test" track="both_tracks" statusCallback="/s"/></Start>
           <Start><Stream url="ws://a.test" bidirectional="true" name="&lt;b&gt;"/></Start>
           <Start><Recording track="inbound" recordingStatusCallback="/r" recordingStatusCallbackEvent="absent"/></Start>
           <Stop><Stream name="notes"/></Stop><Stop><Recording/></Stop>
           <Connect action="/a" method="GET">
             <Stream url="ws://a.test" format="pcm" sampleRate="24000">
               <Parameter name="q" value="&quot;a&#10;b&quot;"/></Stream></Connect>
           <Say loop="0">A &amp; B</Say><Play loop="2">http://u:p@a.test/a.mp3#rc=1</Play><Play digits="W1#"/>
           <Gather numDigits="4" finishOnKey="" actionOnEmptyResult="true"><Pause/><Play>b.wav</Play></Gather>
           <Gather input="speech" speechTimeout="auto" language="de-DE" hints="ja, &quot;nein&quot;" bargeIn="false" maxSpeechTime="9"/>
           <Gather input="speech dtmf" timeout="3"/>
           <Record timeout="0" maxLength="20" transcribeCallback="/t" playBeep="false" finishOnKey="*" recordingStatusCallback="/r"/>
           <Dial callerId="+4930" action="/d" sequential="true" timeLimit="60" hangupOnStar="true" record="record-from-answer-dual">
             <Number sendDigits="w1" url="/screen" statusCallback="/s" statusCallbackEvent="ringing answered">+4940</Number>
             <Sip>sip:ann@accounts</Sip><Sip>sip:a%2Bb@pbx.test:5070;transport=tcp?X-A=b%20c&amp;X-B=</Sip></Dial>
           <Dial><Conference waitUrl="" beep="onExit" muted="true" record="record-from-start" statusCallback="/c">a</Conference></Dial>
           <Dial record="true"><Conference waitUrl="/w" waitMethod="GET" endConferenceOnExit="true">a</Conference></Dial>
           <Refer action="/r" method="GET"><Sip>sip:4711@pbx.test;transport=tcp?X-A=b c&amp;X-B=%3B</Sip></Refer>
           <Pause/><Reject reason="busy"/><Reject/><Redirect>?b=1&amp;c=2</Redirect><Hangup/>"#,
    );
    verbs.extend([Verb::Unsupported, Verb::Screen, Verb::End]);

    assert_eq!(verbs.len(), 25);
    assert_eq!(write_saved(&verbs), write(&verbs));
    assert_eq!(parse_saved(&write(&verbs)), Some(verbs));
}

/// The verbs of a document whose URL has 4 kB, and 12 kB in XML.
fn verbs_of_long_url(body: &str) -> Vec<Verb> {
    let url = format!("https://u:p@bot.test/{}/voice", "a&".repeat(2_000));
    let base = CallbackUrl::try_new(&url).expect("a URL");
    let document = parse(&format!("<Response>{body}</Response>"), Some(&base));
    document.expect("valid").verbs
}

#[test]
fn long_url_is_not_saved_with_each_verb() {
    let numbered = |element: &str| {
        String::from_iter((0..60).map(|number| element.replace('%', &number.to_string())))
    };
    for body in [
        "<Gather/>".repeat(MAX_TAGS - 1),
        format!(
            "<Gather>{}</Gather>",
            numbered("<Play>%</Play><Play>/%</Play><Play>?%</Play>")
        ),
        numbered(
            "<Record action='a%' transcribeCallback='b%' recordingStatusCallback='c%'/><Redirect>#%</Redirect>",
        ),
        numbered("<Dial action='a%'><Number url='b%' statusCallback='c%'>+4930</Number></Dial>"),
        numbered("<Start><Stream url='ws://a.test' statusCallback='%'/></Start>"),
        numbered(&format!("<Play>http://{}@a.test/%</Play>", "ä".repeat(300))),
    ] {
        let verbs = verbs_of_long_url(&body);
        let saved = write_saved(&verbs);

        assert!(
            saved.contains("<Abbreviated") && saved.len() < 150_000,
            "{}",
            saved.len()
        );
        assert!(parse_saved(&saved) == Some(verbs), "{body:.80}");
    }
}

#[test]
fn hangup_after_abbreviated_verbs_is_skipped() {
    let verbs = verbs_of_long_url(&"<Gather/>".repeat(20));
    let saved = write_saved(&verbs).replace("</Abbreviated>", "</Abbreviated><Hangup/>");

    assert!(saved.contains("<Hangup/>"));
    assert!(parse_saved(&saved) == Some(verbs.clone()));
    assert!(parse_saved(&write(&verbs)) == Some(verbs));
}

#[test]
fn thousands_of_attributes_are_skipped() {
    let name = |number: u32| {
        String::from_iter(
            [number / 676, number / 26, number].map(|digit| char::from(b'a' + (digit % 26) as u8)),
        )
    };
    let attributes = String::from_iter((0..8_000).map(|number| format!(" {}=''", name(number))));
    // The parser would refuse the repeated attribute, if it compared all of them.
    let document =
        document(&format!("<Pause length='2'{attributes} aaa=''/><Enqueue/>")).expect("valid");

    assert_eq!(document.verbs[0], Verb::Pause(Duration::from_secs(2)));
    assert_eq!(
        String::from_iter(document.skipped[..3].iter().map(ToString::to_string)),
        "<Enqueue><Pause aaa><Pause aab>"
    );
}

#[test]
fn unused_parts_are_named() {
    let body = r#"<Pause length="soon"/><Dial ringTone="de" answeredAt="1"><Queue>a</Queue></Dial><End/>
                  <Gather input="voice"><Hangup/></Gather><Gather input="speech" enhanced="true" speechTimeout="-1"/><Record transcribe="true"/>"#;
    let document = document(body).expect("valid");

    let names = |is_essential| {
        let parts = document
            .skipped
            .iter()
            .filter(|part| part.is_essential() == is_essential);
        String::from_iter(parts.map(ToString::to_string))
    };
    assert_eq!(names(true), "<Queue><End><Gather input><Hangup>");
    assert_eq!(
        names(false),
        "<Pause length><Dial ringTone><Dial answeredAt><Gather speechTimeout>"
    );
    assert_eq!(
        document.verbs[..2],
        [Verb::Pause(DEFAULT_PAUSE), Verb::Unsupported]
    );
}

#[test]
fn errors_name_element_and_remedy() {
    for (body, remedy) in [
        ("<Connect><Stream/></Connect>", "<Stream>: the url must"),
        ("<Play digits='1x'/>", "<Play>: digits is wrong"),
        ("<Dial/>", "<Dial>: write a phone number"),
        ("<Dial><Sip>sip:a@b?Route=c</Sip></Dial>", "begin with X-"),
        (
            "<Dial><Sip>sip:a@b?X-A=c%0D%0A</Sip></Dial>",
            "begin with X-",
        ),
        ("<Dial><Conference/></Dial>", "<Conference>: write a name"),
        ("<Redirect>ftp://a.test</Redirect>", "http:// or https://"),
        ("<Hangup>", "not plain XML"),
        (&"<Pause/>".repeat(MAX_TAGS), "too large"),
    ] {
        let text = document(body).expect_err(remedy).to_string();
        assert!(text.contains(remedy), "{text}");
    }
}

#[test]
fn targets_of_refer() {
    let refer_to = |target: &str| {
        let body = format!("<Refer referStatus='202'><Sip>{target}</Sip></Refer>");
        let verbs = document(&body).ok()?.verbs;
        let [Verb::Refer(refer)] = &verbs[..] else {
            panic!("{verbs:?}");
        };
        assert!(!refer.statuses.is_accepted(), "only a gateway may say so");
        Some(refer.refer_to())
    };
    for (target, expected) in [
        (
            "SIP:a@b;x=1?User-to-User=0a%3Bencoding%3Dhex",
            "<sip:a@b;x=1?User-to-User=0a%3Bencoding%3Dhex>",
        ),
        (
            "sips:b?X-A=0a;e=h&amp;X-B=ä c@d",
            "<sips:b?X-A=0a%3Be%3Dh&X-B=%C3%A4%20c%40d>",
        ),
        ("+1 (415) 555-0122", "tel:+14155550122"),
        ("tel:+1-415-555-0122;ext=7", "tel:+14155550122;ext=7"),
    ] {
        assert_eq!(refer_to(target).as_deref(), Some(expected));
    }
    for wrong in [
        "",
        "4711",
        "http://a.test",
        "sip:",
        "sip:+1900@a@b",
        "sip:a@b&gt;,&lt;sip:c",
        "sip:a@b&#13;&#10;Route:c",
        "sip:a@b?X-A=c%0D%0ARoute:d",
        "tel:+4930;a,tel:+1900",
        &format!("sip:a@b?X-A={}", ";".repeat(400)),
    ] {
        assert_eq!(refer_to(wrong), None, "{wrong}");
    }
}

#[test]
fn repeated_field_of_an_address_keeps_all_values() {
    assert_eq!(
        parse_address("sip:a@b?X-A=1&X-B=2&x-a=3"),
        parse_address("sip:a@b?X-A=1,3&X-B=2")
    );
    assert!(parse_address("sip:nan@b").is_ok());
}

#[test]
fn demand_for_tls_is_kept() {
    for (uri, expected) in [
        ("sips:a@b", true),
        ("sip:a@b;lr;transport=TLS", true),
        ("sip:a@b;transport=tcp", false),
    ] {
        assert!(
            matches!(parse_address(uri), Ok(Address::Sip { needs_tls, .. }) if needs_tls == expected),
            "{uri}"
        );
        let verbs = verbs(&format!("<Dial><Sip>{uri}</Sip></Dial>"));
        assert_eq!(parse_saved(&write(&verbs)), Some(verbs));
    }
    assert!(parse_address("sips:ann@accounts").is_err());
}

#[test]
fn entities_are_refused() {
    let text = r#"<!DOCTYPE Response [<!ENTITY a "b">]><Response><Say>&a;</Say></Response>"#;
    let fault = parse(text, None).expect_err("a DTD");
    assert!(fault.to_string().contains("DTD"), "{fault}");
}

#[test]
fn errors_have_line_and_element() {
    for (text, line, element) in [
        ("\n\n<Response>\n<Dial/></Response>", 4, Some("<Dial>")),
        (
            "\n<Response>\n<Say>Ä & B</Say><Hangup/></Response>",
            3,
            Some("<Say>"),
        ),
        ("<Response><Gather><Say/>\n</Response>", 2, Some("<Gather>")),
        ("<Response>\n<Play loop=2/></Response>", 2, Some("<Play>")),
        ("<Response>\n<Say>Hel\n", 2, Some("<Say>")),
        ("{}", 1, None),
    ] {
        let error = parse(text, None).expect_err(text);
        assert_eq!(
            (error.line, error.element.as_deref()),
            (Some(line), element),
            "{text}"
        );
    }
}
