import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { namesIn } from '../../quorum/quorum.ts';
import type { Channel } from '../channel.ts';
import type { Call, CompanyPowers, PartnerResult, Representative } from '../contract.ts';
import { companyName } from '../registry.ts';
import {
  documentOf,
  groupSchema,
  isNamedOnce,
  named,
  namedOnce,
  readGroup,
  readReservation,
  readRule,
  validityOf,
} from './terms.ts';

const sources = { grupos: 'groups', regras: 'rules' } as const;
const anyObject = z.record(z.string(), z.unknown());

/** Reads a missing name, or a placeholder such as `-`, as empty. */
export const representativeName = z
  .string()
  .nullish()
  .transform((name) => (name && /[\p{L}\p{N}]/u.test(name) ? name : ''));

const powersSchema = z.object({
  cnpj: z.string(),
  poder: z.string(),
  nome: companyName,
  representantes: z.array(
    z
      .object({ ...named, nome: representativeName, ressalvas: z.array(anyObject) })
      .refine(isNamedOnce, namedOnce),
  ),
  grupos: z.array(groupSchema),
  regras: z.array(anyObject),
  /**
   * Facts that signing rules depend on. `consta`: whether the fact holds according to a document on file;
   * null if no document says.
   */
  fatos: z
    .array(
      z.object({
        id: z.string().min(1),
        texto: z.string().nullish(),
        consta: z.boolean().nullish(),
        valido_ate: z.iso.date().nullish(),
      }),
    )
    .default([]),
  /** The upstream data (groups or rules) that the powers service itself could not fetch. */
  fontes_indisponiveis: z.array(z.enum(['grupos', 'regras'])).default([]),
});

const idsOf = (list: readonly { id: string }[]): string[] => list.map(({ id }) => id);

const assertDistinct = (what: string, ids: readonly string[]): void => {
  if (new Set(ids).size !== ids.length) throw new Error(`duplicate entry in ${what}`);
};

/** Throws if a response is internally inconsistent, since there is no way to tell which part is wrong. */
export const assertConsistent = ({ representatives, groups, rules }: CompanyPowers): void => {
  const documents = representatives.map(({ document }) => document);
  assertDistinct('grupos', idsOf(groups));
  assertDistinct('regras', idsOf(rules));
  for (const { alternatives = [] } of rules) {
    assertDistinct('combinacoes of a rule', idsOf(alternatives));
    if (alternatives.some(({ notTogether = [] }) => notTogether.some(([one, other]) => one === other))) {
      throw new Error('expected two people in nao_juntos, found one person twice');
    }
  }
  const registered = new Set(documents);
  const mentioned = namesIn([groups, rules], ['person', 'mandatory', 'notTogether', 'for']);
  if (mentioned.some((document) => !registered.has(document))) {
    throw new Error('a group or rule refers to a person who is not a representative');
  }
};

/** Merges the entries of a person who is listed once for each group. Every reservation of any entry binds them. */
const mergedByDocument = (representatives: readonly Representative[]): Representative[] => {
  const merged = new Map<string, Representative>();

  for (const entry of representatives) {
    const known = merged.get(entry.document) ?? { ...entry, reservations: [] };
    const added = entry.reservations.filter(
      (reservation) => !known.reservations.some((other) => isDeepStrictEqual(other, reservation)),
    );
    const reservations = [...known.reservations, ...added];
    merged.set(entry.document, { ...known, name: known.name || entry.name, reservations });
  }
  return [...merged.values()];
};

/**
 * Lists each person once, and adds an empty group for each one that a rule names and the response omits, as a service
 * does once the last member has left. An empty group meets no requirement, not even "all", so it grants nothing.
 */
export const normalised = (powers: CompanyPowers): CompanyPowers => {
  const { representatives, groups, rules, unavailable } = powers;
  // An adapter's groups are not validated yet.
  const listed = new Set(namesIn(groups, ['id']));
  const omitted = [...new Set(namesIn(rules, ['group']))].filter((id) => !listed.has(id));
  const isKnownEmpty = omitted.length > 0 && !unavailable.includes('groups');

  return {
    ...powers,
    representatives: mergedByDocument(representatives),
    groups: [...groups, ...omitted.map((id) => ({ id, members: [] }))],
    ...(isKnownEmpty && { omittedGroups: omitted }),
  };
};

/**
 * Converts a powers service response to the quorum contract's form, with people identified by CPF.
 * @throws if the response violates the contract, is inconsistent, or is for another company or power
 */
export const readPowers = (json: unknown, asked: { company: string; power: string }): CompanyPowers => {
  const given = powersSchema.parse(json);
  if (given.cnpj !== asked.company || given.poder !== asked.power) {
    throw new Error('the response is for a different company or power than the one requested');
  }
  const unavailable = given.fontes_indisponiveis.map((name) => sources[name]);
  const groupNames = given.grupos.flatMap(({ id, nome }) => (nome ? [[id, nome]] : []));
  const powers = normalised({
    ...asked,
    name: given.nome,
    representatives: given.representantes.map((representative) => ({
      document: documentOf(representative),
      name: representative.nome,
      reservations: representative.ressalvas.map(readReservation),
      ...(representative.cnpj !== undefined && { company: true as const }),
    })),
    groups: given.grupos.map(readGroup),
    ...(groupNames.length > 0 && { groupNames: Object.fromEntries(groupNames) }),
    rules: given.regras.map((rule) => readRule(rule, asked.power)),
    unavailable: [...new Set(unavailable)],
    ...(given.fatos.length > 0 && {
      facts: given.fatos.map(({ id, texto, consta, valido_ate }) => ({
        id,
        holds: consta ?? null,
        ...(texto && { text: texto }),
        ...(valido_ate && { to: validityOf(null, valido_ate).to }),
      })),
    }),
  });
  assertConsistent(powers);
  return powers;
};

/**
 * Fetches a company's representatives, groups and rules for one power. Never cached: a power that was revoked this
 * morning must not sign this afternoon. A company unknown to the service has none.
 */
export const fetchPowers = (
  channel: Channel,
  asked: { company: string; power: string },
  call: Call,
): Promise<PartnerResult<CompanyPowers>> =>
  channel.ask(
    'company',
    {
      method: 'POST',
      path: '/poderes/v1/consultas',
      body: { cnpj: asked.company, poder: asked.power },
      notFound: 'EMPRESA_NAO_ENCONTRADA',
    },
    call,
    ({ found, json }) =>
      found
        ? readPowers(json, asked)
        : {
            ...asked,
            name: null,
            representatives: [],
            groups: [],
            rules: [],
            unavailable: [],
            isUnknown: true,
          },
  );
