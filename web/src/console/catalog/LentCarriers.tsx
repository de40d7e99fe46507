import {Card} from "../../shared/components";
import {useQuery} from "../api/query";
import {link} from "../shell/location";
import {QueryFailure} from "../ui/feedback";
import {capitalized} from "../ui/format";
import {Table, type Column} from "../ui/layout";
import type {Kind} from "./kinds";
import {loadLent, type Carrier} from "./lent";
import {ObjectLink} from "./ObjectLink";

const COLUMNS: Column<Carrier>[] = [
  {title: "Name", cell: ({id, kind, name}) => <ObjectLink kind={kind.name} id={id} name={name} />},
  {title: "Kind", cell: ({kind}) => capitalized(kind.label)},
  {title: "Id", cell: ({id}) => <code>{id}</code>},
];

/** The operator's carriers that this project may use, if there are any. */
export function LentCarriers({kinds}: {kinds: Kind[]}) {
  const {data, error} = useQuery("revision", () => loadLent(kinds));
  if (!data?.length) return <QueryFailure error={error} />;
  return (
    <Card title="Lent carriers" aside={<a href={link("projects")}>Your reserved numbers</a>} flush>
      <Table label="Lent carriers" columns={COLUMNS} rows={data} keyOf={({id}) => id} empty="" />
    </Card>
  );
}
