// Progress, failures and confirmations.
import {signal} from "@preact/signals";
import type {ComponentChild} from "preact";
import {useEffect, useRef} from "preact/hooks";
import {Alert, Button, Empty, unfold} from "../../shared/components";
import {ApiError} from "../../shared/twirp";
import {isSuspension, writeWarnings} from "../api/client";
import type {Gaps, Problem} from "../api/messages";
import type {Query} from "../api/query";
import {Prose, count, sentence} from "./format";

const TOAST_MS = 6000;
const toastText = signal("");
let toastTimer: number | undefined;

export function toast(text: string) {
  clearTimeout(toastTimer);
  toastText.value = text;
  toastTimer = setTimeout(() => (toastText.value = ""), TOAST_MS);
}

export function Toast() {
  return (
    <div class="toast-container position-fixed bottom-0 end-0 p-3" role="status">
      {toastText.value && <Alert tone="success">{toastText.value}</Alert>}
    </div>
  );
}

export const dismissWarnings = () => void (writeWarnings.value = []);

/** Unlike a toast, these stay: the user needs time to read them, and must act on them. */
export function WriteWarnings() {
  const warnings = writeWarnings.value;
  useEffect(() => {
    if (warnings.length > 0) scrollTo({top: 0});
  }, [warnings]);
  if (warnings.length === 0) return null;
  return (
    <Alert tone="warning" title="Your last change is saved, but needs your attention" announce>
      <div class="actions justify-content-between">
        <div>
          <Lines texts={warnings} />
        </div>
        <Button onClick={dismissWarnings}>Dismiss</Button>
      </div>
    </Alert>
  );
}

export function Warnings({texts}: {texts: string[]}) {
  return texts.map((text) => (
    <Alert tone="warning">
      <Lines texts={[text]} />
    </Alert>
  ));
}

function Lines({texts}: {texts: string[]}) {
  return texts.map((text) => (
    <div class="text-break">
      <Prose text={sentence(text)} />
    </div>
  ));
}

const metaOf = (error?: Error) => (error instanceof ApiError ? error.meta : {});
/** The mistakes for which the node refused a draft. */
export const problemsOf = (error?: Error): Problem[] => JSON.parse(metaOf(error).problems ?? "[]");

export function Failure({error}: {error?: Error}) {
  if (!error) return null;
  const {cause, remedy, applied} = metaOf(error);
  const problems = problemsOf(error).map(({field, text}) => (field ? `\`${field}\`: ${text}` : text));
  const lines = problems.length > 0 ? problems : [error.message, cause, remedy].filter(Boolean);
  return (
    <Alert tone="danger" announce>
      <Lines texts={applied === "no" ? ["Nothing was changed.", ...lines] : lines} />
    </Alert>
  );
}

/** Like `Failure`, in a form. It brings the wrong field into view, or else itself. */
export function FormFailure({error}: {error?: Error}) {
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const field = box.current?.closest("form")?.querySelector<HTMLElement>("[aria-invalid=true]");
    if (field) unfold(field);
    field?.focus();
    (field ?? box.current)?.scrollIntoView({block: "center"});
  }, [error]);
  return error ? (
    <div ref={box}>
      <Failure error={error} />
    </div>
  ) : null;
}

/** The shell reports these errors once for the whole page. */
const isReported = (error?: Error) =>
  isSuspension(error) || (error instanceof ApiError && ["disconnected", "invalid_token"].includes(error.code));

/** The node's objection to one field of a search. */
export const searchError = (error: Error | undefined, field: string) =>
  metaOf(error).field === field ? sentence(error!.message.replace(`${field}: `, "")) : undefined;

/** Stands in for the results while a field of the search has an error. */
export const NotSearched = () => <Empty>Correct the search to see its results.</Empty>;

export const QueryFailure = ({error}: {error?: Error}) => (isReported(error) ? null : <Failure error={error} />);

/** Shows the data of a query, or why there is none. */
export function Loaded<T>({query: {data, error}, children}: {query: Query<T>; children(data: T): ComponentChild}) {
  return (
    <>
      <QueryFailure error={error} />
      {data !== undefined && children(data)}
      {data === undefined && (!error || isReported(error)) && (
        <div aria-busy>
          <Empty>{isSuspension(error) ? "Not available." : error ? "Waiting for the node…" : "Loading…"}</Empty>
        </div>
      )}
    </>
  );
}

/** Says that a response is partial. `subject` names its items, in the plural. */
export function Missing({subject = "calls", gaps}: {subject?: string; gaps?: Gaps}) {
  const {unreachable_nodes: nodes = 0, problems = []} = gaps ?? {};
  return (
    <>
      {nodes > 0 && (
        <Alert tone="warning">
          The {subject} of {count(nodes, "unreachable node")} may be missing.
        </Alert>
      )}
      {problems.length > 0 && (
        <Alert tone="warning" title={`Some stored ${subject} are missing`}>
          <Lines texts={problems} />
        </Alert>
      )}
    </>
  );
}
