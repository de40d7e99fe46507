import {inProject} from "../api/session";
import {KINDS, objectLink} from "./kinds";
import {isLoading, type Trunks} from "./objects";

/** Plain text for a kind that has no page, such as a webhook. */
export function ObjectLink({kind, id, name, project}: {kind: string; id: string; name?: string; project?: string}) {
  const known = KINDS.find((other) => other.name === kind);
  return known && id ? (
    <a class="fw-semibold" href={inProject(project, objectLink(known, id))}>
      {name || id}
    </a>
  ) : (
    <strong>{name || id}</strong>
  );
}

/** Calls and statistics name a trunk without its direction. A deleted trunk is shown as its id. */
export function TrunkLink({id, trunks}: {id: string; trunks: Trunks}) {
  if (isLoading(trunks)) return "…";
  const trunk = trunks.get(id);
  return <ObjectLink kind={trunk?.kind.name ?? ""} id={id} name={trunk?.name} />;
}
