import type { Tx } from '../../platform/postgres/pool.ts';
import { enabledPowers } from '../model/reference-data.ts';
import { activate, readStoredCatalog, rowOf } from './records.ts';

/**
 * Stores records as `activate` does. An installation's first power of its own disables the usual powers, so those
 * that a company or an area names are stored in the same change, and stay in force.
 */
export const activateKeepingPowers: typeof activate = async (tx, source, change) => {
  const before = enabledPowers((await readStoredCatalog(tx)).powers);
  const count = await activate(tx, source, change);
  const after = enabledPowers((await readStoredCatalog(tx)).powers);

  for (const content of before)
    if (!after.includes(content) && (await isNamed(tx, content.key)))
      await activate(tx, { rows: [rowOf({ kind: 'powers', content })] }, change);
  return count;
};

const isNamed = async (tx: Tx, key: string): Promise<boolean> => {
  const { rowCount } = await tx.query(
    `SELECT FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
     WHERE tipo IN ('companies', 'areas') AND strpos(conteudo, $1) > 0 LIMIT 1`,
    [JSON.stringify(key)],
  );
  return rowCount === 1;
};
