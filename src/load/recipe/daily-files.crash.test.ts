import { expect, it } from 'vitest';
import { checkDailyFiles } from '../../../test/files/daily-files.ts';
import { startLoading } from '../../../test/files/loading.ts';

it('loading many random tables as daily files reproduces the rows of each table', async ({ annotate }) => {
  const t = await startLoading();
  try {
    const { files, questions } = await checkDailyFiles(t, 60, 2);
    await annotate(`${files} files, ${questions} questions`);
    expect(questions).toBeLessThan(files / 2);
  } finally {
    await t.close();
  }
});
