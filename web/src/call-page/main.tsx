// The page of `tandem dev`: calls this node as a phone, joins a room, calls phones and sends keys.
import type {Participant} from "livekit-client";
import {LogOut, MicOff, Phone, PhoneIncoming, PhoneOff, User} from "lucide-preact";
import {render} from "preact";
import {useLayoutEffect, useState} from "preact/hooks";
import {Badge, Brand, Button, Card, Empty, Field, Form} from "../shared/components";
import {ThemeButton} from "../shared/theme";
import {Keypad} from "./Keypad";
import {PhoneSection} from "./PhoneSection";
import {
  admitCallers,
  admittingRule,
  call,
  hangUp,
  isPhone,
  join,
  leave,
  log,
  logLines,
  nameOf,
  participants,
  sendKey,
  stopAdmitting,
} from "./room";

const root = document.getElementById("app")!;
const logFailure = (action: Promise<unknown>) => action.catch((error) => log(error.message));
const isMuted = (participant: Participant) =>
  !participant.isMicrophoneEnabled && participant.trackPublications.size > 0;
/** For controls that are about to be removed or disabled, and would lose the keyboard's focus. */
const focusFirstControl = () => root.querySelector<HTMLElement>("#room-section :is(input, button)")?.focus();

function personRow(participant: Participant) {
  const status = participant.attributes["sip.callStatus"];
  const Icon = isPhone(participant) ? Phone : User;
  return (
    <li key={participant.identity} class="list-group-item hstack gap-2">
      <Icon size={16} />
      <bdi class="me-auto">{nameOf(participant)}</bdi>{" "}
      {participant.isSpeaking && <Badge tone="success">speaking</Badge>}
      {isMuted(participant) && <Badge tone="warning">muted</Badge>}
      {status && status !== "active" && <Badge tone="primary">{status}</Badge>}
      {participant.isLocal && <Badge>you</Badge>}
    </li>
  );
}

function RoomCard() {
  const user = room.localParticipant;
  const endCalls = () => {
    focusFirstControl();
    logFailure(hangUp());
  };
  return (
    <Card title={`Room ${room.name}`}>
      <div class="actions">
        <Button
          icon={MicOff}
          aria-pressed={isMuted(user)}
          onClick={() => logFailure(user.setMicrophoneEnabled(!user.isMicrophoneEnabled))}
        >
          Mute
        </Button>
        <Button
          icon={PhoneIncoming}
          aria-pressed={Boolean(admittingRule.value)}
          onClick={() => logFailure(admittingRule.value ? stopAdmitting() : admitCallers())}
        >
          Let callers in
        </Button>
        <Button icon={PhoneOff} disabled={!participants.value.some(isPhone)} onClick={endCalls}>
          Hang up
        </Button>
        <Button icon={LogOut} onClick={() => logFailure(leave())}>
          Leave
        </Button>
      </div>
      <ul class="list-group" aria-label="People">
        {participants.value.map(personRow)}
      </ul>
    </Card>
  );
}

function DialCard() {
  return (
    <Card title="Call a phone">
      <Form onSubmit={({number, server}) => logFailure(call(number, server))}>
        <Field label="Number or user" name="number" required maxLength={64} placeholder="+4930222" />
        <Field label="SIP server" name="server" required maxLength={128} placeholder="sip.example.com" />
        <div class="actions">
          <Button type="submit" look="primary" icon={Phone}>
            Call
          </Button>
          <Button
            aria-describedby="test-hint"
            onClick={() => logFailure(call("test", root.dataset.testPhone!, "Test phone"))}
          >
            Make a test call
          </Button>
        </div>
        <small id="test-hint">No phone at hand? The test phone answers over SIP and returns your voice.</small>
      </Form>
      <Keypad label="Dial pad" onKey={(key) => logFailure(sendKey(key))} />
    </Card>
  );
}

function CallPage() {
  const [roomName, setRoomName] = useState("lobby");
  const [name, setName] = useState("");
  const isInRoom = participants.value.length > 0;
  useLayoutEffect(() => {
    // The page opens with the focus on the phone.
    if (globalThis.room) focusFirstControl();
  }, [isInRoom]);
  return (
    <div class="call-page vstack gap-3">
      <header class="hstack gap-2">
        <div class="me-auto">
          <h1>
            <Brand />
          </h1>
          <small>Talk with agents and callers from your browser.</small>
        </div>
        <a class="btn btn-plain" href="/console" target="_blank">
          Console
        </a>
        <ThemeButton />
      </header>
      <main class="vstack gap-3">
        <PhoneSection />
        <div id="room-section" class="columns">
          {isInRoom ? (
            <div class="vstack gap-3">
              <RoomCard />
              <DialCard />
            </div>
          ) : (
            <Card title="Join a room">
              <Form onSubmit={(values) => logFailure(join(values.room, values.name))}>
                <Field label="Room" name="room" value={roomName} onValue={setRoomName} required maxLength={128} />
                <Field
                  label="Your name"
                  name="name"
                  value={name}
                  onValue={setName}
                  autocomplete="name"
                  required
                  maxLength={64}
                />
                <Button type="submit" look="primary">
                  Join
                </Button>
              </Form>
            </Card>
          )}
          <Card title="Events" flush>
            {logLines.value.length === 0 && <Empty>Nothing has happened yet.</Empty>}
            <div role="log">
              <ol class="list-group list-group-flush">
                {logLines.value.map(({id, text}) => (
                  <li key={id} class="list-group-item">
                    {text}
                  </li>
                ))}
              </ol>
            </div>
          </Card>
        </div>
      </main>
    </div>
  );
}

render(<CallPage />, root);
