import { Button } from '@mantine/core';
import { createContext, useContext, useEffect, useState } from 'react';
import { useUpload } from '../../../parts/documents.tsx';
import {
  AreaField,
  type FieldProps,
  MoneyField,
  type Option,
  SelectField,
  SwitchField,
  TextField,
} from '../../../parts/field.tsx';
import type { PaperText } from '../../../parts/paper/text.ts';
import { StateWord } from '../../../parts/state.tsx';
import classes from '../companies.module.css';
import type { IsDoubted } from './in-paper.ts';
import {
  bundleSeparator,
  type Choices,
  type Field,
  isExclusive,
  textIn,
  textsIn,
  type Value,
  type Values,
} from './rows.ts';

/** The context that the editor page provides to its form controls. */
export type Editing = {
  readonly choices: Choices;
  /** Attaches a file and returns its reference. */
  readonly upload: (file: File) => Promise<string>;
  /** Shows a document beside the form. */
  readonly show: (reference: string) => void;
  /** Returns a document's download URL. Set only on pages that cannot show the document beside the form. */
  readonly addressOf?: (reference: string) => string;
  /** The texts of the documents that have been shown. */
  readonly texts: readonly PaperText[];
  /** The values of a rejected proposal that its paper lacks. */
  readonly doubted?: IsDoubted | undefined;
};

export const EditingContext = createContext<Editing | null>(null);

export const useEditing = (): Editing => {
  const editing = useContext(EditingContext);
  if (!editing) throw new Error('expected an EditingContext around the fields');
  return editing;
};

type Picked = FieldProps & {
  value: string;
  onChange: (value: string) => void;
  options: readonly Option[];
  empty?: string | undefined;
  other?: string | undefined;
  prompt?: string | undefined;
};

/**
 * Sentinel value of the option for typing another value. No stored text starts with a space, so it cannot
 * collide with a real option.
 */
const typeAnother = ' other';

const focusInput = (box: HTMLDivElement | null): void => box?.querySelector('input')?.focus();

/**
 * A select whose options always include its current value. If `other` is set, the user can also type a new
 * value.
 */
const Pick = ({ options, empty, other, prompt = 'Escolha', ...field }: Picked) => {
  const [isTyping, setTyping] = useState(false);
  const { value, onChange, required } = field;
  if (isTyping)
    return (
      <div ref={focusInput}>
        <TextField {...field} />
        <Button variant="subtle" size="compact-xs" onClick={() => setTyping(false)}>
          Escolher da lista
        </Button>
      </div>
    );
  const isListed = value === '' || options.some((option) => option.value === value);
  return (
    <SelectField
      {...field}
      empty={empty ?? (required ? (value === '' ? prompt : undefined) : '–')}
      options={[
        ...(isListed ? [] : [{ value, name: value }]),
        ...options,
        ...(other ? [{ value: typeAnother, name: other }] : []),
      ]}
      onChange={(chosen) => {
        setTyping(chosen === typeAnother);
        onChange(chosen === typeAnother ? '' : chosen);
      }}
    />
  );
};

const unbundled = (values: readonly string[], index: number, chosen: string): string[] => {
  const parts = chosen.split(bundleSeparator);
  return parts.length === 1 ? values.with(index, chosen) : [...new Set(values.toSpliced(index, 1, ...parts))];
};

/** A multi-value field with one select per value. Choosing `*` (all) replaces the other values. */
const Several = ({
  values,
  onChange,
  ...field
}: Omit<Picked, 'value' | 'onChange'> & {
  values: readonly string[];
  onChange: (values: string[]) => void;
}) => {
  const shown = values.length > 0 ? values : [''];
  return (
    <div className={classes.several}>
      {shown.map((value, index) => (
        <Pick
          // biome-ignore lint/suspicious/noArrayIndexKey: the selects are positions, and never move
          key={index}
          {...field}
          {...(index > 0 && {
            label: `${field.label} (${index + 1})`,
            pointer: undefined,
            required: undefined,
            hint: undefined,
          })}
          empty={shown.length > 1 ? '–' : undefined}
          value={value}
          onChange={(chosen) => onChange(isExclusive(chosen) ? [chosen] : unbundled(shown, index, chosen))}
        />
      ))}
      {!shown.includes('') && !shown.some(isExclusive) && (
        <Button
          variant="subtle"
          size="compact-xs"
          aria-label={`Mais um: ${field.label}`}
          onClick={() => onChange([...shown, ''])}
        >
          Mais um
        </Button>
      )}
    </div>
  );
};

/** Chooses one of the company's files, or uploads another. */
export const DocumentField = (field: Omit<Picked, 'options'>) => {
  const { choices, upload, show, addressOf } = useEditing();
  const [uploaded, setUploaded] = useState<string>();
  const sending = useUpload('Anexar arquivo', async (file) => setUploaded(await upload(file)));
  const choose = (reference: string): void => {
    field.onChange(reference);
    if (reference) show(reference);
  };
  // The component may re-render during the upload, so an effect applies the result with the latest handlers.
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs once for each upload
  useEffect(() => {
    if (uploaded === undefined) return;
    setUploaded(undefined);
    choose(uploaded);
  }, [uploaded]);
  return (
    <div className={`stack ${classes.wide}`}>
      <div className={classes.documentField}>
        <Pick {...field} options={choices.documents} empty="Nenhum" onChange={choose} />
        {sending.button}
        {field.value !== '' && addressOf && (
          <a href={addressOf(field.value)} download>
            Baixar
          </a>
        )}
        {field.value !== '' && !addressOf && (
          <Button variant="subtle" size="xs" onClick={() => show(field.value)}>
            Ver
          </Button>
        )}
      </div>
      {sending.problem}
    </div>
  );
};

/** Renders the input control for a field of any type except `list`. */
export const Control = ({
  field: { name, label, control, required = false, hint, options = [], first = [], empty, other, prompt },
  values,
  pointer,
  isMissing,
  onChange,
}: {
  field: Field;
  /** Whether the value is not in the document's text. */
  isMissing: boolean;
  values: Values;
  pointer: string;
  onChange: (value: Value) => void;
}) => {
  const { choices } = useEditing();
  const value = textIn(values, name);
  const usualHint = typeof hint === 'function' ? hint(values) : hint;
  const shared = {
    label,
    pointer,
    required,
    onChange,
    hint: isMissing ? <StateWord tone="warn">Não consta do documento</StateWord> : usualHint,
  };
  const listed = {
    options: [...first, ...(typeof options === 'string' ? choices[options] : options)],
    other,
    prompt,
  };
  switch (control) {
    case 'choice':
      return <Pick {...shared} {...listed} empty={empty} value={value} />;
    case 'several':
      return <Several {...shared} {...listed} values={textsIn(values, name)} />;
    case 'document':
      return <DocumentField {...shared} value={value} />;
    case 'flag':
      return (
        <SwitchField label={label} checked={value !== ''} onChange={(isOn) => onChange(isOn ? 'on' : '')} />
      );
    case 'money':
      return <MoneyField {...shared} value={value} />;
    case 'long':
      return <AreaField {...shared} value={value} />;
    case 'date':
    case 'instant':
    case 'email':
      return <TextField {...shared} type={control} value={value} />;
    default:
      return <TextField {...shared} inputMode={control === 'number' ? 'numeric' : 'text'} value={value} />;
  }
};
