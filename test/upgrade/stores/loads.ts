import assert from 'node:assert/strict';
import { put, words } from '../driver.ts';
import type { Store } from './store.ts';

const header = 'Agência;Data;Saldo';

const loadFile = (name: string): string[] => words(`load inputs/${name} --table banco.saldos --key agencia`);

/** A Brazilian CSV that is loaded by key, with one row in quarantine. */
export const loads: Store = {
  since: '0.3.0',

  fill: async ({ site, text }) => {
    const rows = [
      '0001;30/12/2025;1.200,50',
      '0002;30/12/2025;300,00',
      '0003;30/12/2025;-10,00',
      '0009;cortada',
    ];
    put(site, 'inputs/saldos-1.csv', `${[header, ...rows].join('\n')}\n`);

    await text(...loadFile('saldos-1.csv'), '--readers', 'lake');
  },

  read: async ({ text, json }) => {
    assert.equal((await json(...loadFile('saldos-1.csv'))).alreadyLoaded.length, 1);
    assert.match(await text(...words('quarantine list --table banco.saldos --json')), /saldos-1\.csv/);
  },

  // Only the stored table says that this date has its day first, and only its recorded load that it has a key.
  write: async ({ site, text, rows }) => {
    put(site, 'inputs/saldos-2.csv', `${header}\n0002;02/01/2026;450,25\n0004;02/01/2026;7,00\n`);
    await text(...words('load inputs/saldos-2.csv --table banco.saldos'));

    assert.deepEqual(await rows('SELECT agencia, data, saldo FROM banco.saldos ORDER BY 1'), [
      '0001,2025-12-30,1200.50',
      '0002,2026-01-02,450.25',
      '0003,2025-12-30,-10.00',
      '0004,2026-01-02,7.00',
    ]);
  },
};
