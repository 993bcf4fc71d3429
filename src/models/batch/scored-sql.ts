import { quoteText } from '../../platform/duckdb/session.ts';
import { bestBins, maxReasons, minReasonPoints } from '../decisions/reasons.ts';
import { lacksKey } from '../features/add-features.ts';
import { failsAnyRuleSql, failsRuleSql, isKnockedOutSql } from '../knock-outs/rules-sql.ts';
import { pointsSql } from '../scorecard/score-sql.ts';
import type { Artefact } from '../training/artefact.ts';
import { people } from '../training/people.ts';
import { referralSql } from '../training/referral.ts';
import type { Scores } from '../training/scores.ts';

/** The column that marks the rows whose features come from a table that had stopped receiving rows. */
export const lacksFeed = '_sem_carga';

const withColumns = (relation: string, columns: readonly string[]): string =>
  `(SELECT *, ${columns.join(', ')} FROM ${relation})`;

/** Adds each variable's points (`_p0`, `_p1`…), the score and the decision to the applicants. */
const decidedSql = (artefact: Artefact, { score, knockOuts }: Scores): string => {
  const { card, onnx, approve } = artefact;
  const points = bestBins(artefact).map(
    ({ characteristic }, at) => `${pointsSql(characteristic)} AS _p${at}`,
  );
  const total = onnx ? score : [card.base, ...points.map((_, at) => `_p${at}`)].join(' + ');
  const scored = withColumns(withColumns(people, points), [`${total} AS _pontos`]);

  return withColumns(scored, [
    `CASE WHEN ${isKnockedOutSql(knockOuts)} THEN 'recusada'
      WHEN ${lacksKey} OR ${lacksFeed} OR ${failsAnyRuleSql(knockOuts)} OR ${referralSql(artefact, '_pontos')} THEN 'encaminhada'
      WHEN _pontos >= ${approve.from} THEN 'aprovada' ELSE 'recusada' END AS _decisao`,
  ]);
};

/**
 * Adds each variable's rank as a reason (`_r0`, `_r1`…), or null. A rank encodes the variable's cost and position in one
 * integer, so that `least` orders the reasons as a single decision does, without a sort.
 */
const rankedSql = (artefact: Artefact, decided: string): string => {
  const scales = bestBins(artefact);
  // SQL cannot tell what one variable costs in an imported model.
  const isCostly = scales.map((_, at) => (artefact.onnx ? 'false' : `_p${at} <= -${minReasonPoints}`));
  const flagged = withColumns(decided, [
    `_decisao = 'recusada' AND _pontos < ${artefact.approve.from} AND NOT (${isCostly.join(' OR ')}) AS _sem_motivo`,
  ]);

  const ranks = scales.map(
    ({ best }, at) =>
      `CASE WHEN ${isCostly[at]} THEN _p${at} WHEN _sem_motivo AND _p${at} < ${best} THEN _p${at} - (${best}) END
        * ${scales.length} + ${at} AS _r${at}`,
  );
  return withColumns(flagged, ranks);
};

/** Builds the SQL relation with each row's score, decision and reasons. The SQL equivalent of `reasonsOf`. */
export const scoredSql = (artefact: Artefact, scores: Scores): string => {
  const names = artefact.card.characteristics.map(({ variable }) => variable);
  const labels = names.map((name) => artefact.variables[name]?.reason ?? name);
  const size = names.length;

  let relation = rankedSql(artefact, decidedSql(artefact, scores));
  const positions: string[] = [];
  for (let place = 0; place < Math.min(maxReasons, size); place++) {
    const left = names.map((_, at) =>
      place === 0 ? `_r${at}` : `CASE WHEN _r${at} > _m${place - 1} THEN _r${at} END`,
    );
    relation = withColumns(relation, [`least(${left.join(', ')}) AS _m${place}`]);
    positions.push(`(_m${place} % ${size} + ${size}) % ${size} + 1`);
  }

  const joinedSql = (items: readonly string[], separator: string): string =>
    `nullif(concat_ws('${separator}', ${['NULL', ...items].join(', ')}), '')`;
  const reasonsSql = (ofRule: 'field' | 'reason', texts: readonly string[], separator: string): string => {
    const rules = scores.knockOuts.map(
      ({ rule, applies }) => `if(${applies}, ${quoteText(rule[ofRule])}, NULL)`,
    );
    const chosen = positions.map((position) => `[${texts.map(quoteText).join(', ')}][${position}]`);
    return joinedSql([...rules, ...chosen], separator);
  };

  const failed = scores.knockOuts.map(
    (each) => `if(${failsRuleSql(each)}, ${quoteText(each.rule.name)}, NULL)`,
  );
  return withColumns(relation, [
    `${reasonsSql('field', names, ',')} AS _motivos`,
    `${reasonsSql('reason', labels, '; ')} AS _descricao`,
    `${joinedSql(failed, ',')} AS _regras`,
  ]);
};
