import assert from 'node:assert/strict';
import { cnpjNumber, cpfNumber } from '../../services/builders/document-numbers.ts';
import { type Lastro, put, words } from '../driver.ts';
import { isSince } from '../releases.ts';
import type { Store } from './store.ts';

const partner = cpfNumber(201);
const [sued, other] = [cnpjNumber(201), cnpjNumber(202)];

const reasonsOf = async ({ json }: Lastro): Promise<string[]> =>
  (await json('hold')).holds.map(({ reason }) => reason).sort();

/** A legal hold on an area and, since 0.6.0, one on a company. Holds on companies then get client ids. */
export const holds: Store<string[]> = {
  since: '0.1.0',

  fill: async ({ site, text }, version) => {
    if (!isSince(version, '0.6.0')) {
      await text(...words('archive hold CRD02 --reason Processo-1'));
      return ['Processo-1'];
    }

    put(site, 'inputs/socios.csv', `cpf,cnpj\n${partner},${sued}\n${partner},${other}\n`);
    await text(...words('load inputs/socios.csv --table credito.socios --personal cpf:delete'));
    await text(...words('hold CRD02 --kind area --reason Processo-1'));
    await text(...words(`hold ${sued} --reason Processo-2`));
    return ['Processo-1', 'Processo-2'];
  },

  read: async (current, reasons, version) => {
    assert.deepEqual(await reasonsOf(current), reasons);

    if (isSince(version, '0.6.0')) {
      assert.equal((await current.run('erase', partner, '--reference', 'LGPD-3')).code, 0);
      assert.deepEqual(await current.rows('SELECT cnpj FROM credito.socios'), [sued]);
    }
  },

  write: async (current, reasons, version) => {
    const holdsCompany = isSince(version, '0.6.0');
    if (holdsCompany) {
      await current.text(...words(`hold ${sued} --client cli_201`));
    }
    await current.text(...words(`hold ${other} --client cli_202 --reason Processo-3`));
    assert.deepEqual(await reasonsOf(current), [...reasons, 'Processo-3']);

    const held = (await current.json('hold')).holds.flatMap(({ clientIds = [] }) => clientIds);
    assert.deepEqual(held.sort(), holdsCompany ? ['cli_201', 'cli_202'] : ['cli_202']);
  },
};
