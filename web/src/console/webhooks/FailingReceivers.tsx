import {Alert} from "../../shared/components";
import {admin} from "../api/client";
import type {FailingReceiver} from "../api/messages";
import {useQuery} from "../api/query";
import {link} from "../shell/location";
import {count, sentence} from "../ui/format";

const SHOWN_RECEIVERS = 5;

function describe({url, error, pending_events, failed_events, next_attempt_seconds: wait}: FailingReceiver) {
  if (!url) return `${count(pending_events + failed_events, "event")} can no longer be sent.`;
  const sentences = [
    sentence(error),
    pending_events > 0 && `${count(pending_events, "event is", "events are")} pending`,
    wait != null && `The next attempt is ${wait > 0 ? `in ${wait} s` : "under way"}`,
    failed_events > 0 && `${count(failed_events, "event has", "events have")} failed, and must be resent`,
  ];
  return `${sentences.filter(Boolean).join(". ")}.`;
}

export function FailingReceivers({receivers = []}: {receivers?: FailingReceiver[]}) {
  return (
    <>
      {receivers.slice(0, SHOWN_RECEIVERS).map((one) => (
        <Alert
          key={one.receiver}
          tone={one.url ? "warning" : "secondary"}
          title={one.url ? `Webhook events have not reached ${one.url}` : `The receiver ${one.receiver} was deleted`}
        >
          {describe(one)}{" "}
          <a class="alert-link" href={link("webhooks", {search: one.receiver})}>
            Show its events
          </a>
        </Alert>
      ))}
      {receivers.length > SHOWN_RECEIVERS && (
        <small>And {count(receivers.length - SHOWN_RECEIVERS, "more receiver")}.</small>
      )}
    </>
  );
}

/** Loads the receivers itself, and leaves out deleted ones, for which nothing can be done. */
export function WebhookWarnings() {
  const {data} = useQuery("slow", () => admin("ListWebhookEvents", {filter: {state: "failed"}, limit: 1}));
  return <FailingReceivers receivers={data?.failing_receivers?.filter(({url}) => url)} />;
}
