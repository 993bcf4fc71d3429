import { expect, it } from 'vitest';
import { isCrashSuite } from '../services/runner/times.ts';
import { jsonOutput } from './json-output.ts';
import { checkout, generate, parts, readSurfaceFile, releases } from './surface.ts';

/** Accepted breaking changes from earlier releases, each with its reason. */
const exceptions = readSurfaceFile('exceptions.json') as { reason: string; breaks: string[] }[];
const accepted = new Set(exceptions.flatMap(({ breaks }) => breaks));

// Generating the description of the public interface takes half a minute, and `npm run check` already
// verifies that `surface/current/` is up to date.
const liveOf = async (part) =>
  isCrashSuite ? JSON.parse(await generate(part, checkout)) : readSurfaceFile('current', part.file);

/** Commands whose JSON output has no static type, each with a note on what defines that output instead. */
const untypedJson = {
  'lastro archive show': 'the DynamoDB item as it was archived',
  'lastro mandates export': 'a mandates file; its tests import what it exports',
  'lastro quorum decide': 'the decision, which types.json and openapi.json describe',
  'lastro sql': 'the columns of the query',
};

it('the recorded public interface (json-output.json) describes the output fields of every command that takes --json', async () => {
  const { commands } = await liveOf(jsonOutput);
  const untyped = Object.keys(commands).filter((name) => Object.keys(commands[name]).length === 0);
  expect(
    untyped.filter((name) => !(name in untypedJson)),
    'print the result with writeOutput',
  ).toEqual([]);
});

it.each(parts)(
  'the public interface described in $file keeps everything that earlier releases offered',
  async (part) => {
    const live = await liveOf(part);
    const baselines = releases().flatMap((release) => {
      const released = readSurfaceFile(release, part.file);
      return released === undefined ? [] : [{ release, released }];
    });
    expect(baselines).not.toEqual([]);
    const breaks = baselines.flatMap(({ release, released }) =>
      part
        .breaks(released, live)
        .filter((line) => !accepted.has(line))
        .map((line) => `${line} (since ${release})`),
    );
    expect(breaks, 'see surface/README.md').toEqual([]);
  },
);
