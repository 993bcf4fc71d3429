import { expect, it, onTestFinished, vi } from 'vitest';
import { parseConfig } from '../config.ts';

const modeOf = (DATABASE_URL: string) =>
  new URL(parseConfig({ DATABASE_URL }).DATABASE_URL ?? '').searchParams.get('sslmode');

it.each([
  ['postgres://desk@db.bank.example/lastro', 'verify-full'],
  ['postgres://desk@10.20.0.5/lastro?passwordfrom=aws-iam', 'verify-full'],
  ['postgres://desk@127.0.0.1.bank.example/lastro', 'verify-full'],
  ['postgres://desk@localhost,db-b/lastro', 'verify-full'],
  ['postgres://desk@localhost/lastro?host=db.bank.example', 'verify-full'],
  ['postgres://desk@postgres:5432/lastro?sslmode=disable', 'disable'],
  ['postgres://desk@db.bank.example/lastro?ssl=true', null],
  ['postgres://desk@localhost/lastro', null],
  ['postgres://desk@127.0.0.1:5433/lastro', null],
  ['postgres://desk@[::1]/lastro', null],
  ['postgres://desk@%2Fvar%2Frun%2Fpostgresql/lastro', null],
  ['postgres://desk@db/lastro?host=/var/run/postgresql', null],
])('DATABASE_URL %s has the sslmode %s', (url, mode) => {
  expect(modeOf(url)).toBe(mode);
});

it('PGSSLMODE chooses the mode of a URL that has none', () => {
  vi.stubEnv('PGSSLMODE', 'disable');
  onTestFinished(() => void vi.unstubAllEnvs());

  expect(modeOf('postgres://desk@db.bank.example/lastro')).toBeNull();
});
