import { cast } from './casts.ts';
import { balances, type Call, type FunctionEntry } from './construct.ts';
import { exactArithmetic } from './decimals.ts';
import { roundDouble, roundToFraction } from './floats.ts';
import { as, bind, constantText, guard, isDecimal, isFloat, refuse, type Value } from './value.ts';

/** An operand keeps its own scale in decimal arithmetic, and otherwise takes the result's type. */
const operand = (call: Call, value: Value): string =>
  isDecimal(call.type) ? value.sql : cast(call, value, call.type);

const arithmetic = (call: Call, a: Value, b?: Value): string => {
  if (!b) return `${call.called}${a.sql}`;
  if (isDecimal(call.type)) return exactArithmetic(call, a, call.called, b);

  return `${operand(call, a)} ${call.called} ${operand(call, b)}`;
};

const round = (call: Call, value: Value, digits?: Value): string => {
  const places = digits ? Number(constantText(digits, 'a number of digits')) : 0;
  if (Math.abs(places) > 18) return refuse(`round to ${places} digits`);
  if (!isFloat(call.type)) return `round(${value.sql}, ${places})`;

  if (places === 0) return roundDouble(cast(call, value, 'DOUBLE'));

  const unit = `1e${Math.abs(places)}`;
  return bind([cast(call, value, 'DOUBLE')], (x) =>
    places < 0
      ? bind(
          [`${roundDouble(`${x} / ${unit}`)} * ${unit}`],
          (rounded) => `IF(is_finite(${rounded}), ${rounded}, ${x})`,
        )
      : roundToFraction(x, unit),
  );
};

/** `exp`, `ln` and `power` have no entry, because the last digit of their results depends on the engine's library. */
export const numberFunctions: readonly FunctionEntry[] = [
  {
    name: 'arithmetic',
    spellings: ['+', '-', '*'],
    takes: ['number', 'number?'],
    print: arithmetic,
    examples: [
      ['a * 1.15 - -b', '(100.10, 1)', '116.1150'],
      ['a * b + b', '(1.0000000001::DECIMAL(38,10), 0.0000000003::DECIMAL(20,10))', '0.00000000060000000003'],
      ['sum(a) - sum(c)', balances, '98765433059.10'],
      ['sum(a) - sum(a * 0.0038)', balances, '98390124464.281620'],
      ['sum(a) * 0.000082 + sum(a) * sum(b)', balances, '13535750262.0596566470'],
    ],
  },
  {
    name: 'division',
    spellings: ['/'],
    takes: ['number', 'number'],
    print: (call, a, b) => `${operand(call, a)} / nullif(${operand(call, b)}, 0)`,
    examples: [
      ['a / b', '(1, 8), (1, 0), (0, 0)', 0.125, null, null],
      ['sum(a) / sum(c)', balances, 1936577119.8058825],
    ],
  },
  {
    name: 'integer division',
    spellings: ['//'],
    takes: ['integer', 'integer'],
    print: (call, a, b) =>
      bind([operand(call, a), `nullif(${operand(call, b)}, 0)`], (x, y) => `(${x} - ${x} % ${y}) / ${y}`),
    examples: [
      ['a // b', '(-7::HUGEINT, 2), (1, 0)', '-3', null],
      ['sum(a::BIGINT) // sum(c)', balances, 1936577119],
    ],
  },
  {
    name: 'remainder',
    spellings: ['%', 'mod'],
    takes: ['number', 'number'],
    print: (call, a, b) => `${cast(call, a, call.type)} % nullif(${cast(call, b, call.type)}, 0)`,
    examples: [
      ['a % b', '(-7.5, 2), (1, 0)', '-1.5', null],
      ['a % b', '(1.15, 0::DECIMAL(38,1))', null],
      ['a % b', '(1.5::DOUBLE, 0::DOUBLE)', null],
      ['sum(a) % sum(c)', balances, 41.100006103515625],
    ],
  },
  {
    name: 'abs, floor and ceil',
    spellings: ['abs', 'floor', 'ceil', 'ceiling'],
    takes: ['number'],
    print: (call, a) => `${call.called}(${operand(call, a)})`,
    examples: [
      ['abs(floor(a)) * 10 + ceil(a)', '(-2.5)', '28'],
      ['abs(floor(sum(a))) + ceil(sum(b))', balances, '98765433111'],
    ],
  },
  {
    name: 'trunc',
    takes: ['number'],
    print: ({ type }, a) => (isFloat(type) || isDecimal(type) ? `truncate(${a.sql})` : a.sql),
    examples: [
      ['trunc(a)', '(-2.7)', '-2'],
      ['trunc(sum(a))', balances, '98765433110'],
    ],
  },
  {
    name: 'sign',
    takes: ['number'],
    print: (_, a) =>
      isFloat(a.type) ? bind([a.sql], (x) => `IF(is_nan(${x}), 0, sign(${x}))`) : `sign(${a.sql})`,
    examples: [
      ['sign(a)', "('NaN'::DOUBLE), (-2)", 0, -1],
      ['sign(sum(b))', balances, 1],
    ],
  },
  {
    name: 'round',
    takes: ['number', 'integer?'],
    print: round,
    examples: [
      ['round(a, 2)', "(1.005::DOUBLE), (-0.125), ('inf')", 1, -0.13, 'Infinity'],
      ['round(a, 2)', '(2.675::DOUBLE), (-1.115), (8.345)', 2.67, -1.11, 8.35],
      ['round(a, -1)', "(25::DOUBLE), ('-inf'), ('nan')", 30, '-Infinity', 'NaN'],
      ['round(a, 1) + round(b, -1)', '(-2.25, 15)', '17.7'],
      ['round(sum(a) * max(b), 2)', balances, '13482700384.97'],
    ],
  },
  {
    name: 'sqrt',
    takes: ['number'],
    print: (call, a) =>
      bind(
        [operand(call, a)],
        (x) => `IF(${x} < 0, ${guard('report the root of a negative number')}, sqrt(${x}))`,
      ),
    examples: [
      ['sqrt(a)', '(6.25)', 2.5],
      ['sqrt(a)', balances, 314269.6805445126, 31.63147166984173],
    ],
  },
  {
    name: 'isnan and isfinite',
    spellings: ['isnan', 'isfinite'],
    takes: ['number'],
    print: ({ called }, a) => `is_${called.slice(2)}(${as(a.sql, 'DOUBLE')})`,
    examples: [
      ['isnan(a) OR isfinite(a)', "('NaN'::DOUBLE), ('inf')", true, false],
      ['isfinite(a / b)', balances, true, true],
    ],
  },
  {
    name: 'greatest and least',
    spellings: ['greatest', 'least'],
    takes: ['any*'],
    unifiesFrom: 0,
    // Trino's own functions give null for a null argument, and pass over NaN.
    print: (call, ...args) => {
      const values = `filter(ARRAY[${args.map((arg) => cast(call, arg, call.type)).join(', ')}], x -> x IS NOT NULL)`;
      const [low, high] = call.called === 'least' ? ['x', 'best'] : ['best', 'x'];
      const isBetter = `${low} < ${high}${isFloat(call.type) ? ` OR is_nan(${high})` : ''}`;
      return `reduce(${values}, ${as('NULL', call.type)}, (best, x) -> IF(best IS NULL OR ${isBetter}, x, best), best -> best)`;
    },
    examples: [
      ['greatest(a, least(b, 5))', "(NULL::DOUBLE, 1), ('NaN', 2), (0, NULL)", 1, 'NaN', 5],
      ['least(sum(a), sum(b))', balances, '0.14'],
    ],
  },
];
