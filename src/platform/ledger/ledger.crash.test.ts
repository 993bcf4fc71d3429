// Runs the ledger's property tests with twenty times as many inputs.
import './ledger.pg.test.ts';
