// Bootstrap's components, for both pages.
import type {LucideIcon} from "lucide-preact";
import type {ComponentChildren, ComponentProps} from "preact";
import {useId, useLayoutEffect} from "preact/hooks";

export type Tone = "success" | "warning" | "danger" | "primary" | "secondary";
export type Parent = {children?: ComponentChildren};

export function Brand() {
  return (
    <span class="brand">
      <img src="assets/icon.svg" alt="" width="28" height="28" />
      Tandem
    </span>
  );
}

type ButtonProps = ComponentProps<"button"> & {
  look?: "primary" | "danger" | "plain";
  icon?: LucideIcon;
  /** The name of a button without text. */
  label?: string;
  /** Shows a spinner. The button is not disabled, because it would lose the keyboard's focus. */
  busy?: boolean;
};

export function Button({look = "plain", icon: Icon, label, busy, children, ...rest}: ButtonProps) {
  return (
    <button type="button" class={`btn btn-${look}`} aria-label={label} title={label} aria-disabled={busy} {...rest}>
      {busy ? <span class="spinner-border spinner-border-sm" /> : Icon && <Icon size={16} />}
      {children}
    </button>
  );
}

export function Badge({tone = "secondary", children}: Parent & {tone?: Tone}) {
  return <span class={`badge rounded-pill bg-${tone}-subtle text-${tone}-emphasis`}>{children}</span>;
}

/** With `announce`, screen readers read the text when it appears. */
export function Alert({tone, title, announce, children}: Parent & {tone: Tone; title?: string; announce?: boolean}) {
  return (
    <div class={`alert alert-${tone} mb-0`} role={announce ? "alert" : undefined}>
      {title && <strong class="d-block">{title}</strong>}
      {children}
    </div>
  );
}

/** With `flush`, a table or list reaches the card's edges. */
export function Card({
  title,
  aside,
  flush,
  children,
}: Parent & {title?: string; aside?: ComponentChildren; flush?: boolean}) {
  return (
    <section class="card">
      {title && (
        <div class="card-header">
          <h2>{title}</h2>
          {aside}
        </div>
      )}
      {flush ? children : <div class="card-body vstack gap-3">{children}</div>}
    </section>
  );
}

export function Empty({children}: Parent) {
  return <p class="text-body-secondary text-center m-0 px-3 py-5">{children}</p>;
}

/** A browser cannot show the error of a field in a folded group. */
export const unfold = (field: Element) => field.closest("details")?.setAttribute("open", "");

/** A form that never navigates. `onSubmit` receives the values of its named fields. */
export function Form({
  onSubmit,
  layout = "vstack gap-3",
  children,
}: Parent & {onSubmit(values: Record<string, string>): void; layout?: string}) {
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    onSubmit(Object.fromEntries(new FormData(event.target as HTMLFormElement)) as Record<string, string>);
  };
  return (
    <form class={layout} onSubmit={submit} onInvalidCapture={({target}) => unfold(target as Element)}>
      {children}
    </form>
  );
}

export interface FieldProps {
  label: string;
  hint?: string;
  error?: string;
  /** Why the typed text cannot be read. Unlike `error`, it keeps the form from being submitted. */
  problem?: string;
  name?: string;
  value?: string;
  defaultValue?: string;
  onValue?(value: string): void;
  placeholder?: string;
  required?: boolean;
  maxLength?: number;
  autocomplete?: string;
  secret?: boolean;
  /** Makes a picker for a local date and time. */
  dateTime?: boolean;
  /** Makes a picker for a time of day. */
  time?: boolean;
  /** Makes a text area. */
  rows?: number;
  /** Makes a selection: labels by value. Pairs keep their order even if the values are numbers. */
  options?: Record<string, string> | [string, string][];
  /** Offers values while the user types: descriptions by value. */
  suggestions?: Record<string, string>;
}

export function Field({
  label,
  hint,
  problem,
  error = problem,
  onValue,
  secret,
  dateTime,
  time,
  rows,
  options,
  suggestions,
  ...rest
}: FieldProps) {
  const id = useId();
  const note = problem ?? error ?? hint;
  useLayoutEffect(() => (document.getElementById(id) as HTMLInputElement | null)?.setCustomValidity(problem ?? ""));
  const control = {
    id,
    class: `${options ? "form-select" : "form-control"} ${error ? "is-invalid" : ""}`,
    spellcheck: false,
    "aria-invalid": Boolean(error),
    "aria-describedby": note && `${id}-note`,
    onInput: (event: Event) => onValue?.((event.target as HTMLInputElement).value),
    ...rest,
  };
  const input = () => {
    if (options)
      return (
        <select {...control}>
          {(Array.isArray(options) ? options : Object.entries(options)).map(([value, text]) => (
            <option value={value}>{text}</option>
          ))}
        </select>
      );
    if (rows) return <textarea rows={rows} {...control} />;
    if (dateTime) return <input type="datetime-local" {...control} />;
    if (time) return <input type="time" {...control} />;
    if (suggestions)
      return (
        <>
          <input list={`${id}-list`} {...control} />
          <datalist id={`${id}-list`}>
            {Object.entries(suggestions).map(([value, text]) => (
              <option value={value} label={text} />
            ))}
          </datalist>
        </>
      );
    return secret ? <input type="password" {...control} /> : <input {...control} />;
  };
  return (
    <div class="field">
      <label class="form-label" for={id}>
        {label}
      </label>
      {input()}
      {note && (
        <div id={`${id}-note`} class={error ? "invalid-feedback" : "form-text"}>
          {note}
        </div>
      )}
    </div>
  );
}

export function Checkbox({
  label,
  checked,
  onValue,
}: {
  label: string;
  checked: boolean;
  onValue(checked: boolean): void;
}) {
  return (
    <label class="form-check d-block mb-0">
      <input class="form-check-input" type="checkbox" checked={checked} onChange={() => onValue(!checked)} />
      {label}
    </label>
  );
}

/** Buttons of which exactly one is pressed. `options` has labels by value. */
export function Segments({
  label,
  options,
  value,
  onValue,
}: {
  label: string;
  options: Record<string, string>;
  value: string;
  onValue(value: string): void;
}) {
  return (
    <div class="btn-group" role="group" aria-label={label}>
      {Object.entries(options).map(([option, text]) => (
        <Button aria-pressed={option === value} onClick={() => onValue(option)}>
          {text}
        </Button>
      ))}
    </div>
  );
}
