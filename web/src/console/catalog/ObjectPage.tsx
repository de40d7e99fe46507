import {Pencil, Phone, Trash2} from "lucide-preact";
import {Alert, Badge, Card, Empty, type Tone} from "../../shared/components";
import {PhoneSettings, Phones} from "../accounts/Phones";
import {admin} from "../api/client";
import type {CatalogObject, TrunkHealth} from "../api/messages";
import {useQuery} from "../api/query";
import {may} from "../api/session";
import {RulePath} from "../paths/PathPicture";
import {PeriodPicker} from "../statistics/period";
import {TrunkStats} from "../statistics/TrunkStats";
import {Timeline} from "../history/Timeline";
import {CarrierCard} from "../numbers/CarrierCard";
import {TrunkNumbers} from "../numbers/NumberTable";
import {HoursCard, canClose} from "../rules/HoursSwitch";
import {link} from "../shell/location";
import {DialogButton} from "../ui/dialogs";
import {Loaded} from "../ui/feedback";
import {capitalized, count} from "../ui/format";
import {Facts, Page, Table, type Column} from "../ui/layout";
import {DeleteDialog} from "./DeleteDialog";
import {destinationOf} from "./destination";
import {INBOUND_TRUNK, objectLink, type Kind} from "./kinds";
import {loadLent} from "./lent";
import {useNamesOfTrunks} from "./names";
import {flatten, loadObject, titleOf} from "./objects";
import {Targets, TryNumber} from "./RouteSet";
import {OTHER_ATTRIBUTES, isWithin} from "./setting";
import {DestinationView, showSetting} from "./values";

const MAX_LIST_VALUES = 100;
const HEALTH_TONES: Record<string, Tone> = {up: "success", registered: "success", down: "danger", failed: "danger"};

const healthLine = (state: string, text: string) => (
  <div>
    <Badge tone={HEALTH_TONES[state]}>{state}</Badge> {text}
  </div>
);

const HEALTH_COLUMNS: Column<TrunkHealth>[] = [
  {title: "Node", cell: (health) => health.node_id},
  {
    title: "Servers",
    cell: ({fault, targets, registration, failure}) => (
      <>
        {fault && healthLine("failed", fault)}
        {targets.map(({state, address, round_trip_ms}) =>
          healthLine(state, round_trip_ms ? `${address}, ${round_trip_ms.toFixed(1)} ms` : address),
        )}
        {registration && healthLine(registration.state, registration.registrar)}
        {failure && healthLine("failed", `calls: ${failure.reason}${failure.status ? ` (${failure.status})` : ""}`)}
      </>
    ),
  },
];

function Health({id}: {id: string}) {
  const query = useQuery("live", () => admin("ListTrunkHealth", {trunk_ids: [id]}));
  const missing = query.data?.unreachable_nodes ?? 0;
  return (
    <Card title="Health" flush>
      {missing > 0 && <Alert tone="warning">The probes of {count(missing, "unreachable node")} are missing.</Alert>}
      <Loaded query={query}>
        {({items}) => (
          <Table
            label="Health"
            columns={HEALTH_COLUMNS}
            rows={items}
            empty="Set health_interval to probe this trunk's servers."
          />
        )}
      </Loaded>
    </Card>
  );
}

function SettingList({kind, object}: {kind: Kind; object: CatalogObject}) {
  const trunks = useNamesOfTrunks(object.dispatch_rule?.trunk_ids?.slice(0, MAX_LIST_VALUES) ?? []);
  const settings = kind.settings.filter((setting) => setting !== OTHER_ATTRIBUTES);
  const destination = object.dispatch_rule && <DestinationView destination={destinationOf(object.dispatch_rule)} />;
  const known = settings.map((setting) => [setting.label, showSetting(kind, object, setting, trunks, MAX_LIST_VALUES)]);
  const omitted = [kind.idField, "created_at", "updated_at"];
  // Of an agent, the known setting shows only the name.
  const isShown = (path: string) =>
    settings.some((setting) => isWithin(path, setting) && (setting.type !== "agents" || path.endsWith(".agent_name")));
  const others = flatten({...object[kind.name], options: object.trunk_options ?? object.rule_options}).filter(
    ([path]) => !omitted.includes(path) && !isShown(path),
  );
  return <Facts facts={Object.fromEntries([["Destination", destination], ...known, ...others])} />;
}

function WriteActions({kind, id, object}: {kind: Kind; id: string; object: CatalogObject}) {
  const dialog = (close: () => void) => <DeleteDialog kind={kind} object={object} onClose={close} />;
  return (
    <>
      <DialogButton icon={Trash2} dialog={dialog}>
        Delete
      </DialogButton>
      <a class="btn btn-primary" href={objectLink(kind, id, "edit")}>
        <Pencil size={16} />
        Edit
      </a>
    </>
  );
}

async function loadOwnOrLent(kind: Kind, id: string) {
  const lent = (await loadLent([kind])).find((carrier) => carrier.id === id);
  return {lent, object: lent ? undefined : (await loadObject(kind, id)).object};
}

export function ObjectPage({kind, id}: {kind: Kind; id: string}) {
  const query = useQuery("revision", () => loadOwnOrLent(kind, id));
  const {object, lent} = query.data ?? {};
  const title = object ? titleOf(kind, object) : (lent?.name ?? id);
  const hasStats = kind.section === "trunks" && Boolean(object ?? lent);
  const withoutSettings = lent
    ? `This ${kind.label} is lent to your project. Only the operator can change it.`
    : `This ${kind.label} does not exist. Its history shows whether it was deleted.`;
  const actions = (
    <>
      {hasStats && <PeriodPicker />}
      {kind.callFilter && (
        <a class="btn btn-plain" href={link("calls", {[kind.callFilter]: id})}>
          <Phone size={16} />
          Show calls
        </a>
      )}
      {object && may.value.write && <WriteActions kind={kind} id={id} object={object} />}
    </>
  );
  return (
    <Page
      title={title}
      summary={
        <>
          {capitalized(kind.label)} · <code>{id}</code>
        </>
      }
      actions={actions}
    >
      {object?.account && <Phones id={id} />}
      {object?.dispatch_rule && <RulePath rule={object.dispatch_rule} />}
      {object?.route_set && <Targets routes={object.route_set.routes} />}
      {hasStats && kind === INBOUND_TRUNK && (
        <div class="halves">
          {object && <CarrierCard inboundTrunk={id} />}
          <TrunkNumbers id={id} />
        </div>
      )}
      {hasStats && <TrunkStats id={id} />}
      <div class="columns narrow-first">
        <div class="vstack gap-3">
          {object?.dispatch_rule && canClose(object.dispatch_rule) && <HoursCard rule={object.dispatch_rule} />}
          <Card title="Settings">
            <Loaded query={query}>
              {() => (object ? <SettingList kind={kind} object={object} /> : <Empty>{withoutSettings}</Empty>)}
            </Loaded>
          </Card>
          {object?.outbound_trunk && <Health id={id} />}
          {object?.outbound_trunk && <CarrierCard sourceIp={object.outbound_trunk.source_ip} />}
          {object?.route_set && <TryNumber id={id} />}
          {object?.account && <PhoneSettings user={object.account.user} />}
        </div>
        {query.data && !lent && <Timeline title="History" scope={{kind: kind.name, id}} />}
      </div>
    </Page>
  );
}
