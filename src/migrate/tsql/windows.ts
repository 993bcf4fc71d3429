import { collationOf } from './collations.ts';
import { convert, withOneCollation } from './convert.ts';
import { unsupported } from './syntax.ts';
import { baseOf, familyOf, type Scope, type Typed } from './typed.ts';

/** LAG and LEAD. The default is converted to the type of the value. `over` is the translated OVER clause. */
export const neighbour = (
  scope: Scope,
  name: string,
  [value, offset, otherwise]: readonly Typed[],
  over: string,
): Typed => {
  const what = name.toUpperCase();
  if (!value || familyOf(value.type) === 'other' || baseOf(value.type) === 'datetimeoffset')
    return unsupported(`${what} of ${value?.type}`);
  // A negative offset is an error in SQL Server, but reverses the direction in PostgreSQL.
  if (offset && !/^\d+$/.test(offset.literal ?? '')) return unsupported(`${what} with a variable offset`);
  const { type } = value;
  const own = value.literal !== undefined && familyOf(type) === 'text' ? `${value.sql}::text` : value.sql;
  const [sql, fallback] = withOneCollation([
    own,
    ...(otherwise ? [convert(scope, otherwise, type).sql] : []),
  ]);
  return {
    type,
    ...collationOf([value]),
    sql: `(${name}(${[sql, offset?.sql ?? [], fallback ?? []].flat().join(', ')})${over})`,
  };
};
