// @module-tag slow
import { it } from 'vitest';
import { workOnHomes } from '../services/suites/homes.ts';

it("an API and a worker with separate `LASTRO_HOME` folders share data and verify each other's signatures", () =>
  workOnHomes({ apis: 1, workers: 1, orders: 2 }));
