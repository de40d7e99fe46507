import {Plus} from "lucide-preact";
import type {ComponentChild} from "preact";
import {useState} from "preact/hooks";
import {Button, Card, Field, type Parent} from "../../shared/components";
import type {CatalogObject} from "../api/messages";
import {useQuery} from "../api/query";
import {may} from "../api/session";
import {HoursSwitch, canClose} from "../rules/HoursSwitch";
import {bindParameter, route} from "../shell/location";
import {Loaded} from "../ui/feedback";
import {capitalized} from "../ui/format";
import {Page, type Column} from "../ui/layout";
import {ROWS_PER_STEP, SearchedTable} from "../ui/SearchedTable";
import {destinationOf} from "./destination";
import {DISPATCH_RULE, objectLink, type Kind} from "./kinds";
import {LentCarriers} from "./LentCarriers";
import {ObjectLink} from "./ObjectLink";
import {SHORT_LIST, idOf, isLoading, loadFirstObjects, loadObjects, titleOf, useTrunkNames} from "./objects";
import {DestinationView, showSetting} from "./values";

const VALUES_PER_CELL = 2;

const DESTINATION: Column<CatalogObject> = {
  title: "Destination",
  cell: ({dispatch_rule}) => <DestinationView destination={destinationOf(dispatch_rule)} />,
};

const HOURS: Column<CatalogObject> = {
  title: "Opening hours",
  cell: ({dispatch_rule}) => canClose(dispatch_rule) && <HoursSwitch rule={dispatch_rule} />,
};

export const CreateLink = ({kind}: {kind: Kind}) =>
  may.value.write && (
    <a class="btn btn-primary" href={objectLink(kind, "new")}>
      <Plus size={16} />
      New {kind.label}
    </a>
  );

/** Columns after the settings. They receive the id of an object. */
type MoreColumns = Column<string>[];

/** Thousands of objects take seconds to load. So a long list begins with its first rows, until the user needs all. */
function useRows(kind: Kind) {
  const first = useQuery("revision", () => loadFirstObjects(kind));
  const {objects, hasMore = false} = first.data ?? {};
  const [isRequested, setRequested] = useState(false);
  const needsAll = hasMore && (isRequested || Boolean(route.value.parameters.search?.trim()));
  const all = useQuery("revision", async () => (needsAll ? loadObjects(kind) : []), [needsAll]);
  if (needsAll) return {query: all};
  if (!hasMore) return {query: {...first, data: objects}};
  return {query: {...first, data: objects?.slice(0, ROWS_PER_STEP)}, requestAll: () => setRequested(true)};
}

function ObjectList({kind, more}: {kind: Kind; more: MoreColumns}) {
  const {query, requestAll} = useRows(kind);
  const trunks = useTrunkNames(kind);
  const id = (object: CatalogObject) => idOf(kind, object);
  const hasHours = kind === DISPATCH_RULE && query.data?.some(({dispatch_rule}) => canClose(dispatch_rule));
  const columns: Column<CatalogObject>[] = [
    {
      title: kind.settings[0].label,
      cell: (object) => (
        <>
          <ObjectLink kind={kind.name} id={id(object)} name={titleOf(kind, object)} />
          {object[kind.name].name && <small>{id(object)}</small>}
          {hasHours && <div class="narrow-only">{DESTINATION.cell(object)}</div>}
        </>
      ),
    },
    ...(kind === DISPATCH_RULE ? [{...DESTINATION, optional: hasHours}] : []),
    ...(hasHours ? [HOURS] : []),
    ...kind.settings
      .filter(({listed}) => listed)
      .map((setting, index) => ({
        title: setting.label,
        optional: index > 0 || kind === DISPATCH_RULE || more.length > 0,
        cell: (object: CatalogObject) => showSetting(kind, object, setting, trunks, VALUES_PER_CELL),
      })),
    ...more.map((column) => ({...column, cell: (object: CatalogObject) => column.cell(id(object))})),
  ];
  const title = `${capitalized(kind.label)}s`;
  return (
    <Card title={title} aside={<CreateLink kind={kind} />} flush>
      <div class="equal-columns">
        <Loaded query={isLoading(trunks) ? {} : query}>
          {(rows) => (
            <SearchedTable
              label={title}
              columns={columns}
              rows={rows}
              keyOf={id}
              empty={`No ${kind.label}s yet. ${kind.purpose ?? ""}`}
            />
          )}
        </Loaded>
      </div>
      {requestAll && (
        <div class="card-footer actions justify-content-between">
          <small>
            {ROWS_PER_STEP} of more than {SHORT_LIST}. A search covers all of them.
          </small>
          <Button onClick={requestAll}>List all by name</Button>
        </div>
      )}
    </Card>
  );
}

export interface ListProps {
  title: string;
  summary: string;
  kinds: Kind[];
}

export function ListPage({
  title,
  summary,
  kinds,
  actions,
  more = [],
  children,
}: ListProps & Parent & {actions?: ComponentChild; more?: MoreColumns}) {
  return (
    <Page title={title} summary={summary} actions={actions}>
      <div class="filters" role="search">
        <Field label="Search" placeholder="Name, id or any value" {...bindParameter("search")} />
      </div>
      {children}
      <LentCarriers kinds={kinds} />
      {kinds.map((kind) => (
        <ObjectList key={kind.name} kind={kind} more={more} />
      ))}
    </Page>
  );
}
