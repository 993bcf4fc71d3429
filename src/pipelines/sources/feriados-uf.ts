import { definePipeline } from '../define.ts';
import { csvFile } from '../definition/csv-file.ts';

const states = 'AC AL AM AP BA CE DF ES GO MA MG MS MT PA PB PE PI PR RJ RN RO RR RS SC SE SP TO'.split(' ');

/**
 * State holidays, from the user's CSV file with the columns `uf,dia,nome,desde,ate`. `dia` is `07-09` (every
 * year, from `desde` to `ate` if given) or `2024-07-09` (once). None are built in, because no free API has
 * them and states move them by law. Without a file, the table is empty.
 */
export default definePipeline({
  name: 'feriados_uf',
  about: 'State holidays, from your own CSV file',
  source: csvFile({ pathFrom: 'LASTRO_STATE_HOLIDAYS', optional: true }),
  // The user controls the file, so even an empty one is accepted.
  windows: { full: true, every: 'day', guard: { minShare: 0, minRows: 0 } },
  readers: 'lake',
  silver: {
    columns: {
      uf: { type: 'string', required: true },
      dia: { type: 'string', required: true, doc: 'MM-DD, each year; or YYYY-MM-DD, once' },
      nome: { type: 'string', required: true },
      desde: { type: 'int', doc: 'First year' },
      ate: { type: 'int', doc: 'Last year' },
    },
    key: ['uf', 'dia', 'nome'],
    schema: {
      properties: {
        uf: { enum: states },
        dia: { type: 'string', pattern: '^(\\d{4}-)?(0[1-9]|1[0-2])-(0[1-9]|[12]\\d|3[01])$' },
      },
    },
    // A typo in the file should be fixed, so it fails the run instead of being quarantined.
    budget: { rows: 0 },
  },
});
