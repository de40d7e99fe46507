// Tells the user what happens when a rule's phones do not answer, which depends on settings in several groups of the form.
import type {Settings} from "../api/messages";
import {destinationOf, type DestinationKind} from "../catalog/destination";
import {
  MENU_KEY,
  MENU_OTHERWISE,
  RING_FALLBACK,
  WAIT_FALLBACK,
  WAIT_MUSIC,
  WAIT_TIMEOUT,
  isTargetOnly,
  parseTarget,
} from "./exits";

export interface Advice {
  tone: "secondary" | "warning";
  title: string;
  text: string;
}

const HANGS_UP: Advice = {
  tone: "warning",
  title: "Callers may be answered, and hung up on at once",
  text: "That happens when the phones are busy or offline. Set “Wait for” under “Waiting”, and they ring again until then.",
};

const RINGS_ONCE: Advice = {
  tone: "secondary",
  title: "The phones ring once",
  text: "If they are busy or nobody answers, the call is rejected. Set “Wait for” under “Waiting”, and they ring again until then.",
};

const FALLS_BACK_EARLY: Advice = {
  tone: "warning",
  title: "The phones do not ring again",
  text: "“Without an answer” under “Phone options” applies first, and at once if the phones are busy. Remove it to let callers wait.",
};

function ringsAgain(attributes: Settings): Advice {
  const end = attributes[WAIT_FALLBACK]
    ? "Then the call goes to the target of “After the wait”."
    : "Then the call ends, unless you choose a target under “After the wait”.";
  return {
    tone: "secondary",
    title: `The phones ring again and again for ${attributes[WAIT_TIMEOUT]}`,
    text: `The caller waits even if all of them are busy. ${end}`,
  };
}

function menuRingsPhone(attributes: Settings) {
  return Object.keys(attributes)
    .filter((name) => name.startsWith(MENU_KEY) || name === MENU_OTHERWISE)
    .map((name) => parseTarget(attributes[name]))
    .some(({kind, name}) => kind === "account" && name);
}

export function ringingAdvice(rule: Settings, destination: DestinationKind): Advice | undefined {
  const attributes = rule.attributes ?? {};
  const waits = Boolean(attributes[WAIT_TIMEOUT]);
  if (destination === "menu" && menuRingsPhone(attributes)) return waits ? ringsAgain(attributes) : HANGS_UP;
  if (destination !== "phone") return undefined;
  if (attributes[RING_FALLBACK]) return waits ? FALLS_BACK_EARLY : undefined;
  if (waits) return ringsAgain(attributes);
  // The user has yet to select the phones.
  if (destinationOf(rule).kind !== "phone") return undefined;
  // Sounds need an answered call, and the callers of a target usually come from a menu, which has answered them.
  const isAnswered = attributes[WAIT_MUSIC] || attributes["tandem.wait.announcement"] || isTargetOnly(rule);
  return isAnswered ? HANGS_UP : RINGS_ONCE;
}
