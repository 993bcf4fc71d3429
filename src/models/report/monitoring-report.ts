import type { Db } from '../../platform/postgres/pool.ts';
import { timeInBrazil } from '../../shared/brazil-time.ts';
import { dayWords } from '../../shared/wording/formats.ts';
import type { MonitoringResult } from '../monitoring/monitor.ts';
import type { Report } from '../monitoring/report.ts';
import { hasTooLittleData } from '../monitoring/too-little-data.ts';
import { findVersion, readProvenance } from '../versions/versions.ts';
import { monthText } from '../wording.ts';
import { versionHistory } from './history.ts';
import { type Html, html, table } from './html.ts';
import {
  defaultsByAge,
  groupFigures,
  liveDecisions,
  monthlyFigures,
  ruleFigures,
  variableDrift,
} from './monitoring-sections.ts';
import { reportPage } from './page.ts';

const withoutFindings = (report: Report): string => {
  if (report.measured === false) {
    return 'Não havia propostas nem decisões para medir.';
  }
  return hasTooLittleData(report)
    ? 'Há poucas propostas recentes: a falta de achados não mostra que o modelo está em ordem.'
    : 'O monitoramento não teve achados.';
};

const findings = ({ report, measuredAt, retrain }: MonitoringResult): Html => {
  const critical = report.alerts.filter(({ severity }) => severity === 'critical');
  const warnings = report.alerts.filter(({ severity }) => severity !== 'critical');
  const rows = [...critical, ...warnings].map(({ severity, month, words }) => [
    severity === 'critical' ? html`<b class="bad">Crítico</b>` : html`<b class="warn">Atenção</b>`,
    monthText(month),
    words,
  ]);

  const { defaultsKnownUntil: knownUntil } = report;
  const maturity =
    knownUntil && knownUntil !== report.asOf && ` A inadimplência é conhecida até ${dayWords(knownUntil)}.`;

  return html`<p>Dados conhecidos até ${dayWords(report.asOf)}, medidos em ${timeInBrazil(measuredAt)} (Brasília).${maturity}</p>${
    rows.length > 0
      ? table(['Gravidade', 'Mês', 'Achado'], rows, 3)
      : html`<p><b>${withoutFindings(report)}</b></p>`
  }${retrain !== null && html`<p><b>Uma nova versão deve ser treinada.</b> ${retrain}.</p>`}`;
};

/** The report of a monitoring run, for a committee. Every figure in it is one that the run stored. */
export const monitoringReport = async (
  db: Db,
  model: string,
  result: MonitoringResult,
  now: Date,
): Promise<string> => {
  const { number, report } = result;
  const version = await findVersion(db, model, String(number));
  const { about, months } = (await readProvenance(db, version)).declaration;

  const sections: [string, Html][] = [
    ['Achados', findings(result)],
    ['Números mensais', monthlyFigures(report)],
    ['Inadimplência por idade', defaultsByAge(report, months)],
    ['Estabilidade das variáveis', variableDrift(report)],
  ];
  if (report.knockOuts) {
    sections.push(['Regras eliminatórias', ruleFigures(report.knockOuts, report.live?.recent?.knockOuts)]);
  }
  if (report.groups.length > 0) {
    sections.push(['Grupos', groupFigures(report)]);
  }
  if (report.live) {
    sections.push(['Decisões ao vivo', liveDecisions(report.live)]);
  }
  sections.push(['Histórico da versão', await versionHistory(db, version)]);

  const title = `Monitoramento do modelo ${model}, versão ${number}`;
  return reportPage({ title, about, version, sections }, now);
};
