import type {ComponentChild} from "preact";
import {useId, useLayoutEffect, useRef, useState} from "preact/hooks";
import {Button, Field, Form, type Parent} from "../../shared/components";
import {useAction} from "../api/query";
import {Failure} from "./feedback";

/** A modal dialog, in which the browser keeps the focus. Without `onClose`, the user cannot dismiss it. */
export function Dialog({title, onClose, children}: Parent & {title: string; onClose?(): void}) {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    const element = dialog.current!;
    element.showModal();
    // Closing returns the focus to the control that opened the dialog.
    return () => element.close();
  }, []);
  return (
    <dialog ref={dialog} aria-labelledby={id} onClose={onClose ?? (() => dialog.current?.showModal())}>
      <div class="vstack gap-3">
        <h2 id={id} class="fs-5">
          {title}
        </h2>
        {children}
      </div>
    </dialog>
  );
}

interface ConfirmProps extends Parent {
  title: string;
  /** The text of the confirming button. */
  verb: string;
  destructive?: boolean;
  disabled?: boolean;
  onConfirm(values: Record<string, string>): Promise<void>;
  onClose(): void;
}

/** Asks before an action, and stays open if it fails. */
export function Confirm({title, verb, destructive, disabled, onConfirm, onClose, children}: ConfirmProps) {
  const action = useAction((values: Record<string, string>) => onConfirm(values).then(onClose));
  return (
    <Dialog title={title} onClose={onClose}>
      <Form onSubmit={action.run}>
        {children}
        <Failure error={action.error} />
        <div class="actions justify-content-end">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" look={destructive ? "danger" : "primary"} busy={action.busy} disabled={disabled}>
            {verb}
          </Button>
        </div>
      </Form>
    </Dialog>
  );
}

export function DialogButton({
  dialog,
  ...button
}: Parameters<typeof Button>[0] & {dialog(close: () => void): ComponentChild}) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button aria-haspopup="dialog" onClick={() => setOpen(true)} {...button} />
      {isOpen && dialog(() => setOpen(false))}
    </>
  );
}

export function CommentField(binding: {value?: string; onValue?(value: string): void}) {
  return <Field label="Comment" name="comment" hint="The reason for this change, for the history." {...binding} />;
}
