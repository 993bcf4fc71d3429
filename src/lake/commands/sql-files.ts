import { basename, join } from 'node:path';
import type { TypedOptions } from '../../files/files.ts';
import { dataExtensions } from '../../files/reader-options.ts';
import { interruptOn } from '../../platform/duckdb/interrupt.ts';
import { openDuckDb, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { OnNotice } from '../../shared/notice.ts';
import { constantOf, parseStatement } from '../query/duckdb-statement.ts';
import { type LakeEngine, QueryError, type QueryOptions, querySignal } from '../query/engine.ts';
import { isNode, lower, type Node, text, visit } from '../query/parse-tree/node.ts';

export type FileReading = {
  readonly workFolder: () => Promise<string>;
  readonly reader: TypedOptions;
  readonly notice: OnNotice;
};

/**
 * A file reference in the query, at byte offset `at`. If `encoding` is set, it is the path argument of an
 * explicit `read_csv`.
 */
type Mention = {
  readonly at: number;
  readonly source: string;
  readonly pattern: string;
  readonly encoding?: Mention;
  readonly hasAlias?: boolean;
};

// DuckDB reads Parquet and JSON itself. Every other format goes through Lastro's reader.
const isJson = (extension: string): boolean => extension.includes('json');
const jsonExtensions = dataExtensions.filter(isJson).join('|');
const tableExtensions = dataExtensions.filter((each) => each !== 'parquet' && !isJson(each)).join('|');

const tableFile = new RegExp(String.raw`\.(${tableExtensions})(\.gz)?$|\.zip($|/)`, 'i');
const jsonFile = new RegExp(String.raw`\.(${jsonExtensions})(\.gz)?$`, 'i');
const mayNameFile = new RegExp(String.raw`\.(${tableExtensions}|${jsonExtensions}|zip)|read_csv`, 'i');
const literal = `(?:'(?:[^']|'')*'|"(?:[^"]|"")*")`;
const plainCall = String.raw`read_csv(?:_auto)?\s*\(\s*${literal}\s*\)`;

const findMentions = (sql: Buffer, tree: Node): Mention[] => {
  const mentions: Mention[] = [];
  const mention = (node: unknown, shape: string, pattern: unknown): Mention | undefined => {
    const at = isNode(node) ? Number(node.query_location) : Number.NaN;
    const source =
      at < sql.length ? new RegExp(`^${shape}`, 'i').exec(sql.toString('utf8', at))?.[0] : undefined;
    return source === undefined || typeof pattern !== 'string' ? undefined : { at, source, pattern };
  };
  const ofCall = (node: Node, children: unknown[]): Mention | undefined => {
    const path = constantOf(children[0])?.value;
    if (children.length === 1) return /\.zst$/i.test(text(path)) ? undefined : mention(node, plainCall, path);
    const value = children
      .filter(isNode)
      .map((child) =>
        lower(child.alias) === 'encoding'
          ? child
          : isNode(child.left) && lower(String(child.left.column_names)) === 'encoding' && child.right,
      )
      .find(Boolean);
    const [file, encoding] = [
      mention(children[0], literal, path),
      mention(value, literal, constantOf(value)?.value),
    ];
    // DuckDB supports these three encodings natively.
    return file && encoding && !/^(utf-8|utf-16|latin-1)$/i.test(encoding.pattern)
      ? { ...file, encoding }
      : undefined;
  };
  visit(tree, (node) => {
    const call = node.type === 'TABLE_FUNCTION' && isNode(node.function) ? node.function : undefined;
    const found =
      node.type === 'BASE_TABLE' &&
      node.schema_name === '' &&
      [tableFile, jsonFile].some((name) => name.test(text(node.table_name)))
        ? mention(node, literal, node.table_name)
        : call && /^read_csv(_auto)?$/.test(lower(call.function_name)) && Array.isArray(call.children)
          ? ofCall(node, call.children)
          : undefined;
    if (found && !mentions.some(({ at }) => at === found.at))
      mentions.push({ ...found, hasAlias: text(node.alias) !== '' });
  });
  return mentions;
};

/** DuckDB names a table after its file. A subquery in its place needs that name if the query uses it. */
const aliasOf = (tree: Node, pattern: string): string => {
  const name = lower(basename(pattern).split('.')[0]);
  let isUsed = false;
  visit(tree, ({ column_names: parts, relation_name: relation }) => {
    isUsed ||= lower(Array.isArray(parts) ? parts[0] : relation) === name;
  });
  return isUsed && name ? ` AS ${quoteName(name)}` : '';
};

type Rewritten = AsyncDisposable & { readonly sql: string; readonly restore: (error: unknown) => unknown };

/**
 * Returns the query with each CSV or XLSX file replaced by a temporary copy, converted by the same parser as
 * in `lastro load`.
 */
const rewrite = async (reading: FileReading, sql: string, signal: AbortSignal): Promise<Rewritten> => {
  await using cleanup = new AsyncDisposableStack();
  const edits: { at: number; source: string; replacement: string }[] = [];
  let bytes = Buffer.from(sql);
  if (mayNameFile.test(sql)) {
    const { noteJsonRecords, stageForQuery, stageAsUtf8 } = await import('../../files/files.ts');
    const session = cleanup.use(await openDuckDb({ temporaryParent: await reading.workFolder() }));
    cleanup.defer(interruptOn(signal, session.connection));
    const { tree } = await parseStatement(session.connection, sql, { localFiles: true });
    const staged = new Map<string, string>();
    for (const { pattern, encoding, hasAlias, ...place } of findMentions(bytes, tree)) {
      const scratch = {
        folder: join(session.folder, `file-${edits.length}`),
        signal,
        notice: reading.notice,
      };
      if (encoding) {
        const copy = await stageAsUtf8(scratch, pattern, encoding.pattern);
        edits.push({ ...encoding, replacement: `'utf-8'` }, { ...place, replacement: quoteText(copy) });
      } else if (jsonFile.test(pattern) && !tableFile.test(pattern) && reading.reader.records === undefined) {
        await noteJsonRecords(scratch, pattern);
      } else {
        // A subquery cannot follow TABLE, and does not survive the rewriting of a query with AT.
        const options = {
          ...reading.reader,
          withFilename: /\bfilename\b/i.test(sql),
          needsPath: /\btable\b|\bat\s*\(/i.test(sql),
        };
        const relation = staged.get(pattern) ?? (await stageForQuery(session, scratch, pattern, options));
        staged.set(pattern, relation);
        edits.push({ ...place, replacement: relation + (hasAlias ? '' : aliasOf(tree, pattern)) });
      }
    }
  }
  for (const { at, source, replacement } of edits.toSorted((a, b) => b.at - a.at))
    bytes = Buffer.concat([
      bytes.subarray(0, at),
      Buffer.from(replacement),
      bytes.subarray(at + Buffer.byteLength(source)),
    ]);
  const owned = cleanup.move();
  return {
    sql: bytes.toString(),
    // Remove the query text that DuckDB quotes in its errors: it shows the paths of temporary copies instead
    // of the user's files.
    restore: (error) =>
      edits.length > 0 && error instanceof QueryError
        ? new QueryError(error.message.replace(/\n+LINE \d+:.*$/s, ''), { cause: error, fault: error.fault })
        : error,
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
};

/**
 * Wraps the DuckDB engine so that `FROM 'file.csv'` and `read_csv('file.csv')` are parsed as `lastro load`
 * parses them. A `read_csv` with options is left to DuckDB.
 */
export const withFileReader = (engine: LakeEngine, reading: FileReading): LakeEngine => {
  const open = async (sql: string, options: QueryOptions) => {
    await using cleanup = new AsyncDisposableStack();
    const { signal, clear } = querySignal(options, new AbortController().signal);
    cleanup.defer(clear);
    const rewritten = await rewrite(reading, sql, signal).catch((error: unknown) =>
      Promise.reject(signal.reason ?? error),
    );
    cleanup.use(rewritten);
    const owned = cleanup.move();
    return { ...rewritten, signal, [Symbol.asyncDispose]: () => owned.disposeAsync() };
  };
  return {
    async *query(sql, options = {}) {
      await using query = await open(sql, options);
      try {
        yield* engine.query(query.sql, { ...options, signal: query.signal, keepsOrder: query.sql !== sql });
      } catch (error) {
        throw query.restore(error);
      }
    },
    copyTo: async (sql, target, options = {}) => {
      await using query = await open(sql, options);
      try {
        return await engine.copyTo(query.sql, target, {
          ...options,
          signal: query.signal,
          keepsOrder: query.sql !== sql,
        });
      } catch (error) {
        throw query.restore(error);
      }
    },
    close: engine.close,
  };
};
