import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const checkout = join(import.meta.dirname, '../..');

it('the image keeps the entry point, importable files and monitoring folder of release 0.3.0', () => {
  const app = mkdtempSync(join(tmpdir(), 'lastro-image-'));
  onTestFinished(() => rmSync(app, { recursive: true }));
  const put = (path: string, content: string): void => {
    mkdirSync(dirname(join(app, path)), { recursive: true });
    writeFileSync(join(app, path), content);
  };
  const node = (...args: string[]): string =>
    execFileSync(process.execPath, args, { cwd: app, encoding: 'utf8' }).trim();
  const paths = [
    'src/models/definition/define.ts',
    'src/pipelines/declaration.ts',
    'src/pipelines/define.ts',
    'src/pipelines/definition/declaration.ts',
    'src/pipelines/definition/define.ts',
  ];
  put('package.json', '{ "type": "module" }');
  put('dist/monitoring/rules.yml', 'groups: []');
  put('dist/src/entry/lastro.js', 'console.log(process.argv.slice(2).join(" "))');
  for (const path of paths) put(`dist/${path.replace(/ts$/, 'js')}`, `export const path = '${path}'`);
  put('definition.ts', paths.map((path) => `console.log((await import('${app}/${path}')).path);`).join('\n'));

  execFileSync('sh', [join(checkout, 'infra/image/forward.sh'), app]);

  expect(node('src/entry/lastro.ts', 'schema', 'status')).toBe('schema status');
  expect(node('definition.ts').split('\n')).toEqual(paths);
  expect(readFileSync(join(app, 'monitoring/rules.yml'), 'utf8')).toBe('groups: []');
});
