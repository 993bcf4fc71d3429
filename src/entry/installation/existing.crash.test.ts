// Runs the same tests, but with every command in the subfolder instead of a sample.
import './existing.pg.test.ts';
