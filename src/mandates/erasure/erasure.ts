import type { Pool } from 'pg';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { mentionSql } from '../../platform/privacy/search.ts';
import {
  type ErasedPerson,
  type ErasedRecord,
  rememberRecords,
} from '../../platform/privacy/suppressions.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { newId } from '../../shared/ids.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { erasedName, erasedSeat, erasureReason } from '../../shared/wording/erased-seat.ts';
import { bindsCopies } from '../model/branches.ts';
import { grantsIn, withGrants } from '../model/individuals/attorneys.ts';
import type { Company, Entry } from '../model/schema.ts';
import { activate, lockMandates, rowOf } from '../store/records.ts';
import {
  type CitedDocument,
  documentsOfEntries,
  isCitedByOthers,
  rememberDocuments,
  removeDocuments,
} from './erased-documents.ts';
import {
  type ErasedIds,
  hasIds,
  idsNaming,
  type Pseudonym,
  randomPseudonym,
  withoutIds,
} from './erased-ids.ts';
import { identitiesIn, mandatesPlace, pseudonymsOf } from './erased-returns.ts';
import { isRelativeIn, redacted, withoutPerson } from './erased-seats.ts';
import { hasTexts, type NamesPerson, personIn, withoutTexts } from './erased-texts.ts';
import { holdsOnVersionSql } from './held-versions.ts';
import { withoutSpareSeat } from './spare-seats.ts';

export type MandateErasure = {
  /** Number of versions and proposed changes from which the person was removed. */
  versions: number;
  /**
   * Current records from which the person cannot be erased, with the reason. Their past versions and approved
   * changes are left unchanged too, and under a legal hold so are their other changes.
   */
  kept: { record: string; ground: 'in_office' | 'named_by_others' | 'legal_hold'; holds?: string[] }[];
  /**
   * How many documents the erasure removed, and which it kept. It covers the person's own documents and those
   * cited where they are listed as a representative. A document that is also cited elsewhere is kept.
   */
  documents: { removed: number; kept: CitedDocument[] };
};

type Version = { tipo: Entry['kind']; chave: string; versao: number; conteudo: string; atual: boolean };
type Mentioning = Version & { namesPerson: NamesPerson; ids: ErasedIds };
type Request = {
  by: string;
  at: Date;
  reference: string;
  dryRun: boolean;
  /** Whether the person is under a legal hold, which keeps every record. */
  isHeld: boolean;
  /** The person's opaque id, by which a later erasure or access request finds their documents. */
  personId?: string;
  /** The person's running suppression, which remembers the erased records. */
  suppressed?: ErasedPerson | undefined;
};

/** Whether a response built from a past mandate version contains the placeholder name of an erased person. */
export const namesErasedPerson = ({ raw }: { raw: string }): boolean => raw.includes(`"${erasedName}"`);

/**
 * Returns the record versions that list the person or mention them in free text. This is a full scan, because
 * past versions are not indexed by person.
 */
const versionsNaming = async (tx: Tx, cpf: string, pseudonym: Pseudonym): Promise<Mentioning[]> => {
  const { rows } = await tx.query<Version>(
    `SELECT tipo, chave, v.versao, conteudo, v.versao = m.versao AS atual
     FROM versoes_mandato v JOIN mandatos m USING (tipo, chave)
     WHERE (tipo, chave) IN (SELECT tipo, chave FROM versoes_mandato WHERE ${mentionSql('conteudo', { cpf, aliases: [] })})`,
  );
  return [...Map.groupBy(rows, ({ tipo, chave }) => `${tipo} ${chave}`).values()].flatMap((versions) => {
    const namesPerson = personIn(
      versions.map(({ conteudo }) => JSON.parse(conteudo)),
      cpf,
    );
    const ids = idsNaming(
      versions.map(({ conteudo }) => conteudo),
      cpf,
      pseudonym,
    );
    return versions
      .filter(
        ({ conteudo }) =>
          conteudo.includes(`"${cpf}"`) || hasTexts(conteudo, namesPerson) || hasIds(conteudo, ids),
      )
      .map((version) => ({ ...version, namesPerson, ids }));
  });
};

const rememberVersions = (
  tx: Tx,
  person: ErasedPerson,
  versions: readonly Version[],
  { keptKeys, seatlessKeys }: RecordPlan,
): Promise<void> => {
  const records = versions.map(({ tipo, chave, conteudo }): ErasedRecord => {
    const identities = identitiesIn({ kind: tipo, content: JSON.parse(conteudo) }, person.cpf);
    if (keptKeys.has(chave)) return { treatment: 'keep', identities };
    return {
      treatment: chave === person.cpf || seatlessKeys.has(chave) ? 'delete' : 'anonymise',
      identities,
    };
  });
  return rememberRecords(tx, person, mandatesPlace, records);
};

/** Returns the ids of the legal holds that keep any of these versions of one record. */
const holdsOnVersions = async (tx: Tx, versions: readonly Version[]): Promise<string[]> => {
  const { rows } = await tx.query<{ id: string }>(
    `SELECT DISTINCT hold_id AS id FROM versoes_mandato v, LATERAL (${holdsOnVersionSql()}) holds
     WHERE (v.tipo, v.chave) = ($1, $2) AND v.versao = ANY ($3) ORDER BY 1`,
    [versions[0]?.tipo, versions[0]?.chave, versions.map(({ versao }) => versao)],
  );
  return rows.map(({ id }) => id);
};

/** Returns the CNPJs of the other stored establishments of a company: its head office and branches. */
const otherEstablishments = async (tx: Tx, cnpj: string): Promise<string[]> => {
  const { rows } = await tx.query<{ chave: string }>(
    `SELECT chave FROM mandatos WHERE tipo = 'companies' AND chave <> $1 AND starts_with(chave, left($1, 8))`,
    [cnpj],
  );
  return rows.map(({ chave }) => chave);
};

type RecordPlan = {
  kept: MandateErasure['kept'];
  keptKeys: Set<string>;
  /** The records under a legal hold, each as `KIND KEY`. */
  heldRecords: string[];
  /** The new current versions. */
  replaced: Entry[];
  /** The keys of those that have no seat in the person's place. */
  seatlessKeys: Set<string>;
};

/** Decides which records keep the person, and what the others become. */
const planRecords = async (
  tx: Tx,
  versions: readonly Mentioning[],
  { cpf, seat, at, isHeld }: Request & { cpf: string; seat: string },
): Promise<RecordPlan> => {
  const kept: MandateErasure['kept'] = [];
  const keptKeys = new Set<string>();
  const seated: Company[] = [];
  const replaced: Entry[] = [];
  const heldRecords: string[] = [];
  for (const [chave, own] of Map.groupBy(versions, (version) => version.chave)) {
    const isCompany = own[0]?.tipo === 'companies';
    const record = isCompany ? chave : 'a person';
    const holds = await holdsOnVersions(tx, own);
    if (isHeld || holds.length > 0) {
      kept.push({ record, ground: 'legal_hold', holds });
      keptKeys.add(chave);
      heldRecords.push(`${own[0]?.tipo} ${chave}`);
      continue;
    }

    const current = own.find(({ atual }) => atual);
    if (!current || chave === cpf) continue;

    const entry = { kind: current.tipo, content: JSON.parse(current.conteudo) } as Entry;
    const grants =
      isCompany || ('people' in entry.content && !isRelativeIn(entry, cpf)) ? grantsIn(entry) : undefined;
    const next = grants ? withoutPerson(grants, { ...current, cpf, seat, at }) : 'named_by_others';
    if (typeof next === 'string') {
      kept.push({ record, ground: next });
      keptKeys.add(chave);
    } else if (isCompany) seated.push(next);
    else replaced.push(withGrants(entry, next));
  }

  const seatlessKeys = new Set<string>();
  const stillListing = versions.filter(({ chave, atual }) => atual && keptKeys.has(chave));
  for (const company of seated) {
    const related = await otherEstablishments(tx, company.cnpj);
    // A revocation or limit reaches the person's entry in a head office or branch by their CPF.
    const isRestricted = company.people?.some((entry) => entry.cpf === seat && bindsCopies(company, entry));
    if (isRestricted && stillListing.some(({ chave }) => related.includes(chave))) {
      kept.push({ record: company.cnpj, ground: 'named_by_others' });
      keptKeys.add(company.cnpj);
      continue;
    }

    const seatless = related.length === 0 ? withoutSpareSeat(company, seat) : undefined;
    if (seatless) seatlessKeys.add(company.cnpj);
    replaced.push({ kind: 'companies', content: seatless ?? company });
  }
  return { kept, keptKeys, heldRecords, replaced, seatlessKeys };
};

/**
 * Erases a person from stored mandates (LGPD, art. 18, VI): their own record and documents, and their identity
 * in ended terms of office and in past versions. Idempotent, and writes only to the database; the retention job
 * deletes the files from the object store.
 */
export const eraseFromMandates = (db: Pool, cpf: string, request: Request): Promise<MandateErasure> =>
  transaction(db, async (tx) => {
    await lockMandates(tx);
    const { suppressed } = request;
    const pseudonym = suppressed ? pseudonymsOf(suppressed) : randomPseudonym;
    const placeholder = erasedSeat(pseudonym('seat'));
    const versions = await versionsNaming(tx, cpf, pseudonym);
    const plan = await planRecords(tx, versions, { ...request, cpf, seat: placeholder });
    const { kept, keptKeys, replaced } = plan;

    // If any record still needs the person, keep their personal record too: it says whether they are alive
    // and legally capable.
    if (kept.length > 0) keptKeys.add(cpf);
    const erased = versions.filter(({ chave }) => !keptKeys.has(chave));
    const { unused, cited, documents } = await planDocuments(tx, cpf, erased, kept.length === 0);
    if (suppressed && !request.dryRun) await rememberVersions(tx, suppressed, versions, plan);

    const changes = request.isHeld ? [] : await changesNaming(tx, cpf, erased, plan);
    const outcome = { versions: erased.length + changes.length, kept, documents };
    if (request.dryRun || request.isHeld) {
      return outcome;
    }

    const { at, by, reference } = request;
    const id = newId('chg', at);
    await activate(
      tx,
      { rows: replaced.map(rowOf) },
      { id, at, author: by, approver: null, reason: `${erasureReason} ${reference}`, document: null },
    );
    for (const { tipo, chave, versao, conteudo, namesPerson, ids } of erased)
      await tx.query(
        'UPDATE versoes_mandato SET conteudo = $4, apagado_em = $5 WHERE (tipo, chave, versao) = ($1, $2, $3)',
        [
          tipo,
          chave,
          versao,
          withoutIds(withoutTexts(redacted(conteudo, cpf, placeholder), namesPerson), ids),
          at,
        ],
      );
    await eraseFromChanges(tx, changes, { ...request, cpf, placeholder });
    if (kept.length === 0) await eraseOwnRecord(tx, cpf);
    if (request.personId) await rememberDocuments(tx, request.personId, [...unused, ...cited]);
    await removeDocuments(tx, unused);
    if (outcome.versions > 0)
      await recordAudit(tx, {
        at,
        by,
        action: 'mandate.erase',
        resource: id,
        detail: { reference, versions: erased.length },
      });
    return outcome;
  });

/**
 * Determines which documents to remove along with the person's erased entries. If `withOwn` is set, this
 * includes the documents of the person's own record.
 */
const planDocuments = async (tx: Tx, cpf: string, erased: readonly Version[], withOwn: boolean) => {
  const { rows: own } = await tx.query<CitedDocument>(
    'SELECT parte AS company, hash_sha256 AS sha256 FROM documentos_mandato WHERE parte = $1 AND $2',
    [cpf, withOwn],
  );
  const [unused, kept]: [CitedDocument[], CitedDocument[]] = [[], []];
  for (const document of [...own, ...documentsOfEntries(erased, cpf)]) {
    const isCited = await isCitedByOthers(tx, document, (content) => redacted(content, cpf, 'apagada'));
    (isCited ? kept : unused).push(document);
  }
  // A person's own documents have their CPF in `company`. Replace it, because the erasure's result must not
  // contain the CPF.
  const labelOf = (owner: string): string => (owner === cpf ? 'the person' : 'a person');
  const listed = kept.map((each) =>
    isCpf(each.company) ? { ...each, company: labelOf(each.company) } : each,
  );
  return { unused, cited: kept, documents: { removed: unused.length, kept: listed } };
};

/** A proposed change, with its records already without the person's free text and ids. */
type Change = { id: string; registros: string };

/**
 * Returns the proposed changes from which the person is erased. An approved change to a kept record is kept, since it
 * is the evidence of that record's approval. So is every change to a held record. If any record is kept, so are all
 * pending changes.
 */
const changesNaming = async (
  tx: Tx,
  cpf: string,
  erased: readonly Mentioning[],
  { keptKeys, heldRecords }: RecordPlan,
): Promise<Change[]> => {
  const finders = new Map(erased.map(({ tipo, chave, namesPerson }) => [`${tipo} ${chave}`, namesPerson]));
  const { rows: candidates } = await tx.query<Change & { chaves: string[] }>(
    `SELECT alteracao_id AS id, registros, chaves FROM alteracoes_mandato
     WHERE (chaves && $1 OR ${mentionSql('registros', { cpf, aliases: [] })}) AND NOT ($2 AND situacao = 'pending')
       AND NOT EXISTS (SELECT FROM unnest(chaves) chave WHERE situacao = 'approved' AND split_part(chave, ' ', 2) = ANY ($3))
       AND NOT chaves && $4`,
    [[...finders.keys()], keptKeys.size > 0, [...keptKeys], heldRecords],
  );

  return candidates.flatMap(({ id, registros, chaves }) => {
    const own = [personIn([], cpf), ...chaves.flatMap((key) => finders.get(key) ?? [])];
    const namesPerson: NamesPerson = (text) => own.some((finds) => finds(text));
    const known = erased.filter(({ tipo, chave }) => chaves.includes(`${tipo} ${chave}`));
    const ids = new Map([...idsNaming([registros], cpf), ...known.flatMap((each) => [...each.ids])]);

    const isNamed =
      registros.includes(`"${cpf}"`) || hasTexts(registros, namesPerson) || hasIds(registros, ids);
    return isNamed ? [{ id, registros: withoutIds(withoutTexts(registros, namesPerson), ids) }] : [];
  });
};

/** Redacts the person from proposed changes. A redacted pending change can no longer be approved, so it is rejected. */
const eraseFromChanges = async (
  tx: Tx,
  changes: readonly Change[],
  { cpf, placeholder, by, at, reference }: Request & { cpf: string; placeholder: string },
): Promise<void> => {
  for (const { id, registros } of changes) {
    await tx.query(
      `UPDATE alteracoes_mandato SET registros = $2, form = NULL, chaves = array_replace(chaves, 'people ' || $3, 'people ' || $4),
         situacao = replace(situacao, 'pending', 'rejected'), decidida_por = coalesce(decidida_por, $5),
         justificativa = CASE situacao WHEN 'pending' THEN $7 ELSE justificativa END, decidida_em = coalesce(decidida_em, $6)
       WHERE alteracao_id = $1`,
      [id, redacted(registros, cpf, placeholder), cpf, placeholder, by, at, `${erasureReason} ${reference}`],
    );
  }
};

const eraseOwnRecord = async (tx: Tx, cpf: string): Promise<void> => {
  await tx.query(
    `WITH versoes AS (DELETE FROM versoes_mandato WHERE tipo = 'people' AND chave = $1),
       atual AS (DELETE FROM mandatos WHERE tipo = 'people' AND chave = $1),
       pendentes AS (DELETE FROM unconfirmed_mandates WHERE tipo = 'people' AND chave = ANY (with_subjects(ARRAY[$1::text]))),
       pessoas AS (DELETE FROM pessoas_mandato WHERE tipo = 'people' AND chave = $1)
     DELETE FROM respostas_revisao WHERE parte = $1 OR acerto->>'cpf' = $1`,
    [cpf],
  );
};
