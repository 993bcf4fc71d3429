// Runs `presentation.pg.test.ts` with more random cases, and a PDF for every case.
import './presentation.pg.test.ts';
