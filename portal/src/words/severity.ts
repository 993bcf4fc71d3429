/** The labels of alert severities, most severe first. All pages and notifications use the same labels. */
export const severities = {
  critical: { tone: 'bad', word: 'Crítico' },
  warning: { tone: 'warn', word: 'Aviso' },
  info: { tone: 'off', word: 'Informação' },
} as const;
