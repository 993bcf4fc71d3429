import pg from 'pg';
import { type DatabaseType, decimalType } from '../columns/database-type.ts';

const { builtins } = pg.types;
const types: Readonly<Record<number, DatabaseType>> = {
  [builtins.BOOL]: 'boolean',
  [builtins.INT2]: 'int',
  [builtins.INT4]: 'int',
  [builtins.INT8]: 'long',
  [builtins.FLOAT4]: 'float',
  [builtins.FLOAT8]: 'double',
  [builtins.DATE]: 'date',
  [builtins.TIME]: 'time',
  [builtins.TIMESTAMP]: 'timestamp',
  [builtins.TIMESTAMPTZ]: 'timestamptz',
  [builtins.UUID]: 'uuid',
  [builtins.BYTEA]: 'binary',
  [builtins.MONEY]: 'decimal(19,2)',
};

/** The lake type for a column of a PostgreSQL result. */
export const postgresType = ({ dataTypeID, dataTypeModifier }: pg.FieldDef): DatabaseType => {
  if (dataTypeID !== builtins.NUMERIC) return types[dataTypeID] ?? 'string';
  // The modifier is ((precision << 16) | scale) + 4, or -1 if none was declared.
  return decimalType((dataTypeModifier - 4) >> 16, (dataTypeModifier - 4) & 0xffff);
};
