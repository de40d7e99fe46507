import {KINDS, objectLink} from "./kinds";

/** Plain text for a kind that has no page, such as a webhook. */
export function ObjectLink({kind, id, name}: {kind: string; id: string; name?: string}) {
  const known = KINDS.find((other) => other.name === kind);
  return known && id ? (
    <a class="fw-semibold" href={objectLink(known, id)}>
      {name || id}
    </a>
  ) : (
    <strong>{name || id}</strong>
  );
}
