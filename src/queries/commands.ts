import { type CliContext, writeOutput } from '../platform/cli/context.ts';
import { localUser } from '../platform/cli/local-user.ts';
import { ExpectedError } from '../platform/errors.ts';
import { Problem } from '../platform/http/problem.ts';
import { readTextFile } from '../platform/io/text-file.ts';
import { type Db, transaction } from '../platform/postgres/pool.ts';
import { publicUrl } from '../platform/public-url.ts';
import { noticeTexts } from '../shared/notice.ts';
import { applyDashboard, exportDashboard, leftoverNotices, parseDashboardFile } from './dashboard-file.ts';
import { type Change, deleteSaved, listSaved } from './store.ts';

type Json = { json?: boolean };

/** The operator acts for a dashboard's owner, who keeps it. A new one belongs to the command line. */
const changeFor = async (db: Db, id: string): Promise<Change> => {
  const [{ clientId, subject } = { clientId: 'terminal', subject: 'Lastro' }] = await listSaved(
    db,
    null,
    'dashboard',
    [id],
  );
  return { user: { clientId, subject, areas: new Set(['*']) }, by: `local:${localUser()}`, at: new Date() };
};

const asCommandError = (error: unknown): never => {
  if (!(error instanceof Problem)) throw error;

  const violations = (error.violations ?? []).map(
    ({ pointer, message }) => `\n  ${pointer || '/'}: ${message}`,
  );
  throw new ExpectedError(error.message + violations.join(''), violations.length > 0 ? 2 : 1);
};

const list = async (context: CliContext, { json }: Json): Promise<void> => {
  const items = (await listSaved(await context.postgres(), null, 'dashboard')).map(
    ({ id, definition, ownerName, sharedWith }) => ({
      id,
      name: definition.name,
      owner: ownerName,
      sharedWith,
    }),
  );

  const lines = items.map(
    ({ id, name, owner, sharedWith }) =>
      `${id}  ${name}  (${owner}, ${sharedWith ? `shared with ${sharedWith}` : 'private'})`,
  );
  await writeOutput(context, json, items, lines.join('\n') || '(no dashboards)');
};

const apply = async (
  context: CliContext,
  path: string,
  { json, dryRun }: Json & { dryRun?: boolean },
): Promise<void> => {
  const file = parseDashboardFile(await readTextFile(path));

  const { applied, notices } = await transaction(await context.postgres(), async (tx) => {
    const change = await changeFor(tx, file.id);
    if (change.user.clientId === 'terminal' && file.sharedWith === null)
      throw new ExpectedError(
        `nobody could open ${file.id}; add sharedWith: AREA, or sharedWith: '*' for every area`,
      );

    const leftovers = await leftoverNotices(tx, change.user, file);
    await tx.query('SAVEPOINT dry_run');
    const outcomes = await applyDashboard(tx, change, file);
    if (dryRun) await tx.query('ROLLBACK TO dry_run');
    return { applied: outcomes, notices: noticeTexts(leftovers) };
  });

  const url = `${publicUrl(context.config())}/portal/paineis/${file.id}`;
  const lines = applied.map(({ kind, id, outcome }) => `${outcome.padEnd(9)}  ${kind} ${id}`);
  await writeOutput(
    context,
    json,
    { applied, url, ...(notices.length > 0 && { notices }) },
    [...lines, ...notices, dryRun ? 'dry run: nothing was changed' : url].join('\n'),
  );
};

const print = async (context: CliContext, id: string, { json }: Json): Promise<void> => {
  const yaml = await exportDashboard(await context.postgres(), null, id);
  await writeOutput(context, json, { yaml }, yaml.slice(0, -1));
};

const remove = async (context: CliContext, id: string, { json }: Json): Promise<void> => {
  await transaction(await context.postgres(), async (tx) =>
    deleteSaved(tx, await changeFor(tx, id), 'dashboard', id),
  );
  await writeOutput(context, json, { deleted: id }, `deleted the dashboard ${id}`);
};

/** The actions of `lastro dashboard`. */
export const dashboardCommands = (context: CliContext) => ({
  list: (options: Json) => list(context, options),
  apply: (path: string, options: Json & { dryRun?: boolean }) =>
    apply(context, path, options).catch(asCommandError),
  export: (id: string, options: Json) => print(context, id, options).catch(asCommandError),
  delete: (id: string, options: Json) => remove(context, id, options).catch(asCommandError),
});
