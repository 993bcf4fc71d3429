import { prepareReadings } from './two-readings.ts';

/** Rewrites a large record's rules in a thread. */
export default prepareReadings;
