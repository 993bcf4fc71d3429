import { z } from 'zod';
import { hexKey, type Topic } from '../setting-schemas.ts';

/** If DATABASE_URL is set, secrets are not generated, since each machine would generate different values. */
const generated =
  ' Must be the same in every process. Default: generated once in LASTRO_HOME; with DATABASE_URL, see `lastro secrets`.';

export const secretsTopic = {
  title: 'Keys and secrets',
  settings: {
    CERTIFICATE_KEYS: {
      about: `Private JWKS that signs certificates, receipts and audit seals, as a file path or as text. The first key signs.${generated}`,
      schema: z.string().optional(),
      secret: true,
    },
    PERSON_ID_KEY: {
      about: `Key from which opaque person ids are derived, 32 bytes in hex. Changing it changes all future ids.${generated}`,
      schema: hexKey.optional(),
      secret: true,
    },
    PREVIOUS_PERSON_ID_KEYS: {
      about:
        'Comma-separated earlier values of PERSON_ID_KEY. They are only read: a restore to a time before a rotation needs them for the journal, and writers to recognise erased people.',
      schema: z
        .string()
        .transform((text) => text.split(',').map((part) => part.trim()))
        .refine(
          (keys) => keys.every((key) => hexKey.safeParse(key).success),
          'expected keys of 64 lower-case hexadecimal digits, separated by commas',
        )
        .optional(),
      secret: true,
    },
    WEBHOOK_SECRET: {
      about: `Key that signs webhooks (Standard Webhooks).${generated}`,
      schema: z
        .string()
        .regex(/^whsec_[A-Za-z0-9+/]{32,86}={0,2}$/, 'expected whsec_ with 24 to 64 bytes in base64')
        .optional(),
      secret: true,
    },
    LINK_SECRET: {
      about: `Key that signs links to objects in a directory store, 32 bytes in hex.${generated}`,
      schema: hexKey.optional(),
      secret: true,
    },
  },
} as const satisfies Topic;
