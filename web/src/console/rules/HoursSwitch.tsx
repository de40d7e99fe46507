import {Badge, Button, Card} from "../../shared/components";
import {admin} from "../api/client";
import type {Settings} from "../api/messages";
import {useAction, useQuery} from "../api/query";
import {may} from "../api/session";
import {DISPATCH_RULE} from "../catalog/kinds";
import {loadObject} from "../catalog/objects";
import {save, untilCurrent} from "../forms/save";
import {Failure, toast} from "../ui/feedback";
import {HOURS_CLOSED, HOURS_OPEN, HOURS_OVERRIDE, HOURS_TIME_ZONE} from "./exits";
import {dateIn, isClosedOn, isKnownZone, withToday} from "./hours";

/** The numbers among whose paths a card looks for its rule. */
const MAX_SEARCHED_NUMBERS = 50;

interface Change {
  label: string;
  /** Receives the stored ones, because the page may have been open since yesterday. An empty value removes its attribute. */
  attributes(stored: Settings): Settings;
  confirmation: string;
}

/** Only a rule with a target for its closed times can be closed. */
export const canClose = (rule: Settings) => Boolean(rule.attributes?.[HOURS_CLOSED]);

/** An update merges attributes, so it cannot undo another user's change of other settings, as Apply could. */
async function update(id: string, {attributes, confirmation}: Change) {
  await untilCurrent(async () => {
    const {object, revision} = await loadObject(DISPATCH_RULE, id);
    const update = {attributes: attributes(object?.dispatch_rule.attributes ?? {})};
    // Only the hours are made from the value that was read.
    const expected = HOURS_OPEN in update.attributes ? revision : undefined;
    await save("livekit.SIP/UpdateSIPDispatchRule", {sip_dispatch_rule_id: id, update}, {expected});
  });
  toast(confirmation);
}

function byHand(label: string, override: "open" | "closed" | ""): Change {
  return {
    label,
    attributes: () => ({[HOURS_OVERRIDE]: override}),
    confirmation: override ? `The rule stays ${override} until you change that.` : "The rule is no longer set by hand.",
  };
}

function forToday(hours: string, zone: string): Change {
  const closes = !isClosedOn(hours, dateIn(zone));
  return {
    label: closes ? "Close for today" : "Reopen today",
    attributes: (stored) => ({
      [HOURS_OPEN]: withToday(stored[HOURS_OPEN] ?? hours, dateIn(stored[HOURS_TIME_ZONE] ?? zone), closes),
    }),
    confirmation: closes ? "The rule follows its hours again tomorrow." : "The rule follows its hours again.",
  };
}

function changesOf({[HOURS_OPEN]: hours, [HOURS_TIME_ZONE]: zone, [HOURS_OVERRIDE]: override}: Settings) {
  const close = byHand("Close until further notice", "closed");
  if (!hours) return [override === "closed" ? byHand("Reopen", "") : close];
  if (override) return [byHand("Follow the hours", "")];
  const today = isKnownZone(zone) ? [forToday(hours, zone)] : [];
  return [...today, close, byHand("Open until further notice", "open")];
}

/** The opening hours of a rule, with the buttons that open or close it by hand. */
export function HoursSwitch({rule}: {rule: Settings}) {
  const {[HOURS_OPEN]: hours, [HOURS_TIME_ZONE]: zone, [HOURS_OVERRIDE]: override} = rule.attributes;
  const action = useAction((change: Change) => update(rule.sip_dispatch_rule_id, change));
  return (
    <div class="vstack gap-2">
      <div>
        {override && <Badge tone="warning">{override === "closed" ? "Closed" : "Open"} by hand</Badge>}
        <div>{hours || (!override && "Always open")}</div>
        {zone && <small>{zone}</small>}
      </div>
      {may.value.write && (
        <div class="actions">
          {changesOf(rule.attributes).map((change) => (
            <Button onClick={() => action.run(change)}>
              <span class="text-wrap">{change.label}</span>
            </Button>
          ))}
        </div>
      )}
      <Failure error={action.error} />
    </div>
  );
}

/** The node tells the state only in the path of a number, so it is unknown for a rule that no listed number reaches. */
function PresentState({rule}: {rule: Settings}) {
  const search = {search: rule.numbers?.[0], limit: MAX_SEARCHED_NUMBERS};
  const {data} = useQuery("slow", () => admin("ListNumbers", search), [rule]);
  const link = data?.items
    .flatMap(({rules}) => rules)
    .flatMap(({links}) => links)
    .find(({rule_id, exit}) => rule_id === rule.sip_dispatch_rule_id && exit === "closed");
  if (!link) return null;
  return link.is_closed_now ? <Badge tone="warning">Closed now</Badge> : <Badge tone="success">Open now</Badge>;
}

export const HoursCard = ({rule}: {rule: Settings}) => (
  <Card title="Opening hours" aside={<PresentState rule={rule} />}>
    <HoursSwitch rule={rule} />
  </Card>
);
