// The controls of the editor's form.
import {useState} from "preact/hooks";
import {Button, Checkbox, Field, type FieldProps} from "../../shared/components";
import type {Settings} from "../api/messages";
import {CountField, ListField} from "../forms/fields";
import {ANY, EMPTIED, NONE, durationProblem} from "../forms/input";
import {useKnownAgents} from "../rules/choices";
import {Choices} from "../ui/Choices";
import {Copyable} from "../ui/Copyable";
import {ROOM_MODES, roomOf} from "./destination";
import {FORGOTTEN} from "./draft";
import {STORED, useOutboundTargets, type TrunkNames} from "./objects";
import {TargetFields} from "./RouteSet";
import type {Setting} from "./setting";

/** 32 characters that do not look alike, so 16 of them have 80 bits. */
const PASSWORD_ALPHABET = "23456789abcdefghijkmnpqrstuvwxyz";
const PASSWORD_LENGTH = 16;

const MUSIC = {"": "None: the caller hears ringing", default: "Built-in music", own: "A sound of your own"};

interface Binding<T> {
  value?: T;
  /** The value that the node has. */
  stored?: T;
  error?: string;
  onValue(value: T): void;
}

/** A placeholder shows as an empty field. Deleting the typed text returns to a stored secret, and so never removes it. */
const secretBinding = ({value = "", stored, error, onValue}: Binding<string>) => ({
  error,
  onValue: (text: string) => onValue(text || (stored === STORED ? STORED : "")),
  value: value === STORED || value === FORGOTTEN ? "" : value,
  problem: value === FORGOTTEN ? "Type it again: the browser does not keep it over a reload." : undefined,
});

function SecretField({label, ...binding}: Binding<string> & {label: string}) {
  const {value} = binding;
  const isStored = value === STORED;
  return (
    <div class="d-flex gap-2 align-items-end">
      <Field
        label={label}
        secret
        autocomplete="new-password"
        placeholder={isStored ? "Unchanged" : value ? "" : "None"}
        {...secretBinding(binding)}
      />
      {(isStored || value === FORGOTTEN) && (
        <Button label={`Remove the ${label}`} onClick={() => binding.onValue("")}>
          Remove
        </Button>
      )}
    </div>
  );
}

/** Shows a generated password, because a person has to type it into a phone. */
function PasswordField({label, ...binding}: Binding<string> & {label: string}) {
  const {value = ""} = binding;
  const [generated, setGenerated] = useState<string>();
  const isStored = value === STORED;
  const generate = () => {
    const random = crypto.getRandomValues(new Uint8Array(PASSWORD_LENGTH));
    const password = Array.from(random, (byte) => PASSWORD_ALPHABET[byte % PASSWORD_ALPHABET.length]).join("");
    setGenerated(password);
    binding.onValue(password);
  };
  return (
    <div>
      <div class="d-flex gap-2 align-items-end">
        <Field
          label={label}
          secret={value !== generated}
          required={!isStored}
          autocomplete="new-password"
          placeholder={isStored ? "Unchanged" : ""}
          {...secretBinding(binding)}
        />
        <Button onClick={generate}>Generate</Button>
      </div>
      <div class="form-text">Copy it before you save: it is not shown again.</div>
      {value === generated && <Copyable text={value} isSecret />}
    </div>
  );
}

function RoomFields({value, stored, error, onValue}: Binding<Settings>) {
  const {mode, room, name} = roomOf(value);
  const nameField = (mode: string) => (mode === "dispatch_rule_direct" ? "room_name" : "room_prefix");
  const isDirect = nameField(mode) === "room_name";
  const set = (field: string) => (text: string) => onValue({[mode]: {...room, [field]: text}});
  return (
    <>
      <Field
        label="Dispatch"
        options={ROOM_MODES}
        value={mode}
        onValue={(next) => onValue({[next]: {[nameField(next)]: name, pin: room.pin}})}
      />
      <Field
        label={isDirect ? "Room" : "Room prefix"}
        required={isDirect}
        value={name}
        onValue={set(nameField(mode))}
      />
      <SecretField label="PIN" value={room.pin} stored={roomOf(stored).room.pin} onValue={set("pin")} />
      {error && <div class="invalid-feedback d-block">{error}</div>}
    </>
  );
}

/** An emptied name becomes null, so that the agent keeps its metadata while the user types another name. */
function AgentFields({
  label,
  hint,
  required,
  value,
  error,
  onValue,
}: Binding<Settings[]> & Pick<Setting, "label" | "hint" | "required">) {
  const known = useKnownAgents();
  const agents = value?.length ? value : [{}];
  return agents.map((agent, index) => (
    <Field
      label={index > 0 ? `${label} ${index + 1}` : label}
      hint={hint}
      required={required && index === 0}
      suggestions={known}
      error={error}
      autocomplete="off"
      placeholder={agent?.agent_name === "" ? "Unnamed" : ""}
      value={agent?.agent_name ?? ""}
      onValue={(name) => onValue(agents.with(index, {...agent, agent_name: name || null}))}
    />
  ));
}

function MusicField({label, value = "", error, onValue}: Binding<string> & {label: string}) {
  const [isNaming, setNaming] = useState(false);
  const isOwn = isNaming || !["", "default"].includes(value);
  const choose = (choice: string) => {
    setNaming(choice === "own");
    onValue(choice === "own" ? "" : choice);
  };
  const name = (text: string) => {
    // The field stays while the user empties it.
    setNaming(true);
    onValue(text);
  };
  return (
    <div class="vstack gap-2">
      <Field label={label} options={MUSIC} value={isOwn ? "own" : value} onValue={choose} />
      {isOwn && (
        <Field
          label="Name of the sound"
          hint="As in [sounds] of the configuration."
          required
          error={error}
          value={value}
          onValue={name}
        />
      )}
    </div>
  );
}

/** Clearing the last box must not open a rule to all trunks, so a rule that names some has a box for that. */
function TrunkChoices({
  options,
  isLimited,
  value = [],
  onValue,
}: Binding<string[]> & {options: TrunkNames; isLimited: boolean}) {
  const hint = isLimited
    ? "Without a selection, the rule takes no calls."
    : "Without a selection, the rule applies to all trunks, but a rule that names the call's trunk comes first.";
  return (
    <Choices
      label="Trunks"
      searchLabel="Find a trunk"
      hint={hint}
      options={isLimited ? new Map([[ANY, "Any trunk"], ...options]) : options}
      value={value.filter((id) => id !== NONE)}
      onValue={(ids) => onValue(ids.at(-1) === ANY ? [ANY] : ids.filter((id) => id !== ANY))}
    />
  );
}

export function OutboundField({value = "", hint, ...field}: FieldProps) {
  const targets = useOutboundTargets();
  const options = new Map([["", "None"]]);
  for (const {id, name} of targets.values()) options.set(id, name);
  // The trunk may be deleted, or the user has typed its name into the JSON.
  if (!options.has(value)) options.set(value, value);
  return (
    <Field
      {...field}
      value={value}
      options={[...options]}
      hint={targets.size > 0 ? hint : `${hint} Create an outbound trunk under Trunks first.`}
    />
  );
}

/** The node reads 0 as the default, where the user may mean no calls, or no limit. */
const zeroProblem = (typed: unknown, unset?: string) =>
  Number(unset) > 0 && typeof typed === "string" && /^\s*0+\s*$/.test(typed)
    ? `0 would mean the default of ${unset}: write 1 or more, or empty the field.`
    : undefined;

export function SettingField({
  setting,
  trunks,
  stored,
  ...binding
}: Binding<Settings[string]> & {setting: Setting; trunks: TrunkNames}) {
  const {label, hint, options, suggestions, required, unset} = setting;
  const {value, onValue} = binding;
  const field = {label, hint, options, suggestions, required, placeholder: unset, autocomplete: "off", ...binding};
  switch (setting.type) {
    case "room":
      return <RoomFields stored={stored} {...binding} />;
    case "trunks":
      return <TrunkChoices options={trunks} isLimited={unset === EMPTIED} {...binding} />;
    case "routes":
      return <TargetFields {...binding} />;
    case "duration":
      // The empty text is no duration, so an emptied field must be absent.
      return (
        <Field
          {...field}
          problem={durationProblem(value)}
          value={value ?? ""}
          onValue={(text) => onValue(text || undefined)}
        />
      );
    case "secret":
      return <SecretField label={label} stored={stored} {...binding} />;
    case "password":
      return <PasswordField label={label} stored={stored} {...binding} />;
    case "count":
      return (
        <CountField
          {...field}
          problem={zeroProblem(value, unset)}
          placeholder={unset ?? "No limit"}
          value={String(value || "")}
        />
      );
    case "agents":
      return <AgentFields label={label} hint={hint} required={required} {...binding} />;
    case "outbound":
      return <OutboundField {...field} />;
    case "music":
      return <MusicField label={label} {...binding} />;
    case "prompt":
    case "greeting":
      return (
        <div class="whole-row">
          <Field {...field} value={value ?? ""} />
        </div>
      );
    case "document":
      return <Field {...field} rows={4} value={value ?? ""} />;
    case "flag":
    case "recording":
      return (
        <div>
          <Checkbox label={label} checked={Boolean(value)} onValue={onValue} />
          {hint && <small>{hint}</small>}
        </div>
      );
    case "list":
      return <ListField {...field} value={value?.join("\n") ?? ""} onValue={(text) => onValue(text.split("\n"))} />;
    default:
      return <Field {...field} value={value ?? Object.keys(options ?? {})[0] ?? ""} />;
  }
}
