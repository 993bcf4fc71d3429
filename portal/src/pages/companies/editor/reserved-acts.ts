import type { MandateCompany, MandateRule } from '../../../../../src/client/openapi.ts';
import { violationText } from '../../../../../src/shared/wording/violations/violations.ts';
import type { Violation } from '../../../api/problem.ts';
import { recordPointer } from './company-form.ts';
import { isGrant } from './entry-fields.ts';
import { type Choices, type Field, optionsOf, type Row, rowsIn, textIn, textsIn } from './rows.ts';

/**
 * "All acts" in a paper rarely includes guarantees for third parties and real estate (Código Civil, arts. 661 and
 * 1.015; Lei 6.404, art. 142, VIII). In a power of attorney, it gives only ordinary administration. The form asks
 * about the other acts, and turns the answers into rules.
 */

type Offered = Pick<Choices, 'powers'>;

const subjects = [
  {
    name: 'guarantees',
    whose: 'Quem autoriza as garantias?',
    label: 'O que o documento diz sobre fiança, aval e outras garantias a terceiros?',
    acts: ['sign_guarantee'],
  },
  {
    name: 'realEstate',
    whose: 'Quem autoriza os atos sobre imóveis?',
    label: 'O que o documento diz sobre vender ou onerar imóveis?',
    acts: ['sell_real_estate', 'encumber_real_estate'],
  },
];

const grantSubjects = [
  ...subjects,
  {
    name: 'loans',
    whose: 'Quem autoriza os empréstimos?',
    label: 'O que o documento diz sobre tomar empréstimos e emitir cédulas de crédito?',
    acts: ['sign_credit_contract', 'issue_credit_note'],
  },
  {
    name: 'otherActs',
    whose: 'Quem autoriza esses atos?',
    label: 'O que o documento diz sobre cheques, câmbio, liberar garantias e outorgar procurações?',
    acts: ['issue_cheque', 'close_fx_contract', 'release_collateral', 'grant_power_of_attorney'],
  },
];

const subjectsOf = ({ powers }: Offered, isOfGrant: boolean) =>
  (isOfGrant ? grantSubjects : subjects)
    .map((one) => ({ ...one, acts: one.acts.filter((act) => powers.some(({ value }) => value === act)) }))
    .filter(({ acts }) => acts.length > 0);

/** Returns the acts that an attorney's general powers do not include, among those that the installation has. */
export const reservedActs = (offered: Offered): string[] =>
  subjectsOf(offered, true).flatMap(({ acts }) => acts);

/** Who authorises a reserved act, by the kind of the instrument. */
const authorities: Readonly<Record<string, string>> = {
  contrato_social: 'dos sócios',
  estatuto: 'do conselho ou da assembleia',
};

/** What clauses usually say in place of those words. */
const usualAuthorities: Readonly<Record<string, readonly string[]>> = {
  contrato_social: [
    'de todos os sócios',
    'de sócios com a maioria do capital',
    'de sócios com três quartos do capital',
    'dos sócios',
  ],
  estatuto: ['do conselho de administração', 'da assembleia geral', 'do conselho ou da assembleia'],
};

const answersOf = (kind: string): Record<string, string> => ({
  ...(authorities[kind] && {
    authorised: `Só com autorização ${authorities[kind]}`,
    together: 'Só com a assinatura de todos os administradores',
  }),
  forbidden: 'O documento veda, sem exceção',
  silent: 'O documento não fala disso',
  allowed: 'O documento permite, como os demais atos',
  ...(authorities[kind] && { own: 'Tem regra própria, lançada acima' }),
});

const hintOf = (kind: string, answer: string): string | undefined => {
  if (answer === '')
    return 'Poderes gerais, ou para os atos do objeto social, em regra não incluem estes atos.';
  if (answer === 'silent' && !authorities[kind]) return 'Por lei, os outorgados não têm este poder.';
  if (answer !== 'silent' && answer !== 'authorised') return undefined;

  const sole = kind === 'contrato_social' ? ' Se o único sócio é quem administra, escolha “permite”.' : '';
  return `Cada ordem espera a autorização${answer === 'silent' ? ` ${authorities[kind]}` : ''}, que um revisor confere.${sole}`;
};

const rulesUnder = (form: Row, instrument: Row): Row[] =>
  rowsIn(form.values, 'rules').filter(({ values }) => values.instrument === instrument.values.id);

const isProhibition = ({ values }: Row): boolean => ['forbid', 'mayForbid'].includes(textIn(values, 'kind'));

const isPermitting = (rule: Row): boolean =>
  !isProhibition(rule) && !['review', 'restricts'].includes(textIn(rule.values, 'kind')) && !rule.values.for;

const isGeneral = (rule: Row): boolean => textsIn(rule.values, 'power').includes('*') && !isProhibition(rule);

/** Returns the subjects to ask about: only a new instrument that gives all acts has any. */
const askedOf = (form: Row, instrument: Row, offered: Offered) => {
  const { stored, values } = instrument;
  const listsActs = isGrant(values) && textsIn(values, 'powers').some((act) => act && act !== '*');
  const givesPowers = isGrant(values) || textIn(values, 'kind') in authorities;
  const rules = rulesUnder(form, instrument);
  const isUnlimited = rules.some(isGeneral) || (values.kind === 'procuracao' && rules.every(isProhibition));

  return !stored && givesPowers && !listsActs && isUnlimited ? subjectsOf(offered, isGrant(values)) : [];
};

export const reservedActFields = (form: Row, instrument: Row, offered: Offered): Field[] => {
  const kind = textIn(instrument.values, 'kind');
  return askedOf(form, instrument, offered).flatMap(({ name, label, whose }): Field[] => [
    {
      name,
      label,
      control: 'choice',
      required: true,
      isWide: true,
      options: optionsOf(answersOf(kind)),
      hint: (values) => hintOf(kind, textIn(values, name)),
    },
    {
      name: `${name}By`,
      label: whose,
      control: 'choice',
      required: true,
      isWide: true,
      options: (usualAuthorities[kind] ?? []).map((value) => ({ value, name: `Autorização ${value}` })),
      other: 'Nas palavras da cláusula…',
      hint: 'O revisor lê estas palavras em cada ordem.',
      when: (values) => values[name] === 'authorised' && kind in authorities,
    },
  ]);
};

/** Returns an instrument's answer, or nothing if its kind has changed and no longer offers that one. */
const answerOf = ({ values }: Row, name: string): string =>
  textIn(values, name) in answersOf(textIn(values, 'kind')) ? textIn(values, name) : '';

const wordsOf = ({ values }: Row, name: string): string => textIn(values, `${name}By`).trim();

/** Returns the authorisation that a reviewer is asked about, in the clause's words if it has any. */
const authorisationOf = (instrument: Row, name: string): string => {
  const typed = answerOf(instrument, name) === 'authorised' ? wordsOf(instrument, name) : '';
  const words = (typed || (authorities[textIn(instrument.values, 'kind')] ?? '')).replace(
    /^autorização\s+/i,
    '',
  );
  return /^d[aeo]s?\s/i.test(words) ? `autorização ${words}` : `autorização (${words})`;
};

/** The longest id of a fact. A longer wording is stored in the company's `facts`. */
const maxFactId = 100;
const maxWords = 480;

const factOf = (instrument: Row, name: string): [id: string, text: string] => {
  const text = authorisationOf(instrument, name);
  return [text.length > maxFactId ? `${textIn(instrument.values, 'id')} ${name}` : text, text];
};

/** The templates that cannot be repeated for some of their acts. */
const singleUse = ['isoladamente-exceto', 'procurador-com-alcada'];

const rulesFor = (record: MandateCompany, instrument: Row, name: string, power: string[]): MandateRule[] => {
  const answer = answerOf(instrument, name);
  const { people = [], instruments = [], rules = [] } = record;
  const scope = { power, instrument: textIn(instrument.values, 'id') };
  const authority = authorities[textIn(instrument.values, 'kind')];

  if (answer === 'own') return [];
  if (answer === 'allowed') {
    const property = power.filter((act) => act.endsWith('_real_estate'));
    // If guarantees are restricted, a mortgage goes to review unless a rule names it.
    return property.length === 0 || answerOf(instrument, 'guarantees') === 'allowed'
      ? []
      : rules
          .filter((rule) => rule.instrument === scope.instrument && rule.power === '*')
          .filter((rule) => (rule.signers ?? rule.template) && !singleUse.includes(rule.template ?? ''))
          .filter((rule) => !rule.exceptPowers?.some((act) => property.includes(act)))
          .map(({ id: _id, exceptPowers: _except, ...rule }) => ({
            ...rule,
            power: property,
            prevails: false,
          }));
  }

  if (!authority) return [{ ...scope, forbid: true, binds: 'holders' }];
  if (answer === 'forbidden') return [{ ...scope, forbid: true }];
  if (answer !== 'together') return [{ ...scope, forbid: true, unless: [factOf(instrument, name)[0]] }];

  const isAttorney = (id: string | undefined) =>
    instruments.some((one) => one.id === id && isGrant({ kind: one.kind }));
  const roles = people.filter((one) => !isAttorney(one.instrument)).map(({ role }) => [role, 'all' as const]);
  return [{ ...scope, signers: [Object.fromEntries(roles)], prevails: true }];
};

/** Appends the rules that the answers call for. An open question counts as a paper that is silent. */
export const withReservedActs = (record: MandateCompany, form: Row, offered: Offered): MandateCompany => {
  const answers = rowsIn(form.values, 'instruments').flatMap((instrument) => {
    const keyOf = ({ name }: { name: string }) =>
      `${answerOf(instrument, name)} ${authorisationOf(instrument, name)}`;
    return [...Map.groupBy(askedOf(form, instrument, offered), keyOf).values()].map((same) => ({
      instrument,
      name: same[0]?.name ?? '',
      acts: same.flatMap(({ acts }) => acts),
    }));
  });

  const added = answers.flatMap(({ instrument, name, acts }) => rulesFor(record, instrument, name, acts));
  if (added.length === 0) return record;

  const worded = answers
    .map(({ instrument, name }) => factOf(instrument, name))
    .filter(([id, text]) => id !== text);
  return {
    ...record,
    rules: [...(record.rules ?? []), ...added],
    ...(worded.length > 0 && { facts: { ...record.facts, ...Object.fromEntries(worded) } }),
  };
};

/** Whether a new rule for some acts stands beside a general one, without saying which prevails. */
const lacksPrecedence = (form: Row, rule: MandateRule | undefined, row: Row): boolean =>
  !row.stored &&
  Boolean(rule?.signers ?? rule?.template) &&
  rule?.power !== '*' &&
  rule?.prevails === undefined &&
  rule?.for === undefined &&
  rowsIn(form.values, 'rules').some(
    (other) =>
      other.values.instrument === row.values.instrument &&
      isGeneral(other) &&
      textsIn(row.values, 'power').some((act) => !textsIn(other.values, 'exceptPowers').includes(act)),
  );

/**
 * Whether a new or edited power of attorney leaves its acts unsaid. The API would then give its holders every act
 * that the by-laws open to attorneys. A revocation is never held up.
 */
const lacksActs = (form: Row, instrument: Row): boolean => {
  const { stored, edited, values } = instrument;
  const inherits = values.kind === 'substabelecimento' && Boolean(values.delegatedFrom);
  if (!isGrant(values) || inherits || values.revokedAt || textsIn(values, 'powers').some(Boolean))
    return false;

  const rules = rulesUnder(form, instrument);
  const hasNewEntry = [...rowsIn(form.values, 'people'), ...rules].some(
    (row) => row.values.instrument === values.id && row.stored?.instrument !== values.id,
  );
  if (stored && edited.length === 0 && !hasNewEntry) return false;

  const permitting = rules.filter(isPermitting);
  return permitting.length === 0 || permitting.some(isGeneral);
};

/** Returns the questions without which "all acts" could grant more than the paper does. */
export const openQuestions = (record: MandateCompany, form: Row, offered: Offered): Violation[] => {
  const required = (path: string) => ({
    pointer: `${recordPointer}/${path}`,
    text: violationText('required'),
  });

  const ofInstruments = rowsIn(form.values, 'instruments').flatMap((instrument, index) =>
    askedOf(form, instrument, offered).flatMap(({ name, acts }): Violation[] => {
      const answer = answerOf(instrument, name);
      const question = required(`instruments/${index}/${name}`);
      if (answer === 'authorised') {
        const { length } = wordsOf(instrument, name);
        const whose = required(`instruments/${index}/${name}By`);
        if (length > maxWords) return [{ ...whose, text: violationText('too_long', { max: maxWords }) }];
        return length === 0 ? [whose] : [];
      }
      if (answer !== 'own') return answer === '' ? [question] : [];

      const named = rulesUnder(form, instrument).flatMap(({ values }) =>
        ['power', 'exceptPowers', 'with/excecoes'].flatMap((field) => textsIn(values, field)),
      );
      return offered.powers
        .filter(({ value }) => acts.includes(value) && !named.includes(value))
        .slice(0, 1)
        .map((act) => ({
          ...question,
          text: `Nenhuma regra cita “${act.name}”. Lance a regra do documento para este ato; se ele não tem, lance uma que o proíba salvo autorização.`,
        }));
    }),
  );
  const ofGrants = rowsIn(form.values, 'instruments').flatMap((instrument, index) =>
    lacksActs(form, instrument) ? [required(`instruments/${index}/powers`)] : [],
  );
  const ofRules = rowsIn(form.values, 'rules').flatMap((row, index) =>
    lacksPrecedence(form, record.rules?.[index], row) ? [required(`rules/${index}/prevails`)] : [],
  );
  return [...ofGrants, ...ofInstruments, ...ofRules];
};
