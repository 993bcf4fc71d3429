import { hash } from 'node:crypto';
import { timeInBrazil } from '../../shared/brazil-time.ts';
import type { Version } from '../versions/versions.ts';
import { Html, html } from './html.ts';

const style = `
:root{color-scheme:light dark;--line:light-dark(#d9dde3,#3a4048);--soft:light-dark(#555e6b,#a9b1bc);--first:light-dark(#1d5fbf,#7db1ff);--second:light-dark(#a85400,#ffb066);--bad:light-dark(#b3261e,#ff8f87)}
body{font:15px/1.5 system-ui,sans-serif;max-width:56rem;margin:2rem auto;padding:0 1rem}
h1{margin-bottom:.2rem}h2{margin-top:2.2rem;border-bottom:1px solid var(--line)}h3{font-size:1rem;margin:1.4rem 0 .3rem}
small,th,.soft{color:var(--soft);font-weight:400}pre,code{font-size:.85em;white-space:pre-wrap;overflow-wrap:anywhere}
.scroll{overflow-x:auto}table{border-collapse:collapse;width:100%}td,th{padding:.25rem .5rem;border-bottom:1px solid var(--line);text-align:left;vertical-align:top}
.number{text-align:right;font-variant-numeric:tabular-nums;white-space:nowrap}.bins td:first-child{width:40%}
.plots{display:flex;flex-wrap:wrap;gap:1rem}figure{margin:1rem 0;width:27rem;max-width:100%;break-inside:avoid}figcaption{font-weight:600}
svg text{font-size:11px;fill:var(--soft)}.grid{stroke:var(--line)}polyline{fill:none;stroke:currentColor;stroke-width:2}
.first,.for{color:var(--first)}.second,.warn{color:var(--second)}.bad,.against{color:var(--bad)}.reference{color:var(--soft);stroke-dasharray:4 4;stroke-width:1}
.legend{margin:0;font-size:.85rem}.legend span{margin-right:1rem}.legend span::before{content:"— "}.bar{width:7rem;height:.7rem;fill:currentColor}.bar rect{fill:currentColor}
@media print{h2,h3{break-after:avoid}tr{break-inside:avoid}}`;

/** The report's Content Security Policy, which allows only its own inline stylesheet. */
export const reportPolicy = `default-src 'none'; style-src 'sha256-${hash('sha256', style, 'base64')}'`;

type Page = {
  readonly title: string;
  /** The model's description. */
  readonly about: string;
  readonly version: Version;
  readonly sections: readonly (readonly [name: string, content: Html])[];
};

/** A report on a version: one HTML page in pt-BR, without external resources. */
export const reportPage = (
  { title, about, version: { areaId, versionId }, sections }: Page,
  now: Date,
): string =>
  html`<!doctype html><html lang="pt-BR"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${title}</title><style>${new Html(style)}</style></head><body><main><h1>${title}</h1>
<p class="soft">${about}. Área ${areaId}. Emitido em ${timeInBrazil(now)} (Brasília).<br><code>SHA-256 ${versionId}</code></p>
${sections.map(([name, content], at) => html`<section><h2>${at + 1}. ${name}</h2>${content}</section>\n`)}
<p class="soft">O modelo estima apenas a probabilidade de inadimplência (PD). LGD, EAD e estágios de provisão estão fora do escopo.</p></main></body></html>\n`
    .text;
