import type { MandateTemplate } from '../../../../../src/client/openapi.ts';
import { nextId } from '../../../parts/next-id.ts';
import { addEntry, instrumentOf, withRow } from './company-form.ts';
import { isGrant } from './entry-fields.ts';
import { authorisations, grantSubjects } from './open-questions.ts';
import {
  blankFields,
  type Choices,
  type Field,
  type Item,
  isUntouched,
  itemOf,
  newRow,
  openRow,
  type Row,
  rowsIn,
  textIn,
  textsIn,
  type Values,
  withValue,
} from './rows.ts';
import { ruleFields, sentenceFields } from './rule-fields.ts';

/**
 * Opens the drafts that 0.6.0 stored. Their `signers` and templates become the rules that it would have sent, and
 * their answers on guarantees and real estate become clauses.
 */

/** Either list is empty until it has loaded. */
type Installation = Pick<Choices, 'powers'> & { templates: readonly MandateTemplate[] };

const reviewKinds = ['review', 'restricts', 'mayForbid', 'addsSigners'];
const parameterControls = { people: 'text', cents: 'money', count: 'number', powers: 'several' } as const;

const signersField: Field = { ...sentenceFields.signers, when: () => true };

const parameterFields = ({ parameters }: MandateTemplate): Field[] =>
  parameters.map(({ name, kind, label }) => ({
    name: `with/${name}`,
    label,
    control: parameterControls[kind],
  }));

const withValues = (row: Row, values: Values): Row => ({
  ...row,
  values: { ...newRow(ruleFields).values, ...row.values, ...values },
});

const typedRule = (row: Row, template: MandateTemplate | undefined): Item => {
  const { prevails } = row.values;
  const hidden = template && { above: '', upTo: '', needs: '', holdersOnly: '' };

  return {
    power: [],
    ...itemOf(ruleFields, withValues(row, { kind: 'inferred', ...hidden })),
    ...(template && { template: template.id }),
    ...itemOf(template ? parameterFields(template) : [signersField], row),
    ...(prevails && { prevails: prevails === 'true' }),
  };
};

const isGeneral = ({ values }: Row): boolean => textsIn(values, 'power').includes('*');

/** Whether a new rule for some acts stands beside a general one, without saying which prevails. */
const lacksPrecedence = (row: Row, rules: readonly Row[]): boolean => {
  const { prevails, instrument } = row.values;
  if (row.stored || prevails || row.values.for || isGeneral(row)) return false;

  return rules.some((other) => other.values.instrument === instrument && isGeneral(other));
};

const currentRule = (row: Row, rules: readonly Row[], { templates }: Installation): Row => {
  if ('delegable' in row.values) return row;
  if (row.stored && isUntouched(row)) return openRow(ruleFields, row.stored, row.id);

  const kind = textIn(row.values, 'kind');
  const hasWaiver = textsIn(row.values, 'unless').some(Boolean);
  if (kind === '') return withValues(row, {});
  if (kind === 'forbid') return withValues(row, { kind: hasWaiver ? 'approval' : 'forbid' });
  if (reviewKinds.includes(kind))
    return withValues(row, { kind: 'review', review: kind, isWaivable: hasWaiver ? 'on' : '' });

  const typed = { ...row, stored: undefined };
  const template = templates.find(({ id }) => id === kind);
  // Until its template has loaded, the row keeps its values and gives a rule that the API rejects.
  if (!template && kind !== 'signers') return typed;

  const opened = openRow(ruleFields, typedRule(typed, template), row.id);
  const lacksSigners = !template && blankFields([signersField], row).length > 0;
  return lacksSigners || lacksPrecedence(row, rules) ? withValue(opened, 'kind', '') : opened;
};

/** The longest id of a fact. A longer wording goes in the company's `facts`. */
const maxFactId = 100;

const authorisationOf = ({ values }: Row, subject: string): string => {
  if (values[subject] === 'silent') return authorisations[textIn(values, 'kind')] ?? '';

  const words = textIn(values, `${subject}By`)
    .trim()
    .replace(/^autorização\s+/i, '');
  return words && (/^d[aeo]s?\s/i.test(words) ? `autorização ${words}` : `autorização (${words})`);
};

const allOfficers = (form: Row): Row[] => {
  const roles = rowsIn(form.values, 'people')
    .filter((person) => !isGrant(instrumentOf(form, person)?.values ?? {}))
    .map(({ values }) => [textIn(values, 'role'), 'all']);
  return rowsIn(openRow([signersField], { require: [Object.fromEntries(roles)] }).values, 'signers');
};

const withClauseFor = (form: Row, instrument: Row, subject: string, power: string[]): Row => {
  const { values } = instrument;
  const add = (clause: Values): Row => addEntry(form, 'rules', instrument, { power, ...clause });
  if (values[subject] === 'forbidden' || isGrant(values)) return add({ kind: 'forbid' });
  if (values[subject] === 'together') return add({ kind: 'require', signers: allOfficers(form) });

  const text = authorisationOf(instrument, subject);
  if (text.length <= maxFactId) return add({ kind: 'approval', unless: [text] });

  const fact = `${textIn(values, 'id')} ${subject}`;
  const facts = rowsIn(form.values, 'facts');
  const wording = newRow([], nextId(facts), { fact, text });
  return withValue(add({ kind: 'approval', unless: [fact] }), 'facts', [...facts, wording]);
};

const restrictingAnswers = ['forbidden', 'silent', 'authorised', 'together'];

const withAnswersAsClauses = (form: Row, instrument: Row, { powers }: Installation): Row => {
  const { values } = instrument;
  // The form hid and ignored the answers once a power of attorney listed its acts.
  if (isGrant(values) && textsIn(values, 'powers').some((act) => act && act !== '*')) return form;

  const isOffered = (act: string): boolean =>
    powers.length === 0 || powers.some(({ value }) => value === act);
  let [converted, cleared] = [form, instrument];
  for (const [subject, acts] of Object.entries(grantSubjects)) {
    if (!restrictingAnswers.includes(textIn(values, subject))) continue;

    cleared = withValue(cleared, subject, '');
    converted = withClauseFor(converted, instrument, subject, acts.filter(isOffered));
    converted = withRow(converted, 'instruments', instrument.id, cleared);
  }
  return converted;
};

/** Returns a form in the current format. One that is already in it stays as it is. */
export const withCurrentRules = (form: Row, installation: Installation): Row => {
  const rules = rowsIn(form.values, 'rules').map((row, _, all) => currentRule(row, all, installation));

  return rowsIn(form.values, 'instruments').reduce(
    (next, instrument) => withAnswersAsClauses(next, instrument, installation),
    { ...form, values: { ...form.values, rules } },
  );
};
