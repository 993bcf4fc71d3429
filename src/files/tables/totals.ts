// A total adds up, and either has a total's label or is an unlabelled last row. A last row labelled just `Total` is
// one too, unless data rows have that label. Everything else is data.

import { isMissing } from '../../platform/columns/read.ts';
import { hasWord } from '../../platform/columns/vocabulary.ts';
import { readDate } from '../../shared/written/date.ts';
import { isValue } from './header.ts';
import type { Layout } from './layout.ts';
import { type Cell, cellText, isEmpty, type Row } from './rows.ts';
import { openSums, readingsOf, type SumsAt } from './sums.ts';

/** The comparison of one number in a total row with the sum of its column in the rows above. */
export type TotalCheck = {
  readonly line: number;
  readonly column: string;
  readonly stated: string;
  readonly sum: string;
  readonly agrees: boolean;
  /** True if the row was read as data, because the evidence for a total is too weak. */
  readonly isData?: true;
  /** True if an amount disagrees and nothing explains it. Rows may be missing, so a load stops. */
  readonly isUnexplained?: true;
  /** Set if data rows follow a total that seems to end the table: the line number of the last of them. */
  readonly rowBelow?: number;
  /** True if `sum` holds the mean of the rows instead of their sum. */
  readonly isMean?: true;
};

const totalLabel =
  /^(totais|(valor |saldo )?total( gera?l| (d[aeo]s?|of)( [\p{L}\d/]+){1,3})?|grand total|totals|totalizador|soma(t[oó]ri[oa])?|sum)[\s.]*(:.*|\(.*\)|R\$|\d+ (registros?|linhas?|itens|rows?|records?))?$/iu;
const totalWord = '(?:sub-?)?(?:tota(?:is|ls?|lizador)|soma(?:t[oó]ri[oa])?|sum)(?![a-z])';
/** `Total de clientes` may be an indicator, so such a row must add up. */
const qualifiedLabel = /^[^:(]* (d[aeo]s?|of) |^(valor|saldo) /i;
const possibleLabel = new RegExp(String.raw`^(?:[^\t,;|"\r\n]* )?${totalWord}`, 'i');
const summaryWord =
  '(?:m[eé]di(?:a|ana|an)|m[ií]n(?:imo|imum)?|m[aá]x(?:imo|imum)?|average|avg|mean|count|contagem|quantidade|qtde?|desvio|saldo (?:final|atual)|(?:ticket|valor|prazo) m[eé]dio)(?![a-zà-ú])';
const summaryLabel = new RegExp(`^${summaryWord}`, 'i');
const meanLabel = /^(m[eé]dia|average|avg|mean|(ticket|valor|prazo) m[eé]dio)(?![a-zà-ú])/i;
const countOfRows = /^\d+ \p{L}+$/u;

/**
 * Returns a regular expression for the start of any CSV line that may be a total row. Such lines are always
 * split into cells.
 */
export const totalLineStart = ({ hasKeys }: Layout, separator: string): string =>
  String.raw`(?:"?[\d/.-]{8,10}"?${separator})?[${separator}"]*(?:[^\t,;|"\r\n]* )?(?i:${totalWord})|[${separator}"]*(?i:${summaryWord})${hasKeys ? `|(?:"")?${separator}` : ''}`;

/**
 * The kind of label on a row that may be a total. `possible`: a text such as `Sul Total`, which may also be a
 * company's name. `mixed`: `Total` beside other text or after a date, where it may be ordinary data.
 * `keyless`: the row has an empty first cell and otherwise only numbers.
 */
type Label = 'subtotal' | 'total' | 'possible' | 'mixed' | 'keyless';

/**
 * Classifies how strongly a row's label (its first non-empty cell) suggests a total row; undefined if it does
 * not. `cells` must have one cell per column of the table.
 */
export const labelOf = (cells: readonly Cell[], { hasKeys, rawWidth }: Layout): Label | undefined => {
  const at = cells.findIndex((cell) => !isEmpty(cell));
  const label = cells[at];
  if (typeof label === 'string' && possibleLabel.test(label)) {
    const rest = cells.slice(at + 1).filter((cell) => !isEmpty(cell) && !isMissing(cellText(cell)));
    const isCount = (cell: Cell): boolean => typeof cell === 'string' && countOfRows.test(cell);
    if (rest.every((cell) => isValue(cell) || isCount(cell))) {
      if (at === 0 && /^sub-?total\b/i.test(label)) return 'subtotal';
      if (totalLabel.test(label)) return 'total';
    }
    if (rest.every((cell) => readingsOf(cell) || isCount(cell))) return 'possible';
    return totalLabel.test(label) ? 'mixed' : undefined;
  }
  const next = cells[at + 1];
  if (typeof next === 'string' && totalLabel.test(next)) {
    // In a spreadsheet, the word `Total` may follow a merged cell that names the group of rows being
    // totalled.
    if (rawWidth === undefined) return 'possible';
    if (at === 0 && /^[\d/.-]{8,10}$/.test(cellText(label)) && readDate(cellText(label))) return 'mixed';
  }
  return hasKeys && at > 0 && cells.every((cell) => isEmpty(cell) || readingsOf(cell))
    ? 'keyless'
    : undefined;
};

/**
 * Whether a row has only numbers beside a summary label such as `Média` (mean). Unless the row is below a
 * total, it may be ordinary data: `Média` also means "medium".
 */
export const isSummary = ({ cells, problem }: Row): boolean => {
  const [label, ...rest] = cells.filter((cell) => !isEmpty(cell));
  return (
    !problem &&
    summaryLabel.test(cellText(label)) &&
    rest.every((cell) => readingsOf(cell) || isMissing(cellText(cell)))
  );
};

/** Whether a row has only numbers beside a label that means "average", such as `Média`. */
export const mayBeMean = (row: Row): boolean =>
  meanLabel.test(cellText(row.cells.find((cell) => !isEmpty(cell)))) && isSummary(row);

const placesOf = (number: string): number =>
  Math.min(12, Math.max(2, /\.(\d+)$/.exec(number)?.[1]?.length ?? 0));

const isClose = (stated: string, sum: number): boolean =>
  Math.abs(Number(stated) - sum) <= 0.5 * 10 ** -placesOf(stated) + 1e-15 * Math.abs(sum);

/**
 * Whether rounding of the rows' amounts explains the difference between a total and their sum. The tolerance
 * grows with the square root of the row count.
 */
const isRounded = ({ stated, sum }: TotalCheck, rows: number): boolean =>
  Math.abs(Number(stated) - Number(sum)) <= Math.sqrt(rows) * 10 ** -placesOf(stated);

const isProof = ({ agrees, stated }: TotalCheck): boolean => agrees && Number(stated) !== 0;

/** Keeps a disagreement unexplained only if no formula, other column or rounding shows that the rows are complete. */
const explained = (checks: readonly TotalCheck[], row: Row, rows: number): readonly TotalCheck[] =>
  row.sumsAbove ||
  checks.some(
    (check) => Number(check.stated) !== 0 && (check.agrees || isRounded(check, rows) || isHalf(check)),
  )
    ? checks.map(asNotice)
    : checks;

/** A report that lists regions among their states has every amount twice, and lacks no row. */
export const isHalf = ({ stated, sum }: TotalCheck): boolean => isClose(sum, 2 * Number(stated));

const asNotice = ({ isUnexplained: _, ...check }: TotalCheck): TotalCheck => check;

/**
 * Compares each number of a possible total row with its column's sum. A total may cover only the rows since
 * an earlier total, so each of `starts` (the running sums at an earlier row) gives a candidate sum up to
 * `now`, and the closest is used.
 */
const compare = (
  { header }: Layout,
  markOf: (column: number) => number | undefined,
  { line, cells }: Row,
  starts: readonly SumsAt[],
  now: SumsAt,
): TotalCheck[] => {
  // A number in the first column, just before a label such as `Total`, is an identifier and not a sum.
  const labelAt = cells.findIndex((cell) => typeof cell === 'string' && possibleLabel.test(cell));
  return header.flatMap((title, column) => {
    const readings = readingsOf(cells[column]);
    if (
      !readings ||
      (column === 0 && labelAt === 1) ||
      (hasWord(title, 'code') && !hasWord(title, 'money', 'quantity'))
    )
      return [];
    const proved = markOf(column);
    const ways = [1, 0].flatMap((mark) => {
      const stated = readings[mark] ?? readings[1 - mark] ?? '';
      const sumSince = ({ values }: SumsAt): number =>
        (now.values[2 * column + mark] ?? 0) - (values[2 * column + mark] ?? 0);
      const isPossible = proved === undefined ? readings[mark] !== undefined : proved === mark;
      return isPossible ? starts.map((from) => ({ stated, sum: sumSince(from) })) : [];
    });
    const distance = (way: (typeof ways)[number]): number => Math.abs(Number(way.stated) - way.sum);
    const { stated, sum } = ways.reduce((best, way) => (distance(way) < distance(best) ? way : best));
    const agrees = isClose(stated, sum);
    const check = {
      line,
      column: title || `column_${column + 1}`,
      stated,
      sum: sum.toFixed(placesOf(stated)),
      agrees,
    };
    if (agrees) return [check];

    const text = cellText(cells[column]);
    const isRowCount = starts.some(({ rows }) => stated === String(now.rows - rows));
    const isLineCount = now.rows > 0 && [now.rows + 1, now.rows + 2].map(String).includes(stated);
    if (isRowCount || isLineCount || text.includes('%') || hasWord(title, 'rate')) return [];

    const isAmount =
      hasWord(title, 'money', 'measure') || (title + text).includes('R$') || /\.\d\d?$/.test(stated);
    return [isAmount ? { ...check, isUnexplained: true as const } : check];
  });
};

/** The number of earlier totals to remember. A total covers all rows, or those since one of them. */
const maxGroups = 100;
const maxReported = 10;
/** If more rows than this follow a total, they are another section of the table. */
const maxSummaryRows = 3;

/**
 * A `closing` row is a total if no data follows it, and a `partial` one if a total follows it. A `doubtful` row is
 * data, and is reported if it is the last.
 */
export type Verdict = {
  readonly kind: 'total' | 'closing' | 'partial' | 'doubtful';
  readonly checks: readonly TotalCheck[];
};

export const labelText = ({ cells }: Row): string =>
  cellText(cells.find((cell) => !isEmpty(cell))).toLowerCase();

/**
 * Classifies the rows of one table, in order. Every data row must be added to `sums`. With `skipTotals`, the rows
 * that would be reported as possible totals are totals.
 */
export const openTotals = (layout: Layout, skipTotals = false) => {
  const sums = openSums(layout.header.length);
  const start = sums.now();
  const groups: SumsAt[] = [];
  const dataLabels = new Set<string>();
  const reported: TotalCheck[] = [];
  let agreeing: readonly TotalCheck[] = [];
  let hasKeylessData = false;
  let opening: Row | undefined;
  /** The latest total that is the sum of all rows above it. */
  let grand: { rows: number; isLabelled: boolean } | undefined;

  const against = (row: Row, starts: readonly SumsAt[], now = sums.now()): TotalCheck[] =>
    row.problem ? [] : compare(layout, sums.markOf, row, starts, now);
  const report = (checks: readonly TotalCheck[]): void => {
    for (const check of checks)
      if (
        reported.length < maxReported ||
        (check.isUnexplained && !reported.some((one) => one.isUnexplained))
      )
        reported.push(check);
  };

  const judgeMean = (row: Row): Verdict | undefined => {
    const { rows, values } = sums.now();
    const [check] =
      rows < 2
        ? []
        : against(row, [start], { rows, values: values.map((sum) => sum / rows) }).filter(isProof);
    return (
      check &&
      (skipTotals
        ? { kind: 'closing', checks: [] }
        : { kind: 'doubtful', checks: [{ ...check, isMean: true }] })
    );
  };

  const judge = (row: Row): Verdict | undefined => {
    const label = labelOf(row.cells, layout);
    if (!label && !row.sumsAbove) return mayBeMean(row) ? judgeMean(row) : undefined;

    const now = sums.now();
    if (now.rows === 0 && label === 'total' && !opening && (skipTotals || layout.opensWithTotal)) {
      opening = row;
      return { kind: 'total', checks: [] };
    }

    const found = against(row, [start, ...groups.filter(({ rows }) => rows < now.rows)], now);
    const checks = now.rows > 0 || label === 'total' ? explained(found, row, now.rows) : [];
    const isCategory = dataLabels.has(labelText(row));
    const addsUp = checks.some(
      (check) =>
        isProof(check) ||
        (label === 'total' && /\.\d*[1-9]/.test(check.stated) && isRounded(check, now.rows)),
    );
    const allAddUp = addsUp && checks.every(({ agrees }) => agrees);
    const isTotal = {
      subtotal: true,
      total: isCategory ? allAddUp && now.rows > 1 : addsUp,
      // Two rows may well have the same amount, so the sum of one row proves only a label that starts with `Total`.
      possible: addsUp && (now.rows > 1 || /^total/.test(labelText(row))),
      mixed: allAddUp && (now.rows > 1 || skipTotals),
      // The last row of a group, unless other rows show that data may lack a key.
      keyless: allAddUp && (skipTotals || (now.rows > 1 && !hasKeylessData)),
    };

    if (label ? isTotal[label] || row.sumsAbove : addsUp || isEmpty(row.cells[0])) {
      if (against(row, [start], now).some(isProof)) grand = { rows: now.rows, isLabelled: label === 'total' };
      if (groups.push(now) > maxGroups) groups.shift();
      return { kind: 'total', checks };
    }

    hasKeylessData ||= label === 'keyless';
    if (isCategory) return undefined;
    if (label === 'keyless' && allAddUp) return { kind: 'closing', checks };
    if (label === 'keyless' && !checks.some(({ stated, sum }) => Number(stated) > Number(sum)))
      return undefined;

    const isPlain =
      label === 'total' &&
      (checks.length === 0 || grand?.rows === now.rows || !qualifiedLabel.test(labelText(row)));
    const isSkipped = skipTotals && (label === 'total' || label === 'keyless');
    return { kind: isPlain || isSkipped ? 'closing' : label === 'total' ? 'partial' : 'doubtful', checks };
  };

  return {
    sums,
    /** Judges a row that has one cell per column. Returns undefined for ordinary data. */
    judge,
    /** Records the checks of a row that was skipped as a total. */
    confirm: (checks: readonly TotalCheck[]): void => {
      if (checks.some(({ agrees }) => agrees)) agreeing = checks.filter(({ agrees }) => agrees);
      report(checks.filter(({ agrees }) => !agrees));
    },
    /** Records that a row which resembles a total was kept as data. */
    doubt: (row: Row, checks: readonly TotalCheck[]): void => {
      if (dataLabels.size < maxGroups && totalLabel.test(labelText(row))) dataLabels.add(labelText(row));
      const check = checks.find((one) => Number(one.sum) !== 0 && (one.agrees || one.isUnexplained));
      if (check) report([{ ...asNotice(check), isData: true }]);
    },
    /** The checks of the last total that agreed, and the first few others. `lastLine` is that of the last data row. */
    checks: (lastLine: number): TotalCheck[] => {
      const { rows } = sums.now();
      const rowsBelow = rows - (grand?.rows ?? -Infinity);
      const mayBeSummary = grand?.isLabelled && rowsBelow > 0 && rowsBelow <= maxSummaryRows;
      return [
        ...agreeing.map((check, at) => (mayBeSummary && at === 0 ? { ...check, rowBelow: lastLine } : check)),
        // If the grand total agrees, other totals cover a subset, such as only the credit entries.
        ...(rowsBelow === 0 ? reported.map(asNotice) : reported),
        ...(opening ? explained(against(opening, [start]), opening, rows) : []),
      ];
    },
  };
};
