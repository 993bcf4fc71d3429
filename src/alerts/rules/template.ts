import { ExpectedError } from '../../platform/errors.ts';
import type { Labels, Sample } from '../promql/values.ts';

/** Renders an alert's text from the labels and numeric value of one sample that the rule's query returned. */
export type Template = (sample: Sample) => string;

const short = (value: number): string => String(Number(value.toPrecision(4)));

const scaled = (value: number, base: number, units: readonly string[]): string => {
  let rest = value;
  let unit = 0;
  for (; Math.abs(rest) >= base && unit < units.length - 1; unit++) rest /= base;
  return `${short(rest)}${units[unit]}`;
};

const humanDuration = (seconds: number): string => {
  if (!Number.isFinite(seconds)) return String(seconds);
  const whole = Math.trunc(Math.abs(seconds));
  if (whole < 1) return `${short(seconds * 1_000)}ms`;
  if (whole < 60) return `${short(seconds)}s`;
  const [d, h, m, s] = [
    Math.floor(whole / 86_400),
    Math.floor(whole / 3_600) % 24,
    Math.floor(whole / 60) % 60,
    whole % 60,
  ];
  const sign = seconds < 0 ? '-' : '';
  if (d) return `${sign}${d}d ${h}h ${m}m ${s}s`;
  return h ? `${sign}${h}h ${m}m ${s}s` : `${sign}${m}m ${s}s`;
};

/** Prometheus' `humanize` template functions, with the same output. */
const formats: Readonly<Record<string, (value: number) => string>> = {
  humanize: (value) => scaled(value, 1_000, ['', 'k', 'M', 'G', 'T', 'P']),
  humanize1024: (value) => scaled(value, 1_024, ['', 'ki', 'Mi', 'Gi', 'Ti', 'Pi']),
  humanizePercentage: (value) => `${short(value * 100)}%`,
  humanizeDuration: humanDuration,
};

const action = /\{\{\s*(.*?)\s*\}\}/gs;
const known = /^\$(?:labels\.(\w+)|value(?:\s*\|\s*(\w+)(\s*\|\s*reReplaceAll "\[\.\]" ",")?)?)$/;

/**
 * Compiles a rule's template. Supports `{{ $labels.name }}`, `{{ $value }}`, `{{ $value | humanize }}`, and
 * `{{ $value | humanize | reReplaceAll "[.]" "," }}` for Brazil's decimal comma.
 * @throws ExpectedError for any other Go template syntax, which would appear unrendered in notifications
 */
export const templateOf = (text: string): Template => {
  for (const [whole, inner = ''] of text.matchAll(action)) {
    const format = known.exec(inner)?.[2];
    if (!known.test(inner) || (format !== undefined && !Object.hasOwn(formats, format)))
      throw new ExpectedError(
        `expected {{ $labels.NAME }}, {{ $value }} or {{ $value | ${Object.keys(formats).join(', ')} }}, found ${whole}`,
      );
  }
  return ({ labels, value }) =>
    text.replaceAll(action, (_, inner: string) => {
      const [, label, format, withComma] = known.exec(inner) ?? [];
      if (label !== undefined) return labels[label] ?? '';
      const formatted = (format === undefined ? String : (formats[format] ?? String))(value);
      return withComma === undefined ? formatted : formatted.replaceAll('.', ',');
    });
};

export const fillAll = (templates: Readonly<Record<string, Template>>, sample: Sample): Labels =>
  Object.fromEntries(Object.entries(templates).map(([name, fill]) => [name, fill(sample)]));
