import { plainCount } from '../../shared/wording/counted.ts';
import { dayWords, quantity } from '../../shared/wording/formats.ts';
import type { ClosedGap } from '../training/gaps.ts';
import type { Unmatched } from '../training/unmatched.ts';
import { otherSegment } from '../training/validation.ts';
import { decimal, percent } from '../wording.ts';

/**
 * What the promotion gate found in a version. `subject` is the variable or group concerned. These objects are stored with
 * the promotions that overrule them, so codes and fields keep their names.
 */
export type Objection =
  | { readonly code: 'unexplored' | 'worse-calibration' | 'other-rows' | 'one-person' }
  | { readonly code: 'incomparable'; readonly isRekeyed?: true }
  | {
      readonly code:
        | 'missing'
        | 'identifier'
        | 'protected'
        | 'constant'
        | 'empty'
        | 'filled-later'
        | 'no-defaults';
      readonly subject: string;
    }
  | ({ readonly code: 'closed-gap' } & ClosedGap)
  | { readonly code: 'refused-as-repaid'; readonly applications: number }
  /** `iv` is null if the evidence is a bin in which nearly everybody defaulted. */
  | { readonly code: 'leak'; readonly subject: string; readonly iv: number | null }
  | {
      readonly code: 'fairness';
      readonly subject: string;
      readonly segment: string | null;
      readonly ratio: number;
      readonly min: number;
    }
  /** A group or protected attribute that version `champion` was checked for, and this one is not. */
  | { readonly code: 'unchecked-group'; readonly subject: string; readonly champion: number }
  | { readonly code: 'few-defaults'; readonly found: number; readonly min: number }
  | {
      readonly code: 'small-calibration';
      readonly applications: number;
      readonly defaults: number;
      readonly min: number;
      readonly isEarlierAlgorithm: boolean;
    }
  | { readonly code: 'backtest'; readonly expected: number; readonly real: number }
  | {
      readonly code: 'worse' | 'not-better';
      readonly auc: number;
      readonly champion: number;
      readonly error: number;
    }
  | { readonly code: 'high-auc'; readonly auc: number }
  | { readonly code: 'low-auc'; readonly auc: number; readonly min: number }
  | { readonly code: 'cut-off'; readonly points: number }
  | { readonly code: 'not-compared'; readonly champion: number; readonly command: string }
  | { readonly code: 'duplicates'; readonly variables: readonly string[]; readonly correlation: number }
  | { readonly code: 'labels' | 'callers'; readonly variables: readonly string[] }
  | Unmatched
  | { readonly code: 'late-defaults'; readonly knownUntil: string }
  /** An objection of which an earlier release stored only the English text. */
  | { readonly code: 'recorded'; readonly text: string };

type Code = Objection['code'];
type Sentences = { readonly [Each in Code]: (objection: Objection & { code: Each }) => string };

const english: Sentences = {
  unexplored: () =>
    'no refused applicants were explored, so its performance on them is unknown: add `propensao` to `applications`',
  incomparable: ({ isRekeyed }) =>
    isRekeyed
      ? "it cannot be compared with the champion, whose training rows are no longer recognised: select the champion's `proposta_id` or, if it had none, the champion's columns"
      : 'the newest matured months have no good or no bad outcomes',
  'other-rows': () =>
    "the champion's training rows were not found, so the comparison takes these applications to be new ones",
  'one-person': () =>
    "this version drops `promote: 'two_people'`: with it, one person can promote and change the cut-off, unless the file has the rule",
  'worse-calibration': () => 'it predicts the number of recent defaults worse than the champion',
  missing: ({ subject }) =>
    `applicants without ${subject} default far more often than others: explain in \`missing\` why it is missing, or remove the variable`,
  identifier: ({ subject }) => `${subject} looks like an identifier: remove it, or give a \`justification\``,
  protected: ({ subject }) =>
    `${subject} looks like a protected attribute: set \`protected: true\`, or \`protected: false\` and a \`justification\``,
  constant: ({ subject }) =>
    `${subject} has the same value in every row: check its key, dates and \`where\`, or remove it`,
  empty: ({ subject }) => `${subject} is empty in every row: check the keys of its join, or remove it`,
  leak: ({ subject, iv }) =>
    `${subject} predicts too well (${iv === null ? 'nearly everybody in one bin defaulted' : `IV ${iv.toFixed(1)}`}), as a column filled in after the default does: remove it, or give a \`justification\``,
  fairness: ({ subject, segment, ratio, min }) =>
    `applicants whose ${subject} is ${segment === otherSegment ? 'rare' : (segment ?? 'missing')} are approved ${ratio.toFixed(2)} times as often as the most approved group; at least ${min.toFixed(2)} is required`,
  'unchecked-group': ({ subject, champion }) =>
    `it is no longer checked for fairness by ${subject}, as version ${champion} was: to keep the check, select the column and give it \`protected: true\`, or list it in \`groups\``,
  'few-defaults': ({ found, min }) =>
    `it was trained on ${found} bad outcomes; at least ${min} are required (both numbers include those held out for testing)`,
  'small-calibration': ({ applications, defaults, min, isEarlierAlgorithm }) => {
    const sample = `${plainCount(applications, 'application')} with ${isEarlierAlgorithm ? 'about ' : ''}${plainCount(defaults, 'default')}`;
    const advice = isEarlierAlgorithm
      ? 'train it again, to calibrate on more months'
      : 'leave a margin in the cut-off, and train again when more loans have matured';
    return `its probabilities are uncertain, because they rest on ${sample}, where ${min} are advisable: ${advice}`;
  },
  backtest: ({ expected, real }) =>
    `in the newest matured months it predicts ${plainCount(expected, 'default')}, but there were ${real}`,
  worse: ({ auc, champion, error }) =>
    `it is worse than the champion: AUC ${auc.toFixed(3)} against ${champion.toFixed(3)} (± ${error.toFixed(3)})`,
  'not-better': ({ auc, champion, error }) =>
    `it is not better than the champion beyond chance: AUC ${auc.toFixed(3)} against ${champion.toFixed(3)} (± ${error.toFixed(3)}), so only a person can promote it`,
  'high-auc': ({ auc }) =>
    `its AUC of ${auc.toFixed(3)} is too high for a credit model: check the variables for leakage`,
  'cut-off': ({ points }) =>
    `its cut-off of ${points} points approves everybody: for ${points} %, write \`maxProbability: ${points / 100}\` instead of \`from\``,
  'not-compared': ({ champion, command }) =>
    `it has not been compared with the champion, version ${champion}; \`${command}\` compares them`,
  duplicates: ({ variables, correlation }) =>
    `${variables.join(' and ')} are duplicates (correlation ${correlation.toFixed(2)}): remove one of them`,
  labels: ({ variables }) =>
    `applicants would be given column names as reasons: write the \`reason\` of ${variables.join(', ')}`,
  'absent-value': ({ field, value }) =>
    `${field} names ${JSON.stringify(value)}, which no row has: check its spelling`,
  'misspelt-column': ({ part, column, meant }) =>
    `the column ${column} of \`${part}\` has no effect: if you mean ${meant}, select it under that name`,
  'few-months': ({ months }) =>
    `\`outOfTimeMonths: ${months}\` leaves at most one matured month for training: lower it, or remove it`,
  'late-defaults': ({ knownUntil }) =>
    `defaults are known only until ${knownUntil}, so loans that were still open then were left out: load the later defaults or, if there were none, set \`defaultsKnownUntil\``,
  'filled-later': ({ subject }) =>
    `${subject} is empty in the training months, so it can be used only once the loans that have it mature`,
  'no-defaults': ({ subject }) =>
    `one bin of ${subject} has many applicants and no default, as if they had been refused: give those no contract or outcome, or give a \`justification\``,
  'refused-as-repaid': ({ applications }) =>
    `${plainCount(applications, 'refused application')} would count as repaid loans: where \`aprovada\` is false, select no contract or outcome`,
  'closed-gap': ({ subject, matured, recent }) =>
    `${subject} is missing in ${Math.round(100 * matured)} % of the matured loans, but in ${Math.round(100 * recent)} % of the new applications, as a column that was filled in later is: remove it, or give a \`justification\``,
  'low-auc': ({ auc, min }) =>
    `it hardly ranks applicants: its AUC is ${auc.toFixed(3)}, and at least ${min.toFixed(2)} is required; add variables that predict defaults`,
  callers: ({ variables }) =>
    `callers' recent requests would get no decision, because they lack what it needs (${variables.join(', ')}): have the callers send it first`,
  recorded: ({ text }) => text,
};

const portuguese: Sentences = {
  unexplored: () => 'Ninguém que foi recusado teve crédito: não se sabe como o modelo acerta entre eles.',
  incomparable: ({ isRekeyed }) =>
    isRekeyed
      ? 'Não pode ser comparada com a versão que decide: a chave das propostas mudou, e não se sabe quais ela usou no treino.'
      : 'Os últimos meses conhecidos não bastam para comparar as versões.',
  'other-rows': () =>
    'As propostas do treino da versão que decide não foram encontradas; a comparação supõe que estas são outras.',
  'one-person': () =>
    'Esta versão não exige duas pessoas, como a anterior: com ela, uma só pessoa pode promover versões e mudar o corte.',
  'worse-calibration': () => 'Prevê a inadimplência recente pior do que a versão que decide.',
  missing: ({ subject }) => `Quem não tem ${subject} paga muito pior, e o modelo não diz por que falta.`,
  identifier: ({ subject }) => `${subject} parece um identificador.`,
  protected: ({ subject }) => `${subject} parece um atributo protegido.`,
  constant: ({ subject }) => `${subject} tem o mesmo valor em todas as linhas.`,
  empty: ({ subject }) => `${subject} está vazia em todas as linhas.`,
  leak: ({ subject }) => `${subject} prevê bem demais: pode ter sido preenchida depois da inadimplência.`,
  fairness: ({ subject, segment, ratio, min }) =>
    `Quem tem ${subject} = ${segment === otherSegment ? 'valor raro' : (segment ?? 'sem valor')} é aprovado ${decimal(ratio)} vez o grupo mais aprovado; o mínimo é ${decimal(min)}.`,
  'unchecked-group': ({ subject, champion }) =>
    `A equidade por ${subject}, verificada na versão ${champion}, deixou de ser verificada.`,
  'few-defaults': ({ found, min }) =>
    `A base tem ${found} inadimplentes, somados treino e teste; são precisos ${min}.`,
  'small-calibration': ({ applications, defaults, min, isEarlierAlgorithm }) =>
    `As probabilidades são incertas: baseiam-se em ${quantity(applications, 'proposta', 'propostas')}, com ${isEarlierAlgorithm ? 'cerca de ' : ''}${quantity(defaults, 'inadimplente', 'inadimplentes')}; o recomendado são ${min}.`,
  backtest: ({ expected, real }) =>
    `Nos últimos meses conhecidos esperava ${expected} inadimplentes; houve ${real}.`,
  worse: ({ auc, champion }) =>
    `É pior do que a versão que decide: AUC ${decimal(auc, 3)}, contra ${decimal(champion, 3)}.`,
  'not-better': ({ auc, champion }) =>
    `Não é melhor do que a versão que decide: AUC ${decimal(auc, 3)}, contra ${decimal(champion, 3)}.`,
  'high-auc': ({ auc }) =>
    `A AUC de ${decimal(auc, 3)} é alta demais: alguma variável pode revelar o resultado.`,
  'cut-off': ({ points }) => `O corte de ${points} pontos aprova todas as propostas.`,
  'not-compared': ({ champion, command }) =>
    `Ainda não foi comparada com a versão ${champion}, que decide. Para comparar: ${command}`,
  duplicates: ({ variables }) => `${variables.join(' e ')} repetem a mesma informação.`,
  labels: ({ variables }) => `O cliente lê o nome da coluna como motivo: ${variables.join(', ')}.`,
  'absent-value': ({ field, value }) =>
    `A definição cita “${value}” em ${field}, mas nenhuma linha tem esse valor.`,
  'misspelt-column': ({ column, meant }) => `A coluna ${column} é ignorada; o modelo só reconhece ${meant}.`,
  'few-months': ({ months }) =>
    `Com ${quantity(months, 'mês', 'meses')} fora do tempo, resta no máximo um mês maturado para o treino.`,
  'late-defaults': ({ knownUntil }) =>
    `A inadimplência só era conhecida até ${dayWords(knownUntil)}; os contratos então em aberto ficaram fora do treino.`,
  'filled-later': ({ subject }) => `${subject} está vazia nos meses do treino.`,
  'no-defaults': ({ subject }) =>
    `Uma faixa de ${subject} tem muitas propostas e nenhum inadimplente: elas podem ter sido recusadas.`,
  'refused-as-repaid': ({ applications }) =>
    `O treino contou ${quantity(applications, 'proposta recusada', 'propostas recusadas')} entre os contratos pagos.`,
  'closed-gap': ({ subject, matured, recent }) =>
    `${subject} falta em ${percent(matured)} dos contratos maturados, mas em ${percent(recent)} das propostas novas: pode ter sido preenchida depois.`,
  'low-auc': ({ auc, min }) =>
    `Mal separa bons e maus pagadores: AUC ${decimal(auc, 3)}; o mínimo é ${decimal(min)}.`,
  callers: ({ variables }) =>
    `Pedidos recentes ficariam sem decisão, por não enviarem: ${variables.join(', ')}.`,
  recorded: ({ text }) => text,
};

const sentence = <Each extends Code>(
  sentences: Sentences,
  code: Each,
  objection: Objection & { code: Each },
): string => sentences[code](objection);

/** An objection in English, for the command line, the API and the audit trail. */
export const objectionText = (objection: Objection): string => sentence(english, objection.code, objection);

/** An objection in Portuguese, for the portal and the validation report. */
export const objectionWords = (objection: Objection): string =>
  sentence(portuguese, objection.code, objection);

/** The name by which a person overrules an objection: `backtest`, `fairness:sexo`. */
export const objectionId = (objection: Objection): string =>
  'subject' in objection ? `${objection.code}:${objection.subject}` : objection.code;

/** An objection in English, followed by its id. */
export const objectionLine = (objection: Objection): string =>
  `${objectionText(objection)} [${objectionId(objection)}]`;

/** Reads a row's overruled objections. Earlier releases stored only their texts, in `overruled`. */
export const overruledSql = `coalesce(overruled_details,
  (SELECT jsonb_agg(jsonb_build_object('code', 'recorded', 'text', value)) FROM jsonb_array_elements(overruled)), '[]') AS overruled`;
