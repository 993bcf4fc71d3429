// Distinguishes total and subtotal rows from data by three kinds of evidence: a formula that adds the cells
// above, a label, and arithmetic. Without a formula or label, a row is dropped only if its first cell, which
// normally identifies the row, is empty.

import { isMissing } from '../../platform/columns/read.ts';
import { readDate } from '../../shared/written/date.ts';
import { isValue } from './header.ts';
import type { Layout } from './layout.ts';
import { type Cell, cellText, isEmpty, type Row } from './rows.ts';
import { openSums, readingsOf, type SumsAt } from './sums.ts';

type Sums = ReturnType<typeof openSums>;

/** The comparison of one number in a total row with the sum of its column in the rows above. */
export type TotalCheck = {
  readonly line: number;
  readonly column: string;
  readonly stated: string;
  readonly sum: string;
  readonly agrees: boolean;
  /** True if the row was read as data, because the evidence for a total is too weak. */
  readonly isData?: true;
  /**
   * True if nothing explains the result of this comparison of a possible total with its column's sum. Rows
   * may be missing or counted twice, so loading the file stops.
   */
  readonly isUnexplained?: true;
  /** Set if data rows follow a total that seems to end the table: the line number of the last of them. */
  readonly rowBelow?: number;
  /** True if `sum` holds the mean of the rows instead of their sum. */
  readonly isMean?: true;
};

const totalLabel =
  /^(totais|(valor |saldo )?total( gera?l| (d[aeo]s?|of)( [\p{L}\d/]+){1,3})?|grand total|totals|totalizador|soma(t[oó]ri[oa])?|sum)[\s.]*(:.*|\(.*\)|R\$|\d+ (registros?|linhas?|itens|rows?|records?))?$/iu;
const totalWord = '(?:sub-?)?(?:tota(?:is|ls?|lizador)|soma(?:t[oó]ri[oa])?|sum)(?![a-z])';
const leadingWord = new RegExp(`^${totalWord}`, 'i');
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

/**
 * Whether a number in a total row is a line count that includes the header, and perhaps the total row itself.
 */
const isLineCount = ({ stated }: TotalCheck, rows: number): boolean =>
  rows > 0 && [rows + 1, rows + 2].map(String).includes(stated);

const isProof = ({ agrees, stated }: TotalCheck): boolean => agrees && Number(stated) !== 0;

/**
 * Marks the numbers of a total row that differ from their column's sum as unexplained, unless there is
 * evidence that no row is missing: the total is a formula over the cells above, another column matches its
 * sum (the differing number may be an average), or rounding explains the difference.
 */
const withUnexplained = (checks: readonly TotalCheck[], row: Row, rows: number): readonly TotalCheck[] =>
  row.sumsAbove ||
  checks.some((check) => Number(check.stated) !== 0 && (check.agrees || isRounded(check, rows)))
    ? checks
    : checks.map((check) =>
        check.agrees || isLineCount(check, rows) ? check : { ...check, isUnexplained: true },
      );

/**
 * Whether a number is at least half the sum of its column in the rows above. In a row with an empty first
 * cell, that suggests an unlabelled total rather than data.
 */
const isLarge = ({ stated, sum }: TotalCheck): boolean =>
  Number(sum) !== 0 && 2 * Math.abs(Number(stated)) >= Math.abs(Number(sum));

const asQuestion = (check: TotalCheck): TotalCheck => ({ ...check, isData: true, isUnexplained: true });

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
    if (!readings || (column === 0 && labelAt === 1)) return [];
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
    // Ignore a number that is the row count rather than a sum.
    if (!agrees && starts.some(({ rows }) => stated === String(now.rows - rows))) return [];
    const name = title || `column_${column + 1}`;
    return [{ line, column: name, stated, sum: sum.toFixed(placesOf(stated)), agrees }];
  });
};

/**
 * The number of earlier totals to remember. A total may cover all rows, or only those since one of these
 * totals.
 */
const maxGroups = 100;
const maxReported = 10;
/** If more rows than this follow a total, they are treated as another section of the table. */
const maxSummaryRows = 3;

/**
 * The classification of a possible total row. `closing` is a total if no data follows it, and `doubtful` is
 * kept as data although it resembles a total.
 */
export type Verdict = {
  readonly kind: 'total' | 'closing' | 'doubtful';
  readonly checks: readonly TotalCheck[];
};

const report = (doubted: TotalCheck[], checks: readonly TotalCheck[]): void => {
  for (const check of checks)
    if (doubted.length < maxReported || (check.isUnexplained && !doubted.some((one) => one.isUnexplained)))
      doubted.push(check);
};

/**
 * Checks a first row that is labelled as a total against the rows below it. `sums` includes that row unless
 * it was skipped.
 */
const openingChecks = (
  layout: Layout,
  sums: Sums,
  opening: Row,
  isSkipped: boolean,
): readonly TotalCheck[] => {
  const [now, own] = [sums.now(), openSums(layout.header.length)];
  if (!isSkipped) own.addRow(opening.cells);
  const checks = compare(layout, sums.markOf, opening, [own.now()], now);
  if (isSkipped) return withUnexplained(checks, opening, now.rows);
  return now.rows < 3 ? [] : checks.filter(isProof).map(asQuestion);
};

/**
 * Returns the verdict `doubtful` for a row that resembles a total but is kept as data. If it is probably a
 * total (`isLikely`) and is the last row, loading stops for the user to decide.
 */
const openVerdict = (checks: readonly TotalCheck[], isLikely: boolean): Verdict => ({
  kind: 'doubtful',
  checks: isLikely ? checks.map(asQuestion) : checks,
});

/**
 * Classifies a row labelled as an average, such as `Média`, in a table without a total. Even if its number
 * equals the column's mean, the row may be ordinary data: `Média` also means "medium".
 */
const meanVerdict = (layout: Layout, sums: Sums, row: Row, skipTotals: boolean): Verdict | undefined => {
  const { rows, values } = sums.now();
  if (rows < 2) return undefined;
  const means = { rows, values: values.map((sum) => sum / rows) };
  const checks = compare(layout, sums.markOf, row, [{ rows: 0, values: values.map(() => 0) }], means)
    .filter(isProof)
    .map((check): TotalCheck => ({ ...check, isMean: true }));
  if (checks.length === 0) return undefined;
  return skipTotals ? { kind: 'closing', checks: [] } : openVerdict(checks, true);
};

/**
 * Classifies the rows of one table as totals or data, in order. Every data row must be added to `sums`. With
 * `skipTotals`, an ambiguous row counts as a total instead of stopping the load.
 */
export const openTotals = (layout: Layout, skipTotals = false) => {
  const sums = openSums(layout.header.length);
  const start = sums.now();
  const groups: SumsAt[] = [];
  let agreeing: readonly TotalCheck[] = [];
  const doubted: TotalCheck[] = [];
  /** The first row, if it is labelled as a total. It may be the sum of the rows below it. */
  let opening: Row | undefined;
  /** The number of data rows above the latest total that matched the sum of all of them. */
  let provedRows: number | undefined;
  /** True if the last total is labelled as the grand total and matches the sum of all rows. */
  let isClosed = false;
  let hasKeylessData = false;

  const judge = (row: Row): Verdict | undefined => {
    const label = labelOf(row.cells, layout);
    if (!label && !row.sumsAbove)
      return mayBeMean(row) ? meanVerdict(layout, sums, row, skipTotals) : undefined;
    const now = sums.now();
    if (now.rows === 0 && label === 'total' && !row.problem) opening ??= row;
    if (skipTotals && row === opening) return { kind: 'total', checks: [] };
    const starts = [start, ...groups.filter(({ rows }) => rows < now.rows)];
    const isComparable = !row.problem && (now.rows > 0 || label === 'total');
    const checks = isComparable ? compare(layout, sums.markOf, row, starts, now) : [];
    const addsUp = checks.some(isProof);
    const allAddUp = addsUp && checks.every(({ agrees }) => agrees);
    // With only one data row above, matching its sum proves little: two rows may well have the same amount.
    const isProved = now.rows > 1 && (label === 'possible' ? addsUp : allAddUp);
    const isTotal =
      label === 'subtotal' ||
      (row.sumsAbove && (label !== undefined || addsUp || isEmpty(row.cells[0]))) ||
      (label === 'total' ? addsUp : isProved);
    const coversAll = isTotal && addsUp && compare(layout, sums.markOf, row, [start], now).some(isProof);
    if (coversAll) provedRows = now.rows;
    if (isTotal) isClosed = coversAll && label === 'total';
    if (isTotal && groups.push(now) > maxGroups) groups.shift();
    const isLikely =
      label === 'keyless'
        ? !hasKeylessData && checks.some(isLarge)
        : allAddUp && leadingWord.test(cellText(row.cells[0]));
    if (isTotal || label === 'total' || (isLikely && skipTotals))
      return { kind: isTotal ? 'total' : 'closing', checks: withUnexplained(checks, row, now.rows) };
    hasKeylessData ||= label === 'keyless';
    return label === 'keyless' && !isLikely ? undefined : openVerdict(checks, isLikely);
  };

  return {
    sums,
    /**
     * Decides whether a row, with one cell per column, is or may be a total. Returns undefined for an
     * ordinary data row.
     */
    judge,
    /** Records how a row that was skipped as a total compares with the column sums. */
    confirm: (checks: readonly TotalCheck[]): void => {
      if (checks.some(({ agrees }) => agrees)) agreeing = checks.filter(({ agrees }) => agrees);
      report(
        doubted,
        checks.filter(({ agrees }) => !agrees),
      );
    },
    /**
     * Records how a row that was kept as data, although it resembles a total, compares with the column sums.
     */
    doubt: (checks: readonly TotalCheck[]): void =>
      report(
        doubted,
        checks.flatMap(({ isUnexplained, ...check }): TotalCheck[] => {
          if (check.isData) return [asQuestion(check)];
          return check.agrees || check.line === opening?.line ? [] : [{ ...check, isData: true }];
        }),
      ),
    /**
     * Returns the comparisons with the column sums, for the last total that matched and for the first few
     * doubtful totals. `lastLine` is the line of the last data row.
     */
    checks: (lastLine: number): TotalCheck[] => {
      const rowsBelow = sums.now().rows - (provedRows ?? -Infinity);
      // If a grand total matches the sum of all rows, totals that do not match are no error: they are assumed
      // to cover a subset, such as only the credit entries.
      const others = rowsBelow === 0 ? doubted.map(({ isUnexplained: _, ...check }) => check) : doubted;
      const mayBeSummary = isClosed && rowsBelow > 0 && rowsBelow <= maxSummaryRows;
      const last = agreeing.map(
        (check, at): TotalCheck =>
          mayBeSummary && at === 0 ? { ...check, rowBelow: lastLine, isUnexplained: true } : check,
      );
      return [...last, ...others, ...(opening ? openingChecks(layout, sums, opening, skipTotals) : [])];
    },
  };
};
