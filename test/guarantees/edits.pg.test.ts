// @module-tag slow
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  buildByCommands,
  type Installation,
  openInstallation,
  type TableState,
} from '../services/builders/installation.ts';
import { times } from '../services/runner/times.ts';
import {
  applyEdit,
  type Definitions,
  type Edit,
  edits,
  filesOf,
  firstDefinitions,
  records,
  speltRight,
} from './edits-model.ts';

const server = createServer((request, response) => {
  const uf = new URL(request.url ?? '', 'http://localhost').searchParams.get('uf');
  response.end(JSON.stringify(records.filter((record) => !uf || record.uf === uf)));
});
let url: string;

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => void server.close());

type State = Record<string, TableState>;

const freshState = async (definitions: Definitions): Promise<State> => {
  await using fresh = await openInstallation(filesOf(definitions, url));
  fresh.setZone(definitions.zone);
  await buildByCommands(fresh, {
    pipelines: [definitions.source.name],
    events: { table: definitions.events, source: definitions.inbox },
  });
  return await fresh.state();
};

/** Returns what defines each table, which includes what defines the table that it reads. */
const definitionsByTable = ({ source, events, inbox, derived }: Definitions): Map<string, unknown> =>
  new Map<string, unknown>([
    [`silver.${source.name}`, source],
    [events, inbox],
    ['gold.painel', [derived[0], source, events, inbox]],
    ...derived.map(
      (table) => [`gold.${table.name}`, [table, table.kind === 'domain' ? [events, inbox] : source]] as const,
    ),
  ]);

/** The table that a notice is about. One that names no table and no pipeline is about the installation. */
const subjectOf = (notice: string): string | undefined => {
  const [, pipeline, table] = /^pipeline (\w+)|\b((?:gold|silver)\.\w+)/.exec(notice) ?? [];
  return pipeline ? `silver.${pipeline}` : table;
};

const commandsIn = (text: string): string[][] =>
  [...text.matchAll(/`lastro ([^`]+)`/g)].map(([, command = '']) => command.split(' '));

/** Runs one of the commands that each notice names. Returns the tables that it kept. */
const followNotices = async (
  lake: Installation,
  notices: readonly string[],
  keeps: boolean,
): Promise<string[]> => {
  const kept: string[] = [];
  for (const notice of notices) {
    const commands = commandsIn(notice);
    const keep = keeps ? commands.find((words) => words[1] === 'keep') : undefined;
    const [command = '', ...args] = keep ?? commands[0] ?? [];

    if (command !== '') {
      await lake.lastro(command, ...args);
    }
    if (args[0] === 'keep') {
      kept.push(args[1] ?? '');
    }
  }
  return kept;
};

/**
 * Runs passes until one succeeds, and returns its notices. After a pass that fails, each table must have its fresh rows
 * or its earlier ones. The user then corrects the spelling, or runs the renames that the pass names.
 */
const settle = async (lake: Installation, definitions: Definitions, fresh: State): Promise<string[]> => {
  const earlier = await lake.state();
  await lake.edit(filesOf(definitions, url));
  lake.setZone(definitions.zone);

  const { isFailed, errors, notices } = await lake.pass();
  const isMisspelt = definitions.derived.some((table) => table.isMisspelt);
  if (!isFailed) {
    expect(isMisspelt).toBe(false);
    return notices.filter(subjectOf);
  }

  const state = await lake.state();
  for (const [table, { rows }] of Object.entries(fresh)) {
    expect([rows, earlier[table]?.rows], table).toContainEqual(state[table]?.rows);
  }

  // Only the first pass names a derived table that lost its definition, even if that pass fails.
  const removals = notices.filter((notice) => /table drop/.test(notice) && !/lastro rename/.test(notice));
  const settleAgain = async (next: Definitions): Promise<string[]> => [
    ...new Set([...removals, ...(await settle(lake, next, fresh))]),
  ];

  if (isMisspelt) {
    expect([...errors, ...notices].join()).toMatch(/zona.*did you mean \W*zone/i);
    return settleAgain(speltRight(definitions));
  }

  const renames = commandsIn(errors.join()).filter(([command]) => command === 'rename');
  expect(renames, errors.join()).not.toEqual([]);
  for (const [, ...names] of new Map(renames.map((words) => [words.join(), words])).values()) {
    await lake.lastro('rename', ...names);
  }
  return settleAgain(definitions);
};

type History = { readonly first: Definitions; readonly rounds: readonly (readonly Edit[])[] };

const expectQuietPass = async (lake: Installation): Promise<void> => {
  const { notices, ...ending } = await lake.pass();
  expect(ending).toEqual({ isFailed: false, errors: [] });
  expect(notices.filter(subjectOf)).toEqual([]);
};

const followHistory = async ({ first, rounds }: History): Promise<void> => {
  const expected = await freshState(first);
  await using lake = await openInstallation(filesOf(first, url));
  await expectQuietPass(lake);
  expect(await lake.state()).toEqual(expected);

  let definitions = first;
  const kept: string[] = [];
  for (const [round, changes] of rounds.entries()) {
    const before = definitionsByTable(definitions);
    const edited = changes.reduce((sofar, edit, at) => applyEdit(sofar, edit, `${round}${at}`), definitions);
    definitions = speltRight(edited);
    const after = definitionsByTable(definitions);
    const context = `round ${round}: ${JSON.stringify(changes)}`;

    const fresh = await freshState(definitions);
    const notices = await settle(lake, edited, fresh);
    const isUnedited = (table = ''): boolean => isDeepStrictEqual(before.get(table), after.get(table));
    expect(
      notices.filter((notice) => isUnedited(subjectOf(notice))),
      context,
    ).toEqual([]);

    // Tables are kept only in the last round, because a kept table would hold back the drop of its sources.
    kept.push(...(await followNotices(lake, notices, round === rounds.length - 1)));
    const state = Object.entries(await lake.state()).filter(([table]) => !kept.includes(table));
    expect(Object.fromEntries(state), context).toEqual(fresh);
  }

  await expectQuietPass(lake);
};

const histories = fc.record({
  first: firstDefinitions,
  rounds: fc.array(fc.array(edits, { minLength: 3, maxLength: 6 }), {
    minLength: times(2, 4),
    maxLength: times(2, 4),
  }),
});

it.each(fc.sample(histories, times(1, 6)).map((history, at) => ({ ...history, at })))(
  'after random edits, the lake equals a fresh one, or the pass fails and says what to do ($at)',
  { timeout: 900_000 },
  followHistory,
);

it.each(fc.sample(firstDefinitions, 1))(
  'the same holds for both renames, a misspelling in each kind of table, and a change of zone',
  { timeout: 900_000, tags: ['extended'] },
  (first) => {
    const byDay = { columns: ['id', 'dia'], key: 'id', partition: undefined };
    const kinds = ['transform', 'domain', 'gold'] as const;
    const derived = kinds.flatMap((kind, at) =>
      first.derived.slice(at, at + 1).map((table) => ({ ...table, ...byDay, kind, zone: undefined })),
    );
    const misspell = (at: number): Edit => ({ change: { isMisspelt: true }, at });

    return followHistory({
      first: { ...first, derived },
      rounds: [
        [{ zone: 'UTC' }, misspell(0), misspell(1)],
        [{ move: 'pipeline' }, { move: 'events' }, misspell(2)],
      ],
    });
  },
);
