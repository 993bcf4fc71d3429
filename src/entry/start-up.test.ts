// @module-tag slow
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

const recorder = `
  import { writeSync } from 'node:fs';
  import { registerHooks } from 'node:module';
  registerHooks({ load: (url, context, next) => (writeSync(3, url + '\\n'), next(url, context)) });`;

/** Runs a command, and returns how many of Lastro's own modules it loaded, and which libraries. */
const loadedBy = (args: string[]) => {
  const { output } = spawnSync(
    process.execPath,
    ['--import', `data:text/javascript,${encodeURIComponent(recorder)}`, pathOf('lastro.ts'), ...args],
    {
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
      encoding: 'utf8',
      env: { ...process.env, LASTRO_HOME: '/nowhere/lastro' },
    },
  );
  const files = (output[3] ?? '').split('\n').filter((url) => url.startsWith('file:'));
  const libraries = files.flatMap((url) => /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(url)?.[1] ?? []);
  return {
    text: `${output[1]}${output[2]}`,
    own: files.length - libraries.length,
    libraries: new Set(libraries),
  };
};

const heavy = ['zod', 'pg', 'jose', 'fastify', 'undici', 'piscina', 'oidc-provider', '@duckdb/node-api'];

it.each([
  { args: ['--version'], prints: /^\d+\.\d+/, maxOwn: 25, needs: [] },
  { args: ['--help'], prints: /Order desk/, maxOwn: 25, needs: [] },
  {
    args: ['token', '--area', 'CRD01', '--scope', 'none'],
    prints: /unknown scope/,
    maxOwn: 65,
    needs: ['zod'],
  },
  {
    args: ['quorum', 'decide', pathOf('../../examples/quorum/case.json')],
    prints: /"verdict"/,
    maxOwn: 100,
    needs: ['zod'],
  },
  {
    args: ['sql', 'select 41 + 1'],
    prints: /42/,
    maxOwn: 115,
    needs: ['zod', '@duckdb/node-api'],
  },
  {
    args: ['plan'],
    prints: /no installation/,
    maxOwn: 1_200,
    needs: ['zod', 'pg', 'jose', '@duckdb/node-api'],
  },
])(
  "at start-up, `lastro $args.0` imports at most $maxOwn of Lastro's modules, and no large library that it does not need",
  (command) => {
    const { text, own, libraries } = loadedBy(command.args);
    expect(text).toMatch(command.prints);
    expect(own).toBeGreaterThan(5);
    expect(own).toBeLessThanOrEqual(command.maxOwn);
    expect(heavy.filter((name) => libraries.has(name))).toEqual(command.needs);
  },
);
