import { textLiteral } from '../../../query/trino-types.ts';
import { cast } from './casts.ts';
import type { Call, FunctionEntry } from './construct.ts';
import { as, bind, constantText, guard, refuse, type Value } from './value.ts';

const texts = (call: Call, args: readonly Value[]): string[] => args.map((arg) => cast(call, arg, 'VARCHAR'));

const trim = ({ called }: Call, text: Value, characters?: Value): string => {
  if (characters) return `"${called}"(${text.sql}, ${characters.sql})`;

  // DuckDB removes Unicode's spaces, including the no-break space, but no tabs or line ends.
  const ends = [
    ...(called === 'rtrim' ? [] : ['\\A\\p{Zs}+']),
    ...(called === 'ltrim' ? [] : ['\\p{Zs}+\\z']),
  ];
  return `regexp_replace(${text.sql}, '${ends.join('|')}')`;
};

const substring = (_: Call, text: Value, start: Value, count?: Value): string => {
  const isUsual = Number(start.constant?.text) > 0 && (!count || Number(count.constant?.text) > 0);
  if (isUsual) return `substr(${text.sql}, ${start.sql}${count ? `, ${count.sql}` : ''})`;

  return bind([text.sql, start.sql, count?.sql ?? '1000000000'], (s, from, n) => {
    const isUnusual = `${n} < 0 OR (${from} < -length(${s}) AND ${count !== undefined})`;
    const position = `IF(${from} < 0, greatest(length(${s}) + ${from} + 1, 1), greatest(${from}, 1))`;
    return `IF(${isUnusual}, ${guard('take a substring outside a text')}, substr(${s}, ${position}, IF(${from} = 0, ${n} - 1, ${n})))`;
  });
};

const asciiClasses: Readonly<Record<string, string>> = { d: '0-9', w: '0-9A-Za-z_', s: '\\t\\n\\f\\r ' };
const patternItem = String.raw`\\[dwsDWS]|\\[!-/:-@[-^{-~]`;
const repetition = String.raw`(?:[*+?]|\{\d+(?:,\d*)?\})\??`;
const sharedSyntax = new RegExp(
  String.raw`^(?:(?:${patternItem}|\[\^?(?:${patternItem}|[^[\]\\&])+\]|[^[\]\\(){}*+?|^$])(?:${repetition})?|\((?:\?:)?|\)\??|[|^$])+$`,
  'u',
);

/** Translates the regular expressions whose syntax RE2 and Java share. RE2's classes are ASCII, and its `$` is the very end. */
const regularExpression = (pattern: Value): string => {
  const source = constantText(pattern, 'a regular expression');
  if (!sharedSyntax.test(source)) return refuse('this regular expression');

  return source.replace(/\\.|\[(?:\\.|[^\]])+\]|[$^.]/gu, (token) => {
    const anchor = { $: '\\z', '^': '\\A', '.': '[^\\n]' }[token];
    const expand = (escaped: string, letter: string): string => {
      const members = asciiClasses[letter.toLowerCase()];
      return members ? `[${letter in asciiClasses ? '' : '^'}${members}]` : escaped;
    };
    return anchor ?? token.replace(/\\(.)/g, expand);
  });
};

const regexpReplace = (_: Call, text: Value, pattern: Value, replacement: Value, options?: Value): string => {
  const source = regularExpression(pattern);
  const written = constantText(replacement, 'a replacement');
  const isGlobal = options?.constant?.text === 'g';
  if ((options && !isGlobal) || /\\(?![1-9](?!\d))/.test(written))
    return refuse('these options of regexp_replace');

  const withGroups = (shift: number): string =>
    written.replaceAll('$', '\\$').replace(/\\(\d)/g, (_all, group) => `$${Number(group) + shift}`);
  if (!isGlobal) {
    const first = textLiteral(`\\A(?<before>(?s:.*?))(?:${source})`);
    return `regexp_replace(${text.sql}, ${first}, ${textLiteral(`\${before}${withGroups(1)}`)})`;
  }

  // The engines continue differently after an empty match.
  const replaced = `regexp_replace(${text.sql}, ${textLiteral(source)}, ${textLiteral(withGroups(0))})`;
  return written === ''
    ? replaced
    : `IF(regexp_like('', ${textLiteral(source)}), ${guard('replace an empty match')}, ${replaced})`;
};

export const textFunctions: readonly FunctionEntry[] = [
  {
    name: '||',
    takes: ['any', 'any'],
    print: (call, a, b) => `${cast(call, a, call.type)} || ${cast(call, b, call.type)}`,
    examples: [['a || b', "('n', 1), ('n', NULL)", 'n1', null]],
  },
  {
    name: 'concat',
    takes: ['any*'],
    print: (call, ...args) => `concat_ws('', ${texts(call, args).join(', ')})`,
    examples: [['concat(a, b, c)', "('n', NULL::INT, 1.50)", 'n1.50']],
  },
  {
    name: 'concat_ws',
    takes: ['text', 'any*'],
    print: (call, ...args) => `concat_ws(${texts(call, args).join(', ')})`,
    examples: [["concat_ws('-', a, b, c)", "('', NULL::INT, 1)", '-1']],
  },
  {
    name: 'LIKE',
    spellings: ['~~', '!~~', '~~*', '!~~*'],
    takes: ['text', 'text'],
    print: ({ called }, ...args) =>
      args
        .map(({ sql }) => (called.endsWith('*') ? `lower(${sql})` : sql))
        .join(called.startsWith('!') ? ' NOT LIKE ' : ' LIKE '),
    examples: [
      ["a ILIKE 'SÃ_%' AND a NOT LIKE '%\\%'", "('São Paulo'), ('são\\'), ('Sao')", true, false, false],
    ],
  },
  {
    name: 'length',
    spellings: ['length', 'len', 'char_length'],
    takes: ['text'],
    print: (_, text) => `length(${text.sql})`,
    examples: [['length(a)', "('ação😀')", 5]],
  },
  {
    name: 'upper and lower',
    spellings: ['upper', 'lower'],
    takes: ['text'],
    print: ({ called }, { sql }) =>
      called === 'upper' ? `upper(replace(${sql}, 'ß', 'ẞ'))` : `lower(${sql})`,
    examples: [['upper(a) || lower(a)', "('Çãß')", 'ÇÃẞçãß']],
  },
  {
    name: 'strip_accents',
    takes: ['text'],
    print: (_, { sql }) => `normalize(regexp_replace(normalize(${sql}, NFD), '\\p{M}'), NFC)`,
    examples: [['strip_accents(a)', "('Conceição nº')", 'Conceicao nº']],
  },
  {
    name: 'trim',
    spellings: ['trim', 'ltrim', 'rtrim'],
    takes: ['text', 'text?'],
    print: trim,
    examples: [["trim(ltrim(trim(a), '0'), 'x')", "('\u00a0 00x7\t ')", '7\t']],
  },
  {
    name: 'substring',
    spellings: ['substring', 'substr'],
    takes: ['text', 'integer', 'integer?'],
    print: substring,
    examples: [['substr(a, b, 2)', "('ação', 2), ('ação', 0), ('ação', -1)", 'çã', 'a', 'o']],
  },
  {
    name: 'left and right',
    spellings: ['left', 'right'],
    takes: ['text', 'integer'],
    print: ({ called }, text, count) =>
      bind([text.sql, count.sql], (s, n) =>
        called === 'left'
          ? `substr(${s}, 1, IF(${n} < 0, length(${s}) + ${n}, ${n}))`
          : `substr(${s}, 1 + IF(${n} < 0, -${n}, greatest(length(${s}) - ${n}, 0)))`,
      ),
    examples: [['left(a, b) || right(a, b)', "('abc', 1), ('abc', -1), ('abc', 5)", 'ac', 'abbc', 'abcabc']],
  },
  {
    name: 'lpad and rpad',
    spellings: ['lpad', 'rpad'],
    takes: ['text', 'integer', 'text'],
    print: ({ called }, text, size, pad) => `${called}(${text.sql}, greatest(${size.sql}, 0), ${pad.sql})`,
    examples: [["rpad(lpad(a, 3, '0'), 4, '.')", "('7'), ('12345')", '007.', '123.']],
  },
  {
    name: 'replace',
    takes: ['text', 'text', 'text'],
    print: (_, text, search, by) =>
      bind(
        [text.sql, search.sql, by.sql],
        (s, from, to) => `replace(${s}, ${from}, IF(${from} = '', substr(${to}, 1, 0), ${to}))`,
      ),
    examples: [["replace(a, b, '-')", "('1.2', '.'), ('12', '')", '1-2', '12']],
  },
  {
    name: 'strpos and contains',
    spellings: ['strpos', 'position', 'instr', 'contains'],
    takes: ['text', 'text'],
    print: ({ called }, text, search) =>
      `strpos(${text.sql}, ${search.sql})${called === 'contains' ? ' > 0' : ''}`,
    examples: [['position(b IN a)', "('ação', 'o'), ('a', ''), ('a', 'b')", 4, 1, 0]],
  },
  {
    name: 'starts_with and ends_with',
    spellings: ['starts_with', 'ends_with'],
    takes: ['text', 'text'],
    print: ({ called }, ...args) =>
      `starts_with(${args.map(({ sql }) => (called === 'ends_with' ? `reverse(${sql})` : sql)).join(', ')})`,
    examples: [["starts_with(a, 'a') AND ends_with(a, 'ão')", "('ação'), ('aço')", true, false]],
  },
  {
    name: 'split_part',
    takes: ['text', 'text', 'integer'],
    print: (_, text, separator, index) => {
      if (!separator.constant?.text || !Number(index.constant?.text))
        return refuse('split_part with these arguments');

      const part = (s: string): string => `element_at(split(${s}, ${separator.sql}), ${index.sql})`;
      return bind([text.sql], (s) => `IF(${s} IS NOT NULL, coalesce(${part(s)}, ''))`);
    },
    examples: [["split_part(a, '@', 2)", "('a@b'), ('a'), (NULL)", 'b', '', null]],
  },
  {
    name: 'md5 and sha256',
    spellings: ['md5', 'sha256'],
    takes: ['text'],
    print: ({ called }, { sql }) => `lower(to_hex(${called}(to_utf8(${sql}))))`,
    examples: [['left(md5(a), 4) || left(sha256(a), 4)', "('abc')", '9001ba78']],
  },
  {
    name: 'regexp_matches',
    spellings: ['regexp_matches', 'regexp_full_match'],
    takes: ['text', 'text'],
    print: ({ called }, text, pattern) => {
      const source = regularExpression(pattern);
      return `regexp_like(${text.sql}, ${textLiteral(called === 'regexp_matches' ? source : `\\A(?:${source})\\z`)})`;
    },
    examples: [["regexp_matches(a, '^\\w+$')", "('ab'), ('ç'), ('ab\n')", true, false, false]],
  },
  {
    name: 'regexp_extract',
    takes: ['text', 'text', 'integer?'],
    print: (_, text, pattern, group?: Value) => {
      const args = `${textLiteral(regularExpression(pattern))}, ${group ? constantText(group, 'a group') : 0}`;
      return bind(
        [as(text.sql, 'VARCHAR')],
        (s) => `IF(${s} IS NOT NULL, coalesce(regexp_extract(${s}, ${args}), ''))`,
      );
    },
    examples: [["regexp_extract(a, '-(\\d+)', 1)", "('1-23'), ('x')", '23', '']],
  },
  {
    name: 'regexp_replace',
    takes: ['text', 'text', 'text', 'text?'],
    print: regexpReplace,
    examples: [
      ["regexp_replace(regexp_replace(a, '[^\\d]', '', 'g'), '([23])', '$\\1')", "('1.2-3')", '1$23'],
    ],
  },
];
