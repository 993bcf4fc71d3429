/**
 * Whether PostgreSQL can store a string. It rejects U+0000 and lone surrogates, both of which JSON can carry,
 * so external input is checked first.
 */
export const isStorableText = (text: string): boolean => text.isWellFormed() && !text.includes('\0');
