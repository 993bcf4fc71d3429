import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { partsOf, wholeFileChars } from './parts.ts';
import { readEntries } from './read.ts';

async function* chunked<Text extends string | Buffer>(whole: Text): AsyncGenerator<Text> {
  for (let at = 0; at < whole.length; at += 7_919) yield whole.slice(at, at + 7_919) as Text;
}

const file = {
  areas: [{ id: 'A', name: 'Área' }],
  companies: Array.from({ length: 300 }, (_, n) => ({
    name: `Nº ${n} "a, [b] {c}\\" ${'x'.repeat(4_000)}`,
    people: [{ name: 'Zé\n- not an entry\nareas:' }, { marker: `marker-${n}.` }],
  })),
  powers: [{ key: 'k', name: 'K' }],
};

describe.each([
  ['indented YAML', `# note\n---\n${stringify(file)}`],
  ['YAML without indentation, with CRLF', stringify(file, { indentSeq: false }).replaceAll('\n', '\r\n')],
  ['JSON', JSON.stringify(file, null, 1)],
  ['JSON on one line', JSON.stringify(file)],
])('reading a large mandates file piece by piece, in the format %s', (_, text) => {
  it('the reader splits a large mandates file into parts of under 64 KB', async () => {
    expect(text.length).toBeGreaterThan(wholeFileChars);
    const parts = await Array.fromAsync(partsOf('file', chunked(text)));
    expect(Math.max(...parts.map((part) => part.text.length))).toBeLessThan(64 * 1024);
  });

  it('yields every entry with its line number in the whole file', async () => {
    const entries = await Array.fromAsync(readEntries('file', chunked(Buffer.from(text))));
    expect(entries.map((one) => ('value' in one ? one.value : one))).toEqual(Object.values(file).flat());
    const lines = text.split('\n');
    for (const n of [0, 8, 9, 150, 299]) {
      const entry = entries[n + 1];
      if (!entry || !('lineOf' in entry)) throw new Error('expected an entry');
      expect(lines[entry.lineOf(['people', 1, 'marker']) - 1]).toContain(`marker-${n}.`);
      expect(entry.line).toBe(entry.lineOf([]));
    }
  });
});

it('reads UTF-16 and Windows-1252', async () => {
  const text = 'areas:\n  - { id: A, name: Jurídico }\n';
  for (const bytes of [Buffer.from(`\uFEFF${text}`, 'utf16le'), Buffer.from(text, 'latin1')])
    expect(await Array.fromAsync(readEntries('file', chunked(bytes)))).toMatchObject([
      { value: { name: 'Jurídico' } },
    ]);
});

it('reports an error for a truncated large JSON file', async () => {
  const entries = await Array.fromAsync(
    readEntries('file', chunked(Buffer.from(JSON.stringify(file).slice(0, -2)))),
  );
  expect(entries.at(-1)).toHaveProperty('message');
});
