import type { MandateCompany } from '../../../../../src/client/openapi.ts';
import { isPartner, roleStem } from '../../../../../src/shared/wording/roles.ts';
import { longForm } from '../../../../../src/shared/wording/rules.ts';
import { violationText } from '../../../../../src/shared/wording/violations/violations.ts';
import type { Violation } from '../../../api/problem.ts';
import { addEntry, entryLists, type List, recordOf, recordPointer, tables } from './company-form.ts';
import { isGrant } from './entry-fields.ts';
import { blankFields, type Choices, isUntouched, newRow, type Row, rowsIn, textIn, textsIn } from './rows.ts';
import { alternativeFields, seatFields } from './rule-fields.ts';
import { doubtfulRole } from './titles.ts';

/** What a clerk must answer before a company's record is sent, because a blank would grant more than the paper does. */

export const required = (pointer: string): Violation => ({ pointer, text: violationText('required') });

/** Whether a power of attorney that is new, or gains a holder, leaves its acts unsaid. The API would read that as no limit. */
const lacksActs = (form: Row, { stored, edited, values }: Row): boolean => {
  const inherits = values.kind === 'substabelecimento' && Boolean(values.delegatedFrom);
  const listsActs = textsIn(values, 'powers').some((act) => act && act !== '*');
  if (!isGrant(values) || inherits || listsActs || values.revokedAt) return false;

  const hasNewHolder = rowsIn(form.values, 'people').some(
    (person) => person.values.instrument === values.id && person.stored?.instrument !== stored?.id,
  );
  return !stored || hasNewHolder || edited.includes('powers') || edited.includes('kind');
};

/** Returns the paths of the fields that an entry still needs. */
export const missingIn = (form: Row, list: List, row: Row): string[] => {
  const blank = isUntouched(row) ? [] : blankFields(tables[list].fields, row);
  if (list !== 'instruments') return blank;

  return [...blank.filter((name) => name !== 'powers'), ...(lacksActs(form, row) ? ['powers'] : [])];
};

/** "All acts" in by-laws rarely includes these (Código Civil, art. 1.015; Lei 6.404, art. 142, VIII). */
const subjects = {
  guarantees: ['sign_guarantee'],
  realEstate: ['sell_real_estate', 'encumber_real_estate'],
};

/** The acts that an attorney's general powers do not include (Código Civil, art. 661). */
export const grantSubjects = {
  ...subjects,
  loans: ['sign_credit_contract', 'issue_credit_note'],
  otherActs: ['issue_cheque', 'close_fx_contract', 'release_collateral', 'grant_power_of_attorney'],
};

/** Who authorises guarantees and real estate if the by-laws are silent. */
export const authorisations: Readonly<Record<string, string>> = {
  contrato_social: 'autorização dos sócios',
  estatuto: 'autorização do conselho ou da assembleia',
  ata: 'autorização dos sócios ou da assembleia',
};

export type Unmentioned = { name: string; acts: string[]; instrument: Row; pointer: string };

/** Returns the guarantees and real estate that new by-laws would permit only as part of "all acts". */
export const unmentionedActs = (
  { rules = [], instruments = [] }: MandateCompany,
  form: Row,
  { powers }: Pick<Choices, 'powers'>,
): Unmentioned[] => {
  const ignored = instruments.flatMap(({ id, kind, until, revokedAt, replaces = [] }) =>
    isGrant({ kind }) || until || revokedAt ? [id, ...replaces] : replaces,
  );
  const replaced = instruments.flatMap(({ replacesRules = [] }) => replacesRules);
  const lasting = rules.filter(
    ({ id = '', instrument = '', until }) =>
      !until && !ignored.includes(instrument) && !replaced.includes(id),
  );

  return rowsIn(form.values, 'instruments').flatMap((instrument) => {
    const { stored, values } = instrument;
    const own = rules.filter((rule) => rule.instrument === values.id);
    const general = own.filter(
      ({ allow, signers, template, power }) => (allow ?? signers ?? template) && power === '*',
    );
    if (stored || !(textIn(values, 'kind') in authorisations)) return [];

    const mentioned = [...own, ...lasting].flatMap((rule) => [rule.power, rule.with?.excecoes].flat());
    const isOpen = (act: string): boolean =>
      powers.some(({ value }) => value === act) &&
      general.some(({ exceptPowers }) => !exceptPowers?.includes(act)) &&
      !mentioned.includes(act);
    return Object.entries(subjects)
      .map(([name, acts]) => ({
        name,
        acts: acts.filter(isOpen),
        instrument,
        pointer: `${recordPointer}/rules/${name}-${instrument.id}`,
      }))
      .filter(({ acts }) => acts.length > 0);
  });
};

/** Returns the partners' role, if every clause of a contrato social lets only all of its partners sign together. */
const roleOfAllPartners = (
  { rules = [], people = [] }: MandateCompany,
  { values }: Row,
): string | undefined => {
  const ways = rules
    .filter(({ instrument }) => instrument === values.id)
    .flatMap(({ allow = [] }) => allow.map(longForm));
  const partners = people.filter(isPartner);
  const role = partners[0]?.role;
  if (values.kind !== 'contrato_social' || role === undefined || ways.length === 0) {
    return undefined;
  }

  const isTheirs = (other: string): boolean => roleStem(other) === roleStem(role);
  const needsAll = ({ roles = {} }: (typeof ways)[number]): boolean =>
    Object.entries(roles).some(
      ([name, count]) => isTheirs(name) && (typeof count === 'object' ? count.weight : count) === 'all',
    );
  return ways.every(needsAll) && partners.every((partner) => isTheirs(partner.role)) ? role : undefined;
};

/**
 * Adds the clause that the law supplies where the by-laws are silent. Partners who all sign need no separate
 * authorisation from themselves.
 */
export const withLegalDefault = (form: Row, { acts, instrument }: Unmentioned): Row => {
  const unless = [authorisations[textIn(instrument.values, 'kind')] ?? ''];
  const role = roleOfAllPartners(recordOf(form), instrument);
  if (role === undefined) {
    return addEntry(form, 'rules', instrument, { kind: 'approval', power: acts, unless });
  }

  const signers = [newRow(alternativeFields, 1, { roles: [newRow(seatFields, 1, { role, count: 'all' })] })];
  return addEntry(form, 'rules', instrument, {
    kind: 'require',
    power: acts,
    signers,
    isWaivable: 'on',
    unless,
  });
};

const ownDebt = 'o imóvel garante dívida da própria empresa';

/** Repeats each general clause of the by-laws for these acts, so that the record says that its signers may sign them. */
export const withGeneralSigners = (form: Row, { acts, instrument }: Unmentioned): Row => {
  const { rules = [] } = recordOf(form);
  const isGeneral = (index: number): boolean =>
    rules[index]?.instrument === instrument.values.id && rules[index]?.power === '*' && !!rules[index]?.allow;

  const copies = rowsIn(form.values, 'rules')
    .filter((_, index) => isGeneral(index))
    .flatMap(({ values }) => {
      const excepted = textsIn(values, 'exceptPowers');
      const power = acts.filter((act) => !excepted.includes(act));
      const copy = { ...values, id: '', exceptPowers: [] };
      // Those who may not give guarantees may mortgage only for the company's own debts.
      const conditional = power.filter(
        (act) => act === 'encumber_real_estate' && excepted.includes('sign_guarantee'),
      );
      return [
        { ...copy, power: power.filter((act) => !conditional.includes(act)) },
        { ...copy, power: conditional, needs: [...textsIn(values, 'needs'), ownDebt] },
      ];
    });
  return copies
    .filter(({ power }) => power.length > 0)
    .reduce((extended, values) => addEntry(extended, 'rules', instrument, values), form);
};

/** `summary` is the text to show outside the question's form field, such as "Ana Lima: falta preencher". */
export type OpenQuestion = Violation & { readonly summary: string };

/** Asks whether a person's new role, such as `presidente`, also counts as a role in the rules, such as `diretor`. */
const officeQuestions = (record: MandateCompany, form: Row): OpenQuestion[] =>
  rowsIn(form.values, 'people').flatMap((row, index) => {
    const isNewOffice = !row.stored || row.edited.includes('role');
    const role = isNewOffice && doubtfulRole(row, record);
    if (!role) return [];

    const text = `Diga se ${textIn(row.values, 'name')} também conta como ${role}.`;
    return { pointer: `${recordPointer}/people/${index}/role`, text, summary: text };
  });

export const openQuestions = (
  record: MandateCompany,
  form: Row,
  choices: Pick<Choices, 'powers'>,
): OpenQuestion[] => {
  const blanks = (['instruments', ...entryLists] as const).flatMap((list) =>
    rowsIn(form.values, list).flatMap((row, index) =>
      missingIn(form, list, row).map((path) => ({
        ...required(`${recordPointer}/${list}/${index}/${path}`),
        summary: `${textIn(row.values, 'name') || `${tables[list].one} ${index + 1}`}: falta preencher.`,
      })),
    ),
  );
  const acts = unmentionedActs(record, form, choices).map(({ name, pointer }) => ({
    ...required(pointer),
    summary: `Diga o que o documento prevê sobre ${name === 'guarantees' ? 'garantias' : 'imóveis'}.`,
  }));

  return [...blanks, ...officeQuestions(record, form), ...acts];
};
