// Saves all calls of a search as a file.
import {Download} from "lucide-preact";
import {Alert, Button} from "../../shared/components";
import {admin} from "../api/client";
import type {Call, Gaps} from "../api/messages";
import {useAction} from "../api/query";
import {showsAllProjects} from "../projects/scope";
import {Failure, Missing, toast} from "../ui/feedback";
import {saveFile} from "../ui/files";
import {count, number} from "../ui/format";
import {callsCsv} from "./csv";

const PAGE_SIZE = 2000;
/** The file is made in the tab's memory. The command line has no such limit. */
const MAX_CALLS = 100_000;

const FORMATS = {
  csv: () => ({type: "text/csv", ...callsCsv(showsAllProjects())}),
  jsonl: () => ({type: "application/jsonl", header: "", line: (call: Call) => `${JSON.stringify(call)}\n`}),
};

async function exportCalls(filter: object, extension: keyof typeof FORMATS) {
  const {type, header, line} = FORMATS[extension]();
  const parts = [header];
  const gaps: Required<Gaps> = {unreachable_nodes: 0, problems: []};
  let page_token = "";
  let calls = 0;
  do {
    const limit = Math.min(PAGE_SIZE, MAX_CALLS - calls);
    const page = await admin("ListCalls", {...filter, page_token, limit, with_recordings: extension === "jsonl"});
    parts.push(page.calls.map(line).join(""));
    calls += page.calls.length;
    gaps.unreachable_nodes = Math.max(gaps.unreachable_nodes, page.unreachable_nodes);
    gaps.problems = [...new Set([...gaps.problems, ...(page.problems ?? [])])];
    page_token = page.next_page_token;
  } while (page_token && calls < MAX_CALLS);
  const isCut = Boolean(page_token);
  // The name keeps the warning, which a file for billing must not lose.
  const isPartial = isCut || gaps.unreachable_nodes > 0 || gaps.problems.length > 0;
  saveFile(`calls${isPartial ? "-partial" : ""}.${extension}`, type, parts);
  toast(`Exported ${count(calls, "call")}.`);
  return {gaps, isCut};
}

/** The buttons, and the report of the last export. `filter` returns the fields of a ListCallsRequest. */
export function useExport(filter: () => Promise<object>, isBlocked: boolean) {
  const action = useAction(async (extension: keyof typeof FORMATS) => exportCalls(await filter(), extension));
  const buttons = (
    <div class="btn-group" role="group" aria-label="Export">
      <Button icon={Download} busy={action.busy} disabled={isBlocked} onClick={() => action.run("csv")}>
        CSV
      </Button>
      <Button icon={Download} busy={action.busy} disabled={isBlocked} onClick={() => action.run("jsonl")}>
        JSON lines
      </Button>
    </div>
  );
  const report = (
    <>
      <Failure error={action.error} />
      <Missing subject="exported calls" gaps={action.data?.gaps} />
      {action.data?.isCut && (
        <Alert tone="warning" announce>
          The file has only the latest {number(MAX_CALLS)} calls. Choose a shorter time, or use{" "}
          <code>tandem call list -o csv</code>.
        </Alert>
      )}
    </>
  );
  return {buttons, report};
}
