import type { Db } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { Versioned } from '../model/holdings.ts';
import { chainOf, termOf } from '../model/instruments.ts';
import { issuedOn } from '../model/papers/attorneys.ts';
import type { Company, Representative } from '../model/schema.ts';
import { readRecordAsOf } from './history.ts';
import { companyAsKnown } from './known-at.ts';
import { readVersionAt } from './records.ts';

const startUnknown = 'O cadastro é posterior a esta data e não diz desde quando a pessoa exerce o cargo.';

/**
 * Estimates a company's record for a day before its first stored version, from that version's entries that
 * have no start date. Rules and refused approvals are assumed to have been in force; granted approvals are
 * not. A representative is marked uncertain unless their instrument was already issued. Omitting such a
 * representative would lower the number of signers that `all` and `majority` require.
 */
export const undatedPart = (first: Company, day: string, assumesAll: boolean): Company => {
  const { instruments: _, people = [], rules = [], approvals = [], ...company } = first;
  const isUndated = (entry: Pick<Representative, 'from' | 'instrument'>): boolean =>
    termOf(first, entry).from === undefined;
  const wasIssued = ({ instrument }: Representative): boolean =>
    (chainOf(first, instrument)[0]?.issued ?? '9') <= day;
  return {
    ...company,
    people: people
      .filter((entry) => isUndated(entry) && (assumesAll || (issuedOn(first, entry) ?? day) <= day))
      .map((entry) =>
        assumesAll || wasIssued(entry)
          ? entry
          : { ...entry, reservations: [...(entry.reservations ?? []), startUnknown] },
      ),
    rules: rules.filter(isUndated),
    approvals: approvals.filter((approval) => isUndated(approval) && approval.holds === false),
  };
};

/**
 * Returns a company's record as it applied at an instant, taking later corrections into account ("Past days"
 * in `docs/desk/statements.md`). Unlike `readRecord`, it also answers for an instant before the oldest stored
 * version, and then sets `isBeforeRecord`. Null if the company is not stored.
 * @param undated how a representative without a start date counts before the oldest version
 */
export const readCompanyAsKnown = async (
  db: Db,
  cnpj: string,
  at: Date,
  { undated = 'uncertain' }: { undated?: 'uncertain' | 'assumed' } = {},
): Promise<(Versioned & { isBeforeRecord: boolean }) | null> => {
  if (await readVersionAt(db, cnpj, at)) {
    const known = await readRecordAsOf(db, { kind: 'companies', key: cnpj, at });
    return known && { ...known, isBeforeRecord: false };
  }
  const { rows } = await db.query<Versioned>(
    `SELECT versao AS version, conteudo::json AS content FROM versoes_mandato
     WHERE tipo = 'companies' AND chave = $1 ORDER BY versao`,
    [cnpj],
  );
  const [first] = rows;
  if (!first) return null;
  const versions = rows.map(({ content }) => content);
  const content = companyAsKnown(
    undatedPart(first.content, dayInBrazil(at), undated === 'assumed'),
    versions,
  );
  return { version: first.version, content, isBeforeRecord: true };
};
