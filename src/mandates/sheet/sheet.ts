import { formatText, skippedTexts } from '../../files/files.ts';
import { titleKey } from '../../platform/columns/names.ts';
import { quoted } from '../../platform/io/file-error.ts';
import type { Source } from '../../platform/io/source.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { valueAt } from '../../shared/json-pointer.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { HarmlessCode } from '../../shared/wording/harmless.ts';
import type { RawEntry } from '../file/read.ts';
import { grantTermOf } from '../model/members.ts';
import { proposedRole } from '../model/papers/titles.ts';
import { namedRoles } from '../model/role-spellings.ts';
import type { Company, Path, RecordViolation, Representative } from '../model/schema.ts';
import { readRecords } from '../store/records.ts';
import type { Field, SheetColumn } from './columns.ts';
import { entryOf, renewalOf } from './entry.ts';
import { readSheetRows, type SheetOptions, type SheetRow, type SheetRows } from './rows.ts';
import { matchTerms, termsOf } from './terms.ts';
import { isUnreadable } from './values.ts';

type SheetNoticeCode = HarmlessCode<{
  renamed: 'The CPF identifies the person, so the name changes nobody who may sign.';
  revoked: 'A revoked term stays revoked, and a new term is one that the row itself states.';
  title: 'The person gets only the role that the row states, so fewer people can sign at worst.';
  bounded: 'The new term stays within the limits of its instrument.';
}>;

export const noticeCodes = ['renamed', 'revoked', 'title', 'bounded'] as const satisfies SheetNoticeCode[];

/** A warning about a spreadsheet row that is imported but may be a mistake. */
export type SheetNotice = {
  line: number;
  code: (typeof noticeCodes)[number];
  field: Field;
  message: string;
  title?: string;
  role?: string;
};

export type Sheet = SheetRows & {
  /** One entry per company in the sheet, with its people from the sheet and its other fields as stored. */
  entries: RawEntry[];
  /**
   * By CNPJ, the version of the stored company record that the sheet's rows were applied to; 0 for a new
   * company.
   */
  basedOn: Record<string, number>;
  notices: SheetNotice[];
};

/**
 * Reads a CSV or XLSX file with one row per representative and role. A row updates the stored entry with its CPF and
 * role (see `matchTerms`); with `replace`, people and terms that have no row are removed, unless they are revoked.
 * @throws UnsettledSheet, FileError
 */
export const readSheet = async (
  db: Db,
  source: Source,
  { replace = false, ...options }: SheetOptions & { replace?: boolean | undefined },
): Promise<Sheet> => {
  const { rows, ...sheet } = await readSheetRows(source, options);
  const companies = [
    ...Map.groupBy(rows, ({ values }) => (typeof values.cnpj === 'string' ? values.cnpj : '')),
  ];
  const stored = await readRecords(
    db,
    companies.map(([key]) => ({ kind: 'companies', key })),
  );
  const context = { name: source.name, today: dayInBrazil(new Date()), replace, columns: sheet.columns };
  const merged = companies.map(([cnpj, own], index) =>
    companyEntry(cnpj, own, stored[index]?.content as Company | undefined, context),
  );
  return {
    ...sheet,
    rows,
    entries: merged.map(({ entry }) => entry),
    basedOn: Object.fromEntries(companies.map(([cnpj], index) => [cnpj, stored[index]?.version ?? 0])),
    notices: merged.flatMap(({ notices }) => notices).sort((one, other) => one.line - other.line),
  };
};

/** Describes the assumptions made in reading a sheet, one per line. */
export const assumedTexts = ({ assumptions, mergedColumns, dayFirstColumns }: Sheet): string[] => [
  formatText(assumptions),
  ...skippedTexts(assumptions),
  ...mergedColumns.map((title) => `column ${quoted(title)}: a merged cell applies to all its rows`),
  ...dayFirstColumns.map((title) => `column ${quoted(title)}: dates are read day first; see --date-order`),
];

const maxRowsShown = 200;

/** Describes the person, dates and ceiling that each valid row was read as. A field that stays as stored is omitted. */
export const rowTexts = ({ rows }: Sheet): string[] => [
  ...rows.slice(0, maxRowsShown).map(({ line, values }) => {
    const read = (field: Field, label: string, empty: string): string[] =>
      field in values ? [values[field] === undefined ? empty : `${label} ${values[field]}`] : [];
    return [
      `line ${line}: ${values.name}`,
      ...[values.role, values.title].flatMap((text) => (text ? quoted(String(text)) : [])),
      ...read('from', 'from', 'no start'),
      ...read('until', 'until', 'no end'),
      ...read('upTo', 'up to R$', 'no ceiling'),
    ].join(', ');
  }),
  ...(rows.length > maxRowsShown ? [`and ${plainCount(rows.length - maxRowsShown, 'more row')}`] : []),
];

/** Returns the spreadsheet field that corresponds to a path in a company's record. */
export const fieldAt = (path: Path): string =>
  path[0] === 'name' ? 'company' : String((path[0] === 'people' ? path[2] : undefined) ?? path.at(-1) ?? '');

const companyEntry = (
  cnpj: string,
  rows: readonly SheetRow[],
  stored: Company | undefined,
  context: { name: string; today: string; replace: boolean; columns: readonly SheetColumn[] },
): { entry: RawEntry; notices: SheetNotice[] } => {
  const before = stored?.people ?? [];
  const company = stored ?? { cnpj, name: '' };
  const matched = matchTerms(company, rows, context);
  const isRevoked = (entry: Representative): boolean => grantTermOf(company, entry).revokedAt !== undefined;
  const bases = rows.map(
    (row) => matched.get(row) ?? renewalOf(company, termsOf(before, rows, row.values), row.values.role),
  );
  const named = namedRoles(company);
  const isNamed = (role: string): boolean => named.includes(role);
  const listed = rows.map((row, index) => entryOf(row, bases[index], isNamed));
  const line = rows[0]?.line ?? 1;
  const name = rows.find(({ values }) => values.company)?.values.company ?? stored?.name;
  // Stored people keep their order, so that importing the same sheet again changes nothing.
  const updates = new Map(rows.map((row, index) => [matched.get(row), listed[index]]));
  const people: Record<string, unknown>[] = [
    ...before.flatMap<Record<string, unknown>>(
      (entry) =>
        updates.get(entry) ??
        (context.replace && entry.cnpj === undefined && !isRevoked(entry) ? [] : [entry]),
    ),
    ...listed.filter((_, index) => !matched.has(rows[index] as SheetRow)),
  ];
  const value = { ...stored, cnpj, name, people };
  const lineOf = ([list, index]: Path): number =>
    (list === 'people' ? rows[listed.indexOf(people[Number(index)] ?? {})]?.line : undefined) ?? line;
  const explain = ({ path, ...own }: RecordViolation) => {
    const found = valueAt(value, path);
    const title = context.columns.find(({ field }) => field === fieldAt(path))?.title;
    const detail = isUnreadable(found) ? found.unreadable : own;
    return title ? { ...detail, message: `${detail.message} (column ${quoted(title)})` } : detail;
  };
  const names = Map.groupBy(before, ({ cpf }): unknown => cpf);
  return {
    entry: { kind: 'companies', value, line, lineOf, explain },
    notices: rows.flatMap((row, index) => [
      ...nameNotices(row, names.get(row.values.cpf) ?? []),
      ...titleNotices(row, listed[index] ?? {}, named),
      ...(matched.has(row) ? [] : boundNotices(row, bases[index])),
      ...revocationNotices(row, matched.get(row), termsOf(before, rows, row.values), isRevoked),
    ]),
  };
};

const titleNotices = (
  { line }: SheetRow,
  entry: Record<string, unknown>,
  named: readonly string[],
): SheetNotice[] => {
  const role = typeof entry.role === 'string' && proposedRole(entry as Representative, named);
  if (!role) return [];

  const title = quoted(String(entry.role));
  const message = `${title} does not count as "${role}" yet; if it should, write "${role}" under "cargo" and ${title} in a column "título"`;
  return [{ line, code: 'title', field: 'role', message, title: String(entry.role), role }];
};

const boundNotices = ({ line }: SheetRow, { instrument }: Partial<Representative> = {}): SheetNotice[] => {
  const message = `this new term stays within the procuração "${instrument}" and ends with it; enter a new procuração in the portal or in a mandates file`;
  return instrument ? [{ line, code: 'bounded', field: 'from', message }] : [];
};

const revocationNotices = (
  { line }: SheetRow,
  updated: Representative | undefined,
  terms: readonly Representative[],
  isRevoked: (entry: Representative) => boolean,
): SheetNotice[] => {
  if (!(updated ? [updated] : terms).some(isRevoked)) return [];
  const message = updated
    ? 'this term is revoked and stays so; for a new term, give a first day on or after the revocation'
    : 'this row adds a new term for somebody who was revoked in this role';
  return [{ line, code: 'revoked', field: 'from', message }];
};

const nameNotices = ({ line, values }: SheetRow, samePerson: readonly Representative[]): SheetNotice[] => {
  const name = titleKey(String(values.name));
  const isRenamed = samePerson.length > 0 && samePerson.every((entry) => titleKey(entry.name) !== name);
  const message = 'this CPF is stored under another name; check that the CPF and the name belong together';
  return isRenamed ? [{ line, code: 'renamed', field: 'name', message }] : [];
};
