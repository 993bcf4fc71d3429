import { expect, it } from 'vitest';
import { briefCause } from './run-errors.ts';

it.each([
  ['page 3: status 503 after 5 tries', 'page 3: status 503 after 5 tries'],
  ["the table's lease is held", "the table's lease is held"],
  [
    'Unrecognized keys: "bloqueioJudicial", "52998224725", "Ana Lima", "linha_2" (operation powers)',
    'Unrecognized keys: "bloqueioJudicial", "…", "…", "linha_2" (operation powers)',
  ],
  [
    '/role Invalid option: expected one of "DIRECTOR"|"ATTORNEY"; /rules/0/effect expected "permit" or "forbid"; bad "Ana"',
    '/role Invalid option: expected one of "DIRECTOR"|"ATTORNEY"; /rules/0/effect expected "permit" or "forbid"; bad "…"',
  ],
  ["Could not convert string 'Ana D'Ávila' to INT32\nLINE 1: Ana", 'Could not convert string "…" to INT32'],
  ['line 4: expected a date, found "Ana Lima"', 'line 4: expected a date, found …'],
  ['expected long, found Ana Lima', 'expected long, found …'],
  ['expected a directory, found no directory at /pix', 'expected a directory, found no directory at /pix'],
  ['contas {"conta":"7"}: status 503', 'contas …: status 503'],
  ['status 400: {"nome":"Ana', 'status 400: …'],
  [
    'a/b.sql:2: test "um" found 1 row; a/b.sql:4: test "dois" found 2 rows; for example {"nome":"Ana"}',
    'a/b.sql:2: test "um" found 1 row; a/b.sql:4: test "dois" found 2 rows; for example …',
  ],
  ['Key (nome)=(Ana) already exists', 'Key (nome)…'],
  ['https://ana:s3cr@t@api.example/v1?key=s3cret failed', 'https://api.example/v1?… failed'],
])('leaves values and credentials out of the cause %j', (error, cause) => {
  expect(briefCause(error)).toBe(cause);
});
