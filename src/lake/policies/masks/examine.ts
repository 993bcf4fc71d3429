/** Looks for personal data in a table's files. */
import { allRows, type DuckSession, quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import {
  cpfEvidence,
  cpfLikePattern,
  kindBesideCpfs,
  mentionsCpfs,
  type PersonalKind,
} from '../../../shared/personal-columns.ts';
import { sumOf } from '../../../shared/sum.ts';
import { declaredPersonal, hasLink } from '../../iceberg/governance.ts';
import type { DataFile } from '../../iceberg/manifests/data-file.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import type { RememberedMasks } from '../../iceberg/remembered-masks.ts';
import { decodeValue } from '../../iceberg/scan/bounds.ts';
import { planFiles, type ScanPlan } from '../../iceberg/scan/scan.ts';
import type { Field } from '../../iceberg/schema/schema.ts';
import type { Lake, Table } from '../../iceberg/table.ts';
import { silverTrackingColumns } from '../../layouts/layouts.ts';
import { scanGroups } from '../../scan.ts';
import { inGroups, type SearchDeps, withSearchDeps } from '../../scan-groups.ts';
import { rowHash } from '../decide.ts';

type Column = Pick<Field, 'name' | 'type'>;

/** The most values that are judged of one column, and the most bytes of files that are searched for them. */
const sampleSize = 500;
const maxBytes = 128 * 1024 * 1024;

/** Up to this size, a commit's texts are sampled even in columns that an earlier one examined. */
const smallCommitBytes = 8 * 1024 * 1024;

const isText = ({ type }: Column): boolean => type === 'string';
const isNested = ({ type }: Column): boolean => typeof type !== 'string';
const isWholeNumber = ({ type }: Column): boolean => /^(long|double|decimal\(\d+, ?0\))$/.test(String(type));

const mayBePersonal = (column: Column): boolean =>
  (isText(column) || isNested(column) || isWholeNumber(column)) &&
  ![...silverTrackingColumns, rowHash].includes(column.name);

/** The columns whose values an examination reads: whole, for CPFs, or only the first rows, for texts. */
type Reading = { readonly forCpfs: readonly Column[]; readonly forTexts: readonly Column[] };

/** The values that were read, by column name. */
type Samples = { readonly cpfLike: Map<string, string[]>; readonly texts: Map<string, string[]> };

const noSamples = (): Samples => ({ cpfLike: new Map(), texts: new Map() });

const sampleInto = async (
  { connection }: DuckSession,
  relation: string,
  { forCpfs, forTexts }: Reading,
  { cpfLike, texts }: Samples,
): Promise<void> => {
  const valueSql = ({ name }: Column): string => `${quoteName(name)}::VARCHAR`;

  for (const column of forCpfs.filter(({ name }) => (cpfLike.get(name)?.length ?? 0) < sampleSize)) {
    const rows = await allRows(
      connection,
      `FROM (SELECT ${valueSql(column)} AS __value FROM ${relation})
       WHERE strlen(__value) BETWEEN 9 AND 20 AND regexp_full_match(__value, ${quoteText(` *(?:${cpfLikePattern}) *`)})
       LIMIT ${sampleSize}`,
    );
    cpfLike.set(column.name, [
      ...(cpfLike.get(column.name) ?? []),
      ...rows.map((row) => String(row['__value'])),
    ]);
  }

  if (forTexts.length === 0 || texts.size > 0) return;
  const list = forTexts.map((column, at) => `left(${valueSql(column)}, 20000) AS __${at}`);
  const rows = await allRows(connection, `SELECT ${list.join(', ')} FROM ${relation} LIMIT ${sampleSize}`);
  for (const [at, { name }] of forTexts.entries()) {
    texts.set(
      name,
      rows.flatMap((row) => (row[`__${at}`] ? [String(row[`__${at}`])] : [])),
    );
  }
};

/**
 * Adds what the samples show to a table's masks. A column that was examined before counts as stored earlier.
 * @param isLinked whether a `via` link says whose the rows are, as a column of CPFs does
 */
const judge = (
  masks: RememberedMasks,
  columns: readonly Column[],
  { cpfLike, texts }: Samples,
  isLinked: boolean,
): RememberedMasks => {
  const found = { ...masks.found };
  const numbers = new Set(masks.numbers);
  const note = ({ name }: Column, kind: PersonalKind): void => {
    const column = name.toLowerCase();
    const known = found[column];
    const isEarlier = known ? known.isEarlier : masks.examined?.includes(column);
    if (!known || (kind === 'cpf' && known.kind === 'text'))
      found[column] = { kind, ...(isEarlier && { isEarlier }) };
  };

  for (const column of columns) {
    const name = column.name.toLowerCase();
    const evidence = cpfEvidence(column.name, cpfLike.get(column.name) ?? [], numbers.has(name));
    if (evidence === 'cpfs') note(column, 'cpf');
    if (evidence === 'numbers') numbers.add(name);
  }

  const cpfs = [...cpfLike].flatMap(([name, values]) =>
    found[name.toLowerCase()]?.kind === 'cpf' ? values : [],
  );
  const isOfPeople = isLinked || Object.values(found).some(({ kind }) => kind === 'cpf');
  for (const column of columns) {
    const sample = texts.get(column.name) ?? [];
    const beside =
      isOfPeople && kindBesideCpfs({ name: column.name, isText: !isWholeNumber(column) }, sample);
    if (beside) note(column, beside);
    else if (mentionsCpfs(sample, cpfs)) note(column, 'text');
  }

  const examined = new Set([...(masks.examined ?? []), ...columns.map(({ name }) => name.toLowerCase())]);
  return { ...masks, found, examined: [...examined], numbers: [...numbers] };
};

const hasValues = ({ id }: Field, { records, nullCounts }: DataFile): boolean =>
  (nullCounts?.get(id) ?? 0) < records;

/** Whether a file's bounds allow a CPF in a column: a text that starts with a digit, or a number of nine to eleven. */
const mayHaveCpfs = (field: Field, file: DataFile): boolean => {
  if (isNested(field) || !hasValues(field, file)) return false;

  const [lower, upper] = [file.lowerBounds?.get(field.id), file.upperBounds?.get(field.id)];
  if (!lower || !upper) return true;
  if (isText(field)) return (lower[0] ?? 0) <= '9'.charCodeAt(0);
  return (
    Number(decodeValue(field.type, upper) ?? Infinity) >= 1e8 &&
    Number(decodeValue(field.type, lower) ?? 0) < 1e11
  );
};

/** Picks files from all over the list, up to `maxBytes`, and at least the smallest. */
const someOf = (files: readonly DataFile[]): DataFile[] => {
  const step = Math.ceil(sumOf(files, ({ bytes }) => bytes) / maxBytes);
  const bySize = files.toSorted((one, other) => one.bytes - other.bytes);
  return bySize.filter((_, at) => at % step === 0).slice(0, 200);
};

const sampleFiles = async (deps: SearchDeps, plan: ScanPlan, reading: Reading): Promise<Samples> => {
  const samples = noSamples();
  for await (const rows of scanGroups(deps, plan, inGroups(deps, plan.files))) {
    await sampleInto(deps.session, rows, reading, samples);
  }
  return samples;
};

/** Where to read the files: in the caller's session, or else in a new one. */
export type ExamineDeps = SearchDeps | { readonly lake: Lake };

/** Returns a table's masks with those that these data files need. It reads no file whose bounds rule CPFs out. */
export const examineFiles = async (
  deps: ExamineDeps,
  table: Table,
  all: readonly DataFile[],
  masks: RememberedMasks,
  isLinked: boolean,
): Promise<RememberedMasks> => {
  const files = all.filter(({ content }) => content === 'data');
  const schema = currentSchema(table.metadata);
  const columns = schema.fields.filter(
    (field) => mayBePersonal(field) && files.some((file) => hasValues(field, file)),
  );

  const isSmall = sumOf(files, ({ bytes }) => bytes) <= smallCommitBytes;
  const open = columns.filter(({ name }) => masks.found[name.toLowerCase()] === undefined);
  const forCpfs = open.filter((field) => files.some((file) => mayHaveCpfs(field, file)));
  const isNew = ({ name }: Field): boolean => !masks.examined?.includes(name.toLowerCase());
  const forTexts = open.filter((field) => !isWholeNumber(field) && (isSmall || isNew(field)));
  if (forCpfs.length + forTexts.length === 0) return judge(masks, columns, noSamples(), isLinked);

  const scanned = someOf(files).map((file) => ({
    file: { sequenceNumber: 0, fileSequenceNumber: 0, snapshotId: '', ...file },
    deletes: [],
  }));
  const plan = { table, schema, snapshotId: null, files: scanned, total: { files: 0, bytes: 0, records: 0 } };
  const sample = (search: SearchDeps): Promise<Samples> => sampleFiles(search, plan, { forCpfs, forTexts });
  const samples = await ('session' in deps ? sample(deps) : withSearchDeps(deps.lake, sample));
  return judge(masks, columns, samples, isLinked);
};

/** Returns the masks of a table that was linked after its last commit. It judges by column names, and reads no file. */
export const examineLinked = (table: Table, masks: RememberedMasks): RememberedMasks =>
  judge(masks, currentSchema(table.metadata).fields.filter(mayBePersonal), noSamples(), true);

/** Examines the rows of a table that no commit has examined, because an earlier release or another engine wrote them. */
export const examineStored = async (
  deps: ExamineDeps,
  table: Table,
  masks: RememberedMasks,
): Promise<RememberedMasks> => {
  const { files } = await planFiles(deps.lake, table);
  const { found, ...rest } = await examineFiles(
    deps,
    table,
    files.map(({ file }) => file),
    masks,
    hasLink(declaredPersonal(table.metadata.properties)),
  );

  const earlier = Object.entries(found).map(([column, { kind }]) => [column, { kind, isEarlier: true }]);
  return { ...rest, found: { ...Object.fromEntries(earlier), ...masks.found } };
};

/** Returns the masks that a table would have after storing the rows of a relation. */
export const examineRows = async (
  session: DuckSession,
  relation: string,
  all: readonly Column[],
  masks: RememberedMasks,
  isLinked: boolean,
): Promise<RememberedMasks> => {
  const columns = all.filter(mayBePersonal);
  const reading = {
    forCpfs: columns.filter((column) => !isNested(column)),
    forTexts: columns.filter((column) => !isWholeNumber(column)),
  };

  const samples = noSamples();
  await sampleInto(session, relation, reading, samples);
  return judge(masks, columns, samples, isLinked);
};
