import {Copy} from "lucide-preact";
import {useRef, useState} from "preact/hooks";
import {Button} from "../../shared/components";
import {toast} from "./feedback";

/** A value with a button that copies it. A secret is repeated neither in the button's name nor in a toast. */
export function Copyable({text, isSecret}: {text: string; isSecret?: boolean}) {
  const code = useRef<any>(null);
  const [copied, setCopied] = useState("");
  const copy = () => {
    // `navigator.clipboard` is missing on plain HTTP, which is how many reach a node in their own network.
    getSelection()?.selectAllChildren(code.current);
    if (!document.execCommand("copy")) return;
    if (isSecret) setCopied(text);
    else toast(`Copied ${text}`);
  };
  const Text = isSecret ? "pre" : "code";
  return (
    <div class="hstack gap-2 justify-content-between mb-1">
      <Text ref={code} class={isSecret ? "secret" : "text-break"}>
        {text}
      </Text>
      <Button icon={Copy} label={isSecret ? undefined : `Copy ${text}`} onClick={copy}>
        {isSecret && (copied === text ? "Copied" : "Copy")}
      </Button>
    </div>
  );
}
