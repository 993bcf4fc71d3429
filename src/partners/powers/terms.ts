import { z } from 'zod';
import type { Alternative, Group, Membership, Reservation, Rule } from '../../quorum/contract.ts';
import { endOfDay, isLocalDate, startOfDay } from '../../shared/local-days.ts';
import { decimalCents } from '../money.ts';

/**
 * Converts the powers service's format to the quorum contract's. The service uses inclusive local dates and
 * amounts ("válida até 2026-12-31", "até 200000.00"); the contract uses half-open ranges of instants and
 * cents.
 *
 * Signing rules and restrictions on a representative (reservations) are parsed strictly. An unknown field
 * might limit who can sign, so the rule or restriction is marked for review (coverage `unknown`, kind
 * `other`) instead of being read without that field.
 */

const openDate = z.string().refine(isLocalDate, 'expected a date such as "2026-12-31"').nullish();
const keys = z.array(z.string().min(1)).default([]);

/** Sentinel dates that legacy systems use for "no start" and "no end". */
const sinceEver = '0001-01-01';
const forEver = '9999-12-31';

type Open<T> = T | null | undefined;

/** Whether an inclusive range is in order. A range with an open end always is. */
const isOrdered = <T extends string | number>(first: Open<T>, last: Open<T>): boolean =>
  first == null || last == null || first <= last;

/** Converts inclusive local dates to `[start of the first day, start of the day after the last)`. */
export const validityOf = (
  first: Open<string>,
  last: Open<string>,
): { from: string | null; to: string | null } => ({
  from: first && first !== sinceEver ? startOfDay(first) : null,
  to: last && last !== forEver ? endOfDay(last) : null,
});

/** Converts an inclusive range of cents to the half-open `[minCents, maxCents)`. */
export const bandOf = (
  first: Open<number>,
  last: Open<number>,
): { minCents: number | null; maxCents: number | null } => ({
  minCents: first ?? null,
  maxCents: last == null ? null : last + 1,
});

const scope = { poderes: keys, canais: keys, produtos: keys };
const note = { texto: z.string().optional() };

const scopeOf = (given: { poderes: string[]; canais: string[]; produtos: string[] }) => ({
  ...(given.poderes.length > 0 && { powers: given.poderes }),
  ...(given.canais.length > 0 && { channels: given.canais }),
  ...(given.produtos.length > 0 && { products: given.produtos }),
});

const periods = {
  dia: 'day',
  semana: 'week',
  mes: 'month',
  trimestre: 'quarter',
  semestre: 'half_year',
  ano: 'year',
} as const;

const reservationSchema = z.discriminatedUnion('tipo', [
  z
    .strictObject({ tipo: z.literal('limite_valor'), valor_maximo: decimalCents, ...scope, ...note })
    // The limit is inclusive in both the powers service and the quorum contract: "até 100000.00" allows that
    // amount, and `maxCents` blocks only higher ones.
    .transform(
      (given): Reservation => ({ kind: 'value_limit', maxCents: given.valor_maximo, ...scopeOf(given) }),
    ),
  z
    .strictObject({
      tipo: z.literal('limite_periodo'),
      valor_maximo: decimalCents,
      periodo: z.enum(['dia', 'semana', 'mes', 'trimestre', 'semestre', 'ano']),
      ...scope,
      ...note,
    })
    .transform(
      (given): Reservation => ({
        kind: 'period_limit',
        maxCents: given.valor_maximo,
        usedCents: null,
        period: periods[given.periodo],
        ...scopeOf(given),
      }),
    ),
  z
    .strictObject({
      tipo: z.literal('validade'),
      valida_de: openDate,
      valida_ate: openDate,
      ...scope,
      ...note,
    })
    .refine(({ valida_de, valida_ate }) => isOrdered(valida_de, valida_ate))
    .transform(
      (given): Reservation => ({
        kind: 'validity',
        ...validityOf(given.valida_de, given.valida_ate),
        ...scopeOf(given),
      }),
    ),
  z
    .strictObject({ tipo: z.literal('suspensao'), ...scope, ...note })
    .transform((given): Reservation => ({ kind: 'suspended', ...scopeOf(given) })),
  z
    .strictObject({ tipo: z.literal('outra'), texto: z.string(), ...scope })
    .transform((given): Reservation => ({ kind: 'other', text: given.texto, ...scopeOf(given) })),
]);

/**
 * Parses a restriction on a representative (ressalva). If it cannot be parsed with certainty, it gets the
 * kind `other` and applies to every act.
 */
export const readReservation = (given: Record<string, unknown>): Reservation => {
  const parsed = reservationSchema.safeParse(given);
  const text = typeof given.texto === 'string' ? given.texto : undefined;
  if (parsed.success) return { ...parsed.data, ...(text && { text }) };
  return { kind: 'other', text: text ?? `ressalva não reconhecida (${String(given.tipo)})` };
};

/** A representative is named by `cpf` or, if it is a company, by `cnpj`. */
export const named = { cpf: z.string().optional(), cnpj: z.string().optional() };
type Named = { cpf?: string | undefined; cnpj?: string | undefined };
export const isNamedOnce = ({ cpf, cnpj }: Named): boolean => (cpf === undefined) !== (cnpj === undefined);
export const documentOf = ({ cpf, cnpj }: Named): string => cpf ?? cnpj ?? '';
export const namedOnce = 'expected either cpf or cnpj';

export const groupSchema = z.object({
  id: z.string().min(1),
  nome: z.string().nullish(),
  membros: z.array(
    z
      .strictObject({
        ...named,
        desde: openDate,
        ate: openDate,
        /**
         * Extension beyond the term of office: directors of a corporation (S.A.) stay until their successors
         * take office (Lei 6.404, art. 150, § 4).
         */
        prorrogacao: z.enum(['em_vigor', 'a_confirmar']).nullish(),
        prorrogacao_ate: openDate,
        /** The member's voting weight: the number of company shares or quotas held. */
        peso: z.int().min(0).nullish(),
        /**
         * For a sub-delegated power: the group membership from which it was delegated, and on which it
         * depends.
         */
        origem: z
          .strictObject({ grupo: z.string(), ...named })
          .refine(isNamedOnce, namedOnce)
          .nullish(),
        /**
         * Restrictions (reservations) that apply to the representative only as a member of this signer group.
         */
        ressalvas: z.array(z.record(z.string(), z.unknown())).nullish(),
      })
      .refine(isNamedOnce, namedOnce)
      .refine(({ desde, ate }) => isOrdered(desde, ate), 'expected a term that begins before it ends'),
  ),
});

const extensions = { em_vigor: 'in_force', a_confirmar: 'unconfirmed' } as const;

type Term = Pick<Membership, 'extension'> & {
  from: string | null;
  to: string | null;
  grant: Pick<Membership, 'weight' | 'source' | 'reservations'>;
};

/**
 * Merges a member's overlapping terms of office: a mandate renewed before its end counts once, and the quorum
 * contract rejects overlaps.
 * @throws if overlapping terms differ in voting weight, delegating membership or restrictions, because
 * neither term can be preferred
 */
const joined = (person: string, terms: Term[]): Membership[] => {
  const sorted = terms.toSorted((one, other) => ((one.from ?? '') < (other.from ?? '') ? -1 : 1));
  const result: Term[] = [];
  for (const term of sorted) {
    const last = result.at(-1);
    const isSameGrant = JSON.stringify(last?.grant) === JSON.stringify(term.grant);
    if (last && !isSameGrant && (last.to === null || (term.from ?? '') < last.to))
      throw new Error('expected overlapping terms of a member to have the same peso, origem and ressalvas');
    if (last && isSameGrant && (last.to === null || (term.from ?? '') <= last.to)) {
      if (term.to === null || (last.to !== null && term.to > last.to))
        Object.assign(last, { to: term.to, extension: term.extension });
    } else result.push({ ...term });
  }
  // Only a term of office with an end date can be extended until a successor takes office.
  return result.map(({ extension, grant, ...term }) => ({
    person,
    ...term,
    ...grant,
    ...(extension && term.to !== null ? { extension } : {}),
  }));
};

/** Converts a signer group to the quorum contract's format, with members identified by CPF. */
export const readGroup = (given: z.output<typeof groupSchema>): Group => {
  const terms = new Map<string, Term[]>();
  for (const member of given.membros) {
    const { desde, ate, prorrogacao, prorrogacao_ate, peso, origem, ressalvas } = member;
    const extension = prorrogacao
      ? {
          status: extensions[prorrogacao],
          ...(prorrogacao_ate && { to: validityOf(null, prorrogacao_ate).to }),
        }
      : undefined;
    const grant = {
      ...(peso != null && { weight: peso }),
      ...(origem && { source: { group: origem.grupo, person: documentOf(origem) } }),
      ...(ressalvas && ressalvas.length > 0 && { reservations: ressalvas.map(readReservation) }),
    };
    const document = documentOf(member);
    terms.set(document, [...(terms.get(document) ?? []), { ...validityOf(desde, ate), extension, grant }]);
  }
  return { id: given.id, members: [...terms].flatMap(([person, list]) => joined(person, list)) };
};

const minimum = z.union([z.int().min(1), z.enum(['todos', 'maioria'])]);
const minimums = { todos: 'all', maioria: 'majority' } as const;
const countings = { pessoas_distintas: 'distinct', por_exigencia: 'cumulative' } as const;

const alternativeSchema = z
  .strictObject({
    id: z.string().min(1),
    exigencias: z
      .array(
        z.strictObject({ grupo: z.string(), minimo: minimum, por: z.enum(['pessoas', 'peso']).optional() }),
      )
      .default([]),
    contagem: z.enum(['pessoas_distintas', 'por_exigencia']).default('pessoas_distintas'),
    obrigatorios: z.array(z.string()).default([]),
    // By default, mandatory signers do not count towards group minimums: "the president together with another
    // director" takes two people.
    obrigatorios_contam: z.boolean().default(false),
    nao_juntos: z.array(z.tuple([z.string(), z.string()])).default([]),
    exceto_solicitante: z.boolean().default(false),
    requer: keys,
  })
  .transform(
    (given): Alternative => ({
      id: given.id,
      requires: given.exigencias.map(({ grupo, minimo, por }) => ({
        group: grupo,
        min: typeof minimo === 'number' ? minimo : minimums[minimo],
        ...(por === 'peso' && { by: 'weight' as const }),
      })),
      counting: countings[given.contagem],
      mandatory: [...new Set(given.obrigatorios)],
      mandatoryCounts: given.obrigatorios_contam,
      notTogether: given.nao_juntos,
      excludesRequester: given.exceto_solicitante,
      ...(given.requer.length > 0 && { needs: given.requer }),
    }),
  );

const ruleSchema = z
  .strictObject({
    id: z.string().min(1),
    versao: z.int().min(0),
    efeito: z.enum(['permite', 'veda']),
    leitura: z.enum(['completa', 'nao_estruturada']),
    poder: z.string().min(1),
    exceto_poderes: keys,
    /** If a representative is itself a company and this rule says who signs for that company: its CNPJ. */
    representada: z.string().nullish(),
    /** Keys of the facts that lift this rule's prohibition if they are on record. */
    salvo: keys,
    canais: keys,
    produtos: keys,
    vigente_de: openDate,
    vigente_ate: openDate,
    faixa: z
      .strictObject({ de: decimalCents.nullish(), ate: decimalCents.nullish() })
      .refine(({ de, ate }) => isOrdered(de, ate))
      .nullish(),
    combinacoes: z.array(alternativeSchema).default([]),
    ...note,
  })
  .refine(({ vigente_de, vigente_ate }) => isOrdered(vigente_de, vigente_ate))
  .refine(({ poder, exceto_poderes }) => poder === '*' || exceto_poderes.length === 0)
  .refine(({ efeito, salvo }) => efeito === 'veda' || salvo.length === 0)
  .transform((given): Rule => {
    const permits = given.efeito === 'permite';
    // The quorum contract cannot express a forbidding rule that lists signer combinations (a partial
    // prohibition), or a permitting rule that lists none, so both need a review.
    const readable = given.leitura === 'completa' && permits === given.combinacoes.length > 0;
    return {
      id: given.id,
      version: given.versao,
      effect: permits ? 'permit' : 'forbid',
      coverage: readable ? 'complete' : 'unknown',
      power: given.poder,
      ...(given.exceto_poderes.length > 0 && { exceptPowers: given.exceto_poderes }),
      ...(given.representada && { for: given.representada }),
      ...(given.salvo.length > 0 && { unless: given.salvo }),
      ...(!readable && given.texto && { text: given.texto }),
      channels: given.canais,
      products: given.produtos,
      ...validityOf(given.vigente_de, given.vigente_ate),
      ...(given.faixa && { band: bandOf(given.faixa.de, given.faixa.ate) }),
      ...(readable && permits && { alternatives: given.combinacoes }),
    };
  });

const ruleHeadSchema = z.object({ id: z.string().min(1), versao: z.int().min(0) });

/**
 * Parses a signing rule. If it cannot be parsed with certainty, it gets `coverage: 'unknown'` and applies
 * unconditionally to the requested power. If its effect (permit or forbid) is also unknown, it is treated as
 * forbidding, the safer choice.
 * @throws if the rule has no id or version
 */
export const readRule = (given: Record<string, unknown>, askedPower: string): Rule => {
  const parsed = ruleSchema.safeParse(given);
  if (parsed.success) return parsed.data;
  const { id, versao } = ruleHeadSchema.parse(given);
  const effect = given.efeito === 'permite' ? 'permit' : 'forbid';
  return {
    id,
    version: versao,
    effect,
    coverage: 'unknown',
    power: askedPower,
    ...(typeof given.representada === 'string' && { for: given.representada }),
    ...(typeof given.texto === 'string' && given.texto !== '' && { text: given.texto }),
  };
};
