import { holdsOnOrderSql } from '../../platform/privacy/holds.ts';
import { isOrBranchOfSql } from '../store/history.ts';

// SQL about the legal holds on `v`, a row of `versoes_mandato`.

/** The orders that may cite the record: its own, and those of every company that it represents. */
const citingOrdersSql = `
  WITH RECURSIVE parties (document) AS (
    SELECT v.chave COLLATE "C"
    UNION SELECT p.chave COLLATE "C" FROM parties JOIN pessoas_mandato p ON p.documento = parties.document)
  SELECT o.envelope_id FROM parties JOIN envelopes o ON ${isOrBranchOfSql('o.requisitante_id', 'parties.document')}
  UNION SELECT g.envelope_id FROM parties
    JOIN partes g ON g.papel = 'garantidor' AND ${isOrBranchOfSql('g.documento', 'parties.document')}
  UNION SELECT envelope_id FROM participantes WHERE habilitado AND documento = v.chave`;

const supersededAtSql = `coalesce((SELECT min(later.vigente_desde) FROM versoes_mandato later
  WHERE (later.tipo, later.chave) = (v.tipo, v.chave) AND later.versao > v.versao), 'infinity')`;

/** The holds on the company, and on the orders that were placed before `v` was superseded and meet `condition`. */
const holdsSql = (condition: string): string => `
  SELECT hold_id FROM active_holds WHERE kind = 'company' AND v.tipo = 'companies' AND key = left(v.chave, 8)
  UNION ALL
  SELECT held.hold_id FROM order_states e, LATERAL (${holdsOnOrderSql('e')}) held
  WHERE EXISTS (SELECT FROM active_holds) AND e.envelope_id = ANY (ARRAY(${citingOrdersSql}))
    AND e.data_criacao < ${supersededAtSql} AND ${condition}`;

/** Selects the holds that keep `v` from an erasure: on its company, or on an order during which it was in force. */
export const holdsOnVersionSql = (): string =>
  holdsSql('(e.is_open OR e.is_undecided OR v.vigente_desde <= e.data_atualizacao)');

/**
 * A condition: a hold keeps `v` from retention. It also keeps the versions after a held one, since a gap would make the
 * held one seem to have lasted longer. Reference data, which names nobody, stays during any hold.
 */
export const isVersionHeldSql = (): string => `CASE
  WHEN NOT EXISTS (SELECT FROM active_holds) THEN false
  WHEN v.tipo NOT IN ('companies', 'people') THEN true
  ELSE EXISTS (${holdsSql('true')}) OR EXISTS (
    SELECT FROM versoes_mandato earlier JOIN active_holds h ON h.kind = 'person' AND strpos(earlier.conteudo, h.key) > 0
    WHERE (earlier.tipo, earlier.chave) = (v.tipo, v.chave) AND earlier.versao <= v.versao)
  END`;

/** A condition: a hold names the company or person whose CNPJ or CPF is `document`. */
export const isPartyHeldSql = (document: string): string => `EXISTS (SELECT FROM active_holds
  WHERE kind IN ('company', 'person') AND key = CASE length(${document}) WHEN 14 THEN left(${document}, 8) ELSE ${document} END)`;
