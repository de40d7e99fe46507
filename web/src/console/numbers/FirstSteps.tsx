import {Alert} from "../../shared/components";
import {admin} from "../api/client";
import {useQuery} from "../api/query";
import {DEFAULT_PROJECT, holder, may} from "../api/session";
import {DISPATCH_RULE, INBOUND_TRUNK, objectLink, type Kind} from "../catalog/kinds";
import {loadLent} from "../catalog/lent";
import {link, route} from "../shell/location";

const STEPS = {
  trunk: (
    <>
      <a class="alert-link" href={objectLink(INBOUND_TRUNK, "new")}>
        Connect your carrier
      </a>{" "}
      by creating an inbound trunk with your phone numbers. You then get the SIP address to give the carrier, and choose
      where each number goes.
    </>
  ),
  operator: "Ask your operator to lend you an inbound trunk, and to reserve your phone numbers.",
  rule: (
    <>
      You have a trunk, but no rule takes its calls yet.{" "}
      <a class="alert-link" href={link("numbers")}>
        Choose a destination for each number
      </a>
      , such as an agent, a menu or a phone.
    </>
  ),
  ruleOnNumbers:
    "You have a trunk, but no rule takes its calls yet. Press “Choose a destination” beside each number below, and pick an agent, a menu or a phone, for example.",
};

const hasAny = async (kind: Kind) => (await admin("GetObjects", {kind: kind.name, limit: 1})).objects.length > 0;

async function nextStep() {
  const hasTrunk = (await hasAny(INBOUND_TRUNK)) || (await loadLent([INBOUND_TRUNK])).length > 0;
  if (hasTrunk) return (await hasAny(DISPATCH_RULE)) ? "done" : "rule";
  if (holder.value.project === DEFAULT_PROJECT) return "trunk";
  const {own_trunks} = await admin("GetProject", {});
  return own_trunks === "forbidden" ? "operator" : "trunk";
}

/** Names the next step until the project has an inbound trunk and a rule. */
export function FirstSteps() {
  const {data: step = "done"} = useQuery("revision", nextStep);
  if (step === "done" || !may.value.write) return null;
  const isOnNumbers = route.value.path === "numbers";
  return (
    <Alert tone="primary" title="Route your first call">
      {STEPS[step === "rule" && isOnNumbers ? "ruleOnNumbers" : step]}
    </Alert>
  );
}
