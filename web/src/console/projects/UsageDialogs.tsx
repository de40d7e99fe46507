// The usage of projects in a month, for their bills.
import {Download} from "lucide-preact";
import {useState} from "preact/hooks";
import {Alert, Button, Field} from "../../shared/components";
import {admin, now} from "../api/client";
import type {DirectionUsage, Project, ProjectUsage, UsagePart} from "../api/messages";
import {useAction, useQuery} from "../api/query";
import {Dialog} from "../ui/dialogs";
import {Failure, Loaded} from "../ui/feedback";
import {saveFile} from "../ui/files";
import {Prose, capitalized, count, number} from "../ui/format";
import {Table, type Column} from "../ui/layout";
import {loadProjects} from "./list";
import {hasSpeech, hasUnclassified, type NamedUsage, usageCsv} from "./usageCsv";

/** The nodes keep usage for 400 days. */
const OFFERED_MONTHS = 13;

const directionCell = ({calls, minutes}: DirectionUsage) => (
  <>
    {number(minutes)} min<small>{count(Number(calls), "call")}</small>
  </>
);

const COLUMNS: Column<[string, UsagePart]>[] = [
  {title: "Answered calls", cell: ([kind]) => kind},
  {title: "Inbound", numeric: true, cell: ([, {inbound}]) => directionCell(inbound)},
  {title: "Outbound", numeric: true, cell: ([, {outbound}]) => directionCell(outbound)},
];

const SPEECH_COLUMNS: Column<ProjectUsage>[] = [
  {title: "Transcribed audio", numeric: true, cell: (usage) => count(Number(usage.transcription_seconds), "second")},
  {title: "Spoken text", numeric: true, cell: (usage) => count(Number(usage.speech_characters), "character")},
];

function UsageTable({usage}: {usage: ProjectUsage}) {
  const parts: Record<string, UsagePart> = {
    "Lent carriers": usage.lent_carriers,
    "Own carriers": usage.own_carriers,
    Extensions: usage.extensions,
    ...(hasUnclassified(usage) && {Unclassified: usage.unclassified}),
    Total: usage,
  };
  return (
    <>
      <Table label="Usage by kind" columns={COLUMNS} rows={Object.entries(parts)} empty="" />
      {hasSpeech(usage) && <Table label="Usage of speech" columns={SPEECH_COLUMNS} rows={[usage]} empty="" />}
    </>
  );
}

function Problems({usages}: {usages: ProjectUsage[]}) {
  const problems = [...new Set(usages.flatMap(({problems}) => problems))];
  if (problems.length === 0) return null;
  return (
    <Alert tone="warning" title="This usage is incomplete" announce>
      {problems.map((problem) => (
        <div>
          <Prose text={capitalized(problem)} />
        </div>
      ))}
    </Alert>
  );
}

/** Such as "2026-11", in UTC. */
function monthsAgo(months: number) {
  const today = new Date(now());
  const first = new Date(Date.UTC(today.getUTCFullYear(), today.getUTCMonth() - months));
  return first.toISOString().slice(0, "YYYY-MM".length);
}

function MonthField(binding: {value: string; onValue(month: string): void}) {
  const months = Array.from({length: OFFERED_MONTHS}, (_, back) => monthsAgo(back));
  return <Field label="Month (UTC)" options={months.map((month) => [month, month])} {...binding} />;
}

function saveUsage(name: string, usages: NamedUsage[]) {
  // The name keeps the warning, which a file for billing must not lose.
  const isPartial = usages.some(({problems}) => problems.length > 0);
  saveFile(`usage-${name}${isPartial ? "-partial" : ""}.csv`, "text/csv", [usageCsv(usages)]);
}

export function UsageDialog({project: {id, name}, onClose}: {project: Project; onClose(): void}) {
  const [month, setMonth] = useState(monthsAgo(0));
  const query = useQuery("slow", () => admin("GetProjectUsage", {id, month}), [id, month]);
  const usages = query.data ? [{...query.data, name}] : [];
  return (
    <Dialog title={`Usage of ${name || id}`} onClose={onClose}>
      <MonthField value={month} onValue={setMonth} />
      <Problems usages={usages} />
      <Loaded query={query}>{(usage) => <UsageTable usage={usage} />}</Loaded>
      <div class="actions justify-content-end">
        <Button onClick={onClose}>Close</Button>
        <Button icon={Download} disabled={!query.data} onClick={() => saveUsage(`${id}-${month}`, usages)}>
          CSV
        </Button>
      </div>
    </Dialog>
  );
}

async function exportUsage(month: string) {
  const usages: NamedUsage[] = [];
  // One at a time, because each request reads the statistics of every node.
  for (const {id, name} of (await loadProjects()).items) {
    usages.push({...(await admin("GetProjectUsage", {id, month})), name});
  }
  saveUsage(month, usages);
  return usages;
}

export function UsageExportDialog({onClose}: {onClose(): void}) {
  const [month, setMonth] = useState(monthsAgo(0));
  const action = useAction(exportUsage);
  return (
    <Dialog title="Export the usage of all projects" onClose={onClose}>
      <MonthField value={month} onValue={setMonth} />
      <Failure error={action.error} />
      <Problems usages={action.data ?? []} />
      <div class="actions justify-content-end">
        <Button onClick={onClose}>Close</Button>
        <Button look="primary" icon={Download} busy={action.busy} onClick={() => action.run(month)}>
          CSV
        </Button>
      </div>
    </Dialog>
  );
}
