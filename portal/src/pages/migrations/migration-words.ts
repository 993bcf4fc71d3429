import type { Migration } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { count } from '../../format.ts';
import type { Tone } from '../../words/order-state.ts';

export const states: Record<Migration['phase'], { tone: Tone; word: string }> = {
  copying: { tone: 'run', word: 'Copiando' },
  copied: { tone: 'warn', word: 'À espera da conferência' },
  proven: { tone: 'good', word: 'Certificada' },
  frozen: { tone: 'run', word: 'Virada em curso' },
  rehearsed: { tone: 'good', word: 'Virada ensaiada' },
  switching: { tone: 'warn', word: 'Virada por concluir' },
  returned: { tone: 'off', word: 'De volta à origem' },
  switched: { tone: 'good', word: 'Em produção' },
  rolled_back: { tone: 'off', word: 'Desfeita' },
};

/**
 * Describes a database migration's status. Claims that all rows were copied only if the migration has a
 * verification certificate.
 */
export const claimOf = ({
  state,
  phase,
  rows,
  columns,
  identicalColumns,
  losses,
  certificate,
}: Pick<Migration, 'state' | 'phase' | 'rows' | 'columns' | 'identicalColumns' | 'losses' | 'certificate'>): {
  title: string;
  detail?: string;
} => {
  if (state === 'rolled_back')
    return { title: 'A migração foi desfeita', detail: 'Quem decide é a base de origem.' };
  if (phase === 'returned')
    return {
      title: 'As aplicações voltaram à origem',
      detail: 'Uma nova virada copia e confere tudo outra vez.',
    };
  if (!certificate || state === 'copying' || state === 'copied')
    return {
      title:
        state === 'copying'
          ? `${quantity(rows, 'linha foi copiada', 'linhas foram copiadas')} até agora`
          : `${quantity(rows, 'linha foi copiada e ainda não foi conferida', 'linhas foram copiadas e ainda não foram conferidas')}`,
    };
  const lost =
    losses.length === 0 ? 'sem perdas' : `com ${quantity(losses.length, 'perda aceita', 'perdas aceitas')}`;
  return {
    title: `${rows === 1 ? 'A única linha chegou' : `Todas as ${count(rows)} linhas chegaram`}, ${lost}`,
    detail:
      identicalColumns === columns
        ? `As ${count(columns)} colunas são idênticas à origem.`
        : `${count(identicalColumns)} de ${count(columns)} colunas são idênticas à origem. ${
            columns - identicalColumns === 1 ? 'A que difere está' : 'As que diferem estão'
          } na lista de perdas.`,
  };
};

export const stageNames: Record<Migration['stages'][number]['stage'], string> = {
  copy: 'Cópia',
  transform: 'Transformação',
  proof: 'Conferência',
  freeze: 'Virada',
};

export const stageMark = (
  { from, to }: Omit<Migration['stages'][number], 'stage'>,
  hasFailed: boolean,
): { tone: Tone; label: string } => {
  if (to) return { tone: 'good', label: 'Concluída' };
  if (!from) return { tone: 'off', label: 'Ainda não' };
  return hasFailed ? { tone: 'bad', label: 'Interrompida' } : { tone: 'run', label: 'Em curso' };
};

type Loss = Migration['losses'][number];

const lossKinds: Record<Loss['kind'], { name: string; detail: (column: string) => string }> = {
  cut: {
    name: 'Fração de segundo cortada',
    detail: (column) => `${column} guardava 100 ns; o destino guarda 1 µs.`,
  },
  unstorable: {
    name: 'Caractere que o destino não aceita',
    detail: (column) => `${column} tinha caracteres que o PostgreSQL não guarda.`,
  },
  converted: {
    name: 'Tipo sem igual no destino',
    detail: (column) => `${column} passou a ser texto.`,
  },
};

export const lossWords = ({ kind, column, values }: Loss): { name: string; detail: string } => {
  const { name, detail } = lossKinds[kind];
  return {
    name,
    detail: `${detail(column)}${values === null ? '' : ` ${quantity(values, 'valor', 'valores')}.`}`,
  };
};

const objectKinds: Record<string, string> = {
  table: 'tabela',
  column: 'coluna',
  default: 'valor padrão',
  check: 'restrição',
  index: 'índice',
  key: 'chave',
  'foreign-key': 'chave estrangeira',
  view: 'visão',
  sequence: 'sequência',
  procedure: 'procedimento',
  function: 'função',
  trigger: 'gatilho',
  synonym: 'sinônimo',
};

/** Names a kind of database object. A rare one keeps SQL Server's name. */
export const objectWords = (kind: string): string => objectKinds[kind] ?? kind;
