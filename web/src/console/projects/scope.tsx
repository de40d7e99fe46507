// An operator or a key for all projects sees the calls of all projects, unless the parameter `projects` of the page is "own".
import {useMemo} from "preact/hooks";
import {Segments} from "../../shared/components";
import {useQuery} from "../api/query";
import {DEFAULT_PROJECT, holder, may} from "../api/session";
import {bindParameter, route} from "../shell/location";
import {loadProjects} from "./list";

const hasOtherProjects = () => may.value.enterProjects && holder.value.has_projects;

export const showsAllProjects = () => hasOtherProjects() && route.value.parameters.projects !== "own";

/** The fields that select the projects in a request for calls or statistics. */
export const projectScope = () => (showsAllProjects() ? {all_projects: true} : {});

export const ScopePicker = () =>
  hasOtherProjects() && (
    <Segments label="Scope" options={{"": "All projects", own: "Default project"}} {...bindParameter("projects")} />
  );

/** Returns a function from a project's id to its name. That gives the id while the names load. */
export function useProjectNames() {
  const {has_projects} = holder.value;
  const {data} = useQuery("revision", async () => (has_projects ? (await loadProjects()).items : []), [has_projects]);
  const names = useMemo(() => new Map(data?.map(({id, name}) => [id, name])).set(DEFAULT_PROJECT, "Default"), [data]);
  return (id: string) => names.get(id) || id;
}

export const ProjectName = ({id}: {id: string}) => <>{useProjectNames()(id)}</>;
