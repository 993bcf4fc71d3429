import { expect, it } from 'vitest';
import { cnpjNumber } from '../../../test/services/builders/document-numbers.ts';
import type { CliContext } from '../../platform/cli/context.ts';
import { Problem } from '../../platform/http/problem.ts';
import { showCommand } from './show.ts';

it('`mandates show` reports a reading that took too long as an expected failure', async () => {
  const message = 'Took too long. Try again shortly.';
  const db = { query: () => Promise.reject(new Problem('unavailable', message)) };
  const context = { postgres: async () => db } as unknown as CliContext;

  await expect(showCommand(context, cnpjNumber(1), {})).rejects.toMatchObject({
    name: 'ExpectedError',
    exitCode: 1,
    message,
  });
});
