// The parts of the shell that only a cluster with several projects has.
import {Button} from "../../shared/components";
import {admin, noteApplied} from "../api/client";
import {useQuery} from "../api/query";
import {holder, selectedProject, switchProject} from "../api/session";
import {ProjectName} from "./scope";

/** A person chooses among their projects. The operator enters one from the list of projects, and leaves it here. */
export function ProjectPicker() {
  const {project, projects} = holder.value;
  if (projects.length > 1 && projects.includes(project)) {
    return (
      <select
        class="form-select form-select-sm w-auto"
        aria-label="Project"
        value={project}
        onChange={(event) => switchProject(event.currentTarget.value)}
      >
        {projects.map((id) => (
          <option key={id}>{id}</option>
        ))}
      </select>
    );
  }
  return selectedProject ? (
    <Button onClick={() => switchProject("")}>
      Leave <ProjectName id={selectedProject} />
    </Button>
  ) : null;
}

/** Keeps the revision current in a project, which cannot read the cluster's status. */
export function RevisionFollower() {
  useQuery("always", async () => noteApplied((await admin("ListHistory", {limit: 1}, {headers: {}})).revision));
  return null;
}
