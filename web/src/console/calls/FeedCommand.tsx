import {selectedProject} from "../api/session";
import {showsAllProjects} from "../projects/scope";
import {Copyable} from "../ui/Copyable";

/** The command that reads the feed of the page's projects. A browser is no place to keep a cursor. */
export function FeedCommand() {
  const scope = showsAllProjects()
    ? " --all-projects"
    : selectedProject && ` --project ${encodeURIComponent(selectedProject)}`;
  return (
    <details>
      <summary class="small py-1">Get every call for billing</summary>
      <p class="small mb-1">
        Each run of this command prints the calls that have ended, been corrected or been erased since its last run.
      </p>
      <Copyable text={`tandem call feed --cursor billing.cursor -o jsonl${scope}`} />
    </details>
  );
}
