import { hash } from 'node:crypto';
import type { Call, PartnerName, PartnerResult } from '../../partners/partners.ts';

const mark = '{"source":"mandates",';

/**
 * Wraps stored data as a partner response. Its raw JSON, kept as evidence, names stored mandates as its
 * origin. `about` adds the record versions that were read, or the partner response that the data extends.
 */
export const responseOf = <T>(
  partner: PartnerName,
  value: T,
  at: Date,
  about: object = {},
): PartnerResult<T> => {
  const raw = JSON.stringify({ source: 'mandates', ...about, value });
  return { value, partner, raw, sha256: hash('sha256', raw), receivedAt: at.toISOString(), fromCache: false };
};

/** Whether stored mandates gave a response, rather than a partner. */
const isFromMandates = ({ raw }: { raw: string }): boolean => raw.startsWith(mark);

/**
 * Whether a response contains no partner data, so that it can be rebuilt for any instant from the mandate
 * history.
 */
export const isOnlyFromMandates = (response: { raw: string }): boolean =>
  isFromMandates(response) && !response.raw.startsWith(`${mark}"partnerAnswer":`);

/** SQL for the part of a recorded response that a partner system gave, or null. */
export const partnersPartSql = (raw: string): string =>
  `CASE WHEN starts_with(${raw}, '${mark}') THEN ${raw}::json->>'partnerAnswer' ELSE ${raw} END`;

/** Returns the response that was recorded earlier for this call, if it came from stored mandates. */
export const recordedResponse = <T>(
  partner: PartnerName,
  { recorded }: Call,
): PartnerResult<T> | undefined =>
  recorded && isFromMandates(recorded)
    ? { ...recorded, partner, value: JSON.parse(recorded.raw).value as T, fromCache: false }
    : undefined;

const versionsPattern = /^\{"source":"mandates","versions":(\{[^}]*\})/;

/** Returns the lowest version of each company's record that these responses were built from, by CNPJ. */
export const versionsIn = (responses: readonly { raw: string }[]): Record<string, number> => {
  const lowest: Record<string, number> = {};
  for (const { raw } of responses) {
    const versions: Record<string, number> = JSON.parse(versionsPattern.exec(raw)?.[1] ?? '{}');
    for (const [cnpj, version] of Object.entries(versions))
      lowest[cnpj] = Math.min(version, lowest[cnpj] ?? version);
  }
  return lowest;
};

/**
 * Drops a recorded response in which release 0.5.0 or earlier stated restrictions as `precedence`. Nothing reads that
 * field now, so the company's record must be read again.
 */
export const withoutOutdated = ({ recorded, ...call }: Call): Call =>
  !recorded || (isFromMandates(recorded) && recorded.raw.includes('"precedence":{'))
    ? call
    : { ...call, recorded };
