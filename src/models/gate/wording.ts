/** Replaces the decimal point with a comma in a number quoted from a promotion gate objection. */
const comma = (number = ''): string => number.replace('.', ',');

/**
 * Portuguese translations of the gate's objections. The patterns also match older wordings, because stored
 * versions keep the text of their release.
 */
const patterns: readonly (readonly [RegExp, (...parts: string[]) => string])[] = [
  [
    /^it (?:saw|was trained on) (\d+) bad outcomes; (?:expected|at least) (\d+)/,
    (found, least) => `Aprendeu com ${found} inadimplentes; são precisos ${least}.`,
  ],
  [
    /^(?:people were refused and none of them was|no refused applicants were) explored/,
    () => 'Ninguém que foi recusado teve crédito: não se sabe como o modelo acerta entre eles.',
  ],
  [
    /^(?:people|applicants) without (\S+) (?:are far worse|default far more often)/,
    (variable) => `Quem não tem ${variable} paga muito pior, e o modelo não diz por que falta.`,
  ],
  [
    /^(?:of the newest ripe|in the newest matured) months it (?:expects|predicts) (\d+) (?:bad ones,|defaults, but) there were (\d+)/,
    (expected, real) => `Nos últimos meses conhecidos esperava ${expected} inadimplentes; houve ${real}.`,
  ],
  [
    /^the newest (?:ripe|matured) months have no good or no bad/,
    () => 'Os últimos meses conhecidos não bastam para comparar as versões.',
  ],
  [
    /^it is not better than the champion beyond chance: AUC (\S+) against (\S+)/,
    (now, before) => `Não é melhor do que a versão que decide: AUC ${comma(now)}, contra ${comma(before)}.`,
  ],
  [
    /^its cut-off of (\d+) points approves everybody/,
    (points) => `O corte de ${points} pontos aprova todas as propostas.`,
  ],
  [/^(\S+) looks like an identifier/, (variable) => `${variable} parece um identificador.`],
  [
    /^(\S+) predicts too well/,
    (variable) => `${variable} prevê bem demais: pode ter sido preenchida depois da inadimplência.`,
  ],
  [
    /^its AUC of (\S+) is too high/,
    (auc) => `A AUC de ${comma(auc)} é alta demais: alguma variável pode revelar o resultado.`,
  ],
  [/^(\S+) looks like a protected attribute/, (variable) => `${variable} parece um atributo protegido.`],
  [/^(\S+) and (\S+) are duplicates/, (one, other) => `${one} e ${other} repetem a mesma informação.`],
  [/^(\S+) is empty in every row/, (variable) => `${variable} está vazia em todas as linhas.`],
  [
    /^(\S+) has the same value in every row/,
    (variable) => `${variable} tem o mesmo valor em todas as linhas.`,
  ],
  [
    /^applicants would be given column names as reasons: write the `reason` of (.+)/,
    (names) => `Falta escrever o motivo que o cliente lê: ${names}.`,
  ],
  [
    /^applicants whose (\S+) is (.+) are approved (\S+) times/,
    (group, value, ratio) =>
      `Quem tem ${group} = ${value} é aprovado ${comma(ratio)} vez o grupo mais aprovado; o mínimo é 0,80.`,
  ],
  [
    /^it has not been compared with the champion, version (\d+); `(.+)`/,
    (champion, command) =>
      `Ainda não foi comparada com a versão ${champion}, que decide. Para comparar: ${command}`,
  ],
];

/** Translates an objection into Portuguese. An unrecognised one is returned unchanged. */
export const objectionWords = (objection: string): string => {
  for (const [pattern, words] of patterns) {
    const found = pattern.exec(objection);
    if (found) return words(...found.slice(1));
  }
  return objection;
};
