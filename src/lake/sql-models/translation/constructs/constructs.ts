/** All that the translator knows. To translate another function, add an entry to one of these lists. */
import { aggregates } from './aggregates.ts';
import { casts } from './casts.ts';
import { clauses } from './clauses.ts';
import { comparisons, inLists } from './comparisons.ts';
import type { Construct, FunctionEntry } from './construct.ts';
import { dateFunctions } from './dates.ts';
import { intervalFunctions } from './intervals.ts';
import { jsonFunctions } from './json.ts';
import { numberFunctions } from './numbers.ts';
import { series } from './series.ts';
import { textFunctions } from './text.ts';
import { windowFunctions } from './windows.ts';
import { timeZones } from './zones.ts';

export const scalarFunctions: readonly FunctionEntry[] = [
  ...numberFunctions,
  ...textFunctions,
  ...dateFunctions,
  ...intervalFunctions,
  ...jsonFunctions,
];

export const constructs: readonly Construct[] = [
  ...Object.values(clauses),
  comparisons,
  inLists,
  timeZones,
  series,
  ...casts,
  ...scalarFunctions,
  ...aggregates,
  ...windowFunctions,
];
