import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openTofu, type TofuWorkspace, tofuMissing } from '../services/servers/tofu.ts';

const module = fileURLToPath(new URL('../../infra/terraform', import.meta.url));
const hasCheckov = spawnSync('sh', ['-c', 'command -v checkov']).status === 0;

describe.skipIf(tofuMissing !== undefined)(`the Terraform module (${tofuMissing ?? 'OpenTofu'})`, () => {
  let tofu: TofuWorkspace;
  beforeAll(async () => {
    tofu = await openTofu();
  });
  afterAll(() => tofu[Symbol.asyncDispose]());

  it('the Terraform module passes the format check', async () => {
    expect(await tofu.run(tofu.module, 'fmt', '-check', '-recursive')).toBe('');
  });

  it('the Terraform module passes its own tests', async () => {
    await tofu.init(tofu.module);
    expect(await tofu.run(tofu.module, 'test')).toMatch(/Success! [1-9]\d* passed, 0 failed\./);
  });

  it('the Terraform module reports an error if the provider restored a database snapshot without IAM authentication', async () => {
    await using copy = await openTofu();
    // A mock cannot contradict a configured value, so an override file sets what the provider would report.
    const override =
      'resource "aws_rds_cluster" "this" {\n  iam_database_authentication_enabled = each.value.snapshot == null\n}\n';
    await writeFile(join(copy.module, 'provider_override.tf'), override);
    const file = join(copy.module, 'tests', 'module.tftest.hcl');
    const [mocks] = (await readFile(file, 'utf8')).split(/^run /m);
    const restore = (name: string, from: string): string =>
      `run "${name}" {\n command = plan\n variables {\n database = { active = "new", restores = { new = { ${from} } } }\n }\n}\n`;
    await writeFile(
      file,
      `${mocks}${restore('to_time', 'source = "lastro"')}${restore('snapshot', 'snapshot = "old"')}`,
    );
    await copy.init(copy.module);
    await expect(copy.run(copy.module, 'test')).rejects.toThrow(
      /"to_time"\.+ pass.*"snapshot"\.+ fail.*restored without IAM authentication.*Apply\s+again/s,
    );
  });

  it('the Terraform example scheduled-task passes its own tests', async () => {
    const example = join(tofu.module, 'examples', 'scheduled-task');
    await tofu.init(example);
    expect(await tofu.run(example, 'test')).toMatch(/Success! [1-9]\d* passed, 0 failed\./);
  });

  it.each(['new-installation', 'existing-resources', 'two-regions', 'scheduled-task'])(
    'the Terraform example %s validates without warnings',
    async (name) => {
      const example = join(tofu.module, 'examples', name);
      await tofu.init(example);
      const result: unknown = JSON.parse(await tofu.run(example, 'validate', '-json'));
      expect(result).toMatchObject({ valid: true, diagnostics: [] });
    },
  );
});

it.skipIf(!hasCheckov)('checkov reports no unsuppressed finding (needs checkov on the PATH)', () => {
  const options = ['--framework', 'terraform', '--skip-download', '--quiet', '--compact', '--output', 'json'];
  const { stdout } = spawnSync('checkov', ['--directory', module, ...options], { encoding: 'utf8' });
  const { summary, results } = JSON.parse(stdout) as {
    summary: { passed: number; parsing_errors: number };
    results: { failed_checks: { check_id: string; resource: string }[] };
  };
  expect(results.failed_checks.map(({ check_id, resource }) => `${check_id} ${resource}`)).toEqual([]);
  expect(summary.parsing_errors).toBe(0);
  expect(summary.passed).toBeGreaterThan(0);
});

it('the database restore steps in docs/operations/aws.md stop the services before the Terraform apply that restores', async () => {
  const guide = await readFile(join(module, '../../docs/operations/aws.md'), 'utf8');
  const section = guide.split(/^## /m).find((text) => text.startsWith('Restoring the database')) ?? '';
  const [, stop, restore] = section.split(/^\d\. /m);
  expect(stop).toMatch(/terraform apply -var services_running=false\n\s*aws ecs wait services-stable/);
  expect(stop).not.toContain('restores =');
  expect(restore).toMatch(/services_running=false.*IAM authentication.*restores =/s);
});

it("the module's README describes every input and output", async () => {
  const read = (name: string): Promise<string> => readFile(join(module, name), 'utf8');
  const declarations = `${await read('variables.tf')}${await read('outputs.tf')}`;
  const declared = declarations.matchAll(/^(?:variable|output) "(\w+)" \{\n {2}description = "(.*)"$/gm);
  const documented = (await read('README.md')).matchAll(/^\| `(\w+)` \| (.*?) \|/gm);
  expect([...documented].map((row) => row.slice(1))).toEqual([...declared].map((row) => row.slice(1)));
});
