import type { Db } from '../../platform/postgres/pool.ts';
import { withPastDoubts } from '../model/doubts/past-readings.ts';
import type { Versioned } from '../model/holdings.ts';
import { type Dated, statedStartOf, termOf } from '../model/instruments.ts';
import type { Company } from '../model/schema.ts';
import { withCorrections } from './corrections.ts';
import { erasedTerms, type Hindsight, readAsKnown, readVersionsSince } from './history.ts';
import { companyAsKnown } from './known-at.ts';

const startUnknown = 'O cadastro é posterior a esta data e não diz desde quando a pessoa exerce o cargo.';

/**
 * Estimates a company's record for a day before its first stored version, from that version's entries without `from`.
 * Those whose instrument has `issued` start then. Of the others, rules and refused approvals are assumed to have been
 * in force, granted approvals are not, and a representative is uncertain: omitting one would lower the number of
 * signers that `all` and `majority` require.
 */
export const undatedPart = (first: Company, assumesAll: boolean): Company => {
  const { instruments = [], people = [], rules = [], approvals = [], ...company } = first;
  const lacksFrom = (entry: Dated): boolean => statedStartOf(first, entry) === undefined;
  const isIssued = ({ instrument }: Dated): boolean => termOf(first, { instrument }).from !== undefined;

  return {
    ...company,
    instruments: instruments.filter(
      ({ id }) => lacksFrom({ instrument: id }) && isIssued({ instrument: id }),
    ),
    people: people
      .filter(lacksFrom)
      .map((entry) =>
        assumesAll || isIssued(entry)
          ? entry
          : { ...entry, reservations: [...(entry.reservations ?? []), startUnknown] },
      ),
    rules: rules.filter(lacksFrom),
    approvals: approvals.filter((entry) => lacksFrom(entry) && (isIssued(entry) || entry.holds === false)),
  };
};

/**
 * Returns a company's record as it applied at an instant, taking later versions into account ("Past days"
 * in `docs/desk/statements.md`). Unlike `readRecord`, it also answers for an instant before the oldest stored
 * version, and then sets `isBeforeRecord`. Null if the company is not stored.
 * @param undated how a representative without a start date counts before the oldest version
 */
export const readCompanyAsKnown = async (
  db: Db,
  cnpj: string,
  at: Date,
  { undated = 'uncertain', ...hindsight }: Hindsight & { undated?: 'uncertain' | 'assumed' } = {},
): Promise<(Versioned & { isBeforeRecord: boolean }) | null> => {
  const rows = await readVersionsSince(db, { kind: 'companies', key: cnpj, at }, hindsight);
  if (!rows[0]) return null;

  const { version, isLater: isBeforeRecord } = rows[0];
  if (!isBeforeRecord) return { version, content: await readAsKnown(db, rows, at), isBeforeRecord };

  const versions = withCorrections(rows);
  const content = companyAsKnown(
    undatedPart(versions[0] as Company, undated === 'assumed'),
    versions,
    erasedTerms(rows),
  );
  return { version, content: withPastDoubts(content, versions), isBeforeRecord };
};
