// Reports what listeners hear of callers, for the scenario `caller_codecs`.
import {setTimeout} from "node:timers/promises";

const CALLERS = [0, 1, 2, 3].map((number) => `sip_caller${number}`);
const TONES = [440, 700, 1000, 1300];

/** The codec in which a page with a global `room` receives a participant, from the browser's statistics. */
export const codecInPage = (page, identity) => page.evaluate(async (identity) => {
  const [publication] = room.remoteParticipants.get(identity)?.audioTrackPublications.values() ?? [];
  const stats = await publication?.track?.receiver.getStats();
  const inbound = [...stats?.values() ?? []].find((one) => one.type === "inbound-rtp");
  return stats?.get(inbound?.codecId)?.mimeType;
}, identity);

/** Prints "joined", and then each tone that a listener hears, with its codec. Runs until the process is killed. */
export async function report(listeners) {
  console.log("joined");
  for (;; await setTimeout(200)) {
    for (const {identity, hears, codecsOf} of listeners) {
      for (const caller of CALLERS) {
        for (const hertz of TONES) {
          const codecs = await hears(caller, hertz) ? await codecsOf(caller) : [];
          for (const codec of codecs) console.log(`${identity} hears ${caller}: ${hertz} Hz in ${codec}`);
        }
      }
    }
  }
}
