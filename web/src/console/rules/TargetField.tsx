// The controls that choose a target: first its kind, and then one of the project's rules, agents or accounts.
import {Plus, Split, X} from "lucide-preact";
import type {ComponentChild} from "preact";
import {useMemo, useState} from "preact/hooks";
import {Button, Field, type FieldProps} from "../../shared/components";
import type {Settings} from "../api/messages";
import {DESTINATIONS, destinationOf, type DestinationKind} from "../catalog/destination";
import type {Creation} from "../catalog/draft";
import {OutboundField} from "../catalog/SettingField";
import {countProblem} from "../forms/input";
import {targetNames} from "../paths/links";
import {Choices} from "../ui/Choices";
import {useAccounts, useInboundRules, useKnownAgents} from "./choices";
import {RING_ACCOUNTS, parseTarget, ringAccounts, trunkAttribute, trunkUsers, withTarget} from "./exits";
import {describeShare, formatSplit, parseSplit, type Share} from "./splits";

/** Lets a control edit several attributes of its rule. */
export interface AttributesBinding {
  attributes: Settings;
  errorOf(attribute: string): string | undefined;
  onAttributes(attributes: Settings): void;
  /** Opens the form for a target that does not exist yet. */
  onCreate(creation: Creation): void;
}

/**
 * A newcomer looks for voicemail, and does not know that it takes a rule. So the usual destinations of such rules are
 * choices of their own.
 */
const CHOICES: Record<string, {label: string; kind: string; destination?: DestinationKind}> = {
  agent: {label: "An agent", kind: "agent"},
  "agent-rule": {label: "An agent, with a fallback if it is down", kind: "rule", destination: "agent"},
  account: {label: "One phone", kind: "account"},
  "phone-rule": {label: "Several phones", kind: "rule", destination: "phone"},
  "voicemail-rule": {label: "Voicemail", kind: "rule", destination: "voicemail"},
  number: {label: "An outside number", kind: "number"},
  room: {label: "A room", kind: "room"},
  rule: {label: "Another rule", kind: "rule"},
};

type ListProps = FieldProps & {value: string; onCreate(): void};

/** A stored value stays among the options even if it is an id or an extension, or its object is gone. */
function withPresent(options: Map<string, string>, value: string): [string, string][] {
  const all = new Map([["", options.size > 0 ? "Choose…" : "None yet: create one"], ...options]);
  return [...all.set(value, all.get(value) ?? value)];
}

/** Beyond this number, the user types a name. Thousands of options for each target would stall every keystroke. */
const MAX_LISTED_RULES = 200;

type RuleListProps = ListProps & {destination?: DestinationKind; rules?: Settings[]; names: string[]};

function ruleChoices(options: [string, string][] | undefined, value: string): Partial<FieldProps> {
  if (!options) return {options: [[value, value || "Loading…"]]};
  if (options.length <= MAX_LISTED_RULES) return {options: withPresent(new Map(options), value)};
  const found = options.filter(([name]) => name.toLowerCase().includes(value.toLowerCase()));
  return {suggestions: Object.fromEntries(found.slice(0, MAX_LISTED_RULES))};
}

/** With `destination`, it lists only the rules that have it. `names` has the value for each of `rules`. */
function SingleRule({rules, names, destination, onCreate, ...field}: RuleListProps) {
  const options = useMemo(
    () =>
      rules
        ?.map((rule, index) => ({name: names[index], ...destinationOf(rule)}))
        .filter(({kind, target}) => kind === (destination ?? kind) && !(kind === "number" && target === "dialled"))
        .map(({name, kind}): [string, string] => [name, `${name} (${DESTINATIONS[kind].label})`]),
    [rules, names, destination],
  );
  // A split drops the spaces around a name, but the user may be about to type its next word.
  const [typed, setTyped] = useState("");
  const type = (text: string) => {
    setTyped(text);
    field.onValue?.(text);
  };
  const value = typed.trim() === field.value ? typed : field.value;
  return (
    <div class="with-button">
      <Field {...field} {...ruleChoices(options, value)} value={value} onValue={type} />
      <Button icon={Plus} onClick={onCreate}>
        New rule
      </Button>
    </div>
  );
}

const NEW_SHARE: Share = {name: "", weight: "1", region: ""};

/** A split is one text, in which an unreadable part would change the others. So such a part stays in its field. */
function ShareField({problemOf, value, onValue, ...field}: FieldProps & {problemOf(text: string): string | undefined}) {
  const [unreadable, setUnreadable] = useState("");
  const type = (text: string) => {
    setUnreadable(problemOf(text) ? text : "");
    if (!problemOf(text)) onValue?.(text);
  };
  return <Field {...field} value={unreadable || value} problem={problemOf(unreadable)} onValue={type} />;
}

const regionProblem = (text: string) =>
  /^[\w.-]*$/.test(text) ? undefined : `“${text}” is not a region: write one name, such as eu-west.`;

function SplitFields({shares, error, name: exit, onValue, ...list}: RuleListProps & {shares: Share[]}) {
  const change = (next: Share[]) => onValue?.(formatSplit(next));
  const row = (share: Share, index: number) => {
    const set = (fields: Partial<Share>) => change(shares.map((one) => (one === share ? {...one, ...fields} : one)));
    const others = shares.filter((one) => one !== share);
    return (
      <div class="share" role="group" aria-label={`Share ${index + 1}`}>
        <SingleRule
          {...list}
          label="Rule"
          name={index === 0 ? exit : undefined}
          required
          hint={share.name && `Gets ${describeShare(shares, share.name)}.`}
          error={index === 0 ? error : undefined}
          value={share.name}
          onValue={(name) => set({name})}
        />
        <ShareField
          label="Weight"
          required
          problemOf={countProblem}
          value={share.weight}
          onValue={(weight) => set({weight})}
        />
        <div class="with-button">
          <ShareField
            label="Only in region"
            placeholder="All"
            problemOf={regionProblem}
            value={share.region}
            onValue={(region) => set({region})}
          />
          <Button
            icon={X}
            label={`Remove share ${index + 1}`}
            onClick={() => (others.length > 1 ? change(others) : onValue?.(others[0]?.name ?? ""))}
          />
        </div>
      </div>
    );
  };
  return (
    <div class="split whole-row">
      {shares.map(row)}
      <div>
        <Button icon={Plus} onClick={() => change([...shares, NEW_SHARE])}>
          Add a share
        </Button>
      </div>
    </div>
  );
}

/** Chooses one rule, or several that share the callers by weight. */
export function RuleList(field: ListProps & {destination?: DestinationKind}) {
  const rules = useInboundRules();
  const names = useMemo(() => targetNames(rules ?? []), [rules]);
  // A comma would end a share.
  const shareNames = useMemo(
    () => names.map((name, index) => (name.includes(",") ? rules![index].sip_dispatch_rule_id : name)),
    [names],
  );
  const shares = !names.includes(field.value) && parseSplit(field.value);
  if (shares) return <SplitFields {...field} rules={rules} names={shareNames} shares={shares} />;
  const present = {name: shareNames[names.indexOf(field.value)] ?? field.value, weight: "9", region: ""};
  return (
    <div>
      <SingleRule {...field} rules={rules} names={names} />
      {field.value && (
        <div class="mt-2">
          <Button icon={Split} onClick={() => field.onValue?.(formatSplit([present, NEW_SHARE]))}>
            Split by weight
          </Button>
        </div>
      )}
    </div>
  );
}

function AccountList({onCreate, ...field}: ListProps) {
  const all = useAccounts("");
  const found = useAccounts(all.hasMore ? field.value : "");
  const values = all.hasMore
    ? {suggestions: Object.fromEntries(found.labels)}
    : {options: withPresent(all.labels, field.value)};
  return (
    <div class="with-button">
      <Field {...field} {...values} />
      <Button icon={Plus} onClick={onCreate}>
        New account
      </Button>
    </div>
  );
}

const AgentList = (field: FieldProps) => <Field {...field} suggestions={useKnownAgents()} />;

interface Props extends AttributesBinding {
  /** The attribute with the target. */
  exit: string;
  label: string;
  hint?: string;
  /** What happens without a target. Without this text, a target is required. */
  unset?: string;
  /** Stands before the kind of the target. */
  before?: ComponentChild;
}

export function TargetField({exit, label, hint, unset, before, attributes, errorOf, onAttributes, onCreate}: Props) {
  const {kind, name} = parseTarget(attributes[exit]);
  const [picked, setPicked] = useState("");
  const choice = CHOICES[picked]?.kind === kind ? picked : kind;
  const destination = CHOICES[choice]?.destination;
  const pick = (next: string) => {
    setPicked(next);
    // An empty value keeps the row of a menu's key.
    const none = unset ? undefined : "";
    onAttributes(withTarget(attributes, exit, next ? `${CHOICES[next].kind}:` : none));
  };
  const field = {
    value: name,
    required: true,
    autocomplete: "off",
    error: errorOf(exit),
    onValue: (next: string) => onAttributes(withTarget(attributes, exit, `${kind}:${next}`)),
  };
  const trunk = trunkAttribute(exit);
  const sharing = trunkUsers(attributes);
  const isShared = sharing.length > 1 && sharing.includes(exit);
  const controls: Record<string, ComponentChild> = {
    agent: <AgentList label="Agent" hint="The agent_name that its workers register with." {...field} />,
    account: <AccountList label="Account" onCreate={() => onCreate({exit, kind: "account"})} {...field} />,
    room: <Field label="Name of the room" {...field} />,
    rule: (
      <RuleList
        label="Rule"
        destination={destination}
        onCreate={() => onCreate({exit, kind: "rule", destination})}
        {...field}
      />
    ),
    number: (
      <>
        <Field label="Phone number" placeholder="+15105550123" {...field} />
        {isShared && exit !== sharing[0] ? (
          <small>Called over the trunk that is chosen above: a rule has one for all these numbers.</small>
        ) : (
          <OutboundField
            label="Outbound trunk"
            hint={
              isShared
                ? `Calls all ${sharing.length} outside numbers of this rule. Another trunk needs another rule.`
                : "Calls the number."
            }
            required
            error={errorOf(trunk)}
            value={attributes[trunk]}
            onValue={(id) => onAttributes({...attributes, [trunk]: id || undefined})}
          />
        )}
      </>
    ),
  };
  const options = Object.entries(CHOICES).map(([value, {label}]): [string, string] => [value, label]);
  return (
    <div class="target whole-row" role="group" aria-label={`Target: ${label}`}>
      {before}
      <Field
        label={label}
        name={exit}
        hint={hint}
        required={!unset}
        options={[["", unset ?? "Choose…"], ...options]}
        value={choice}
        onValue={pick}
      />
      {controls[kind]}
    </div>
  );
}

export function RingAccounts({
  label,
  attributes,
  errorOf,
  onAttributes,
  onCreate,
}: AttributesBinding & {label: string}) {
  const [search, setSearch] = useState("");
  const {labels} = useAccounts(search);
  const error = errorOf(RING_ACCOUNTS);
  return (
    <div class="vstack gap-2">
      <Choices
        label={label}
        searchLabel="Find an account"
        hint="Each phone registers with an account. If they ring in order, that is the order in which you select them."
        options={labels}
        value={ringAccounts(attributes)}
        onSearch={setSearch}
        onValue={(users) => onAttributes({...attributes, [RING_ACCOUNTS]: users.join(",") || undefined})}
      />
      {error && <div class="invalid-feedback d-block">{error}</div>}
      <div>
        <Button icon={Plus} name={RING_ACCOUNTS} onClick={() => onCreate({exit: RING_ACCOUNTS, kind: "account"})}>
          New account
        </Button>
      </div>
    </div>
  );
}
