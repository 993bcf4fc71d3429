import { z } from 'zod';
import { isLocalDate, startOfDay } from '../shared/local-days.ts';
import { emailOrNull, phoneOrNull } from './addresses.ts';
import type { Channel } from './channel.ts';
import type { Call, CivilRecord, PartnerResult, PersonContact } from './contract.ts';

const text = z
  .string()
  .nullish()
  .transform((given) => (given === undefined || given === '' ? null : given));

const contact = z.object({
  cpf: z.string(),
  nome: z.string(),
  email: emailOrNull.default(null),
  telefone: phoneOrNull.default(null),
  falecida: z.boolean().nullish(),
});

const contactOf = ({ cpf, nome, email, telefone, falecida }: z.output<typeof contact>): PersonContact => ({
  document: cpf,
  name: nome,
  email,
  phone: telefone,
  alive: falecida == null ? null : !falecida,
});

const peopleSchema = z
  .object({ pessoas: z.array(contact.extend({ capacidade: z.unknown().optional() })) })
  .transform(({ pessoas }): PersonContact[] =>
    pessoas.map((person) => ({
      ...contactOf(person),
      ...((person.capacidade ?? 'plena') !== 'plena' && { capableFrom: null }),
    })),
  );

/** Fetches contacts. It uses POST although it only reads, to keep document numbers out of URLs and access logs. */
export const fetchPeople = (
  channel: Channel,
  documents: readonly string[],
  call: Call,
): Promise<PartnerResult<PersonContact[]>> =>
  channel.ask(
    'contacts',
    { method: 'POST', path: '/pessoas/v1/consultas', body: { documentos: documents } },
    call,
    ({ json }) => {
      const asked = new Set(documents);
      // Drop people who were not requested, so that nobody outside the order is notified.
      return peopleSchema.parse(json).filter(({ document }) => asked.has(document));
    },
  );

/** An enum schema that accepts unrecognised values too, which send the order to review. */
const known = <const Names extends readonly [string, ...string[]]>(names: Names) =>
  z
    .union([
      z.enum(names).nullish(),
      z.literal('').transform(() => null),
      z.unknown().transform(() => 'unrecognised' as const),
    ])
    .optional();

const civil = contact.extend({
  data_nascimento: z.string().refine(isLocalDate, 'expected a date such as "1990-12-31"').nullish(),
  emancipada: z.boolean().default(false),
  capacidade: known(['plena', 'assistida', 'representada']),
  assistentes: z.array(z.string()).nullish(),
  estado_civil: known(['solteira', 'casada', 'separada', 'divorciada', 'viuva']),
  regime_bens: known([
    'comunhao_parcial',
    'comunhao_universal',
    'participacao_final_aquestos',
    'separacao_obrigatoria',
    'separacao_convencional',
  ]),
  conjuge: text,
});

const civilSchema = z.object({ pessoas: z.array(civil) });

const capacities = {
  plena: 'full',
  assistida: 'assisted',
  representada: 'represented',
  unrecognised: null,
} as const;

/**
 * Returns the date on which a person reaches an age. A 29 February birthday falls on 1 March in non-leap
 * years (Lei 810/1949, art. 3).
 */
const birthday = (born: string, age: number): string => {
  const date = `${Number(born.slice(0, 4)) + age}${born.slice(4)}`;
  return isLocalDate(date) ? date : `${date.slice(0, 4)}-03-01`;
};

/** Returns the instants in São Paulo at which a person born on a day, such as `1990-12-31`, turns 16 and 18. */
export const birthdaysOf = (born: string): NonNullable<CivilRecord['birthdays']> => ({
  sixteenth: startOfDay(birthday(born, 16)),
  eighteenth: startOfDay(birthday(born, 18)),
});

const civilRecordOf = (given: z.output<typeof civil>): CivilRecord => {
  const { cpf, data_nascimento: born, estado_civil: status, regime_bens: regime } = given;
  // If a civil record lists the person as their own spouse or assistant (who co-signs for someone of limited
  // legal capacity), treat the spouse or the assistants as unknown.
  const assistants = given.assistentes?.includes(cpf) ? null : given.assistentes;
  const spouse = given.conjuge === cpf ? null : given.conjuge;

  const hasStatus = status && status !== 'unrecognised';
  const unclear: CivilRecord['unclear'] = [];
  if (given.capacidade === 'unrecognised') unclear.push('capacity');
  if (!hasStatus && (status || regime || given.conjuge)) unclear.push('marriage');

  return {
    ...contactOf(given),
    birthdays: born ? birthdaysOf(born) : null,
    emancipated: given.emancipada,
    capacity: given.capacidade ? capacities[given.capacidade] : null,
    assistants: assistants ?? null,
    marriage: hasStatus
      ? status === 'casada'
        ? { married: true, separate: regime === 'separacao_convencional', spouse }
        : { married: false }
      : null,
    ...(unclear.length > 0 && { unclear }),
  };
};

/**
 * Fetches the civil records (birth date, legal capacity, marital status) of people who sign on their own
 * behalf, and of those who may have to co-sign (`vinculos`): spouses, and the assistants of people with
 * limited capacity.
 */
export const fetchCivilRecords = (
  channel: Channel,
  documents: readonly string[],
  call: Call,
): Promise<PartnerResult<CivilRecord[]>> =>
  channel.ask(
    'civil-records',
    { method: 'POST', path: '/pessoas/v1/consultas', body: { documentos: documents, vinculos: true } },
    call,
    ({ json }) => {
      const records = civilSchema.parse(json).pessoas.map(civilRecordOf);
      if (new Set(records.map(({ document }) => document)).size !== records.length)
        throw new Error('one person is listed twice');
      return records;
    },
  );
