import { bracketed } from '../../src/migrate/tsql/names.ts';
import { expressionOf } from '../../src/migrate/tsql/parse.ts';
import { attempt, type Expression, unsupported } from '../../src/migrate/tsql/syntax.ts';

// SQL Server does not keep the text of a default, check, computed column or index filter. Its catalog has a normal form:
// names in brackets, numbers in parentheses, functions in lower case, CAST as CONVERT, BETWEEN and IN as comparisons.

const levels = [/^or$/, /^and$/, /^not$/, /[<=>]/, /^[-+&|^]$/, /^[*/%]$/];

const levelOf = (node: Expression): number => {
  if (node.kind === 'negative') return node.value.kind === 'number' ? levels.length : 4;
  const operator = node.kind === 'operator' ? node.operator : { in: 'or', not: 'not' }[node.kind as string];
  return operator === undefined ? levels.length : levels.findIndex((level) => level.test(operator));
};

const within = (level: number, node: Expression): string =>
  levelOf(node) < level ? `(${spell(node)})` : spell(node);

const quote = (text: string): string => `'${text.replaceAll("'", "''")}'`;

const spellCall = ({ path, args }: Extract<Expression, { kind: 'call' }>): string => {
  const name = path.length > 1 ? path.map(bracketed).join('.') : (path[0] ?? '').toLowerCase();
  const parts = args.map((each, at) =>
    at === 0 && /^date(add|diff|part|name)$/.test(name) && each.kind === 'column'
      ? each.path.join('').toLowerCase()
      : spell(each),
  );
  return /^(year|month|day)$/.test(name) ? `datepart(${name},${parts})` : `${name}(${parts})`;
};

const spell = (node: Expression): string => {
  switch (node.kind) {
    case 'null':
      return 'NULL';
    case 'number':
      return `(${node.text})`;
    case 'binary':
      return node.text;
    case 'string':
      return `${node.unicode ? 'N' : ''}${quote(node.text)}`;
    case 'column':
      return node.path.map(bracketed).join('.');
    case 'next-value':
      return `NEXT VALUE FOR ${node.path.map(bracketed).join('.')}`;
    case 'not':
      return `NOT ${within(3, node.value)}`;
    case 'negative':
      return node.value.kind === 'number'
        ? `(-${node.value.text})`
        : ` -${within(levels.length, node.value)}`;
    case 'is-null':
    case 'is-not-null':
      return `${within(4, node.value)} ${node.kind.replaceAll('-', ' ').toUpperCase()}`;
    case 'operator': {
      const level = levelOf(node);
      const symbol = level < 2 ? ` ${node.operator.toUpperCase()} ` : node.operator;
      return `${within(level, node.left)}${symbol}${within(level + 1, node.right)}`;
    }
    case 'like':
      return `${spell(node.value)} like ${spell(node.pattern)}${node.escape ? ` escape ${quote(node.escape)}` : ''}`;
    case 'in':
      return node.list
        .map((each) => `${spell(node.value)}=${spell(each)}`)
        .reverse()
        .join(' OR ');
    case 'cast':
      return `${node.isTry ? 'TRY_' : ''}CONVERT(${node.type.replace(/^\w+/, '[$&]')},${spell(node.value)}${node.style === undefined ? '' : `,(${node.style})`})`;
    case 'collate':
      return `(${spell(node.value)}) collate ${node.collation}`;
    case 'case': {
      const branches = node.branches.map(({ when, result }) => `when ${spell(when)} then ${spell(result)} `);
      return `case ${branches.join('')}${node.otherwise.kind === 'null' ? '' : `else ${spell(node.otherwise)} `}end`;
    }
    case 'call':
      return spellCall(node);
    default:
      return unsupported('a subquery');
  }
};

/**
 * Returns an expression in the normal form of SQL Server's catalog. An unparseable expression is kept as
 * written.
 */
export const catalogueSpelling = (sql: string): string => {
  const spelled = attempt(() => spell(expressionOf(sql)));
  return `(${spelled instanceof Error ? sql : spelled})`;
};
