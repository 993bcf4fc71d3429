import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { type CliContext, withOpened } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { produceOutputFile } from '../../platform/io/output-file.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import type { Store } from '../../platform/store/store.ts';
import { valueAt } from '../../shared/json-pointer.ts';
import { endOfDay } from '../../shared/local-days.ts';
import { type Selection, versionedRecordsOf, yamlEntry } from '../file/write.ts';
import { documentsUsed } from '../model/check.ts';
import { cnpj, day } from '../model/fields.ts';
import { kinds } from '../model/schema.ts';
import { readContent } from '../store/documents.ts';
import { readRecord } from '../store/records.ts';
import { parseOption } from './options.ts';

export type ExportOptions = {
  company?: string;
  at?: string;
  out?: string;
  documents?: string;
  json?: boolean;
};

/** Runs `lastro mandates export`. */
export const exportCommand = async (context: CliContext, options: ExportOptions): Promise<void> => {
  const company = options.company === undefined ? undefined : parseOption('--company', cnpj, options.company);
  const at = options.at === undefined ? undefined : parseOption('--at', day, options.at);
  const db = await context.postgres();
  if (company !== undefined && !(await readRecord(db, 'companies', company)))
    throw new ExpectedError(`no company ${company} is stored`, 1);
  // Read all pages as of one instant, so that a concurrent change is exported either completely or not at
  // all.
  const { rows } = await db.query<{ next: Date | null }>(
    "SELECT max(alterado_em) + interval '1 millisecond' AS next FROM mandatos",
  );
  const before = at === undefined ? (rows[0]?.next ?? new Date()) : new Date(endOfDay(at));
  await withOpened(openConfiguredStore(context.config()), async ({ store }) => {
    const text = fileText({ db, store }, { company, before }, options);
    await (options.out === undefined
      ? pipeline(text, context.stdout, { end: false })
      : produceOutputFile(options.out, (path) => writeFile(path, text)));
  });
};

async function* fileText(
  deps: { db: Db; store: Store },
  selection: Selection,
  options: ExportOptions,
): AsyncGenerator<string> {
  const isJson = options.json || options.out?.endsWith('.json');
  let sections = 0;
  for (const kind of kinds) {
    let count = 0;
    for await (const { text, version } of versionedRecordsOf(deps.db, kind, selection)) {
      const content: unknown = { ...JSON.parse(text), version };
      if (options.documents !== undefined)
        await writeDocuments(deps, content, options.documents, options.out);
      if (count === 0) yield isJson ? `${sections === 0 ? '{' : '\n],\n'}"${kind}": [\n` : `${kind}:\n`;
      yield isJson ? `${count === 0 ? '' : ',\n'}${JSON.stringify(content)}` : yamlEntry(content);
      count += 1;
    }
    if (count > 0) sections += 1;
  }
  if (sections === 0) yield isJson ? '{"companies": []}\n' : 'companies: []\n';
  else if (isJson) yield '\n]}\n';
}

/** Writes a record's documents to the folder, and replaces their hashes in the record with file paths. */
const writeDocuments = async (
  { db, store }: { db: Db; store: Store },
  content: unknown,
  folder: string,
  out = 'here',
): Promise<void> => {
  for (const { text, path } of documentsUsed(content)) {
    const sha256 = text.slice('sha256:'.length);
    const { rows } = await db.query<{ nome: string }>(
      'SELECT nome FROM documentos_mandato WHERE hash_sha256 = $1 LIMIT 1',
      [sha256],
    );
    const name = rows[0]?.nome.replace(/^\.+$/, '_').slice(-100);
    if (name === undefined) continue;
    const file = join(folder, sha256.slice(0, 16), name);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, await readContent(store, sha256));
    Reflect.set(
      valueAt(content, path.slice(0, -1)) as object,
      path.at(-1) ?? '',
      relative(dirname(resolve(out)), file),
    );
  }
};
