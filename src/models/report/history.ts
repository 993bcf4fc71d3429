import type { Db } from '../../platform/postgres/pool.ts';
import { timeInBrazil } from '../../shared/brazil-time.ts';
import { pendingChanges } from '../versions/approvals.ts';
import { cutOffHistory } from '../versions/cut-off.ts';
import { objectionWords } from '../versions/objection-wording.ts';
import { roleHistory } from '../versions/roles.ts';
import type { Version } from '../versions/versions.ts';
import { type Html, table } from './html.ts';

/** Translates the parts of a stored reason that Lastro wrote itself. */
const reasonWords = (reason: string): string =>
  reason
    .replace(/^asked for at a terminal$/, 'Pedido na linha de comando')
    .replace(/^kept at promotion$/, 'Mantido na promoção')
    .replace(' (requested by ', ' (pedido por ');

const roleWords = { champion: 'Promovida a campeã', challenger: 'Desafiante', retired: 'Modelo aposentado' };

/** Lists a version's training, promotions, overruled objections and cut-offs, oldest first. */
export const versionHistory = async (db: Db, version: Version): Promise<Html> => {
  const { model, number, trainedAt, trainedBy } = version;
  const roles = (await roleHistory(db, model)).filter((each) => each.number === number);
  const requests = (await pendingChanges(db, model)).filter(
    ({ change, value }) => change === 'promote' && value === number,
  );
  const events = [
    { at: trainedAt, what: 'Treinada', by: trainedBy, reason: '' },
    ...roles.flatMap(({ role, from, to, by, reason, overruled }) => [
      { at: from, what: roleWords[role], by, reason },
      ...overruled.map((each) => ({
        at: from,
        what: 'Objeção desconsiderada',
        by,
        reason: objectionWords(each),
      })),
      ...(to && role === 'champion' ? [{ at: to, what: 'Deixou de decidir', by: '', reason: '' }] : []),
    ]),
    ...requests.map((each) => ({
      at: each.requestedAt,
      what: 'Promoção aguarda a segunda pessoa',
      by: each.requestedBy,
      reason: each.reason,
    })),
    ...(await cutOffHistory(db, model))
      .filter((each) => (each.version ?? number) === number)
      .map(({ cutOff, ...each }) => ({
        ...each,
        what: `Corte do modelo alterado para ${cutOff}`,
      })),
  ].sort((one, next) => one.at.getTime() - next.at.getTime());
  return table(
    ['Quando (Brasília)', 'Evento', 'Quem', 'Motivo'],
    events.map(({ at, what, by, reason }) => [timeInBrazil(at), what, by, reasonWords(reason)]),
    4,
  );
};
