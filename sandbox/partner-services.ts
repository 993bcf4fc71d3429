import type { IncomingMessage, ServerResponse } from 'node:http';
import { areas, domains } from './areas.ts';
import type { Directory } from './directory.ts';
import { type FaultInjectionDeps, respondAs, respondWithFaults } from './fault-injection.ts';
import type { SandboxPartner } from './faults.ts';
import { type HttpResponse, json, parseJson, readBody } from './http-response.ts';
import { type CivilStatus, usualStatus } from './natural-persons.ts';
import type { SentNotifications } from './sent-notifications.ts';

/** Partners by URL prefix, as the adapters in `src/partners` expect. */
const partnerOf: Record<string, SandboxPartner> = {
  parametrizador: 'parameters',
  dominios: 'domains',
  poderes: 'powers',
  pessoas: 'people',
  'cadastro-unico': 'registry',
  notificacoes: 'notifications',
};

type Asked = {
  path: string;
  text: string;
  body: Record<string, unknown> | undefined;
  request: IncomingMessage;
};

const failure = (status: number, codigo: string, mensagem: string): HttpResponse =>
  json(status, { codigo, mensagem });

const notFound = failure(404, 'CAMINHO_NAO_ENCONTRADO', 'Este serviço não tem este caminho.');
const unknownCompany = failure(404, 'EMPRESA_NAO_ENCONTRADA', 'Empresa sem registro.');
const badRequest = failure(400, 'PEDIDO_INVALIDO', 'Corpo ou campos inválidos.');

const documentsOf = (body: Record<string, unknown> | undefined): string[] | undefined => {
  const list = body?.documentos;
  return Array.isArray(list) && list.every((item) => typeof item === 'string') ? list : undefined;
};

const contacts = (directory: Directory, documents: readonly string[]) =>
  documents.flatMap((cpf) => {
    const { civil, ...contact } = directory.person(cpf) ?? {};
    return 'cpf' in contact ? [{ ...contact, falecida: civil?.falecida ?? false }] : [];
  });

/**
 * Returns the contact details and civil status of the requested people, followed by those of their spouses
 * and of the parents or guardians who must sign with them.
 */
const civilRecords = (directory: Directory, documents: readonly string[]) => {
  const statusOf = (cpf: string): CivilStatus => ({ ...usualStatus, ...directory.person(cpf)?.civil });
  const linked = documents.flatMap((cpf) => {
    const { assistentes, conjuge } = statusOf(cpf);
    return [...(assistentes ?? []), ...(conjuge ? [conjuge] : [])];
  });
  return contacts(directory, [...new Set([...documents, ...linked])]).map((contact) => ({
    ...contact,
    ...statusOf(contact.cpf),
  }));
};

const nameOf = (directory: Directory, cnpj: unknown) => {
  const company = directory.company(String(cnpj));
  return company ? [{ cnpj: company.cnpj, nome: company.nome }] : [];
};

type Answer = (asked: Asked, directory: Directory, sent: SentNotifications) => HttpResponse;

const handlers: Record<SandboxPartner, Answer> = {
  parameters: ({ path }) => {
    const areaId = decodeURIComponent(/^\/v1\/areas\/([^/]+)$/.exec(path)?.[1] ?? '');
    if (areaId === '') return notFound;
    const area = areas.find(({ area_id }) => area_id === areaId);
    return area ? json(200, area) : failure(404, 'AREA_NAO_ENCONTRADA', 'Área não cadastrada.');
  },
  domains: ({ path }) => (path === '/v1/dominios' ? json(200, domains) : notFound),
  powers: ({ path, body }, directory) => {
    if (path !== '/v1/consultas') return notFound;
    const { cnpj, poder } = body ?? {};
    if (typeof cnpj !== 'string' || typeof poder !== 'string') return badRequest;
    const company = directory.company(cnpj);
    if (!company) return unknownCompany;
    return json(200, {
      cnpj,
      poder,
      nome: company.nome,
      representantes: company.representantes,
      grupos: company.grupos,
      regras: company.regras.filter((rule) => rule.poder === poder),
      ...(company.fontes_indisponiveis && { fontes_indisponiveis: company.fontes_indisponiveis }),
    });
  },
  people: ({ path, body }, directory) => {
    const documents = documentsOf(body);
    if (path !== '/v1/consultas') return notFound;
    if (!documents) return badRequest;
    return json(200, {
      pessoas: body?.vinculos === true ? civilRecords(directory, documents) : contacts(directory, documents),
    });
  },
  registry: ({ path, body }, directory) => {
    if (path === '/v1/empresas/consultas' && Array.isArray(body?.cnpjs))
      return json(200, { empresas: body.cnpjs.flatMap((cnpj) => nameOf(directory, cnpj)) });
    const documents = documentsOf(body);
    if (path !== '/v1/operadores/consultas') return notFound;
    if (!documents || typeof body?.cnpj !== 'string') return badRequest;
    const operators = directory.company(body.cnpj)?.operadores;
    if (!operators) return unknownCompany;
    return json(200, { operadores: operators.filter(({ cpf }) => documents.includes(cpf)) });
  },
  notifications: ({ path, text, body, request }, _, sent) => {
    if (path === '/v1/consultas' && Array.isArray(body?.notificacoes))
      return json(200, { notificacoes: sent.arrivals(body.notificacoes) });
    if (path !== '/v1/notificacoes') return notFound;
    const key = request.headers['idempotency-key'];
    if (typeof key !== 'string' || !body) return badRequest;
    const notification = sent.send(key, text);
    if (!notification) return failure(422, 'CHAVE_REUTILIZADA', 'Chave de idempotência com outro corpo.');
    return json(notification.requests > 1 ? 200 : 201, {
      notificacao_id: notification.notificacao_id,
      canal: notification.canal,
    });
  },
};

export type PartnerServicesDeps = FaultInjectionDeps & { directory: Directory; sent: SentNotifications };

/** Handles a request to one of the partners. Returns false if it is not for a partner. */
export const handlePartners = async (
  deps: PartnerServicesDeps,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<boolean> => {
  const { directory, faults, calls, sent } = deps;
  const [address = '/'] = (request.url ?? '/').split('?', 1);
  const [, service = ''] = address.split('/', 2);
  const partner = partnerOf[service];
  if (!partner) return false;
  const path = address.slice(service.length + 1);
  if (path === '/v1/saude') {
    calls.count(partner, 'health');
    respondWithFaults(faults.ofHealth(partner), response, () => json(200, { situacao: 'ok' }));
    return true;
  }
  const text = await readBody(request);
  const body = parseJson(text);
  const company = typeof body?.cnpj === 'string' ? body.cnpj : undefined;
  if (company !== undefined) calls.countCompany(partner, company);
  await respondAs(deps, { target: partner, company }, { request, response }, () =>
    handlers[partner]({ path, text, body, request }, directory, sent),
  );
  return true;
};
