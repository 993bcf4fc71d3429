import { it } from 'vitest';
import { workOnHomes } from '../services/suites/homes.ts';

it('two APIs and two workers, each with its own LASTRO_HOME, share signatures and data across 40 orders', () =>
  workOnHomes({ apis: 2, workers: 2, orders: 40 }));
