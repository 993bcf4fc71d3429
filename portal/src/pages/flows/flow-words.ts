import type { DataFlow, RunSummary } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { date, day, time } from '../../format.ts';
import type { State } from '../../words/order-state.ts';

export const flowKinds: Record<DataFlow['kind'], { one: string; many: string }> = {
  pipeline: { one: 'Pipeline', many: 'Pipelines' },
  load: { one: 'Carga', many: 'Cargas' },
  consolidate: { one: 'Consolidação', many: 'Consolidações' },
  transform: { one: 'Transformação', many: 'Transformações' },
  archive: { one: 'Arquivamento', many: 'Arquivamento' },
  stream: { one: 'Stream', many: 'Streams' },
};

export const runStates: Record<RunSummary['state'], State> = {
  running: { tone: 'run', word: 'Em curso' },
  done: { tone: 'good', word: 'Concluída' },
  failed: { tone: 'bad', word: 'Falhou' },
  cancelled: { tone: 'off', word: 'Cancelada' },
  rolled_back: { tone: 'off', word: 'Desfeita' },
};

type Problem = DataFlow['problems'][number];

const problemStates: Record<Problem, State> = {
  failed: { tone: 'bad', word: 'Falhou' },
  stale: { tone: 'warn', word: 'Dados atrasados' },
  missing_windows: { tone: 'warn', word: 'Há lacunas' },
  checks: { tone: 'warn', word: 'Verificação reprovada' },
  quarantine: { tone: 'warn', word: 'Linhas em quarentena' },
};

/** Returns a flow's worst problem or, if it has none, the state of its last run. */
export const flowState = ({ problems: [worst], lastRun, kind, isRemoved, behind }: DataFlow): State => {
  if (isRemoved) return { tone: 'off', word: 'Sem atualização' };
  if (worst === 'checks' && kind === 'transform') return { tone: 'warn', word: 'Em alerta' };
  if (worst) return problemStates[worst];
  if (behind) return { tone: 'warn', word: 'Origem atrasada' };
  return lastRun && lastRun.state !== 'done' ? runStates[lastRun.state] : { tone: 'good', word: 'Em ordem' };
};

const hourMs = 3_600_000;

/** Whether a pipeline is late only because it is still loading its past periods, as after installation. */
export const isCatchingUp = (
  {
    problems,
    freshness,
    lastRun,
  }: Pick<DataFlow, 'problems' | 'freshness'> & { lastRun: Pick<RunSummary, 'state' | 'startedAt'> | null },
  now = Date.now(),
): boolean => {
  if (!freshness?.isLate || !lastRun) return false;

  const isAdvancing =
    ['running', 'done'].includes(lastRun.state) && now - Date.parse(lastRun.startedAt) < hourMs;
  return isAdvancing && problems.every((problem) => problem === 'stale' || problem === 'missing_windows');
};

/** `0.4` is `menos de 1 hora`, `30` is `30 horas`, `80` is `3 dias`. */
export const hoursWords = (hours: number): string => {
  if (hours < 1) return 'menos de 1 hora';
  return hours < 48 ? quantity(Math.round(hours), 'hora', 'horas') : `${Math.round(hours / 24)} dias`;
};

/** An age that fits a narrow column: `há 5 min`, `há 14 horas`, `há 3 dias`. */
export const ageWords = (hours: number): string => {
  const minutes = Math.floor(hours * 60);
  if (minutes < 1) return 'agora';
  return minutes < 60 ? `há ${minutes} min` : `há ${hoursWords(hours)}`;
};

export const hoursSince = (iso: string): number => (Date.now() - Date.parse(iso)) / hourMs;

/** The age of a flow's data: since its newest window ended, or else since its last successful run. */
export const flowAge = ({ freshness, succeededAt }: DataFlow): number | undefined =>
  freshness?.ageHours ?? (succeededAt === null ? undefined : hoursSince(succeededAt));

const lateWords = (freshness: DataFlow['freshness']): string => {
  if (!freshness?.isLate) return `Faltam linhas recentes em ${freshness?.staleTables.join(', ')}`;
  if (freshness.ageHours === null) return 'Nenhum período foi carregado ainda';
  return `Os dados têm ${hoursWords(freshness.ageHours)}, e a meta é de ${hoursWords(freshness.targetHours ?? 0)}`;
};

type Nouns = readonly [one: string, many: string];
type CheckNouns = { title: string; sentence: Nouns; short: Nouns; rows: Nouns };

const ofChecks: CheckNouns = {
  title: 'Verificações reprovadas',
  sentence: ['verificação foi reprovada', 'verificações foram reprovadas'],
  short: ['reprovada', 'reprovadas'],
  rows: ['linha reprovada', 'linhas reprovadas'],
};

const ofAlerts: CheckNouns = {
  title: 'Alertas disparados',
  sentence: ['alerta disparou', 'alertas dispararam'],
  short: ['alerta', 'alertas'],
  rows: ['linha encontrada', 'linhas encontradas'],
};

/** Returns the nouns that label a flow's `failingChecks`: "alerts" for a transform, "checks" for other flows. */
export const checkNouns = (kind: DataFlow['kind']): CheckNouns =>
  kind === 'transform' ? ofAlerts : ofChecks;

/** Describes each of a flow's problems in a sentence without its full stop, worst first. */
export const problemSentences = (flow: DataFlow): string[] =>
  flow.problems.map(
    (problem) =>
      ({
        failed: 'A última execução falhou',
        stale: lateWords(flow.freshness),
        missing_windows: quantity(
          flow.missingWindows,
          'período ficou sem dados',
          'períodos ficaram sem dados',
        ),
        checks: quantity(flow.failingChecks.length, ...checkNouns(flow.kind).sentence),
        quarantine: quantity(
          flow.quarantine?.entries ?? 0,
          'linha está em quarentena',
          'linhas estão em quarentena',
        ),
      })[problem],
  );

const reasons: Record<string, string> = {
  value: 'Valor inválido',
  'missing-key': 'Chave vazia',
  'duplicate-key': 'Chave repetida',
  'extra-cells': 'Colunas a mais',
  'missing-cells': 'Colunas a menos',
  quotes: 'Aspas sem par',
  damaged: 'JSON inválido',
  tipo: 'Valor inválido',
  tipo_json: 'Valor inválido',
  ausente: 'Falta um valor obrigatório',
  chave_nula: 'Chave vazia',
  chave_repetida: 'Chave repetida',
  campo_novo: 'Campo não previsto',
  campos_demais: 'Campos demais',
  esquema: 'Fora do esquema',
  nao_e_objeto: 'Não é um objeto',
  texto_invalido: 'Texto inválido',
  valor_repetido: 'Campo repetido',
  fundo_demais: 'Níveis demais',
  verificacao: 'Verificação reprovada',
  malformed: 'JSON inválido',
  truncated: 'JSON incompleto',
  duplicate_key: 'Campo repetido',
  bom: 'Marca de codificação (BOM)',
  bad_utf8: 'Texto inválido',
  too_deep: 'Níveis demais',
  too_large: 'Grande demais',
  empty: 'Arquivo vazio',
  bad_gzip: 'Gzip ilegível',
  not_log_record: 'Não é um registro do CloudWatch Logs',
  bad_avro: 'Avro ilegível',
};

/** Returns the label of a quarantine reason, or the reason itself if it has none. */
export const reasonWords = (reason: string): string =>
  reasons[reason] ?? reason.replace(/^schema: /, `${reasons['esquema']}: `);

const types: readonly (readonly [RegExp, string])[] = [
  [/^(int|long)/, 'número inteiro'],
  [/^(decimal|double|float)/, 'número'],
  [/^date/, 'data'],
  [/^timestamp/, 'data e hora'],
  [/^boolean/, 'sim ou não'],
  [/^string/, 'texto'],
];

export const typeWords = (type: string): string => types.find(([pattern]) => pattern.test(type))?.[1] ?? type;

/** What to do with the quarantined rows of each kind of flow. */
export const quarantineAdvice: Partial<Record<DataFlow['kind'], string>> = {
  load: 'Estas linhas não entraram na tabela. Desfaça a carga e carregue o arquivo corrigido.',
  pipeline: 'Corrija a origem ou o contrato do pipeline, e reprocesse a quarentena.',
  consolidate: 'Estes documentos não entraram na tabela. Corrija-os e reprocesse a quarentena.',
  stream: 'Estes eventos não puderam ser lidos. Peça ao produtor que os reenvie.',
};

/** The labels of a run's counts, in the order in which they are shown. */
export const countWords: Record<string, string> = {
  files: 'Arquivos',
  skipped: 'Arquivos já lidos',
  calls: 'Chamadas à origem',
  records: 'Registros',
  documents: 'Documentos lidos',
  read: 'Ordens lidas',
  rows: 'Linhas gravadas',
  added: 'Linhas novas ou alteradas',
  updated: 'Linhas alteradas',
  restated: 'Linhas alteradas',
  archived: 'Ordens arquivadas',
  removed: 'Removidas',
  duplicates: 'Repetidas',
  unfit: 'Ordens inválidas',
  quarantined: 'Em quarentena',
};

const sources: Record<string, string> = {
  full: 'Carga completa',
  daily: 'Por dia',
  hourly: 'Por hora',
  minutely: 'Por minuto',
  silver: 'Reconstrução',
};

/** Names a run's source briefly: a file without its folder, or a pipeline's cadence. */
export const sourceWords = (source: string): string =>
  sources[source] ?? source.split('/').findLast(Boolean) ?? source;

const halfDayMs = 43_200_000;

/** The days that a run loaded, or the hours of one day. For a run without a period, its source. */
export const periodWords = ({ source, window }: Pick<RunSummary, 'source' | 'window'>): string => {
  if (!window || source === 'full') return sourceWords(source);

  const { from, to } = window;
  if (source !== 'daily') {
    const end = day(to) === day(from) ? time(to) : `${day(to)} ${time(to)}`;
    return `${day(from)} ${time(from)} a ${end}`;
  }

  // The days begin at midnight in the pipeline's time zone, so their middles have the same dates in UTC.
  const first = date(new Date(Date.parse(from) + halfDayMs).toISOString());
  const last = date(
    new Date(Math.max(Date.parse(to) - halfDayMs, Date.parse(from) + halfDayMs)).toISOString(),
  );
  return first === last ? first : `${first} a ${last}`;
};

/** Says what a failed check found. */
export const checkWords = (
  {
    outcome,
    failingRows,
    figure,
  }: Pick<DataFlow['failingChecks'][number], 'outcome' | 'failingRows' | 'figure'>,
  { rows }: CheckNouns = ofChecks,
): string | undefined => {
  if (outcome === 'error') return 'não pôde ser executada';
  if (failingRows > 0) return quantity(failingRows, ...rows);
  if (figure === null) return undefined;
  if (figure === 'nothing') return 'nenhum valor encontrado';

  return /^\d+$/.test(figure)
    ? `a tabela tem ${quantity(Number(figure), 'linha', 'linhas')}`
    : `o dado mais recente é de ${figure}`;
};
