import {
  cpfColumns,
  type DataFile,
  declaredPersonal,
  declarePersonal,
  findTable,
  heldCopyText,
  type Lake,
  ownPolicy,
  type PersonalColumn,
  type Table,
} from '../lake/lake.ts';
import { ExpectedError } from '../platform/cli/errors.ts';
import { quoteText } from '../platform/duckdb/session.ts';
import { messageOf } from '../shared/errors.ts';
import type { LoadRequest } from './request.ts';
import type { Work } from './work.ts';

type PersonalColumns = NonNullable<LoadRequest['personal']>;

export type PersonalFlags = { personal?: readonly string[]; retain?: string; ground?: string };

const oneOf = <const Word extends string>(
  known: readonly Word[],
  words: readonly string[],
): Word | undefined => known.find((word) => words.includes(word));

/** Reads `--personal cpf:delete,nome:hidden`, `--retain assinado_em:1825` and `--ground`. @throws ExpectedError */
export const personalOf = ({ personal = [], retain, ground }: PersonalFlags): PersonalColumns | undefined => {
  const [, from, days] = /^(.+):([1-9]\d{0,5})$/.exec(retain ?? '') ?? [];
  if (retain !== undefined && !from)
    throw new ExpectedError('--retain: expected COLUMN:DAYS, such as assinado_em:1825');
  const columns = personal.map((text): [string, Partial<PersonalColumn>] => {
    const [name = '', ...words] = text.split(':');
    const [shown, erase] = [
      oneOf(['masked', 'hidden', 'clear'], words),
      oneOf(['delete', 'anonymise'], words),
    ];
    if (name === '' || words.length > Number(Boolean(shown)) + Number(Boolean(erase)))
      throw new ExpectedError(
        `--personal: expected COLUMN[:masked|hidden|clear][:delete|anonymise], found ${text}`,
      );
    const kept = erase && from ? { retain: { from, days: Number(days) } } : {};
    return [
      name,
      { ...(shown && { shown }), ...(erase && { erase }), ...kept, ...(ground ? { ground } : {}) },
    ];
  });
  if (from && !columns.some(([, { erase }]) => erase))
    throw new ExpectedError(
      '--retain limits an erasure: it needs --personal COLUMN:delete or COLUMN:anonymise',
    );
  if (ground !== undefined && columns.length === 0) throw new ExpectedError('--ground needs --personal');
  return columns.length > 0 ? Object.fromEntries(columns) : undefined;
};

/**
 * @throws ExpectedError if a declaration names an unknown column, which would leave the intended column
 * unprotected
 */
export const requirePersonalColumns = (
  personal: PersonalColumns | undefined,
  columns: readonly { name: string }[],
): void => {
  const named = Object.entries(personal ?? {}).flatMap(([name, { retain }]) => [
    name,
    ...(retain ? [retain.from] : []),
  ]);
  const missing = named.filter((wanted) => !columns.some(({ name }) => name === wanted));
  if (missing.length > 0)
    throw new ExpectedError(
      `--personal or --retain: no column ${missing.join(', ')}; the columns are ${columns.map(({ name }) => name).join(', ')}`,
    );
};

/**
 * Adds personal-data declarations to the table. Earlier declarations are kept, except for the settings that
 * are given again.
 */
export const addPersonal = async (
  lake: Lake,
  table: Table,
  personal: PersonalColumns | undefined,
): Promise<Table> => {
  if (!personal) return table;
  const known = Object.fromEntries(declaredPersonal(table.metadata.properties));
  const changed = Object.entries(personal).map(([name, column]) => [
    name,
    { shown: 'masked', ...known[name], ...column },
  ]);
  return declarePersonal(lake, table, { ...known, ...Object.fromEntries(changed) });
};

/**
 * Warns about columns of `relation` that contain CPFs, but that neither the table nor an access policy
 * declares as personal data.
 */
export const noteUndeclared = async (
  { deps: { lake, policies }, request, session, notices }: Work,
  relation: string,
  columns: readonly { name: string; type: string }[],
): Promise<void> => {
  if (!policies) return;
  const { personal } = ownPolicy(
    policies,
    request.table,
    (await findTable(lake, request.table))?.metadata.properties,
  );
  const others = columns.filter(({ name }) => !personal.has(name.toLowerCase()) && !request.personal?.[name]);
  const found = await cpfColumns(session, relation, others);
  if (found.length > 0)
    notices.push(
      `CPFs in ${found.join(', ')} are not declared personal, so they are neither masked nor erased: add --personal ${found[0]} to mask them, or --personal ${found[0]}:delete to let \`lastro erase\` delete their rows too`,
    );
};

/**
 * Warns about columns that contain CPFs but are not declared personal. Samples only the smallest data file
 * that the load wrote.
 */
export const noteUndeclaredIn = async (
  work: Work,
  files: readonly DataFile[],
  columns: readonly { name: string; type: string }[],
): Promise<void> => {
  const [file] = files.filter(({ content }) => content === 'data').sort((a, b) => a.bytes - b.bytes);
  if (!file) return;
  using held = await work.deps.files.hold([file.path]);
  await noteUndeclared(work, `read_parquet(${quoteText(held.localPath(file.path))})`, columns);
};

/** Says where the held rows are that a committed load replaced. If copying them fails, their snapshot still has them. */
export const noteHeldRows = async ({ deps, request, notices }: Work): Promise<void> => {
  try {
    const copies = (await deps.lake.holds?.keep(request.table)) ?? [];
    notices.push(...copies.map(heldCopyText));
  } catch (error) {
    notices.push(
      `replaced rows under a legal hold are not copied yet, and maintenance will try again: ${messageOf(error)}`,
    );
  }
};
