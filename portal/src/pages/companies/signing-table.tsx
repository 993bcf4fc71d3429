import type { CompanyMandate, SigningRow } from '../../../../src/client/openapi.ts';
import { count } from '../../format.ts';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { actWords, amountWords, combinationWords, withoutRepeats } from './mandate-words.ts';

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

const Signers = ({ outcome, combinations, total, conditional, needs }: SigningRow) =>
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

/** The table of signer combinations by act and amount. */
export const SigningTable = ({ signing, names }: Pick<CompanyMandate, 'signing' | 'names'>) => (
  <Table
    label="Quem assina"
    items={withoutRepeats(signing)}
    keyOf={({ power, channel, product, amount }) => JSON.stringify([power, channel, product, amount])}
    className="mandate signing stacked"
    empty="Ninguém assina por esta empresa."
    columns={[
      {
        name: 'Ato',
        of: (row) =>
          actWords(row, signing.some(({ power }) => power !== null) ? 'Demais atos' : 'Todos os atos', names),
      },
      { name: 'Valor', of: amountWords },
      { name: 'Quem assina', of: (row) => <Signers {...row} /> },
    ]}
  />
);
