import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';

it('the entry file loads no PDF or PKI library', () => {
  const script = `
    import { registerHooks } from 'node:module';
    registerHooks({ resolve: (name, context, next) => (console.log(name), next(name, context)) });
    await import(${JSON.stringify(new URL('./signed-pdf.ts', import.meta.url))});`;

  const imports = execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });

  expect(imports).toContain('./check-pdf.ts');
  expect(imports.match(/@libpdf|@signpdf|asn1js|node-forge|pkijs|prom-client/g)).toBeNull();
});
