// An OpenID provider: `node provider.mjs ISSUER CONSOLE_URL`. It is oidc-provider with pages that load nothing from other
// sites. Tests steer it by POST /test/rotate, and read GET /test/fetches, the number of requests for its keys.
import {generateKeyPairSync, randomUUID} from "node:crypto";
import {createServer} from "node:http";
import {text} from "node:stream/consumers";
import Provider from "../../../target/tools/oidc/node_modules/oidc-provider/lib/index.js";

const [issuer, consoleUrl] = process.argv.slice(2);
/** `seconds` is the lifetime of a person's ID tokens. */
const PEOPLE = {
  vera: {groups: ["support"]},
  erin: {groups: ["support", "voice"]},
  brian: {groups: ["support"], seconds: 8},
  mallory: {groups: ["voice"], email: "erin@example.com", email_verified: false},
  nora: {groups: ["sales"]},
  otto: {},
};

const keys = [];
const stores = {};
let fetches = 0;
let provider;

/** The built-in store would forget the refresh tokens when the provider is built again with another key. */
function adapter(model) {
  const store = (stores[model] ??= new Map());
  const findBy = (field) => async (value) => [...store.values()].find((item) => item[field] === value);
  return {
    upsert: async (id, item) => void store.set(id, item),
    find: async (id) => store.get(id),
    findByUid: findBy("uid"),
    findByUserCode: findBy("userCode"),
    consume: async (id) => void (store.get(id).consumed = Math.floor(Date.now() / 1000)),
    destroy: async (id) => void store.delete(id),
    revokeByGrantId: async (grant) => store.forEach((item, id) => item.grantId === grant && store.delete(id)),
  };
}

function findAccount(_, name) {
  const claims = () => ({sub: name, email: `${name}@example.com`, email_verified: true, ...PEOPLE[name]});
  return PEOPLE[name] && {accountId: name, claims};
}

const showForm = (context, form) => void (context.body = form);

/** The first key signs. The former ones stay published, as in a real rotation. */
function rotate() {
  const {privateKey} = generateKeyPairSync("rsa", {modulusLength: 2048});
  keys.unshift({...privateKey.export({format: "jwk"}), kid: randomUUID()});
  provider = new Provider(issuer, {
    adapter,
    findAccount,
    jwks: {keys},
    clients: [
      {
        client_id: "tandem",
        client_secret: "open sesame+",
        redirect_uris: [consoleUrl],
        grant_types: ["authorization_code", "refresh_token", "urn:ietf:params:oauth:grant-type:device_code"],
      },
    ],
    claims: {email: ["email", "email_verified"], groups: ["groups"]},
    conformIdTokenClaims: false,
    rotateRefreshToken: true,
    pkce: {required: () => true},
    cookies: {keys: ["only for tests"]},
    ttl: {IdToken: (context) => PEOPLE[context.oidc.account.accountId].seconds ?? 3600},
    renderError: (context, error) => void (context.body = error),
    features: {
      devInteractions: {enabled: false},
      revocation: {enabled: true},
      deviceFlow: {
        enabled: true,
        userCodeInputSource: showForm,
        userCodeConfirmSource: showForm,
        successSource: (context) => void (context.body = "Signed in."),
      },
    },
  });
  // Any port of the loopback, as RFC 8252 §7.3 has it for command lines, so that tests can run at the same time.
  provider.Client.prototype.redirectUriAllowed = (uri) =>
    uri === consoleUrl || /^http:\/\/127\.0\.0\.1:\d+\/callback$/.test(uri);
}

/** Asks only for a name, and consents to all scopes. */
async function interact(request, response) {
  const {params} = await provider.interactionDetails(request, response);
  if (request.method === "GET") {
    response.setHeader("Content-Type", "text/html");
    response.write('<link rel="icon" href="data:,">');
    return response.end('<form method="post"><label>Name <input name="name"></label><button>Continue</button></form>');
  }
  const accountId = new URLSearchParams(await text(request)).get("name");
  if (!PEOPLE[accountId]) return provider.interactionFinished(request, response, {error: "access_denied"});
  const grant = new provider.Grant({accountId, clientId: params.client_id});
  grant.addOIDCScope(params.scope);
  await provider.interactionFinished(request, response, {login: {accountId}, consent: {grantId: await grant.save()}});
}

function serve(request, response) {
  if (request.url === "/test/rotate") return response.end(rotate());
  if (request.url === "/test/fetches") return response.end(String(fetches));
  if (request.url.startsWith("/interaction/")) return interact(request, response);
  if (request.url === "/jwks") fetches++;
  provider.callback()(request, response);
}

rotate();
const {hostname, port} = new URL(issuer);
createServer(serve).listen(port, hostname);
