import {ChevronLeft} from "lucide-preact";
import type {ComponentChild} from "preact";
import {useLayoutEffect} from "preact/hooks";
import {Empty, type Parent, type Tone} from "../../shared/components";
import {link, listLink, route} from "../shell/location";
import {NONE, capitalized} from "./format";

export const focusTitle = () => document.querySelector("h1")?.focus({preventScroll: true});

/** Moves the focus to its title, so that screen readers announce the new page. */
export function Page({
  title,
  summary,
  actions,
  children,
}: Parent & {title: string; summary?: ComponentChild; actions?: ComponentChild}) {
  const [section, detail] = route.value.path.split("/");
  useLayoutEffect(() => void (document.title = `${title} · Tandem`), [title]);
  useLayoutEffect(() => {
    scrollTo({top: 0, behavior: "instant"});
    focusTitle();
  }, [route.value.parameters.page]);
  return (
    <>
      <div class="actions align-items-end justify-content-between mb-1">
        <div>
          {detail && (
            <a class="icon-link gap-1 mb-2" href={listLink(section)}>
              <ChevronLeft size={14} />
              {capitalized(section)}
            </a>
          )}
          <h1 tabIndex={-1}>{title}</h1>
          <div class="text-body-secondary">{summary}</div>
        </div>
        <div class="actions">{actions}</div>
      </div>
      {children}
    </>
  );
}

export interface Column<T> {
  title: string;
  cell(row: T): ComponentChild;
  /** Left out where the table is narrow. */
  optional?: boolean;
  /** Shown only where the table has the whole width of a large screen. */
  wideOnly?: boolean;
  /** Aligned to the right, and never wrapped. */
  numeric?: boolean;
}

export function Table<T>({
  label,
  columns,
  rows,
  keyOf,
  empty,
}: {
  label: string;
  columns: Column<T>[];
  rows: T[];
  keyOf?(row: T): string;
  empty: string;
}) {
  if (rows.length === 0) return <Empty>{empty}</Empty>;
  const classOf = (column: Column<T>) =>
    [column.optional && "optional", column.wideOnly && "wide-only", column.numeric && "numeric"]
      .filter(Boolean)
      .join(" ");
  return (
    <div class="table-responsive">
      <table class="table table-hover align-middle mb-0" aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th scope="col" class={classOf(column)}>
                {column.title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={keyOf?.(row)}>
              {columns.map((column) => (
                <td class={classOf(column)}>{column.cell(row) || NONE}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** Values by name. Empty values are left out. */
export function Facts({facts}: {facts: Record<string, ComponentChild>}) {
  return (
    <dl class="facts">
      {Object.entries(facts).map(([name, value]) =>
        value ? (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ) : null,
      )}
    </dl>
  );
}

export function Stat({label, value, note}: {label: string; value: ComponentChild; note: ComponentChild}) {
  return (
    <div class="card p-3">
      <span class="text-body-secondary">{label}</span>
      <strong class="stat-value">{value}</strong>
      <small>{note}</small>
    </div>
  );
}

/** Illustrates a share from 0 to 1, which must also be there as text. */
export function Bar({share, tone = "primary"}: {share: number; tone?: Tone}) {
  return (
    <div class="progress" aria-hidden>
      <div class={`progress-bar bg-${tone}`} style={{width: `${share * 100}%`}} />
    </div>
  );
}

/** Links to other pages of a list, through the parameter `page`. */
export function Pager({next}: {next?: string}) {
  const {path, parameters} = route.value;
  const to = (page: string, text: string) => (
    <a class="btn btn-plain" href={link(path, {...parameters, page})}>
      {text}
    </a>
  );
  if (!next && !parameters.page) return null;
  return (
    <div class="actions justify-content-end">
      {parameters.page && to("", "First page")}
      {next && to(next, "Next page")}
    </div>
  );
}
