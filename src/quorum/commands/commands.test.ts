// @module-tag slow
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { CommanderError } from 'commander';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { newCase } from '../../../test/quorum/case.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { loadSigningKeys } from '../../platform/security/signing-keys.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { signCertificate } from '../certificate/certificate.ts';
import { loadCommands } from '../cli.ts';
import { decide } from '../engine/engine.ts';
import { parseInput } from '../input/parse.ts';
import { decideNewCase } from '../new-case.ts';
import { decideCase } from './decide.ts';

const { register } = await loadCommands();

const examples = fileURLToPath(new URL('../../../test/fixtures/quorum/explain/', import.meta.url));
const example = (name: string): string => join(examples, `${name}.json`);

let home: string;
const file = (name: string): string => join(home, name);
const put = async (name: string, content: unknown): Promise<string> => {
  await writeFile(file(name), typeof content === 'string' ? content : JSON.stringify(content));
  return file(name);
};

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'lastro-quorum-cli-'));
});
afterAll(() => rm(home, { recursive: true, force: true }));

type Ended = { code: number | null; out: string; err: string };

/** Runs the command in this process. `src/entry/lastro.ts` maps thrown errors to the same exit codes. */
const quorum = async (args: string[], stdin = ''): Promise<Ended> => {
  const given = { pool: undefined as never, env: { LASTRO_HOME: home }, stdin };
  try {
    const { stdout, stderr, exitCode } = await runCommand(register, ['quorum', ...args], given);
    return { code: exitCode, out: stdout, err: stderr };
  } catch (error) {
    if (error instanceof ExpectedError) return { code: error.exitCode, out: '', err: error.message };
    if (error instanceof CommanderError) return { code: 2, out: '', err: error.message };
    throw error;
  }
};

/** Runs the command in a child process, with real exit codes and streams. */
const lastro = (args: string[], stdin: string, begun: (child: ChildProcess) => void = () => {}) =>
  new Promise<Ended>((resolve, reject) => {
    const entry = fileURLToPath(new URL('../../entry/lastro.ts', import.meta.url));
    const child = spawn(process.execPath, [entry, 'quorum', ...args]);
    const ended = { out: '', err: '' };
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      ended.out += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      ended.err += text;
    });
    child.on('error', reject).on('close', (code) => resolve({ ...ended, code }));
    // Ignores write errors if the child exits early; only its exit code matters.
    child.stdin.on('error', () => undefined);
    child.stdin.end(stdin);
    begun(child);
  });

describe('the quorum command as a process', () => {
  it('the quorum command exits with the code that its help documents', async () => {
    const text = await readFile(example('reservations'), 'utf8');
    expect((await lastro(['lint'], text)).code).toBe(1);
  });

  it('the quorum command exits quietly when its output pipe is closed', async () => {
    const lines = `${JSON.stringify(newCase())}\n`.repeat(1_000);
    const { code, err } = await lastro(['decide', '--ndjson'], lines, ({ stdout }) =>
      stdout?.once('data', () => stdout.destroy()),
    );
    expect({ code, err }).toEqual({ code: 0, err: '' });
  });
});

describe('quorum decide', () => {
  const input = newCase({ signed: ['p2'], context: { name: 'ação \u{1f600}' } });
  const answer = canonicalJson(decideNewCase(input));

  it('`quorum decide` prints the decision as canonical JSON for a case on standard input or in a file', async () => {
    const text = JSON.stringify(input, null, 2);
    expect(await quorum(['decide'], text)).toEqual({ code: 0, out: `${answer}\n`, err: '' });
    expect(await quorum(['decide', await put('case.json', text)])).toMatchObject({ out: `${answer}\n` });
    expect(canonicalJson(JSON.parse(answer))).toBe(answer);
  });

  it('prints the violations of an invalid case and exits with code 2', async () => {
    const { code, out } = await quorum(['decide'], '{"at":1}');
    expect(code).toBe(2);
    expect(JSON.parse(out).error.violations[0]).toEqual({
      pointer: '/at',
      message: 'expected an RFC 3339 instant like 2026-11-22T12:00:00-03:00, found 1',
    });
    expect(canonicalJson(JSON.parse(out))).toBe(out.trim());
  });

  it('reports an unreadable file and exits with code 2', async () => {
    expect(await quorum(['decide', file('missing.json')])).toMatchObject({
      code: 2,
      out: '',
      err: expect.stringContaining('ENOENT'),
    });
  });

  it('`quorum decide` prints one result per input line, in order, including for invalid lines', async () => {
    const line = JSON.stringify(input);
    const other = JSON.stringify(newCase());
    const bad = Buffer.from([0x7b, 0xff, 0x7d, 0x0a]);
    const lines = [Buffer.from(`${line}\r\n{"at":\n\n`), bad, Buffer.from(`${other}\n[]\n${line}`)];
    await writeFile(file('lines.ndjson'), Buffer.concat(lines));
    const { code, out, err } = await quorum(['decide', '--ndjson', file('lines.ndjson')]);
    const answers = out.split('\n');
    expect(answers.pop()).toBe('');
    // Output line n belongs to input line n, even after a blank line, so that the two files can be joined by
    // line number.
    expect(answers).toHaveLength(7);
    expect(answers[0]).toBe(answer);
    expect(answers[4]).toBe(canonicalJson(decideNewCase(newCase())));
    expect(answers[6]).toBe(answer);
    for (const at of [1, 2, 3, 5]) {
      const violations: unknown = JSON.parse(answers[at] ?? '').error.violations;
      expect(violations).toEqual([{ pointer: '', message: expect.stringMatching(/^expected .*found /) }]);
    }
    expect(code).toBe(0);
    expect(err).toBe('lastro: 4 invalid; see the violations in the output\n');
  });

  it('`quorum decide --ndjson` prints a decision for each of 300 input lines', async () => {
    const { out } = await quorum(['decide', '--ndjson'], `${JSON.stringify(input)}\n`.repeat(300));
    expect(out).toBe(`${answer}\n`.repeat(300));
  });

  it('rejects input that is not UTF-8 or has a byte order mark', () => {
    expect(decideCase(Buffer.from(JSON.stringify(newCase()), 'utf16le')).decided).toBe(false);
    expect(decideCase(Buffer.from(`\ufeff${JSON.stringify(newCase())}`)).text).toContain('character 1');
  });
});

describe('quorum explain', () => {
  it('`quorum explain` explains a case from a file in Portuguese, and a case from standard input in English', async () => {
    const names = await put('names.json', { p1: 'Ana Lima', p2: 'Bruno Sá', p4: 'Davi Reis', p5: 'Eva Luz' });
    expect(await quorum(['explain', example('quorum'), '--names', names])).toEqual({
      code: 0,
      out: (await readFile(join(examples, 'quorum.pt-BR.txt'), 'utf8')).replace(
        'decisão, versão 1',
        'decisão, versão 2',
      ),
      err: '',
    });
    const text = await readFile(example('no-rule'), 'utf8');
    const english = await quorum(['explain', '--language', 'en', '--json'], text);
    expect(JSON.parse(english.out)).toMatchObject({
      language: 'en',
      text: expect.stringMatching(/^NO QUORUM/),
      decision: { verdict: 'no_quorum' },
    });
  });

  it('refuses bad input, missing files and unknown languages with exit code 2', async () => {
    const bad = await quorum(['explain'], '{"at":1}');
    expect(bad).toMatchObject({
      code: 2,
      out: '',
      err: expect.stringMatching(/standard input: .*\n {2}\/at: /),
    });
    expect(await quorum(['explain', file('absent.json')])).toMatchObject({
      code: 2,
      err: expect.stringContaining('ENOENT'),
    });
    expect(await quorum(['explain', '--language', 'fr'])).toMatchObject({ code: 2, out: '' });
  });
});

describe('quorum lint', () => {
  it('reports lint findings, and exits with code 1 only if one of them is an error', async () => {
    const found = await quorum(['lint', example('reservations'), '--days', '30']);
    expect(found).toMatchObject({ code: 1, err: '' });
    expect(found.out).toContain(
      'error quorum_ends /groups/1/members/0/to\n  quorum is lost on 30 November 2026',
    );
    const sooner = await quorum(['lint', example('reservations'), '--days', '1', '--json']);
    expect(sooner.code).toBe(0);
    expect(JSON.parse(sooner.out)).toMatchObject({
      days: 1,
      findings: [{ code: 'redundant_alternative' }, { code: 'band_open_top' }],
    });
    expect(await quorum(['lint', '--at', 'today'], '{}')).toMatchObject({
      code: 2,
      err: expect.stringContaining('RFC 3339'),
    });
  });
});

describe('quorum keys and verify', () => {
  it("`quorum verify` accepts a certificate signed before a key rotation, using either the installation's keys or a published key set", async () => {
    const keys = await loadSigningKeys({ path: file('signing-keys.json') });
    const text = await readFile(example('quorum'), 'utf8');
    const parsed = parseInput(text);
    if (!parsed.ok) throw new Error('the example is an input');
    const facts = {
      orderKey: 'ord_1',
      party: 'requester',
      evidence: [],
      input: canonicalJson(parsed.input),
      output: decide(parsed.input),
    };
    const certificate = await put('certificate.jws', `${await signCertificate({ keys }, facts)}\n`);

    const listed = await quorum(['keys', 'list']);
    expect(listed.out).toMatch(new RegExp(`^${keys.kid} {2}EdDSA {2}created .* {2}signs\n$`));
    const rotated = await quorum(['keys', 'rotate', '--json']);
    expect(JSON.parse(rotated.out).keys).toHaveLength(2);
    const jwks = await put('jwks.json', rotated.out);

    const own = await quorum(['verify', certificate, '--input', example('quorum')]);
    expect(own).toMatchObject({ code: 0, err: '' });
    expect(own.out).toContain('VERIFIED');
    expect(own.out).toContain('stable until 2026-12-31T03:00:00Z (31 December 2026, 00:00 in São Paulo)');
    const other = await quorum(
      ['verify', certificate, '--input', '-', '--jwks', jwks, '--json'],
      text.replace('12500000', '12500001'),
    );
    expect(other.code).toBe(1);
    expect(JSON.parse(other.out)).toMatchObject({
      status: 'different',
      differences: [{ pointer: '/inputHash' }, { pointer: '/output/inputHash' }],
    });
    expect(await quorum(['verify', example('quorum'), '--input', example('quorum')])).toMatchObject({
      code: 1,
      out: expect.stringContaining('NOT AUTHENTIC (malformed)'),
    });
    expect(
      await quorum(['verify', certificate, '--input', example('quorum'), '--jwks', certificate]),
    ).toMatchObject({ code: 2 });
  });
});

describe('quorum replay', () => {
  it('`quorum replay` exits with code 2 for invalid rules, and with code 1 if a case is invalid', async () => {
    const replayed = async (rules: unknown, line: string) =>
      quorum(['replay', '--rules', await put('rules.json', { rules }), '--threads', '1'], `${line}\n`);
    expect((await replayed([{ id: 'r1' }], JSON.stringify(newCase()))).code).toBe(2);
    expect(await replayed(newCase().rules, '{}')).toMatchObject({
      code: 1,
      out: expect.stringContaining('/at'),
    });
  });

  it('`quorum replay` decides cases again under new rules, lists those whose verdict or signers change, and prints a summary', async () => {
    const text = JSON.stringify(JSON.parse(await readFile(example('many-combinations'), 'utf8')));
    const one = JSON.parse(text);
    const [rule] = one.rules;
    const stricter = {
      ...rule,
      alternatives: [{ id: 'all', requires: [{ group: 'A', min: 'all' }], mandatory: ['p1'] }],
    };
    const rules = await put('new.json', { rules: [stricter] });
    const blocked = {
      ...one,
      people: one.people.map((person: object) => ({ ...person, operator: null })),
      context: { order: 'ord_2' },
    };
    const without = {
      ...one,
      context: { order: 'ord_3' },
      people: one.people.map((person: { id: string }) =>
        person.id === 'p1' ? { id: 'p1', operator: { active: false, accountAccess: true } } : person,
      ),
    };
    const inputs = `${[text, JSON.stringify(blocked), '', JSON.stringify(without)].join('\n')}\n`;
    expect(await quorum(['replay', '--rules', rules, '--changed-only', '--threads', '1'], inputs)).toEqual({
      code: 0,
      err: '',
      out: [
        '1  PEOPLE  quorum → quorum',
        '    can no longer sign: p1 + p2 + p3 | p1 + p2 + p4 | p1 + p2 + p5 | p1 + p2 + p6 | p1 + p3 + p4 and 15 more',
        '    act: sign_credit_contract, BRL 125,000.00, bankline',
        '3  LOST  quorum → no_quorum (not_enough_people)  {"order":"ord_3"}',
        '    can no longer sign: p2 + p3 + p4 | p2 + p3 + p5 | p2 + p3 + p6 | p2 + p4 + p5 | p2 + p4 + p6 and 5 more',
        '    act: sign_credit_contract, BRL 125,000.00, bankline',
        '3 cases: 0 gain quorum, 1 lose it, 1 keep it with different signers, 0 could not be decided',
        '  quorum → quorum: 1',
        '  undetermined → undetermined: 1',
        '  quorum → no_quorum: 1',
        '',
      ].join('\n'),
    });
    const json = await quorum(['replay', '--rules', rules, '--json'], `${inputs}{`);
    expect(json.code).toBe(1);
    const lines = json.out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(lines.map(({ effect, error, summary }) => effect ?? (error ? 'error' : summary))).toEqual([
      'combinations',
      'same',
      'lost',
      'error',
      expect.objectContaining({ cases: 4, errors: 1 }),
    ]);
  });
});

describe('quorum forecast', () => {
  const at = '2026-04-01T00:00:00-03:00';

  it('`quorum forecast` lists the cases that lose quorum, with date, cause and remedy', async () => {
    const text = await readFile(example('term-ended'), 'utf8');
    const kept = JSON.stringify({
      ...JSON.parse(text),
      groups: [{ id: 'diretores', members: [{ person: 'p1' }, { person: 'p2' }] }],
    });
    const { code, out } = await quorum(
      ['forecast', '--at', at],
      `${kept}\n${JSON.stringify(JSON.parse(text))}\n{}\n`,
    );
    expect(code).toBe(1);
    expect(out).toContain(
      'line 2  1 May 2026, 00:00  no_quorum  p1 in diretores: ended → renew membership of p1 in diretores',
    );
    expect(out).toContain(
      '3 cases, 90 days from 1 April 2026, 00:00: 1 lose quorum, 0 already have none, 1 invalid',
    );
  });

  it('`quorum forecast` reads a folder of cases and prints JSON', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'lastro-forecast-'));
    await writeFile(join(folder, 'acme.json'), await readFile(example('term-ended')));
    await writeFile(join(folder, 'notes.txt'), 'not a case');
    const { code, out } = await quorum(['forecast', folder, '--at', at, '--json']);
    await rm(folder, { recursive: true });
    expect(code).toBe(0);
    const [found, last] = out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(found).toMatchObject({ case: 'acme.json', outlook: 'lost', at: '2026-05-01T03:00:00Z' });
    expect(last).toEqual({ summary: { from: at, days: 90, cases: 1, lost: 1, none: 0, errors: 0 } });
  });
});

describe('quorum new', () => {
  it('`quorum new` lists the rule templates, creates rules from a template, and shows who could sign', async () => {
    expect((await quorum(['new'])).out).toContain('em-conjunto\n  Sempre em conjunto');
    const { out } = await quorum([
      'new',
      'em-conjunto',
      '--set',
      'administradores=ana,bia',
      '--set',
      'quantos=2',
    ]);
    expect(out).toContain('sign_credit_contract, acts of BRL 0.00 or more:\n  ana + bia\n');
    const json = await quorum(['new', 'isoladamente', '--json']);
    expect(JSON.parse(json.out)).toMatchObject({
      version: 2,
      signers: [{ coalitions: [['ana'], ['bia'], ['caio']] }],
    });
    expect((await quorum(['new', 'nothing'])).code).toBe(2);
  });
});
