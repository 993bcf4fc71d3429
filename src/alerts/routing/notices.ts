import { defineNotice } from '../../shared/notice.ts';

export const unknownTableNotice = defineNotice({
  code: 'alerts.table_unknown',
  harmlessBecause:
    'The matcher selects no alert, so it hides none, and every alert is still stored and shown.',
  message: ({ value, meant }: { value: string; meant: string | undefined }) =>
    `table=${value} matches no table${meant ? `; did you mean ${meant}?` : ''}`,
});

export const unknownLabelNotice = defineNotice({
  code: 'alerts.label_unknown',
  harmlessBecause:
    'The matcher selects no alert, so it hides none, and every alert is still stored and shown.',
  message: ({ label, meant }: { label: string; meant: string }) =>
    `${label} is not a known label; did you mean ${meant}?`,
});

export const unknownValueNotice = defineNotice({
  code: 'alerts.value_unknown',
  harmlessBecause:
    'The matcher selects no alert, so it hides none, and every alert is still stored and shown.',
  message: ({ label, value, meant }: { label: string; value: string; meant: string | undefined }) =>
    `${label}=${value} matches no known rule${meant ? `; did you mean ${meant}?` : ''}`,
});

export const allUnroutedNotice = defineNotice({
  code: 'alerts.all_unrouted',
  harmlessBecause:
    'The alerts are still stored and shown, and only the operator can say who should receive them.',
  message: ({ unless }: { unless: string }) => `critical alerts reach no receiver${unless}`,
});

export const someUnroutedNotice = defineNotice({
  code: 'alerts.some_unrouted',
  harmlessBecause:
    'The alerts are still stored and shown, and only the operator can say who should receive them.',
  message: ({ unless, names }: { unless: string; names: readonly string[] }) =>
    `these critical alerts reach no receiver${unless}: ${names.join(', ')}`,
});
