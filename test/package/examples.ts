import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { userEnv } from './install.ts';

export type Example = { script: string; expected: string[] };

/** The `sh` blocks of a page, each with the lines of the `text` block that follows it. */
export const examplesIn = (markdown: string): Example[] => {
  const blocks = [...markdown.matchAll(/^```(\w*)\n([\s\S]*?)^```$/gm)].map(([, language, text]) => ({
    language,
    text,
  }));
  return blocks.flatMap(({ language, text }, at) => {
    if (language !== 'sh') return [];
    const output = blocks[at + 1]?.language === 'text' ? blocks[at + 1].text : '';
    return [{ script: text, expected: output.split('\n').filter((line) => line.trim() !== '') }];
  });
};

export const examplesOf = async (page: string): Promise<Example[]> =>
  examplesIn(await readFile(join(import.meta.dirname, '../..', page), 'utf8'));

/**
 * Returns the first expected line that is missing from the output, matching in order. `…` matches anything,
 * and whitespace is collapsed.
 */
export const missingLine = (output, expected) => {
  const squeeze = (text) => text.replaceAll(/\s+/g, ' ');
  const text = squeeze(output);
  let from = 0;
  return expected.find((line) =>
    line.split('…').some((part) => {
      const wanted = squeeze(part).trim();
      const at = text.indexOf(wanted, from);
      from = at + wanted.length;
      return at < 0;
    }),
  );
};

/** No setting moves the SQL Server stand-in, so its default port is first made explicit. */
const withPorts = (script, ports) =>
  script
    .replaceAll('sandbox consorcio --serve', '$& --port 1433')
    .replaceAll(/\b(1433|8080|8081|9090)\b/g, (port) => ports[port] ?? port);

/**
 * Runs a script in bash, with the manual's ports replaced by `ports`, and then interrupts whatever it left in the
 * background. Returns its exit code and both outputs, interleaved.
 */
export const runScript = async (cwd, script, ports, env) => {
  const child = spawn('bash', ['-e', '-c', `exec 2>&1\n${withPorts(script, ports)}`], {
    cwd,
    env: { ...userEnv, LASTRO_PORT: ports[8080], LASTRO_SANDBOX_PORT: ports[8081], ...env },
    stdio: ['ignore', 'pipe', 'ignore'],
    detached: true,
    timeout: 600_000,
  });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (chunk) => {
    output += chunk;
  });
  const closed = once(child, 'close');
  const [code] = await once(child, 'exit');
  try {
    process.kill(-child.pid, 'SIGTERM');
  } catch {
    // The script left no background process.
  }
  await closed;
  return { code, output };
};
