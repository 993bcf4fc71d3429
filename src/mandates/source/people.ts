import type { Pool } from 'pg';
import type { CivilRecord, PersonContact } from '../../partners/partners.ts';
import { batched } from '../../platform/postgres/coalesce.ts';
import { prepared, unnestBatch } from '../../platform/postgres/pool.ts';
import { headOfficeOf, isCnpj } from '../../shared/cpf-cnpj.ts';
import { isLocalDate, startOfDay } from '../../shared/local-days.ts';
import type { Person } from '../model/schema.ts';
import { type PastInstant, proposedPerson, readPersonAt } from '../store/deaths.ts';
import { readInForce } from '../store/history.ts';
import { readRecord } from '../store/records.ts';

type Asked = { documents: readonly string[]; companies: readonly string[] };

// Contact precedence: the record of the company or grantor that the person signs for, then the person's own record,
// then any other record that lists them.
const contactsSql = prepared(
  'mandates.contacts',
  `SELECT q.n, q.documento AS document, (array_agg(p.nome ORDER BY r.rank, p.chave))[1] AS name,
     (array_agg(p.email ORDER BY p.email IS NULL, r.rank, p.chave))[1] AS email,
     (array_agg(p.telefone ORDER BY p.telefone IS NULL, r.rank, p.chave))[1] AS phone,
     NOT bool_or(p.falecida) AS alive,
     max(CASE WHEN p.chave = p.documento THEN (SELECT conteudo FROM versoes_mandato v
       WHERE v.tipo = 'people' AND v.chave = p.chave ORDER BY versao DESC LIMIT 1) END) AS record
   FROM ${unnestBatch('$1::int[]', '$2::text[]', '$3::text[]')} AS q (n, documento, empresas),
     LATERAL (SELECT * FROM pessoas_mandato WHERE documento = q.documento COLLATE "C" OFFSET 0) p,
     LATERAL (SELECT CASE WHEN p.chave = p.documento THEN 1 WHEN strpos(q.empresas, p.chave) > 0 THEN 0 ELSE 2 END AS rank) r
   GROUP BY q.n, q.documento`,
);

/** Reads people's current contact details. Concurrent calls share one statement. */
const readCurrentContacts = batched<Pool, Asked, PersonContact[]>(async (db, asked) => {
  const wanted = asked.flatMap(({ documents, companies }, n) =>
    documents.map((document) => ({
      n,
      document,
      companies: [...companies, ...companies.filter(isCnpj).map(headOfficeOf)].join(' '),
    })),
  );
  const { rows } = await db.query<PersonContact & { n: number; record: string | null }>(
    contactsSql([
      wanted.map(({ n }) => n),
      wanted.map(({ document }) => document),
      wanted.map(({ companies }) => companies),
    ]),
  );
  const found = Map.groupBy(rows, ({ n }) => n);
  return asked.map((_, index) =>
    (found.get(index) ?? []).map(({ n: _n, record, ...contact }) => ({
      ...contact,
      ...(record && civilStatusOf(JSON.parse(record))),
    })),
  );
});

/** Returns the contacts of people whom only an overwritten contract lists, while it still holds. */
const readOutgoingContacts = async (
  db: Pool,
  { documents, companies }: Asked,
  at: Date,
): Promise<PersonContact[]> => {
  if (documents.length === 0) return [];

  const keys = [...new Set(companies.filter(isCnpj).flatMap((cnpj) => [cnpj, headOfficeOf(cnpj)]))];
  const records = await Promise.all(
    keys.map(async (key) => readInForce(db, await readRecord(db, 'companies', key), at)),
  );
  const people = records.flatMap((record) => record?.content.people ?? []);

  return documents.flatMap((document) => {
    const { name, email = null, phone = null } = people.find(({ cpf }) => cpf === document) ?? {};
    return name ? { document, name, email, phone, alive: null } : [];
  });
};

const contactOf = (person: Person): PersonContact => {
  const { cpf: document, name, email = null, phone = null, deceased } = person;
  return { document, name, email, phone, alive: !deceased, ...civilStatusOf(person) };
};

/**
 * Returns the contact details of those of these people who are stored. With `asOf`, whether each is alive and
 * legally capable is taken from their record at that instant.
 */
export const readContacts = async (
  db: Pool,
  asked: Asked,
  when: PastInstant = {},
): Promise<PersonContact[]> => {
  const { asOf } = when;
  const stored = await readCurrentContacts(db, asked);
  const listed = [
    ...stored.filter(({ document }) => !proposedPerson(when, document)),
    ...asked.documents.flatMap((document) => proposedPerson(when, document) ?? []).map(contactOf),
  ];

  const documents = asked.documents.filter((document) => !listed.some((one) => one.document === document));
  const contacts = [
    ...listed,
    ...(await readOutgoingContacts(db, { ...asked, documents }, asOf ?? new Date())),
  ];
  if (!asOf) return contacts;
  return Promise.all(
    contacts.map(async (current) => {
      // Only a person's own record says whether they are alive.
      if (current.alive === null) return current;
      const { capableFrom, isDeathStored, diedOn, isGrantor, ...contact } = current;
      const person = await readPersonAt(db, contact.document, { ...when, asOf });
      return { ...contact, alive: person ? !person.deceased : null, ...(person && civilStatusOf(person)) };
    }),
  );
};

export const civilStatusOf = (person: Person): Partial<PersonContact> => ({
  ...capacityOf(person),
  ...(person.deceased && { isDeathStored: true }),
  ...(person.diedOn && { diedOn: person.diedOn }),
  ...(person.instruments?.length && !person.deceased && { isGrantor: true }),
});

export const capacityOf = ({
  capacity = 'full',
  born,
  emancipated,
}: Person): Pick<PersonContact, 'capableFrom'> => {
  if (capacity !== 'full') return { capableFrom: null };
  return born ? { capableFrom: birthday(born, emancipated ? 16 : 18) } : {};
};

/** Someone born on 29 February comes of age on 1 March in other years (Lei 810/1949, art. 3). */
const birthday = (born: string, age: number): string => {
  const date = `${Math.min(9998, Number(born.slice(0, 4)) + age)}${born.slice(4)}`;
  return startOfDay(isLocalDate(date) ? date : `${date.slice(0, 4)}-03-01`);
};

/**
 * Builds a civil record. Someone who is only listed as a representative has no civil data, so their order
 * goes to review.
 */
export const civilRecordOf = (
  { capableFrom: _, ...contact }: PersonContact,
  person: Person | undefined,
): CivilRecord => ({
  ...contact,
  birthdays: person?.born
    ? { sixteenth: birthday(person.born, 16), eighteenth: birthday(person.born, 18) }
    : null,
  emancipated: person?.emancipated ?? false,
  capacity: person ? (person.capacity ?? 'full') : null,
  assistants: person?.assistants ?? null,
  marriage: marriageOf(person),
});

const marriageOf = (person: Person | undefined): CivilRecord['marriage'] => {
  if (!person?.maritalStatus) return null;
  return person.maritalStatus === 'married'
    ? { married: true, separate: person.separateProperty ?? false, spouse: person.spouse ?? null }
    : { married: false };
};

const recordsOf = async (
  db: Pool,
  documents: readonly string[],
  when: PastInstant,
): Promise<CivilRecord[]> => {
  const contacts = await readContacts(db, { documents, companies: [] }, when);
  return Promise.all(
    contacts.map(async (contact) => {
      const proposed = when.asOf ? undefined : proposedPerson(when, contact.document);
      const person = proposed ?? (await readRecord(db, 'people', contact.document, when.asOf))?.content;
      return civilRecordOf(contact, person);
    }),
  );
};

/**
 * Returns the civil records (death, legal capacity, marriage) of those of these people who are stored, and of
 * their spouses and legal assistants.
 */
export const readCivilRecords = async (
  db: Pool,
  documents: readonly string[],
  when: PastInstant = {},
): Promise<CivilRecord[]> => {
  const own = await recordsOf(db, documents, when);
  const related = own
    .flatMap(({ assistants, marriage }) => [
      ...(assistants ?? []),
      ...(marriage?.married && marriage.spouse ? [marriage.spouse] : []),
    ])
    .filter((document) => !documents.includes(document));
  return related.length === 0 ? own : [...own, ...(await recordsOf(db, [...new Set(related)], when))];
};
