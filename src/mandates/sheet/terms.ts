import { FileError } from '../../platform/io/file-error.ts';
import { isLocalDate } from '../../shared/local-days.ts';
import { roleId, roleStem } from '../../shared/wording/roles.ts';
import { daysOf, type Term } from '../model/instruments.ts';
import { grantTermOf, overlap } from '../model/members.ts';
import type { Company, Representative } from '../model/schema.ts';

/** The fields that identify the term in a spreadsheet row. The values have not been validated. */
export type TermRow = {
  readonly line: number;
  readonly values: { cpf?: unknown; role?: unknown; title?: unknown; from?: unknown; until?: unknown };
};

/** Whether a stored role or title and a cell differ at most in spelling, gender or number. */
export const isSameRole = (stored: string | undefined, cell: unknown): boolean =>
  stored !== undefined && typeof cell === 'string' && roleStem(stored) === roleStem(cell);

/**
 * Returns the stored terms of office for a row's person and role. If there are none, returns the person's
 * terms in a role that differs only in grammatical gender or number, or that the row or the record has
 * as a title, unless another of their rows names that role.
 */
export const termsOf = (
  stored: readonly Representative[],
  rows: readonly TermRow[],
  { cpf, role, title }: TermRow['values'],
): Representative[] => {
  const own = stored.filter((entry) => entry.cpf === cpf);
  const exact = own.filter((entry) => roleId(entry.role) === roleId(String(role)));
  if (exact.length > 0) return exact;
  return own.filter(
    (entry) =>
      (isSameRole(entry.role, role) || isSameRole(entry.title, role) || isSameRole(entry.role, title)) &&
      !rows.some(({ values }) => values.cpf === cpf && roleId(String(values.role)) === roleId(entry.role)),
  );
};

/**
 * Maps each row to the stored entry that it updates. A row that overlaps no term of its person and role is
 * unmatched, and adds a term. If several terms overlap, the row matches the one with the same start or end
 * date, else the only one that other rows leave unmatched, else the one in force.
 * @throws FileError if a row is still ambiguous
 */
export const matchTerms = (
  company: Company,
  rows: readonly TermRow[],
  { name, today }: { name: string; today: string },
): Map<TermRow, Representative> => {
  const stored = company.people ?? [];
  const termOf = (entry: Representative): Term => grantTermOf(company, entry);
  // Also match by start date: a term that was revoked before it began overlaps no day, and its row must not
  // add it again.
  const isAbout = (entry: Representative, row: Term): boolean =>
    overlap(daysOf(termOf(entry)), row) ||
    (row.from !== undefined && [entry.from, termOf(entry).from].includes(row.from));
  const matched = new Map<TermRow, Representative>();
  const taken = new Set<Representative>();
  // Skip rows with an unreadable date: schema validation rejects them with a better message.
  const open = new Set(
    rows.filter(({ values: { from, until } }) =>
      [from, until].every((date) => date === undefined || isLocalDate(String(date))),
    ),
  );
  const candidates = ({ values }: TermRow): Representative[] =>
    termsOf(stored, rows, values).filter((entry) => !taken.has(entry) && isAbout(entry, values as Term));
  /**
   * Finds the first unmatched spreadsheet row for which `choose` returns exactly one stored term of office,
   * and pairs the two. Returns whether there was such a row.
   */
  const matchOne = (choose: (row: TermRow) => Representative[], among: readonly TermRow[]): boolean =>
    among.some((row) => {
      const [entry, another] = open.has(row) ? choose(row) : [];
      if (!entry || another) return false;
      matched.set(row, entry);
      taken.add(entry);
      return open.delete(row);
    });
  for (const own of Map.groupBy(open, ({ values }) => values.cpf).values()) {
    const sameDate = (row: TermRow): Representative[] =>
      candidates(row).filter(
        ({ from, until }) => (from && from === row.values.from) || (until && until === row.values.until),
      );
    const uncontestedInForce = (row: TermRow): Representative[] =>
      covers(row.values as Term, today)
        ? inForce(candidates(row), today, termOf).filter((entry) =>
            own.every((other) => other === row || !open.has(other) || !candidates(other).includes(entry)),
          )
        : [];
    let found = true;
    while (found) found = [sameDate, candidates, uncontestedInForce].some((choose) => matchOne(choose, own));
  }
  for (const row of open) {
    const terms = candidates(row).map(({ from, until }) => `${from ?? 'no start'} to ${until ?? 'no end'}`);
    if (terms.length > 1)
      throw new FileError(
        'ambiguous',
        { name, line: row.line },
        `the row matches ${terms.length} stored terms of this person in this role (${terms.join('; ')}). Give the dates of the term to update, or of a new term, in the columns "desde" and "até".`,
      );
  }
  return matched;
};

const covers = (term: Term, day: string): boolean => overlap(term, { from: day, until: day });

/**
 * Returns the terms of office that include `day` or, if there are none, those that `afterTerm` extends to
 * that day.
 */
const inForce = (
  entries: readonly Representative[],
  day: string,
  termOf: (entry: Representative) => Term,
): Representative[] => {
  const regular = entries.filter((entry) => covers(daysOf(termOf(entry)), day));
  return regular.length > 0
    ? regular
    : entries.filter((entry) => {
        const term = termOf(entry);
        return term.afterTerm && covers(daysOf({ ...term, until: term.afterTermUntil }), day);
      });
};
