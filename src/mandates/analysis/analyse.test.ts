import { expect, it, onTestFinished, vi } from 'vitest';
import { company, director, inputFor, rule } from '../../../test/mandates/records.ts';
import { analyse } from './analyse.ts';

it('lists a small company in full, however long its thread waits for a processor', async () => {
  // So many rules are analysed in a thread.
  const rules = Array.from({ length: 13 }, (_, index) =>
    rule('*', { diretor: 1 }, { upTo: `${index + 100}.00` }),
  );
  const input = inputFor(company([director('A')], rules), { power: 'operate_account' });
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(AbortSignal.abort());
  onTestFinished(() => timeout.mockRestore());

  const table = await analyse('clerk', 'overview', { input, ends: [] });

  expect(table?.isWhole).toBe(true);
  expect(table?.rows.flatMap(({ combinations }) => combinations)).toEqual([['A']]);
}, 300_000);
