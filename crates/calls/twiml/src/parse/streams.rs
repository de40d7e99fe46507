//! `<Connect>`, `<Start>` and `<Stop>`.

use tandem_model::{StreamFormat, StreamSides, StreamSpec};

use super::{Element, InvalidTwiml, conversation, recordings};
use crate::Verb;

pub(super) fn connect(connect: Element<'_>) -> Result<Verb, InvalidTwiml> {
    let action = connect.action()?;
    if let Some(relay) = connect.child("ConversationRelay") {
        let settings = Box::new(conversation::settings(relay)?);
        return Ok(Verb::Conversation { settings, action });
    }
    let Some(element) = connect.child("Stream") else {
        return Ok(Verb::Unsupported);
    };
    // A bot that talks always gets this track.
    element.value("track", |track| (track == "inbound_track").then_some(()));
    let stream = stream(element)?;
    Ok(Verb::Connect { stream, action })
}

pub(super) fn start(start: Element<'_>) -> Result<Option<Verb>, InvalidTwiml> {
    start.accept();
    if let Some(stream) = start.child("Stream") {
        return Ok(Some(Verb::Start(side_stream(stream)?)));
    }
    let recording = start.child("Recording").map(recordings::started);
    Ok(recording.transpose()?.map(Verb::StartRecording))
}

pub(super) fn stop(stop: Element<'_>) -> Result<Option<Verb>, InvalidTwiml> {
    stop.accept();
    if let Some(stream) = stop.child("Stream") {
        let name = stream.attribute("name");
        let name = name.ok_or_else(|| stream.fault("add the name of the stream to stop"))?;
        return Ok(Some(Verb::Stop(name.into())));
    }
    Ok(stop.child("Recording").map(|recording| {
        // A call has one such recording.
        recording.allow(&["name"]);
        Verb::StopRecording
    }))
}

fn stream(element: Element<'_>) -> Result<StreamSpec, InvalidTwiml> {
    let mut stream = StreamSpec::new(element.socket_url()?);
    stream.name = element.attribute("name").unwrap_or_default().into();
    StreamSpec::check_name(&stream.name)
        .map_err(|remedy| element.fault(format!("the name is too long: {remedy}")))?;
    // `format` is not Twilio's. Without it, `sampleRate` is skipped.
    if let Some(format) = element.attribute("format") {
        let rate = element.attribute("sampleRate").unwrap_or_default();
        stream.format =
            StreamFormat::parse(format, rate).map_err(|remedy| element.fault(remedy))?;
    }
    if let Some(url) = element.attribute("statusCallback") {
        stream.status_url = Some(element.url(url)?.endpoint().clone());
    }
    element.value("statusCallbackMethod", |method| {
        method.eq_ignore_ascii_case("POST").then_some(())
    });
    if element.is_saved() {
        stream.added_by = element.attribute("addedBy").map(Into::into);
    }
    stream.parameters = element.parameters()?;
    Ok(stream)
}

/// The stream of a `<Start>`. It only listens, unless it has our attribute `bidirectional`.
fn side_stream(element: Element<'_>) -> Result<StreamSpec, InvalidTwiml> {
    let sides = match element.attribute("track") {
        None | Some("inbound_track") => StreamSides::Inbound,
        Some("outbound_track") => StreamSides::Outbound,
        Some("both_tracks") => StreamSides::Both,
        Some(_) => {
            return Err(
                element.fault("write the track inbound_track, outbound_track or both_tracks")
            );
        }
    };
    let mut stream = stream(element)?;
    if element.flag("bidirectional") != Some(true) {
        stream.listen = Some(sides);
    }
    Ok(stream)
}
