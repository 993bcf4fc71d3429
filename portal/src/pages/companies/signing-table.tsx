import type { MergedSigningRow } from '../../../../src/client/openapi.ts';
import { count } from '../../format.ts';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { actWords, amountWords, combinationWords } from './words/acts.ts';
import type { Names } from './words/phrases.ts';

const shown = 8;

const outcomes = {
  needs_review: { tone: 'warn', word: 'Depende de revisão' },
  forbidden: { tone: 'bad', word: 'Ato proibido' },
  nobody: { tone: 'bad', word: 'Ninguém pode assinar' },
} as const;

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
}) => (
  <ul>
    {sets.slice(0, shown).map((people, index) => (
      <li key={people.join()}>
        {(continues || index > 0) && <span className="faint">ou </span>}
        {combinationWords(people)}
      </li>
    ))}
    {total > shown && <li className="faint">e mais {count(total - shown)} combinações</li>}
  </ul>
);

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
    <StateWord tone={outcomes[outcome].tone}>{outcomes[outcome].word}</StateWord>
  );

const and = new Intl.ListFormat('pt-BR');

const scopeWords = (row: MergedSigningRow, rows: readonly MergedSigningRow[], names: Names): string => {
  const { powers, channels, products } = row;
  const listed = (keys: string[] | null) => keys && and.format(keys.map((key) => names[key] ?? key));
  const samePowers = rows.filter((other) => String(other.powers) === String(powers));
  const sameChannels = samePowers.filter((other) => String(other.channels) === String(channels));
  const act = { power: listed(powers), channel: listed(channels), product: listed(products), amount: null };
  return [
    actWords(act, rows.some((other) => other.powers) ? 'Demais atos' : 'Todos os atos', {}),
    ...(!channels && samePowers.some((other) => other.channels) ? ['nos demais canais'] : []),
    ...(!products && sameChannels.some((other) => other.products) ? ['nos demais produtos'] : []),
  ].join(', ');
};

/** The table of signer combinations by act and amount. */
export const SigningTable = ({ signing, names }: { signing: readonly MergedSigningRow[]; names: Names }) => (
  <Table
    label="Quem assina"
    items={signing}
    keyOf={({ powers, channels, products, amount }) => JSON.stringify([powers, channels, products, amount])}
    className="mandate signing stacked"
    empty="Ninguém assina por esta empresa."
    columns={[
      { name: 'Ato', of: (row) => scopeWords(row, signing, names) },
      { name: 'Valor', of: (row) => `${amountWords(row)}${row.orWithoutAmount ? ', ou sem valor' : ''}` },
      { name: 'Quem assina', of: (row) => <Signers {...row} /> },
    ]}
  />
);
