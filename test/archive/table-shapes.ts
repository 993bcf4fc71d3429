import type { AttributeValue, Item } from '../../src/archive/items/item.ts';

// The same order in DynamoDB tables of different designs: two participants, of whom the first has two events, and two
// rules, two notifications and three events.

export const [requester, lia, rui] = ['11222333000181', '52998224725', '39053344705'];
const created = new Date('2024-06-09T10:00:00Z');

export type Plain = string | number | Set<string> | Plain[] | { [name: string]: Plain };

const attributeOf = (plain: Plain): AttributeValue => {
  if (typeof plain === 'string') return { S: plain };
  if (typeof plain === 'number') return { N: String(plain) };
  if (plain instanceof Set) return { SS: [...plain] };
  return Array.isArray(plain) ? { L: plain.map(attributeOf) } : { M: itemOf(plain) };
};

export const itemOf = (plain: { [name: string]: Plain }): Item =>
  Object.fromEntries(Object.entries(plain).map(([name, value]) => [name, attributeOf(value)]));

const text = (value: unknown): string => JSON.stringify(value, null, 1);

const columns = (id: string, list: (value: Plain) => Plain): { [name: string]: Plain } => ({
  ordem_id: id,
  area_id: 'CRD01',
  contrato_id: 'CT-1',
  cliente_requisitante_id: requester,
  cliente_participante_id: [lia, rui],
  data_criacao: created.toISOString(),
  status_ordem: 'concluída',
  regras_ordem: list([{ regra: 'dois diretores' }, { regra: 'alçada' }]),
  metadados_ordem: list({ produto: 'giro' }),
  notificacoes_ordem: list([{ canal: 'email' }, { canal: 'sms' }]),
  logs_eventos_ordem: list([{ evento: 'CRIADA' }, { evento: 'ASSINADA' }, { evento: 'CONCLUIDA' }]),
  metadados_participante: list([{ cliente_participante_id: lia, nome: 'Lia Prado' }]),
  logs_eventos_participante: list([
    { cliente_participante_id: lia, evento: 'ABRIU' },
    { cliente_participante_id: rui, evento: 'ABRIU' },
    { cliente_participante_id: lia, evento: 'ASSINOU' },
  ]),
});

export type TableShape = { readonly keys: readonly string[]; readonly item: (id: string) => Item };

export const tableShapes = {
  columnsAsText: { keys: ['ordem_id'], item: (id) => itemOf(columns(id, text)) },
  columnsNative: {
    keys: ['ordem_id'],
    item: (id) => itemOf({ ...columns(id, (value) => value), data_atualizacao: created.toISOString() }),
  },
  singleTable: {
    keys: ['PK', 'SK'],
    item: (id) =>
      itemOf({
        PK: `ORDER#${id}`,
        SK: 'META',
        businessUnit: 'CRD01',
        product: 'working-capital',
        customer: { id: requester, name: 'Aurora Ltda' },
        contract: { number: 'CT-1', amountCents: 150_000 },
        state: 'Fully_Signed',
        audit: { createdAt: created.getTime(), lastModified: created.getTime() / 1_000 + 0.25 },
        signers: [
          {
            taxId: lia,
            fullName: 'Lia Prado',
            role: 'director',
            history: [{ type: 'VIEWED' }, { type: 'SIGNED' }],
          },
          { taxId: rui, fullName: 'Rui Reis', role: 'guarantor' },
        ],
        signingPolicies: new Set(['two directors', 'ceiling']),
        alerts: [text({ channel: 'email' }), text({ channel: 'sms' })],
        timeline: [{ type: 'CREATED' }, { type: 'SENT' }, { type: 'SIGNED' }],
        extras: { produto: 'giro' },
      }),
  },
  payloadAsText: {
    keys: ['idPedido'],
    item: (id) =>
      itemOf({
        idPedido: id,
        codArea: 'CRD01',
        situacaoPedido: 'FINALIZADO',
        dtAbertura: '09/06/2024 07:00:00',
        dtUltimaAlteracao: '2024-06-09 07:00:00-03',
        payload: text({
          solicitante: { cnpj: requester },
          numeroContrato: 'CT-1',
          assinantes: [
            { pessoa: { cpf: lia, nome: 'Lia Prado' }, funcao: 'diretora' },
            { pessoa: { cpf: rui, nome: 'Rui Reis' }, funcao: 'avalista' },
          ],
          alcadas: ['dois diretores', 'alçada'],
          avisos: [{ meio: 'email' }, { meio: 'sms' }],
          dadosAdicionais: { produto: 'giro' },
        }),
        historico: text([{ acao: 'CRIOU' }, { acao: 'ABRIU', quem: lia }, { acao: 'ASSINOU', quem: lia }]),
      }),
  },
  keyedMaps: {
    keys: ['orderId'],
    item: (id) =>
      itemOf({
        orderId: id,
        department: 'CRD01',
        requesterDocument: requester,
        agreementRef: 'CT-1',
        orderStatus: 'Completed',
        created_at: created.getTime() / 1_000,
        updated_at: created.getTime() / 1_000,
        participantIds: new Set([lia, rui]),
        participantDetails: { [lia]: { name: 'Lia Prado', role: 'director' }, [rui]: { name: 'Rui Reis' } },
        participantEvents: text({ [lia]: [{ what: 'VIEWED' }, { what: 'SIGNED' }] }),
        rules: [{ id: 1 }, { id: 2 }],
        notifications: [{ via: 'email' }, { via: 'sms' }],
        eventLog: [{ what: 'CREATED' }, { what: 'SENT' }, { what: 'SIGNED' }],
        metadata: { produto: 'giro' },
      }),
  },
} satisfies Record<string, TableShape>;
