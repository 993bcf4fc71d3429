import type pg from 'pg';
import { type Db, transaction } from '../../../src/platform/postgres/pool.ts';
import { messageOf } from '../../../src/shared/errors.ts';
import { isWord, treeOf } from '../dialect.ts';
import { StandInError, UnsupportedError } from '../errors.ts';
import { addExtendedProperty } from '../extended-properties.ts';
import { setLoginLanguage } from '../languages.ts';
import { isSetting, runStatement } from '../run-statement.ts';
import { withTypedConstants } from './constants.ts';
import { type DateFormat, DateOrderError, isDayFirst } from './dates.ts';
import { assign, evaluate, substitute, type Variables } from './evaluate.ts';
import { lacksSeparator, plainName, withLocalNames } from './modules.ts';
import {
  isNeutralSet,
  newSession,
  noteDate,
  type ScriptSession,
  setDateFormat,
  singleSets,
} from './session.ts';
import { linesText, type Skipped, skippedOf } from './skipped.ts';
import {
  batchesOf,
  type ControlStatement,
  parseBatch,
  type SimpleStatement,
  type Statement,
} from './statements.ts';

type ScriptDeps = {
  readonly pool: pg.Pool;
  readonly session: ScriptSession;
  /** Called for a statement that is not attempted. */
  readonly onSkip: (statement: SimpleStatement, reason: string) => void;
  /** Called for a statement that failed and was rolled back. The script continues unless this throws. */
  readonly onError: (statement: SimpleStatement, error: unknown) => void;
};

type Batch = ScriptDeps & { readonly variables: Variables; hasReturned: boolean };

/** Statements that change nothing that a migration reads. */
const harmless = [
  /^(use|print|raiserror|declare|begin|commit|checkpoint|open|fetch|close|deallocate)\b/i,
  /^(go$|:setvar|:on error)/i,
  /^(create|alter|drop|update) (database|statistics)\b/i,
  /^exec(ute)? \S*sp_(\w+extendedproperty|fulltext_database|db_vardecimal_storage_format|dboption)\b/i,
];

const unsupported: readonly (readonly [RegExp, reason: string])[] = [
  [
    /^(create|alter|drop) (login|user|role|authorization)\b|^grant [^']*(,|::)/i,
    'logins, users and roles are not emulated',
  ],
  [/^exec(ute)?\b(?! \S*sp_rename)/i, 'procedures are not run'],
  [/^(bulk|:r|restore)\b/i, 'other files are not read'],
  [/^rollback\b/i, 'each statement is committed on its own'],
  [
    /^(dbcc(?! checkident)|select|go|goto|backup|(create|alter|drop) (xml schema|fulltext))\b/i,
    'the statement is not emulated',
  ],
];

const isHarmless = (text: string): boolean =>
  /^select\b/i.test(text)
    ? !treeOf(text).some((node) => isWord(node, 'into'))
    : isNeutralSet(text) || (harmless.some((pattern) => pattern.test(text)) && !isSetting(text));

const isAssignment = (text: string): boolean => /^(declare|set|select( top ?\S+)?) @/i.test(text);

/** The DROP of a single object. Captures its name. */
const singleDrop =
  /^drop (?:table|view|proc|procedure|function) (?:if exists )?((?:\[[^\]]+\]|"[^"]+"|[\p{L}\d_.])+)$/iu;

/** Whether a statement only drops an object that does not exist, so that skipping it changes nothing. */
const dropsMissingObject = async (db: Db, text: string): Promise<boolean> => {
  const [, name] = singleDrop.exec(text) ?? [];
  if (name === undefined) {
    return false;
  }

  const { rows } = await db.query('SELECT WHERE sys.find_object($1) IS NULL', [name]);
  return rows.length > 0;
};

const skipAll = async (batch: Batch, statements: readonly Statement[], reason: string): Promise<void> => {
  for (const statement of statements) {
    if (statement.kind !== 'simple') {
      await skipAll(batch, [...statement.body, ...statement.otherwise], reason);
    } else if (isAssignment(statement.text)) {
      batch.variables.clear();
    } else if (!isHarmless(statement.text) && !(await dropsMissingObject(batch.pool, statement.text))) {
      batch.onSkip(statement, reason);
    }
  }
};

/** Runs the string of `EXEC (…)` or `sp_executesql` as a batch of its own. */
const runDynamic = async (batch: Batch, statement: SimpleStatement, expression: string): Promise<void> => {
  const [constant] = (await evaluate(batch.pool, expression, batch.variables)) ?? [];
  if (!constant?.startsWith("N'")) return batch.onSkip(statement, 'its text cannot be computed');

  await runBatch(batch, parseBatch(constant.slice(2, -1).replaceAll("''", "'"), statement.line));
};

/** Runs a SET of session options. One that could change values and is not emulated counts as a failure. */
const runSet = async (batch: Batch, statement: SimpleStatement): Promise<void> => {
  for (const text of singleSets(substitute(statement.text, batch.variables) ?? statement.text)) {
    if (isSetting(text)) await runStatement(batch.pool, text);
    else if (!isNeutralSet(text) && !setDateFormat(batch.session, text))
      batch.onError(
        { ...statement, text },
        new UnsupportedError('the option is not emulated, and may change the values of later statements'),
      );
  }
};

const isView = (sql: string): boolean => /^(create\s+or\s+alter|create|alter)\s+view\b/i.test(sql);

/** The names by which a script may mean its own database. One that is also a schema's would be ambiguous. */
const ownNames = async (db: Db, { database }: ScriptSession): Promise<string[]> => {
  const { rows } = await db.query<{ name: string }>(
    'SELECT unnest(ARRAY[lower(sys.db_name()), $1]) AS name EXCEPT SELECT lower(name) FROM sys.schemas',
    [database],
  );
  return rows.map(({ name }) => name);
};

const runChange = ({ pool, session }: Batch, sql: string, line: number): Promise<void> =>
  transaction(pool, async (tx) => {
    const { reading } = session;
    // PostgreSQL itself reads the constants whose type only it can infer, such as those of INSERT … SELECT.
    if (isDayFirst(reading.format)) await tx.query("SET LOCAL datestyle = 'ISO, DMY'");
    await runStatement(
      tx,
      await withTypedConstants(tx, isView(sql) ? withLocalNames(sql, await ownNames(tx, session)) : sql, {
        reading,
        onRead: (date) => noteDate(session, line, date),
      }),
    );
  });

/** The older form of CREATE TYPE. Captures the alias and its base type. */
const addType = /^exec(?:ute)? \S*sp_addtype\]? (?:N?')?\[?(\w+)\]?'? ?, ?(?:N?')?(\w+(?: ?\([\w, ]+\))?)/is;

const runSimple = async (batch: Batch, statement: SimpleStatement): Promise<void> => {
  const { text } = statement;
  if (isAssignment(text)) return assign(batch.pool, text, batch.variables);
  if (/^set\b/i.test(text)) return runSet(batch, statement);

  if (/^use\b/i.test(text)) batch.session.database = plainName(text.slice('use'.length).trim());
  if (lacksSeparator(text)) {
    return batch.onError(
      statement,
      new StandInError(156, 'it needs a GO at its end, so the rest of its batch was skipped too'),
    );
  }

  const [, property] = /^exec(?:ute)? \S*sp_addextendedproperty\]? (.*)/is.exec(text) ?? [];
  if (property !== undefined) return addExtendedProperty(batch.pool, property);

  const [, language] = /^alter login \S+ with default_language ?= ?\[?([^\],]+)\]?$/i.exec(text) ?? [];
  if (language !== undefined)
    return setLoginLanguage(batch.pool, language).catch((error) => batch.onError(statement, error));

  const [, alias, base] = addType.exec(text) ?? [];
  if (alias) return runSimple(batch, { ...statement, text: `CREATE TYPE ${alias} FROM ${base}` });

  if (/^(fetch|exec.* out(put)?)\b/is.test(text)) batch.variables.clear();
  batch.hasReturned = /^return\b/i.test(text);
  if (batch.hasReturned || isHarmless(text)) return;

  const [, dynamic] = /^exec(?:ute)?(?: ?(?=\()| \S*sp_executesql\]? (?:@\w+ ?=)?)(.*)/is.exec(text) ?? [];
  if (dynamic !== undefined) return runDynamic(batch, statement, dynamic);

  const [, reason] = unsupported.find(([pattern]) => pattern.test(text)) ?? [];
  if (reason !== undefined) return batch.onSkip(statement, reason);

  const sql = /^(insert|update|delete)\b/i.test(text) ? substitute(text, batch.variables) : text;
  if (sql === undefined) return batch.onSkip(statement, 'the value of a variable is unknown');

  await runChange(batch, sql, statement.line).catch((error) => batch.onError(statement, error));
};

const runControl = async (batch: Batch, statement: ControlStatement): Promise<void> => {
  const { kind, condition, body, otherwise } = statement;
  if (kind === 'while') return skipAll(batch, body, 'loops are not run');

  const [result] = (await evaluate(batch.pool, condition, batch.variables)) ?? [];
  if (result !== undefined) return runAll(batch, result === '(true)' ? body : otherwise);

  // Scripts run on an empty database, so what the catalog cannot look up is taken not to exist.
  const asksIfMissing = /^[( ]*(not exists\b.*\b(sys|information_schema)|\w+_id ?\(.* is null[ )]*$)/is.test(
    condition,
  );
  if (asksIfMissing) await runAll(batch, body);
  await skipAll(
    batch,
    asksIfMissing ? otherwise : [statement],
    'the condition of its IF cannot be evaluated',
  );
};

const runAll = async (batch: Batch, statements: readonly Statement[]): Promise<void> => {
  for (const statement of statements) {
    if (batch.hasReturned) await skipAll(batch, [statement], 'it follows a RETURN');
    else if (statement.kind === 'simple') await runSimple(batch, statement);
    else await runControl(batch, statement);
  }
};

const runBatch = (deps: ScriptDeps, statements: readonly Statement[]): Promise<void> =>
  runAll({ ...deps, variables: new Map(), hasReturned: false }, statements);

/** Runs a script until its first error. Statements that only a real server needs are ignored. */
export const runScript = async (pool: pg.Pool, script: string, session = newSession()): Promise<void> => {
  const onError: ScriptDeps['onError'] = (_, error) => {
    throw error;
  };
  for (const statements of batchesOf(script))
    await runBatch({ pool, session, onSkip: () => {}, onError }, statements);
};

export type LoadedScript = {
  /** The statements that failed or are not emulated. */
  readonly skipped: Skipped[];
  /** Sentences about dates that could have meant another day. */
  readonly notices: string[];
  /** The lines whose dates contradict a format that neither the script nor the user chose. */
  readonly contradictions: number[];
};

/** Whether a statement failed to drop one object because it does not exist. The database is then as the script wants it. */
const dropsNothing = ({ text }: SimpleStatement, error: unknown): boolean =>
  error instanceof StandInError && error.number === 3701 && /^drop\b[^,]*$/i.test(text);

/** Runs a script to its end. `dateFormat` applies until the script sets one. */
export const loadScript = async (
  pool: pg.Pool,
  script: string,
  dateFormat?: DateFormat,
): Promise<LoadedScript> => {
  const session = newSession(script, dateFormat);
  const skipped: Skipped[] = [];
  const contradictions: number[] = [];
  const onSkip: ScriptDeps['onSkip'] = (statement, reason) => skipped.push(skippedOf(statement, reason));
  const onError: ScriptDeps['onError'] = (statement, error) => {
    if (dropsNothing(statement, error)) return;
    if (error instanceof DateOrderError && session.origin === 'default') contradictions.push(statement.line);
    onSkip(statement, messageOf(error));
  };

  for (const statements of batchesOf(script)) await runBatch({ pool, session, onSkip, onError }, statements);

  const notices = [...session.doubts].map(([doubt, lines]) => `${doubt}: ${linesText(lines)}.`);
  return { skipped, notices, contradictions };
};
