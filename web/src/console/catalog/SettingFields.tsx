import {Fragment, type ComponentChild} from "preact";
import {useRef} from "preact/hooks";
import type {Parent} from "../../shared/components";
import type {CatalogObject, Problem} from "../api/messages";
import {EMPTIED} from "../forms/input";
import {KEYS} from "../rules/exits";
import {AttributeFields} from "./AttributeFields";
import {isFilter} from "./filters";
import {FOLDED_GROUPS, valueOf, withValue, type Kind} from "./kinds";
import {useTrunkNames} from "./objects";
import {OTHER_ATTRIBUTES, isSet, isWithin, type Setting} from "./setting";
import {SettingField} from "./SettingField";

export interface FormProps {
  kind: Kind;
  isNew: boolean;
  object: CatalogObject;
  stored?: CatalogObject;
  problems: Problem[];
}

function Group({title, isInUse, children}: Parent & {title?: string; isInUse: boolean}) {
  // A group never closes by itself, or it would while the user empties its field.
  const isOpen = useRef(false);
  isOpen.current ||= isInUse;
  const tiles = <div class="tiles align-items-start w-100">{children}</div>;
  if (title && FOLDED_GROUPS.includes(title))
    return (
      <details class="border-top pt-3" open={isOpen.current}>
        <summary class="h6 mb-0">{title}</summary>
        <div class="mt-3">{tiles}</div>
      </details>
    );
  return (
    <fieldset class={title && "border-top pt-3"}>
      {title && <legend class="h6 mb-3">{title}</legend>}
      {tiles}
    </fieldset>
  );
}

interface Props extends FormProps {
  settings: Setting[];
  /** Shown above a field, by the name of its setting. */
  notes?: Record<string, ComponentChild>;
  /** Shown below the fields that have no group. */
  summary?: ComponentChild;
  /** The control of a setting that needs more than its own value. Undefined for the usual one. */
  controlOf?(setting: Setting): ComponentChild;
  onChange(object: CatalogObject): void;
}

/** The fields of `settings`, in their groups. */
export function SettingFields({
  kind,
  isNew,
  object,
  stored,
  problems,
  settings,
  notes,
  summary,
  controlOf,
  onChange,
}: Props) {
  const trunks = useTrunkNames(kind);
  // The kind's first setting identifies a new object, which has no id yet.
  const editable = isNew
    ? settings.map((setting) => (setting === kind.settings[0] ? {...setting, required: true} : setting))
    : settings.filter(({name}) => name !== kind.idField);
  const withField = settings
    .filter(({parent}) => parent === "attributes")
    .flatMap(({name, type}) => (type === "keys" ? ["", ...KEYS].map((key) => name + key) : name));
  const hasValue = (setting: Setting) => {
    const value = valueOf(kind, object, setting);
    return setting === OTHER_ATTRIBUTES
      ? Object.keys(value ?? {}).some((name) => !withField.includes(name))
      : isSet(value);
  };
  const errorOf = (setting: Setting) => problems.find(({field}) => isWithin(field ?? "", setting))?.text;
  const control = (setting: Setting) => {
    const binding = {
      value: valueOf(kind, object, setting),
      onValue: (value: unknown) => onChange(withValue(kind, object, setting, value)),
    };
    if (setting === OTHER_ATTRIBUTES) {
      return (
        <AttributeFields
          place={object.account ? "account" : "rule"}
          omitted={withField}
          errorOf={errorOf}
          {...binding}
        />
      );
    }
    const isLimited = stored && isFilter(setting) && isSet(valueOf(kind, stored, setting));
    return (
      <SettingField
        setting={isLimited ? {...setting, unset: EMPTIED} : setting}
        trunks={trunks}
        stored={stored && valueOf(kind, stored, setting)}
        error={errorOf(setting)}
        {...binding}
      />
    );
  };
  const groups = [...new Set(editable.map(({group}) => group))];
  return groups.map((group) => {
    const members = editable.filter((setting) => setting.group === group && !setting.isPart);
    return (
      <Group key={group} title={group} isInUse={members.some(hasValue)}>
        {members.map((setting) => (
          <Fragment key={setting.label}>
            {notes?.[setting.name]}
            {controlOf?.(setting) ?? control(setting)}
          </Fragment>
        ))}
        {!group && summary}
      </Group>
    );
  });
}
