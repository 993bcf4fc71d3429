import { defineNotice } from '../shared/notice.ts';

export const webhookAreaUnknownNotice = defineNotice({
  code: 'partners.webhook_area_unknown',
  harmlessBecause:
    "The webhook gets fewer messages, never another area's, and the API still has every order.",
  message: ({ name, areaId }: { name: string; areaId: string }) =>
    `webhooks.${name}.areas: parameters has no area ${areaId}, so it gets no message`,
});

export const operationUncheckedNotice = defineNotice({
  code: 'partners.operation_unchecked',
  harmlessBecause: 'The operator declared that the partner lacks this operation, so no order calls it.',
  message: ({ operation }: { operation: string }) =>
    `${operation} is not checked, because its connection has \`lacks: [${operation}]\``,
});

export const examplesMismatchNotice = defineNotice({
  code: 'partners.examples_mismatch',
  harmlessBecause: 'It is part of what `lastro partner check` finds, which changes nothing.',
  message: ({ mismatch }: { mismatch: string }) => mismatch,
});
