import { Fragment } from 'react';
import type { MergedSigningRow } from '../../../../src/client/openapi.ts';
import {
  amountWords,
  conditionWords,
  type Names,
  outcomeWords,
  rowActWords,
} from '../../../../src/shared/wording/mandates.ts';
import { count } from '../../format.ts';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { upperFirst } from '../../words/words.ts';
import classes from './companies.module.css';
import { combinationLines } from './words/combinations.ts';

/** Lists signer combinations, any one of which is sufficient. */
export const Combinations = ({
  sets,
  total = sets.length,
  maxLines = 8,
}: {
  sets: readonly string[][];
  total?: number;
  maxLines?: number;
}) => {
  const lines = combinationLines(sets).slice(0, maxLines);
  const omitted = lines.reduce((left, { covers }) => left - covers, total);

  return (
    <ul className="combinations">
      {lines.map(({ text }, index) => (
        <li key={text}>
          {index > 0 ? (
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

const Signers = ({ outcome, combinations, total, subjectTo }: MergedSigningRow) =>
  outcome === 'quorum' || outcome === 'needs_approval' || subjectTo.length > 0 ? (
    <>
      {total > 0 && <Combinations sets={combinations} total={total} />}
      {subjectTo.map(({ conditions, combinations: sets }, index) => (
        <Fragment key={conditionWords(conditions)}>
          <StateWord tone="warn">
            {total > 0 || index > 0 ? 'Ou, só' : 'Só'} com {conditionWords(conditions)}:
          </StateWord>
          <Combinations sets={sets} />
        </Fragment>
      ))}
    </>
  ) : (
    <StateWord tone={outcome === 'needs_review' ? 'warn' : 'bad'}>{outcomeWords[outcome]}</StateWord>
  );

/** The table of signer combinations by act and amount, with the general rule first. */
export const SigningTable = ({ signing, names }: { signing: readonly MergedSigningRow[]; names: Names }) => (
  <>
    <Table
      label="Quem assina"
      items={signing.toSorted((one, other) => Number(one.powers !== null) - Number(other.powers !== null))}
      keyOf={({ powers, channels, products, amount }) => JSON.stringify([powers, channels, products, amount])}
      className={`mandate ${classes.signing} stacked`}
      empty="Ninguém assina por esta empresa."
      columns={[
        { name: 'Ato', of: (row) => rowActWords(row, signing, names, 'Regra geral') },
        { name: 'Valor', of: (row) => `${amountWords(row)}${row.orWithoutAmount ? ', ou sem valor' : ''}` },
        { name: 'Quem assina', of: (row) => <Signers {...row} /> },
      ]}
    />
    {signing.some(({ amount, orWithoutAmount }) => amount === null || orWithoutAmount) && (
      <small>
        “Sem valor” é um ato como abrir conta. Um empréstimo de valor em aberto fica acima de todo limite.
      </small>
    )}
  </>
);
