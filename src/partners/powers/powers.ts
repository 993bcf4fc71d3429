import { z } from 'zod';
import type { Group, Rule, Source } from '../../quorum/contract.ts';
import { namesIn } from '../../quorum/quorum.ts';
import type { Channel } from '../channel.ts';
import type { Call, CompanyPowers, PartnerResult } from '../contract.ts';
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
  assertDistinct('representantes', documents);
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
  const present = new Set(idsOf(groups));
  if (namesIn(rules, ['group']).some((id) => !present.has(id))) {
    throw new Error('a rule refers to a group that is not in the response');
  }
};

/**
 * If the powers service could not fetch the signer groups, returns an empty placeholder for each missing
 * group that a rule refers to. Placeholders never count towards a quorum.
 */
const standIns = (
  groups: readonly Group[],
  rules: readonly Rule[],
  unavailable: readonly Source[],
): Group[] =>
  unavailable.includes('groups')
    ? namesIn(rules, ['group'])
        .filter((id) => !groups.some((group) => group.id === id))
        .map((id) => ({ id, members: [] }))
    : [];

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
  const rules = given.regras.map((rule) => readRule(rule, asked.power));
  const groups = given.grupos.map(readGroup);
  const groupNames = given.grupos.flatMap(({ id, nome }) => (nome ? [[id, nome]] : []));
  const powers: CompanyPowers = {
    ...asked,
    name: given.nome,
    representatives: given.representantes.map((representative) => ({
      document: documentOf(representative),
      name: representative.nome,
      reservations: representative.ressalvas.map(readReservation),
      ...(representative.cnpj !== undefined && { company: true as const }),
    })),
    groups: [...groups, ...standIns(groups, rules, unavailable)],
    ...(groupNames.length > 0 && { groupNames: Object.fromEntries(groupNames) }),
    rules,
    unavailable: [...new Set(unavailable)],
    ...(given.fatos.length > 0 && {
      facts: given.fatos.map(({ id, texto, consta, valido_ate }) => ({
        id,
        holds: consta ?? null,
        ...(texto && { text: texto }),
        ...(valido_ate && { to: validityOf(null, valido_ate).to }),
      })),
    }),
  };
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
