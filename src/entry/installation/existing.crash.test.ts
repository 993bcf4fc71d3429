// Runs the tests of existing.pg.test.ts again, trying every CLI command from a subfolder of the installation
// instead of only a sample.
import './existing.pg.test.ts';
