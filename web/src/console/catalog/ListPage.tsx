import {Plus} from "lucide-preact";
import {Card, Field} from "../../shared/components";
import type {CatalogObject} from "../api/messages";
import {useQuery} from "../api/query";
import {may} from "../api/session";
import {bindParameter} from "../shell/location";
import {Loaded} from "../ui/feedback";
import {capitalized} from "../ui/format";
import {Page, type Column} from "../ui/layout";
import {SearchedTable} from "../ui/SearchedTable";
import {objectLink, type Kind} from "./kinds";
import {ObjectLink} from "./ObjectLink";
import {idOf, loadObjects, titleOf, useTrunkNames} from "./objects";
import {showSetting} from "./values";

const VALUES_PER_CELL = 2;

export const CreateLink = ({kind}: {kind: Kind}) =>
  may.value.write && (
    <a class="btn btn-primary" href={objectLink(kind, "new")}>
      <Plus size={16} />
      New {kind.label}
    </a>
  );

function ObjectList({kind}: {kind: Kind}) {
  const query = useQuery("revision", () => loadObjects(kind));
  const trunks = useTrunkNames(kind);
  const id = (object: CatalogObject) => idOf(kind, object);
  const columns: Column<CatalogObject>[] = [
    {
      title: kind.settings[0].label,
      cell: (object) => (
        <>
          <ObjectLink kind={kind.name} id={id(object)} name={titleOf(kind, object)} />
          {object[kind.name].name && <small>{id(object)}</small>}
        </>
      ),
    },
    ...kind.settings
      .filter(({listed}) => listed)
      .map((setting, index) => ({
        title: setting.label,
        optional: index > 0,
        cell: (object: CatalogObject) => showSetting(kind, object, setting, trunks, VALUES_PER_CELL),
      })),
  ];
  const title = `${capitalized(kind.label)}s`;
  return (
    <Card title={title} aside={<CreateLink kind={kind} />} flush>
      <div class="equal-columns">
        <Loaded query={query}>
          {(rows) => (
            <SearchedTable label={title} columns={columns} rows={rows} keyOf={id} empty={`No ${kind.label}s yet.`} />
          )}
        </Loaded>
      </div>
    </Card>
  );
}

export function ListPage({title, summary, kinds}: {title: string; summary: string; kinds: Kind[]}) {
  return (
    <Page title={title} summary={summary}>
      <div class="filters" role="search">
        <Field label="Search" placeholder="Name, id or any value" {...bindParameter("search")} />
      </div>
      {kinds.map((kind) => (
        <ObjectList key={kind.name} kind={kind} />
      ))}
    </Page>
  );
}
