import type { MergedSigningRow } from '../../../../src/client/openapi.ts';
import {
  amountWords,
  type Names,
  outcomeWords,
  rowActWords,
} from '../../../../src/shared/wording/mandates.ts';
import { count } from '../../format.ts';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { upperFirst } from '../../words/words.ts';
import { combinationLines } from './words/combinations.ts';

const shown = 8;

/** Lists signer combinations, any one of which is sufficient. */
export const Combinations = ({
  sets,
  total = sets.length,
  continues = false,
}: {
  sets: readonly string[][];
  total?: number;
  /** True if this list continues another, so its first item also starts with "ou". */
  continues?: boolean;
}) => {
  const lines = combinationLines(sets).slice(0, shown);
  const omitted = lines.reduce((left, { covers }) => left - covers, total);

  return (
    <ul>
      {lines.map(({ text }, index) => (
        <li key={text}>
          {continues || index > 0 ? (
            <>
              <span className="faint">ou </span>
              {text}
            </>
          ) : (
            upperFirst(text)
          )}
        </li>
      ))}
      {omitted > 0 && <li className="faint">e mais {count(omitted)} combinações</li>}
    </ul>
  );
};

const Signers = ({ outcome, combinations, total, conditional, needs }: MergedSigningRow) =>
  outcome === 'quorum' || outcome === 'needs_approval' ? (
    <>
      {total > 0 && <Combinations sets={combinations} total={total} />}
      {conditional.length > 0 && (
        <>
          <Combinations sets={conditional} continues={total > 0} />
          <StateWord tone="warn">Só com {needs.join(' e ')}</StateWord>
        </>
      )}
    </>
  ) : (
    <StateWord tone={outcome === 'needs_review' ? 'warn' : 'bad'}>{outcomeWords[outcome]}</StateWord>
  );

/** The table of signer combinations by act and amount. */
export const SigningTable = ({ signing, names }: { signing: readonly MergedSigningRow[]; names: Names }) => (
  <Table
    label="Quem assina"
    items={signing}
    keyOf={({ powers, channels, products, amount }) => JSON.stringify([powers, channels, products, amount])}
    className="mandate signing stacked"
    empty="Ninguém assina por esta empresa."
    columns={[
      { name: 'Ato', of: (row) => rowActWords(row, signing, names) },
      { name: 'Valor', of: (row) => `${amountWords(row)}${row.orWithoutAmount ? ', ou sem valor' : ''}` },
      { name: 'Quem assina', of: (row) => <Signers {...row} /> },
    ]}
  />
);
