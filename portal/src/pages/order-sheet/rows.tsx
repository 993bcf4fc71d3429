import { Button, FileButton } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import { type ClipboardEvent, useRef } from 'react';
import type { AreaStandards } from '../../../../src/client/openapi.ts';
import { instantInWords } from '../../format.ts';
import { AddButton, RemoveButton } from '../../parts/buttons.tsx';
import { SelectField, TextField } from '../../parts/field.tsx';
import { nextId } from '../../parts/next-id.ts';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { orderState, type State } from '../../words/order-state.ts';
import { partyName } from '../../words/words.ts';
import type { CheckedRow } from './checks.ts';
import { Reading } from './reading.tsx';
import { edited, emptyRow, isFilled, type Row } from './sheet.ts';
import type { useSource } from './source.ts';

/** The editable table of orders. Several cells pasted into any field are imported as rows. */
export const Rows = ({
  rows,
  found,
  powers,
  change,
  repeats,
  reader,
}: {
  rows: readonly Row[];
  /**
   * The validation and quorum simulation result of each non-empty row, or null if the rows cannot be
   * simulated yet.
   */
  found: readonly (CheckedRow | undefined)[] | null;
  powers: AreaStandards['powers'];
  change: (rows: readonly Row[]) => void;
  /** For each non-empty row, the id of an earlier row that it duplicates, if any. */
  repeats: readonly (number | undefined)[];
  reader: ReturnType<typeof useSource>;
}) => {
  const filled = rows.filter(isFilled);
  const resetInput = useRef<() => void>(null);
  const open = (file: File | null): void => {
    // Reset the file input afterwards. Otherwise, choosing the same file again after correcting it would do
    // nothing.
    if (file) void reader.open(file, file.name).then(() => resetInput.current?.());
  };
  const paste = (event: ClipboardEvent): void => {
    const text = event.clipboardData.getData('text/plain');
    if (!/[\t\r\n]/.test(text.trim())) return;
    event.preventDefault();
    void reader.open(new Blob([text]));
  };
  return (
    <Section
      title="Ordens"
      aside={
        <FileButton accept=".xlsx,.xls,.csv,.tsv,.txt" resetRef={resetInput} onChange={open}>
          {(props) => (
            <Button variant="default" size="xs" loading={reader.busy} {...props}>
              Abrir arquivo
            </Button>
          )}
        </FileButton>
      }
    >
      {reader.problem && <ProblemNotice problem={reader.problem} />}
      {reader.source && <Reading key={reader.source.id} source={reader.source} change={reader.change} />}
      <p className="soft">
        Copie as linhas na planilha e cole em qualquer campo. Com os títulos CNPJ (ou CPF), Valor, Contrato e
        Ato, a ordem das colunas não importa.
      </p>
      <table className="grid sheet stacked" onPaste={paste}>
        <thead>
          <tr>
            <th scope="col">CNPJ ou CPF</th>
            <th scope="col">Valor (R$)</th>
            <th scope="col">Contrato</th>
            <th scope="col">O que seria</th>
            <th scope="col">
              <span className="hidden">Retirar</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <SheetRow
              key={row.id}
              row={row}
              at={filled.indexOf(row)}
              found={found}
              repeats={repeats[filled.indexOf(row)]}
              powers={powers}
              change={(part) => change(rows.map((one) => (one.id === row.id ? edited(one, part) : one)))}
              remove={() => change(rows.length > 1 ? rows.filter(({ id }) => id !== row.id) : [emptyRow(1)])}
            />
          ))}
        </tbody>
      </table>
      <AddButton onClick={() => change([...rows, emptyRow(nextId(rows))])}>Linha</AddButton>
    </Section>
  );
};

const SheetRow = ({
  row,
  at,
  found,
  repeats,
  powers,
  change,
  remove,
}: {
  row: Row;
  /** The row's index in the request, or -1 if the row is empty and is not sent. */
  at: number;
  found: readonly (CheckedRow | undefined)[] | null;
  repeats: number | undefined;
  powers: AreaStandards['powers'];
  change: (part: Partial<Row>) => void;
  remove: () => void;
}) => {
  const cell = (name: 'document' | 'amount' | 'contractId', label: string, pointer: string) => (
    <td>
      <TextField
        label={`${label} da linha ${row.id}`}
        pointer={`/orders/${at}${pointer}`}
        value={row[name]}
        onChange={(text) => change({ [name]: text })}
      />
    </td>
  );
  return (
    <tr>
      {cell('document', 'CNPJ', '/requester/document')}
      {cell('amount', 'Valor', '/amountCents')}
      {cell('contractId', 'Contrato', '/contractId')}
      <td>
        {row.act !== '' && (
          <SelectField
            label={`Ato da linha ${row.id}`}
            pointer={`/orders/${at}/power`}
            value={powers.find(({ key, name }) => key === row.act || name === row.act)?.key ?? ''}
            onChange={(act) => change({ act })}
            options={powers.map(({ key, name }) => ({ value: key, name }))}
            empty={row.act}
          />
        )}
        {at >= 0 && found && <Outcome row={found[at]} />}
        {repeats !== undefined && <StateWord tone="warn">Igual à linha {repeats}</StateWord>}
      </td>
      <td>
        <RemoveButton what={`a linha ${row.id}`} onClick={remove} />
      </td>
    </tr>
  );
};

/**
 * JSON pointers of the order fields that have an input in the row. Their validation errors are shown at that
 * input.
 */
const inFields = ['/requester/document', '/amountCents', '/contractId', '/power'];

/**
 * Shows a row's quorum simulation: the requester, whether there is a quorum and, if not, what would produce
 * one.
 */
const Outcome = ({ row }: { row: CheckedRow | undefined }) => {
  if (!row) return <StateWord tone="run">Simulando</StateWord>;
  const { simulation, violations, same } = row;
  const { tone, word, detail } = checkedState(row);
  const others = violations.filter(({ pointer }) => !inFields.includes(pointer));
  return (
    <>
      {simulation && <strong>{partyName(simulation.requester)}</strong>}
      <StateWord tone={tone} detail={detail}>
        {word}
      </StateWord>
      {same && (
        <StateWord tone="warn">
          Já existe uma ordem igual:{' '}
          <Link to="/ordens/$orderKey" params={{ orderKey: same.orderKey }}>
            ver a de {instantInWords(same.createdAt)}
          </Link>
        </StateWord>
      )}
      {[...others.map(({ text }) => text), ...(simulation?.remedy ?? [])].map((text) => (
        <small key={text}>{text}</small>
      ))}
    </>
  );
};

/** Returns a row's status label, from the API's validation and quorum simulation of its order. */
export const checkedState = ({ simulation, violations }: CheckedRow): State => {
  if (violations.length > 0) return { tone: 'bad', word: 'Corrija a linha' };
  // A valid row that could not be simulated still becomes an order, which is decided once the partner system
  // responds again.
  if (!simulation) return { tone: 'warn', word: 'Um parceiro não responde' };
  const status = { quorum: 'completed', no_quorum: 'failed', undetermined: 'processing' } as const;
  return orderState({ ...simulation, status: status[simulation.verdict ?? 'undetermined'] });
};
