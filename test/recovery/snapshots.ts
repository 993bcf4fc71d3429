import { openPool } from '../../src/platform/postgres/pool.ts';
import { testDatabase } from '../services/servers/postgres.ts';
import type { Installation } from './installation.ts';

/** Database snapshots like those of a provider such as Aurora: nothing in a copy shows that it is a copy. */
export type Snapshots = {
  readonly url: () => string;
  /** Copies the database, and returns a function that makes the copy the installation's database. */
  readonly take: () => Promise<() => Promise<void>>;
  readonly close: () => Promise<void>;
};

/** Gives an installation a database on the test run's server. */
export const openSnapshots = async (site: Installation): Promise<Snapshots> => {
  const first = await testDatabase();
  const urlOf = (name: string): string => Object.assign(new URL(first.url), { pathname: `/${name}` }).href;
  const admin = openPool({ url: urlOf('postgres'), max: 1 });
  const base = new URL(first.url).pathname.slice(1);
  const copies: string[] = [];
  let current = base;
  const use = (name: string): Promise<void> => {
    current = name;
    site.env['DATABASE_URL'] = urlOf(name);
    return site.connect(urlOf(name));
  };
  await use(base);
  return {
    url: () => urlOf(current),
    take: async () => {
      const copy = `${base}_${copies.length}`;
      copies.push(copy);
      await site.connect(undefined);
      await admin.query(`CREATE DATABASE ${copy} TEMPLATE ${current} STRATEGY file_copy`);
      await use(current);
      return () => use(copy);
    },
    close: async () => {
      await site.connect(undefined);
      for (const copy of copies) await admin.query(`DROP DATABASE ${copy} WITH (FORCE)`);
      await admin.end();
      await first.drop();
    },
  };
};
