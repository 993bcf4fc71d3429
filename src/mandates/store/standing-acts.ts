import type { Db } from '../../platform/postgres/pool.ts';

/**
 * Ids of the pending mandate changes and the reusable review answers that stay in effect after their author
 * loses access.
 */
export type StandingActs = { pendingChanges: string[]; keptAnswers: string[] };

/**
 * Returns the pending changes that these users (token subjects) proposed, and the still valid review answers
 * that they gave or approved.
 */
export const readStandingActs = async (
  db: Db,
  subjects: readonly string[],
  at: Date,
): Promise<StandingActs> => {
  const { rows } = await db.query<StandingActs>(
    `SELECT ARRAY(SELECT alteracao_id FROM alteracoes_mandato WHERE situacao = 'pending' AND autor = ANY ($1) ORDER BY 1)
         AS "pendingChanges",
       ARRAY(SELECT resposta_id FROM respostas_revisao WHERE valida_ate > $2 AND revogada_em IS NULL
         AND (revisor = ANY ($1) OR teto_aprovado_por = ANY ($1)) ORDER BY 1) AS "keptAnswers"`,
    [subjects, at],
  );
  return rows[0] as StandingActs;
};
