import { defineNotice } from '../../shared/notice.ts';

export const centsUnreadableNotice = defineNotice({
  code: 'archive.cents_unreadable',
  harmlessBecause:
    "A run stops if the table's amounts look like reais. An unreadable one is left blank, not guessed, and its item is kept whole.",
  message: ({ inCents }: { inCents: number }) =>
    `valor_centavos is not a whole number of cents in ${inCents} orders, so reports leave their amount blank`,
});

export const reaisUnreadableNotice = defineNotice({
  code: 'archive.reais_unreadable',
  harmlessBecause: 'An unreadable amount is left blank, not guessed, and the archive keeps each item whole.',
  message: ({ inReais }: { inReais: number }) =>
    `valor_reais is negative, has a fraction of a cent or is not a number in ${inReais} orders, so reports leave their amount blank`,
});

export const unknownRelatedItemNotice = defineNotice({
  code: 'archive.unknown_related_item',
  harmlessBecause:
    'The attribute is optional, the archive keeps each item whole, and a corrected mapping fills the column later.',
  message: ({ key, kind, meant }: { key: string; kind: string; meant: string | undefined }) =>
    `attributes.${key} reads ${kind}, which relatedItems does not name${meant ? `; did you mean ${meant}?` : ''}`,
});
