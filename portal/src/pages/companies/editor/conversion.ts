import type { MandateCompany, MandateRule } from '../../../../../src/client/openapi.ts';
import { nextId } from '../../../parts/next-id.ts';
import { companyFields, tables } from './company-form.ts';
import { isSame, openRow, type Row, rebased, rowsIn, withValue } from './rows.ts';
import { ruleFields } from './rule-fields.ts';

/** Moves a form onto the server's conversion of the stored record to `allow` and `require`. */

const idsOf = ({ rules = [] }: MandateCompany): string[] =>
  rules.map(({ id }, index) => id ?? `regra-${index + 1}`);

/** Returns the position of the stored rule that a converted one comes from, or -1. Further parts of `x` are `x.2`, `x.3`. */
export const sourceIndexOf = (stored: MandateCompany, { id = '' }: MandateRule): number => {
  const ids = idsOf(stored);
  return ids.indexOf(ids.includes(id) ? id : id.replace(/\.\d+$/, ''));
};

/** Returns a list's rows on their converted entries, or undefined if the form has another version of one that changes. */
const convertedRows = (
  form: Row,
  list: 'instruments' | 'people',
  stored: MandateCompany,
  converted: MandateCompany,
): Row[] | undefined => {
  let rows = rowsIn(form.values, list);

  for (const [index, entry] of (converted[list] ?? []).entries()) {
    const before = stored[list]?.[index];
    if (isSame(before, entry)) continue;
    if (!rows.some((row) => isSame(row.stored, before))) return undefined;

    rows = rows.map((row) => (isSame(row.stored, before) ? rebased(tables[list].fields, row, entry) : row));
  }
  return rows;
};

/** Returns the form with the converted record and the user's edits, or undefined if the two conflict. */
export const withConversion = (
  form: Row,
  stored: MandateCompany,
  converted: MandateCompany,
): Row | undefined => {
  const ids = idsOf(stored);
  const rows = rowsIn(form.values, 'rules');
  const hasStoredRules = (stored.rules ?? []).every(
    (rule, index) => isSame(rows[index]?.stored, rule) && rows[index]?.edited.length === 0,
  );
  const instruments = convertedRows(form, 'instruments', stored, converted);
  const people = convertedRows(form, 'people', stored, converted);
  if (!hasStoredRules || !instruments || !people) return undefined;

  // A rule keeps its row, which the user may have open.
  const rules = (converted.rules ?? []).map((rule, index) =>
    openRow(ruleFields, rule, rows[ids.indexOf(rule.id ?? '')]?.id ?? nextId(rows) + index),
  );
  const facts = { ...converted.facts, ...(form.stored?.facts as object | undefined) };
  const worded = converted.facts ? rebased(companyFields, form, { ...form.stored, facts }) : form;
  return Object.entries({ instruments, people, rules: [...rules, ...rows.slice(ids.length)] }).reduce(
    (next, [list, value]) => withValue(next, list, value),
    worded,
  );
};
