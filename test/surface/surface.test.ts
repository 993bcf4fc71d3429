import { expect, it } from 'vitest';
import { isCrashSuite } from '../services/runner/times.ts';
import { jsonOutput } from './json-output.ts';
import { checkout, findBreaks, generate, parts, readSurfaceFile } from './surface.ts';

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
    expect(findBreaks(part, await liveOf(part)), 'see surface/README.md').toEqual([]);
  },
);
