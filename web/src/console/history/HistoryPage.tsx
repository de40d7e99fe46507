import {GitCompare, X} from "lucide-preact";
import {useState} from "preact/hooks";
import {Button, Card, Field, Form} from "../../shared/components";
import {admin, revision} from "../api/client";
import {useQuery} from "../api/query";
import {holder, may} from "../api/session";
import {ProjectName, ScopePicker, showsAllProjects} from "../projects/scope";
import {bindParameter, link, route, setParameters} from "../shell/location";
import {Loaded} from "../ui/feedback";
import {Page} from "../ui/layout";
import {Changes} from "./Changes";
import {GuardsCard} from "./Guards";
import {Timeline} from "./Timeline";

const KIND_OPTIONS = {
  "": "All objects",
  trunk: "Trunks",
  dispatch_rule: "Rules",
  account: "Accounts",
  route_set: "Route sets",
  country_route: "Country routes",
  webhook: "Webhooks",
};

export function HistoryPage() {
  const {kind, until, project_id: id} = route.value.parameters;
  const scope = id ? {kind: "project", id} : {kind};
  const hasProjects = may.value.readCluster && holder.value.has_projects;
  const compare = link("history/diff", {...scope, from: String(Math.max(0, revision.value - 1))});
  return (
    <Page
      title="History"
      summary="Every change, with its author and its reason."
      actions={
        <a class="btn btn-plain" href={compare}>
          <GitCompare size={16} />
          Compare revisions
        </a>
      }
    >
      <div class="filters" role="search">
        {id ? (
          <Button icon={X} title="Remove this filter" onClick={() => setParameters({project_id: ""})}>
            Settings of <ProjectName id={id} />
          </Button>
        ) : (
          <>
            <Field
              label="Kind"
              options={{...KIND_OPTIONS, ...(hasProjects && {project: "Projects"})}}
              {...bindParameter("kind")}
            />
            <ScopePicker />
          </>
        )}
        {until && (
          <Button icon={X} title="Remove this filter" onClick={() => setParameters({until: ""})}>
            Up to revision {until}
          </Button>
        )}
      </div>
      <GuardsCard />
      <Timeline title="Revisions" scope={scope} allProjects={!id && showsAllProjects()} />
    </Page>
  );
}

function RangeForm(initial: {from: string; to: string}) {
  const [from, setFrom] = useState(initial.from);
  const [to, setTo] = useState(initial.to);
  return (
    <Form layout="filters" onSubmit={() => setParameters({from, to})}>
      <Field label="From" placeholder="Oldest" value={from} onValue={setFrom} />
      <Field label="To" placeholder="Now" value={to} onValue={setTo} />
      <Button type="submit" look="primary">
        Compare
      </Button>
    </Form>
  );
}

const oldestRevision = async () => (await admin("ListHistory", {limit: 1})).oldest_revision ?? "0";

export function DiffPage() {
  const {from = "", to = "", kind, id, page} = route.value.parameters;
  const request = {from, to, kind, id, page_token: page};
  const query = useQuery("revision", async () => admin("Diff", {...request, from: from || (await oldestRevision())}), [
    request,
  ]);
  return (
    <Page title="Compare revisions" summary="Enter two revisions, or times such as 2030-01-31T08:00:00Z.">
      <RangeForm from={from} to={to} />
      <Loaded query={query}>
        {({changes, from_revision: from, to_revision: to, next_page_token: page}) => (
          <Card title={`Revision ${from} → ${to}`} aside={<code>{id ?? kind}</code>}>
            <Changes changes={changes} />
            {page && (
              <a class="btn btn-plain ms-auto" href={link("history/diff", {from, to, kind, id, page})}>
                Next page
              </a>
            )}
          </Card>
        )}
      </Loaded>
    </Page>
  );
}
