// The page and its filters are in the URL's fragment, so that links can be shared and numbers stay out of proxy logs.
import {signal} from "@preact/signals";

export type Parameters = Record<string, string | undefined>;

function parse() {
  const [path, query] = location.hash.replace(/^#\/?/, "").split("?");
  return {path, parameters: Object.fromEntries(new URLSearchParams(query)) as Parameters};
}

export const route = signal(parse());
let holds = 0;
addEventListener("hashchange", ({oldURL}) => {
  // A page cannot prevent Back, only undo it.
  if (holds > 0) history.pushState(null, "", oldURL);
  else route.value = parse();
});

/** Stays on the present page until the returned function is called. */
export function holdPage() {
  holds++;
  return () => void holds--;
}

/** Remembers the search of each list. That of calls outlasts the switch into a call's project. */
const listKey = (section: string) => `tandem.list.${section}${section === "calls" ? "" : location.search}`;
route.subscribe(({path}) => /^[\w-]+$/.test(path) && sessionStorage.setItem(listKey(path), location.href));

/** The address of a list, with the search that it last had in this tab. */
export const listLink = (section: string) => sessionStorage.getItem(listKey(section)) ?? link(section);

/** The address of a page, without empty parameters. */
export function link(path: string, parameters: Parameters = {}) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value) as string[][]).toString();
  return `#/${path}${query && "?"}${query}`;
}

/** Changes parameters of the present page and returns to its first rows, without an entry in the browser's history. */
export function setParameters(changes: Parameters) {
  history.replaceState(null, "", link(route.value.path, {...route.value.parameters, page: "", ...changes}));
  route.value = parse();
}

/** The properties of a field whose value is a parameter. */
export function bindParameter(name: string) {
  return {value: route.value.parameters[name] ?? "", onValue: (value: string) => setParameters({[name]: value})};
}
