// The targets of a route set as rows, which is how people read and edit them.
import type {Settings} from "../api/messages";
import {readCount} from "../forms/input";

export interface TargetRow {
  /** Empty for the default route. */
  prefix: string;
  trunk_id?: string;
  /** A text while the user edits it, as is the weight. */
  priority?: number | string;
  weight?: number | string;
}

/** Accepts any list, because the user may have edited it as JSON. */
export function toRows(routes: Settings[] = []): TargetRow[] {
  return routes.flatMap((route) => {
    const targets: Settings[] = Array.isArray(route?.targets) ? route.targets : [];
    return targets.map((target) => ({...target, prefix: String(route.prefix ?? "")}));
  });
}

/** One route for each row, so that rows keep their places while the user types a prefix. */
export const fromRows = (rows: TargetRow[]) => rows.map(({prefix, ...target}) => ({prefix, targets: [target]}));

/** Joins the routes that have the same prefix. */
export function joinRoutes(routes: Settings[]) {
  const joined = new Map<string, Settings[]>();
  for (const {prefix, ...target} of toRows(routes)) {
    const key = prefix.trim();
    for (const name of ["priority", "weight"] as const)
      if (name in target) target[name] = readCount(target[name], name);
    joined.set(key, [...(joined.get(key) ?? []), target]);
  }
  return [...joined].map(([prefix, targets]) => ({prefix, targets}));
}
