import { z } from 'zod';

// Registers of people fill an unknown address with an empty text or a placeholder, such as `NAO POSSUI` or
// `00000000000`. These schemas read it as null, so that the person counts as not reached.

const addressOf = (isWellFormed: (text: string) => boolean) =>
  z
    .string()
    .nullable()
    .transform((given) => {
      const text = given?.trim() ?? '';
      return isWellFormed(text) ? text : null;
    });

export const emailOrNull = addressOf(
  (text) => text.length <= 254 && /^[^\s@,;<>]+@[^\s@,;<>.]+(\.[^\s@,;<>.]+)+$/.test(text),
);

/** Keeps the number's punctuation, which the bank's notification service may expect. */
export const phoneOrNull = addressOf((text) => {
  const digits = text.replaceAll(/[\s()+.-]/g, '');
  return /^\d{8,15}$/.test(digits) && new Set(digits).size > 1;
});
