import type { Alternative, Membership, QuorumInput, Reservation, Rule } from '../../src/quorum/contract.ts';
import { dayInBrazil } from '../../src/shared/brazil-time.ts';
import { cnpjNumber, cpfNumber } from '../services/builders/document-numbers.ts';

// Converts a quorum test case to each source of an order's signing rules: a mandates file, the order's own
// fields, or a response of the powers service. People are named by their id in the case.

/** Moves the dates of a case by whole days, so that its `at` is today. */
export const asOfToday = (input: QuorumInput): QuorumInput => {
  const shift = Date.parse(dayInBrazil(new Date())) - Date.parse(dayInBrazil(new Date(input.at)));
  return JSON.parse(JSON.stringify(input), (key, value) =>
    (key === 'from' || key === 'to') && value ? new Date(Date.parse(value) + shift).toISOString() : value,
  );
};

const documentsOf = ({ people }: QuorumInput) => {
  const documents = new Map(
    people.map(({ id, company }, n) => [id, company ? cnpjNumber(900 + n) : cpfNumber(900 + n)]),
  );
  return (id: string): string => documents.get(id) ?? id;
};

const reais = (cents: number): string => (cents / 100).toFixed(2);
const firstDay = (from?: string | null) => (from ? dayInBrazil(new Date(from)) : undefined);
const lastDay = (to?: string | null) => (to ? dayInBrazil(new Date(Date.parse(to) - 1)) : undefined);
const nonEmpty = <Item>(items?: Item[]) => (items?.length ? items : undefined);

const limitsOf = (reservations: readonly Reservation[]) => ({
  suspended: reservations.some(({ kind }) => kind === 'suspended') || undefined,
  limits: nonEmpty(
    reservations.flatMap((one) =>
      'maxCents' in one ? [{ per: 'period' in one ? one.period : 'act', upTo: reais(one.maxCents) }] : [],
    ),
  ),
});

/** The case as an entry of a mandates file. */
export const asMandate = (input: QuorumInput, cnpj: string) => {
  const documentOf = documentsOf(input);
  const entry = (role: string, member: Membership) => {
    const person = input.people.find(({ id }) => id === member.person);
    return {
      [person?.company ? 'cnpj' : 'cpf']: documentOf(member.person),
      name: member.person,
      role,
      from: firstDay(member.from),
      until: lastDay(member.to),
      afterTerm: member.extension && (member.extension.status === 'in_force' ? 'stays' : 'unconfirmed'),
      afterTermUntil: lastDay(member.extension?.to),
      weight: member.weight,
      delegatedBy: member.source && { cpf: documentOf(member.source.person), role: member.source.group },
      ...limitsOf([...(person?.reservations ?? []), ...(member.reservations ?? [])]),
    };
  };
  const signers = ({ requires = [], mandatory, mandatoryCounts, needs }: Alternative) => ({
    roles: Object.fromEntries(
      requires.map(({ group, min, by }) => [group, by === 'weight' ? { weight: min } : min]),
    ),
    mandatory: mandatory?.map(documentOf),
    mandatoryCounts,
    needs,
  });
  const rule = ({ power, exceptPowers, band, effect, unless, alternatives, ...rest }: Rule) => ({
    power,
    exceptPowers,
    for: rest.for && documentOf(rest.for),
    above: band?.minCents ? reais(band.minCents - 1) : undefined,
    upTo: band?.maxCents ? reais(band.maxCents - 1) : undefined,
    forbid: effect === 'forbid' || undefined,
    unless,
    signers: alternatives?.map(signers),
  });
  const alone = input.people.filter(
    ({ id }) => !input.groups.some(({ members }) => members.some(({ person }) => person === id)),
  );
  return {
    cnpj,
    name: 'Empresa',
    people: [
      ...input.groups.flatMap(({ id, members }) => members.map((member) => entry(id, member))),
      ...alone.map(({ id }) => entry(id, { person: id })),
    ],
    rules: input.rules.map(rule),
    approvals: input.facts?.flatMap(({ id, holds }) => (holds === null ? [] : [{ fact: id, holds }])),
  };
};

/** The case as the `representatives` and `signing` of an order. */
export const asDeclared = (input: Pick<QuorumInput, 'people' | 'groups' | 'rules' | 'facts'>) => {
  const documentOf = documentsOf(input as QuorumInput);
  const renamed = <Value>(value: Value): Value =>
    JSON.parse(JSON.stringify(value), (key, member) =>
      key === 'person' || key === 'for'
        ? documentOf(member)
        : key === 'mandatory'
          ? member.map(documentOf)
          : member,
    );
  const people = input.people.map(({ id, reservations }) => ({ id: documentOf(id), name: id, reservations }));
  return {
    representatives: input.people
      .filter(({ company }) => !company)
      .map(({ id }) => ({ document: documentOf(id), name: id })),
    signing: [
      { version: 2, facts: input.facts, people, groups: renamed(input.groups), rules: renamed(input.rules) },
    ],
  };
};

const periods = {
  day: 'dia',
  week: 'semana',
  month: 'mes',
  quarter: 'trimestre',
  half_year: 'semestre',
  year: 'ano',
};

const ressalva = (one: Reservation) => {
  if (one.kind === 'period_limit')
    return { tipo: 'limite_periodo', valor_maximo: reais(one.maxCents), periodo: periods[one.period] };
  return one.kind === 'value_limit'
    ? { tipo: 'limite_valor', valor_maximo: reais(one.maxCents) }
    : { tipo: 'suspensao' };
};

/** The case as a response of the powers service, in the format of docs/desk/partners.md. */
export const asPowersResponse = (input: QuorumInput, cnpj: string) => {
  const documentOf = documentsOf(input);
  const named = (id: string) => ({ [documentOf(id).length === 14 ? 'cnpj' : 'cpf']: documentOf(id) });
  return {
    cnpj,
    poder: input.act.power,
    representantes: input.people.map(({ id, reservations = [] }) => ({
      ...named(id),
      nome: id,
      ressalvas: reservations.map(ressalva),
    })),
    fatos: input.facts?.map(({ id, text, holds }) => ({ id, texto: text, consta: holds })),
    grupos: input.groups.map(({ id, members }) => ({
      id,
      membros: members.map(({ person, from, to, extension, weight, source, reservations }) => ({
        ...named(person),
        desde: firstDay(from),
        ate: lastDay(to),
        prorrogacao: extension && (extension.status === 'in_force' ? 'em_vigor' : 'a_confirmar'),
        prorrogacao_ate: lastDay(extension?.to),
        peso: weight,
        origem: source && { grupo: source.group, ...named(source.person) },
        ressalvas: reservations?.map(ressalva),
      })),
    })),
    regras: input.rules.map((rule) => ({
      id: rule.id,
      versao: rule.version,
      efeito: rule.effect === 'forbid' ? 'veda' : 'permite',
      leitura: 'completa',
      poder: rule.power,
      exceto_poderes: rule.exceptPowers,
      representada: rule.for && documentOf(rule.for),
      salvo: rule.unless,
      faixa: rule.band && {
        de: reais(rule.band.minCents ?? 0),
        ate: rule.band.maxCents ? reais(rule.band.maxCents - 1) : null,
      },
      combinacoes: rule.alternatives?.map(({ id, requires, mandatory, mandatoryCounts, needs }) => ({
        id,
        exigencias: requires?.map(({ group, min, by }) => ({
          grupo: group,
          minimo: { all: 'todos', majority: 'maioria' }[String(min)] ?? min,
          por: by === 'weight' ? 'peso' : undefined,
        })),
        obrigatorios: mandatory?.map(documentOf),
        obrigatorios_contam: mandatoryCounts,
        requer: needs,
      })),
    })),
  };
};
