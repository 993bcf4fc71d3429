import type { Pool } from 'pg';
import type { CompanyPowers, PersonContact } from '../../partners/partners.ts';
import { awaitsReconciliation } from '../../platform/journal/state.ts';
import { headOfficeOf } from '../../shared/cpf-cnpj.ts';
import { readWithConfirmation } from '../restore/unconfirmed.ts';
import { readCompanyAsKnown } from '../store/as-known.ts';
import { readContacts } from './people.ts';
import { catalogInForce, storedPowers } from './stored-partners.ts';

export type KnownPowers = {
  powers: CompanyPowers;
  /**
   * The representatives' contact records, with their death and incapacity as recorded at the requested
   * instant.
   */
  contacts: PersonContact[];
  /**
   * True if the instant precedes a record's first version, in which case its undated entries are assumed to
   * have been in force.
   */
  isBeforeRecord: boolean;
  /** A restore may have undone a change to one of the records that were read. */
  isUnconfirmed: boolean;
};

type Question = { company: string; power: string; at: Date };

/**
 * Returns who could sign for a stored company at an instant, taking later corrections into account. Null if
 * the company is not stored.
 */
export const readPowersAsKnown = async (db: Pool, question: Question): Promise<KnownPowers | null> => {
  const wasUnreconciled = await awaitsReconciliation(db);
  const { value, isUnconfirmed } = await readWithConfirmation(db, () => readPowersAndKeys(db, question));
  const isUnreconciled = wasUnreconciled || (await awaitsReconciliation(db));

  return value && { ...value, isUnconfirmed: isUnreconciled || isUnconfirmed };
};

const readPowersAndKeys = async (
  db: Pool,
  { company, power, at }: Question,
): Promise<{ value: Omit<KnownPowers, 'isUnconfirmed'> | null; keys: string[] }> => {
  const keys = new Set([company, headOfficeOf(company)]);
  let isBeforeRecord = false;
  const read = async (cnpj: string) => {
    const found = await readCompanyAsKnown(db, cnpj, at, { undated: 'assumed' });
    keys.add(cnpj);
    isBeforeRecord ||= found?.isBeforeRecord ?? false;
    return found;
  };
  const answer = await storedPowers({ db, clock: () => at, asOf: at }, { company, power }, read);
  if (!answer) return { value: null, keys: [] };

  const documents = answer.value.representatives.flatMap((one) => (one.company ? [] : [one.document]));
  const contacts = await readContacts(db, { documents, companies: [company] }, { asOf: at });
  return { value: { powers: answer.value, contacts, isBeforeRecord }, keys: [...keys, ...documents] };
};

/**
 * Lists the valid power keys. Callers must check against them: a mistyped key would match a wildcard rule but
 * miss a prohibition.
 */
export const listPowerKeys = async (db: Pool): Promise<string[]> =>
  (await catalogInForce(db)).powers.map(({ key }) => key);
