import { isIP } from 'node:net';
import { z } from 'zod';

/** The definition of one environment variable. If `secret` is set, its value is never printed. */
export type Setting = { about: string; schema: z.ZodType; secret?: boolean };

/** Related settings: one section of `docs/reference/configuration.md`. */
export type Topic = { title: string; settings: Record<string, Setting> };

export const port = z.coerce.number().int().min(0).max(65_535);
export const flag = z
  .enum(['true', 'false', '1', '0', ''])
  .transform((text) => text === 'true' || text === '1');
export const url = (...schemes: string[]) =>
  z.string().refine((text) => URL.canParse(text) && schemes.includes(new URL(text).protocol.slice(0, -1)), {
    message: `expected a URL with ${schemes.map((scheme) => `${scheme}://`).join(' or ')}`,
  });

export const topic = z.string().regex(/^[\w.-]+$/, 'expected the name of a topic');
export const hexKey = z.string().regex(/^[0-9a-f]{64}$/, 'expected 64 lower-case hexadecimal digits');

/**
 * Whether a text is an IP address, a CIDR range (`10.0.0.0/8`), or one of Fastify's named ranges, such as
 * `loopback`.
 */
export const isNetwork = (text: string): boolean => {
  const [address = '', bits, ...more] = text.split('/');
  const version = isIP(address);
  if (version === 0) return ['loopback', 'linklocal', 'uniquelocal'].includes(text);
  const max = version === 4 ? 32 : 128;
  return more.length === 0 && (bits === undefined || (/^\d{1,3}$/.test(bits) && Number(bits) <= max));
};

export const count = (min: number, max: number) => z.coerce.number().int().min(min).max(max);
export const byteSize = z.string().regex(/^\d+(MB|GB)$/, 'expected a size such as 800MB');

/** Parses a price list such as `name=0.20,other=1`. */
export const prices = z
  .string()
  .regex(
    /^[a-z]+=\d+(\.\d{1,6})?(,[a-z]+=\d+(\.\d{1,6})?)*$/,
    'expected partner=price pairs such as powers=0.20,people=0.10',
  )
  .transform(
    (text): Readonly<Record<string, number>> =>
      Object.fromEntries(text.split(',').map((pair) => [pair.split('=')[0], Number(pair.split('=')[1])])),
  );
