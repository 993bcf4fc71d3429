import { defineNotice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';

export const periodSparesDeskOrdersNotice = defineNotice({
  code: 'archive.period_spares_desk_orders',
  harmlessBecause: 'Desk orders are kept at least as long as the user asked, so none is deleted early.',
  message: ({ areaId, retentionMonths }: { areaId: string; retentionMonths: number }) =>
    `this period applies to archived DynamoDB orders. Desk orders are kept at least as long, but none for less than before; for that, run \`lastro retention ${areaId} --period ${retentionMonths}mo\``,
});

export const lifecycleRuleLeftOutNotice = defineNotice({
  code: 'archive.lifecycle_rule_left_out',
  harmlessBecause: 'The rule that would delete files early is not applied.',
  message: ({ rule, overlaps }: { rule: string | undefined; overlaps: string | undefined }) =>
    `rule ${rule} is left out, because it would shorten the retention of ${overlaps}`,
});

export const smallFilesNotice = defineNotice({
  code: 'archive.small_files',
  harmlessBecause: 'Small files cost more to store, but have the same rows.',
  message: ({ smallFiles, files }: { smallFiles: number; files: number }) =>
    `${smallFiles} of ${plainCount(files, 'data file is', 'data files are')} below 128 KB: S3 does not move them to a colder class, and bills each as 128 KB there; run \`lastro archive compact\` first`,
});
