// Stands in for a person with a browser: `node browse.mjs URL NAME` follows redirections and submits forms to the end.
const [start, name] = process.argv.slice(2);
const cookies = new Map();

async function visit(url, form) {
  const cookie = [...cookies].map((pair) => pair.join("=")).join("; ");
  const response = await fetch(url, {method: form ? "POST" : "GET", body: form, headers: {cookie}, redirect: "manual"});
  for (const line of response.headers.getSetCookie()) cookies.set(...line.match(/^([^=]+)=([^;]*)/).slice(1));
  const page = await response.text();
  if (response.status >= 400) throw new Error(`${response.status}: ${page}`);
  if (response.headers.has("location")) return visit(new URL(response.headers.get("location"), url));
  if (!page.includes("<form")) return;
  const fields = [...page.matchAll(/name="(\w+)" value="([^"]*)"/g)].map((match) => match.slice(1));
  const action = page.match(/action="([^"]+)"/)?.[1] ?? url;
  return visit(new URL(action, url), new URLSearchParams([...fields, ["name", name]]));
}

await visit(start);
