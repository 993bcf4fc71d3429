import { registerWith } from '../../recovery/cli.ts';
import { reconcile } from './reconcile.ts';

/** `lastro backup`, `restore`, `drill` and `region`. */
export const register = registerWith(reconcile);
