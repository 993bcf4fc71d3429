import { z } from 'zod';
import { isStorableText } from '../../shared/storable-text.ts';

/** Schema for a string that PostgreSQL can store and search for. */
export const storableText = (longest: number) =>
  z.string().max(longest).refine(isStorableText, 'expected text without U+0000 or lone surrogates');
