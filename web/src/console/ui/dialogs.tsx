import type {ComponentChild} from "preact";
import {useId, useLayoutEffect, useRef, useState} from "preact/hooks";
import {Button, Field, Form, type Parent} from "../../shared/components";
import {UnknownOutcome} from "../api/client";
import {useAction} from "../api/query";
import {isTransient} from "../api/requestKey";
import {holdPage} from "../shell/location";
import {FormFailure} from "./feedback";
import {focusTitle} from "./layout";

/** A modal dialog, in which the browser keeps the focus. Without `onClose`, the user cannot dismiss it. */
export function Dialog({title, onClose, children}: Parent & {title: string; onClose?(): void}) {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    const element = dialog.current!;
    element.showModal();
    // The browser scrolls to the first field, past the warnings above it.
    if (element.scrollTop > 0) {
      const heading = element.querySelector("h2")!;
      heading.tabIndex = -1;
      heading.focus();
      element.scrollTop = 0;
    }
    return () => {
      // Closing returns the focus to the control that opened the dialog, unless that is gone.
      element.close();
      setTimeout(() => document.activeElement === document.body && focusTitle());
    };
  }, []);
  return (
    <dialog
      ref={dialog}
      aria-labelledby={id}
      onCancel={(event) => onClose || event.preventDefault()}
      // Browsers let a page prevent only the first Escape.
      onClose={onClose ?? (() => dialog.current?.showModal())}
    >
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
  /** Then only the button cancels, so that a stray Escape or Back loses nothing. */
  hasEdits?: boolean;
  /** The dialog stays open if this gives false. */
  onConfirm(values: Record<string, string>): Promise<void | boolean>;
  onClose(): void;
}

/** Asks before an action, and stays open if it fails. */
export function Confirm({title, verb, destructive, disabled, hasEdits, onConfirm, onClose, children}: ConfirmProps) {
  // While an outcome is unknown, the input is locked: another request could create a second object.
  const [undecided, setUndecided] = useState<Record<string, string>>();
  const action = useAction(async (values: Record<string, string>) => {
    try {
      const isDone = (await onConfirm(values)) !== false;
      setUndecided(undefined);
      if (isDone) onClose();
    } catch (error) {
      if (error instanceof UnknownOutcome) setUndecided(values);
      else if (!isTransient(error as object)) setUndecided(undefined);
      throw error;
    }
  });
  const awaitsRetry = Boolean(undecided) && !action.busy;
  useLayoutEffect(() => (hasEdits || awaitsRetry ? holdPage() : undefined), [hasEdits, awaitsRetry]);
  const buttons = useRef<HTMLDivElement>(null);
  // A locked field loses the focus.
  useLayoutEffect(() => {
    if (awaitsRetry) buttons.current!.querySelector<HTMLElement>("[type=submit]")!.focus({preventScroll: true});
  }, [awaitsRetry]);
  // A closed dialog could not show a refusal or an unknown outcome, so it stays until its request has ended.
  return (
    <Dialog title={title} onClose={action.busy || hasEdits ? undefined : onClose}>
      <Form onSubmit={(values) => action.run(undecided ?? values)}>
        <fieldset class="vstack gap-3" disabled={Boolean(undecided)}>
          {children}
        </fieldset>
        <FormFailure error={action.error} />
        <div class="actions justify-content-end" ref={buttons}>
          <Button disabled={action.busy} onClick={onClose}>
            {undecided ? "Close" : "Cancel"}
          </Button>
          <Button
            type="submit"
            look={destructive ? "danger" : "primary"}
            busy={action.busy}
            disabled={disabled && !undecided}
          >
            {undecided ? "Try again" : verb}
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
