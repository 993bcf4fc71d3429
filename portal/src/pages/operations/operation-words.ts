import type { DataFlow, Operations as Operation } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { together } from '../../words/decision.ts';
import type { Tone } from '../../words/order-state.ts';
import { severities } from '../../words/severity.ts';
import { partner, upperFirst } from '../../words/words.ts';
import { flowState, problemSentences } from '../flows/flow-words.ts';

export const partnerStates = {
  answers: { tone: 'good', word: 'Responde' },
  unstable: { tone: 'warn', word: 'Instável' },
  away: { tone: 'bad', word: 'Fora do ar' },
  unknown: { tone: 'off', word: 'Sem consultas' },
} as const;

const queues: Record<string, string> = {
  assembly: 'Montagem de ordens',
  'assembly-large': 'Montagem de ordens grandes',
  delivery: 'Entrega de resultados',
  notification: 'Avisos a quem assina',
  arrivals: 'Chegada dos avisos',
  revocations: 'Listas de revogação de certificados',
  mail: 'E-mail',
  'mail-retention': 'Guarda dos e-mails',
  housekeeping: 'Prazos das ordens',
  retention: 'Guarda das ordens',
  'mandate-work-list': 'Pendências de cadastro',
  'mandate-retention': 'Guarda dos poderes',
  report: 'Relatórios',
  'report-housekeeping': 'Limpeza de relatórios',
  'report-schedules': 'Relatórios agendados',
  'report-orphans': 'Relatórios interrompidos',
  consolidate: 'Consolidação de arquivos',
  consolidate_assist: 'Apoio à consolidação',
  'consolidate-due': 'Agenda das consolidações',
  domains: 'Domínios',
  load: 'Carga de arquivos',
  catalog: 'Catálogo do lake',
  table_retention: 'Guarda das tabelas',
  delete: 'Exclusão de linhas',
  maintenance: 'Manutenção do lake',
  archive: 'Arquivamento de ordens',
  migrate: 'Migração',
  backup: 'Cópia de segurança',
  drill: 'Teste de restauração',
  'audit-check': 'Conferência da trilha',
  alert_messages: 'Envio de alertas',
  alert_actions: 'Ações de alertas',
  pipelines_due: 'Agenda dos pipelines',
  pipelines_alerts: 'Alertas dos pipelines',
  definitions: 'Conferência das definições',
  pipeline_checks: 'Verificações de pipelines',
  models_due: 'Agenda dos modelos',
  'decision-retention': 'Retenção de decisões de crédito',
  model_watch: 'Medição de modelos',
  'lake-export': 'Cópia para o lake',
  transform: 'Transformações em SQL',
  'transform-due': 'Agenda das transformações',
  publish: 'Publicações para BI',
  'publish-due': 'Agenda das publicações',
  pipeline: 'Pipelines',
  pipeline_assist: 'Apoio aos pipelines',
  model_train: 'Treino de modelos',
};

/** Returns a queue's display name, or its key if it has none. */
export const queueName = (queue: string): string => queues[queue] ?? queue;

/**
 * Returns an alert's summary with the identifiers of its queue, job kind and partner system replaced by
 * display names.
 */
export const alertSummary = ({
  summary,
  labels,
}: Pick<Operation['alerts'][number], 'summary' | 'labels'>): string => {
  const { queue = '', kind = '', partner: system = '' } = labels;
  const names = new Map([
    [queue, `“${queueName(queue.replace(/_dead$/, ''))}”`],
    [kind, `“${queueName(kind)}”`],
    [system, `de ${partner[system] ?? system}`],
  ]);
  // Replace only the first occurrence of each queue, job kind or partner identifier, because the rest of the
  // alert's summary may use the same word in its ordinary sense.
  return summary.replace(/[\w-]+/g, (word) => {
    const name = names.get(word) ?? word;
    names.delete(word);
    return name;
  });
};

export type OperationWords = { tone: Tone; word: string; title: string; detail: string; waiting: number };

/** Builds the headline for the on-call engineer: what is wrong and what is unaffected. */
export const operationWords = (
  { partners, alerts, queues: all }: Pick<Operation, 'partners' | 'alerts' | 'queues'>,
  flows: readonly DataFlow[] = [],
): OperationWords => {
  const unavailable = partners.filter(({ state }) => state === 'away');
  const waiting = unavailable.reduce((sum, { ordersWaiting }) => sum + ordersWaiting, 0);
  if (unavailable.length > 0) {
    const systems = together(unavailable.map((one) => partner[one.partner] ?? one.partner));
    const verb = unavailable.length > 1 ? 'Os sistemas de' : 'O sistema de';
    return {
      tone: 'bad',
      word: quantity(unavailable.length, 'problema agora', 'problemas agora'),
      title: `${verb} ${systems} não ${unavailable.length > 1 ? 'respondem' : 'responde'}${waiting > 0 ? `, e ${quantity(waiting, 'ordem espera', 'ordens esperam')} por isso` : ''}`,
      detail: 'O resto funciona, e nenhuma ordem foi recusada por isso.',
      waiting,
    };
  }
  const unstable = partners.find(({ state }) => state === 'unstable');
  const gravest = alerts.filter(({ severity }) => severity === alerts[0]?.severity);
  const worst = gravest.find(({ silenced, acknowledged }) => !silenced && !acknowledged) ?? gravest[0];
  if (worst)
    return {
      tone: severities[worst.severity].tone,
      word: [
        severities[worst.severity].word,
        ...(alerts.length > 1 ? [`${alerts.length} alertas`] : []),
      ].join(', '),
      title: upperFirst(alertSummary(worst)),
      detail: unstable
        ? `O sistema de ${partner[unstable.partner] ?? unstable.partner} está instável.`
        : 'Veja os detalhes no painel de alertas.',
      waiting: 0,
    };
  if (unstable) {
    const { ordersWaiting: many } = unstable;
    const follows = many > 0 ? `, e ${quantity(many, 'ordem espera', 'ordens esperam')} por isso` : '';
    return {
      ...severities.warning,
      title: `O sistema de ${partner[unstable.partner] ?? unstable.partner} está instável${follows}`,
      detail: 'Parte das consultas falha e é refeita sozinha.',
      waiting: many,
    };
  }
  const dead = all.reduce((sum, one) => sum + one.dead, 0);
  if (dead > 0)
    return {
      tone: 'warn',
      word: 'Há o que reenviar',
      title: `${quantity(dead, 'mensagem parou', 'mensagens pararam')} no caminho`,
      detail: 'Ninguém as reenvia sozinho: veja as filas abaixo.',
      waiting: 0,
    };
  const [flow, ...others] = flows.filter(({ problems }) => problems.length > 0);
  if (flow)
    return {
      ...flowState(flow),
      title: `${problemSentences(flow)[0]}: ${flow.name}`,
      detail: `${others.length > 0 ? `Há mais ${others.length} com problemas. ` : ''}Os parceiros respondem, e nenhuma fila parou.`,
      waiting: 0,
    };
  return {
    tone: 'good',
    word: 'Tudo funciona',
    title: 'Nada precisa de você agora',
    detail: 'Os parceiros respondem, e nenhuma fila parou.',
    waiting: 0,
  };
};
