import type { Inexactness, OutputColumn, Scope } from './typed.ts';

// An inexact value in the select list affects only its column. Anywhere else, as in HAVING, it can affect which rows there are.

const kinds: readonly Inexactness[] = ['float', 'spelling', 'order'];

/** Notes that the expression being translated depends on this column. */
export const reading = ({ volatility }: Pick<Scope, 'volatility'>, column: OutputColumn): OutputColumn => {
  for (const kind of column.inexact ?? []) volatility.add(kind);
  return column;
};

/** Translates an item of the select list, and notes what is inexact in it on its column instead of on the query. */
export const selected = ({ volatility }: Scope, translate: () => OutputColumn): OutputColumn => {
  const ofQuery = kinds.filter((kind) => volatility.delete(kind));
  const column = translate();
  const inexact = kinds.filter((kind) => volatility.delete(kind));

  for (const kind of ofQuery) volatility.add(kind);
  return { ...column, inexact };
};
