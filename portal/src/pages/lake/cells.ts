import type { LakeTable } from '../../../../src/client/openapi.ts';
import { date } from '../../format.ts';

export const isNumeric = (type: string): boolean =>
  /^(u?(tiny|small|big|huge)?int(eger)?|decimal|double|float|real|numeric)\b/i.test(type);

export const isWhole = (type: string): boolean => isNumeric(type) && /int|, ?0\)/i.test(type);

export const isTemporal = (type: string): boolean => /^(date|timestamp)/i.test(type);

/** Whole numbers with such names are codes, which read wrongly with thousands separators: 2.026. */
const codeName =
  /(^|_)(id|ano|year|safra|mes|cod|codigo|cep|cpf|cnpj|numero|agencia|conta|versao)(_|$)|^((n|nr|nu|num)_)?(contrato|proposta|protocolo|matricula)$/i;

const floatFormat = new Intl.NumberFormat('pt-BR', { maximumFractionDigits: 4 });
const smallFloatFormat = new Intl.NumberFormat('pt-BR', { maximumSignificantDigits: 4 });

/** Rounds a binary fraction to four places, or four digits if it is below 1. */
export const floatText = (value: number): string =>
  (Math.abs(value) < 1 ? smallFloatFormat : floatFormat).format(value);

/** Formats `-1234.50` as `-1.234,50`. It works on the text, because a double would lose digits. */
const exactText = (text: string): string => {
  const [whole = '', fraction] = text.split('.');
  const grouped = whole.replaceAll(/\B(?=(\d{3})+$)/g, '.');
  return fraction === undefined ? grouped : `${grouped},${fraction}`;
};

const clocks = new Map<string, Intl.DateTimeFormat>();

/** Converts `2026-03-01T01:30:00Z` to the zone's `2026-02-28 22:30:00`. */
const localTime = (instant: string, timeZone: string): string => {
  const clock =
    clocks.get(timeZone) ??
    new Intl.DateTimeFormat('sv-SE', { dateStyle: 'short', timeStyle: 'medium', timeZone });
  clocks.set(timeZone, clock);
  return clock.format(new Date(instant));
};

const temporalText = (text: string, timeZone: string): string => {
  if (!/^[1-9]\d{3}-\d\d-\d\d(T|$)/.test(text)) return text;

  const local = text.endsWith('Z') ? localTime(text, timeZone) : text;
  const time = local.slice(11, 19);
  return time === '' || time === '00:00:00' ? date(local) : `${date(local)} ${time}`;
};

/** Formats a value of a query's result as Brazilians write it. Instants are shown in the zone that the query ran in. */
export const cellText = (
  value: unknown,
  { name, type, isHidden }: { name: string; type: string; isHidden?: boolean | undefined },
  timeZone: string,
): string => {
  if (value === null) return isHidden ? 'oculto' : 'sem valor';
  if (typeof value === 'boolean') return value ? 'sim' : 'não';
  if (typeof value === 'object') return JSON.stringify(value);

  const text = String(value);
  if (isTemporal(type)) return temporalText(text, timeZone);
  if (!isNumeric(type) || (isWhole(type) && codeName.test(name))) return text;
  if (/^(double|float|real)/i.test(type)) return typeof value === 'number' ? floatText(value) : text;
  return exactText(text);
};

/** Names the zone in which a query cut its days. */
export const zoneWords = (timeZone: string): string =>
  timeZone === 'America/Sao_Paulo' ? 'horário de Brasília' : `fuso ${timeZone}`;

/** Says who reads a table, and which of its rows. */
export const readersWords = ({
  kind,
  readers,
  readerAreas,
  areaColumn,
}: Pick<LakeTable, 'kind' | 'readers' | 'readerAreas' | 'areaColumn'>): string => {
  if (kind === 'view') return 'quem lê as tabelas de origem';
  if (readers !== 'own_areas') return readers === 'everyone' ? 'todos' : 'administradores';

  const who = readerAreas ? `só ${readerAreas.join(', ') || 'quem lê todas as áreas'}` : 'cada área';
  return `${who}, ${areaColumn ? 'as suas linhas' : 'todas as linhas'}`;
};

const typeNames: [pattern: RegExp, name: string][] = [
  [/^(list|array)/, 'lista'],
  [/^(struct|row|map|json)/, 'estrutura'],
  [/^(string|varchar|uuid)/, 'texto'],
  [/^timestamp/, 'data e hora'],
  [/^date/, 'data'],
  [/^time/, 'hora'],
  [/^interval/, 'duração'],
  [/^boolean/, 'sim ou não'],
  [/^(long|\w*int)/, 'inteiro'],
  [/^(decimal|double|float|real)/, 'número'],
  [/binary|^fixed/, 'binário'],
];

/** Names a column's type, given in Iceberg's or SQL's spelling. */
export const typeWords = (type: string): string =>
  typeNames.find(([pattern]) => pattern.test(type))?.[1] ?? type;
