import type { Db } from '../../platform/postgres/pool.ts';
import { dayWords } from '../../shared/wording/formats.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import { judge } from '../gate/objections.ts';
import { ruleWords } from '../knock-outs/wording.ts';
import { probabilityOf } from '../scorecard/calibration.ts';
import { peopleOf } from '../scorecard/counts.ts';
import type { Exclusion } from '../scorecard/fit-scorecard.ts';
import { type Bin, binLabel } from '../scorecard/scorecard.ts';
import type { Artefact } from '../training/artefact.ts';
import type { TrainingAsOf } from '../training/people.ts';
import { readValidation, type Validation } from '../training/validation.ts';
import { loadWithCutOff } from '../versions/cut-off.ts';
import { roleHistory } from '../versions/roles.ts';
import { readProvenance, type Version } from '../versions/versions.ts';
import { decimal, formatInteger, monthText, percent } from '../wording.ts';
import { championComparison, coefficients, conclusion, variableStability } from './conclusion.ts';
import { featureTable } from './features.ts';
import { versionHistory } from './history.ts';
import { type Content, type Html, html, table } from './html.ts';
import { reportPage } from './page.ts';
import { calibration, discrimination, fairness, segments, stability } from './performance-sections.ts';
import { bar } from './plot.ts';

const exclusions: Record<Exclusion, string> = {
  empty: 'Fora: vazia em todas as linhas',
  constant: 'Fora: tem um só valor',
  noise: 'Fora: não prevê melhor que o acaso',
  redundant: 'Fora: redundante com as demais',
};

const unknownWords = { refer: 'encaminha a uma pessoa', worst: 'pior faixa', average: 'média' };

const facts = (rows: readonly (readonly [string, Content])[]): Html => table(['Item', 'Valor'], rows, 2);

const data = (
  { evaluation }: Version,
  artefact: Artefact,
  declaration: ModelDeclaration,
  { asOf, snapshots }: TrainingAsOf,
): Html => {
  const { onnx, periods, algorithm = 1, months } = artefact;
  const until = onnx?.learnedUntil ?? periods?.trainedUntil;
  return html`${facts([
    ['Data de referência', dayWords(asOf)],
    [
      'Método',
      onnx ? 'Modelo externo (ONNX)' : `Scorecard: WOE e regressão logística, algoritmo ${algorithm}`,
    ],
    [
      'Definição de inadimplência',
      declaration.contracts
        ? html`Contrato com <code>data_inadimplencia</code> (ver Contratos) em até ${months} meses da contratação`
        : html`Proposta com <code>inadimplente</code> verdadeiro (ver Propostas)`,
    ],
    ['Janela de desempenho', `${months} meses`],
    ...(evaluation.defaultsKnownUntil
      ? [['Inadimplência conhecida até', dayWords(evaluation.defaultsKnownUntil)] as const]
      : []),
    [
      'Contratos maturados',
      `${formatInteger(evaluation.people)}, dos quais ${formatInteger(evaluation.bad)} inadimplentes (${percent(evaluation.bad / evaluation.people)})`,
    ],
    ...(evaluation.weightedDefaultRate === undefined
      ? []
      : [
          [
            'Peso amostral',
            html`<code>${declaration.weight}</code>. A inadimplência ponderada é de ${percent(evaluation.weightedDefaultRate)}; as tabelas e os gráficos são ponderados.`,
          ] as const,
        ]),
    ['Contratos não maturados', formatInteger(evaluation.unripe)],
    [
      'Amostra de treino',
      `${onnx ? 'Propostas' : '70% das propostas'}${until ? ` até ${monthText(until)}` : ''}`,
    ],
    ['Snapshots', Object.entries(snapshots).map(([name, id]) => html`<code>${name}@${id}</code><br>`)],
    ['Propostas', html`<code>${declaration.applications}</code>`],
    ...(declaration.contracts ? [['Contratos', html`<code>${declaration.contracts}</code>`] as const] : []),
  ])}${featureTable(artefact)}`;
};

const variables = ({ evaluation }: Version, { card }: Artefact, declaration: ModelDeclaration): Html => {
  const rows = Object.entries(declaration.variables).map(([name, variable]) => {
    const used = card.characteristics.find((each) => each.variable === name);
    const candidate = evaluation.candidates?.find((each) => each.variable === name);
    const why = candidate?.excluded ? exclusions[candidate.excluded] : 'Fora';
    const excluded = evaluation.filledLater?.includes(name) ? 'Fora: vazia nos meses do treino' : why;
    const use = variable.protected ? 'Atributo protegido: só comparado' : used ? 'No modelo' : excluded;
    const notes = [
      variable.justification,
      variable.missing && `Ausência: ${variable.missing}`,
      used?.refersOutOfRange && 'Valor muito fora da faixa do treino: encaminha a uma pessoa',
      used?.unknown && `Valor desconhecido: ${unknownWords[used.unknown]}`,
    ].filter(Boolean);
    return {
      iv: candidate?.iv ?? used?.value,
      cells: [
        html`${name}<br><small>${variable.reason}</small>`,
        variable.source,
        html`${use}${notes.map((note) => html`<br><small>${note}</small>`)}`,
      ],
    };
  });
  return table(
    ['Variável', 'Fonte', 'Uso', 'IV'],
    rows
      .sort((one, next) => (next.iv ?? -1) - (one.iv ?? -1))
      .map(({ iv, cells }) => [...cells, iv === undefined ? '–' : decimal(iv, 3)]),
    3,
  );
};

const rules = ({ knockOuts = [] }: Artefact): Html =>
  html`<p>Valem qualquer que seja a pontuação. Se o campo falta, a proposta é encaminhada a uma pessoa.</p>${table(
    ['Regra', 'Condição', 'Motivo', 'Fonte'],
    knockOuts.map((rule) => [rule.name, ruleWords(rule), rule.reason, rule.source]),
    4,
  )}`;

const binWords = {
  missing: 'sem valor',
  others: 'outras',
  special: 'código',
  all: 'qualquer valor',
  number: new Intl.NumberFormat('pt-BR', { maximumSignificantDigits: 17 }).format,
  and: ' e ',
};

const bins = ({ card, onnx }: Artefact): Html => {
  const maxWoe = Math.max(
    0.1,
    ...card.characteristics.flatMap((each) => each.bins.map(({ woe }) => Math.abs(woe))),
  );
  const rowOf = (bin: Bin, at: number, all: readonly Bin[]): Content[] => [
    binLabel(all, at, binWords),
    formatInteger(peopleOf(bin)),
    peopleOf(bin) > 0 ? percent(bin.bad / peopleOf(bin)) : '–',
    decimal(bin.woe),
    bar(bin.woe / maxWoe),
    onnx ? '–' : bin.points,
  ];
  return html`${!onnx && html`<p>A pontuação é ${card.base} mais os pontos de uma faixa de cada variável.</p>`}<div class="bins">${card.characteristics.map(
    (each) =>
      html`<h3>${each.variable}</h3>${table(['Faixa', 'Contratos', 'Inadimplência', 'WOE', 'Efeito', 'Pontos'], each.bins.map(rowOf))}`,
  )}</div>`;
};

const approvalText = ({ approvalAmong }: Version['evaluation']): string =>
  approvalAmong === 'applications'
    ? 'A aprovação conta todas as propostas, inclusive as recusadas.'
    : 'A aprovação conta só os contratos concedidos; entre todas as propostas, pode ser menor.';

const cutOffs = ({ evaluation }: Version, { approve, calibration: curve }: Artefact): Html =>
  html`<p>O corte desta versão é de ${approve.from} pontos. ${evaluation.diagnostics ? 'A tabela usa os últimos meses maturados e o nível atual de inadimplência.' : 'A tabela soma todos os meses fora do treino.'} ${approvalText(evaluation)} A inadimplência é a dos contratos fora do treino que o corte aprova.</p>${table(
    ['Corte', 'PD no corte', 'Aprovação', 'Inadimplência prevista', 'Inadimplência observada'],
    evaluation.cutOffs.map(({ score, approvalRate, defaultRate, observedDefaultRate }) => [
      score,
      percent(probabilityOf(curve, score)),
      percent(approvalRate),
      percent(defaultRate),
      observedDefaultRate === undefined ? '–' : percent(observedDefaultRate),
    ]),
  )}`;

/** A version's validation report: one HTML page in pt-BR, without external resources. It reads only the database. */
export const validationReport = async (db: Db, version: Version, now: Date): Promise<string> => {
  const { model, number } = version;
  const artefact = await loadWithCutOff(db, model, number);
  const { declaration, moment } = await readProvenance(db, version);
  const validation = await readValidation(db, version);
  const measured = (section: (counts: Validation) => Html): Html =>
    validation
      ? section(validation)
      : html`<p>Esta versão foi treinada sem estas medidas. <code>lastro model report ${model} ${number}</code> as calcula.</p>`;
  const verdict = await judge(db, version);
  const promotions = (await roleHistory(db, model)).filter((each) => each.number === number);

  const sections: [string, Html][] = [
    [
      'Conclusão',
      conclusion(
        { ...verdict, objections: [...verdict.objections, ...verdict.settled] },
        version.evaluation,
        artefact,
        validation,
        promotions,
      ),
    ],
    ['Dados', data(version, artefact, declaration, moment)],
    ['Variáveis', variables(version, artefact, declaration)],
    ...(artefact.knockOuts ? [['Regras eliminatórias', rules(artefact)] satisfies [string, Html]] : []),
    ['Coeficientes', coefficients(artefact, version.evaluation)],
    ['Discriminação', measured((counts) => discrimination(version.evaluation, counts))],
    ['Comparação com a campeã', championComparison(verdict)],
    ['Calibração', measured((counts) => calibration(artefact, counts))],
    [
      'Estabilidade',
      measured((counts) => html`${stability(artefact, counts)}${variableStability(version.evaluation)}`),
    ],
    ['Equidade', measured((counts) => fairness(artefact, counts))],
    ...(declaration.segments?.length
      ? [['Segmentos', measured((counts) => segments(artefact, counts))] satisfies [string, Html]]
      : []),
    ['Pontos de corte', cutOffs(version, artefact)],
    ['Aprovações', await versionHistory(db, version)],
    ['Faixas', bins(artefact)],
  ];
  const title = `Validação do modelo ${model}, versão ${number}`;
  return reportPage({ title, about: declaration.about, version, sections }, now);
};
