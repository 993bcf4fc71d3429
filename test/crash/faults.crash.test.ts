// Runs the same property tests with many more iterations (see `times`).
import './assembly-faults.pg.test.ts';
import './report-faults.pg.test.ts';
