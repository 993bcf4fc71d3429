import { Document, isMap, visit } from 'yaml';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Kind } from '../model/schema.ts';

export type Selection = {
  /** Only the company with this CNPJ. */
  company?: string | undefined;
  /** The versions that were in force just before this instant. */
  before: Date;
};

const pageRows = 500;

/** The stored records of a kind as JSON texts with their versions, in the order of their keys. */
export async function* versionedRecordsOf(
  db: Db,
  kind: Kind,
  { company, before }: Selection,
): AsyncGenerator<{ text: string; version: number }> {
  if (company !== undefined && kind !== 'companies') return;
  for (let after = ''; ; ) {
    const { rows } = await db.query<{ chave: string; text: string | null; version: number }>(
      `SELECT m.chave, v.conteudo AS text, v.versao AS version
       FROM mandatos m LEFT JOIN LATERAL (SELECT conteudo, versao FROM versoes_mandato v
         WHERE (v.tipo, v.chave) = (m.tipo, m.chave) AND v.vigente_desde < $3 ORDER BY versao DESC LIMIT 1) v ON true
       WHERE tipo = $1 AND chave > $2 AND ($4::text IS NULL OR chave = $4) ORDER BY chave LIMIT ${pageRows}`,
      [kind, after, before, company ?? null],
    );
    for (const { text, version } of rows) if (text !== null) yield { text, version };
    if (rows.length < pageRows) return;
    after = rows.at(-1)?.chave ?? '';
  }
}

/** Like `versionedRecordsOf`, for the texts alone. */
export async function* recordsOf(db: Db, kind: Kind, selection: Selection): AsyncGenerator<string> {
  for await (const { text } of versionedRecordsOf(db, kind, selection)) yield text;
}

/** One record as an item of a YAML list, with one line per person and per rule. */
export const yamlEntry = (content: unknown): string => {
  const document = new Document([content], { aliasDuplicateObjects: false });
  visit(document, {
    Collection: (_, node, path) => {
      node.flow = isMap(node) ? path.length > 2 : !node.items.some(isMap) || path.length > 4;
    },
  });
  return document.toString({ lineWidth: 0 }).replace(/^(?=.)/gm, '  ');
};
