/** The headers of a SQL file, and the comments that were probably meant as one. */
import { editDistance } from '../../../shared/edit-distance.ts';
import { isTimeZone } from '../../../shared/zones.ts';
import { type Readers, readersSchema } from '../../iceberg/governance.ts';
import { dialects } from '../../model-registry/model.ts';

/** A transform is a file of LASTRO_TRANSFORMS. A domain is a file in a consolidation's folder, and reads its `events`. */
export type SqlFileKind = 'transform' | 'domain';

export const periods = ['hour', 'day'] as const;
export const refreshModes = ['incremental', 'full'] as const;

export const parseReaders = (value: string): Readers | undefined => {
  const isKeyword = value === 'lake' || value === 'admin';
  return readersSchema.safeParse(isKeyword ? value : { areas: value.split(/\s*,\s*/) }).data;
};

type Rule = {
  /** Whether a value is valid. A header without this takes any text. */
  readonly accepts?: (value: string) => boolean;
  /** What follows "expected `-- name:`" in the message about an invalid value. */
  readonly expected?: string;
  /** The one kind of file in which the header has an effect. */
  readonly only?: 'domain';
  /** The value that says what a file of the other kind does anyway. */
  readonly neutral?: string;
  /** What other tools, or speakers of Portuguese, call the header. */
  readonly synonyms?: readonly string[];
};

const oneOf =
  (values: readonly string[]) =>
  (value: string): boolean =>
    values.includes(value);

const rules = {
  key: { synonyms: ['uniquekey', 'primarykey', 'chave'] },
  about: {},
  dialect: { accepts: (value) => oneOf(dialects)(value.toLowerCase()), expected: dialects.join(', ') },
  readers: {
    accepts: (value) => parseReaders(value) !== undefined,
    expected: 'lake, admin or areas such as CRD01, CRD02',
  },
  declassify: {},
  zone: {
    accepts: isTimeZone,
    expected: 'a time zone such as America/Sao_Paulo',
    synonyms: ['timezone', 'tz', 'fuso'],
  },
  partition: {
    accepts: (value) => !/[,(]/.test(value),
    expected: 'one column of the result',
    synonyms: ['partitionby', 'partitionedby', 'partição', 'particao'],
  },
  every: { accepts: oneOf(periods), expected: 'hour or day' },
  feedback: {
    accepts: oneOf(['none', 'changes']),
    expected: 'changes or none',
  },
  unwrap: { accepts: oneOf(['true', 'false']), expected: 'true or false', only: 'domain', neutral: 'false' },
  refresh: { accepts: oneOf(refreshModes), expected: 'incremental or full', only: 'domain', neutral: 'full' },
} satisfies Record<string, Rule>;

export type HeaderName = keyof typeof rules;

export const headerRules: Readonly<Record<HeaderName, Rule>> = rules;
export const headerNames = Object.keys(rules) as HeaderName[];

export const sectionNames = ['test', 'alert'] as const;
export const alertHeaderNames = ['label', 'show'] as const;

/** Everything that may stand before the colon of a line that has an effect. */
export type LineName = HeaderName | (typeof sectionNames)[number] | (typeof alertHeaderNames)[number];

/** Returns the header that a word probably misspells. */
export const nearHeader = (word: string): HeaderName | undefined => {
  const plain = word.toLowerCase().replaceAll(/[\s_-]/g, '');
  return headerNames.find(
    (name) => editDistance(plain, name) <= 1 || headerRules[name].synonyms?.includes(plain),
  );
};

const withColon = /^\s*--\s*([\p{L}_ -]+?)\s*[:=]\s*(.+?)\s*$/u;
const withoutColon = /^\s*--\s*([\p{L}_-]+)\s+(\S+)\s*$/u;

/** Returns the header that a comment was probably meant as. Its value must fit too, so that prose is left alone. */
export const meantHeader = (comment: string): string | undefined => {
  const labelled = withColon.exec(comment);
  const [, word = '', value = ''] = labelled ?? withoutColon.exec(comment) ?? [];
  const name = nearHeader(word);
  if (name === undefined || name === 'about' || name === 'declassify') {
    return undefined;
  }

  // Any word could be a column, as in `-- key columns`.
  const takesColumns = name === 'key' || name === 'partition';
  const fits = takesColumns
    ? labelled && /^\w+(\s*,\s*\w+)*$/.test(value)
    : headerRules[name].accepts?.(value);
  return fits ? `-- ${name}: ${value}` : undefined;
};
