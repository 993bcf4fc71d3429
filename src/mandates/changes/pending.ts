import { hasScope, type Principal } from '../../platform/http/auth.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { mayChange } from '../access.ts';
import { grantsIn } from '../model/individuals/attorneys.ts';
import type { Person } from '../model/schema.ts';
import type { Hindsight } from '../store/history.ts';
import { readRecords } from '../store/records.ts';
import type { Proposed } from './preview.ts';
import { rebase } from './rebase.ts';

/** A change that awaits approval, as open orders see it. */
export type PendingChange = {
  id: string;
  reason: string;
  /** The records that it changes, each as `kind key`. */
  names: string[];
  /** The proposed records: companies keyed by CNPJ, and individuals' powers of attorney keyed by the grantor's CPF. */
  companies: NonNullable<Hindsight['proposed']>;
  /** The CPFs of those whom it records as dead, or as having less legal capacity. */
  incapacitated: string[];
};

/** SQL for the names of the records that have a pending change. */
export const pendingRecordsSql = `ARRAY(SELECT DISTINCT unnest(chaves) FROM alteracoes_mandato WHERE situacao = 'pending')`;

const incapacityOf = ({ deceased, capacity = 'full' }: Partial<Person> = {}): number =>
  deceased ? Infinity : ['full', 'assisted', 'represented'].indexOf(capacity);

const incapacitatedBy = async (db: Db, records: readonly Proposed[]): Promise<string[]> => {
  const people = records.flatMap(({ kind, content }) => (kind === 'people' ? [content] : []));
  if (people.length === 0) return [];

  const stored = await readRecords(
    db,
    people.map(({ cpf }) => ({ kind: 'people', key: cpf })),
  );
  return people
    .filter(
      (person, index) => incapacityOf(person) > incapacityOf(stored[index]?.content as Person | undefined),
    )
    .map(({ cpf }) => cpf);
};

/** Returns the pending changes to any of the named records, oldest first, as they apply to the current versions. */
export const readPendingChanges = async (db: Db, names: readonly string[]): Promise<PendingChange[]> => {
  if (names.length === 0) return [];

  const { rows } = await db.query<Pick<PendingChange, 'id' | 'reason' | 'names'> & { proposed: Proposed[] }>(
    `SELECT alteracao_id AS id, motivo AS reason, chaves AS names, registros::json AS proposed
     FROM alteracoes_mandato WHERE situacao = 'pending' AND chaves && $1 ORDER BY alteracao_id`,
    [names],
  );

  const changes: PendingChange[] = [];
  for (const { proposed, ...change } of rows) {
    // An outdated proposal cannot be approved, but the revocation in it may still be true.
    const records = (await rebase(db, proposed)) ?? proposed;
    const companies = records.flatMap((record) => {
      const content = grantsIn(record);
      const person = record.kind === 'people' ? record.content : undefined;
      return content ? { ...record, content, ...(person && { person }) } : [];
    });

    changes.push({
      ...change,
      companies: new Map(companies.map((record) => [record.content.cnpj, record])),
      incapacitated: await incapacitatedBy(db, records),
    });
  }
  return changes;
};

export const mayReadChange = (principal: Principal, { names }: PendingChange): boolean =>
  hasScope(principal, 'mandates:read') && names.every((name) => mayChange(principal, name));
