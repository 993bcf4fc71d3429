// Verifies the files that each release signed. `npm run test:upgrade -- --samples VERSION` saves those of a new one.
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { releasesSince } from './releases.ts';
import { assertVerifies, keysFile, samplesOf, signedFilesOf, verifySigned } from './signed-files.ts';

// Every key and certificate that the samples name has long expired by then.
beforeAll(() => void vi.setSystemTime('2127-01-01'));
afterAll(() => void vi.useRealTimers());

/** Changes the first digit in the signed content of the first JWS. */
const alterJws = (text: string): string =>
  text.replace(/(?<=eyJ[\w-]+\.)[\w-]+/, (payload) => {
    const content = String(Buffer.from(payload, 'base64url')).replace(/\d/, (digit) =>
      digit === '1' ? '2' : '1',
    );
    return Buffer.from(content).toString('base64url');
  });

/** Changes the size of the first page. */
const alterPage = (text: string): string => text.replace(/(?<=\/MediaBox \[ ?)0/, '1');

describe.each(releasesSince('0.1.0'))('the signed files of %s', (version) => {
  const names = signedFilesOf(version);

  it.each(names)('%s verifies', (name) => assertVerifies(samplesOf(version), name, version));

  it.each(names)('%s is refused after a change', async (name) => {
    const folder = mkdtempSync(join(tmpdir(), 'lastro-signed-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    cpSync(samplesOf(version), folder, { recursive: true });

    const alter = name.endsWith('.pdf') ? alterPage : alterJws;
    writeFileSync(join(folder, name), alter(readFileSync(join(folder, name), 'latin1')), 'latin1');

    const refusal = await verifySigned(folder, name).then(({ stdout }) => stdout, String);
    expect(refusal).toMatch(/"status":"not_authentic"|"valid": ?false|cannot be trusted/);
  });

  it('come with public keys only', () => {
    const { keys } = JSON.parse(readFileSync(join(samplesOf(version), keysFile), 'utf8'));

    expect(keys.map((key) => 'd' in key)).toEqual([false]);
  });
});
