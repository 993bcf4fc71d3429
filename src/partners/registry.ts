import { z } from 'zod';
import type { Channel } from './channel.ts';
import type { Call, CompanyName, PartnerResult, RegistryOperator } from './contract.ts';

const account = z.object({
  cnpj_titular: z.string(),
  situacao: z.enum(['aberta', 'bloqueada', 'encerrada']),
  /** The operator's access level on the account; only `transacao` allows signing. */
  acesso: z.enum(['transacao', 'consulta']),
});

/**
 * A company name with any trailing CPF removed. The names of individual entrepreneurs end with their CPF,
 * which is personal data.
 */
export const companyName = z
  .string()
  .nullish()
  .transform((given) => given?.replace(/\s+\d{11}$/, '').trim() || null);

const companiesSchema = z.object({ empresas: z.array(z.object({ cnpj: z.string(), nome: companyName })) });

const registrySchema = z.object({
  operadores: z.array(
    z.object({
      cpf: z.string(),
      situacao: z.enum(['ativo', 'inativo', 'bloqueado']),
      contas: z.array(account),
    }),
  ),
});

const missing = (document: string): RegistryOperator => ({ document, active: false, accountAccess: false });

/**
 * Parses a company's online banking operators from a registry response. An account gives access only if it is
 * open, allows transactions and belongs to this company, so that an operator of two companies cannot carry
 * access from one to the other.
 */
export const readRegistry = (
  json: unknown,
  company: string,
  documents: readonly string[],
): RegistryOperator[] => {
  const operators = new Map<string, RegistryOperator>();
  for (const { cpf, situacao, contas } of registrySchema.parse(json).operadores) {
    if (operators.has(cpf)) throw new Error('one operator is listed twice');
    operators.set(cpf, {
      document: cpf,
      active: situacao === 'ativo',
      accountAccess: contas.some(
        (one) => one.cnpj_titular === company && one.situacao === 'aberta' && one.acesso === 'transacao',
      ),
    });
  }
  return documents.map((document) => operators.get(document) ?? missing(document));
};

/** Fetches a company's operators. A company unknown to the registry has none. */
export const fetchOperators = (
  channel: Channel,
  { company, documents }: { company: string; documents: readonly string[] },
  call: Call,
): Promise<PartnerResult<RegistryOperator[]>> =>
  channel.ask(
    'operators',
    {
      method: 'POST',
      path: '/cadastro-unico/v1/operadores/consultas',
      body: { cnpj: company, documentos: documents },
      notFound: 'EMPRESA_NAO_ENCONTRADA',
    },
    call,
    ({ found, json }) => (found ? readRegistry(json, company, documents) : documents.map(missing)),
  );

/** Fetches the names of companies. */
export const fetchCompanyNames = (
  channel: Channel,
  documents: readonly string[],
  call: Call,
): Promise<PartnerResult<CompanyName[]>> =>
  channel.ask(
    'companies',
    { method: 'POST', path: '/cadastro-unico/v1/empresas/consultas', body: { cnpjs: documents } },
    call,
    ({ json }) =>
      companiesSchema
        .parse(json)
        .empresas.flatMap(({ cnpj, nome }) =>
          nome !== null && documents.includes(cnpj) ? [{ document: cnpj, name: nome }] : [],
        ),
  );
