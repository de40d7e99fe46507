import type {ComponentChild} from "preact";
import {useEffect, useState} from "preact/hooks";
import {Alert, Button, Card, Checkbox, Empty, Field, Form, Segments, type Parent} from "../../shared/components";
import {admin} from "../api/client";
import type {Placement} from "../api/messages";
import {useAction} from "../api/query";
import {isOtherProject, may} from "../api/session";
import {bindParameter, route} from "../shell/location";
import {Failure} from "../ui/feedback";
import {Prose, capitalized} from "../ui/format";
import {Page, Table, type Column} from "../ui/layout";
import {TimeField} from "../ui/TimeField";
import {readTime, timeError} from "../ui/times";
import {ExplanationView} from "./ExplanationView";
import {explainInvite} from "./InviteView";
import {PlanView} from "./PlanView";

/** A form beside its result. With `isComplete`, as after a link from a call, it runs at once. */
function DryRun({run, isComplete, children}: Parent & {run(): Promise<ComponentChild>; isComplete: boolean}) {
  const action = useAction(run);
  useEffect(() => void (isComplete && action.run()), []);
  return (
    <div class="columns narrow-first">
      <Card title="Call">
        <Form onSubmit={action.run}>
          {children}
          <Button type="submit" look="primary" busy={action.busy}>
            Explain
          </Button>
        </Form>
      </Card>
      <Card title="Result">
        <div class="vstack gap-3" aria-live="polite" aria-busy={action.busy}>
          {action.error ? (
            <Failure error={action.error} />
          ) : (
            (action.data ?? <Empty>Describe a call to see where it would go, and why.</Empty>)
          )}
        </div>
      </Card>
    </div>
  );
}

/** Reads lines of the form "Name: value". */
function parseHeaders(text: string) {
  const lines = text.split("\n").filter((line) => line.trim());
  return Object.fromEntries(
    lines.map((line) => {
      const parts = /^\s*([^\s:]+)\s*:\s*(.*)/.exec(line);
      if (!parts) throw new Error(`"${line}" is not a header field: write it as "Name: value".`);
      return parts.slice(1);
    }),
  );
}

function Inbound() {
  const {from, to, request_uri, account, source, at, keys, region, revision, headers = ""} = route.value.parameters;
  // A PIN must stay out of the URL.
  const [pin, setPin] = useState("");
  const [authenticated, setAuthenticated] = useState(false);
  const atError = timeError(at, "instant");
  const run = async () => {
    if (atError) throw new Error("Correct the time.");
    if (revision && !/^\d+$/.test(revision)) throw new Error(`"${revision}" is not a revision: enter a whole number.`);
    const call = {
      from,
      to,
      request_uri,
      account,
      source: source?.trim(),
      at: at && readTime(at, "instant"),
      keys,
      region: region?.trim(),
      revision,
      authenticated,
      pin: pin || undefined,
      headers: parseHeaders(headers),
    };
    const explanation = await admin("Explain", call);
    const {project, trunk_id, rule_id} = explanation;
    const options = isOtherProject(project) ? {headers: {"Tandem-Project": project}} : {};
    // Placement knows only the latest revision, and no built-in rules.
    const hasParts = !revision && explanation.status === 200 && explanation.considered.some(({id}) => id === rule_id);
    const found = hasParts && (await admin("ExplainPlacement", {trunk_id, rule_id}, options));
    return (
      <>
        <ExplanationView explanation={explanation} called={to} />
        {found && found.parts.length > 0 && (
          <Table label="Parts of the call" columns={PART_COLUMNS} rows={found.parts} empty="" />
        )}
      </>
    );
  };
  return (
    <DryRun run={run} isComplete={Boolean(to && source)}>
      <Field label="From" placeholder="+4930111" {...bindParameter("from")} />
      <Field label="To" placeholder="+4930222" {...bindParameter("to")} />
      <Field label="Source address" placeholder="203.0.113.7" required {...bindParameter("source")} />
      <TimeField
        label="Time"
        edge="instant"
        error={atError}
        hint="For opening hours, in your browser's time zone. Now by default."
        {...bindParameter("at")}
      />
      <Field label="Keys" hint="The caller's choice in each menu, such as 21." {...bindParameter("keys")} />
      <Field label="Region" hint="Of the gateway, for splits." placeholder="This node's" {...bindParameter("region")} />
      {may.value.write && (
        <Field label="PIN" hint="If a rule asks for one." autocomplete="off" value={pin} onValue={setPin} />
      )}
      <Field label="Account" hint="The user of a calling phone, in place of From." {...bindParameter("account")} />
      <Field label="Request-URI" hint="Its number counts where To matches nothing." {...bindParameter("request_uri")} />
      <Field label="Header fields" rows={2} placeholder="Privacy: id" {...bindParameter("headers")} />
      <Field label="Revision" placeholder="Latest" {...bindParameter("revision")} />
      <Checkbox label="The caller has the trunk's credentials" checked={authenticated} onValue={setAuthenticated} />
    </DryRun>
  );
}

const PLACEMENT_COLUMNS: Column<Placement["considered"][number]>[] = [
  {
    title: "Region",
    cell: (step) => (
      <>
        {step.region || "Any"}
        <small>{step.why}</small>
      </>
    ),
  },
  {title: "Node", cell: (step) => step.node_id},
  {title: "Outcome", cell: (step) => step.outcome},
];

const PART_COLUMNS: Column<Placement["parts"][number]>[] = [
  {title: "Part", cell: (part) => capitalized(part.part)},
  {title: "Region", cell: (part) => part.regions.join(" or ") || "None"},
  {title: "Why", cell: (part) => capitalized(part.why)},
];

function PlacementView({found}: {found: Placement}) {
  const text = found.node_id
    ? found.residency.length > 0 && `The call never leaves ${found.residency.join(", ")}.`
    : capitalized(`${found.text}. ${found.remedy}`);
  return (
    <>
      <Alert
        tone={found.node_id ? "success" : "danger"}
        title={found.node_id ? `Leaves from node ${found.node_id} in ${found.region}` : "The call is refused"}
      >
        {text && <Prose text={text} />}
      </Alert>
      <PlanView attempts={found.attempts} />
      {found.parts.length > 0 && <Table label="Parts of the call" columns={PART_COLUMNS} rows={found.parts} empty="" />}
      <Table label="Gateways" columns={PLACEMENT_COLUMNS} rows={found.considered} empty="No gateway is known." />
    </>
  );
}

function Outbound() {
  const {country, region, trunk, to, from, forwarded_from} = route.value.parameters;
  const [is_withheld, setWithheld] = useState(false);
  const run = async () => {
    const call = {country: country?.toUpperCase(), region, trunk_id: trunk, to, from};
    const found = await admin("ExplainPlacement", call);
    const invite = trunk && to && (await explainInvite({trunk_id: trunk, to, from, forwarded_from, is_withheld}));
    return (
      <>
        <PlacementView found={found} />
        {invite}
      </>
    );
  };
  return (
    <DryRun run={run} isComplete={Boolean(country || trunk)}>
      <Field label="Destination country" placeholder="DE" maxLength={2} {...bindParameter("country")} />
      <Field label="Outbound trunk" hint="Its id, or that of a route set." {...bindParameter("trunk")} />
      <Field label="Preferred region" placeholder="None" {...bindParameter("region")} />
      <Field label="Called number" hint="For routes, limits and the INVITE." {...bindParameter("to")} />
      <Field label="Calling number" placeholder="The trunk's first" {...bindParameter("from")} />
      <Field label="Forwarded caller" placeholder="None" {...bindParameter("forwarded_from")} />
      <Checkbox label="Withhold the number" checked={is_withheld} onValue={setWithheld} />
    </DryRun>
  );
}

export function DryRunPage() {
  const direction = bindParameter("direction");
  return (
    <Page
      title="Dry run"
      summary="Routes a call exactly as a live one, without placing it."
      actions={<Segments label="Direction" options={{"": "Inbound", outbound: "Outbound"}} {...direction} />}
    >
      {direction.value ? <Outbound /> : <Inbound />}
    </Page>
  );
}
