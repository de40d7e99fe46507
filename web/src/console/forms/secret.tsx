// A secret that the node shows only once. It lives outside the pages, so that neither Escape nor Back loses it.
import {signal} from "@preact/signals";
import {Alert, Button} from "../../shared/components";
import {Copyable} from "../ui/Copyable";
import {Dialog} from "../ui/dialogs";

const secrets = signal<{title: string; text: string; note?: string}[]>([]);

addEventListener("beforeunload", (event) => secrets.value.length > 0 && event.preventDefault());

export const showSecret = (secret: (typeof secrets.value)[0]) => void (secrets.value = [...secrets.value, secret]);

export const showKey = (title: string, id: string, secret: string) =>
  showSecret({title, text: `LIVEKIT_API_KEY=${id}\nLIVEKIT_API_SECRET=${secret}`});

export function SecretDialog() {
  const [secret, ...later] = secrets.value;
  if (!secret) return null;
  return (
    <Dialog title={secret.title}>
      <Alert tone="warning">Store the secret now. It is never shown again. {secret.note}</Alert>
      <Copyable text={secret.text} isSecret />
      <div class="actions justify-content-end">
        <Button look="primary" onClick={() => (secrets.value = later)}>
          I have stored it
        </Button>
      </div>
    </Dialog>
  );
}
