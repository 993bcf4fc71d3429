import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readTextFile } from '../../platform/io/text-file.ts';
import { statementsOf } from './statements.ts';

/**
 * The files that `plan` writes to `ddl/`, in execution order. Keys and indexes would slow the load, so they
 * are created after it.
 */
export const ddlFiles = {
  tables: 'ddl/10-tables.sql',
  keys: 'ddl/20-keys.sql',
  indexes: 'ddl/30-indexes.sql',
  foreignKeys: 'ddl/40-foreign-keys.sql',
} as const;

export type PlanSql = { readonly path: string; readonly sql: string };

export const isViewFile = (path: string): boolean => path.startsWith('views/');

export const isCheckFile = ({ path }: { readonly path: string }): boolean => path.endsWith('.check.sql');

/** `plan --update` writes the new version of an edited file beside it, with this ending. */
export const newVersionEnding = '.new';

/** Holds an older plan's SQL as it was before its first update, because targets recorded only its hashes. */
export const earlierFolder = 'before-update';

const namesIn = (folder: string, name: string): Promise<string[]> =>
  readdir(join(folder, name)).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return [];
    throw error;
  });

/** Views sort numerically, so that `1000-…` runs after `990-…`. A check follows the other files that have its number. */
const sortKeys: Readonly<Record<string, (file: string) => string>> = {
  views: (file) => file.replace(/^\d+/, (digits) => digits.padStart(9, '0')),
  transform: (file) => (isCheckFile({ path: file }) ? file.replace(/^\d*/, '$&\uffff') : file),
};

const sqlOf = async (folder: string, name: string): Promise<PlanSql[]> => {
  const names = await namesIn(folder, name);
  const order = sortKeys[name] ?? String;
  const files = names
    .filter((each) => each.endsWith('.sql'))
    .sort((one, other) => (order(one) < order(other) ? -1 : 1));
  return Promise.all(
    files.map(async (file) => ({
      path: `${name}/${file}`,
      sql: await readTextFile(join(folder, name, file)),
    })),
  );
};

/** Every file of `ddl/` and `views/`, whether or not it is ready to run. */
export const readDefinitions = async (folder: string): Promise<PlanSql[]> => [
  ...(await sqlOf(folder, 'ddl')),
  ...(await sqlOf(folder, 'views')),
];

const unmergedIn = async (folder: string, name: string): Promise<string[]> =>
  (await namesIn(folder, name))
    .filter((file) => file.endsWith(`.sql${newVersionEnding}`))
    .map((file) => `${name}/${file}`);

const runFolders = ['ddl', 'views', 'transform'];

const isIgnored = (name: string): boolean =>
  name.startsWith('.') || ['manual', earlierFolder, 'node_modules'].includes(name);

/** The paths of the files in a folder of the plan, and in its subfolders down to `depth`. */
const pathsIn = async (folder: string, prefix: string, depth: number): Promise<string[]> => {
  // A folder that cannot be read has nothing that was meant to run.
  const entries = await readdir(join(folder, prefix), { withFileTypes: true }).catch(() => []);
  const paths: string[] = [];

  for (const entry of entries.filter(({ name }) => !isIgnored(name))) {
    if (!entry.isDirectory()) {
      paths.push(`${prefix}${entry.name}`);
    } else if (depth > 0) {
      paths.push(...(await pathsIn(folder, `${prefix}${entry.name}/`, depth - 1)));
    }
  }
  return paths.sort();
};

/** Whether a file looks as if it should run, but does not. Elsewhere in the folder, only numbered SQL and checks do. */
const isStray = (path: string): boolean => {
  const parts = path.split('/');
  const name = parts.at(-1) ?? '';
  const isBackup = /(\.bak|\.orig|~)$/.test(name);
  if (isBackup || !/\.(p?g?sql|check)\b/i.test(name)) {
    return false;
  }
  if (!runFolders.includes(parts[0] ?? '')) {
    return /^\d{1,4}[-_][^\d]|\.check\b/i.test(name) || /^(ddl|view|transform)s?\//i.test(path);
  }

  const isNewVersion = parts[0] !== 'transform' && name.endsWith(`.sql${newVersionEnding}`);
  return parts.length > 2 || !(name.endsWith('.sql') || isNewVersion);
};

/** The comment that keeps a view's file from running while the file at `path` has only comments. */
export const waitComment = (path: string): string => `-- Runs once ${path} is written.`;

/** Whether a draft was uncommented while it still has a gap. */
const hasGap = ({ sql }: PlanSql): boolean =>
  statementsOf(sql).some(({ text }) => /(^| )< < GAP /.test(text));

/** Leaves out views that are still to be written, and those that wait for one: neither may be recorded as created. */
const readyViews = (views: readonly PlanSql[]): PlanSql[] => {
  const unwritten = views.filter((view) => !/^\s*(?!--)\S/m.test(view.sql) || hasGap(view));
  return views.filter(
    (view) => !unwritten.some((other) => other === view || view.sql.includes(waitComment(other.path))),
  );
};

export type PlanFiles = {
  /**
   * Files that run before the rows are loaded: those in `ddl/` numbered below the file that creates the keys.
   */
  readonly before: readonly PlanSql[];
  readonly after: readonly PlanSql[];
  readonly transform: readonly PlanSql[];
  /** The files of `earlierFolder`. They never run. */
  readonly earlier?: readonly PlanSql[];
  /** The paths of new versions that still lie beside edited files. */
  readonly unmerged?: readonly string[];
  /** The paths of the views that were uncommented but still have a gap. */
  readonly unfinished?: readonly string[];
  /** The paths of the SQL files that never run because of their name or folder. */
  readonly stray?: readonly string[];
};

/** The SQL of a plan's folder, in the order in which it runs. */
export const readPlanFiles = async (folder: string): Promise<PlanFiles> => {
  const ddl = await sqlOf(folder, 'ddl');
  const isBefore = ({ path }: PlanSql): boolean => path < 'ddl/20';
  const views = await sqlOf(folder, 'views');
  return {
    before: ddl.filter(isBefore),
    after: [...ddl.filter((file) => !isBefore(file)), ...readyViews(views)],
    transform: await sqlOf(folder, 'transform'),
    unfinished: views.filter(hasGap).map(({ path }) => path),
    stray: (await pathsIn(folder, '', 2)).filter(isStray),
    earlier: await readDefinitions(join(folder, earlierFolder)),
    unmerged: [...(await unmergedIn(folder, 'ddl')), ...(await unmergedIn(folder, 'views'))],
  };
};
