import {
  NativeSelect,
  SegmentedControl,
  Switch,
  Textarea,
  TextInput,
  type TextInputProps,
} from '@mantine/core';
import IconCheck from '@tabler/icons-react/icons/IconCheck';
import { createContext, type ReactNode, useContext, useId, useState } from 'react';
import type { Violation } from '../api/problem.ts';
import { dateProblem, dayOf, dayText, instantOf, instantText, withSeparators } from '../typed-dates.ts';

/** Provides the API's validation errors to the fields of a form. */
export const Violations = createContext<readonly Violation[]>([]);

/** Returns the DOM id of the field at a JSON pointer, so that the error summary can link to it. */
export const fieldId = (pointer: string): string => `campo${pointer.replaceAll('/', '-')}`;

export type FieldProps = {
  label: string;
  /**
   * JSON pointer of the field in the API request. Validation errors for that pointer are shown at this field.
   */
  pointer?: string | undefined;
  hint?: ReactNode;
  /** If false, the label marks the field as optional. */
  required?: boolean | undefined;
};

/** The names of a form state's string fields. */
type TextOf<State> = { [Name in keyof State]: State[Name] extends string ? Name : never }[keyof State];

/**
 * Binds inputs to a form's string fields by name: `<TextField label="Contrato" {...field('contractId')} />`.
 * The last argument is the form's JSON pointer in the request.
 */
export const fieldsOf =
  <State extends object>(state: State, change: (part: Partial<State>) => void, place = '') =>
  (name: TextOf<State> & string) => ({
    pointer: `${place}/${name}`,
    value: String(state[name]),
    onChange: (value: string) => change({ ...({} as Partial<State>), [name]: value }),
  });

/** Returns the props that all fields share: id, label, hint and validation errors. */
const useField = ({ label, pointer, hint, required }: FieldProps) => {
  const violations = useContext(Violations);
  const own = useId();
  const wrong = pointer === undefined ? [] : violations.filter((one) => one.pointer === pointer);
  const words = [...new Set(wrong.map(({ text }) => text))];
  return {
    id: pointer === undefined ? own : fieldId(pointer),
    label: required === false ? `${label} (opcional)` : label,
    description: hint,
    error: words.length > 0 ? words.join(' ') : undefined,
    'aria-required': required || undefined,
    inputWrapperOrder: ['label', 'input', 'error', 'description'] as (
      | 'label'
      | 'input'
      | 'error'
      | 'description'
    )[],
  };
};

type Text = FieldProps & {
  value: string;
  onChange: (value: string) => void;
  /** The name found by looking up the typed text, such as the company name for a CNPJ. */
  found?: string | null | undefined;
  /** The value of a `date` is `2026-12-31`, and that of an `instant` is an ISO instant. */
  type?: 'text' | 'email' | 'url' | 'tel' | 'search' | 'password' | 'number' | 'date' | 'instant';
} & Pick<
    TextInputProps,
    | 'inputMode'
    | 'maxLength'
    | 'list'
    | 'leftSection'
    | 'leftSectionWidth'
    | 'rightSection'
    | 'rightSectionWidth'
    | 'className'
    | 'placeholder'
    | 'onKeyDown'
  >;

export const TextField = ({ type, ...field }: Text) =>
  type === 'date' || type === 'instant' ? (
    <DayFirstField {...field} hasTime={type === 'instant'} />
  ) : (
    <PlainField {...field} type={type} />
  );

/**
 * A date field in day/month/year order. A native date input would follow the browser's language instead.
 * Invalid text is passed to `onChange` as typed, so that a mistyped end date is never taken for "no end
 * date". `Form` does not submit while the text is invalid.
 */
const DayFirstField = ({ value, onChange, hasTime, className, ...field }: Text & { hasTime: boolean }) => {
  const [parse, write] = hasTime ? [instantOf, instantText] : [dayOf, dayText];
  const [typed, setTyped] = useState<{ text: string; value: string }>();
  const shared = useField(field);
  const text = typed?.value === value ? typed.text : write(value);
  const problem = text.trim() !== '' && parse(text) === null ? dateProblem(text, hasTime) : '';
  const placeholder = hasTime ? 'dd/mm/aaaa hh:mm' : 'dd/mm/aaaa';
  const isUnfinished = typed !== undefined && text.length < placeholder.length;
  const type = (entered: string): void => {
    const next = withSeparators(write(entered), hasTime);
    // Insert the date's separators only while the user types at the end of the text, so that editing in the
    // middle does not move the caret.
    const isCorrection = text !== '' && !entered.startsWith(text) && parse(next) === null;
    const shown = isCorrection ? write(entered) : next;
    const parsed = parse(shown) ?? shown.trim();
    setTyped({ text: shown, value: parsed });
    onChange(parsed);
  };
  return (
    <TextInput
      {...shared}
      error={(isUnfinished ? '' : problem) || shared.error}
      ref={(input) => input?.setCustomValidity(problem)}
      className={className}
      placeholder={placeholder}
      inputMode="numeric"
      autoComplete="off"
      value={text}
      onChange={({ currentTarget }) => type(currentTarget.value)}
      onBlur={() => setTyped(undefined)}
      onInvalid={() => setTyped(undefined)}
    />
  );
};

const PlainField = ({ value, onChange, label, pointer, hint, required, found, ...input }: Text) => (
  <TextInput
    {...useField({ label, pointer, required, hint: found ? <FoundHint found={found} hint={hint} /> : hint })}
    rightSection={
      found && (
        <span className="found">
          <strong className="cut">{found}</strong>
          <IconCheck size={16} stroke={2.2} aria-label="encontrada" />
        </span>
      )
    }
    {...input}
    value={value}
    autoComplete="off"
    onChange={({ currentTarget }) => onChange(currentTarget.value)}
  />
);

/** Shows the resolved name below the field in narrow windows, where it does not fit inside. */
const FoundHint = ({ found, hint }: { found: string; hint: ReactNode }) => (
  <>
    <strong className="found-below">{found} </strong>
    {hint}
  </>
);

/** A field for a BRL amount in Brazilian notation: `125.000,00`. */
export const MoneyField = (field: Omit<Text, 'inputMode' | 'leftSection' | 'leftSectionWidth'>) => (
  <TextField {...field} inputMode="decimal" leftSection="R$" leftSectionWidth={38} />
);

export const AreaField = ({
  value,
  onChange,
  maxLength,
  ...field
}: FieldProps & { value: string; onChange: (value: string) => void; maxLength?: number }) => (
  <Textarea
    {...useField(field)}
    rows={3}
    value={value}
    maxLength={maxLength}
    onChange={({ currentTarget }) => onChange(currentTarget.value)}
  />
);

export type Option = { readonly value: string; readonly name: string };

type Choice = FieldProps & {
  value: string;
  onChange: (value: string) => void;
  options: readonly Option[];
};

export const SelectField = ({
  value,
  onChange,
  options,
  empty,
  ...field
}: Choice & {
  /** Label of the empty option. If omitted, there is no empty option. */
  empty?: string;
}) => (
  <NativeSelect
    {...useField(field)}
    value={value}
    onChange={({ currentTarget }) => onChange(currentTarget.value)}
    data={[
      ...(empty === undefined ? [] : [{ value: '', label: empty }]),
      ...options.map((option) => ({ value: option.value, label: option.name })),
    ]}
  />
);

/** A segmented control for up to four options. With more, it falls back to a select. */
export const SegmentField = ({ value, onChange, options, ...field }: Choice) => {
  const { id, label, error } = useField(field);
  if (options.length > 4 || options.length === 0)
    return <SelectField {...field} value={value} onChange={onChange} options={options} empty="Escolha" />;
  return (
    <div className="segments" id={id} tabIndex={-1}>
      <span className="mantine-InputWrapper-label" id={`${id}-nome`}>
        {label}
      </span>
      <SegmentedControl
        value={value}
        onChange={onChange}
        data={options.map((option) => ({ value: option.value, label: option.name }))}
        aria-labelledby={`${id}-nome`}
      />
      {error && <p className="mantine-InputWrapper-error error">{error}</p>}
    </div>
  );
};

export const SwitchField = ({
  label,
  hint,
  checked,
  onChange,
}: {
  label: string;
  hint?: string;
  checked: boolean;
  onChange: (checked: boolean) => void;
}) => (
  <Switch
    label={label}
    description={hint}
    checked={checked}
    onChange={({ currentTarget }) => onChange(currentTarget.checked)}
  />
);
