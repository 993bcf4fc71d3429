import { randomBytes } from 'node:crypto';
import pg, { type Pool } from 'pg';
import type { Db } from '../../platform/postgres/pool.ts';
import { counterStatements, readCounters } from '../copy/counters.ts';
import { type Design, designMigration, foundationSql } from '../plan/design.ts';
import { differs, type Finding, refused } from '../plan/finding.ts';
import type { SourceModel } from '../plan/model.ts';
import { ddlFiles } from '../plan/plan-folder.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { hasSchema, nameTakenAdvice, nameTakenText, otherOwner } from '../state/name-owner.ts';
import { printSettings, setLocally } from '../state/settings.ts';
import { evaluateBoth } from './evaluate.ts';
import { evaluateView } from './evaluate-view.ts';

export type Rehearsal = {
  /** Number of DDL statements that were tried on the target database. */
  readonly statements: number;
  /** Expressions that both databases evaluated. */
  readonly expressions: number;
  /** Number of views that both databases evaluated on made-up rows of boundary values. */
  readonly views: number;
  readonly findings: Finding[];
};

type Statement = { readonly name: string; readonly sql: string };

/** Returns the DDL statements of a drafted migration, in the order in which `migrate run` executes them. */
const statementsOf = ({ items }: Design): Statement[] => {
  const files: readonly string[] = Object.values(ddlFiles);
  const rank = (file: string): number => (files.includes(file) ? files.indexOf(file) : files.length);
  return items
    .flatMap(({ name, ddl }) => (ddl ? [{ name, ...ddl }] : []))
    .sort((one, other) => rank(one.file) - rank(other.file));
};

/** Returns PostgreSQL's message if it rejects the statement. The transaction goes on either way. */
const tryStatement = async (target: Db, sql: string): Promise<string | undefined> => {
  await target.query('SAVEPOINT statement');
  try {
    await target.query(`${sql}\n; RELEASE statement`);
    return undefined;
  } catch (error) {
    if (!(error instanceof pg.DatabaseError)) throw error;
    await target.query('ROLLBACK TO statement; RELEASE statement');
    return [error.message, error.detail, error.hint].filter(Boolean).join('. ');
  }
};

const schemaFindings = async (target: Db, design: Design): Promise<Finding[]> => {
  const { name } = design.plan;
  const owner = await otherOwner(target, design);
  // Not a blocker, because the user may be assessing in order to edit that plan, which `run` accepts.
  if (owner)
    return [
      differs(`schema:${name}`, `\`run\` will refuse a new plan: ${nameTakenText(owner)}`, nameTakenAdvice),
    ];

  if (!(await hasSchema(target, name))) return [];
  return [
    differs(
      `schema:${name}`,
      'The target already has this schema. The migration adds its objects to it, and a rollback keeps it',
      'Choose another --name for a schema of its own',
    ),
  ];
};

const rehearseIn = async (
  target: Db,
  server: SqlServer,
  model: SourceModel,
  real: Design,
): Promise<Rehearsal> => {
  const { name } = real.plan;
  // Uses a scratch schema, since the plan's schema may be in use. Its name is at least as long, so that
  // PostgreSQL truncates derived names the same way.
  const scratch = `x${randomBytes(20).toString('hex')}`.slice(0, Math.max(12, name.length));
  const design = designMigration(model, { ...real.options, name: scratch });
  const findings = await schemaFindings(target, real);
  const reject = (object: string, message: string, advice: string): number =>
    findings.push(
      refused(`rejected:${object}`, `PostgreSQL rejects it: ${message.replaceAll(scratch, name)}`, advice),
    );
  const failure = await tryStatement(target, foundationSql(design.plan));
  if (failure !== undefined) {
    reject(
      model.database,
      failure,
      'The target needs ICU support, and its login the CREATE privilege on the database',
    );
    return { statements: 1, expressions: 0, views: 0, findings };
  }
  const statements = [
    ...statementsOf(design),
    ...counterStatements(design.plan, await readCounters(server, model)),
  ];
  const rejected = new Set<string>();
  for (const statement of statements) {
    const message = await tryStatement(target, statement.sql);
    if (message === undefined || rejected.has(statement.name)) continue;
    rejected.add(statement.name);
    reject(
      statement.name,
      message,
      "Correct its statement in the plan's files, or leave the object out with --exclude",
    );
  }
  const evaluators = { server, target, environment: design.environment };
  const counts = { expressions: 0, views: 0 };
  const add = (kind: keyof typeof counts, found: Finding[] | undefined): void => {
    if (found) counts[kind]++;
    findings.push(...(found ?? []));
  };
  for (const table of design.tables)
    for (const translation of table.translations)
      add('expressions', await evaluateBoth(evaluators, table, translation));
  for (const view of design.views)
    if (!rejected.has(view.item.name)) add('views', await evaluateView(evaluators, view));
  return { statements: statements.length + 1, ...counts, findings };
};

/** Runs every DDL statement and evaluates every translated expression and view on the target, in a transaction that is rolled back. */
export const rehearse = async (
  pool: Pool,
  server: SqlServer,
  model: SourceModel,
  design: Design,
): Promise<Rehearsal> => {
  const client = await pool.connect();
  try {
    // The idle timeout is turned off, because this transaction waits while SQL Server evaluates expressions
    // and views.
    await client.query(`BEGIN; ${setLocally(printSettings)}; SET idle_in_transaction_session_timeout = 0`);
    const rehearsal = await rehearseIn(client, server, model, design);
    await client.query('ROLLBACK');
    return rehearsal;
  } finally {
    client.release(true);
  }
};
