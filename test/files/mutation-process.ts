// node mutation-process.ts SEED COUNT [TARGET]: parses COUNT mutated inputs per target, and prints each case's name
// before it starts, so that the parent can tell which one hung or ran out of memory.
import { writeSync } from 'node:fs';
import { targets } from './mutation-targets.ts';

const [seed = 1, count = 100] = process.argv.slice(2, 4).map(Number);
const only = process.argv[4];
const maxRssBytes = 600 * 1024 * 1024;
const maxCpuMicros = 2_000_000;

/** Whole numbers below a bound, from a linear congruential generator. */
const randomFrom = (start: number) => {
  let state = start >>> 0;
  return (bound: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
};

/** Byte sequences that are likely to break lengths, counts and syntax. */
const tokens = [
  '00',
  'ff',
  '7f',
  '80',
  'ffffffff',
  '7fffffff',
  'ffffff7f',
  'feffffff0f',
  'ffffffffffffffff',
  '22',
  '2222',
  '0d',
  '0a',
  '3b',
  '2c',
  '5b',
  '7b',
  '3c',
  '5c',
  '2d',
  '393939393939393939',
  '65393939',
].map((hex) => Buffer.from(hex, 'hex'));

const mutate = (bytes: Buffer, random: (bound: number) => number): Buffer => {
  const at = random(bytes.length + 1);
  const token = tokens[random(tokens.length)] ?? Buffer.of(0);
  const span = bytes.subarray(at, at + 1 + random(12));
  const edits: readonly (readonly [removed: number, inserted: Buffer])[] = [
    [1, Buffer.of((bytes[at] ?? 0) ^ (1 << random(8)))],
    [1, Buffer.of(random(256))],
    [token.length, token],
    [0, token],
    [span.length, Buffer.alloc(0)],
    [0, Buffer.concat(Array(random(2) === 0 ? 2 : 300).fill(span))],
    [bytes.length, Buffer.alloc(0)],
  ];
  const [removed, inserted] = edits[random(edits.length)] ?? [0, token];
  return Buffer.concat([bytes.subarray(0, at), inserted, bytes.subarray(at + removed)]);
};

const say = (line: string): void => {
  try {
    writeSync(1, `${line}\n`);
  } catch {
    // Stdout is full. The parent needs a case's name only if that case crashes, so a lost line is harmless.
  }
};

for (const [name, { samples, parse, rejects }] of Object.entries(targets)) {
  if (only !== undefined && only !== name) continue;
  const valid = await samples();
  for (const sample of valid) await parse(sample);
  const random = randomFrom(seed);
  for (let index = 0; index < count; index++) {
    let bytes = valid[index % valid.length] ?? Buffer.alloc(0);
    for (let left = 1 + random(3); left > 0; left--) bytes = mutate(bytes, random);
    say(`${name} ${index}`);
    const before = process.cpuUsage();
    const fail = (what: string): void => {
      console.error(`${name} ${index}: ${what}\ninput: ${bytes.toString('base64').slice(0, 2_000)}`);
      process.exit(1);
    };
    try {
      await parse(bytes);
    } catch (error) {
      if (!rejects(error)) fail(error instanceof Error ? String(error.stack) : String(error));
    }
    if (process.cpuUsage(before).user > maxCpuMicros) fail('took more than 2 s of CPU');
    if (process.memoryUsage.rss() > maxRssBytes) fail('took more than 600 MB');
  }
}
