import {Card, Segments, type Tone} from "../../shared/components";
import {admin} from "../api/client";
import type {Usage} from "../api/messages";
import {useQuery} from "../api/query";
import {ObjectLink, TrunkLink} from "../catalog/ObjectLink";
import {useTrunks, type Trunks} from "../catalog/objects";
import {projectScope, showsAllProjects, useProjectNames} from "../projects/scope";
import {GroupTable} from "../statistics/GroupTable";
import {PeriodPicker} from "../statistics/period";
import {link, route, setParameters} from "../shell/location";
import {Loaded, Missing} from "../ui/feedback";
import {abridged, number} from "../ui/format";
import {Bar, Page, type Column} from "../ui/layout";
import {SearchedTable} from "../ui/SearchedTable";

/** The share of a limit from which its bar warns. */
const NEAR_LIMIT = 0.8;
const SHOWN_DESTINATIONS = 6;
const KINDS: Record<string, string> = {project: "Project", trunk: "Trunk", key: "API key", account: "Account"};
const GROUPS = {trunk: "Trunk", rule: "Rule", country: "Country", region: "Region"};

function toneOf(share: number): Tone {
  if (share >= 1) return "danger";
  return share >= NEAR_LIMIT ? "warning" : "primary";
}

/** The limit 0 stands for none. */
function Quota({used, limit}: {used: number; limit?: number}) {
  if (!limit) return number(used);
  return (
    <>
      <span class="text-nowrap">{number(used)}</span>{" "}
      <span class="text-body-secondary text-nowrap">of {number(limit)}</span>
      <Bar share={Math.min(1, used / limit)} tone={toneOf(used / limit)} />
    </>
  );
}

function nameCell({kind, id}: Usage, trunks: Trunks, projectName: (id: string) => string) {
  if (kind === "trunk") return <TrunkLink id={id} trunks={trunks} />;
  if (kind !== "project") return <ObjectLink kind={kind} id={id} />;
  return (
    <a class="fw-semibold" href={link("projects", {search: id})}>
      {projectName(id)}
    </a>
  );
}

/** The largest share of a limit, so that a customer who is turned away comes first among thousands. */
function pressure({calls_today, seconds_today, calls_now, limits}: Usage) {
  const share = (used: number, limit = 0) => limit && used / limit;
  const {calls_per_day, minutes_per_day, concurrent_calls} = limits ?? {};
  const shares = [
    share(calls_today, calls_per_day),
    share(seconds_today / 60, minutes_per_day),
    share(calls_now, concurrent_calls),
  ];
  return Math.max(NEAR_LIMIT, ...shares);
}

const columnsFor = (trunks: Trunks, projectName: (id: string) => string): Column<Usage>[] => [
  {
    title: "Name",
    cell: (usage) => (
      <>
        {nameCell(usage, trunks, projectName)}
        <small>{KINDS[usage.kind] ?? usage.kind}</small>
      </>
    ),
  },
  {title: "Calls", cell: ({calls_today, limits}) => <Quota used={calls_today} limit={limits?.calls_per_day} />},
  {
    title: "Minutes",
    cell: ({seconds_today, limits}) => <Quota used={Math.floor(seconds_today / 60)} limit={limits?.minutes_per_day} />,
  },
  {
    title: "Calls now",
    optional: true,
    cell: ({calls_now, limits}) => <Quota used={calls_now} limit={limits?.concurrent_calls} />,
  },
  {
    title: "Has called",
    optional: true,
    cell: ({known_destinations}) => abridged(known_destinations, SHOWN_DESTINATIONS),
  },
];

export function UsagePage() {
  const {by = "trunk"} = route.value.parameters;
  const groups = showsAllProjects() ? {project: "Project", ...GROUPS} : GROUPS;
  const query = useQuery("live", () => admin("ListUsage", projectScope()), [projectScope()]);
  const columns = columnsFor(useTrunks(), useProjectNames());
  const controls = (
    <div class="actions">
      <Segments label="Group by" options={groups} value={by} onValue={(by) => setParameters({by})} />
      <PeriodPicker />
    </div>
  );
  return (
    <Page title="Usage" summary="Calls and minutes, and how near they are to their limits.">
      <Missing gaps={query.data} />
      <Card title="Limits today" aside={<small>A day begins at 00:00 UTC</small>} flush>
        <div class="equal-columns">
          <Loaded query={query}>
            {({items}) => (
              <SearchedTable
                label="Limits today"
                columns={columns}
                rows={items.toSorted((one, other) => pressure(other) - pressure(one))}
                keyOf={({kind, id}) => kind + id}
                empty="No trunk, API key or account has limits."
              />
            )}
          </Loaded>
        </div>
      </Card>
      <GroupTable by={by} aside={controls} />
    </Page>
  );
}
