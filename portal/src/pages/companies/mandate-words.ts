import type {
  CompanyMandate,
  MandateApproval,
  MandateCompany,
  MandateInstrument,
  MandateRepresentative,
  MandateRule,
  MandateTemplate,
  SigningRow,
} from '../../../../src/client/openapi.ts';
import { count, date, day, document, money, time } from '../../format.ts';
import { upperFirst } from '../../words/words.ts';

/**
 * Display names by key. This file describes a mandate in Portuguese, covering every field, because an
 * approver must see the whole change.
 */

export type Names = Readonly<Record<string, string>>;

const and = new Intl.ListFormat('pt-BR');
const named = (keys: readonly string[], names: Names): string =>
  and.format(keys.map((key) => names[key] ?? key));
export const reais = (amount: string): string => money(Math.round(Number(amount) * 100));
const given = (parts: readonly (string | false | undefined)[]): string[] =>
  parts.filter((part) => typeof part === 'string');
const cited = (reference: string | undefined) => reference && `documento ${reference.slice(7, 15)}`;

export const instrumentKinds: Readonly<Record<MandateInstrument['kind'], string>> = {
  contrato_social: 'Contrato social',
  estatuto: 'Estatuto',
  ata: 'Ata',
  procuracao: 'Procuração',
  substabelecimento: 'Substabelecimento',
  outro: 'Outro documento',
};

/** An instrument's title, or its kind and date. One that is being typed may have no kind yet. */
export const instrumentName = ({ kind, title, issued }: Partial<MandateInstrument>): string =>
  title ?? `${kind ? instrumentKinds[kind] : 'Instrumento'}${issued ? ` de ${date(issued)}` : ''}`;

/** An instrument's id could equal the key of a power or a fact, so its name has a key of its own. */
const instrumentKey = (id: string): string => `instrument ${id}`;
const instrumentOf = (id: string, names: Names): string => names[instrumentKey(id)] ?? id;

/** The instrument and clause that an entry comes from. */
export const citationWords = (
  { instrument, clause }: { instrument?: string; clause?: string },
  names: Names,
): string | undefined =>
  given([instrument && instrumentOf(instrument, names), clause && `cláusula ${clause}`]).join(', ') ||
  undefined;

export const revocationWords = (revokedAt: string | undefined): string | undefined =>
  revokedAt && `revogada em ${day(revokedAt)} às ${time(revokedAt)}`;

/** Adds the names of a company's people, keyed by CPF or CNPJ, and of its instruments to `names`. */
export const namesWith = (
  names: Names,
  { people = [], instruments = [] }: Pick<MandateCompany, 'people' | 'instruments'>,
): Names => ({
  ...names,
  ...Object.fromEntries(instruments.map((one) => [instrumentKey(one.id), instrumentName(one)])),
  ...Object.fromEntries(people.map(({ cpf, cnpj, name }) => [cpf ?? cnpj, name])),
});

const who = (keys: readonly string[], names: Names): string =>
  and.format(keys.map((key) => names[key] ?? document(key)));

export const termWords = ({ from, until }: { from?: string; until?: string }): string | undefined => {
  if (from && until) return `de ${date(from)} a ${date(until)}`;
  return (from && `desde ${date(from)}`) ?? (until && `até ${date(until)}`);
};

export const periods = {
  act: 'ato',
  day: 'dia',
  week: 'semana',
  month: 'mês',
  quarter: 'trimestre',
  half_year: 'semestre',
  year: 'ano',
};

const scopeWords = (
  { powers, channels, products }: { powers?: string[]; channels?: string[]; products?: string[] },
  names: Names,
): string[] =>
  given([
    powers && `para ${named(powers, names)}`,
    channels && `em ${named(channels, names)}`,
    products && `no produto ${and.format(products)}`,
  ]);

/** Describes a representative's limits and restrictions, other than role and term. */
export const limitWords = (entry: MandateRepresentative, names: Names): string[] => {
  const {
    upTo,
    limits = [],
    suspended,
    reservations = [],
    afterTerm,
    afterTermUntil,
    delegatedBy,
    weight,
    access,
  } = entry;
  const extension = afterTerm === 'stays' ? 'segue no cargo após o mandato' : 'renovação a confirmar';
  return given([
    upTo && `alçada de ${reais(upTo)}`,
    ...limits.map((limit) =>
      [`até ${reais(limit.upTo)} por ${periods[limit.per]}`, ...scopeWords(limit, names)].join(' '),
    ),
    suspended === true && 'poderes suspensos',
    Array.isArray(suspended) && `suspensão para ${named(suspended, names)}`,
    ...reservations.map((text) => `ressalva: “${text}”`),
    afterTerm && `${extension}${afterTermUntil ? `, até ${date(afterTermUntil)}` : ''}`,
    delegatedBy &&
      `substabelecimento de ${who([delegatedBy.cpf], names)}${delegatedBy.role ? ` (${delegatedBy.role})` : ''}`,
    weight !== undefined && `${count(weight)} quotas`,
    access === false && 'sem acesso ao canal',
  ]);
};

export const personWords = (entry: MandateRepresentative, names: Names): string =>
  given([
    `${entry.name} (${document(entry.cpf ?? entry.cnpj ?? '')})`,
    entry.role,
    termWords(entry) ?? 'sem prazo',
    ...limitWords(entry, names),
    entry.email,
    entry.phone,
    revocationWords(entry.revokedAt),
    citationWords(entry, names),
    entry.text && `“${entry.text}”`,
    cited(entry.document),
  ]).join(' · ');

type Count = number | string | { weight: number | string };
type Alternative = {
  roles?: Record<string, Count>;
  mandatory?: string[];
  mandatoryCounts?: boolean;
  notTogether?: string[][];
  excludesRequester?: boolean;
  counting?: string;
  needs?: string[];
};

const isCount = (value: unknown): boolean =>
  typeof value === 'number' || value === 'all' || value === 'majority';

const longMembers = [
  'roles',
  'mandatory',
  'mandatoryCounts',
  'notTogether',
  'excludesRequester',
  'counting',
  'needs',
];

/** An alternative in its long form. The short one, `{ diretor: 2 }`, is told apart as the API does. */
export const longForm = (alternative: object): Alternative =>
  Object.entries(alternative).some(([member, value]) => longMembers.includes(member) && !isCount(value))
    ? alternative
    : { roles: alternative as Record<string, Count> };

const countWords = (role: string, wanted: Count): string => {
  if (typeof wanted === 'object') {
    const share =
      { all: 'todas as quotas', majority: 'a maioria das quotas' }[wanted.weight] ??
      `${wanted.weight} quotas`;
    return `${share} do cargo ${role}`;
  }
  return `${{ all: 'todos', majority: 'a maioria' }[wanted] ?? wanted} do cargo ${role}`;
};

const alternativeWords = (alternative: object, names: Names): string => {
  const {
    roles = {},
    mandatory = [],
    mandatoryCounts,
    notTogether = [],
    excludesRequester,
    counting,
    needs,
  } = longForm(alternative);
  const people = [
    ...mandatory.map((one) => who([one], names)),
    ...Object.entries(roles).map(([role, wanted]) => countWords(role, wanted)),
  ];
  return given([
    and.format(people),
    mandatoryCounts && 'contando quem é obrigatório',
    counting === 'cumulative' && 'valendo uma pessoa por mais de um cargo',
    ...notTogether.map((pair) => `nunca ${who(pair, names)} juntos`),
    excludesRequester && 'exceto quem solicita',
    needs && `com ${named(needs, names)}`,
  ]).join(', ');
};

/** A parameter's label without the syntax that the command line needs. */
export const parameterLabel = (label: string): string => label.replace(/ e quotas.*/, '');

/** The names of the standard clauses and of their parameters, under keys that no power can have. */
export const templateNames = (templates: readonly MandateTemplate[]): Names =>
  Object.fromEntries(
    templates.flatMap(({ id, clause, parameters }) => [
      [`template ${id}`, clause.replace(/\.$/, '')],
      ...parameters.map(({ name, kind, label }) => [
        `${kind === 'cents' ? 'amount' : 'parameter'} ${id} ${name}`,
        parameterLabel(label).toLowerCase(),
      ]),
    ]),
  );

const parameterWords = (
  template: string,
  [name, value]: [string, string | number | string[]],
  names: Names,
): string => {
  const amount = names[`amount ${template} ${name}`];
  if (amount) return `${amount}: ${Number.isNaN(Number(value)) ? `R$ ${value}` : reais(String(value))}`;
  return `${names[`parameter ${template} ${name}`] ?? name}: ${Array.isArray(value) ? named(value, names) : value}`;
};

const effectWords = (
  { signers, template, with: values = {}, forbid, unless, review, addsSigners }: MandateRule,
  names: Names,
): string => {
  if (signers) return signers.map((one) => alternativeWords(one, names)).join('; ou ');
  if (template) {
    const parameters = Object.entries(values).map((parameter) => parameterWords(template, parameter, names));
    const wording = names[`template ${template}`] ?? template.replaceAll('-', ' ');
    return `“${wording}”${parameters.length > 0 ? ` (${parameters.join(', ')})` : ''}`;
  }
  if (addsSigners)
    return 'só soma signatários; um revisor lê a cláusula se as outras regras não derem quórum';
  if (!forbid) return 'um revisor lê a cláusula a cada ordem';
  return `${review ? 'proibição que um revisor lê' : 'proibido'}${unless ? `, salvo com ${named(unless, names)}` : ''}`;
};

export const ruleWords = (rule: MandateRule, names: Names): string => {
  const { power, exceptPowers, above, upTo, needs, text } = rule;
  const scope = given([
    rule.for && `Por ${who([rule.for], names)}`,
    power === '*'
      ? `todos os atos${exceptPowers ? `, exceto ${named(exceptPowers, names)}` : ''}`
      : named([power].flat(), names),
    above && `acima de ${reais(above)}`,
    upTo && `até ${reais(upTo)}`,
    ...scopeWords(rule, names),
    termWords(rule),
  ]);
  const effect = given([effectWords(rule, names), needs && `sempre com ${named(needs, names)}`]).join('; ');
  return given([
    `${upperFirst(scope.join(', '))}: ${effect}.`,
    text && `“${text}”`,
    citationWords(rule, names) && `(${citationWords(rule, names)})`,
    rule.document && `(${cited(rule.document)})`,
  ]).join(' ');
};

export const approvalWords = (approval: MandateApproval, names: Names): string =>
  given([
    `${upperFirst(names[approval.fact] ?? approval.fact)}${approval.holds === false ? ': negada' : ''}`,
    approval.upTo ? `até ${reais(approval.upTo)} por ordem` : 'qualquer valor',
    termWords(approval) ?? 'sem prazo',
    ...scopeWords(approval, names),
    approval.contract && `contrato ${approval.contract}`,
    approval.text,
    citationWords(approval, names),
    cited(approval.document),
  ]).join(' · ');

export const instrumentWords = (one: MandateInstrument, names: Names): string =>
  given([
    `${instrumentName({ ...one, title: undefined })} (${one.id})`,
    one.title,
    termWords(one) ?? 'sem prazo',
    one.registry,
    one.delegatedFrom && `deriva de ${instrumentOf(one.delegatedFrom, names)}`,
    revocationWords(one.revokedAt),
    cited(one.document),
  ]).join(' · ');

const fieldNames: Names = {
  cnpj: 'CNPJ',
  cpf: 'CPF',
  name: 'nome',
  active: 'ativa',
  facts: 'condições',
  documents: 'documentos',
  born: 'nascimento',
  spouse: 'cônjuge',
};

const valueWords = (value: unknown): string => {
  if (typeof value === 'boolean') return value ? 'sim' : 'não';
  if (typeof value !== 'object' || value === null) return String(value).replace(/^sha256:(.{8}).*/, '$1');
  const parts = Array.isArray(value)
    ? value.map(valueWords)
    : Object.entries(value).map(([id, text]) => `${id} = “${valueWords(text)}”`);
  return parts.join(', ');
};

/** Describes the old or the new value of a changed item. */
export const itemWords = (section: string | null, item: Record<string, unknown>, names: Names): string => {
  if (section === 'instruments') return instrumentWords(item as MandateInstrument, names);
  if (section === 'people') return personWords(item as MandateRepresentative, names);
  if (section === 'rules') return ruleWords(item as MandateRule, names);
  if (section === 'approvals') return approvalWords(item as MandateApproval, names);
  return Object.entries(item)
    .map(([field, value]) => `${fieldNames[field] ?? field}: ${valueWords(value)}`)
    .join(' · ');
};

type Act = Pick<SigningRow, 'power' | 'channel' | 'product' | 'amount'>;

export const allButWords = (powers: readonly string[], names: Names): string =>
  `Todos os atos${powers.length > 0 ? `, exceto ${named(powers, names)}` : ''}`;

/** Describes an act. `rest` is the label for the powers that have no row of their own. */
export const actWords = (act: Act, rest: string, names: Names): string =>
  given([
    act.power === null ? rest : (names[act.power] ?? act.power),
    act.channel !== null && `em ${names[act.channel] ?? act.channel}`,
    act.product !== null && `no produto ${act.product}`,
  ]).join(', ');

export const amountWords = ({ amount }: Pick<Act, 'amount'>): string => {
  if (amount === null) return 'Sem valor';
  const parts = given([
    amount.from > 0 && `acima de ${money(amount.from - 1)}`,
    amount.upTo !== null && `até ${money(amount.upTo)}`,
  ]);
  return upperFirst(parts.join(' e ') || 'qualquer valor');
};

export const combinationWords = (people: readonly string[]): string =>
  people.length === 1 ? `${people[0]}, isoladamente` : and.format(people);

/** Leaves out a row for acts without an amount if it only repeats the row of the highest amounts. */
export const withoutRepeats = <Row extends Act>(rows: readonly Row[]): Row[] =>
  rows.filter((row, index) => {
    const before = rows[index - 1];
    return (
      row.amount !== null ||
      before?.amount?.upTo !== null ||
      JSON.stringify({ ...before, amount: null }) !== JSON.stringify(row)
    );
  });

export const lapseWords = ({ kind, name, role }: CompanyMandate['lapses'][number]): string =>
  ({ term: `Mandato de ${name} (${role})`, rule: `Regra ${name}`, approval: upperFirst(name) })[kind];

const findings: Names = {
  band_gap: 'Há uma faixa de valor que nenhuma regra cobre.',
  band_open_top: 'Nenhuma regra cobre os valores mais altos.',
  empty_group: 'Uma regra pede um cargo que ninguém ocupa.',
  group_too_small: 'Uma regra pede mais pessoas do que há no cargo.',
  unsatisfiable_rule: 'Ninguém consegue cumprir esta regra.',
  unsatisfiable_alternative: 'Ninguém consegue cumprir uma das alternativas desta regra.',
  nobody_eligible: 'Todas as pessoas que poderiam assinar têm impedimento.',
  mandatory_fills_place: 'Uma pessoa obrigatória também conta no cargo exigido.',
  redundant_alternative: 'Uma alternativa desta regra não acrescenta nada.',
  unread_rule: 'Um revisor precisa ler esta regra.',
  clause_binds: 'Esta regra manda as ordens para revisão, mesmo as que outra regra permite.',
  needs_binds:
    'Outra regra admite os mesmos signatários sem esta aprovação. Ela passa a ser exigida de todos, nos atos que as duas regras cobrem.',
  role_not_named: 'Nenhuma regra cita este cargo. Confira a grafia.',
  delegation_undated: 'Quem substabelece tem mais de um mandato. Sem “Desde”, vale o mais antigo.',
  delegation_unlinked:
    'Falta “Substabelecido por”. Sem isso, os limites e a revogação de quem substabelece não valem para esta pessoa.',
  capital_incomplete: 'Parte do capital está sem titular vigente, e continua contando para a maioria.',
  unread_restriction: 'Esta proibição manda as ordens para revisão.',
  rule_ended: 'Esta regra já venceu.',
  quorum_ends: 'Nos próximos 90 dias, algum ato fica sem quórum.',
  membership_ends: 'Este mandato vence nos próximos 90 dias.',
  rule_ends: 'Esta regra vence nos próximos 90 dias.',
  reservation_ends: 'Um prazo desta pessoa vence nos próximos 90 dias.',
  replaces_source: 'Este cadastro substitui, em todas as áreas, os dados do sistema parceiro ou da matriz.',
  source_unavailable:
    'Este cadastro substitui os dados do sistema parceiro, que não respondeu para a comparação.',
  not_in_force: 'As ordens consultam o sistema parceiro e não vão ler este cadastro.',
  not_fully_checked: 'As regras são extensas demais para uma conferência completa.',
};

export const findingWords = ({
  code,
  field,
  message,
}: {
  code: string;
  field: string;
  message: string;
}): string => {
  const [, list, index] = /^(rules|people)\[(\d+)]/.exec(field) ?? [];
  return `${list ? `${list === 'rules' ? 'Regra' : 'Representante'} ${Number(index) + 1}: ` : ''}${findings[code] ?? message}`;
};
