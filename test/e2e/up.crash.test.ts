// Runs the tests of up.pg.test.ts in the crash suite, which adds a test of shutdown by SIGTERM.
import './up.pg.test.ts';
