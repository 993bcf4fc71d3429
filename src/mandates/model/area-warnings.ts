import type { Area, Issue } from './schema.ts';

export type AreaWarning = Issue & { code: 'deadline_above_maximum' | 'setting_without_effect' };

const withoutEffect = (isIdle: boolean, field: keyof Area, cause: string): AreaWarning[] =>
  isIdle
    ? [{ code: 'setting_without_effect', path: [field], message: `has no effect, because ${cause}` }]
    : [];

const deadlineWarnings = ({
  signingDeadlineDays: days,
  maxSigningDeadlineDays: max,
}: Area): AreaWarning[] => {
  if (days === undefined || max === undefined || days <= max) {
    return [];
  }

  const message = `orders get the ${days} days of signingDeadlineDays, because this maximum of ${max} limits only an order's own or extended deadline; lower signingDeadlineDays, or raise the maximum`;
  return [{ code: 'deadline_above_maximum', path: ['maxSigningDeadlineDays'], message }];
};

/** Returns the settings of an area that another of its settings cancels. Earlier releases stored them, so they are valid. */
export const areaWarnings = (area: Area): AreaWarning[] => {
  const takesGuarantors = area.maxGuarantors !== 0;
  const takesPeople = takesGuarantors || (area.requesters?.includes('person') ?? true);

  return [
    ...deadlineWarnings(area),
    ...withoutEffect(
      area.awaitPendingChanges === true && area.tracksSignatures === false,
      'awaitPendingChanges',
      'an area with "tracksSignatures: false" takes no signatures',
    ),
    ...withoutEffect(
      area.guarantorPower !== undefined && !takesGuarantors,
      'guarantorPower',
      'an area with "maxGuarantors: 0" takes no guarantors',
    ),
    ...withoutEffect(
      area.requiresCivilRecords === false && !takesPeople,
      'requiresCivilRecords',
      'the area takes no individual as a requester or guarantor',
    ),
  ];
};
