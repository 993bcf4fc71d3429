import { Checkbox } from '@mantine/core';
import { useState } from 'react';
import type { MandateDocument } from '../../../../src/client/openapi.ts';
import { plainDocument } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { AddButton, RemoveButton } from '../../parts/buttons.tsx';
import { useUpload } from '../../parts/documents.tsx';
import {
  type FieldProps,
  fieldId,
  MoneyField,
  type Option,
  SelectField,
  TextField,
} from '../../parts/field.tsx';
import { useDesk } from '../../session/session.tsx';
import type { FieldSpec } from './kinds.ts';
import type { Value } from './record-values.ts';

type Props = {
  spec: FieldSpec;
  pointer: string;
  value: Value;
  onChange: (value: Value) => void;
  options: readonly Option[];
  /** The person whose files a `documents` field holds, and that person's stored documents. */
  owner: { cpf: string; documents: readonly MandateDocument[] };
};
type ListProps = Omit<Props, 'value'> & { items: readonly string[] };

export const personDocumentAddress = (reference: string): string =>
  `/v1/mandates/people/documents/${reference.replace('sha256:', '')}`;

const flags = [
  { value: 'true', name: 'Sim' },
  { value: 'false', name: 'Não' },
];

/**
 * Appends the selected keys that are missing from the options, so that every value of the record is visible.
 */
const withChosen = (options: readonly Option[], chosen: readonly string[]): Option[] => [
  ...options,
  ...[...new Set(chosen)]
    .filter((key) => !options.some(({ value }) => value === key))
    .map((key) => ({ value: key, name: key })),
];

/** Renders the form control for one field of a record. */
export const RecordField = ({ value, ...props }: Props) => {
  const { spec, pointer, onChange, options } = props;
  const { type, label, required, unset } = spec;
  const items = value === '' ? [] : [value].flat();
  const list = { ...props, items, onChange: (next: Value) => onChange(next.length === 0 ? '' : next) };
  if (type === 'choices') return <Choices {...list} />;
  if (type === 'cpfs') return <Assistants {...list} />;
  if (type === 'documents') return <PersonDocuments {...list} />;
  const field = { label, pointer, value: String(value), onChange, hint: spec.hint };
  if (type === 'flag' || type === 'choice')
    return (
      <SelectField
        {...field}
        options={type === 'flag' ? flags : withChosen(options, items)}
        empty={unset ? `Padrão: ${unset}` : 'Não informado'}
      />
    );
  const text = {
    ...field,
    required: required ?? false,
    hint: [spec.hint, unset && `Em branco: ${unset}.`].filter(Boolean).join(' ') || undefined,
  };
  if (type === 'amount') return <MoneyField {...text} />;
  if (type === 'cpf' && !required) return <OtherPerson {...text} />;
  return (
    <TextField
      {...text}
      type={type === 'day' ? 'date' : 'text'}
      inputMode={type === 'text' || type === 'words' ? 'text' : 'numeric'}
    />
  );
};

/** A CPF field whose hint shows the person's name, if that person has a record. */
const OtherPerson = (field: FieldProps & { value: string; onChange: (value: string) => void }) => {
  const q = plainDocument(field.value);
  const { data } = useApiQuery('POST /v1/mandates/search', { body: { q }, when: /^\d{11}$/.test(q) });
  const own = data?.people.find(({ record }) => record !== null);
  return <TextField {...field} inputMode="numeric" hint={own?.name ?? field.hint} />;
};

const Choices = ({ spec, pointer, items, options, onChange }: ListProps) => (
  <Checkbox.Group
    id={fieldId(pointer)}
    label={spec.label}
    description={[spec.hint, `Sem marcar nada: ${spec.unset}.`].filter(Boolean).join(' ')}
    value={[...items]}
    onChange={onChange}
  >
    <div className="value-choices">
      {withChosen(options, items).map(({ value, name }) => (
        <Checkbox key={value} value={value} label={name} />
      ))}
    </div>
  </Checkbox.Group>
);

const Assistants = ({ spec, pointer, items, onChange }: ListProps) => (
  <fieldset className="value-list" id={fieldId(pointer)} tabIndex={-1}>
    <legend className="mantine-InputWrapper-label">{spec.label}</legend>
    {items.map((cpf, index) => (
      // biome-ignore lint/suspicious/noArrayIndexKey: the text changes while it is typed
      <div key={index} className="value-row">
        <OtherPerson
          label={`CPF do assistente ${index + 1}`}
          pointer={`${pointer}/${index}`}
          value={cpf}
          onChange={(text) => onChange(items.with(index, text))}
        />
        <RemoveButton what={`assistente ${index + 1}`} onClick={() => onChange(items.toSpliced(index, 1))} />
      </div>
    ))}
    <AddButton onClick={() => onChange([...items, ''])}>Adicionar assistente</AddButton>
  </fieldset>
);

const PersonDocuments = ({ spec, pointer, items, owner, onChange }: ListProps) => {
  const { call } = useDesk();
  const isValidCpf = useApiQuery('POST /v1/mandates/people/lookup', {
    body: { cpf: owner.cpf },
    when: owner.cpf.length === 11,
  }).isSuccess;
  const [uploaded, setUploaded] = useState<readonly MandateDocument[]>([]);
  const upload = useUpload('Anexar documento', async (file) => {
    const stored = await call('POST /v1/mandates/people/documents', {
      headers: { 'person-cpf': owner.cpf },
      query: { name: file.name },
      body: file,
    });
    setUploaded([...uploaded, stored]);
    onChange([...new Set([...items, `sha256:${stored.sha256}`])]);
  });
  const nameOf = (reference: string, index: number): string =>
    [...owner.documents, ...uploaded].find(({ sha256 }) => reference.endsWith(sha256))?.name ??
    `Documento ${index + 1}`;
  return (
    <fieldset className="value-list" id={fieldId(pointer)} tabIndex={-1}>
      <legend className="mantine-InputWrapper-label">{spec.label}</legend>
      {[...new Set(items)].map((reference, index) => (
        <div key={reference} className="actions">
          <a href={personDocumentAddress(reference)} download>
            {nameOf(reference, index)}
          </a>
          <RemoveButton
            what={nameOf(reference, index)}
            onClick={() => onChange(items.filter((one) => one !== reference))}
          />
        </div>
      ))}
      {isValidCpf ? upload.button : <p className="faint">Informe um CPF válido para anexar documentos.</p>}
      {upload.problem}
    </fieldset>
  );
};
