/** Parses an option's names, which are separated by commas. */
export const listOption = (text: string): string[] => text.split(',').map((name) => name.trim());

/** Like `listOption`, for an option whose occurrences add up. */
export const repeatedListOption = (text: string, earlier: string[] = []): string[] => [
  ...earlier,
  ...listOption(text),
];
