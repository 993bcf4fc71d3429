import { it } from 'vitest';
import { workOnHomes } from '../services/homes.ts';

it('an API and a worker with separate homes share signatures and data', () =>
  workOnHomes({ apis: 1, workers: 1, orders: 2 }));
