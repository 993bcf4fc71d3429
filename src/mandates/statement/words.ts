import { listTemplates } from '../../quorum/quorum.ts';
import { timeInBrazil } from '../../shared/brazil-time.ts';
import { amount as amountField, centsOf } from '../model/fields.ts';
import { type Company, type MandateRule, type Representative, signersOf } from '../model/schema.ts';
import type { CompanyView, EntryState } from '../view/schema.ts';
import { dayWords } from '../view/words.ts';

/** Builds the Portuguese sentences of a statement of powers. */

export type Names = Readonly<Record<string, string>>;
type Row = CompanyView['mergedSigning'][number];

const and = new Intl.ListFormat('pt-BR');
const currency = new Intl.NumberFormat('pt-BR', { style: 'currency', currency: 'BRL' });
const money = (cents: number): string => currency.format(cents / 100);

export const reais = (amount: string): string => money(centsOf(amount));

export const named = (keys: readonly string[], names: Names): string =>
  and.format(keys.map((key) => (Object.hasOwn(names, key) ? String(names[key]) : key)));

/** Joins the parts that are present, and capitalises the first. */
export const sentence = (parts: readonly (string | false | null | undefined)[], separator = ', '): string =>
  parts
    .filter(Boolean)
    .join(separator)
    .replace(/^./, (letter) => letter.toUpperCase());

export const instantWords = (at: Date | string): string => timeInBrazil.format(new Date(at));

const stateWords = {
  not_started: 'ainda não começou',
  in_force: 'em vigor',
  extended: 'prorrogado',
  unconfirmed: 'renovação a confirmar',
  expired: 'vencido',
  revoked: 'sem efeito',
};

export const termWords = ({ state, from, until, revokedAt }: EntryState): string =>
  sentence([
    stateWords[state],
    from && (until ? `de ${dayWords(from)} a ${dayWords(until)}` : `início em ${dayWords(from)}`),
    !from && until && `até ${dayWords(until)}`,
    revokedAt && `revogação em ${instantWords(revokedAt)}`,
  ]);

const scopeWords = (
  {
    powers,
    channels,
    products,
  }: Partial<Record<'powers' | 'channels' | 'products', string[] | null | undefined>>,
  names: Names,
): (string | null | undefined)[] => [
  powers && `para ${named(powers, names)}`,
  channels && `em ${named(channels, names)}`,
  products && `no produto ${and.format(products)}`,
];

export const actWords = ({ powers, channels, products }: Row, rows: readonly Row[], names: Names): string => {
  const rest = rows.some((row) => row.powers) ? 'Demais atos' : 'Todos os atos';
  const siblings = rows.filter((row) => String(row.powers) === String(powers));
  return sentence([
    powers ? named(powers, names) : rest,
    ...scopeWords({ channels, products }, names),
    !channels && siblings.some((row) => row.channels) && 'nos demais canais',
    !products &&
      siblings.some((row) => row.products && String(row.channels) === String(channels)) &&
      'nos demais produtos',
  ]);
};

export const amountWords = ({ amount }: Row): string =>
  amount === null
    ? 'Sem valor'
    : sentence(
        [
          amount.from > 0 && `acima de ${money(amount.from - 1)}`,
          amount.upTo !== null && `até ${money(amount.upTo)}`,
        ],
        ' e ',
      ) || 'Qualquer valor';

const outcomes = {
  needs_review: 'Depende de revisão',
  forbidden: 'Ato proibido',
  nobody: 'Ninguém pode assinar',
};

const together = (people: readonly string[]): string =>
  people.length === 1 ? `${people[0]}, isoladamente` : and.format(people);

export const signersWords = ({ outcome, combinations, total, conditional, needs }: Row): string =>
  outcome === 'quorum' || outcome === 'needs_approval'
    ? sentence(
        [
          ...combinations.map(together),
          total > combinations.length &&
            `mais ${total - combinations.length} combinações, conforme as regras`,
          ...conditional.map((people) => `${together(people)}, só com ${and.format(needs)}`),
        ],
        '; ou ',
      )
    : outcomes[outcome];

const periods = {
  act: 'ato',
  day: 'dia',
  week: 'semana',
  month: 'mês',
  quarter: 'trimestre',
  half_year: 'semestre',
  year: 'ano',
};

export const limitWords = (entry: Representative, names: Names): string =>
  sentence(
    [
      entry.upTo && `alçada de ${reais(entry.upTo)}`,
      ...(entry.limits ?? []).map((limit) =>
        [`até ${reais(limit.upTo)} por ${periods[limit.per]}`, ...scopeWords(limit, names)]
          .filter(Boolean)
          .join(' '),
      ),
      entry.suspended &&
        `poderes suspensos${entry.suspended === true ? '' : ` para ${named(entry.suspended, names)}`}`,
      ...(entry.reservations ?? []).map((text) => `ressalva: “${text}”`),
      entry.delegatedBy && `substabelecimento de ${named([entry.delegatedBy.cpf], names)}`,
      entry.weight !== undefined && `${entry.weight.toLocaleString('pt-BR')} quotas`,
      entry.access === false && 'sem acesso aos canais que o exigem',
    ],
    '; ',
  );

export const ruleScopeWords = (rule: MandateRule, names: Names): string =>
  sentence([
    rule.for && `por ${named([rule.for], names)}`,
    rule.power === '*' ? 'todos os atos' : named([rule.power].flat(), names),
    rule.exceptPowers && `exceto ${named(rule.exceptPowers, names)}`,
    rule.above && `acima de ${reais(rule.above)}`,
    rule.upTo && `até ${reais(rule.upTo)}`,
    ...scopeWords(rule, names),
  ]);

const countWords = (count: number | string): string =>
  ({ all: 'todos', majority: 'a maioria' })[count] ?? String(count);

const alternativeWords = (given: NonNullable<MandateRule['signers']>[number], names: Names): string => {
  const {
    roles = {},
    mandatory = [],
    mandatoryCounts,
    notTogether = [],
    excludesRequester,
    counting,
    needs,
  } = signersOf(given);
  const seats = Object.entries(roles).map(([role, count]) =>
    typeof count === 'object'
      ? `${{ all: 'todas as', majority: 'a maioria das' }[count.weight] ?? count.weight} quotas do cargo ${role}`
      : `${countWords(count)} do cargo ${role}`,
  );
  return [
    and.format([...mandatory.map((one) => named([one], names)), ...seats]),
    mandatoryCounts && 'contando quem é obrigatório',
    counting === 'cumulative' && 'valendo uma pessoa por mais de um cargo',
    ...notTogether.map((pair) => `nunca ${named(pair, names)} juntos`),
    excludesRequester && 'exceto quem solicita',
    needs && `com ${named(needs, names)}`,
  ]
    .filter(Boolean)
    .join(', ');
};

const templateWords = ({ template, with: given = {} }: MandateRule, names: Names): string[] => {
  const found = listTemplates().find(({ id }) => id === template);
  if (!found) return [];
  const parameters = found.parameters.flatMap(({ name, kind, label }) => {
    const value = given[name];
    if (value === undefined) return [];
    if (kind === 'cents') return `${label}: ${reais(amountField.parse(String(value)))}`;
    if (kind === 'people') return `${label}: cargo ${value}`;
    return `${label}: ${Array.isArray(value) ? named(value, names) : value}`;
  });
  return [`“${found.clause.replace(/\.$/, '')}”`, ...parameters];
};

export const ruleEffectWords = (rule: MandateRule, names: Names): string =>
  sentence(
    [
      rule.signers?.map((one) => alternativeWords(one, names)).join('; ou '),
      ...templateWords(rule, names),
      rule.forbid &&
        `proibido${rule.binds === 'holders' ? ' aos outorgados desta procuração' : ''}${rule.unless ? `, salvo com ${named(rule.unless, names)}` : ''}`,
      rule.holdersOnly && 'sem procuradores de outras procurações',
      rule.review && 'um revisor lê a cláusula',
      rule.needs && `sempre com ${named(rule.needs, names)}`,
    ],
    '; ',
  );

export const approvalScopeWords = (
  approval: NonNullable<Company['approvals']>[number],
  names: Names,
): string =>
  sentence([
    approval.holds === false ? 'negada' : 'concedida',
    approval.upTo ? `até ${reais(approval.upTo)} por ordem` : 'qualquer valor',
    ...scopeWords(approval, names),
    approval.contract && `contrato ${approval.contract}`,
  ]);
