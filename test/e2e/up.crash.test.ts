// Runs the same tests, plus an extra start for each other way of shutting down.
import './up.pg.test.ts';
