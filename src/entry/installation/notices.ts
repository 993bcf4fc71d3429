import { defineNotice } from '../../shared/notice.ts';

export const settingMisspeltNotice = defineNotice({
  code: 'entry.setting_misspelt',
  harmlessBecause:
    'Another program may own the variable, and the setting that it resembles keeps its documented default.',
  message: ({ warning }: { warning: string }) => warning,
});
