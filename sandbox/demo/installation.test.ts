import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readersProperty } from '../../src/lake/iceberg/governance.ts';
import { readPolicies } from '../../src/lake/policies/policies.ts';
import { ownPolicy } from '../../src/lake/policies/table-policy.ts';
import { writePolicies } from './installation.ts';

it("the demo's policies open the sample payments, and leave every other table as it is by default", async () => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-policies-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const [demo, defaults] = [await readPolicies(await writePolicies(folder)), await readPolicies()];

  expect(ownPolicy(demo, 'exemplo.pagamentos', { [readersProperty]: 'undeclared' }).readers).toBe('lake');
  for (const table of ['gold.envelopes', 'silver.indice_reajuste', 'cobranca.parcelas', 'bronze.ipca'])
    for (const declared of ['lake', 'admin', 'undeclared']) {
      const [actual, usual] = [demo, defaults].map((policies) => {
        const { reasons: _, ...policy } = ownPolicy(policies, table, { [readersProperty]: declared });
        return policy;
      });
      expect(actual).toEqual(usual);
    }
});
