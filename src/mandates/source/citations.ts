import type { CompanyPowers } from '../../partners/partners.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { roleId } from '../../shared/wording/roles.ts';
import { isOfHeadOffice } from '../model/branches.ts';
import { approvalsOf } from '../model/compile.ts';
import { wholeGroupOf } from '../model/groups.ts';
import { chainOf } from '../model/instruments.ts';
import type { CompiledPart, Mandate, Versioned } from '../model/powers.ts';
import { type Company, documentOf, type Instrument, type Representative } from '../model/schema.ts';
import { officesOf } from '../model/terms.ts';

/**
 * The legal source of a representative, rule or approval. `documents` holds the hashes of the cited files.
 */
export type Citation = {
  instrument?: Pick<Instrument, 'kind' | 'title' | 'issued' | 'registry'>;
  clause?: string | undefined;
  text?: string | undefined;
  documents: string[];
};

/**
 * The citations that one company record contributes to a powers response. Entries without a citation are
 * omitted.
 */
export type CitedMandate = {
  cnpj: string;
  name: string;
  version: number;
  /** Maps each of the record's groups to the single-role groups that it combines. */
  groups: Record<string, string[]>;
  /**
   * The cited grants. `start` and `end` bound the time in office, in epoch milliseconds; null means
   * unbounded.
   */
  grants: (Citation & {
    person: string;
    role: string;
    group: string;
    start: number | null;
    end: number | null;
  })[];
  /** The cited rules, each with the ids of the engine rules and restrictions compiled from it. */
  rules: (Citation & { ids: string[] })[];
  approvals: (Citation & { id: string })[];
};

/**
 * A cited company record, with the approver of the cited version and the names of the cited files, keyed by
 * file hash.
 */
export type MandateProvenance = CitedMandate & {
  /** When the version took effect and who approved it; null if retention has removed the version. */
  stored: { at: string; approver: string | null } | null;
  fileNames: Record<string, string>;
};

type Citing = Pick<Representative, 'instrument' | 'clause' | 'text' | 'document'>;

const citationOf = (company: Company, { instrument: id, clause, text, document }: Citing): Citation[] => {
  if ((id ?? clause ?? text ?? document) === undefined) return [];
  const [found] = chainOf(company, id);
  const files = [found?.document, document].flatMap((one) => one?.slice('sha256:'.length) ?? []);
  const instrument = found && {
    kind: found.kind,
    title: found.title,
    issued: found.issued,
    registry: found.registry,
  };
  return [{ ...(instrument && { instrument }), clause, text, documents: [...new Set(files)] }];
};

const finite = (time: number): number | null => (Number.isFinite(time) ? time : null);

const citedMandate = (
  { content, version, prefix, compiled }: CompiledPart,
  powers: CompanyPowers,
  headOffice?: Versioned,
): CitedMandate => {
  const { people = [], rules = [], approvals = [] } = content;
  const { cnpj, name } = headOffice?.content ?? content;
  const cite = (entry: Citing): Citation[] =>
    isOfHeadOffice(entry) === Boolean(headOffice) ? citationOf(content, entry) : [];
  const positionsIn = (group: string): readonly number[] => compiled.origins.members.get(group) ?? [];
  const idsAt = Map.groupBy([...compiled.rules, ...compiled.restrictions], (one) =>
    compiled.origins.rules.get(one.id)?.join(),
  );
  const groupsAt = new Map(
    compiled.groups
      .flatMap((group) =>
        positionsIn(group.id).map((position) => [`${wholeGroupOf(group.id)} ${position}`, group] as const),
      )
      .reverse(),
  );
  const listed = new Set(powers.representatives.map(({ document }) => document));
  const asked = new Set(
    [...powers.rules, ...(powers.restrictions ?? []), ...(powers.approvals ?? [])].map(({ id }) => id),
  );
  const approvalIds = approvalsOf(content, { version, prefix }).map(({ id }) => id);
  return {
    cnpj,
    name,
    version: headOffice?.version ?? version,
    groups: Object.fromEntries(compiled.groups.map(({ id }) => [id, compiled.rolesOf(id)])),
    grants: people.flatMap((entry, index) =>
      (listed.has(documentOf(entry)) ? cite(entry) : []).flatMap((citation) => {
        const role = `${prefix}${roleId(entry.role)}`;
        const { id: group = role, members = [] } = groupsAt.get(`${role} ${index}`) ?? {};
        const office = officesOf(members.filter(({ person }) => person === documentOf(entry))).find(
          ({ member }) => positionsIn(group)[members.indexOf(member)] === index,
        );
        if (!office) return [];
        const term = { start: finite(office.start), end: finite(office.end) };
        return { ...citation, person: documentOf(entry), role: entry.role, group, ...term };
      }),
    ),
    rules: rules.flatMap((rule, index) =>
      cite(rule).flatMap((citation) => {
        const ids = (idsAt.get(`rules,${index}`) ?? []).map(({ id }) => id).filter((id) => asked.has(id));
        return ids.length > 0 ? { ...citation, ids } : [];
      }),
    ),
    approvals: approvals.flatMap((approval, index) => {
      const id = approvalIds[index] ?? '';
      return asked.has(id) ? cite(approval).map((citation) => ({ ...citation, id })) : [];
    }),
  };
};

/**
 * Returns the citations behind a powers response. They are stored with the response, so that later versions
 * cannot change them.
 */
export const citationsOf = ({ parts }: Mandate, powers: CompanyPowers): CitedMandate[] =>
  parts.flatMap((part) => [
    citedMandate(part, powers),
    ...(part.headOffice ? [citedMandate(part, powers, part.headOffice)] : []),
  ]);

/** Adds to each cited company record the approver of the cited version and the names of the cited files. */
export const readProvenance = async (
  db: Db,
  cited: readonly CitedMandate[],
): Promise<MandateProvenance[]> => {
  if (cited.length === 0) return [];
  const asked = cited.map(({ cnpj, version, grants, rules, approvals }, n) => ({
    n,
    cnpj,
    version,
    hashes: [...grants, ...rules, ...approvals].flatMap(({ documents }) => documents),
  }));
  const { rows } = await db.query<Pick<MandateProvenance, 'stored' | 'fileNames'>>(
    `SELECT (SELECT json_build_object('at', vigente_desde, 'approver', coalesce(u.nome, aprovador))
         FROM versoes_mandato v LEFT JOIN usuarios_portal u ON u.usuario_id = v.aprovador
         WHERE (v.tipo, v.chave, v.versao) = ('companies', q.cnpj COLLATE "C", q.version)) AS stored,
       (SELECT coalesce(json_object_agg(hash_sha256, nome), '{}') FROM documentos_mandato
         WHERE parte = q.cnpj COLLATE "C" AND hash_sha256 = ANY (q.hashes)) AS "fileNames"
     FROM json_to_recordset($1) AS q (n int, cnpj text, version int, hashes text[]) ORDER BY n`,
    [JSON.stringify(asked)],
  );
  return cited.map((one, index) => ({ ...one, stored: null, fileNames: {}, ...rows[index] }));
};
