import { describe, expect, it } from 'vitest';
import { newTruncated, truncatesAgree } from '../../../test/crash/pipeline-truncates.ts';
import { definePipeline } from '../definition/define.ts';

describe('a record that says that all rows are gone', () => {
  // pipelines.crash.test.ts runs 40 generated logs.
  it('deletes what was there before it, with history, whether silver is merged or made anew', () =>
    truncatesAgree(1));

  it('needs columns by which rows before and after it are told apart', () => {
    const { silver, ...rest } = newTruncated();
    const { newest: _, ...without } = silver;
    expect(() => definePipeline({ ...rest, silver: without })).toThrow('silver.deletes.all');
  });
});
