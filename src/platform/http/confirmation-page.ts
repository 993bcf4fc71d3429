import { hash } from 'node:crypto';
import type { FastifyReply } from 'fastify';
import { timeInBrazil } from '../../shared/brazil-time.ts';

const style =
  ':root{color-scheme:light dark}body{font:16px/1.5 sans-serif;max-width:42rem;margin:3rem auto;padding:0 1rem}dd{margin:0 0 1rem;overflow-wrap:anywhere}';

/** Content Security Policy: no external resources and no scripts. */
const policy = `default-src 'none'; style-src 'sha256-${hash('sha256', style, 'base64')}'`;

export const inBrasilia = (instant: string): string =>
  `${timeInBrazil(new Date(instant))} (horário de Brasília)`;

/**
 * Sends an HTML page that confirms a document's authenticity. `facts` and `headline` are not escaped, so they
 * must never contain untrusted text.
 */
export const sendConfirmation = (
  reply: FastifyReply,
  facts: readonly (readonly [name: string, value: string])[],
  headline = 'Documento confirmado',
): FastifyReply =>
  reply
    .headers({ 'content-security-policy': policy, 'referrer-policy': 'no-referrer' })
    .type('text/html; charset=utf-8')
    .serializer((text: string) => text)
    .send(`<!doctype html><html lang="pt-BR"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${headline}</title><style>${style}</style><h1>${headline}</h1>
<p>Este documento foi emitido aqui. Compare os dados abaixo com os dele; o conteúdo não é mostrado.</p>
<dl>${facts.map(([name, value]) => `<dt>${name}</dt><dd>${value}</dd>`).join('')}</dl></html>`);
