import {Copy} from "lucide-preact";
import {useRef} from "preact/hooks";
import {Button} from "../../shared/components";
import {toast} from "./feedback";

/** A value with a button that copies it. */
export function Copyable({text}: {text: string}) {
  const code = useRef<HTMLElement>(null);
  const copy = () => {
    // `navigator.clipboard` is missing on plain HTTP, which is how many reach a node in their own network.
    getSelection()?.selectAllChildren(code.current!);
    if (document.execCommand("copy")) toast(`Copied ${text}`);
  };
  return (
    <div class="hstack gap-2 justify-content-between mb-1">
      <code ref={code} class="text-break">
        {text}
      </code>
      <Button icon={Copy} label={`Copy ${text}`} onClick={copy} />
    </div>
  );
}
