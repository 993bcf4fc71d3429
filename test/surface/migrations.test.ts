import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { migrationChecksums, releasedMigrationsFile } from './migrations.ts';

const released = JSON.parse(readFileSync(releasedMigrationsFile, 'utf8'));
const current = migrationChecksums();

it('no released migration is edited or removed', () => {
  const changed = Object.keys(released).filter((name) => current[name] !== released[name]);

  expect(changed, 'restore the file, and append a new migration').toEqual([]);
});

it('new migrations are numbered after the released ones', () => {
  const numberOf = (name) => Number.parseInt(name, 10);
  const last = Math.max(...Object.keys(released).map(numberOf));
  const inserted = Object.keys(current).filter((name) => !(name in released) && numberOf(name) <= last);

  expect(inserted, `give the file a number above ${last}`).toEqual([]);
});
