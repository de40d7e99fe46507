use std::fmt;

use crate::Blame;

macro_rules! reasons {
    ($($(#[$doc:meta])* $variant:ident = $code:literal, $blame:ident, $cause:literal, $remedy:literal;)+) => {
        /// Why a call was rejected or ended: one catalogue for SIP `Reason`, API errors, call records, metrics and
        /// traces.
        ///
        /// A code never changes its meaning; new ones are added at the end.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum ReasonCode {
            $($(#[$doc])* $variant,)+
        }

        impl ReasonCode {
            /// Every code, in the order of the catalogue.
            pub const ALL: &'static [Self] = &[$(Self::$variant),+];

            /// The stable code.
            #[must_use]
            pub fn code(self) -> &'static str {
                match self { $(Self::$variant => $code,)+ }
            }

            /// The reason with this code; `None` for a code that this release does not know.
            #[must_use]
            pub fn of_code(code: &str) -> Option<Self> {
                Self::ALL.iter().copied().find(|reason| reason.code() == code)
            }

            /// Whether the node has only concluded this end from the peer's silence. Another node may have seen the true one.
            #[must_use]
            pub fn is_inferred(self) -> bool {
                matches!(self, Self::MediaTimeout | Self::SessionExpired)
            }

            /// The responsible party. For the end of a call, use [`Self::blame_with_status`].
            #[must_use]
            pub fn blame(self) -> Blame {
                match self { $(Self::$variant => Blame::$blame,)+ }
            }

            /// The cause, in one sentence.
            #[must_use]
            pub fn cause(self) -> &'static str {
                match self { $(Self::$variant => $cause,)+ }
            }

            /// The remedy, in one sentence.
            #[must_use]
            pub fn remedy(self) -> &'static str {
                match self { $(Self::$variant => $remedy,)+ }
            }
        }
    };
}

reasons! {
    /// No inbound trunk accepts the call, and calls without a trunk are not allowed.
    NoTrunk = "no-trunk", Caller, "No inbound trunk has the called number.", "Create an inbound trunk with the called number, and a rule. To admit calls without a trunk, set sip.calls_without_trunk = true.";
    /// A trunk accepts the call, but no rule matches.
    NoRule = "no-rule", Node, "No dispatch rule matches the call.", "Create a rule for the trunk or the called number.";
    /// The trunk does not list the source address.
    SourceNotAllowed = "source-not-allowed", Caller, "The trunk does not allow the source address.", "Add the peer's address to the trunk's allowed_addresses.";
    /// The trunk does not list the caller.
    CallerNotAllowed = "caller-not-allowed", Caller, "The trunk does not allow the calling number.", "Add the number to the trunk's allowed_numbers.";
    /// The digest credentials are wrong.
    AuthFailed = "auth-failed", Caller, "The username or password is wrong.", "Compare the peer's credentials with the trunk's.";
    /// No rule has the dialled PIN.
    WrongPin = "wrong-pin", Caller, "No rule has the dialled PIN.", "Dial the PIN of the rule, then #.";
    /// No PIN was dialled in time.
    PinTimeout = "pin-timeout", Caller, "No PIN was dialled in time.", "Dial faster, or check that the peer sends telephone-event.";
    /// The session description can't be read.
    BadSdp = "bad-sdp", Carrier, "The session description is malformed.", "Capture the INVITE and correct its SDP.";
    /// The offer and this side have no codec or profile in common.
    NoCommonCodec = "no-common-codec", Carrier, "The offer has no supported audio codec.", "Offer PCMU, PCMA or G.722 over RTP/AVP. A callee that insists on encryption refuses in the same way: then set media_encryption to allow.";
    /// All RTP ports are in use.
    NoPort = "no-port", Node, "All RTP ports are in use.", "Widen rtp.ports, or add a gateway.";
    /// The room has its maximum number of participants.
    RoomFull = "room-full", Nobody, "The room has its maximum number of participants.", "Raise max_participants.";
    /// Another participant has the identity that the request names.
    IdentityTaken = "identity-taken", Caller, "The room already has a participant with this identity.", "Choose another participant_identity, or replace that participant with a token that has roomAdmin for the room.";
    /// The rule produces an invalid room name for this call.
    BadRoomName = "bad-room-name", Node, "The rule produces an invalid room name for this call.", "Shorten the prefix, or give the room a name.";
    /// No participant of the room listened in time.
    RingingTimeout = "ringing-timeout", Application, "No participant in the room published audio before the call stopped ringing.", "Check that an agent joins the room and publishes a track, raise ringing_timeout, or set sip.answer to at-once.";
    /// The caller hung up before the answer.
    Cancelled = "cancelled", Nobody, "The caller hung up before the answer.", "Nothing to do.";
    /// The caller hung up.
    CallerHangup = "caller-hangup", Nobody, "The caller hung up.", "Nothing to do.";
    /// A client removed the participant.
    Removed = "removed", Nobody, "Somebody ended the call in the console, on the command line or through the API.", "Nothing to do.";
    /// A client deleted the room.
    RoomDeleted = "room-deleted", Nobody, "A client deleted the room.", "Nothing to do.";
    /// Another participant joined with the same identity.
    DuplicateIdentity = "duplicate-identity", Nobody, "A newer participant joined with the same identity.", "Give each caller a separate room or identity.";
    /// No RTP arrived, and the peer did not answer an OPTIONS request.
    MediaTimeout = "media-timeout", Carrier, "No RTP arrived for too long, and the peer did not answer an OPTIONS request.", "Check that the peer is running, and that NAT and firewall let SIP and RTP through.";
    /// The answer was never confirmed by an ACK.
    NoAck = "no-ack", Carrier, "The peer did not confirm the answer with an ACK.", "Check that the peer can reach the Contact address.";
    /// The call reached its maximum duration.
    MaxDuration = "max-duration", Nobody, "The call reached its maximum duration.", "Raise max_call_duration.";
    /// The node is drained or shutting down.
    Draining = "draining", Node, "The gateway was drained or stopped.", "Use another gateway, or end the drain with `tandem cluster undrain ID`.";
    /// The node has not received the trunks and rules of its cluster.
    NotReady = "not-ready", Node, "The gateway has not received the trunks and rules yet.", "Use another gateway. /readyz of this one tells what it waits for.";
    /// The node has reached its limit of calls, or its records or copies have fallen behind.
    Overloaded = "overloaded", Node, "The gateway has reached its limit of calls or of calls without an ACK, or cannot set up, store or copy its calls in time.", "Add a gateway, or raise limits.calls. If tandem status says that changes of calls are late, check the processors and the disk.";
    /// The source has too many calls, or too many unconfirmed ones.
    SourceLimit = "source-limit", Caller, "The caller's address has used up its share of calls.", "List the address in the trunk's allowed_addresses, and check that the peer sends ACK.";
    /// The peer violated the SIP protocol.
    ProtocolError = "protocol-error", Carrier, "The peer violated the SIP protocol.", "Capture the call and check the last request.";
    /// An error in this node.
    Internal = "internal", Node, "An internal error occurred in the gateway.", "Search the gateway's log for the call's id.";
    /// The caller has entered its room again, after losing contact with the room's node.
    RoomMoved = "room-moved", Node, "The caller lost contact with the node of its room, and entered the room again.", "Find the node that failed or paused: `tandem cluster status`.";
    /// The node that runs the room cannot be reached.
    RoomLost = "room-lost", Node, "The node that runs the room cannot be reached.", "Call again: the room starts again on another node.";
    /// The call's node was killed or crashed. No other process could continue the call.
    NodeLost = "node-lost", Node, "The node that carried the call stopped without ending it.", "Find out why the node's process ended; at SIGTERM it hands its calls over.";
    /// The external LiveKit server cannot be reached.
    LiveKitUnreachable = "livekit-unreachable", Node, "The LiveKit server, or its media port, cannot be reached.", "Check rooms.livekit.url, and that the gateway reaches the server's UDP ports; the gateway's log has the cause.";
    /// The external LiveKit server refused the participant.
    LiveKitRefused = "livekit-refused", Node, "The LiveKit server refused the key or the participant.", "Check rooms.livekit.api_key and api_secret; the gateway's log has the server's answer.";
    /// No gateway is known in the regions that serve the called country.
    NoGateway = "no-gateway", Node, "No gateway is known in the regions that serve the called country.", "Add a gateway there, or change the country's regions; tandem region explain shows them.";
    /// No gateway of the allowed regions responds.
    GatewaysAway = "gateways-away", Node, "No gateway in the country's regions responds.", "Check that the gateways are running and can reach this node; tandem cluster status shows them.";
    /// All gateways of the allowed regions are shutting down.
    GatewaysDraining = "gateways-draining", Node, "All gateways in the country's regions were drained or stopping.", "Undrain one, wait until one is back, or allow another region.";
    /// All gateways of the allowed regions have reached their limit of calls.
    GatewaysFull = "gateways-full", Node, "All gateways in the country's regions have reached their limit of calls or of load.", "Add a gateway there, raise limits.calls, or allow another region.";
    /// The callee hung up.
    CalleeHangup = "callee-hangup", Nobody, "The callee hung up.", "Nothing to do.";
    /// The called account has no registered phone.
    NotRegistered = "not-registered", Nobody, "The called account has no registered phone.", "Register a phone, and check that the account exists and is enabled.";
    /// The registered phone did not respond to the INVITE.
    PhoneSilent = "phone-silent", Carrier, "The registered phone did not respond to the INVITE.", "Check the phone's network, and turn on its keep-alives.";
    /// Another phone answered the call first.
    AnsweredElsewhere = "answered-elsewhere", Nobody, "Another phone answered the call first.", "Nothing to do.";
    /// The other party of a call between two phones hung up.
    OtherPartyHangup = "other-party-hangup", Nobody, "The other party of a call between two phones hung up.", "Nothing to do.";
    /// Too many calls from this caller to this number ring at once.
    LoopDetected = "loop-detected", Node, "Too many calls from this caller to this number ring at once.", "Check that no phone or fallback number leads back to the called number.";
    /// The callee is busy.
    Busy = "busy", Nobody, "The callee is busy.", "Call again later.";
    /// The callee or the provider rejected the call.
    Declined = "declined", Nobody, "The callee or the provider rejected the call.", "Read the SIP status, and check that the provider allows this number and this caller.";
    /// The callee did not answer in time.
    NoAnswer = "no-answer", Nobody, "The callee did not answer in time.", "Call again later, or raise ringing_timeout.";
    /// The provider does not know the called number.
    CalleeUnknown = "callee-unknown", Caller, "The provider does not know the called number.", "Write the number as the provider expects it, such as E.164 with a plus.";
    /// The provider failed to place the call.
    TrunkFailed = "trunk-failed", Carrier, "The provider failed to place the call.", "Read the SIP status and ask the provider, or try another trunk.";
    /// The provider did not answer the INVITE.
    TrunkSilent = "trunk-silent", Carrier, "The provider did not answer the INVITE.", "Check address, port, transport and firewall between the gateway and the provider.";
    /// The trunk's address could not be resolved or used.
    TrunkUnresolved = "trunk-unresolved", Carrier, "The trunk's address cannot be resolved or used.", "Resolve the address on the gateway, and check that the gateway listens on the trunk's transport.";
    /// The provider rejected the credentials.
    TrunkAuthFailed = "trunk-auth-failed", Carrier, "The provider rejected the credentials.", "Set auth_username and auth_password of the outbound trunk. If they are right and the status is 403, check that the account may place this call.";
    /// The provider redirected the call to a host that is not allowed, or too often.
    Redirected = "redirected", Carrier, "The provider redirected the call to a host that is not allowed, or too often.", "Set the trunk's address to the provider's new host, or add that host to sip.outbound.redirect_hosts.";
    /// The peer was transferred to another party.
    Transferred = "transferred", Nobody, "The peer was transferred to another party.", "Nothing to do.";
    /// The peer stopped refreshing the session timer (RFC 4028).
    SessionExpired = "session-expired", Carrier, "The peer stopped refreshing the session (RFC 4028).", "Check that the peer is running, and that its UPDATE and re-INVITE requests reach the gateway.";
    /// The requested session timer is too short.
    SessionTooShort = "session-too-short", Carrier, "The peer requested a session timer below 90 seconds.", "Raise the peer's session interval to Min-SE.";
    /// The provider's certificate is not trusted.
    TrunkUntrusted = "trunk-untrusted", Carrier, "The provider's certificate is not trusted, or does not contain the trunk's address.", "The call's notice names the cause. The certificate must be valid and contain the trunk's address, and a private CA must be in sip.tls.extra_ca.";
    /// The TLS handshake with the provider failed.
    TrunkTlsFailed = "trunk-tls-failed", Carrier, "The TLS handshake with the provider failed.", "Check that the port speaks TLS 1.2 or 1.3, and that the provider accepts this node's certificate if it requires one.";
    /// The two sides do not agree on media encryption, or on its cipher suites.
    NoCommonCrypto = "no-common-crypto", Carrier, "The two sides do not agree on media encryption.", "Set media_encryption of the trunk and rule to match the peer; allow accepts both. Keys are SDES over RTP/SAVP or RTP/AVP.";
    /// The media connection of a call over WebSocket was not established.
    WebRtcFailed = "webrtc-failed", Carrier, "ICE or DTLS with a browser or carrier failed, or its certificate differs from its fingerprint.", "Check that UDP passes in both directions between the peer and rtp.ports at the advertised address.";
    /// The requester disconnected before the answer.
    AskerGone = "asker-gone", Nobody, "The client closed the connection before the call was answered.", "Keep the connection open, or leave wait_until_answered unset.";
    /// The address belongs to this node, or to a network that it must not call.
    AddressRefused = "address-refused", Caller, "The address to call belongs to this node, or to a network that it must not call.", "Set another address, or add its network to sip.outbound.allowed_networks.";
    /// A request inside a dialog matches no call.
    NoDialog = "no-dialog", Carrier, "No call matches the Call-ID and tags of the request.", "Check that the call has not ended, and that the peer keeps its tags.";
    /// The CSeq of a request inside a dialog is too low.
    OutOfOrder = "out-of-order", Carrier, "The CSeq of the request is not above the previous one.", "Configure the peer to increase CSeq within a dialog, and to send one request at a time.";
    /// Another request inside the dialog is still pending.
    RequestPending = "request-pending", Nobody, "Another request of the call is still pending.", "Let the peer repeat its request a little later.";
    /// A request inside a dialog is malformed or not supported.
    BadRequest = "bad-request", Carrier, "The request inside the call is malformed or not supported.", "Capture the call and check the body and the Event header of the request.";
    /// The digest response was used before, or its nonce is too old.
    StaleProof = "stale-proof", Caller, "The digest response was used before, or its nonce has expired.", "Let the peer answer the new challenge, and increase nc with each request.";
    /// An answer to an INVITE arrived after another answer or after the cancellation.
    UnwantedAnswer = "unwanted-answer", Nobody, "The answer arrived after another answer, or after the call was cancelled.", "Nothing to do.";
    /// Another call replaced this one (RFC 3891).
    Replaced = "replaced", Nobody, "Another call replaced this one (RFC 3891).", "Nothing to do.";
    /// The peer sent a REFER and is not allowed to place calls.
    ReferRefused = "refer-refused", Caller, "The peer requested a transfer by REFER and is not allowed to.", "Set refer_trunk_id to an outbound trunk, on the trunk that the peer's call uses.";
    /// The call to replace does not exist.
    ReplacesUnknown = "replaces-unknown", Caller, "The call that the INVITE wants to replace does not exist, has ended, or cannot be replaced yet.", "Compare Call-ID and tags in Replaces with the call. Only answered calls, and outbound calls that ring, can be replaced.";
    /// The call to replace has been answered, and the request was `early-only`.
    ReplacesAnswered = "replaces-answered", Caller, "The INVITE may only replace an unanswered call, but the call has been answered.", "Remove early-only from Replaces to replace an answered call.";
    /// RTP from an unknown source reached the call's port.
    ForeignMedia = "foreign-media", Carrier, "RTP from an unknown source reached the call's port and was dropped.", "Find out which host sends from that address. A peer that has moved must announce its address by a re-INVITE.";
    /// The peer answers by SIP but sends no RTP.
    NoMedia = "no-media", Nobody, "No RTP arrived for a while, although the peer answers SIP requests.", "Listeners and muted phones may send none. If the peer is not heard, check NAT and firewall for the RTP ports.";
    /// RTP arrived after the end of the call.
    MediaAfterEnd = "media-after-end", Carrier, "RTP arrived after the end of the call and was dropped.", "Check that the peer received the BYE, and that it stops its media with the call.";
    /// A SIP message that violates the grammar was accepted.
    UnusualSip = "unusual-sip", Carrier, "A SIP message of the peer violates RFC 3261 in a part that the call does not need, and was accepted.", "Nothing to do while the call works. Otherwise read the call's trace, and report the message to the peer's vendor.";
    /// A session description that violates RFC 8866 was accepted.
    UnusualSdp = "unusual-sdp", Carrier, "A session description of the peer violates RFC 8866, and was accepted.", "Nothing to do while audio works. Otherwise capture the call, and report the SDP to the peer's vendor.";
    /// Most RTP packets of the peer have a payload type that was not negotiated.
    UnknownPayloadType = "unknown-payload-type", Carrier, "Most RTP packets of the peer had a payload type that was not negotiated, and were dropped.", "Capture the call and compare the payload types with the rtpmap lines; the peer must send a negotiated type.";
    /// The peer's media host name could not be resolved.
    MediaHostUnknown = "media-host-unknown", Carrier, "The peer's media host name could not be resolved to a reachable address.", "Use a name server that knows the host, or configure the peer to write its IP address into the c= line.";
    /// A request inside the call came from an unknown address.
    ForeignRequest = "foreign-request", Carrier, "A request inside the call came from an unknown address and was rejected.", "If the address is the peer's, add it to the trunk's allowed_addresses, or set a password on the trunk.";
    /// The room requested an agent while no worker could take the job.
    NoAgentWorker = "no-agent-worker", Application, "No worker was available for the agent of the room.", "Start a worker with the rule's agent name; tandem agent list shows the workers.";
    /// A worker did not bring its agent into the room, or lost it.
    AgentFailed = "agent-failed", Application, "A worker declined the job, stayed silent, failed, or did not bring its agent into the room.", "Read the worker's log; tandem agent jobs shows the error while the call lasts.";
    /// A participant has ended the call by `lk.sip.EndCall`.
    EndRequested = "end-requested", Nobody, "A participant ended or refused the call with lk.sip.EndCall.", "None: the application chose this.";
    /// An audio track of the room has end-to-end encryption.
    EncryptedAudio = "encrypted-audio", Application, "A participant published audio with end-to-end encryption, which a phone cannot hear.", "Turn off end-to-end encryption for participants that talk to phones.";
    /// The caller waited for the rule's `tandem.wait.timeout`.
    WaitTimeout = "wait-timeout", Application, "No agent or person joined the caller within the rule's tandem.wait.timeout.", "Add workers or phones, or raise the timeout. Without tandem.wait.fallback, the call ends then.";
    /// The rule's fallback could not be reached.
    FallbackFailed = "fallback-failed", Carrier, "The rule's fallback could not be reached.", "Check the trunk and the record of the call to the fallback number, or the limit of the fallback room.";
    /// The rule names a sound that the gateway does not have.
    UnknownSound = "unknown-sound", Node, "The gateway does not have the rule's sound, and played the built-in one.", "Add the sound to [sounds] in the configuration of every gateway.";
    /// The SIPREC recorder missed all or part of the call.
    SiprecFailed = "siprec-failed", Node, "The SIPREC recorder missed all or part of the call.", "Search the gateway's log for the call's id, and check the recorder at siprec.uri.";
    /// Another process has continued the call.
    TakenOver = "taken-over", Nobody, "The call's node stopped or failed, and another process continued the call.", "Nothing, after a planned stop. Otherwise find out why the node's process ended or paused.";
    /// The number is a premium-rate or satellite number.
    PremiumDestination = "premium-destination", Caller, "The number is a premium-rate or satellite number.", "If the call is wanted, add its prefix to limits.allowed_destinations of the trunk. Write other numbers with + and their country code.";
    /// The trunk, API key, token or account does not allow the destination.
    DestinationNotAllowed = "destination-not-allowed", Caller, "The trunk, API key, token or account does not allow the destination.", "Add the country or prefix to its allowed destinations.";
    /// The API key or token is limited to other trunks.
    TrunkNotAllowed = "trunk-not-allowed", Caller, "The API key or token is limited to other trunks.", "Call over one of its trunks, without another host in the request.";
    /// The trunk, API key or account has used up its calls for today.
    CallsPerDay = "calls-per-day", Caller, "The trunk, API key or account has used up its calls for today.", "Check with tandem usage that the calls are yours; raise calls_per_day, or wait until 00:00 UTC.";
    /// The trunk, API key or account has used up its minutes for today.
    MinutesPerDay = "minutes-per-day", Caller, "The trunk, API key or account has used up its minutes for today.", "Check with tandem usage that the calls are yours; raise minutes_per_day, or wait until 00:00 UTC.";
    /// The trunk, API key or account has reached its limit of concurrent calls.
    CallsAtOnce = "calls-at-once", Caller, "The trunk, API key or account has reached its limit of concurrent calls.", "Wait until a call ends, or raise concurrent_calls.";
    /// The trunk, API key or account has reached its limit of new calls a second.
    CallsPerSecond = "calls-per-second", Caller, "The trunk, API key or account has reached its limit of new calls a second.", "Call more slowly, or raise calls_per_second or the outbound trunk's max_queue_time.";
    /// The call's account was disabled or deleted.
    AccountDisabled = "account-disabled", Caller, "The call's account was disabled or deleted.", "Enable the account, and call again.";
    /// A part of the call would be outside the regions that it must never leave.
    OutsideRegions = "outside-regions", Node, "A part of the call would be outside the regions that its country route, trunk or rule allows.", "Send the call to a gateway in these regions, and run its room, agent and recorder there; tandem region explain shows each part.";
    /// The media or WebRTC threads of the node have no time for another call.
    MediaOverloaded = "media-overloaded", Node, "The gateway has no processor time for the audio of another call.", "Add cores or a gateway; the metric tandem_thread_load shows the busy thread.";
    /// The bot of a media stream did not accept the WebSocket connection in time.
    StreamUnreachable = "stream-unreachable", Application, "The bot of a media stream did not accept the WebSocket connection in time.", "Check that the bot runs at the stream's URL, and that its certificate is valid. The call's trace has the URL and the error.";
    /// The URL of a stream or a callback leads into a network that is not allowed.
    UrlForbidden = "url-forbidden", Application, "The URL of a stream or a callback leads into a network that is not allowed.", "Use a public address, or add the network to webhooks.allowed_networks.";
    /// The bot of a media stream does not read the call's audio.
    StreamStalled = "stream-stalled", Application, "The bot of a media stream does not read the call's audio.", "Let the bot read its WebSocket also while it computes, or raise streams.stall_timeout.";
    /// The bot of a media stream has sent more audio or marks ahead than the queue holds.
    StreamOverflow = "stream-overflow", Application, "The bot of a media stream has sent more audio or marks ahead than the queue holds, or the application of a ConversationRelay far more text than can be spoken.", "Let the bot send audio or text no faster than it is played, for example by waiting for its marks.";
    /// The bot of a media stream has sent broken JSON, broken Base64 or too large a message.
    StreamBadMessage = "stream-bad-message", Application, "The bot of a media stream has sent broken JSON, broken Base64 or too large a message.", "Check that the bot uses the stream's format.";
    /// The bot of a media stream has vanished, or has closed its WebSocket with an error.
    StreamLost = "stream-lost", Application, "The bot of a media stream has vanished, or has closed its WebSocket with an error.", "Look into the bot's log, and check the network between it and the gateway. The call's trace shows how the connection ended.";
    /// The call or the node has reached its limit of media streams.
    TooManyStreams = "too-many-streams", Node, "The call or the node has reached its limit of media streams.", "Remove a stream of the call, or add a gateway.";
    /// The bot has finished: it has closed its stream, or its TwiML has no more verbs.
    BotFinished = "bot-finished", Nobody, "The bot has finished: it has closed its stream, or its TwiML has no more verbs.", "Nothing; to go on with the call, add verbs after the last one.";
    /// The voice URL did not respond in time with a status of 2xx and at most 64 KiB.
    VoiceUrlFailed = "voice-url-failed", Application, "The voice URL did not respond in time with a status of 2xx and at most 64 KiB.", "Check the application at the URL that has failed. The call's trace has each request, with its status or error.";
    /// The TwiML of the call is malformed, or has a DTD.
    TwimlInvalid = "twiml-invalid", Application, "The TwiML of the call is malformed, is not in UTF-8, or has a DTD.", "Correct the document, and send it as UTF-8. The call's trace shows it, with the line and the element of the error.";
    /// The TwiML of the call has redirected too often in a row.
    TwimlLoop = "twiml-loop", Application, "The TwiML of the call has redirected too often in a row.", "Remove the loop of Redirect verbs. The call's trace has each request.";
    /// The TwiML of the call has a verb or an attribute that is not supported, or has a wrong value.
    TwimlVerbSkipped = "twiml-verb-skipped", Application, "The TwiML of the call has a verb or an attribute that is not supported, or has a wrong value.", "Remove or correct it. docs/applications/twilio.md lists the verbs and their attributes.";
    /// The TwiML of the call has rejected it.
    TwimlRejected = "twiml-rejected", Nobody, "The TwiML of the call has rejected it.", "Nothing, if the application has meant it.";
    /// The target of a Dial verb did not answer, or could not be called.
    DialFailed = "dial-failed", Nobody, "The target of a Dial verb did not answer, or could not be called.", "Look into the record of the call to the target.";
    /// The server of the routing callback is away, or has responded with an error.
    RouteUnreachable = "route-unreachable", Application, "The server of the routing callback is away, or has responded with an error. The call has followed its rule.", "Check that the server runs at tandem.route.url. The call's trace has the request, with its status or error.";
    /// The routing callback has not responded in time.
    RouteLate = "route-late", Application, "The routing callback has not responded in time. The call has followed its rule.", "Make the server faster, or raise tandem.route.timeout.";
    /// The answer of the routing callback is too large or wrong.
    RouteBadAnswer = "route-bad-answer", Application, "The answer of the routing callback is too large or wrong. Only its refuse or pin has counted; otherwise the call has followed its rule.", "Compare the answer with the guide; the call's record names the error.";
    /// The routing callback has refused the call.
    RefusedByCallback = "refused-by-callback", Nobody, "The routing callback has refused the call.", "Nothing, if the application has meant it.";
    /// The dispatch rule refuses its calls.
    RefusedByRule = "refused-by-rule", Nobody, "The dispatch rule refuses its calls.", "Nothing, if the rule is meant to refuse them.";
    /// The provider refused the call itself, and the callee was not asked.
    TrunkRefused = "trunk-refused", Carrier, "The provider refused the call itself, and the callee was not asked.", "Check the credit of the account, and that the provider allows this gateway's address, this number and this caller.";
    /// The provider did not accept the location or the service URN of an emergency call.
    LocationRefused = "location-refused", Carrier, "The provider did not accept the location or the service URN of an emergency call, so the call was placed without them.", "Ask the provider to accept PIDF-LO, or register an address for the calling number there.";
    /// Header fields were left out of the INVITE to a callee.
    HeadersDropped = "headers-dropped", Caller, "A callee did not get all headers that were meant for it. They were too large or malformed, or of a kind that is never passed on, or a lent carrier does not take them.", "Name fewer headers in tandem.headers.pass, with the important ones first. Use User-to-User and X- headers, which every trunk takes.";
    /// The callee refused both offers of SRTP.
    EncryptionDeclined = "encryption-declined", Carrier, "The callee refused both offers of SRTP, so the call is not encrypted.", "Switch SRTP on at the peer, or set media_encryption to require or to disable.";
    /// The API key of a call or a script may no longer act.
    KeyEnded = "key-ended", Caller, "The API key that asked for this is revoked, has expired, or has lost its role.", "Use another key.";
    /// The project of a call is suspended or closed.
    ProjectSuspended = "project-suspended", Caller, "The operator has suspended or closed the call's project.", "Ask the operator, who can run `tandem project resume`.";
    /// A call over a lent carrier would show a foreign number, or choose its own headers.
    CarrierRestricted = "carrier-restricted", Caller, "On a lent carrier, a project shows only its reserved numbers, and sets no addresses of its own. Its own trunks may be forbidden, and neither reach the operator's carriers nor show the numbers of others.", "Call from a number that `tandem project get` lists, over a lent trunk, or ask the operator.";
    /// A request to an application could not be signed.
    NotSigned = "not-signed", Node, "The gateway lacks the secret of the API key that signs, and no voter has signed for it.", "Use a key with the role application, or restore the link to the voters.";
    /// One call has dialled too many numbers.
    TooManyDials = "too-many-dials", Application, "The call has dialled as many numbers as one call may.", "Shorten its TwiML, or raise sip.outbound.max_dials.";
    /// The file of a Play verb could not be fetched or decoded, and was left out.
    PromptFailed = "prompt-failed", Application, "The file of a Play verb could not be fetched or decoded, and was left out.", "Serve WAV or MP3 of at most 16 MiB and 10 minutes within 15 s. The call's trace has the URL and the error.";
    /// The speech service has failed, so the built-in voice has spoken.
    SpeechFailed = "speech-failed", Node, "The speech service has failed, so the built-in voice has spoken.", "Ask the operator to check speech.url, speech.model and speech.api_key.";
    /// The recording that the TwiML or the request of the call has asked for could not begin.
    RecordingFailed = "recording-failed", Node, "The recording that the TwiML or the request of the call has asked for could not begin.", "Ask the operator to check recordings.dir and the project's limits of recordings.";
    /// An agent that has spoken has left the peer without an answer.
    AgentSilent = "agent-silent", Application, "The agent stayed in the call, but did not answer the caller any more.", "Read the agent's log for this call, and set tandem.wait.silence so that a fallback takes such calls.";
    /// The caller has hung up while the agent of its rule had not come.
    AgentUnavailable = "agent-unavailable", Application, "The caller gave up waiting for the agent.", "Start a worker with the rule's agent name, or add workers; tandem agent list shows them.";
    /// The peer has accepted the re-INVITE of another gateway, but its audio has not followed.
    AudioNotMoved = "audio-not-moved", Carrier, "The call moved to another gateway and the peer accepted the re-INVITE, but its audio did not follow, even after further offers from new ports.", "Ask the carrier to follow the media address of a re-INVITE: its SBC may latch onto the first source for good. Let firewalls pass rtp.ports of every gateway, and test with tandem call move.";
    /// The BYE of a call that this side has ended did not reach the peer.
    ByeUndelivered = "bye-undelivered", Carrier, "Tandem ended the call, but its BYE did not reach the peer, which may keep the call up and charge for it.", "tandem call trace shows where the BYE was sent. The peer must accept connections and requests at its first route or its Contact. Over TLS, set tls_name of the inbound trunk to the name in the carrier's certificate, and sip.tls.extra_ca to the CA that signed it.";
    /// No gateway that may place the call has the source address of its trunk.
    SourceIpUnavailable = "source-ip-unavailable", Node, "No running gateway in the call's regions has the address in the trunk's source_ip.", "Move the address to such a gateway and list it in sip.floating_ips there, or change source_ip; tandem cluster gateways shows the addresses.";
    /// The rooms of the call's project have all the metadata that they may have.
    MetadataLimit = "metadata-limit", Application, "The metadata and attributes in the project's rooms have reached its limit.", "Shorten them or delete unused rooms, or ask the operator to raise metadata_megabytes.";
    /// A limit of the project has prevented or ended a recording.
    RecordingLimit = "recording-limit", Node, "A recording did not begin, or ended early, because the project has too many at once or has used its disk space.", "Delete recordings, or ask the operator to raise concurrent_recordings or recording_megabytes, or to free disk space.";
    /// The call's TwiML needs speech recognition, but the gateway has no `transcription.url`.
    TranscriptionNotConfigured = "transcription-not-configured", Node, "The call's TwiML needs speech recognition, but the gateway has no transcription.url.", "Set transcription.url on each gateway to a server in the form of OpenAI's transcription API, or start tandem dev with --transcription-url.";
    /// The speech recogniser could not be reached, or has responded with an error.
    TranscriptionFailed = "transcription-failed", Node, "The speech recogniser could not be reached, or has responded with an error.", "Ask the operator to check transcription.url, transcription.model and transcription.api_key, and that the server knows the language. The gateway's log has the error.";
    /// The speech recogniser did not respond in time.
    TranscriptionTimeout = "transcription-timeout", Node, "The speech recogniser did not respond in time.", "Ask the operator to use a faster server or model, or to raise transcription.timeout.";
    /// Speech was not recognised, because the project had its whole share of the requests to the recogniser.
    TranscriptionBusy = "transcription-busy", Node, "Speech was not recognised, because the project had its whole share of the requests to the recogniser.", "Ask the operator to raise transcription.project_requests and transcription.max_requests, or to use a faster server.";
    /// Speech was not recognised, because the recogniser is not known to be in the regions that the call must never leave.
    TranscriptionOutsideRegions = "transcription-outside-regions", Node, "Speech was not recognised, because the recogniser is not known to be in the regions that the call must never leave.", "Ask the operator to run a recogniser in these regions, and to name its region in transcription.location.";
    /// A text has a language for which no voice is configured.
    VoiceMissing = "voice-missing", Node, "No voice is configured for the language of a text, so the default voice has read it as far as it could.", "Ask the operator to add the language to speech.voices.";
    /// The built-in voice has left out characters of a text.
    TextNotSpoken = "text-not-spoken", Application, "A text has letters or symbols that the built-in voice cannot speak, and they were left out.", "Write them as English words, or ask the operator to set speech.url or speech.voices.";
    /// The SSML of a text asks for something that no voice here can do.
    SsmlIgnored = "ssml-ignored", Application, "A text has SSML that is not supported or has a wrong value, so its words were spoken without it.", "Use the elements and values that the guide on voices lists.";
    /// The built-in voice has spoken, because the speech server is not known to be in the regions that the call must never leave.
    SpeechOutsideRegions = "speech-outside-regions", Node, "The built-in voice has spoken, because the speech server is not known to be in the regions that the call must never leave.", "Ask the operator to run a speech server in these regions, and to name its region in speech.location, or in the location of its entry in speech.voices.";
    /// Speech was not recognised, because the project may not use the recogniser.
    TranscriptionForbidden = "transcription-forbidden", Node, "Speech was not recognised, because the project may not use the recogniser.", "Ask the operator to run tandem project update with --transcription allowed.";
    /// Speech was not recognised, because the project has used up its minutes of transcription for today.
    TranscriptionLimit = "transcription-limit", Node, "Speech was not recognised, because the project has used up its minutes of transcription for today.", "Ask the operator to raise the project's transcription_minutes_per_day, or wait until 00:00 UTC.";
    /// The built-in voice has spoken, because the project may not use the speech server.
    SpeechForbidden = "speech-forbidden", Node, "The built-in voice has spoken, because the project may not use the speech server.", "Ask the operator to run tandem project update with --speech-server allowed.";
    /// The built-in voice has spoken, because the project has used up its characters of speech for today.
    SpeechLimit = "speech-limit", Node, "The built-in voice has spoken, because the project has used up its characters of speech for today.", "Ask the operator to raise the project's speech_characters_per_day, or wait until 00:00 UTC.";
    /// The built-in voice has spoken, because the project had its whole share of the requests to the speech server.
    SpeechBusy = "speech-busy", Node, "The built-in voice has spoken, because the project had its whole share of the requests to the speech server.", "Ask the operator to raise speech.project_requests, or to use a faster server.";
    /// Calls of this source or project have caused so many panics that the gateway refuses new ones for a moment.
    PanicLimit = "panic-limit", Node, "Calls of this source or project keep causing internal errors, so the gateway refuses new ones for a moment.", "Look at the calls that have ended with internal, and report the bug with the lines around `panicked at` in the gateway's log.";
    /// A Dial verb names an account that does not exist.
    AccountUnknown = "account-unknown", Application, "A Dial verb names an account that does not exist.", "Correct the name in the TwiML, or create the account. `tandem account list` shows the accounts.";
    /// A number was to be called, but no outbound trunk can carry the call.
    NoOutboundTrunk = "no-outbound-trunk", Node, "A number was to be called, but its outbound trunk is not set or was deleted, has no route to it, or has no number to show.", "Name an existing outbound trunk in the rule: tandem.voice.trunk for a Dial verb, and --forward-trunk for a forwarding.";
    /// The registered phone answered the INVITE with a status of 5xx.
    PhoneFailed = "phone-failed", Nobody, "The registered phone could not take the call, and responded with an error.", "Read the SIP status, and check the phone. Some phones respond so while they restart, or when they must not be disturbed.";
    /// The bot of a media stream has sent only messages that mean nothing in the stream's format.
    StreamUnknownMessages = "stream-unknown-messages", Application, "The bot of a media stream has sent only messages that mean nothing in the stream's format, so the caller has heard nothing.", "Check that the bot uses the stream's format. In Twilio's, audio has the event media.";
    /// The transfer of a Refer verb was not allowed, was rejected, or did not reach its target.
    ReferFailed = "refer-failed", Nobody, "The transfer of a Refer verb was not allowed, was rejected, or did not reach its target.", "Look at the transfers and the other notices in the call's record. After 403, 405, 501 or 603, allow REFER at the PBX or the carrier, or use a Dial verb.";
    /// An INFO of the peer had data that was not passed to the room.
    InfoRefused = "info-refused", Caller, "An INFO of the peer had data that was not passed to the room. The response says why: 415 for its type, 413 for its size, 400 if it is not text, 403 if it has a hidden number, and 500 if it came too fast or no agent was in the room to read it.", "Read the response in the call's trace. To accept another type, add it to info_types of the trunk, or to tandem.info.types of the rule.";
    /// A rule that forwards to the dialled number has matched a caller that its trunk does not identify.
    OpenRelay = "open-relay", Caller, "The rule forwards to the dialled number, but the caller's trunk has identified it neither by a password nor by its address.", "If the caller is your PBX, give its inbound trunk a password, or list its own addresses in place of a network such as 0.0.0.0/0, and name that trunk in the rule.";
    /// A target names no rule at which a call can continue.
    UnknownTarget = "unknown-target", Application, "The call was sent on to a rule that does not exist, shares its name with another, or forwards to the dialled number.", "Write the name or the id of one of the project's rules after rule:. Only an inbound call can continue at a rule.";
    /// The call has taken too many exits.
    TooManyRules = "too-many-rules", Application, "The call has continued at more than 32 targets.", "Look for a loop among the rules in the call's record, such as two applications that send the call to each other.";
    /// The caller has chosen nothing in a menu.
    NoMenuChoice = "no-menu-choice", Caller, "The caller has pressed no key of the menu, which has asked three times.", "Set tandem.menu.otherwise to keep such callers, and check that the peer sends telephone-event.";
    /// The caller was still answering one question when the next one began.
    AnswerCutOff = "answer-cut-off", Caller, "The caller was still answering one question when the next one began. The rest of that answer was dropped, and the next question was asked again.", "Where callers dictate a number or an address, set speechTimeout=\"2\" on the Gather in place of auto.";
    /// The trunk is taken out for maintenance.
    TrunkPaused = "trunk-paused", Caller, "The outbound trunk is paused.", "Call over another trunk, or end the pause with `tandem trunk out update --paused=false`.";
    /// The called server's certificate, or one of its chain, has expired.
    TlsCertificateExpired = "tls-certificate-expired", Carrier, "The provider's certificate has expired.", "Ask the provider to renew it, and check the gateway's clock.";
    /// The validity of the called server's certificate has not begun.
    TlsCertificateNotYetValid = "tls-certificate-not-yet-valid", Carrier, "The provider's certificate is not valid yet.", "Check the clocks of the gateway and of the provider.";
    /// The called server's certificate is for other names.
    TlsWrongName = "tls-wrong-name", Carrier, "The provider's certificate does not contain the name in the trunk's address.", "Set the trunk's address to a name in the certificate. A common name (CN) only counts if the certificate itself is in sip.tls.extra_ca or sip.tls.ca.";
    /// No trusted CA has signed the called server's certificate.
    TlsUnknownCa = "tls-unknown-ca", Carrier, "The provider's certificate is self-signed or has an unknown issuer, or its chain is incomplete.", "Add its CA, or the certificate itself, to sip.tls.extra_ca.";
    /// The called server's certificate cannot be used for another reason.
    TlsBadCertificate = "tls-bad-certificate", Carrier, "The provider's certificate is malformed, is X.509 version 1, is not meant for servers, or has a weak key or a bad signature.", "Ask the provider for a current server certificate. One of version 1 works if it is itself in sip.tls.extra_ca.";
    /// The called server has not accepted this node as a TLS client.
    TlsClientRejected = "tls-client-rejected", Carrier, "The provider requires a client certificate, and has got none or has rejected this node's.", "Set sip.tls.client_cert and sip.tls.client_key to one that the provider accepts. sip.tls.cert is only shown if it allows client authentication.";
    /// The called server has ended the handshake with an alert, or has offered nothing that this node supports.
    TlsIncompatible = "tls-incompatible", Carrier, "The provider has refused the TLS handshake, or shares no protocol version or cipher with Tandem.", "Let it offer TLS 1.2 or 1.3 with ECDHE and AES-GCM. Over TLS 1.2, it may also require a certificate in sip.tls.client_cert.";
    /// The called server has sent something other than TLS.
    TlsNotSpoken = "tls-not-spoken", Carrier, "The provider's port does not speak TLS.", "Check the port and the transport of the trunk. TLS usually has port 5061.";
    /// The called server has accepted the connection, but has not completed the handshake.
    TlsNoResponse = "tls-no-response", Carrier, "The provider has closed the connection during the TLS handshake, or has let it time out.", "Check that the port speaks TLS, and that the provider allows this gateway's address.";
    /// A part of the call is missing from its recordings.
    RecordingInterrupted = "recording-interrupted", Node, "A recording of the call has failed, or could not continue after a failover or a restart.", "Look at the error of the call's recordings, and at the node's log. Start the recording of a browser's or an agent's single track again.";
    /// The call has moved out of a room with a requested recording.
    RecordingLeftBehind = "recording-left-behind", Nobody, "The call has left a room that an API client was recording. That recording does not follow it.", "Start a recording in the next room, or set sip.recording, which follows the call.";
    /// The agent of the room has workers, but none has room for the job.
    AgentWorkersFull = "agent-workers-full", Application, "All workers of the room's agent were full, so the call had to wait.", "Add workers, or raise their load threshold; tandem agent list shows their load.";
}

impl ReasonCode {
    /// Whether this is a notice that names the cause of `trunk-untrusted` or `trunk-tls-failed`.
    #[must_use]
    pub fn is_tls_cause(self) -> bool {
        self.code().starts_with("tls-")
    }

    /// Whether a call that ends with this code was cut off by the failure of a node.
    #[must_use]
    pub fn is_loss(self) -> bool {
        matches!(self, Self::NodeLost | Self::RoomLost | Self::AudioNotMoved)
    }

    /// The responsible party if a call ends with this code, and with this final status of its INVITE.
    #[must_use]
    pub fn blame_with_status(self, status: u16) -> Blame {
        // `declined` also covers all statuses without a code of their own, such as 400, which no person chooses.
        if self == Self::Declined && !matches!(status, 403 | 603 | 607) {
            Blame::Carrier
        } else {
            self.blame()
        }
    }

    /// Whether a call with this notice has failed, even if it ends normally. A fallback or an apology must not hide a
    /// broken application.
    #[must_use]
    pub fn fails_call_as_notice(self) -> bool {
        // Healthy applications cause these too: another worker takes the job, or one message, attribute or emoji is ignored.
        let is_recoverable = matches!(
            self,
            Self::NoAgentWorker
                | Self::AgentWorkersFull
                | Self::AgentFailed
                | Self::StreamBadMessage
                | Self::TwimlVerbSkipped
                | Self::TextNotSpoken
                | Self::SsmlIgnored
        );
        self == Self::NoOutboundTrunk || (self.blame() == Blame::Application && !is_recoverable)
    }
}

impl fmt::Display for ReasonCode {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.code())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Writes `docs/reference/reasons.md` again if it is outdated, and then fails once.
    #[test]
    fn reference_is_current() {
        let mut page = "# Reason codes\n\n\
            Each rejected or ended call has one of these codes, in the SIP `Reason` header, API errors, call records and\n\
            metrics. [`tandem explain --call ID`](../calls/explain.md) adds the values of one call. *Blame* says\n\
            [whose failure it is](../calls/failures.md).\n\n\
            <!-- Generated from crates/base/model/src/reason.rs by its tests. -->\n\n\
            | Code | Blame | Cause | Fix |\n|---|---|---|---|\n"
            .to_owned();
        let mut reasons = ReasonCode::ALL.to_vec();
        reasons.sort_by_key(|reason| reason.code());
        for reason in reasons {
            page += &format!(
                "| `{reason}` | {} | {} | {} |\n",
                reason.blame().name(),
                reason.cause(),
                reason.remedy()
            );
        }
        let path = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../../docs/reference/reasons.md"
        );
        if std::fs::read_to_string(path).unwrap_or_default() != page {
            std::fs::write(path, page).expect("docs is writable");
            panic!(
                "docs/reference/reasons.md was outdated and has been generated again: commit it"
            );
        }
    }

    /// A project's developer cannot read that log.
    #[test]
    fn only_failures_of_the_node_need_its_log() {
        for reason in ReasonCode::ALL {
            let needs_log = reason.remedy().contains("gateway's log");
            assert!(!needs_log || reason.blame() == Blame::Node, "{reason}");
        }
    }

    #[test]
    fn codes_are_unique_and_explained() {
        let mut codes: Vec<_> = ReasonCode::ALL.iter().map(|reason| reason.code()).collect();
        codes.sort_unstable();
        codes.dedup();
        assert_eq!(codes.len(), ReasonCode::ALL.len());
        for reason in ReasonCode::ALL {
            assert!(
                reason.cause().ends_with('.') && reason.remedy().ends_with('.'),
                "{reason}"
            );
        }
    }
}
