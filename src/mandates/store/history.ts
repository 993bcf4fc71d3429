import type { Db } from '../../platform/postgres/pool.ts';
import { erasureReason, isErasedSeat } from '../../shared/wording/erased-seat.ts';
import { withPastDoubts } from '../model/doubts/past-readings.ts';
import type { Versioned } from '../model/holdings.ts';
import type { Company, Content, Kind, Person, Representative } from '../model/schema.ts';
import { type CompanyVersion, withCorrections } from './corrections.ts';
import { companyAsKnown } from './known-at.ts';
import { awaitsContract, withOutgoingContracts } from './outgoing-contracts.ts';

/** A version that is not stored yet. For an individual, `content` has the powers of attorney, and `person` the record. */
export type ProposedVersion = CompanyVersion & { person?: Person };

/** What a reader of the past knows besides the stored versions. Both are by CNPJ or CPF. */
export type Hindsight = {
  /**
   * The version that was read at or after the instant. A later one was not committed yet, whatever its date says, so
   * it was not in force.
   */
  seenVersions?: Readonly<Record<string, number>> | undefined;
  /** Versions that are not stored yet, to see what they would do. */
  proposed?: ReadonlyMap<string, ProposedVersion> | undefined;
};

type Asked<K extends Kind> = { kind: K; key: string; at: Date };
type Version<K extends Kind> = {
  version: number;
  content: Content<K>;
  isCorrection: boolean;
  isLater: boolean;
  isErasure?: boolean | null;
};

/**
 * Returns the terms that were on record when their holder was erased. If a later version lacks one, that does not show
 * that it was entered by mistake, unless somebody was entered in its place.
 */
export const erasedTerms = (versions: readonly Version<'companies'>[]): Representative[] =>
  versions.flatMap(({ content: { people = [] } }, at) => {
    if (!versions[at + 1]?.isErasure) return [];

    const entered = (versions.at(-1)?.content.people ?? []).filter(
      ({ cpf }) => !people.some((old) => old.cpf === cpf),
    );
    const isTaken = ({ role, from, until }: Representative): boolean =>
      entered.some((other) => other.role === role && other.from === from && other.until === until);
    return people.filter((entry) => isErasedSeat(entry.cpf) && !isTaken(entry));
  });

/** Returns the version of a record that was in force at an instant, if any, and all later ones. */
export const readVersionsSince = async <K extends Kind>(
  db: Db,
  { kind, key, at }: Asked<K>,
  { seenVersions, proposed }: Hindsight = {},
): Promise<Version<K>[]> => {
  const { rows } = await db.query<Version<K>>(
    `SELECT versao AS version, conteudo::json AS content, correcao AS "isCorrection", vigente_desde > $3 AS "isLater",
       starts_with(motivo, '${erasureReason} ') AS "isErasure"
     FROM versoes_mandato WHERE tipo = $1 AND chave = $2 AND versao >= (
       SELECT least(coalesce(max(versao), 0), $4::int) FROM versoes_mandato
       WHERE tipo = $1 AND chave = $2 AND vigente_desde <= $3)
     ORDER BY versao`,
    [kind, key, at, seenVersions?.[key] ?? null],
  );

  const { content: company, person, isCorrection = false } = proposed?.get(key) ?? {};
  const content = kind === 'people' ? person : company;
  if (!content) return rows;

  const version = (rows.at(-1)?.version ?? 0) + 1;
  return [...rows, { version, content: content as Content<K>, isCorrection, isLater: true }];
};

/** Returns a company's versions up to a number, or all of them for 0, oldest first. */
const readVersionsUpTo = async (db: Db, cnpj: string, last: number): Promise<CompanyVersion[]> => {
  const all = await readVersionsSince(db, { kind: 'companies', key: cnpj, at: new Date(0) });
  return all.filter(({ version }) => last === 0 || version <= last);
};

/**
 * Adds to a version of a company's record the contracts that it overwrote, if they still hold at an instant.
 * Version 0 follows all stored ones.
 */
export const readInForce = async (db: Db, record: Versioned | null, at: Date): Promise<Versioned | null> => {
  if (!record || !awaitsContract(record.content, at)) return record;

  const earlier = withCorrections(await readVersionsUpTo(db, record.content.cnpj, record.version));
  return { ...record, content: withOutgoingContracts(record.content, earlier, at) };
};

/** Returns a company at an instant as known today, from the version stored then and the later ones. */
export const readAsKnown = async (
  db: Db,
  since: readonly Version<'companies'>[],
  at: Date,
): Promise<Company> => {
  const [first, ...later] = withCorrections(since) as [Company, ...Company[]];
  const asKnownFrom = (base: Company): Company =>
    withPastDoubts(companyAsKnown(base, later, erasedTerms(since)), [first, ...later]);

  const previous = (since[0]?.version ?? 1) - 1;
  if (previous === 0 || !awaitsContract(first, at)) return asKnownFrom(first);

  const stored = await readVersionsUpTo(db, first.cnpj, previous);
  const earlier = withCorrections([...stored, ...since]).slice(0, stored.length);
  return asKnownFrom(withOutgoingContracts(first, earlier, at));
};

/**
 * Returns a record at a past instant as known today, with the number of the version stored at that time.
 * Returns null if it was not stored yet. If retention has removed that version, the oldest remaining one is
 * used.
 */
export const readRecordAsOf = async <K extends Kind>(
  db: Db,
  asked: Asked<K>,
  hindsight?: Hindsight,
): Promise<{ content: Content<K>; version: number } | null> => {
  const rows = await readVersionsSince(db, asked, hindsight);
  const [base] = rows;
  if (!base || (base.isLater && base.version === 1)) return null;
  if (asked.kind !== 'companies') return base;

  const content = await readAsKnown(db, rows as Version<'companies'>[], asked.at);
  return { version: base.version, content: content as Content<K> };
};

/**
 * The condition that `column` is the CPF or CNPJ `document`, or a branch of it if that is a head office. It is a range,
 * so that an index serves it.
 */
export const isOrBranchOfSql = (column: string, document: string): string => {
  const end = (suffix: string): string =>
    `CASE WHEN ${document} LIKE '________0001__' THEN left(${document}, 8) || '${suffix}' ELSE ${document} END`;
  return `${column} BETWEEN ${end('000000')} AND ${end('ZZZZZZ')} AND length(${column}) = length(${document})`;
};

/** Returns the stored records of a head office's branches. */
export const readBranches = async (db: Db, cnpj: string): Promise<Versioned[]> => {
  const { rows } = await db.query<Versioned>(
    `SELECT versao AS version, conteudo::json AS content FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
     WHERE tipo = 'companies' AND chave <> $1::text AND ${isOrBranchOfSql('chave', '$1::text')} ORDER BY chave`,
    [cnpj],
  );
  return rows;
};

const representedSql = `
  WITH RECURSIVE afetados (documento) AS (
    SELECT d COLLATE "C" FROM unnest($1::text[]) d
    UNION
    SELECT p.chave FROM afetados a, LATERAL (
      SELECT chave FROM pessoas_mandato m WHERE ${isOrBranchOfSql('m.documento', 'a.documento')} OFFSET 0) p
  )`;

/** The names of the stored companies that a person or company represents, directly or through others. */
export const readRepresentedNames = async (db: Db, document: string, limit: number): Promise<string[]> => {
  const { rows } = await db.query<{ nome: string }>(
    `${representedSql}
     SELECT m.nome FROM afetados a JOIN mandatos m ON m.tipo = 'companies' AND m.chave = a.documento
     WHERE m.chave <> ALL ($1) ORDER BY m.nome LIMIT $2`,
    [[document], limit],
  );
  return rows.map(({ nome }) => nome);
};

/**
 * Expands CPFs and CNPJs with every stored company that they represent, directly or indirectly, and every
 * person who lists one of them as spouse. Spouses need this lookup because a dead or unknown spouse is not a
 * participant of the affected orders.
 */
export const withRepresented = async (db: Db, documents: readonly string[]): Promise<string[]> => {
  const { rows } = await db.query<{ documento: string }>(
    `${representedSql}
     SELECT documento FROM afetados
     UNION SELECT chave FROM versoes_mandato WHERE tipo = 'people' AND conteudo::json->>'spouse' = ANY ($1)`,
    [documents],
  );
  return rows.map(({ documento }) => documento);
};
