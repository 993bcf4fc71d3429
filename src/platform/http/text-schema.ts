import { z } from 'zod';
import { failsWith } from '../../shared/schema-violations.ts';
import { isStorableText } from '../../shared/storable-text.ts';

/** Schema for a string that PostgreSQL can store and search for. */
export const storableText = (longest: number) =>
  z
    .string()
    .max(longest)
    .refine(
      isStorableText,
      failsWith({ code: 'characters', message: 'expected text without U+0000 or lone surrogates' }),
    );
