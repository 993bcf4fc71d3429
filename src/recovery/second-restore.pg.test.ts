// @module-tag slow
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openHome } from '../../test/recovery/home.ts';

it('a base backup of a restored database needs no wait, and the next restore uses it', async () => {
  await using opened = new AsyncDisposableStack();
  const { root, lastro, lose, server } = await openHome(opened);
  await lastro('backup', 'base');
  await lose('postgres');
  await lastro('restore');

  await (await server()).act('after the first restore');
  await lastro('backup', 'base');
  await lose('postgres');
  await lastro('restore', '--timeline', '2', '--into', join(root, 'copy'));
  await lastro('restore');

  expect(await (await server()).acts()).toEqual(['after the first restore']);
});
