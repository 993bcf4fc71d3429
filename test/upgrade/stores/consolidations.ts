import assert from 'node:assert/strict';
import { put, words } from '../driver.ts';
import { writeEvents } from '../sources.ts';
import type { Store } from './store.ts';

const source = 'inputs/events --table kept.events --domains inputs/domains';

const domain = `-- key: day, id
SELECT day, CAST(payload ->> '$.id' AS INTEGER) AS id, payload ->> '$.cidade' AS cidade FROM events
`;

/** Events with a domain, a broken file in quarantine, and a schedule. */
export const consolidations: Store = {
  since: '0.1.0',

  prepare: (site) => {
    writeEvents(site);
    put(site, 'inputs/domains/cidades.sql', domain);
  },

  fill: async ({ text }) => {
    await text(...words(`consolidate ${source}`));
    await text(...words(`consolidate schedule add ${source} --cron`), '0 4 1 1 *');
  },

  read: async ({ text }) => {
    assert.match(await text(...words('quarantine list --table kept.events --json')), /cut\.json/);
    assert.match(
      await text(...words('schedules list --kind consolidate --json')),
      /kept\.events.*0 4 1 1 \*/s,
    );
  },

  write: async ({ site, json, rows }) => {
    put(site, 'inputs/events/later.json', { id: 99, cidade: 'Crato' });
    const { rows: added, skipped } = await json(...words(`consolidate ${source}`));
    assert.deepEqual({ added, skipped }, { added: 1, skipped: 7 });

    const totals = 'SELECT (SELECT count(*) FROM kept.events), count(*), sum(id) FROM kept.cidades';
    assert.deepEqual(await rows(totals), ['19,19,252']);
  },
};
