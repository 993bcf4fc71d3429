import { z } from 'zod';
import { failsWith } from './schema-violations.ts';
import { violation } from './wording/violations/violations.ts';

const host = '[A-Za-z0-9-]+(?:\\.[A-Za-z0-9-]+)*(?::\\d{1,5})?';

/**
 * The address at which people sign. It is printed in their messages, so it has no spaces, credentials or
 * backslashes, with which a mail program could find another host in it than the one that was checked.
 */
export const signingUrl = z
  .string()
  .max(2_000)
  .refine(
    (text) =>
      new RegExp(`^https://${host}(?:[/?#][^\\s\\p{C}\\\\<>"]*)?$`, 'u').test(text) && URL.canParse(text),
    failsWith(violation('url')),
  )
  .refine((text) => !/\{(?!(?:orderKey|contractId)\})/.test(text), failsWith(violation('url_placeholder')));

export const signingHosts = z
  .array(
    z
      .string()
      .max(260)
      .regex(new RegExp(`^${host}$`), 'expected a host name, such as sign.bank.example'),
  )
  .max(50);

/** The hosts that an order of an area may name: the listed ones, and that of the area's own URL. */
export const signingHostsOf = (area: {
  signingUrl?: string | undefined;
  signingHosts?: readonly string[] | undefined;
}): string[] => {
  const hosts = new Set(area.signingHosts?.map((name) => name.toLowerCase()));
  if (area.signingUrl) hosts.add(new URL(area.signingUrl).host);
  return [...hosts];
};

export const fillSigningUrl = (
  url: string,
  { orderKey, contractId = '' }: { orderKey: string; contractId?: string | undefined },
): string =>
  url.replaceAll('{orderKey}', orderKey).replaceAll('{contractId}', encodeURIComponent(contractId));
