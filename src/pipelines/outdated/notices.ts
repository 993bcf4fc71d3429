import { defineNotice } from '../../shared/notice.ts';

export const listOutdatedNotice = defineNotice({
  code: 'pipelines.list_outdated',
  harmlessBecause: 'The next run fetches the whole source with the new request.',
  message: () => 'its request has changed, so the next run fetches the whole source again',
});

export const changesOutdatedNotice = defineNotice({
  code: 'pipelines.changes_outdated',
  harmlessBecause:
    'The stored rows are unchanged, and the pipeline is reported as outdated until the user decides.',
  message: ({ remedy }: { remedy: string }) =>
    `its stored rows were fetched with an earlier request; ${remedy}`,
});

export const windowsOutdatedNotice = defineNotice({
  code: 'pipelines.windows_outdated',
  harmlessBecause:
    'The stored rows are unchanged, and the pipeline is reported as outdated until the user decides.',
  message: ({ causes, remedy }: { causes: readonly string[]; remedy: string }) =>
    `the rows of ${causes.join(', and those of ')}; ${remedy}`,
});
