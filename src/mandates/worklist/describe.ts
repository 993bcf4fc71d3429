import type { Db } from '../../platform/postgres/pool.ts';
import { readChangeSummaries } from '../changes/list-changes.ts';
import { readStoredParty } from '../doubts/stored-doubts.ts';
import type { Versioned } from '../model/holdings.ts';
import type { Company } from '../model/schema.ts';
import { readRecords } from '../store/records.ts';
import { readKeyNames } from '../view/company.ts';
import { ruleName, subjectOf } from '../view/ends.ts';
import { questionWords } from './questions.ts';
import type { WorkItem } from './schema.ts';

/**
 * A work list item as it is stored. `cnpj` is empty for a pending change that is not about a single company.
 */
export type ItemRow = Pick<WorkItem, 'day' | 'kind' | 'ref' | 'losesQuorum'> & { cnpj: string };

/** A generic Portuguese label for each kind of item, for contexts that must not name people. */
export const kindWords: Record<WorkItem['kind'], string> = {
  term: 'Mandato',
  instrument: 'Instrumento',
  rule: 'Regra',
  approval: 'Aprovação',
  kept_answer: 'Resposta guardada de revisão',
  quorum: 'Fim de poderes ou início de restrição',
  holding: 'Fim de poderes em empresa que a representa',
  order: 'Ordem a revisar após a atualização do Lastro',
  change: 'Alteração à espera de aprovação',
  document: 'Documento enviado pela empresa',
  unconfirmed: 'Cadastro a confirmar após uma restauração',
  clause: 'Dúvida no cadastro, a corrigir ou confirmar',
  reading: 'A atualização pode ter mudado quem assina: confira procurações, cláusulas especiais e títulos',
};

/**
 * Reads descriptions of pending changes, documents and reusable review answers, keyed by CNPJ and the item's
 * `ref`.
 */
const readDetails = async (db: Db, rows: readonly ItemRow[]): Promise<Map<string, string>> => {
  const ofKind = (wanted: WorkItem['kind']): ItemRow[] => rows.filter(({ kind }) => kind === wanted);
  const [changes, documents, answers] = [ofKind('change'), ofKind('document'), ofKind('kept_answer')];
  const details = new Map(ofKind('order').map(({ cnpj, ref }) => [`${cnpj} ${ref}`, ref]));
  if (changes.length > 0)
    for (const { id, subjects, author } of await readChangeSummaries(
      db,
      changes.map(({ ref }) => ref),
    )) {
      const more = subjects.length > 3 ? ` e mais ${subjects.length - 3}` : '';
      const key = `${changes.find(({ ref }) => ref === id)?.cnpj} ${id}`;
      details.set(key, `${subjects.slice(0, 3).join(', ')}${more}, proposta por ${author.name ?? author.id}`);
    }
  if (documents.length > 0) {
    const found = await db.query<{ key: string; name: string }>(
      `SELECT parte || ' ' || hash_sha256 AS key, nome AS name FROM documentos_mandato
       WHERE parte = ANY ($1) AND hash_sha256 = ANY ($2)`,
      [documents.map(({ cnpj }) => cnpj), documents.map(({ ref }) => ref)],
    );
    for (const { key, name } of found.rows) details.set(key, name);
  }
  if (answers.length > 0) {
    const names = await readKeyNames(db);
    const found = await db.query<{ key: string; power: string }>(
      "SELECT parte || ' ' || resposta_id AS key, poder AS power FROM respostas_revisao WHERE resposta_id = ANY ($1)",
      [answers.map(({ ref }) => ref)],
    );
    for (const { key, power } of found.rows) details.set(key, names[power] ?? power);
  }
  return details;
};

/** Adds a procuração's holders to its name, since their terms are not listed beside it. */
const withHolders = ({ instruments, people = [] }: Company, index: number, name: string): string => {
  const { id, kind } = instruments?.[index] ?? {};
  const holders = new Set(people.flatMap((entry) => (entry.instrument === id ? [entry.name] : [])));
  return kind === 'procuracao' && holders.size > 0 ? `${name}: ${[...holders].join(', ')}` : name;
};

const whatOf = ({ kind, ref }: ItemRow, company: Company | undefined, detail: string | undefined): string => {
  if (company && (kind === 'term' || kind === 'instrument' || kind === 'rule' || kind === 'approval')) {
    const { name, role } = subjectOf(company, { kind, index: Number(ref) });
    return {
      term: `Mandato de ${name} (${role})`,
      instrument: withHolders(company, Number(ref), name),
      rule: ruleName(company, Number(ref)),
      approval: `Aprovação: ${name}`,
    }[kind];
  }
  if (kind === 'quorum' && ref === 'now')
    return 'Ninguém pode assinar hoje: há revogação, suspensão ou falecimento na empresa, ou em outra que a representa';
  return detail ? `${kindWords[kind]}: ${detail}` : kindWords[kind];
};

/**
 * Adds names to work list items. They are read from the current records, so that an erased person's name
 * never appears.
 */
export const describeItems = async (db: Db, rows: readonly ItemRow[], now: Date): Promise<WorkItem[]> => {
  const keys = [...new Set(rows.map(({ cnpj }) => cnpj))];
  const records = await readRecords(
    db,
    keys.map((key) => ({ kind: 'companies', key })),
  );
  const companies = new Map(keys.map((key, index) => [key, records[index]?.content as Company | undefined]));
  const details = await readDetails(db, rows);
  const questioned = new Map<string, Versioned | undefined>();
  for (const cnpj of new Set(rows.flatMap((row) => (row.kind === 'clause' ? row.cnpj : [])))) {
    questioned.set(cnpj, (await readStoredParty(db, cnpj, now))?.own);
  }

  return rows.map((row) => {
    const { cnpj, ...item } = row;
    const company = companies.get(cnpj);
    return {
      ...item,
      company: cnpj ? { cnpj, name: company?.name ?? null } : null,
      what:
        row.kind === 'clause'
          ? questionWords(row.ref, questioned.get(cnpj), now)
          : whatOf(row, company, details.get(`${cnpj} ${row.ref}`)),
    };
  });
};
