import { defineNotice } from '../../shared/notice.ts';

export const builtInProtocolNotice = defineNotice({
  code: 'partners.built_in_protocol',
  harmlessBecause: 'If the partner does not speak that protocol, the call fails and the order waits.',
  message: ({
    operation,
    partner,
    advice,
  }: {
    operation: string;
    partner: string;
    advice: readonly string[];
  }) =>
    [
      `${operation} has no adapter, so ${partner} is called in the built-in protocol; to add one, run \`lastro partner new ${operation}\``,
      ...advice,
    ].join('. '),
});

export const exampleOptionUnknownNotice = defineNotice({
  code: 'partners.example_option_unknown',
  harmlessBecause: 'The options concern only the examples of `lastro partner check`, which no order uses.',
  message: ({ problem }: { problem: string }) => problem,
});

export const requestOptionUnknownNotice = defineNotice({
  code: 'partners.request_option_unknown',
  harmlessBecause: 'It is part of what `lastro partner check` finds, which changes nothing.',
  message: ({ problem }: { problem: string }) => problem,
});
