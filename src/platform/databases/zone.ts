import { isTimeZone } from '../../shared/zones.ts';

export const sourceZoneExpected =
  'expected server, a zone such as America/Sao_Paulo, or an offset such as -03:00';

export const isOffset = (zone: string): boolean => /^[+-]\d\d:\d\d$/.test(zone);

/** Whether a text names a zone in which a source can evaluate a view. */
export const isSourceZone = (zone: string): boolean =>
  zone === 'server' || isOffset(zone) || isTimeZone(zone);

export const isUtc = (zone: string): boolean => /^((Etc\/)?(UTC|GMT)|[+-]00:00)$/i.test(zone);
