import assert from 'node:assert/strict';
import { cpfNumber } from '../../services/builders/document-numbers.ts';
import { type Lastro, put, words } from '../driver.ts';
import { isSince } from '../releases.ts';
import type { Store } from './store.ts';

const [marta, joaquim, lia] = [cpfNumber(101), cpfNumber(102), cpfNumber(103)];

const loadCustomers = ({ site, text }: Lastro, limit: number, ...options: string[]): Promise<string> => {
  const rows = [marta, joaquim, lia].map((cpf, at) => `C${at + 1},${cpf},${limit}\n`);
  put(site, `inputs/clientes-${limit}.csv`, `codigo,cpf,limite\n${rows.join('')}`);

  return text(...words(`load inputs/clientes-${limit}.csv --table core.clientes --key codigo`), ...options);
};

const customersSql = 'SELECT codigo, limite FROM core.clientes ORDER BY 1';

/** A table with a personal column, from which one person was erased. Since 0.8.0 she is also blocked. */
export const erasures: Store = {
  since: '0.4.0',

  fill: async (old, version) => {
    const blocks = isSince(version, '0.8.0');
    await loadCustomers(old, 1000, '--personal', 'cpf:delete');
    await old.text('erase', marta, '--reference', 'LGPD-1', ...(blocks ? ['--block'] : []));

    if (blocks) {
      await old.text(...words(`report erasure LGPD-1 --cpf ${marta} --out signed/erasure-receipt.pdf`));
    }
  },

  read: async (current, _, version) => {
    if (isSince(version, '0.6.0')) {
      await current.text(...words(`report erasure LGPD-1 --cpf ${marta} --out inputs/receipt.pdf`));
    }
    if (isSince(version, '0.8.0')) {
      await loadCustomers(current, 2000);
    }

    const limit = isSince(version, '0.8.0') ? 2000 : 1000;
    assert.deepEqual(await current.rows(customersSql), [`C2,${limit}`, `C3,${limit}`]);
  },

  write: async ({ site, text, rows }, _, version) => {
    // The hold that such a release placed on an area also keeps the rows without an area.
    if (!isSince(version, '0.6.0')) {
      await text('hold', 'CRD02', '--narrow');
    }

    await text('erase', joaquim, '--reference', 'LGPD-2');
    assert.deepEqual(await rows('SELECT codigo FROM core.clientes'), ['C3']);

    // The earlier release's declaration outlives the table.
    await text(...words('table drop core.clientes --yes'));
    put(site, 'inputs/clientes-novos.csv', `codigo,cpf,limite\nC3,${lia},1\nC4,${cpfNumber(104)},1\n`);
    await text(...words('load inputs/clientes-novos.csv --table core.clientes --key codigo'));
    await text('erase', cpfNumber(104), '--reference', 'LGPD-4');
    assert.deepEqual(await rows('SELECT codigo FROM core.clientes'), ['C3']);
  },
};
