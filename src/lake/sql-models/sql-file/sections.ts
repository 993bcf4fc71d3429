/** Reads the queries of a SQL file: the main one, its tests and its alerts. */
import { LineError } from './errors.ts';
import { headerIn, type Line, type Section } from './split.ts';

const severities = ['critical', 'warning', 'info'] as const;
export type Severity = (typeof severities)[number];

/** `sql` is padded with blank lines, so that its line numbers match the file's. */
export type Query = { readonly sql: string; readonly line: number };
export type NamedQuery = Query & { readonly name: string };
export type AlertQuery = NamedQuery & {
  readonly severity: Severity;
  /**
   * The columns listed in `-- label:`. Each combination of their values fires a separate alert. If
   * empty, the table's key is used.
   */
  readonly label: readonly string[];
  /** The columns listed in `-- show:`. Notifications omit text columns that are neither here nor in `label`. */
  readonly show: readonly string[];
};

export const readQuery = (lines: readonly Line[], headerLine: number): Query => {
  const first = lines.find(({ text }) => !/^\s*(--|$)/.test(text));
  if (!first) {
    throw new LineError('expected a SELECT', headerLine);
  }

  const texts = Array.from({ length: lines.at(-1)?.number ?? 0 }, () => '');
  for (const { number, text } of lines) {
    texts[number - 1] = text;
  }
  return { sql: texts.join('\n'), line: first.number };
};

export const readSection = ({ name, value, line, lines }: Section): NamedQuery => {
  if (value === '') {
    throw new LineError(`expected a name after \`-- ${name}:\``, line);
  }
  return { name: value, line, sql: readQuery(lines, line).sql };
};

/** Returns the columns that lines such as `-- label: uf, produto` list in a section. */
const listedColumns = ({ lines }: Section, header: string): string[] => {
  const headers = lines.map(headerIn).filter(({ name }) => name === header);

  return headers.flatMap(({ value, line }) => {
    const columns = value.split(/\s*,\s*/);
    if (columns.includes('')) {
      throw new LineError(`expected column names after \`-- ${header}:\``, line);
    }
    return columns;
  });
};

/** Reads the severity from a title such as `aprovação abaixo de 40% (critical)`. */
const readTitle = ({ name: title, line }: NamedQuery): Pick<AlertQuery, 'name' | 'severity'> => {
  const [, name, word] = /^(.+?)\s*\((\p{L}+)\)$/u.exec(title) ?? [];
  const severity = severities.find((each) => each === word?.toLowerCase());
  if (name && severity) {
    return { name, severity };
  }

  const meant = /[[({<,:-]\s*(critical|info)\s*[\])}>]?$|^[[(](critical|info)[\])]/i
    .exec(title)
    ?.slice(1)
    .join('');
  if (word) {
    throw new LineError(
      `unknown severity (${word}); end the line with (critical), (warning) or (info)`,
      line,
    );
  }
  if (meant) {
    throw new LineError(`did you mean to end the line with (${meant.toLowerCase()})?`, line);
  }
  return { name: title, severity: 'warning' };
};

export const readAlerts = (sections: readonly Section[]): AlertQuery[] => {
  const alerts: AlertQuery[] = [];

  for (const section of sections) {
    const query = readSection(section);
    const alert = {
      ...query,
      ...readTitle(query),
      label: listedColumns(section, 'label'),
      show: listedColumns(section, 'show'),
    };

    if (alerts.some(({ name }) => name === alert.name)) {
      throw new LineError('another alert of this file has the same name; rename one', alert.line);
    }
    alerts.push(alert);
  }
  return alerts;
};
