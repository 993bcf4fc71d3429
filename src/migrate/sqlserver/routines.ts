import type { SourceRoutine } from '../plan/routines.ts';
import type { SqlServer } from './connection.ts';
import { isToolObjectSql, objectKinds } from './database.ts';
import { select } from './select.ts';

const routineTypes = Object.entries(objectKinds)
  .filter(([, kind]) => /^(procedures|functions|triggers)$/.test(kind))
  .map(([type]) => `'${type}'`);

/** Reads the T-SQL of procedures, functions and triggers. It can be large, so it is not part of the model. */
export const readRoutines = async (server: SqlServer): Promise<SourceRoutine[]> => {
  const columns = { name: 'o.name', definition: 'OBJECT_DEFINITION(o.object_id)' };
  const objects = await select(
    server,
    { ...columns, schema: 's.name', type: 'RTRIM(o.type)' },
    `FROM sys.objects o JOIN sys.schemas s ON s.schema_id = o.schema_id
     WHERE o.is_ms_shipped = 0 AND NOT ${isToolObjectSql}
       AND o.type IN (${routineTypes.join(', ')}) ORDER BY s.name, o.name`,
  );
  const databaseTriggers = await select(
    server,
    columns,
    'FROM sys.triggers o WHERE o.parent_class = 0 AND o.is_ms_shipped = 0 ORDER BY o.name',
  );

  return [
    ...objects.map(({ type, schema, name, definition }) => ({
      kind: objectKinds[type] ?? '',
      name: `${schema}.${name}`,
      definition,
    })),
    ...databaseTriggers.map((trigger) => ({ kind: 'triggers', ...trigger })),
  ];
};
