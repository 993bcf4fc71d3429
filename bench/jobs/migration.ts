import { series, type Workload } from './site.ts';

const manyTables: Workload = {
  shape: 'tables of 50 rows',
  size: 10,
  prepare: async ({ desk, env, lastro, path, serve, write }, size) => {
    const values = series(50, (id) => `(${id}, 'nome ${id}', ${id}.25)`).join(', ');
    const script = (schema: string): string[] =>
      series(
        size,
        (
          at,
        ) => `CREATE TABLE ${schema}.t${at} (id int NOT NULL PRIMARY KEY, nome varchar(40), valor decimal(12,2));
          INSERT INTO ${schema}.t${at} VALUES ${values};`,
      );
    await write({ 'source.sql': script('dbo').join('\nGO\n') });

    await desk.db.query('CREATE DATABASE target');
    const { url } = await serve('sqlserver', path('source.sql'));
    const target = Object.assign(new URL(env['DATABASE_URL'] ?? ''), { pathname: '/target' });
    Object.assign(env, { MIGRATE_SOURCE: url, MIGRATE_TARGET: target.href });

    let floors = 0;
    const floor = () =>
      desk.db.query([`CREATE SCHEMA floor${++floors};`, ...script(`floor${floors}`)].join(''));
    const commands: [RegExp, ...string[]][] = [
      [/^/, 'assess'],
      [/^/, 'plan', '--into', path('plan'), '--collation', 'all'],
      [/^/, 'run', path('plan')],
      [/are equal/, 'validate', path('plan'), '--out', path('certificate.jws')],
    ];
    return commands.map(([expected, ...args]) => ({
      job: `migrate ${args[0]}`,
      via: 'command',
      run: () => lastro(expected, 'migrate', ...args),
      floor,
    }));
  },
};

export const migrationWorkloads: readonly Workload[] = [manyTables];
